/**
 * The tables of `GET /exports/TABLE`, which give a deployment's history as flat rows.
 *
 * Times are epoch milliseconds and amounts are minor units. A column whose type ends in `?` may be null.
 * Released columns keep their position, and new ones are appended. Source: docs/guides/reports.md, "Export
 * API".
 */

const deal = {
  time: 'number',
  what: 'string',
  auction: 'string',
  seller: 'string',
  buyer: 'string',
  quantity: 'number?',
  currency: 'string',
  hammerPrice: 'number',
} as const

/** Null for a sale that is not in the books, because the feature `invoices` is off. */
const purchase = { purchase: 'string?', payer: 'string?', payee: 'string?' } as const

/** `buyer` is the payer. Unknown charges are null, and so is the commission on a lot without a consignor. */
const bills = {
  ...deal,
  title: 'string',
  premium: 'number?',
  tax: 'number?',
  fee: 'number?',
  taxPercent: 'string?',
  ...purchase,
  consignor: 'string?',
  /** Includes the tax on it. */
  commission: 'number?',
} as const

/** Set if the bid is for one of this many units. */
const units = { multiplier: 'number?' } as const

export const exportTables = {
  /** `buyer` is the winner, who is the payee in a reverse auction. `title` is null if neither the lot nor its purchase is stored. */
  sales: { ...deal, ...purchase, title: 'string?' },
  bills,
  /** The rows of `bills`, and then those whose `what` is `allowance`: a credit or discount on a lot, in negative amounts, or its end. */
  charges: bills,
  bids: {
    time: 'number',
    what: 'string',
    auction: 'string',
    seq: 'number',
    bidder: 'string?',
    alias: 'string',
    currency: 'string',
    price: 'number?',
    request: 'string?',
    ...units,
  },
  'sealed-bids': {
    time: 'number',
    auction: 'string',
    order: 'number',
    bidder: 'string',
    alias: 'string',
    currency: 'string',
    amount: 'number',
    offers: 'string?',
    ...units,
  },
  deposits: {
    time: 'number',
    what: 'string',
    sale: 'string?',
    auction: 'string?',
    bidder: 'string',
    currency: 'string',
    amount: 'number',
    reference: 'string?',
  },
  orders: {
    time: 'number',
    what: 'string',
    book: 'string',
    trader: 'string',
    session: 'number',
    number: 'number',
    order: 'number?',
    side: 'string?',
    currency: 'string?',
    price: 'number?',
    quantity: 'number?',
    left: 'number?',
    fee: 'number?',
    reason: 'string?',
  },
  trades: {
    time: 'number',
    book: 'string',
    seq: 'number',
    restingOrder: 'number',
    side: 'string',
    currency: 'string',
    price: 'number',
    quantity: 'number',
  },
  acts: {
    time: 'number',
    act: 'string',
    object: 'string?',
    role: 'string',
    actor: 'string?',
    request: 'string?',
    reason: 'string?',
    group: 'number',
    position: 'number',
  },
  /** Each after-sale order with a step in the period, as it was at the period's end. `time` is when the order began. */
  'after-sale': {
    time: 'number',
    order: 'string',
    status: 'string',
    auction: 'string',
    seller: 'string',
    buyer: 'string',
    quantity: 'number',
    currency: 'string',
    /** For all units, with charges. */
    total: 'number',
    paidAt: 'number?',
    /** When staff let the lot leave unpaid. */
    releasedAt: 'number?',
    packedAt: 'number?',
    deliveredAt: 'number?',
    collectedAt: 'number?',
    withdrawnAt: 'number?',
    failedAt: 'number?',
    returnedAt: 'number?',
    /** Absent if no money went back. */
    refundedAt: 'number?',
    title: 'string?',
  },
} as const

export type TableName = keyof typeof exportTables
/** The tables that state nodes serve. */
export type HistoryTableName = Exclude<TableName, 'after-sale'>
export const tableNames = Object.keys(exportTables) as readonly TableName[]

interface Values {
  readonly number: number
  readonly string: string
  readonly 'number?': number | undefined
  readonly 'string?': string | undefined
}

type Columns<Name extends TableName> = (typeof exportTables)[Name]

/** One row by column name, with `undefined` for null. */
export type TableRecord<Name extends TableName> = {
  readonly [Column in keyof Columns<Name>]: Values[Columns<Name>[Column] & keyof Values]
}

export interface OrderRecord extends TableRecord<'after-sale'> {
  /** When the order ended without a refund of its own. Only the books know whether staff refunded its invoice. */
  readonly settledAt?: number | undefined
}

/** A part of the table `after-sale`, from the orders service. `next` is absent at the end. */
export interface OrderRecordsPage {
  readonly records: readonly OrderRecord[]
  readonly next?: number | undefined
}
