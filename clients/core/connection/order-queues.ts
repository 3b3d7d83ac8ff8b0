/**
 * Sends the requests of each trading session in the order of their calls.
 *
 *   waiting ──up to 100 consecutive orders and cancellations──▶ one frame ──response──▶ the next frame
 *
 * A trading session has one frame in flight. If it had more, a server could refuse one and take the next, whose higher number
 * would use up the refused one's. A burst is still fast, because the waiting requests share a batch.
 *
 * Invariant: a request is sent only together with all earlier ones that have not ended, or after them.
 * Source: docs/internals/spec.md CLIENT27.
 */
import { frameBytesMax, ordersPerBatchMax } from '../../../protocol/limits.ts'
import type { RejectionCode } from '../../../protocol/rejection-codes.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { splitBatches } from '../batches.ts'
import { ClientError, type ClientErrorCode } from '../errors.ts'
import { copyRequest } from '../exchange/copy-request.ts'
import { findTradingSession } from '../exchange/trading-turns.ts'
import type { Clock, Random } from '../ports.ts'
import type { OrderOutcome } from '../session-types.ts'
import { chooseRetryDelay } from './backoff.ts'

type SingleFrame = ClientFrameOf<'place_order' | 'replace_order' | 'cancel_order'>
export type OrderFrame = SingleFrame | ClientFrameOf<'cancel_orders' | 'batch_orders' | 'open_session'>

interface Request {
  readonly frame: OrderFrame
  /** Removes the request from its queue, and tells its caller. Later calls do nothing. */
  readonly settle: (outcome: OrderOutcome | ClientError) => void
  wasSent: boolean
}

interface Queue {
  /** The requests that have not ended, oldest first. */
  readonly requests: Set<Request>
  inFlight?: { readonly id: OrderFrame['id']; readonly requests: readonly Request[] } | undefined
  /** Set while the queue waits for a retry. */
  cancelRetry?: (() => void) | undefined
  retries: number
  /** It halves with each refusal, because a full server still takes a few commands of each trader. */
  batchMax: number
}

export interface OrderQueuesOptions {
  readonly clock: Clock
  readonly random: Random
  readonly patienceMs: number | undefined
  /** Sends a frame. Returns false if no socket is open. */
  readonly send: (frame: OrderFrame) => boolean
  readonly nextFrameId: () => number
  /** Whether the server takes requests for several books in one batch. */
  readonly canMixBooks: () => boolean
}

const patienceMsDefault = 60_000

export class OrderQueues {
  readonly #options: OrderQueuesOptions
  readonly #queues = new Map<string, Queue>()
  /** The number of requests that have not ended. */
  size = 0

  constructor(options: OrderQueuesOptions) {
    this.#options = options
  }

  /** Rejects with `ClientError`, or with `TypeError` if JSON cannot hold the request. */
  async add(given: OrderFrame): Promise<OrderOutcome> {
    const frame = copyRequest(given)
    const { clock, patienceMs = patienceMsDefault } = this.#options
    const key = findTradingSession(frame)
    const queue: Queue = this.#queues.get(key) ?? {
      requests: new Set(),
      retries: 0,
      batchMax: ordersPerBatchMax,
    }
    this.#queues.set(key, queue)

    return await new Promise((resolve, reject) => {
      const settle = (outcome: OrderOutcome | ClientError): void => {
        if (!queue.requests.delete(request)) return
        this.size -= 1
        cancelTimeout()
        if (queue.requests.size === 0) {
          queue.cancelRetry?.()
          this.#queues.delete(key)
        }
        if (outcome instanceof ClientError) reject(outcome)
        else resolve(outcome)
      }
      const request: Request = { frame, settle, wasSent: false }
      const cancelTimeout = clock.setTimer(patienceMs, () => {
        giveUp(request, 'the request timed out', 'unreachable')
        // Nobody waits for that response any more, so it must not hold up the later requests.
        if (queue.inFlight?.requests.every((one) => !queue.requests.has(one))) this.#sendNext(queue)
      })

      queue.requests.add(request)
      this.size += 1
      if (!queue.inFlight && !queue.cancelRetry) this.#sendNext(queue)
    })
  }

  /** Call when a socket opens. */
  resend(): void {
    for (const queue of this.#queues.values()) this.#sendNext(queue)
  }

  /** Returns false if no request waits for this response. */
  answered(outcome: OrderOutcome): boolean {
    const queue = this.#findQueue(outcome.replyTo)
    if (!queue?.inFlight) return false

    const { requests } = queue.inFlight
    for (const [at, { frame, settle }] of requests.entries())
      settle(confirm(requests.length === 1 ? outcome : pickOutcome(outcome, at, frame as SingleFrame)))

    queue.retries = 0
    queue.batchMax = Math.min(ordersPerBatchMax, 2 * queue.batchMax)
    this.#sendNext(queue)
    return true
  }

  /** Returns false if the error belongs to another request. */
  failed({ code, final, message, replyTo, retryAfterMs }: ServerFrameOf<'error'>): boolean {
    const queue = this.#findQueue(replyTo)
    if (!queue?.inFlight) return false

    const { clock, random } = this.#options
    const { requests } = queue.inFlight
    const isFinal = final === true || !isRetried(code)
    queue.inFlight = undefined
    queue.batchMax = Math.ceil(requests.length / 2)

    // A smaller batch may fit a full server, or leave out the one request that is malformed.
    if (requests.length > 1 && (isFinal || code === 'overloaded')) this.#sendNext(queue)
    else if (isFinal) {
      const reason = code === 'outcome_unknown' ? code : 'frame_refused'
      requests[0]?.settle(new ClientError(reason, message, { frameCode: code }))
      this.#sendNext(queue)
    } else {
      const delayMs = chooseRetryDelay(queue.retries++, retryAfterMs, random)
      queue.cancelRetry = clock.setTimer(delayMs, () => this.#sendNext(queue))
    }
    return true
  }

  /** Rejects all requests, because the session has closed permanently. */
  close(why: string, codeIfUnsent: ClientErrorCode): void {
    for (const { requests } of this.#queues.values())
      for (const request of requests) giveUp(request, why, codeIfUnsent)
  }

  #findQueue(replyTo: unknown): Queue | undefined {
    return [...this.#queues.values()].find(({ inFlight }) => inFlight && inFlight.id === replyTo)
  }

  /** Sends the oldest requests, and stops waiting for any earlier response. */
  #sendNext(queue: Queue): void {
    const { canMixBooks, nextFrameId, send } = this.#options
    queue.cancelRetry?.()
    queue.cancelRetry = undefined
    queue.inFlight = undefined

    const [first] = queue.requests
    if (first === undefined) return

    const batchable = listBatchable(queue, canMixBooks())
    const requests = batchable.length > 1 ? batchable : [first]
    // Each attempt has a new id, because a server may take a lower one for an order that its cancellation has overtaken.
    const id = nextFrameId()
    if (!send(requests.length > 1 ? buildBatch(requests, id) : { ...first.frame, id })) return

    for (const request of requests) request.wasSent = true
    queue.inFlight = { id, requests }
  }
}

function giveUp({ settle, wasSent }: Request, why: string, codeIfUnsent: ClientErrorCode): void {
  settle(
    wasSent
      ? new ClientError('outcome_unknown', `${why}; send the same request again`)
      : new ClientError(codeIfUnsent, why),
  )
}

/** The oldest requests, as far as one batch can hold them. */
function listBatchable({ batchMax, requests }: Queue, canMixBooks: boolean): readonly Request[] {
  const batchable: Request[] = []
  let firstBookId: string | undefined
  let highest = 0
  for (const request of requests) {
    const { frame } = request
    if (!('number' in frame) || batchable.length === batchMax) break

    firstBookId ??= frame.bookId
    if (!canMixBooks && frame.bookId !== firstBookId) break
    // Cancellations count too. Otherwise a resent batch would cancel an order that followed its cancellation.
    if (frame.type !== 'cancel_order' && frame.number <= highest) break

    highest = Math.max(highest, frame.number)
    batchable.push(request)
  }

  const frames = batchable.map(({ frame }) => frame)
  return batchable.slice(0, splitBatches(frames, batchMax, frameBytesMax)[0]?.length)
}

function buildBatch(batchable: readonly Request[], id: number): OrderFrame {
  const frames = batchable.map(({ frame }) => frame as SingleFrame)
  const { bookId, session } = frames[0] as SingleFrame
  const requests = frames.map(({ id: _id, session: _session, bookId: ownBookId, ...request }) =>
    ownBookId === bookId ? request : { ...request, bookId: ownBookId },
  )
  return { type: 'batch_orders', id, bookId, session, requests }
}

/** The response that a request of a batch would have got alone. */
function pickOutcome(outcome: OrderOutcome, at: number, frame: SingleFrame): OrderOutcome {
  const { bookId, id: replyTo, number } = frame
  if (outcome.type !== 'orders_batched') return { ...outcome, replyTo }

  const prefix = `requests.${at}.`
  const ignoredFields = (outcome.ignoredFields ?? [])
    .filter((path) => path.startsWith(prefix))
    .map((path) => path.slice(prefix.length))
  const answer = {
    ...(outcome.answers[at] as (typeof outcome.answers)[number]),
    ...(ignoredFields.length > 0 && { ignoredFields }),
  }
  if ('code' in answer) return { type: 'order_rejected', replyTo, ...answer }
  if ('count' in answer) return { type: 'orders_cancelled', replyTo, ...answer }
  return { type: 'order_placed', replyTo, bookId, session: outcome.session, number, ...answer }
}

/** In a batch, and from an older server, `repeated` says only that the number is used. */
function confirm(response: OrderOutcome): OrderOutcome | ClientError {
  if (response.type !== 'order_placed' || !response.repeated) return response

  const { number, orderId, outcome, replyTo } = response
  const { code, status = 'unknown' } = outcome ?? {}
  if (status === 'refused') return { type: 'order_rejected', replyTo, code: code as RejectionCode }
  if (status !== 'unknown' || orderId !== 0) return response
  return new ClientError(
    'outcome_unknown',
    `number ${number} is used, but no record of its order was found`,
    {
      frameCode: 'outcome_unknown',
    },
  )
}
