/** Tells why orders are still unpaid. The books know, so the reasons are the same as on the invoice. */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { OrderAccounting, Standing } from '../payments/books.ts'

type Reason = NonNullable<SaleOrderBody['unpaidReason']>

/** A longer list gives reasons only for its newest orders, because each costs a read of the cluster. */
const explainedMax = 100

function explain(standing: Standing): Reason | undefined {
  if (standing.status === 'parked') return 'parked'
  if (standing.status !== 'due') return undefined
  const status = standing.attempt?.status
  if (status === 'declined' || status === 'needs_buyer' || status === 'no_card' || status === 'no_consent')
    return status
  return status === 'pending' ? status : undefined
}

/** By order id. Orders can be read while the cluster is down, and then have no reasons. */
export async function explainWaits(
  rows: readonly Pick<OrderRow, 'orderId' | 'state' | 'facts'>[],
  books: OrderAccounting | undefined,
): Promise<ReadonlyMap<string, Reason | undefined>> {
  const reasons = new Map<string, Reason | undefined>()
  const unpaid = rows.filter(({ state }) => state === 'created').slice(0, explainedMax)
  await Promise.allSettled(
    unpaid.map(async ({ facts: { order }, orderId }) => {
      if (books && order && order.commandId === undefined)
        reasons.set(orderId, explain(await books.readStanding({ orderId, order })))
    }),
  )
  return reasons
}
