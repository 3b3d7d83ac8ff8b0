/**
 * Finds the retry of an order whose cancellation has overtaken it on one socket.
 *
 * The JavaScript clients up to release 0.11.0 retry each refused frame on its own timer. So a cancellation can arrive first and
 * find nothing, and the order would then rest. Those clients count their frame ids upwards, and keep the id for a retry.
 *
 * Other programs may reuse their ids, so a low id counts as a retry only while a refused frame has yet to return. Refused
 * frames are counted rather than listed, so that a flood takes no memory.
 *
 * Source: docs/internals/spec.md ORDER8.
 */
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'

export type TradingFrame = ClientFrameOf<
  'place_order' | 'replace_order' | 'cancel_order' | 'cancel_orders' | 'batch_orders'
>

/** Those clients have at most half as many requests pending. Ids that are further apart are not counted upwards. */
const idDistanceMax = 20_000

const cancellationTypes = ['cancel_order', 'cancel_orders'] as const

/** The highest frame id and the highest order number among a trading session's cancellations of one type. */
interface Cancelled {
  readonly marketId: string
  readonly id: number
  readonly upTo: number
}

const listRequests = (frame: TradingFrame) => (frame.type === 'batch_orders' ? frame.requests : [frame])

export class OvertakenOrders {
  /** The number of refused frames that have not returned. It may be too high. */
  #awaited = 0
  #highestRefusedId = Number.NEGATIVE_INFINITY
  #lastRefusedId: number | undefined
  /** By trading session and type. */
  readonly #cancelled = new Map<string, Cancelled>()

  /** Call for each error after which the frame may be sent again. */
  noteRefusal(id: number): void {
    if (id !== this.#lastRefusedId) this.#awaited += 1
    this.#lastRefusedId = id
    this.#highestRefusedId = Math.max(this.#highestRefusedId, id)
  }

  /** Call for each admitted frame. Returns whether it holds an order that must not be placed any more. */
  review(marketId: string, frame: TradingFrame): boolean {
    const { id } = frame
    if (this.#awaited === 0 || typeof id !== 'number') return false

    if (id <= this.#highestRefusedId) {
      const isOvertaken = this.#isOvertaken(marketId, frame, id)
      this.#awaited -= 1
      this.#lastRefusedId = undefined
      if (this.#awaited === 0) this.#cancelled.clear()
      if (isOvertaken) return true
    }

    this.noteCancellations(marketId, frame)
    return false
  }

  /** Call again when a frame has been applied, because an earlier order may have failed since it was admitted. */
  noteCancellations(marketId: string, frame: TradingFrame): void {
    const { id, session } = frame
    if (this.#awaited === 0 || typeof id !== 'number') return

    for (const request of listRequests(frame)) {
      if (request.type !== 'cancel_order' && request.type !== 'cancel_orders') continue

      const key = `${session} ${request.type}`
      const known = this.#cancelled.get(key)
      const earlier = known?.marketId === marketId ? known : { id, upTo: 0 }
      const upTo = request.type === 'cancel_order' ? request.number : request.upTo
      this.#cancelled.set(key, { marketId, id: Math.max(id, earlier.id), upTo: Math.max(upTo, earlier.upTo) })
    }
  }

  #isOvertaken(marketId: string, frame: TradingFrame, id: number): boolean {
    return cancellationTypes.some((type) => {
      const later = this.#cancelled.get(`${frame.session} ${type}`)
      if (later?.marketId !== marketId || later.id <= id || later.id - id > idDistanceMax) return false
      return listRequests(frame).some((one) => one.type === 'place_order' && one.number <= later.upTo)
    })
  }
}
