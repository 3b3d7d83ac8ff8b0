/**
 * The events that invoices add to a book.
 *
 * An event must stay below 16 kB, so that a block of the history holds 64 of them. Therefore an invoice counts its
 * purchases instead of listing them, and later events name its lines by their positions.
 */
import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  number,
  optional,
  record,
  text,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, RequestId, SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import type { ByType } from '../../../core/command.ts'
import { bookEvent, disclosure } from '../events.ts'
import { recordId } from '../ids.ts'

export const signed = integer(-amountMax, amountMax)
export const extraLineCodes = { shipping: 1, donation: 2, discount: 3, other: 4 }
/** An `item` line comes only from an order (giving/pledge.ts). */
export const lineCodes = { ...extraLineCodes, item: 5 }
export const paymentKind = word({ payment: 1, refund: 2 })
const methodCodes = { cash: 1, cheque: 2, transfer: 3, card: 4 }
export const paymentMethod = word(methodCodes)
export const settlementMethod = word({ ...methodCodes, deposit: 5, credit: 6, set_off: 7 })
export const provider = word({ stripe: 1, http: 2, simulated: 3, staff: 4 })
export const undoCause = word({ mistake: 1, bounced: 2, moved: 3 })
/** When money arrived. `day` is the date that staff gave, as YYYY-MM-DD. */
export const received = record('receipt', { atMs: count, day: optional(text(10)) })
export const shareShape = { price: signed, premium: signed, fee: signed, tax: signed }

const payerId = id<SubjectId>()
/** Absent if the server acted by itself. */
const by = optional(id<SubjectId>())
const onInvoice = { invoiceId: recordId, payerId, currency: text(3), by }
const numbered = { series: text(), sequence: count }

/** The organisation's details, which an invoice keeps as they were at its issue. */
export const issuer = record('issuer', {
  name: optional(text(1000)),
  address: optional(text(1000)),
  taxId: optional(text(1000)),
})

export const invoiceIssued = bookEvent('invoice_issued', 256, {
  ...onInvoice,
  ...numbered,
  /** The Raft group, which the series of its credit notes names too. */
  groupId: count,
  /** Only for purchases from a reverse auction: the supplier. */
  payeeId: optional(id<SubjectId>()),
  paddle: optional(count),
  /** The version of the payer's details (recipients.ts). */
  recipient: optional(count),
  /** How many purchases the invoice covers. They are the oldest uninvoiced ones of this payer and payee. */
  purchaseCount: count,
  lineIds: list(recordId),
  tax: signed,
  total: count,
  issuer: added(issuer),
  /** The version of the supplier's details. */
  supplier: added(count),
  /** The invoice that is reissued. The purchases are then those that its last credit note took off it. */
  replaces: added(recordId),
  /** Absent: it is due when it is issued. */
  dueAtMs: added(count),
}).concerns({ people: ['payerId', 'payeeId'], records: ['invoiceId'], isCheckout: true })

export const invoiceLineAdded = bookEvent('invoice_line_added', 257, {
  id: recordId,
  payerId,
  kind: word(lineCodes),
  description: text(),
  /** The three amounts are negative for a discount. */
  price: signed,
  tax: signed,
  total: signed,
  taxBasisPoints: number,
  by,
  /** The appeal or the fixed-price item. */
  offeringId: added(recordId),
  quantity: added(count),
  /** The fair market value of all units. */
  value: added(count),
  /** As in a purchase. They apply once the paddle is gone. */
  paddle: added(count),
  disclosure: added(disclosure),
  /** The line that this one succeeds, after a merge of paddles or a change of tax. */
  replaces: added(recordId),
  /** A discount's purchase, and how much comes off the premium and the fee. The rest comes off the hammer price. */
  appliesTo: added(record('discounted', { lineId: recordId, premium: count, fee: count, isTaxed: flag })),
}).concerns({ people: ['payerId'] })

export const invoiceLineRemoved = bookEvent('invoice_line_removed', 258, {
  id: recordId,
  payerId,
  by,
}).concerns({ people: ['payerId'] })

export const paymentRecorded = bookEvent('payment_recorded', 259, {
  ...onInvoice,
  id: recordId,
  kind: paymentKind,
  amount: count,
  method: settlementMethod,
  reference: optional(text()),
  reason: optional(text()),
  /** Recognises a retry after the request memory has forgotten it. */
  request: optional(id<RequestId>()),
  /** The provider's payment, refund or dispute (cards/events.ts) with which the money arrived or left. */
  source: added(recordId),
  /** The refund `source` has failed, so this lowers `refunded` instead of raising `paid`. */
  undoes: added(mark),
  received: added(received),
  /** The first payment of a tender that covers several invoices. */
  partOf: added(recordId),
  /** The earlier payment whose money this gives back, or brings back from another sale (funds.ts). */
  origin: added(recordId),
  /** The partner on a shared bill who paid, and so gets a receipt too. */
  paidBy: added(id<SubjectId>()),
}).concerns({ people: ['payerId'], records: ['invoiceId'], isCheckout: true })

export const creditNoteIssued = bookEvent('credit_note_issued', 260, {
  ...onInvoice,
  ...numbered,
  id: recordId,
  reason: text(),
  /** The lines that it cancels, counted from 0. */
  positions: list(count),
  /** Its own line: an amount that is credited, or a deduction that keeps the credit within the invoice's total. */
  adjustment: optional(record('adjustment', { price: signed, tax: signed })),
  tax: signed,
  total: count,
}).concerns({ people: ['payerId'], records: ['invoiceId'] })

export const collectionRecorded = bookEvent('collection_recorded', 261, {
  invoiceId: recordId,
  positions: list(count),
  isCollected: flag,
  by,
}).concerns({ records: ['invoiceId'] })

/** Removing a sale deletes its deposits, so the book notes each one that is left, and what a later refund leaves. */
export const depositKept = bookEvent('deposit_kept', 262, {
  payerId,
  amount: count,
  /** As in a purchase, for a bidder who has bought nothing. */
  paddle: added(count),
  disclosure: added(disclosure),
}).concerns({
  people: ['payerId'],
})

/** Two payers are one person, so what one has overpaid also pays the invoices of the other. */
export const accountsMerged = bookEvent('accounts_merged', 263, { payerId, intoId: payerId, by }).concerns({
  people: ['payerId', 'intoId'],
})

/** A payment or a refund no longer counts. The kind, amount and method are copied from it. */
export const paymentUndone = bookEvent('payment_undone', 264, {
  ...onInvoice,
  paymentId: recordId,
  kind: paymentKind,
  amount: count,
  method: settlementMethod,
  cause: undoCause,
  reason: text(),
  /** A simulated provider had reported the payment, so no money leaves. */
  isSimulated: added(mark),
}).concerns({ people: ['payerId'], records: ['invoiceId'] })

/** The part of a credit note or a discount that belongs to one line. Negative amounts take an earlier one back. */
export const lineReduced = bookEvent('line_reduced', 265, {
  invoiceId: recordId,
  position: count,
  lineId: recordId,
  /** The credit note, or the discount's line. */
  sourceId: recordId,
  ...shareShape,
  /** Its tax follows the line's rate, also when that rate is corrected. */
  isTaxed: flag,
}).concerns({ records: ['invoiceId'] })

/** Invoices, or a consignor's statement with these net proceeds, were queued for e-mail. */
export const documentSent = bookEvent('document_sent', 266, {
  invoiceIds: list(recordId),
  consignorId: optional(id<SubjectId>()),
  due: optional(signed),
  /** The balances that payers now know, where the invoice's own figures do not give them (tell-changes.ts). */
  balances: added(list(record('told balance', { invoiceId: recordId, balance: signed }))),
}).concerns({ people: ['consignorId'], records: ['invoiceIds'], isCheckout: true })

/** The house no longer expects this much of the balance. A negative amount makes it a debt again. */
export const invoiceWrittenOff = bookEvent('invoice_written_off', 267, {
  ...onInvoice,
  amount: signed,
  reason: text(),
  /** It ends because its lines are cancelled, so the invoice that replaces them inherits it. */
  isPassedOn: optional(mark),
  /** The invoice from which it is inherited. */
  from: optional(recordId),
}).concerns({ people: ['payerId'], records: ['invoiceId'] })

/** The lot cannot be handed over. Its buyer is credited, and its consignor stays owed. */
export const lotLost = bookEvent('lot_lost', 268, { purchaseId: recordId, payerId, by }).concerns({
  people: ['payerId'],
  records: ['purchaseId'],
})

/** A merge or a link gave this purchase to another payer. `isExempt` is the exemption under which it was bought. */
export const purchaseMoved = bookEvent('purchase_moved', 269, {
  purchaseId: recordId,
  auctionId: id<AuctionId>(),
  bidderId: payerId,
  isExempt: flag,
}).concerns({ people: ['bidderId'], records: ['purchaseId'] })

export type InvoiceWrittenOff = VariantOf<typeof invoiceWrittenOff>
export type DepositKept = VariantOf<typeof depositKept>
export type PaymentUndone = VariantOf<typeof paymentUndone>
export type LineReduced = VariantOf<typeof lineReduced>
export type InvoiceIssued = VariantOf<typeof invoiceIssued>
export type InvoiceLineAdded = VariantOf<typeof invoiceLineAdded>
export type PaymentRecorded = VariantOf<typeof paymentRecorded>
export type CreditNoteIssued = VariantOf<typeof creditNoteIssued>
export type CollectionRecorded = VariantOf<typeof collectionRecorded>
/** Something that happens to an invoice after its issue. */
export type InvoiceAct =
  PaymentRecorded | PaymentUndone | CreditNoteIssued | CollectionRecorded | InvoiceWrittenOff

export const invoiceEvents = [
  invoiceIssued,
  invoiceLineAdded,
  invoiceLineRemoved,
  paymentRecorded,
  creditNoteIssued,
  collectionRecorded,
  depositKept,
  accountsMerged,
  paymentUndone,
  lineReduced,
  documentSent,
  invoiceWrittenOff,
  lotLost,
  purchaseMoved,
] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof invoiceEvents> {}
}
