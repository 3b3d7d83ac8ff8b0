/** Lays out the lots of a sale as a sheet. Importing that sheet into the same sale changes nothing. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf, type LotImage } from '../../../protocol/auctions/lot-details.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { PurchaseBody } from '../../../protocol/sales/sale-answers.ts'
import { amountText } from '../../core/amounts.ts'
import type { OutputCell, OutputSheet } from '../tables/table.ts'
import { splitPictures } from './cell-values.ts'
import { headingKey, matchHeading, optionalFields, privateFields } from './fields.ts'
import { detailNames, findFlatStep, readItem, type SaleLot, toText } from './lots.ts'
import { resultColumns, withoutPrefix } from './mapping.ts'
import { toSaleLot } from './sale-lots.ts'

type NamedCell = readonly [heading: string, cell: OutputCell]

/** What only the sale's staff can read, by lot number. */
export interface StaffData {
  readonly winners?: ReadonlyMap<string, PurchaseBody>
  readonly terms?: ReadonlyMap<string, SaleLot>
}

/** The purchase for each lot's row. A second one counts only if the lot has no other buyer. */
export function indexWinners(purchases: readonly PurchaseBody[]): Map<string, PurchaseBody> {
  const firsts = purchases.filter(({ via }) => via !== 'second_one')
  return new Map([...purchases, ...firsts].map((one) => [one.lot, one]))
}

const formatCell = (amount: Amount | null | undefined, currency: string): OutputCell =>
  amount === null || amount === undefined ? undefined : { decimal: amountText(amount, currency) }

/** A fact gets a prefix if its name would be read as a field of the lot. */
function nameFact(name: string, currency: string, hasOptionalFields: boolean): string {
  const key = headingKey(name)
  const { field, language } = matchHeading(name, currency) ?? {}
  if (field !== undefined && optionalFields.includes(field))
    return hasOptionalFields && field === key ? `public:${name}` : name
  const isField =
    field === 'reserve' ||
    language !== undefined ||
    (field === key && field !== 'value' && !privateFields.includes(field))
  return isField || resultColumns.slice(0, 3).includes(key) || withoutPrefix(name) !== name
    ? `public:${name}`
    : name
}

/** Addresses with spaces between them, or JSON if more is known of an image. */
function formatImages(images: readonly LotImage[]): string {
  const text = images.map(({ url }) => url).join(' ')
  const read = splitPictures(text)
  const isPlain = images.every((image, at) => Object.keys(image).length === 1 && read[at] === image.url)
  return isPlain ? text : JSON.stringify(images)
}

function listItemCells({ currency, item }: AuctionView, name: (fact: string) => string): NamedCell[] {
  const { description, estimate, images, provenance } = detailsOf(item)
  return Object.entries(readItem(item)).flatMap(([member, value]): NamedCell[] => {
    if (member === 'description' && typeof description === 'object')
      return Object.entries(description).map(([language, text]) => [`description:${language}`, text])
    if (member === 'estimate' && typeof estimate === 'object')
      return [
        ['low', formatCell(estimate.low, currency)],
        ['high', formatCell(estimate.high, currency)],
      ]
    if (member === 'provenance' && provenance !== undefined) return [[member, provenance.join('\n')]]
    if (member === 'images' && images !== undefined) return [[member, formatImages(images)]]
    return [[detailNames.includes(member) ? member : name(member), toText(value)]]
  })
}

function listStaffCells(
  { increments, private: texts = {}, related = [], reserve }: SaleLot,
  currency: string,
): NamedCell[] {
  const step = findFlatStep(increments)
  return [
    ...(step === undefined ? [] : [['increment', formatCell(step, currency)] as const]),
    ...(reserve === undefined ? [] : [['reserve', formatCell(reserve, currency)] as const]),
    ...(related.length === 0 ? [] : [['related', related.join(' ')] as const]),
    ...Object.entries(texts).map(([name, text]) => [`private:${name}`, text] as const),
  ]
}

/** One column for each heading that any lot has. Headings that differ only in case share it, unless one lot has both. */
function alignCells(lots: readonly (readonly NamedCell[])[]): { headings: string[]; rows: OutputCell[][] } {
  const headings = new Map<string, string>()
  const keyed = lots.map((cells) => {
    const byKey = new Map<string, OutputCell>()
    for (const [heading, cell] of cells) {
      const key = byKey.has(heading.toLowerCase()) ? `\n${heading}` : heading.toLowerCase()
      if (!headings.has(key)) headings.set(key, heading)
      byKey.set(key, typeof cell === 'string' ? cell.replace(/\r\n?/g, '\n') : cell)
    }
    return byKey
  })
  return {
    headings: [...headings.values()],
    rows: keyed.map((cells) => [...headings.keys()].map((key) => cells.get(key))),
  }
}

/** A lot keeps its public result, but a correction, a void or a later offer changes what was really bought. */
function findResult(
  view: AuctionView,
  purchase: PurchaseBody | undefined,
  arePurchasesKnown: boolean,
): {
  readonly status: string
  readonly hammerPrice?: number | null | undefined
  readonly winner?: string | null | undefined
} {
  if (purchase === undefined) return arePurchasesKnown && view.status === 'sold' ? { status: 'voided' } : view
  const isAtClose = ['hammer', 'buy_now', 'relisting', 'derived'].includes(purchase.via ?? 'hammer')
  return isAtClose ? view : { status: 'sold', hammerPrice: purchase.hammerPrice }
}

/** The public terms, the results so far, any reserves and private fields in `terms`, then the buyer's paddle and name. */
export function layOutLots(views: readonly AuctionView[], { terms, winners }: StaffData = {}): OutputSheet {
  const lots = views.map(toSaleLot)
  const currency = views[0]?.currency ?? 'USD'
  const hasClasses = lots.some(({ chargeClass }) => chargeClass !== undefined)
  const hasSections = lots.some(({ section }) => section !== undefined)
  const factNames = new Map<string, string>()
  const name = (fact: string): string =>
    factNames.get(fact) ??
    (factNames.set(fact, nameFact(fact, currency, hasClasses || hasSections)).get(fact) as string)
  const items = alignCells(views.map((view) => listItemCells(view, name)))
  const secrets = alignCells(lots.map((lot) => listStaffCells(terms?.get(lot.lot) ?? lot, currency)))
  const hasFees = lots.some(({ lotFee }) => lotFee !== undefined)
  const rows = lots.map((lot, at): OutputCell[] => {
    const buyer = winners?.get(lot.lot)
    const { hammerPrice, status, winner } = findResult(views[at] as AuctionView, buyer, winners !== undefined)
    return [
      /^\d+$/.test(lot.lot) ? Number(lot.lot) : lot.lot,
      lot.title,
      formatCell(lot.openingBid, currency),
      formatCell(lot.buyNow, currency),
      ...(hasClasses ? [lot.chargeClass] : []),
      ...(hasFees ? [formatCell(lot.lotFee, currency)] : []),
      lot.tags?.join(';'),
      ...(hasSections ? [lot.section] : []),
      ...(items.rows[at] ?? []),
      status,
      formatCell(hammerPrice, currency),
      winner ?? undefined,
      ...(secrets.rows[at] ?? []),
      buyer?.paddle,
      buyer?.name,
    ]
  })
  const first = [
    'lot',
    'title',
    'opening',
    'buynow',
    ...(hasClasses ? ['charge class'] : []),
    ...(hasFees ? ['fee'] : []),
    'tags',
  ]
  return {
    name: 'Catalogue',
    headings: [
      ...first,
      ...(hasSections ? ['section'] : []),
      ...items.headings,
      ...resultColumns.slice(0, 3),
      ...secrets.headings,
      ...resultColumns.slice(3),
    ],
    rows,
  }
}
