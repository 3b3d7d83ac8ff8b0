/**
 * Finds the retry of an order whose cancellation has overtaken it.
 *
 * The JavaScript clients up to release 0.11.0 retry each refused frame on its own timer. So a cancellation can arrive first and
 * find nothing, and the order would then rest. Those clients count their frame ids upwards, and keep the id for a retry.
 *
 * Source: docs/internals/spec.md ORDER8.
 */
import type { OrderRequest } from '../frames/exchange-frames.ts'
import type { SocketSession } from './socket-session.ts'

/** Those clients have at most half as many requests pending. Ids that are further apart are not counted upwards. */
const idDistanceMax = 20_000

/** The highest frame id and the highest order number among a trading session's cancellations. */
interface Cancelled {
  readonly marketId: string
  readonly id: number
  readonly upTo: number
}

export class OvertakenOrders {
  /** By the number of the trading session. Only a socket that has met a refusal has an entry. */
  readonly #cancelled = new WeakMap<SocketSession, Map<number, Cancelled>>()

  /** Call for each admitted request. Returns whether it is an order that must not be placed any more. */
  review(session: SocketSession, marketId: string, frame: OrderRequest): boolean {
    const { id } = frame
    if (session.refusalCount === 0 || typeof id !== 'number') return false

    const ofSocket = this.#cancelled.get(session)
    const known = ofSocket?.get(frame.session)
    const earlier = known?.marketId === marketId ? known : { id, upTo: 0 }
    if (frame.type === 'replace_order') return false
    if (frame.type === 'place_order')
      return frame.number <= earlier.upTo && id < earlier.id && earlier.id - id <= idDistanceMax

    const upTo = frame.type === 'cancel_order' ? frame.number : frame.upTo
    const cancelled = { marketId, id: Math.max(id, earlier.id), upTo: Math.max(upTo, earlier.upTo) }
    this.#cancelled.set(session, (ofSocket ?? new Map()).set(frame.session, cancelled))
    return false
  }
}
