/** Labels for the statuses, lines and payments of an invoice. */

import type {
  ExtraLineKind,
  InvoiceStatus,
  SettlementMethod,
} from '../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, InvoiceLineBody, PaymentBody } from '../../../protocol/office/billing/invoices.ts'
import { feeCoverDescription } from '../../../protocol/sales/guest-terms.ts'
import type { PaddleBody } from '../../../protocol/sales/sale-answers.ts'
import { money } from '../base/money-text.ts'
import type { MoneyText } from '../base/text.ts'
import { locale, t } from '../base/text.ts'

export const statusWords: Readonly<Record<InvoiceStatus, string>> = {
  open: t`Not paid`,
  part_paid: t`Partly paid`,
  paid: t`Paid`,
  refund_due: t`Refund due`,
  credited: t`Credited`,
  written_off: t`Written off`,
}

function nameStatus({ card, position, status }: InvoiceBody): string {
  const { carried, toAsk, toRefund, waiting, withheld = 0 } = position
  if (card?.status === 'pending' && toAsk + waiting > 0) return t`Waiting for the bank`
  if (waiting > 0 && toAsk === 0) return t`Under review`
  if (withheld > 0 && toRefund === 0) return t`Waiting for the bank`
  return carried > 0 && toRefund === 0 ? t`Carried over` : statusWords[status]
}

export function describeStatus(invoice: InvoiceBody): string {
  const payments = [...invoice.payments, ...(invoice.funds ?? [])]
  const words = nameStatus(invoice)
  if (payments.some(({ livemode }) => livemode === false)) return t`${words} (test)`
  return payments.some(({ simulated }) => simulated) ? t`${words} (simulated)` : words
}

export const methodWords: Readonly<Record<SettlementMethod, string>> = {
  cash: t`Cash`,
  cheque: t`Cheque`,
  transfer: t`Transfer`,
  card: t`Card`,
  deposit: t`Deposit`,
  credit: t`Moved between invoices`,
  set_off: t`Set-off`,
}

export const undoWords = {
  mistake: t`Keyed by mistake`,
  bounced: t`Bounced`,
  moved: t`Moved to another invoice`,
} as const

/** The books have `mistake` also for a set-off whose money was taken back. */
export const describeUndoing = ({ method }: PaymentBody, cause: keyof typeof undoWords): string =>
  method === 'set_off' ? t`No longer counts` : undoWords[cause]

export const lineKindWords: Readonly<Record<ExtraLineKind, string>> = {
  shipping: t`Shipping`,
  donation: t`Donation`,
  discount: t`Discount`,
  other: t`Other`,
}

/** Like `money`, for an amount that may be negative. */
export const formatSigned = (amount: number, currency: string): MoneyText =>
  `${amount < 0 ? '−' : ''}${money(Math.abs(amount), currency)}` as MoneyText

export function describeLine({ description, kind, lot, quantity = 1 }: InvoiceLineBody): string {
  if (description === feeCoverDescription) return t`Donation to cover the card fee`
  // The server names a line without a description after its kind, in English.
  if (kind !== 'lot' && kind !== 'item')
    return description.toLowerCase() === kind ? lineKindWords[kind] : description
  const title = quantity > 1 ? `${quantity} × ${description}` : description
  return lot === undefined ? title : `${t`Lot ${lot}`} · ${title}`
}

export const marginWords = {
  second_hand: t`Margin scheme: second-hand goods`,
  art: t`Margin scheme: works of art`,
  antiques: t`Margin scheme: collectors’ items and antiques`,
} as const

/** Lists the parts of a line's total. Returns an empty text if nothing is added to the price. */
export function describeCharges(line: InvoiceLineBody, currency: string): string {
  const { hammerTaxBasisPoints, levy, marginScheme, premiumTaxBasisPoints } = line.chargeClass ?? {}
  const scheme = marginScheme ? marginWords[marginScheme.goods] : ''
  const hasOneRate = line.taxBasisPoints > 0 && hammerTaxBasisPoints === premiumTaxBasisPoints
  if (line.total === line.price) return scheme
  const rate = (line.taxBasisPoints / 10_000).toLocaleString(locale, {
    style: 'percent',
    maximumFractionDigits: 4,
  })
  const charges = [
    [line.premium, t`premium`],
    [line.fee - (levy?.amount ?? 0), t`fee`],
    [levy?.amount ?? 0, levy?.name],
    [line.tax, hasOneRate ? `${t`tax`} (${rate})` : t`tax`],
  ] as const
  const sum = [
    formatSigned(line.price, currency),
    ...charges.flatMap(([amount, name]) => (amount === 0 ? [] : `${formatSigned(amount, currency)} ${name}`)),
  ].join(' + ')
  return scheme ? `${sum} · ${scheme}` : sum
}

export const describeSavedCard = ({ brand, last4, test }: NonNullable<PaddleBody['card']>): string => {
  const card = `${brand.toUpperCase()} ···· ${last4}`
  return test ? t`${card} (test)` : card
}

/** Names a payment or a refund, and says so if it is a test, simulated, pending or failed. */
export function describePayment({
  chargeback,
  kind,
  livemode,
  method,
  simulated,
  status,
  unsent,
}: PaymentBody): string {
  if (method === 'credit' || method === 'set_off') return methodWords[method]
  const refund =
    status === 'failed' ? t`Refund failed` : status === 'pending' ? t`Refund in progress` : t`Refund`
  const label = `${kind === 'payment' ? t`Payment` : chargeback ? t`Reversed by the bank` : refund} · ${methodWords[method]}`
  if (unsent) return t`${label} (never sent to the card)`
  if (livemode === false) return t`${label} (test)`
  return simulated ? t`${label} (simulated)` : label
}
