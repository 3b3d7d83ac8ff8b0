/**
 * Carries out the tasks of the payments service in step with the books.
 *
 * Before each round of tasks it reports what the books lack, and wakes the orders whose payer's balance has changed. Both happen
 * in the loop of the tasks, so no charge overtakes a report and no change slips past an order that is about to wait.
 * Each process wakes only the orders of its own partitions, and all of them after it has taken over a partition.
 * Source: docs/internals/spec.md AFTER24.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { callsAtOnce } from '../kit/http-client.ts'
import { inPartitions } from '../kit/partitions.ts'
import { type Host, type Party, partyOf, type Reply, type Request } from '../kit/party.ts'
import { readOrders } from '../kit/tables.ts'
import type { Order } from '../schema/events.ts'
import type { Changes, OrderAccounting } from './books.ts'
import { fenceProvider, type PaymentProvider } from './provider.ts'
import { refundPayment } from './refund.ts'
import { noteTimeline, reportSome } from './reports.ts'
import { takePayment } from './take.ts'
import type { Task } from './task.ts'

/** So many tasks end within a round's timeout at the rate that Stripe allows in test mode. */
const stripeTasksAtOnce = 25
const lookEveryMs = 250
const wakesPerTransaction = 2_000

export class Collector implements Party {
  readonly requestsMax: number
  readonly #parts: Pick<Task, 'books' | 'provider' | 'clock'>
  #payments: Host | undefined
  #seen: Changes | undefined
  #term = 0
  #lookedMs = Number.NEGATIVE_INFINITY
  /** An order has ended, so another order of its lot may go on. */
  #hasEnded = false

  constructor(books: OrderAccounting, provider: PaymentProvider | undefined, clock: Clock) {
    this.#parts = { books, provider, clock }
    this.requestsMax = provider?.name === 'stripe' ? stripeTasksAtOnce : 2 * callsAtOnce
  }

  async prepare(payments: Host): Promise<boolean> {
    const { books, clock } = this.#parts
    this.#payments = payments
    const hasGained = payments.term !== this.#term
    if (!hasGained && clock.monotonicMs() - this.#lookedMs < lookEveryMs) return true
    const seen = this.#seen
    const changes = await books.readChanges({ cursor: seen?.cursor })
    const isNewStart = seen?.timeline !== changes.timeline || seen.isOn !== changes.isOn
    if (isNewStart) await noteTimeline(payments.reader, changes.timeline, seen?.timeline)
    await this.#wake(payments, changes, isNewStart || hasGained)
    this.#term = payments.term
    this.#seen = changes
    if (changes.isOn && (await reportSome(this.#parts, payments))) return false
    this.#lookedMs = clock.monotonicMs()
    return true
  }

  async #wake(payments: Host, { isGeneral, payerIds }: Changes, wakesAll: boolean): Promise<void> {
    const waits = [...(isGeneral ? ['staff'] : []), ...(isGeneral || this.#hasEnded ? ['earlier_order'] : [])]
    if (!wakesAll && waits.length + payerIds.length === 0) return
    const rows = await payments.reader.rows<{ readonly id: string }>(
      `select order_id as id from orders
       where (attempts > 0 or parked is not null) and (parked is null or facts->>'waitsFor' = 'staff')
         and ($1 or facts->'order'->>'buyerId' = any($2) or ($4 and facts->>'waitsFor' = any($3)))
         and ${inPartitions('$5')}`,
      [wakesAll, payerIds, waits, waits.length > 0, payments.partitions],
    )
    for (let at = 0; at < rows.length; at += wakesPerTransaction)
      await payments.wake(rows.slice(at, at + wakesPerTransaction).map(({ id }) => id))
    this.#hasEnded = false
  }

  async ask(requests: readonly Request[]): Promise<readonly Reply[]> {
    const replies = await partyOf(this.requestsMax, (request) => this.#carryOut(request)).ask(requests)
    this.#hasEnded ||= replies.some(
      ({ answer }, at) => answer === 'refused' || (answer === 'done' && requests[at]?.state === 'refunding'),
    )
    return replies
  }

  #carryOut(request: Request): Promise<Reply> {
    const { isHeld, reader } = this.#payments as Host
    const { provider } = this.#parts
    const task: Task = {
      ...this.#parts,
      provider: provider && fenceProvider(provider, isHeld),
      request,
      orderId: request.orderId,
      order: request.facts.order as Order,
      timeline: this.#seen?.timeline ?? '',
      readOrders: (ids) => readOrders(reader, ids),
    }
    return request.state === 'taking' ? takePayment(task) : refundPayment(task)
  }
}
