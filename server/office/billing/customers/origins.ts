/** Follows money across sales: from a set-off to the payments that it used, and from a payment to all that it paid. Source: docs/internals/spec.md CUSTOMER10. */
import { sortBy, uniqBy } from 'es-toolkit'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { FundBody } from '../../../../protocol/office/billing/invoices.ts'
import { type BillingBookView, type Cluster, reads } from '../../../../state-cluster/index.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { readInvoicePosition } from '../read-position.ts'
import { type Entry, readEntries } from './entries.ts'

/** A payment in another sale. `amount` is how much of it the traced money can be. */
export interface FarFund extends FundBody {
  readonly book: BillingBookView
  readonly payerId: SubjectId
}

/** The parts of a transfer that are on invoices and still count. Rejects with `ClusterError`. */
export async function readLegs(cluster: Cluster, personId: SubjectId, transferId: string): Promise<Entry[]> {
  const entries = await readEntries(cluster, await resolvePerson(cluster, personId))
  return entries.filter((one) => one.transferId === transferId && one.side === 'invoices' && !one.isUndone)
}

/** Empty unless the fund is a set-off of credit. Proceeds come from no payment of this customer. Rejects with `ClusterError`. */
export async function traceSetOff(
  cluster: Cluster,
  personId: SubjectId,
  { amount, method, transferId }: Pick<FundBody, 'amount' | 'method' | 'transferId'>,
): Promise<FarFund[]> {
  if (method !== 'set_off' || transferId === undefined || amount <= 0) return []
  const drawn = (await readLegs(cluster, personId, transferId)).filter((leg) => leg.amount > 0)
  const found: FarFund[] = []
  for (const book of new Map(drawn.map(({ book }) => [book.id, book])).values()) {
    const parts = await cluster.read(reads.drawnFunds, { bookId: book.id, id: transferId })
    for (const { fund, payerId } of parts) {
      const part = { ...fund, amount: Math.min(amount, fund.amount, fund.returned), book, payerId }
      // Each step leads to an earlier transfer, so this ends.
      found.push(...(fund.method === 'set_off' ? await traceSetOff(cluster, personId, part) : [part]))
    }
  }
  return found.filter((fund) => fund.amount > 0)
}

/** The books and numbers of a transfer's legs, in the order of posting. */
export function listLegs(parts: readonly Entry[]): { bookId: string; leg: number }[] {
  const legs = parts.map(({ book, leg = 0 }) => ({ bookId: book.id, leg }))
  return sortBy(
    uniqBy(legs, ({ leg }) => leg),
    ['leg'],
  )
}

/**
 * The customer's latest set-off that drew on an invoice which has now given away more than it received. A shortfall that waits for
 * staff, or that they wrote off, does not count: undoing the set-off would ask for it in the other sale. Rejects with `ClusterError`.
 */
export async function findUncoveredSetOff(
  cluster: Cluster,
  personId: SubjectId,
): Promise<{ transferId: string; legs: ReturnType<typeof listLegs> } | undefined> {
  const entries = await readEntries(cluster, await resolvePerson(cluster, personId))
  const standing = entries.filter(({ isUndone, method }) => method === 'set_off' && !isUndone)
  for (const { book, invoiceId, kind, transferId } of standing.toReversed()) {
    if (kind !== 'refund' || invoiceId === undefined || transferId === undefined) continue
    const invoice = await cluster.read(reads.invoice, { bookId: book.id, invoiceId })
    if (invoice === undefined) continue

    const { waiting, writtenOff } = readInvoicePosition(invoice)
    if (invoice.refunded - invoice.paid > waiting + writtenOff)
      return { transferId, legs: listLegs(standing.filter((one) => one.transferId === transferId)) }
  }
  return undefined
}
