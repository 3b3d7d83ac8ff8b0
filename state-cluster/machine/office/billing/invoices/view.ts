/** The results of invoice reads. The fields mean the same as in protocol/office/billing/invoices.ts. */
import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  number,
  optional,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { appliedClass } from '../../../engine/auctions/sales/charge-classes.ts'
import { disclosure } from '../events.ts'
import { issuer, lineCodes, paymentKind, provider, settlementMethod, signed, undoCause } from './events.ts'
import { recipient } from './recipients.ts'

const person = id<SubjectId>()
const recorded = { by: optional(person), at: count }

export const invoiceStatus = word({
  open: 0,
  part_paid: 1,
  paid: 2,
  refund_due: 3,
  credited: 4,
  written_off: 5,
})
export const paymentState = word({ unpaid: 0, paid: 1, credited: 2, written_off: 3, lost: 4 })

export const handover = word({ released: 1, with_carrier: 2, delivered: 3 })

export const paymentHoldCodes = { unpaid: 1, written_off: 2, credited: 3, lost: 4, unmatched: 5 }
/** The read `soldLot` uses 6 and 7 for refusals that are not holds. */
export const lotHoldCodes = { ...paymentHoldCodes, disputed: 8, shipping: 9, staff: 10 }

/** The set-offs that tie a buyer's money to other sales. Only a server can follow them, to look for disputes there. */
export const setOffs = list(
  message('set-off', {
    payerId: person,
    transferId: text(),
    /** For a set-off that is undone: whether it had paid an invoice of this book, or had drawn on one. */
    undone: optional(word({ paid: 1, drawn: 2 })),
  }),
)

/** A lot that may not leave. It is kept apart from the lot's line, because only staff may see it. */
const heldLotView = message('held lot', {
  purchaseId: text(),
  hold: word(lotHoldCodes),
  holdReason: optional(text()),
})

export const lineView = message('invoice line', {
  id: text(),
  kind: word({ lot: 0, ...lineCodes }),
  description: text(),
  purchaseId: optional(text()),
  auctionId: optional(id<AuctionId>()),
  lot: optional(text()),
  quantity: optional(count),
  price: signed,
  premium: count,
  fee: count,
  tax: signed,
  taxBasisPoints: number,
  total: signed,
  value: optional(count),
  credited: flag,
  collectedAt: optional(count),
  remaining: added(
    message('remainder', { price: count, premium: count, fee: count, tax: count, total: count }),
  ),
  appliesTo: added(text()),
  chargeClass: added(appliedClass),
  premiumBasisPoints: added(count),
  discounted: added(message('discounted parts', { premium: count, fee: count })),
  taxesFee: added(mark),
  lost: added(mark),
  handover: added(handover),
})
export type LineView = ValueOf<typeof lineView>

const paymentView = message('payment', {
  id: text(),
  kind: paymentKind,
  amount: count,
  method: settlementMethod,
  reference: optional(text()),
  reason: optional(text()),
  ...recorded,
  provider: optional(provider),
  status: optional(word({ pending: 1, succeeded: 2, failed: 3 })),
  simulated: optional(mark),
  chargeback: optional(mark),
  livemode: added(flag),
  receivedOn: added(text()),
  tenderAmount: added(count),
  undone: added(message('undoing', { cause: undoCause, reason: text(), ...recorded })),
  unsent: added(mark),
  paidBy: added(person),
})
export type PaymentView = ValueOf<typeof paymentView>

export const fundView = message('fund', {
  paymentId: text(),
  method: settlementMethod,
  at: count,
  reference: optional(text()),
  transferId: optional(text()),
  provider: optional(provider),
  simulated: optional(mark),
  livemode: optional(flag),
  refundable: optional(count),
  amount: number,
  returned: number,
  suggestedRefund: added(count),
  paidBy: added(person),
})
export type FundView = ValueOf<typeof fundView>

const creditNoteView = message('credit note', {
  id: text(),
  number: text(),
  reason: text(),
  lines: list(lineView),
  total: count,
  ...recorded,
})
export type CreditNoteView = ValueOf<typeof creditNoteView>

export const cardStatusCodes = { pending: 1, declined: 2, needs_buyer: 3, no_card: 4, no_consent: 5 }

const disputeView = message('dispute', {
  id: text(),
  amount: count,
  status: word({ open: 1, won: 2, lost: 3 }),
  reference: optional(text()),
  reason: optional(text()),
  dueBy: optional(count),
  at: count,
})

export const positionShape = { toAsk: count, toRefund: count, writtenOff: count, waiting: count }

const disputeShape = { withheld: added(count), disputed: added(count) }

export const payerPosition = message('position of a payer', { ...positionShape, ...disputeShape })

const otherInvoice = message('other invoice', { id: text(), number: text() })

export const invoiceView = message('invoice', {
  id: text(),
  number: text(),
  series: text(),
  sequence: count,
  bidderId: person,
  payeeId: optional(person),
  paddle: optional(count),
  recipient: optional(recipient),
  issuer: optional(issuer),
  supplier: optional(message('supplier', { bidderId: person, disclosure, details: recipient })),
  /** How much of the recipient the staff may see. */
  disclosure,
  currency: text(),
  issuedAt: count,
  issuedBy: optional(person),
  lines: list(lineView),
  total: count,
  credited: count,
  paid: count,
  refunded: count,
  balance: signed,
  status: invoiceStatus,
  payments: list(paymentView),
  creditNotes: list(creditNoteView),
  card: optional(
    message('card', { status: word(cardStatusCodes), reason: optional(text()), payBy: optional(count) }),
  ),
  disputes: optional(list(disputeView)),
  overpaid: optional(count),
  undonePayments: added(list(paymentView)),
  replaces: added(otherInvoice),
  replacedBy: added(otherInvoice),
  dueAt: added(count),
  sharedWith: added(list(person)),
  funds: added(list(fundView)),
  writtenOff: added(count),
  writeOff: added(message('write-off', { reason: text(), ...recorded })),
  /** Absent if the balance says it all. */
  position: added(message('position of an invoice', { ...positionShape, carried: count, ...disputeShape })),
  /** The other people whose money has reached it. A partner keeps its receipt, but the account of a closed paddle never sees it. */
  contributors: added(list(message('contributor', { bidderId: person, disclosure, wasPartner: flag }))),
  heldLots: added(list(heldLotView)),
  setOffs: added(setOffs),
})
export type InvoiceView = ValueOf<typeof invoiceView>

const payer = { bidderId: person, paddle: optional(count), disclosure }
export const payerView = message('payer', payer)
export type PayerView = ValueOf<typeof payerView>

/** Everything that one payer has in a book. */
export const accountView = message('account', {
  ...payer,
  taxExempt: flag,
  stillBidding: flag,
  /** The part of the deposit that no invoice has used. */
  deposit: count,
  prepaid: count,
  purchases: list(lineView),
  lines: list(lineView),
  invoices: list(invoiceView),
  /** Present if the payer was told of a credit note. */
  corrected: added(
    message('corrected account', {
      /** What goes back to this account and those merged with it. */
      refundDue: count,
      /** The invoices with a cancelled line whose corrected charge is on a later invoice, or waits for one. */
      continuedIds: list(text()),
    }),
  ),
  position: payerPosition,
  /** The part of `deposit` that the payer can no longer use. */
  depositToRefund: added(count),
  taxExemptLater: added(mark),
  /** The held lots among `purchases`. */
  heldLots: added(list(heldLotView)),
  setOffs: added(setOffs),
  /** What was paid for lots that were voided before they were invoiced. */
  unapplied: added(count),
})
export type PayerAccountView = ValueOf<typeof accountView>

export const takingView = message('taking', {
  by: optional(person),
  kind: paymentKind,
  method: settlementMethod,
  amount: count,
})
export type TakingView = ValueOf<typeof takingView>
