/** Puts a position into words for an invoice or a receipt, in e-mail and PDF. */

import { isolate } from '../../../../lib/mail/layout.ts'
import { type PayerInvoice, toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { netPosition } from '../../../../protocol/office/billing/position-terms.ts'
import {
  type Cluster,
  type InvoiceView,
  type PayerAccountView,
  reads,
} from '../../../../state-cluster/index.ts'
import { sumByPayer } from './receipt-payers.ts'
import type { Words } from './words.ts'

interface BalanceRow {
  readonly label: string
  readonly amount: number
  readonly isStrong?: true
}

async function readAccount(
  cluster: Cluster,
  { bidderId, bookId }: PayerInvoice,
): Promise<PayerAccountView | undefined> {
  return (await cluster.read(reads.payerAccounts, { bookId, payerIds: [bidderId] }))[0]
}

/** Whether some cancelled charges return, corrected, on another invoice. */
export async function readIsContinued(cluster: Cluster, invoice: PayerInvoice): Promise<boolean> {
  if (invoice.credited === 0) return false
  return (await readAccount(cluster, invoice))?.corrected?.continuedIds.includes(invoice.id) === true
}

/** Everybody on a bill gets the same document, so it can say "you" only if no other person reads it or has paid. */
const involvesOthers = ({ funds = [], sharedWith }: PayerInvoice | InvoiceView): boolean =>
  sharedWith !== undefined || funds.some(({ paidBy }) => paidBy !== undefined)

/** Says whom a refund is due to, unless that can only be the reader. Of several payers, staff choose whose money goes back. */
export function describeRefundOwners(
  words: Words,
  invoice: PayerInvoice,
  formatName = (name: string): string => name,
): string[] {
  const held = invoice.funds?.filter(({ amount }) => amount > 0) ?? []
  if (netPosition(invoice.position) >= 0 || held.length === 0 || !involvesOthers(invoice)) return []
  return [words.refundGoesTo([...sumByPayer(words, invoice, held).keys()].map(formatName))]
}

/** Sentences about money that goes back, with what this invoice's rows do not show. */
export async function readOtherRefunds(
  cluster: Cluster,
  invoice: PayerInvoice,
  words: Words,
  money: (amount: number) => string,
): Promise<string[]> {
  const { depositToRefund = 0, invoices = [], position } = (await readAccount(cluster, invoice)) ?? {}
  const elsewhere = (position ? toPayerView(position).toRefund : 0) - invoice.position.toRefund
  const { refundElsewhere, refundElsewhereToPayer } = words.mail
  const describeElsewhere = invoices.some(involvesOthers) ? refundElsewhereToPayer : refundElsewhere
  const hasFreeCredit = invoice.position.toRefund + invoice.position.carried > 0
  return [
    ...describeRefundOwners(words, invoice, isolate),
    ...(invoice.position.withheld ? [words.whyWithheld] : []),
    ...(hasFreeCredit && invoice.disputes?.at(-1)?.status === 'won' ? [words.disputeIsOver] : []),
    ...(elsewhere > 0 ? [describeElsewhere(money(elsewhere))] : []),
    ...(depositToRefund > 0 ? [words.mail.depositBack(money(depositToRefund))] : []),
  ]
}

/** The last rows of a document: what comes off its balance, and then what is to pay or to refund. */
export function listBalance(words: Words, invoice: PayerInvoice): BalanceRow[] {
  const { carried, waiting, withheld = 0 } = invoice.position
  const left = netPosition(invoice.position)
  const refundDue = involvesOthers(invoice) ? words.refundDueToPayer : words.refundDue
  return [
    ...(carried === 0 ? [] : [{ label: words.mail.carried, amount: carried }]),
    ...(waiting === 0 ? [] : [{ label: words.underReview, amount: -waiting }]),
    ...(withheld === 0 ? [] : [{ label: words.withheld, amount: withheld }]),
    { label: left < 0 ? refundDue : words.balanceDue, amount: Math.abs(left), isStrong: true },
  ]
}

export const listBalanceRows = (words: Words, money: (amount: number) => string, invoice: PayerInvoice) =>
  listBalance(words, invoice).map((row) => ({ ...row, amount: money(row.amount) }))
