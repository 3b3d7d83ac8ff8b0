/** The balance that an invoice or receipt states, in e-mail and PDF. Money that the next invoice will use is not promised as a refund. */
import type { InvoiceBody } from '../../../../protocol/billing/invoices.ts'
import { bookIdOfRecord, type Cluster, reads } from '../../../../state-cluster/index.ts'
import type { Words } from './words.ts'

interface MailedBalance {
  readonly rows: readonly { readonly label: string; readonly amount: string; readonly isStrong?: boolean }[]
  /** Some cancelled charges return, corrected, on another invoice. */
  readonly isContinued: boolean
}

/** A write-off is the house's own affair and releases nobody, so the payer's documents still show the debt. */
export const ignoreWriteOff = ({ writtenOff = 0, ...invoice }: InvoiceBody): InvoiceBody => ({
  ...invoice,
  balance: invoice.balance + writtenOff,
})

/** `carried` is the part of an overpayment that the payer's next invoice will use. */
export async function readCarried(
  cluster: Cluster,
  { balance, bidderId, credited, id, payeeId }: InvoiceBody,
): Promise<Pick<MailedBalance, 'isContinued'> & { readonly carried: number }> {
  const wanted = { bookId: bookIdOfRecord(id) ?? '', payerIds: [bidderId] }
  const corrected =
    credited === 0 ? undefined : (await cluster.read(reads.payerAccounts, wanted))[0]?.corrected
  const isContinued = corrected?.continuedIds.includes(id) === true
  // One supplier's credit never pays another's invoice.
  const carried =
    corrected && (isContinued || payeeId === undefined) ? Math.max(0, -balance - corrected.refundDue) : 0
  return { carried, isContinued }
}

export async function readMailedBalance(
  cluster: Cluster,
  invoice: InvoiceBody,
  words: Words,
  money: (amount: number) => string,
): Promise<MailedBalance> {
  const { carried, isContinued } = await readCarried(cluster, invoice)
  return { rows: listBalanceRows(words, money, invoice.balance, carried), isContinued }
}

export function listBalanceRows(
  words: Words,
  money: (amount: number) => string,
  balance: number,
  carried: number,
): MailedBalance['rows'] {
  const left = balance + carried
  return [
    ...(carried === 0 ? [] : [{ label: words.mail.carried, amount: money(carried) }]),
    { label: left < 0 ? words.refundDue : words.balanceDue, amount: money(Math.abs(left)), isStrong: true },
  ]
}
