/** The commands on invoices, and their replies. The file that runs a command lists its replies and events. */
import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  optional,
  record,
  text,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import {
  invoiceLinesMax,
  invoiceTextLengthMax,
  paymentReferenceLengthMax,
} from '../../../../../protocol/billing/invoice-terms.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { bookCommand } from '../book-commands.ts'
import { bookId, recordId } from '../ids.ts'
import { extraLineCodes, issuer, paymentKind, paymentMethod, received, signed, undoCause } from './events.ts'
import { recipient } from './recipients.ts'

/** Payers in one `issue_invoices`. */
export const payersPerIssue = 100

const linePart = word({ price: 1, premium: 2, fee: 3 })
/** The line that a credit or a discount belongs to. Without a part, it is divided in proportion. */
const onLine = { lineId: added(recordId), part: added(linePart) }
const positive = integer(1)
const ids = optional(list(text(256), invoiceLinesMax))

export const issueInvoices = variant('issue_invoices', 256, {
  bookId,
  /** The group of the book, which the state does not know. */
  groupId: count,
  /** How long the recipients' details are kept. */
  keepMs: integer(0, 2 ** 43),
  payers: list(record('payer', { payerId: id<SubjectId>(), recipient: optional(recipient) }), payersPerIssue),
  by: optional(id<SubjectId>()),
  issuer: added(issuer),
  /** The suppliers whom the payers owe for reverse auctions. */
  suppliers: added(list(record('supplier', { payeeId: id<SubjectId>(), recipient }), payersPerIssue)),
})

export const addInvoiceLine = bookCommand(
  'add_invoice_line',
  257,
  {
    payerId: id<SubjectId>(),
    kind: word(extraLineCodes),
    description: text(invoiceTextLengthMax),
    amount: positive,
    isTaxable: flag,
  },
  onLine,
)

export const removeInvoiceLine = bookCommand('remove_invoice_line', 258, { lineId: recordId })

const tenderOptions = {
  received: added(received),
  /** An amount above the balance stays on the account. */
  keepsCredit: added(mark),
  /** The sender knows that the reference has been used before. */
  again: added(mark),
}

export const recordPayment = bookCommand(
  'record_payment',
  259,
  {
    invoiceId: recordId,
    kind: paymentKind,
    amount: positive,
    method: paymentMethod,
    reference: optional(text(paymentReferenceLengthMax)),
    reason: optional(text(invoiceTextLengthMax)),
    /** The balance that the cashier saw. */
    balance: optional(signed),
  },
  tenderOptions,
)

export const issueCreditNote = bookCommand(
  'issue_credit_note',
  260,
  {
    invoiceId: recordId,
    reason: text(invoiceTextLengthMax),
    lineIds: ids,
    amount: optional(positive),
  },
  {
    ...onLine,
    /** The sum of the credit notes that the sender saw. */
    credited: added(count),
  },
)

export const recordCollection = bookCommand('record_collection', 261, {
  invoiceId: recordId,
  purchaseIds: ids,
  isCollected: flag,
})

export const payAccount = bookCommand(
  'pay_account',
  262,
  {
    payerId: id<SubjectId>(),
    amount: positive,
    method: paymentMethod,
    reference: optional(text(paymentReferenceLengthMax)),
    /** The sum of the balances that the cashier saw. */
    balance: optional(signed),
    /** Marks the lots as collected if nothing is left to pay. */
    collects: flag,
  },
  tenderOptions,
)

export const undoPayment = bookCommand('undo_payment', 263, {
  invoiceId: recordId,
  paymentId: recordId,
  cause: undoCause,
  reason: text(invoiceTextLengthMax),
  /** Takes back the collection marks that were made since the payment. */
  uncollects: flag,
  /** A moved payment goes to a payer or to one invoice. */
  toPayerId: optional(id<SubjectId>()),
  toInvoiceId: optional(recordId),
  keepsCredit: optional(mark),
})

export const reissueInvoice = bookCommand('reissue_invoice', 264, {
  invoiceId: recordId,
  reason: text(invoiceTextLengthMax),
  recipient,
  keepMs: integer(0, 2 ** 43),
  issuer: optional(issuer),
})

export const noteSent = variant('note_sent', 265, {
  bookId,
  invoiceIds: list(recordId, payersPerIssue),
  consignorId: optional(id<SubjectId>()),
})

/** The first `payersDone` payers of the command have nothing left to invoice. */
export const invoicesIssued = accepted('invoices_issued', 256, {
  invoices: list(record('issued invoice', { id: recordId, payerId: id<SubjectId>() })),
  payersDone: count,
})
/** The id of the line, payment or credit note that the command created. */
export const invoiceRecord = accepted('invoice_record', 257, { id: recordId, isRepeat: added(mark) })

export type IssueInvoices = VariantOf<typeof issueInvoices>
export type AddInvoiceLine = VariantOf<typeof addInvoiceLine>
export type RemoveInvoiceLine = VariantOf<typeof removeInvoiceLine>
export type RecordPayment = VariantOf<typeof recordPayment>
export type IssueCreditNote = VariantOf<typeof issueCreditNote>
export type PayAccount = VariantOf<typeof payAccount>
export type UndoPayment = VariantOf<typeof undoPayment>
export type ReissueInvoice = VariantOf<typeof reissueInvoice>
export type NoteSent = VariantOf<typeof noteSent>
export type RecordCollection = VariantOf<typeof recordCollection>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly issue_invoices: IssueInvoices
    readonly add_invoice_line: AddInvoiceLine
    readonly remove_invoice_line: RemoveInvoiceLine
    readonly record_payment: RecordPayment
    readonly issue_credit_note: IssueCreditNote
    readonly record_collection: RecordCollection
    readonly pay_account: PayAccount
    readonly undo_payment: UndoPayment
    readonly reissue_invoice: ReissueInvoice
    readonly note_sent: NoteSent
  }
  interface ReplyTypes {
    readonly invoices_issued: VariantOf<typeof invoicesIssued>
    readonly invoice_record: VariantOf<typeof invoiceRecord>
  }
  interface RejectionTypes {
    readonly invoice_not_found: true
    readonly balance_changed: true
    readonly over_balance: true
    readonly reference_used: true
  }
}
