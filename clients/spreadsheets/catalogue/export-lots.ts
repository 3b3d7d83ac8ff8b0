/** Lays out the lots of a sale as a sheet. Importing that sheet into the same sale changes nothing. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf, type LotImage } from '../../../protocol/auctions/lot-details.ts'
import { computeLotTotal, pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { PurchaseBody } from '../../../protocol/sales/sale-answers.ts'
import { amountText } from '../../core/amounts.ts'
import type { OutputCell, OutputSheet } from '../tables/table.ts'
import { splitPictures } from './cell-values.ts'
import {
  type Field,
  listStoredIn,
  lotFields,
  optionalFields,
  privateFields,
  readStored,
  type StoredField,
  storedFields,
} from './fields.ts'
import { headingKey, matchHeading } from './headings.ts'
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

function formatStored({ type }: StoredField, value: unknown, currency: string): OutputCell {
  if (value === undefined) return undefined
  if (typeof value === 'number') return type === 'amount' ? formatCell(value, currency) : value
  return Array.isArray(value) ? value.map(toText).join('\n') : toText(value)
}

const nameColumn = (field: Field): string => lotFields[field].exportHeading ?? field

/** Programs may read these columns by position, so other terms come after them. */
const firstColumns: readonly Field[] = [
  'lot',
  'title',
  'opening',
  'buynow',
  'chargeclass',
  'fee',
  'tags',
  'section',
]
const constantColumns: readonly Field[] = ['lot', 'title', 'opening', 'buynow', 'tags']

/** The constant columns, and one for each other public term that a lot has. */
function listTermColumns(lots: readonly SaleLot[]): Field[] {
  const used = listStoredIn('terms')
    .filter((field) => lots.some((lot) => readStored(lot, field) !== undefined))
    .map(({ field }) => field)
  return [...new Set([...firstColumns, ...used])].filter(
    (field) => constantColumns.includes(field) || used.includes(field),
  )
}

function formatTerm(field: Field, lot: SaleLot, currency: string): OutputCell {
  if (field === 'lot') return /^\d+$/.test(lot.lot) ? Number(lot.lot) : lot.lot
  if (field === 'title') return lot.title
  if (field === 'tags') return lot.tags?.join(';')

  const stored = storedFields.find((one) => one.field === field)
  return stored && formatStored(stored, readStored(lot, stored), currency)
}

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
  const { description, estimate, images } = detailsOf(item)
  return Object.entries(readItem(item)).flatMap(([member, value]): NamedCell[] => {
    if (member === 'description' && typeof description === 'object')
      return Object.entries(description).map(([language, text]) => [`description:${language}`, text])
    if (member === 'estimate' && typeof estimate === 'object')
      return [
        ['low', formatCell(estimate.low, currency)],
        ['high', formatCell(estimate.high, currency)],
      ]
    const field = listStoredIn('item').find((one) => one.name === member)
    if (field !== undefined) return [[nameColumn(field.field), formatStored(field, value, currency)]]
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
  const result = { ...view, hammerPrice: view.hammerPrice && computeLotTotal(view, view.hammerPrice) }
  if (purchase === undefined)
    return arePurchasesKnown && view.status === 'sold' ? { status: 'voided' } : result
  const isAtClose = ['hammer', 'buy_now', 'relisting', 'derived'].includes(purchase.via ?? 'hammer')
  return isAtClose ? result : { status: 'sold', hammerPrice: purchase.hammerPrice }
}

/** The public terms, the results so far, any reserves and private fields in `terms`, then the buyer's paddle and name. */
export function layOutLots(views: readonly AuctionView[], { terms, winners }: StaffData = {}): OutputSheet {
  // A lot that was sold for a round sum shows no multiplier, but its terms are still for one unit.
  const lots = views.map((view) => toSaleLot({ ...pickMultiplier(view.atClose ?? {}), ...view }))
  const currency = views[0]?.currency ?? 'USD'
  const columns = listTermColumns(lots)
  const hasOptionalFields = columns.some((field) => optionalFields.includes(field))
  const factNames = new Map<string, string>()
  const name = (fact: string): string =>
    factNames.get(fact) ??
    (factNames.set(fact, nameFact(fact, currency, hasOptionalFields)).get(fact) as string)
  const items = alignCells(views.map((view) => listItemCells(view, name)))
  const secrets = alignCells(lots.map((lot) => listStaffCells(terms?.get(lot.lot) ?? lot, currency)))
  const rows = lots.map((lot, at): OutputCell[] => {
    const buyer = winners?.get(lot.lot)
    const { hammerPrice, status, winner } = findResult(views[at] as AuctionView, buyer, winners !== undefined)
    return [
      ...columns.map((field) => formatTerm(field, lot, currency)),
      ...(items.rows[at] ?? []),
      status,
      formatCell(hammerPrice, currency),
      winner ?? undefined,
      ...(secrets.rows[at] ?? []),
      buyer?.paddle,
      buyer?.name,
    ]
  })
  return {
    name: 'Catalogue',
    headings: [
      ...columns.map(nameColumn),
      ...items.headings,
      ...resultColumns.slice(0, 3),
      ...secrets.headings,
      ...resultColumns.slice(3),
    ],
    rows,
  }
}
