/**
 * Tracks the bids and orders that are waiting for a response.
 *
 * Each bid is sent again on every new socket until it gets a response or times out. It keeps its request id, so it takes
 * effect at most once, and carries its age (`ageMs`). Orders must also keep their sequence, so they are passed on to
 * `order-queues.ts`. The session calls `resend` when a socket opens.
 */
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { ClientError, type ClientErrorCode } from '../errors.ts'
import type { BidOutcome, OrderOutcome } from '../session-types.ts'
import { chooseRetryDelay } from './backoff.ts'
import { type OrderFrame, OrderQueues, type OrderQueuesOptions } from './order-queues.ts'

export type BidFrame = ClientFrameOf<'place_bid' | 'buy_now' | 'withdraw_bid' | 'commit_bid' | 'reveal_bid'>

type Outcome = BidOutcome | OrderOutcome

interface Pending {
  readonly frame: BidFrame
  readonly settle: (outcome: BidOutcome | ClientError) => void
  /** How many times the server has asked for a retry. */
  retries: number
  /** When it was sent for the first time, by the monotonic clock. */
  sentMs: number | undefined
  cancelTimers: (() => void)[]
  /** Whether it has been sent over a second connection. */
  isCopied: boolean
  /** Whether the server has refused it for load. A copy would add to that load. */
  isHeldBack: boolean
}

/** Lots wait this long for a slow server, and the server remembers a request id for as long. */
const bidPatienceMs = 600_000
const pendingMax = 10_000
/** A bid without a decision after this long is sent once more, over a new connection. */
export const overdueMs = 2_000
/** The slowest line that the server allows for (50 kbit/s). */
export const slowBytesPerMs = 6.25
/** The most bids that go to the spare connection together, so that a program cannot double a flood of its own. */
const copiesMax = 16

export interface PendingRequestsOptions extends OrderQueuesOptions {
  readonly send: (frame: BidFrame | OrderFrame) => boolean
  /** Called before the bid's promise resolves, whichever connection has brought the response. */
  readonly onAccepted: (frame: ServerFrameOf<'bid_accepted'>) => void
}

export class PendingRequests {
  readonly #options: PendingRequestsOptions
  readonly #pending = new Map<number, Pending>()
  readonly #orders: OrderQueues

  constructor(options: PendingRequestsOptions) {
    this.#options = options
    this.#orders = new OrderQueues(options)
  }

  get size(): number {
    return this.#pending.size + this.#orders.size
  }

  /** Sends a request now, or when the next socket opens. `id` is its frame id. Rejects with `ClientError`. */
  place(id: number, frame: BidFrame): Promise<BidOutcome>
  place(id: number, frame: OrderFrame): Promise<OrderOutcome>
  place(id: number, frame: BidFrame | OrderFrame): Promise<Outcome> {
    if (this.size >= pendingMax)
      return Promise.reject(
        new ClientError(
          'too_many_pending',
          `too many pending requests: ${pendingMax} are already waiting for a response`,
        ),
      )
    if (!('requestId' in frame)) return this.#orders.add(frame)

    return new Promise((resolve, reject) => {
      const settle = (outcome: BidOutcome | ClientError): void => {
        if (!(outcome instanceof ClientError)) resolve(outcome)
        else reject(Object.assign(outcome, { requestId: frame.requestId }))
      }
      const bid: Pending = {
        frame,
        settle,
        retries: 0,
        sentMs: undefined,
        cancelTimers: [],
        isCopied: false,
        isHeldBack: false,
      }
      const { clock, patienceMs = bidPatienceMs } = this.#options
      bid.cancelTimers.push(clock.setTimer(patienceMs, () => this.#giveUp(id, 'the request timed out')))
      this.#pending.set(id, bid)
      this.#send(bid)
    })
  }

  #send(bid: Pending): void {
    const { clock, send } = this.#options
    if (send(this.#withAge(bid))) bid.sentMs ??= clock.monotonicMs()
  }

  #withAge({ frame, sentMs }: Pending): BidFrame {
    if (sentMs === undefined) return frame
    // A retry's age is at least 1 ms, because 0 means a first attempt.
    return {
      ...frame,
      ageMs: Math.max(frame.ageMs || 1, Math.ceil(this.#options.clock.monotonicMs() - sentMs)),
    }
  }

  /** Whether a bid is pending, as opposed to only orders. */
  get hasBids(): boolean {
    return this.#pending.size > 0
  }

  /** Whether a bid is due to be sent over a second connection. None is while an earlier copy is unanswered. */
  get hasOverdue(): boolean {
    return !this.hasCopied && this.#listOverdue().length > 0
  }

  /** Whether a bid that went over two connections still has no response. */
  get hasCopied(): boolean {
    return [...this.#pending.values()].some(({ isCopied }) => isCopied)
  }

  /** Sends the overdue bids over a second connection. Orders are never copied, because they belong to their socket. */
  copyOverdue(send: (frame: BidFrame) => void): void {
    for (const bid of this.#listOverdue().slice(0, copiesMax)) {
      bid.isCopied = true
      send(this.#withAge(bid))
    }
  }

  #listOverdue(): Pending[] {
    const dueMs = this.#options.clock.monotonicMs() - overdueMs
    return [...this.#pending.values()].filter(
      ({ isCopied, isHeldBack, sentMs = Number.POSITIVE_INFINITY }) =>
        !isCopied && !isHeldBack && sentMs <= dueMs,
    )
  }

  /** Call when the socket is given up, which ends cancel on disconnect. */
  endProtections(): void {
    this.#orders.endProtections()
  }

  /** Sends all pending requests on a new socket, in their original order. */
  resend(): void {
    for (const bid of this.#pending.values()) {
      bid.isCopied = bid.sentMs !== undefined
      this.#send(bid)
    }
    this.#orders.resend()
  }

  #take(id: unknown): Pending | undefined {
    const bid = this.#pending.get(id as number)
    if (bid === undefined) return undefined
    this.#pending.delete(id as number)
    for (const cancel of bid.cancelTimers) cancel()
    return bid
  }

  #giveUp(id: number, why: string, codeIfUnsent: ClientErrorCode = 'unreachable'): void {
    const bid = this.#take(id)
    if (bid === undefined) return
    bid.settle(
      bid.sentMs !== undefined
        ? new ClientError('outcome_unknown', `${why}; retry with requestId ${bid.frame.requestId}`)
        : new ClientError(codeIfUnsent, why),
    )
  }

  /** Returns false if the request has been answered before. */
  answered(outcome: Outcome): boolean {
    if (outcome.type !== 'bid_accepted' && outcome.type !== 'bid_rejected')
      return this.#orders.answered(outcome)

    const bid = this.#take(outcome.replyTo)
    if (bid !== undefined && outcome.type === 'bid_accepted') this.#options.onAccepted(outcome)
    bid?.settle(outcome)
    return bid !== undefined
  }

  /**
   * Handles an error response to a pending request. Returns false if the error belongs to another request.
   */
  failed(error: ServerFrameOf<'error'>): boolean {
    const bid = this.#pending.get(error.replyTo as number)
    if (bid === undefined) return this.#orders.failed(error)
    if (error.final === true && error.code === 'outcome_unknown') {
      this.#take(error.replyTo)?.settle(
        new ClientError('outcome_unknown', error.message, { frameCode: error.code }),
      )
      return true
    }
    bid.isHeldBack ||= error.code === 'overloaded' || error.code === 'rate_limited'
    // Unknown codes, which a newer server may send, are not retried.
    if (isRetried(error.code)) this.#retryLater(bid, error.retryAfterMs)
    else
      this.#take(error.replyTo)?.settle(
        new ClientError('frame_refused', error.message, { frameCode: error.code }),
      )
    return true
  }

  #retryLater(bid: Pending, retryAfterMs: number | undefined): void {
    const { clock, random } = this.#options
    const delayMs = chooseRetryDelay(bid.retries++, retryAfterMs, random)

    // A forgotten timer would send the request after its caller has been told that it failed.
    const [patience, cancelRetry] = bid.cancelTimers as [() => void, (() => void)?]
    cancelRetry?.()
    bid.cancelTimers = [patience, clock.setTimer(delayMs, () => this.#send(bid))]
  }

  /** Rejects all pending requests, because the session has closed permanently. */
  close(why: string, codeIfUnsent: ClientErrorCode): void {
    for (const id of [...this.#pending.keys()]) this.#giveUp(id, why, codeIfUnsent)
    this.#orders.close(why, codeIfUnsent)
  }
}
