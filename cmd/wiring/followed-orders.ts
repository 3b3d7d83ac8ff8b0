/**
 * Carries the trace of a request from the sale it caused to the order's steps.
 *
 * Invariant: memory is bounded, and no order depends on it: after a restart, open orders continue without a trace.
 * Source: docs/internals/spec.md LOG6.
 */
import type { Traces } from '../../lib/runtime/traces.ts'
import type { TracedEvent } from '../../state-cluster/index.ts'

const followedMax = 10_000

interface Sold {
  readonly auctionId: string
  readonly seq: number
}

const keyOf = ({ auctionId, seq }: Sold): string => `${auctionId} ${seq}`

export class FollowedOrders {
  readonly #traces: Traces
  /** Trace contexts by sale and by order id, oldest first. */
  readonly #contexts = new Map<string, string>()

  constructor(traces: Traces) {
    this.#traces = traces
  }

  applied(events: readonly TracedEvent[]): void {
    for (const { event, trace } of events) if (event.type === 'sale_made') this.#keep(keyOf(event), trace)
  }

  /** Passes a sale's trace context on to its order. Call it just before the order is created. */
  ordered(sale: Sold, orderId: () => string): void {
    const context = this.#contexts.get(keyOf(sale))
    if (context !== undefined) this.#keep(orderId(), context)
  }

  /** Records a span for a step that a service has committed, if the order is traced. */
  stepped(service: string, orderId: string, step: string): void {
    const parent = this.#contexts.get(orderId)
    if (parent !== undefined)
      this.#traces
        .begin('order_step', { kind: 'internal', parent, attributes: { step, service, orderId } })
        ?.end()
  }

  #keep(key: string, context: string): void {
    this.#contexts.set(key, context)
    if (this.#contexts.size > followedMax) this.#contexts.delete(this.#contexts.keys().next().value as string)
  }
}
