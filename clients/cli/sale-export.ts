/** `martillo sale export` and `martillo sale template`. */

import type { SaleId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import { layOutLots, type StaffData } from '../spreadsheets/catalogue/export-lots.ts'
import { readLotViews, readSaleLots } from '../spreadsheets/catalogue/sale-lots.ts'
import { layOutTemplate } from '../spreadsheets/catalogue/template.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson } from './io.ts'
import { readWinners } from './sale-people.ts'
import { isDenied, readSale } from './sale-shared.ts'
import { outputTable, type TableOutputOptions } from './table-output.ts'
import { Target, type TargetOptions } from './target.ts'
import { readSaleId } from './values.ts'

export interface ExportOptions extends TargetOptions, TableOutputOptions {
  readonly public?: true
}

export interface TemplateOptions extends TableOutputOptions {
  readonly language: string
}

async function readTerms(target: Target, saleId: SaleId): Promise<StaffData> {
  const token = target.managingToken
  if (token === undefined) return {}
  try {
    return { terms: new Map((await readSaleLots(target.http(token), saleId)).map((lot) => [lot.lot, lot])) }
  } catch (error) {
    if (!isDenied(error)) throw error
    return {}
  }
}

export async function exportCatalogue(id: string, options: ExportOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  const saleId = readSaleId(id)
  const { http, sale } = await readSale(target, saleId)
  const lots = await readLotViews(http, saleId)
  const winners = options.public || sale.draft ? undefined : await readWinners(target, saleId, io)
  if (target.isJson) {
    for (const lot of lots) {
      const { hammerPrice: purchasePrice, name, paddle } = winners?.get(lotOfId(lot.id)?.number ?? '') ?? {}
      printJson(io, { ...lot, paddle, name, purchasePrice })
    }
    return
  }
  const sheet = layOutLots(lots, {
    ...(winners && { winners }),
    ...(!options.public && (await readTerms(target, saleId))),
  })
  await outputTable(sheet, options, io)
}

export async function writeTemplate(options: TemplateOptions, io: Io): Promise<void> {
  const { language } = options
  if (!/^(en|es)\b/i.test(language)) throw usageFailure(`invalid value for --language: ${language} (en, es)`)
  await outputTable(layOutTemplate({ language }), options, io)
}
