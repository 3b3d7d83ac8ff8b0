/** Puts a position into words for an invoice or a receipt, in e-mail and PDF. */
import type { InvoiceBody } from '../../../../protocol/billing/invoices.ts'
import { type InvoicePosition, netPosition } from '../../../../protocol/billing/position-terms.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import type { Words } from './words.ts'

interface BalanceRow {
  readonly label: string
  readonly amount: number
  readonly isStrong?: true
}

/** A write-off is the house's own affair and releases nobody, so the payer's documents still show the debt. */
export const ignoreWriteOff = ({ position, writtenOff = 0, ...invoice }: InvoiceBody): InvoiceBody => ({
  ...invoice,
  balance: invoice.balance + writtenOff,
  position: { ...position, toAsk: position.toAsk + position.writtenOff, writtenOff: 0 },
})

/** Whether some cancelled charges return, corrected, on another invoice. */
export async function readIsContinued(cluster: Cluster, invoice: InvoiceBody): Promise<boolean> {
  const { bidderId, bookId, credited, id } = invoice
  if (credited === 0) return false
  const [account] = await cluster.read(reads.payerAccounts, { bookId, payerIds: [bidderId] })
  return account?.corrected?.continuedIds.includes(id) === true
}

/** The last rows of a document: what comes off its balance, and then what is to pay or to refund. */
export function listBalance(words: Words, position: InvoicePosition): BalanceRow[] {
  const { carried, waiting } = position
  const left = netPosition(position)
  return [
    ...(carried === 0 ? [] : [{ label: words.mail.carried, amount: carried }]),
    ...(waiting === 0 ? [] : [{ label: words.underReview, amount: -waiting }]),
    { label: left < 0 ? words.refundDue : words.balanceDue, amount: Math.abs(left), isStrong: true },
  ]
}

export const listBalanceRows = (words: Words, money: (amount: number) => string, position: InvoicePosition) =>
  listBalance(words, position).map((row) => ({ ...row, amount: money(row.amount) }))
