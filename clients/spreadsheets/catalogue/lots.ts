/** Lots as a catalogue file describes them, and as the sale has them. */
import type { AuctionStatus } from '../../../protocol/auctions/auction-statuses.ts'
import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import type { Amount, IncrementTable } from '../../../protocol/money.ts'
import type { Column } from '../tables/table.ts'
import { listStoredIn, type StoredValues } from './fields.ts'

export type Fields = Readonly<Record<string, unknown>>
/** Texts by name. An empty text stands for an empty cell. */
export type Texts = Readonly<Record<string, string>>

/**
 * The answers to the question whether the rows of a numbered file have moved. `items`: each item keeps its lot and its number.
 * `numbers`: no row has moved. `rows`: ask about each row.
 */
export const matches = ['items', 'numbers', 'rows'] as const
export type Match = (typeof matches)[number]

/** One row of a file. A member is absent if the file has no column for it, and `null` or empty if its cell is empty. */
export interface FileLot extends StoredValues<'terms' | 'item', null> {
  /** The row in the spreadsheet, or the position in a JSON list. */
  readonly row: number
  readonly lot: string
  /** Set if the file has no lot numbers. `planImport` then matches the row to an existing lot by its title. */
  readonly isNumbered?: true
  /** Settles a question about the row: the number of the lot that it is, `new`, `restore` or `withdraw`. */
  readonly answer?: string
  /** The same in all rows of a file. */
  readonly match?: Match
  /** The row's status keeps it out of the sale. */
  readonly isWithdrawn?: true
  readonly closesAt?: number
  readonly title?: string
  readonly openingBid?: Amount
  /** The opening bid that follows from the estimate or the value. It applies only to a new lot. */
  readonly suggestedOpening?: Amount
  /** One step for all prices. */
  readonly increment?: Amount | null
  /** As the file spells it. */
  readonly chargeClass?: string
  readonly estimate?: string | { readonly low: Amount; readonly high: Amount } | null
  readonly tags?: readonly string[]
  readonly related?: readonly string[]
  /** By language. The key of a column that names no language is empty. */
  readonly descriptions?: Texts
  /** Each `url` is an address or a file name. */
  readonly pictures?: readonly LotImage[]
  /** The column that names each picture, by its `url`. */
  readonly pictureColumns?: ReadonlyMap<string, Column>
  /** The other members of `item`, by heading. They are texts unless the file is JSON. */
  readonly facts: Fields
  readonly private: Texts
  /** The other fields of a JSON entry. */
  readonly terms?: Fields
}

/** A lot as `POST /sales/:id/lots` takes it. */
export interface LotTerms extends StoredValues<'terms'> {
  readonly lot: string
  readonly title: string
  readonly openingBid: Amount
  readonly tags?: readonly string[]
  readonly increments?: IncrementTable
  readonly related?: readonly string[]
  readonly opensAt?: number
  readonly durationMs?: number
  /** Only for a lot that gets this close from the file. */
  readonly closesAt?: number
  readonly item?: unknown
  readonly private?: Texts
}

/** An entry of `GET /sales/:id/catalogue`. */
export interface SaleLot extends LotTerms {
  readonly status: AuctionStatus
  readonly hasBids: boolean
  readonly version?: number
  readonly formerConsignorTexts?: readonly string[]
}

/** The step of a table that has the same one at every price. A cell can hold no other table. */
export function findFlatStep(table: IncrementTable | undefined): Amount | undefined {
  return table?.length === 1 && table[0]?.stepBasisPoints === undefined ? table[0]?.step : undefined
}

export const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const toText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

/** Whether a cell says the same as a stored value. Spreadsheets change line endings, and cells are read without outer spaces. */
export const isSameText = (stored: unknown, cell: string): boolean =>
  stored === cell || (stored !== undefined && toText(stored).replace(/\r\n?/g, '\n').trim() === cell)

/** The members of a lot's `item`, which may also be a bare description. */
export const readItem = (item: unknown): Fields =>
  isObject(item) ? item : typeof item === 'string' ? { description: item } : {}

/** The members of `item` that have a meaning of their own. All others are facts. */
export const detailNames: readonly string[] = [
  'description',
  'estimate',
  'images',
  ...listStoredIn('item').map(({ name }) => name),
]
