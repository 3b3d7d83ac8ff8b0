/** Finds the card refunds of Stripe's money that were only recorded, as release 0.5.0 did once that money had moved. */

import { pageLimitMax } from '../../../../protocol/limits.ts'
import type { UnsentRefundsBody } from '../../../../protocol/office/billing/payment-problems.ts'
import { type BookEvent, type Cluster, reads } from '../../../../state-cluster/index.ts'
import { traceSetOff } from '../customers/origins.ts'

type Recorded = Extract<BookEvent, { readonly type: 'payment_recorded' }>

/** An undone refund has drawn nothing, and a test payment has no money to return. */
async function drewOnStripe(cluster: Cluster, { bookId, id, payerId }: Recorded): Promise<boolean> {
  for (const { fund } of await cluster.read(reads.drawnFunds, { bookId, id })) {
    const origins = [fund, ...(await traceSetOff(cluster, payerId, fund))]
    if (origins.some(({ provider, simulated }) => provider === 'stripe' && !simulated)) return true
  }
  return false
}

/** It reads the events of all books. Rejects with `ClusterError`. */
export async function readUnsentRefunds(cluster: Cluster): Promise<UnsentRefundsBody['refunds']> {
  const found: UnsentRefundsBody['refunds'][number][] = []
  for (const groupId of cluster.groups)
    for (let after = 0, isEnd = false; !isEnd;) {
      const page = await cluster.read(reads.billingFeed, {
        groupId,
        after,
        types: ['payment_recorded'],
        limit: pageLimitMax,
      })
      for (const record of page.events.map(({ event }) => event as Recorded)) {
        const { amount, atMs: at, bookId, currency, id, invoiceId, kind, method, source } = record
        if (
          kind !== 'refund' ||
          method !== 'card' ||
          source !== undefined ||
          !(await drewOnStripe(cluster, record))
        )
          continue
        const invoice = await cluster.read(reads.invoice, { bookId, invoiceId })
        found.push({ id, invoiceId, invoiceNumber: invoice?.number ?? '', amount, currency, at })
      }
      after = page.next
      isEnd = page.isEnd
    }
  return found
}
