/** Takes positions from the state's views. */

import { pick } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { addCapped } from '../../../protocol/money.ts'
import type { UnsettledBody } from '../../../protocol/office/billing/position.ts'
import {
  type InvoicePosition,
  noPosition,
  sumNextInvoice,
  sumPositions,
  toPlainPosition,
} from '../../../protocol/office/billing/position-terms.ts'
import {
  type Cluster,
  type InvoiceView,
  type PayerAccountView,
  type PayerView,
  reads,
} from '../../../state-cluster/index.ts'

export const readInvoicePosition = ({
  balance,
  position,
  writtenOff,
}: Pick<InvoiceView, 'balance' | 'position' | 'writtenOff'>): InvoicePosition =>
  position ?? { ...toPlainPosition(balance, writtenOff), carried: 0 }

export const sumUninvoiced = ({ lines, purchases }: PayerAccountView): number =>
  sumNextInvoice([...purchases, ...lines])

/** Rejects with `ClusterError`. */
export const readDueDeposits = async (
  cluster: Cluster,
  bookId: string,
): Promise<readonly { readonly payer: PayerView; readonly amount: number }[]> =>
  await cluster.read(reads.dueDeposits, { bookId })

export const sumDueDeposits = async (cluster: Cluster, bookId: string): Promise<number> =>
  (await readDueDeposits(cluster, bookId)).reduce((sum, { amount }) => addCapped(sum, amount), 0)

const payersPerRead = 100

/** Adds up the positions of everybody whom the checkout lists. Rejects with `ClusterError`. */
export async function readUnsettled(cluster: Cluster, bookId: string): Promise<UnsettledBody> {
  let sum = noPosition
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.waitingPayers, { bookId, withOpen: true, after, limit: payersPerRead }),
  )
  for await (const page of pages) {
    const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds: page.payerIds })
    sum = sumPositions([sum, ...accounts.map(({ position }) => position)])
  }

  const depositToRefund = await sumDueDeposits(cluster, bookId)
  return {
    ...pick(sum, ['toAsk', 'toRefund', 'waiting', 'withheld']),
    ...(depositToRefund > 0 && { depositToRefund }),
  }
}
