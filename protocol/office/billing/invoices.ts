/**
 * Schemas of invoices, payments, credit notes, the checkout search and the till.
 *
 * Amounts are in minor units. Only a discount line, its share of a credit note, a balance and a net total can be
 * negative. Source: docs/reference/billing.md.
 */

import { z } from 'zod'
import { amountMax } from '../../money.ts'
import { contactFields } from '../../values/contact-fields.ts'
import {
  amount,
  appliedClass,
  auctionId,
  count,
  currency,
  instantMs,
  integer,
  line,
  list,
  namedSubject,
  saleId,
  subjectId,
} from '../../values/fields.ts'
import { bookHolds } from '../order-marks.ts'
import { unreachedPerson } from '../reach.ts'
import { cardStatuses, disputeStatuses, paymentProviders, refundStatuses } from './card-terms.ts'
import { cardBodies, chargeOutcomes } from './cards.ts'
import { dueDeposits } from './deposits.ts'
import { holdBodies } from './holds.ts'
import {
  extraLineKinds,
  invoiceLinesMax,
  invoiceStatuses,
  invoiceTextLengthMax,
  lineParts,
  paymentMethods,
  paymentReferenceLengthMax,
  settlementMethods,
} from './invoice-terms.ts'
import { otherDebts } from './other-debts.ts'
import { invoicePositionBody, positionBody } from './position.ts'

const signed = integer(-amountMax, amountMax, 'minor units')
const text = z.string()
const recorded = {
  by: subjectId.exactOptional().describe('Who recorded it. Absent if the server did. Only staff see it'),
  byName: text.exactOptional(),
  at: instantMs,
}

export const invoiceLineBody = z.strictObject({
  id: text,
  kind: z.enum(['lot', ...extraLineKinds, 'item']),
  description: text,
  purchaseId: text.exactOptional(),
  auctionId: auctionId.exactOptional(),
  lot: text.exactOptional(),
  quantity: count.exactOptional(),
  price: signed.describe('The hammer price, or the amount of an extra line. Negative for a discount'),
  premium: amount,
  fee: amount,
  tax: signed,
  taxBasisPoints: z.number().describe('Hundredths of a percent: 887.5 is 8.875%'),
  total: signed,
  value: amount.exactOptional().describe('The fair market value of the lot'),
  credited: z.boolean().describe('A credit note has cancelled this line'),
  collectedAt: instantMs.exactOptional().describe('When the lot was collected or delivered'),
  handover: z
    .enum(['released', 'with_carrier', 'delivered'])
    .exactOptional()
    .describe('From its after-sale order. `released`: staff have allowed the lot to leave unpaid'),
  hold: z
    .enum(bookHolds)
    .exactOptional()
    .describe(
      'For staff: why the lot may not leave. They can still hand it over. The response to a write may lack it',
    ),
  holdReason: text.exactOptional().describe('For staff: the reason that was given for a hold by staff'),
  chargeClass: appliedClass,
  premiumBasisPoints: count
    .exactOptional()
    .describe("The buyer's own rate, if it replaced the sale's premium"),
  discounted: z
    .strictObject({ premium: amount, fee: amount })
    .exactOptional()
    .describe(
      'For a discount on a lot, or the deduction on a credit note: how much comes off these two. The rest comes off the hammer price',
    ),
  remaining: z
    .strictObject({ price: amount, premium: amount, fee: amount, tax: amount, total: amount })
    .exactOptional()
    .describe('What credits and discounts have left of this line. Absent if it has none'),
  appliesTo: text.exactOptional().describe('For a discount or a credit: the id of the line that it reduces'),
  taxesFee: z.literal(true).exactOptional().describe('The fee is taxed like the premium'),
  lost: z.literal(true).exactOptional().describe('The lot was lost or broken, and its buyer was credited'),
})
export type InvoiceLineBody = z.infer<typeof invoiceLineBody>

const paymentBody = z.strictObject({
  id: text,
  kind: z.enum(['payment', 'refund']),
  amount,
  method: z.enum(settlementMethods),
  reference: text.exactOptional().describe('For the method `credit`: the number of the other invoice'),
  reason: text.exactOptional(),
  ...recorded,
  provider: z.enum(paymentProviders).exactOptional().describe('Absent if a cashier recorded it'),
  status: z
    .enum(refundStatuses)
    .exactOptional()
    .describe('Present with `provider`. A failed refund does not count'),
  simulated: z
    .literal(true)
    .exactOptional()
    .describe('No money has moved: it was simulated, or a test payment'),
  livemode: z.boolean().exactOptional().describe("False in Stripe's test mode. Absent if unknown"),
  chargeback: z.literal(true).exactOptional().describe('The refund is a lost dispute'),
  receivedOn: text
    .exactOptional()
    .describe('The date of the payment or refund, if staff gave one. Otherwise it is that of `at`'),
  tenderAmount: amount.exactOptional().describe('The whole payment, if it covers several invoices'),
  undone: z
    .strictObject({ cause: z.enum(['mistake', 'bounced', 'moved']), reason: text, ...recorded })
    .exactOptional()
    .describe('Present if it no longer counts'),
  unsent: z
    .literal(true)
    .exactOptional()
    .describe(
      'An earlier release recorded this card refund without asking Stripe. Undo it, and refund again',
    ),
  paidBy: subjectId.exactOptional().describe('Whose money it is, if not that of the person who is billed'),
  paidByName: text.exactOptional().describe('The name of `paidBy`, until it is erased'),
})
export type PaymentBody = z.infer<typeof paymentBody>

const fundBody = paymentBody
  .pick({
    method: true,
    reference: true,
    provider: true,
    simulated: true,
    livemode: true,
    paidBy: true,
    paidByName: true,
  })
  .extend({
    paymentId: text.describe('The payment that brought the money in. It may be on another invoice'),
    at: instantMs.describe('When it was received'),
    transferId: text.exactOptional().describe("For a payment or set-off on the customer's account"),
    amount: signed.describe('How much of it this invoice holds now'),
    returned: signed.describe('How much of it refunds and set-offs have taken from this invoice'),
    refundable: amount
      .exactOptional()
      .describe('How much of the whole payment its provider can still return'),
    suggestedRefund: amount
      .exactOptional()
      .describe("How much of this invoice's refund should go back through this payment's provider"),
  })
export type FundBody = z.infer<typeof fundBody>

const creditNoteBody = z.strictObject({
  id: text,
  number: text.describe('For example, CN-000003'),
  reason: text,
  lines: list(invoiceLineBody).describe(
    'The lines that it cancels. A credit of an amount has a line of its own for each line that it reduces',
  ),
  total: signed,
  ...recorded,
})
export type CreditNoteBody = z.infer<typeof creditNoteBody>

const recipientBody = z.strictObject({
  name: text.exactOptional(),
  email: text.exactOptional(),
  phone: text.exactOptional(),
  postalAddress: text.exactOptional(),
  taxId: text.exactOptional(),
})
export type RecipientBody = z.infer<typeof recipientBody>

const issuerBody = z.strictObject({
  name: text.exactOptional(),
  address: text.exactOptional(),
  taxId: text.exactOptional(),
  email: text.exactOptional(),
  paymentInstructions: text.exactOptional(),
  receiptWording: text.exactOptional(),
  kind: z.enum(['charity', 'saleroom']).exactOptional(),
  timeZone: text.exactOptional(),
})
export type IssuerBody = z.infer<typeof issuerBody>

const providerReason = text.exactOptional().describe("The provider's own words. Only staff see them")

const cardBody = z.strictObject({
  status: z.enum(cardStatuses),
  reason: providerReason,
  payBy: instantMs.exactOptional(),
})

const disputeBody = z.strictObject({
  id: text,
  amount,
  status: z.enum(disputeStatuses),
  reference: text.exactOptional(),
  reason: providerReason,
  dueBy: instantMs.exactOptional().describe('The deadline for evidence'),
  at: instantMs,
})

const otherInvoice = z.strictObject({ id: text, number: text }).exactOptional()

/** 200 of GET /invoices/:id. */
export const invoiceBody = z.strictObject({
  id: text,
  number: text.describe('For example, INV-000017'),
  series: text.describe(
    'The part of the number before the sequence. Each group and each restore has its own',
  ),
  sequence: count.describe('Counts from 1 without gaps within the series'),
  bookId: text.describe('The id of the sale or of the standalone auction'),
  saleId: saleId.exactOptional(),
  auctionId: auctionId.exactOptional().describe('Present for a standalone auction'),
  title: text.describe('The title of the sale or of the standalone auction'),
  permissions: z
    .array(text)
    .readonly()
    .exactOptional()
    .describe('What the caller may do. Only for an independent seller and their staff, and not in lists'),
  bidderId: subjectId.describe('The payer. In a reverse auction, that is the owner of the auction'),
  payeeId: subjectId.exactOptional().describe('In a reverse auction, the supplier who gets the money'),
  payee: recipientBody.exactOptional().describe("The supplier's details at the time of issue"),
  paddle: count.exactOptional(),
  name: text.exactOptional(),
  email: text.exactOptional(),
  recipient: recipientBody
    .exactOptional()
    .describe('The details at the time of issue, until they are erased'),
  issuer: issuerBody.exactOptional().describe('The organisation at the time of issue, and how to pay it now'),
  currency,
  issuedAt: instantMs,
  dueAt: instantMs
    .exactOptional()
    .describe('Payment is due by the end of this day. Absent: on the day of issue'),
  issuedBy: subjectId.exactOptional(),
  lines: list(invoiceLineBody),
  total: amount,
  credited: amount,
  paid: amount,
  refunded: amount,
  writtenOff: amount.exactOptional().describe('What the house no longer expects. Absent if there is none'),
  writeOff: z
    .strictObject({ reason: text, ...recorded })
    .exactOptional()
    .describe('The latest write-off. Only staff see it'),
  balance: signed.describe(
    'total - credited - paid + refunded - writtenOff. Ask for, or refund, what `position` says',
  ),
  position: invoicePositionBody.describe("This invoice's share of its payer's position"),
  suggestedPayment: amount
    .exactOptional()
    .describe('For staff: the payment that settles the invoice, with any debt that was written off'),
  status: z.enum(invoiceStatuses),
  payments: list(paymentBody),
  funds: list(fundBody)
    .exactOptional()
    .describe('The payments that its money came from, however it got here'),
  undonePayments: list(paymentBody)
    .exactOptional()
    .describe('Payments and refunds that were keyed wrongly, bounced or were moved'),
  creditNotes: list(creditNoteBody),
  replaces: otherInvoice.describe('The invoice of which this is a reissue'),
  replacedBy: otherInvoice,
  sharedWith: z.array(subjectId).readonly().exactOptional().describe('The linked people who share this bill'),
  receiptFor: subjectId
    .exactOptional()
    .describe("The reader's id, if they paid towards it but no longer share the bill. They owe none of it"),
  collection: text
    .exactOptional()
    .describe('Only in GET /invoices/:id: where to collect, while something is left to collect'),
  payUrl: text
    .exactOptional()
    .describe('A page on which anybody who has this address can pay the balance by card'),
  card: cardBody.exactOptional().describe('Why a card has not paid the balance'),
  disputes: list(disputeBody).exactOptional(),
  overpaid: amount.exactOptional().describe('What a provider took beyond the amount that is owed'),
  otherDebts,
})
export type InvoiceBody = z.infer<typeof invoiceBody>

export const invoicesBody = z.strictObject({
  invoices: list(invoiceBody),
  paidForOthers: list(invoiceBody)
    .exactOptional()
    .describe("In a buyer's list: the invoices of former partners that the buyer paid towards"),
  next: text.exactOptional().describe('Pass as `after` to continue'),
  hasEarlier: z.literal(true).exactOptional().describe('`recent` has left out earlier ones'),
})
export type InvoicesBody = z.infer<typeof invoicesBody>

/** 201 of POST /sales/:id/invoices: all the invoices, including earlier ones. */
export const invoicesIssuedBody = invoicesBody.extend({
  issued: count.describe('How many invoices this request issued'),
  unreached: list(unreachedPerson)
    .exactOptional()
    .describe('The payers whose new invoice was to be sent, and whom e-mail does not reach'),
})
export type InvoicesIssuedBody = z.infer<typeof invoicesIssuedBody>

const repeated = z
  .literal(true)
  .exactOptional()
  .describe('It was recorded before, and this request added nothing')

/** 201 of a payment or a refund: the invoice just after it or, for a repeat, as it is now. */
export const paymentRecordedBody = invoiceBody.extend({ payment: paymentBody, repeated })
export type PaymentRecordedBody = z.infer<typeof paymentRecordedBody>

/** 201 of POST /sales/:id/payments. */
export const accountPaidBody = z.strictObject({
  paymentId: text.describe('The part of the payment that is on the oldest invoice'),
  invoices: list(invoiceBody).describe("All of the buyer's invoices in the sale"),
  balance: signed.describe('The sum of their balances'),
  repeated,
})
export type AccountPaidBody = z.infer<typeof accountPaidBody>

/** 200 of POST /invoices/:id/charge. */
export const invoiceChargedBody = invoiceBody.extend({ outcome: z.enum(chargeOutcomes) })

export const creditNoteIssuedBody = invoiceBody.extend({ creditNote: creditNoteBody, repeated })
export type CreditNoteIssuedBody = z.infer<typeof creditNoteIssuedBody>

/** 201 of POST /sales/:id/invoice-lines. */
export const extraLineBody = invoiceLineBody.extend({ bidderId: subjectId })
export type ExtraLineBody = z.infer<typeof extraLineBody>

const checkoutBuyerBody = z.strictObject({
  bidderId: subjectId,
  paddle: count.exactOptional(),
  name: text.exactOptional(),
  email: text.exactOptional(),
  taxExempt: z.boolean(),
  taxExemptLater: z
    .literal(true)
    .exactOptional()
    .describe("Present if the buyer is exempt in the seller's later sales"),
  uninvoiced: z.strictObject({
    purchases: list(invoiceLineBody).describe('As they will appear on the invoice'),
    lines: list(invoiceLineBody).describe('Shipping, donations, discounts and other extra lines'),
    total: signed,
  }),
  invoices: list(invoiceBody),
  deposit: amount.describe('The part of the deposit that no invoice has used yet'),
  depositToRefund: amount
    .exactOptional()
    .describe('The part of the deposit that goes back, once every lot has ended. It is not in `position`'),
  prepaid: amount
    .exactOptional()
    .describe('What a provider has taken for purchases that are not invoiced yet'),
  unapplied: amount
    .exactOptional()
    .describe(
      'What was paid for purchases that were voided before they were invoiced. It pays no other debt until staff apply it, and is in `position.toRefund` if the buyer owes nothing',
    ),
  balance: signed.describe(
    'What the buyer has to pay now: the balances of the invoices plus the uninvoiced total, less prepayments, the usable deposit and what waits for staff',
  ),
  position: positionBody,
  capped: z
    .literal(true)
    .exactOptional()
    .describe('A sum has reached the largest amount, so these figures are not exact'),
  otherDebts,
  stillBidding: z.boolean().describe('The buyer has bids on lots that have not closed'),
})
export type CheckoutBuyerBody = z.infer<typeof checkoutBuyerBody>

/** 200 of GET /sales/:id/checkout. */
export const checkoutBody = z.strictObject({
  currency,
  buyers: list(checkoutBuyerBody).describe('An exact paddle number comes first'),
  hasMore: z.boolean().describe('More people match than are listed'),
  deposits: dueDeposits
    .exactOptional()
    .describe('Without a search: the deposits that are due back, if there are any'),
})
export type CheckoutBody = z.infer<typeof checkoutBody>

const takings = {
  received: amount,
  refunded: amount,
  paidOut: signed
    .exactOptional()
    .describe('Cash paid to consignors, less what they repaid. `net` deducts it'),
  net: signed,
  count,
}
const methodTotalBody = z.strictObject({ method: z.enum(paymentMethods), ...takings })
export type MethodTotalBody = z.infer<typeof methodTotalBody>

/** 200 of GET /sales/:id/till. Deposits and moved credit are not takings, so they are left out. */
export const tillBody = z.strictObject({
  capped: z
    .literal(true)
    .exactOptional()
    .describe('A sum has reached the largest amount, so these figures are not exact'),
  day: text.describe('YYYY-MM-DD'),
  timeZone: text,
  currency,
  cashiers: list(
    z.strictObject({
      by: subjectId.exactOptional(),
      byName: text.exactOptional(),
      methods: list(methodTotalBody),
      ...takings,
    }),
  ),
  methods: list(methodTotalBody).describe('The totals of all cashiers'),
  ...takings,
})
export type TillBody = z.infer<typeof tillBody>

const flag = z.boolean({ error: 'must be true or false' })
const positive = integer(1, amountMax, 'minor units')
const ids = z
  .array(z.string({ error: 'must be an id' }).max(256, { error: 'must be an id' }), {
    error: 'must be an array of ids',
  })
  .min(1, { error: 'must have at least one id' })
  .max(invoiceLinesMax, { error: `must have at most ${invoiceLinesMax} ids` })
const money = {
  amount: positive,
  method: z.enum(paymentMethods, { error: `must be one of ${paymentMethods.join(', ')}` }),
  reference: line(paymentReferenceLengthMax)
    .exactOptional()
    .describe(
      'Such as a cheque number. An identical request is a repeat, unless it names the present balance',
    ),
  balance: signed
    .exactOptional()
    .describe('The balance that the cashier saw. If it has changed, the request is refused'),
  again: flag.exactOptional().describe('Counts it even if an identical one was recorded before'),
}
const keepCredit = flag
  .exactOptional()
  .describe("Accepts more than is owed. The rest pays the buyer's other invoices in the sale")
export const dayOfMoney = z.iso
  .date({ error: 'must be a date such as 2027-03-06' })
  .exactOptional()
  .describe("In the organisation's time zone. Default: today")
const payment = { ...money, receivedOn: dayOfMoney, keepCredit }

export const writeOffRequest = z.object({
  reason: line(invoiceTextLengthMax).describe('Only staff see it'),
  writtenOff: flag.exactOptional().describe('`false` makes it a debt again. Default: true'),
  balance: signed
    .exactOptional()
    .describe('The balance that staff saw. If it has changed, the request is refused'),
})

const undoing = {
  reason: line(invoiceTextLengthMax).describe('The buyer sees it'),
  uncollect: flag
    .exactOptional()
    .describe('Also takes back the collection marks that were made since the payment'),
}
const part = z
  .enum(lineParts, { error: `must be one of ${lineParts.join(', ')}` })
  .exactOptional()
  .describe('The part of that line. Default: all parts, in proportion')

export const invoiceBodies = {
  ...cardBodies,
  ...holdBodies,
  /** POST /sales/:id/invoices */
  issueInvoices: z.object({
    bidderId: namedSubject.exactOptional().describe('Issues only the invoice of this buyer'),
    send: flag
      .exactOptional()
      .describe('Also sends each new invoice by e-mail. Default: true if e-mail is set up'),
  }),
  /** POST /sales/:id/invoice-lines */
  addInvoiceLine: z.object({
    bidderId: namedSubject,
    kind: z.enum(extraLineKinds, { error: `must be one of ${extraLineKinds.join(', ')}` }),
    description: line(invoiceTextLengthMax).exactOptional().describe('Default: the name of the kind'),
    amount: positive.describe('Before tax. Positive for a discount too'),
    taxable: flag
      .exactOptional()
      .describe("Applies the sale's tax rate, unless the buyer is exempt. Default: false"),
    lineId: line(256)
      .exactOptional()
      .describe("For a discount: the uninvoiced purchase that it reduces. The lot's own tax then applies"),
    part,
  }),
  /** POST /invoices/:id/payments */
  recordPayment: z.object({
    ...payment,
    paidBy: namedSubject
      .exactOptional()
      .describe('The partner who pays a shared bill. Default: the person who is billed'),
  }),
  /** POST /sales/:id/payments */
  refundDeposits: z.object({
    amount: integer(1, amountMax, 'minor units').describe(
      'The sum that was paid back. It must be all that is due',
    ),
    bidderId: namedSubject.exactOptional().describe('Default: everybody whose deposit is due back'),
  }),
  payAccount: z.object({
    bidderId: namedSubject,
    paidBy: namedSubject
      .exactOptional()
      .describe('The partner who pays a shared bill, and gets the receipt too. Default: `bidderId`'),
    ...payment,
    collect: flag
      .exactOptional()
      .describe("Marks the buyer's invoiced lots as collected if nothing is left to pay"),
  }),
  /** POST /invoices/:id/payments/:paymentId/undo */
  undoPayment: z.object({
    ...undoing,
    bounced: flag.exactOptional().describe('The bank returned it. Default: it was keyed by mistake'),
  }),
  /** POST /invoices/:id/payments/:paymentId/move */
  movePayment: z.object({
    ...undoing,
    bidderId: namedSubject
      .exactOptional()
      .describe('The buyer who made the payment. Any missing invoice is issued first'),
    invoiceId: line(256).exactOptional().describe('One invoice of the same sale, instead of a buyer'),
    keepCredit,
  }),
  /** POST /invoices/:id/reissue */
  reissueInvoice: z.object({
    reason: line(invoiceTextLengthMax),
    name: line(invoiceTextLengthMax).describe('The person or company to bill'),
    postalAddress: contactFields.postalAddress,
    taxId: line(invoiceTextLengthMax).exactOptional(),
  }),
  /** POST /invoices/:id/refunds */
  recordRefund: z.object({
    ...money,
    reason: line(invoiceTextLengthMax).exactOptional(),
    paymentId: line(256)
      .exactOptional()
      .describe(
        'The payment to refund, from `payments` or `funds`. Default for a card: the latest Stripe payment that is large enough',
      ),
    paidOn: dayOfMoney,
    overpay: flag
      .exactOptional()
      .describe(
        'Records more than was paid, because the money has already left. The buyer then owes the excess',
      ),
  }),
  /** POST /invoices/:id/write-off */
  writeOffInvoice: writeOffRequest,
  /** POST /invoices/:id/credit-notes */
  issueCreditNote: z.object({
    reason: line(invoiceTextLengthMax),
    lines: ids.exactOptional().describe("The lines to cancel. Cancelling a lot's line voids its purchase"),
    amount: positive.exactOptional().describe('An amount to credit instead of lines, including tax'),
    lineId: line(256)
      .exactOptional()
      .describe('The line that the amount reduces. Default: the lines in order, and donations last'),
    part,
    lost: flag
      .exactOptional()
      .describe(
        'Instead of an amount: the lot `lineId` is lost or broken. Its buyer is credited, and its consignor stays owed',
      ),
    credited: amount
      .exactOptional()
      .describe("The invoice's `credited` as staff saw it. If it has changed, the request is refused"),
  }),
  /** POST /invoices/:id/collection */
  recordCollection: z.object({
    purchaseIds: ids.exactOptional().describe('Default: all lots on the invoice'),
    collected: flag.exactOptional().describe('`false` takes the mark back. Default: true'),
  }),
} as const

type Request<Name extends keyof typeof invoiceBodies> = z.input<(typeof invoiceBodies)[Name]>
export type IssueInvoicesRequest = Request<'issueInvoices'>
export type InvoiceLineRequest = Request<'addInvoiceLine'>
export type PaymentRequest = Request<'recordPayment'>
export type RefundRequest = Request<'recordRefund'>
export type CreditNoteRequest = Request<'issueCreditNote'>
export type CollectionRequest = Request<'recordCollection'>
export type AccountPaymentRequest = Request<'payAccount'>
export type UndoPaymentRequest = Request<'undoPayment'>
export type MovePaymentRequest = Request<'movePayment'>
export type ReissueRequest = Request<'reissueInvoice'>
