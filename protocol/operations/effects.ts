/**
 * What an operation declares about its effects. The server acts on these declarations and infers nothing from paths or bodies.
 *
 * Source: docs/internals/spec.md PERMIT1, PERMIT4, PERMIT7, PERMIT9, SELLER6.
 */

/** A parameter of the path, or a field of the request's or the response's body. */
export type FieldName = `${'path' | 'body' | 'response'}.${string}`

/** The amounts that an audit event records, before and after. Bids and reserves are never among them. */
export type AmountsKind =
  /** The sale's premium, tax rate and fee, and its other settings. */
  | 'charges'
  /** The sale's goal and whether it asks for donations. */
  | 'giving'
  /** The appeal that the response describes. */
  | 'appeal'
  | 'platform-fee'
  /** An independent seller's name, and whether the house vouches for them. */
  | 'seller'
  /** The settings of mail, texts, cards and the backup. */
  | 'setup'
  /** The deposit and limit of the person concerned. */
  | 'paddle'
  /** A lot's terms. Also its price and commission, if the request sets its private fields, which name its consignor. */
  | 'lot'
  /** The purchase, pledge, item, extra line or payment problem that the last parameter of the path names. */
  | 'named-record'
  /** The same, for the record that the request creates. */
  | 'new-record'
  /** The payment or refund that a mark on an after-sale order records. */
  | 'order'
  /** The simulated money that is taken back. Each sale that it reaches gets an event with its own part. */
  | 'undone-simulation'
  | 'sale-invoiced'
  | 'sale-charged'
  /** The sum of a sale's deposits that are due back. */
  | 'deposits-due'
  | 'invoice'
  /** The same, but exact even if another cashier is at work, because the response has the new payment or refund. */
  | 'invoice-payment'
  /** One payment for all of a buyer's invoices in a sale. */
  | 'buyer-payment'
  | 'statement'
  /** The consignor's commission, and their statement in the sale that is repriced. */
  | 'consignor'
  /** A payment or set-off on a customer's account. Each sale that it reaches gets an event with its own part. */
  | 'transfer'
  | 'undone-transfer'
  /** A merge changes no amount, but each sale that it reaches gets an event. */
  | 'merge'

/** The purchases that an operation can void or replace. In a marketplace, only operators may do that to a paid one. */
export type PurchaseReach =
  | 'named-purchase'
  | 'named-pledge'
  | 'replaced-purchase'
  | 'purchases-of-lot'
  | 'purchases-of-invoice'
  | 'purchases-of-sale'
  | 'imported-lots'
  | 'repriced-purchases'
  | 'exempted-purchases'

export interface Effects {
  /** The person concerned: the first of these that is set. `owner` is the resource's payer, consignor or person. */
  readonly concerns: readonly (FieldName | 'owner')[]
  readonly amounts: AmountsKind | 'none'
  readonly voids: PurchaseReach | 'nothing'
  /** The act can sell any lot of its sale, and not only a lot that the path names. */
  readonly sellsAnyLot?: true
  /** The record that the event names. Default: the first parameter of the path. */
  readonly record?: FieldName
  /** The sale or lot in whose History the event appears. Default: the one that the resource belongs to. */
  readonly home?: FieldName
  /** The reason that staff have given. A command records its own. */
  readonly reason?: FieldName
  readonly mark?: MarkEffect
}

/** Tells apart the things that one operation does. The event's `fields` get the mark, followed by the numbers of any orders' lots. */
interface MarkEffect {
  readonly read: (body: Readonly<Record<string, unknown>>) => string
  /** History's line for each mark. The operation's own line remains for events that name no mark. */
  readonly lines: Readonly<Record<string, string>>
  /** The list of marked orders. Default: the response is the one order. */
  readonly orders?: FieldName
}

/** An act that concerns no particular person, changes no amount and voids no purchase. */
export const plain: Effects = { concerns: [], amounts: 'none', voids: 'nothing' }

/** An act on a person's own record, invoice or statement that changes no amount. */
export const ofOwner: Effects = { ...plain, concerns: ['owner'] }

/** In place of a line: the act belongs to no sale, so no History shows it. */
export const outsideSales = null

export type Audit = Effects &
  (
    | { readonly by: 'dispatcher'; readonly line: string | null }
    | { readonly by: 'command'; readonly lines: Readonly<Record<string, string>> | null }
  )

/** The dispatcher writes the audit event, named after the operation. History shows `line`, which needs its Spanish. */
export const byDispatcher = (line: string | null, effects: Effects): Audit => ({
  ...effects,
  by: 'dispatcher',
  line,
})

/** The state machine writes the audit events, and the dispatcher adds any amounts. `lines` are keyed by the events' names. */
export const byCommand = (lines: Readonly<Record<string, string>> | null, effects: Effects): Audit => ({
  ...effects,
  by: 'command',
  lines,
})

/** What a token from a clerk's link, which works in one sale only, may do with an operation. */
export type LinkScope =
  /** Use it if this field names the link's sale, or a part of it. */
  | FieldName
  /** Use it on the guest's own account. */
  | 'account'
  /** Read the list, without the entries of other sales. */
  | 'list'
  /** Nothing. If the operation is public, the token is ignored. */
  | 'none'

/** In every operation, `dryRun` asks for a preview that changes nothing. */
export const isDryRun = (body: unknown): boolean => Object(body).dryRun === true

/** In every paged operation, `after` asks for a later page. */
export const isLaterPage = (query: unknown): boolean => Boolean(Object(query).after)
