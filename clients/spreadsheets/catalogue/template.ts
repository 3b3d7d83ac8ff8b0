/** An empty catalogue to start from, with the usual columns and one example. */
import { digitsOf } from '../../../protocol/money.ts'
import { amountText } from '../../core/amounts.ts'
import { type OutputSheet, writeCsv, writeWorkbook } from '../tables/write.ts'

const texts = {
  en: {
    name: 'Catalogue',
    headings:
      'Lot #|Title|Description|Category|Starting bid|Reserve|Buy now|Low estimate|High estimate|Value|Pictures|Consignor|Donor|Notes',
    example: ['Example: oak chest', 'Replace this row with your first lot.', 'Furniture'],
  },
  es: {
    name: 'Catálogo',
    headings:
      'Lote|Título|Descripción|Categoría|Precio de salida|Reserva|Comprar ya|Estimación baja|Estimación alta|Valor|Fotos|Consignante|Donante|Notas',
    example: ['Ejemplo: arcón de roble', 'Sustituya esta fila por su primer lote.', 'Muebles'],
  },
}

interface TemplateOptions {
  readonly currency?: string
  /** A BCP 47 tag. Headings are Spanish or English. */
  readonly language?: string
  /** Default: true. */
  readonly hasDonors?: boolean
}

export function layOutTemplate({
  currency = 'USD',
  hasDonors = true,
  language = 'en',
}: TemplateOptions): OutputSheet {
  const { example, headings, name } = texts[/^es\b/i.test(language) ? 'es' : 'en']
  const opening = { decimal: amountText(100 * 10 ** digitsOf(currency), currency) }
  const names = headings.split('|').filter((heading) => hasDonors || !/^Don(or|ante)$/.test(heading))
  const row = ['1', ...example, opening]
  return { name, headings: names, rows: [names.map((_name, at) => row[at])] }
}

/** CSV is returned as text that starts with a byte-order mark, and a workbook as bytes. */
export async function makeTemplate(
  format: 'csv' | 'xlsx',
  options: TemplateOptions = {},
): Promise<string | Uint8Array<ArrayBuffer>> {
  const sheet = layOutTemplate(options)
  return format === 'csv' ? writeCsv(sheet, { hasByteOrderMark: true }) : await writeWorkbook([sheet])
}
