/** The words in which e-mail and push state a sale's date and place, and correct them. Source: docs/internals/spec.md MATCH9. */
import { hasAuctioneer } from '../sales/sale-kinds.ts'
import { listCloses, type SaleCloses, type SaleMode } from '../sales/sale-modes.ts'
import { formatTime } from '../values/local-formats.ts'
import type { SaleChange, SaleFacts } from './match-notices.ts'

type Language = 'en' | 'es'

const english = {
  begins: 'The sale starts',
  opens: 'Bidding opens',
  closes: 'Bidding closes',
  firstCloses: 'The first lots close',
  nextCloses: 'The next lot closes',
  earlierLot: 'Some lots that match your interests close earlier. Their pages say when.',
  place: 'Place',
  unnamed: 'a sale that matched your interests',
  headings: {
    new_date: 'New date',
    new_place: 'New place',
    called_off: 'Called off',
    ended: 'Ended early',
    resumed: 'Going ahead',
    earlier_lot: 'Closing earlier',
  } satisfies Record<SaleChange, string>,
  sentences: {
    new_date: 'This sale has a new date. Please disregard our earlier notice.',
    new_place: 'The place of this sale has changed. Please disregard our earlier notice.',
    called_off: 'This sale has been called off.',
    ended: 'This sale has ended earlier than announced.',
    resumed: 'This sale is going ahead after all. Please disregard our last notice.',
    earlier_lot: 'Bidding on a lot that matches your interests ends earlier than our notice said.',
  } satisfies Record<SaleChange, string>,
}

const spanish: typeof english = {
  begins: 'La venta empieza',
  opens: 'Apertura de las pujas',
  closes: 'Cierre de las pujas',
  firstCloses: 'Cierre de los primeros lotes',
  nextCloses: 'Cierre del próximo lote',
  earlierLot: 'Algunos lotes que coinciden con tus intereses cierran antes. Sus páginas indican cuándo.',
  place: 'Lugar',
  unnamed: 'una venta que coincidía con tus intereses',
  headings: {
    new_date: 'Nueva fecha',
    new_place: 'Nuevo lugar',
    called_off: 'Cancelada',
    ended: 'Terminada antes de tiempo',
    resumed: 'Sigue adelante',
    earlier_lot: 'Cierre anticipado',
  },
  sentences: {
    new_date: 'Esta venta tiene una nueva fecha. No tengas en cuenta el aviso anterior.',
    new_place: 'El lugar de esta venta ha cambiado. No tengas en cuenta el aviso anterior.',
    called_off: 'Esta venta se ha cancelado.',
    ended: 'Esta venta ha terminado antes de lo anunciado.',
    resumed: 'Finalmente, esta venta sigue adelante. No tengas en cuenta el último aviso.',
    earlier_lot:
      'Las pujas por un lote que coincide con tus intereses terminan antes de lo que decía nuestro aviso.',
  },
}

const wordsByLanguage = { en: english, es: spanish }

/** Without `title`, the heading does not name the sale. */
export function headSaleChange(change: SaleChange, title: string | undefined, language: Language): string {
  const { headings, unnamed } = wordsByLanguage[language]
  return `${headings[change]}: ${title ?? unnamed}`
}

export const explainSaleChange = (change: SaleChange, language: Language): string =>
  wordsByLanguage[language].sentences[change]

interface ShownSale extends SaleCloses {
  readonly mode?: SaleMode | undefined
  readonly closesEveryMs?: number | undefined
  readonly place: string | undefined
  readonly hasEarlierLot: true | undefined
  readonly timeZone: string
}

/** One line for each fact. The times come from `facts`, so that the lines say what is recorded. */
export function listSaleLines(
  facts: SaleFacts,
  sale: ShownSale,
  language: Language,
  nowMs: number,
): string[] {
  if (facts.end !== undefined) return []
  const words = wordsByLanguage[language]
  const line = (label: string, atMs: number | undefined): string[] =>
    atMs === undefined ? [] : [`${label}: ${formatTime(atMs, sale.timeZone, language)}`]

  const { closesAtMs, nextCloseMs, opensAtMs } = facts
  const isLive = hasAuctioneer(sale)
  const closesInParts = listCloses(sale).length > 1 || (sale.closesEveryMs ?? 0) > 0
  return [
    ...(isLive || (opensAtMs ?? 0) > nowMs ? line(isLive ? words.begins : words.opens, opensAtMs) : []),
    ...line(closesInParts ? words.firstCloses : words.closes, closesAtMs),
    ...line(words.nextCloses, nextCloseMs),
    ...(sale.hasEarlierLot ? [words.earlierLot] : []),
    ...(sale.place ? [`${words.place}: ${sale.place}`] : []),
  ]
}
