/** The limits and enumerations of invoices. This file does not import zod, so pages and the state machine can load it. */

/** How staff can record a payment or a refund. */
export const paymentMethods = ['cash', 'cheque', 'transfer', 'card'] as const
export type PaymentMethod = (typeof paymentMethods)[number]

/** `deposit` applies the buyer's deposit. `credit` moves money between two of the buyer's invoices, and `set_off` between sales or from proceeds. */
export const settlementMethods = [...paymentMethods, 'deposit', 'credit', 'set_off'] as const
export type SettlementMethod = (typeof settlementMethods)[number]

export const extraLineKinds = ['shipping', 'donation', 'discount', 'other'] as const
export type ExtraLineKind = (typeof extraLineKinds)[number]

/** The parts of a line before tax. A lot's `price` is its hammer price. */
export const lineParts = ['price', 'premium', 'fee'] as const
export type LinePart = (typeof lineParts)[number]

export const invoiceStatuses = ['open', 'part_paid', 'paid', 'refund_due', 'credited', 'written_off'] as const
export type InvoiceStatus = (typeof invoiceStatuses)[number]

/** Whether the buyer has paid for a line. In the last three states nothing is owed, although nobody paid. */
export const paymentStates = ['unpaid', 'paid', 'credited', 'written_off', 'lost'] as const
export type PaymentState = (typeof paymentStates)[number]

interface Settlement {
  readonly balance: number
  readonly paid: number
  readonly refunded: number
  readonly writtenOff?: number
}

/** The state of an invoice's line that cost `total`, of which credits and discounts have left `remaining`. */
export function judgePayment(
  invoice: Settlement,
  total: number,
  remaining = total,
): Exclude<PaymentState, 'lost'> {
  const { balance, paid, refunded, writtenOff = 0 } = invoice
  if (total > 0 && remaining <= 0) return 'credited'
  if (balance > 0) return 'unpaid'
  if (writtenOff > 0) return 'written_off'
  return total > 0 && paid <= refunded ? 'credited' : 'paid'
}

/** Characters in the reference of a payment or a refund. */
export const paymentReferenceLengthMax = 128
/** Characters in the description of an invoice line, or in the reason for a credit note or a refund. */
export const invoiceTextLengthMax = 200
/** Lines on one invoice. A buyer with more purchases gets several invoices. */
export const invoiceLinesMax = 5000
/** Extra lines that can wait for one buyer's next invoice. */
export const waitingLinesMax = 50
/** Payments, refunds, credit notes and collections that staff can record on one invoice. */
export const invoiceRecordsMax = 20_000

interface CollectedLine {
  readonly kind: string
  readonly collectedAt?: number
  readonly credited?: unknown
  readonly lost?: unknown
  readonly handover?: string
}

/** Whether a line of a bill is something that its buyer has yet to collect. */
export const awaitsCollection = ({ collectedAt, credited, handover, kind, lost }: CollectedLine): boolean =>
  (kind === 'lot' || kind === 'item') &&
  !credited &&
  !collectedAt &&
  !lost &&
  handover !== 'with_carrier' &&
  handover !== 'delivered'
