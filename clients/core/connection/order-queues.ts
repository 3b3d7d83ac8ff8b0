/**
 * Sends the requests of each trading session in the order of their calls.
 *
 *   waiting ──all that one batch can hold──▶ one frame ──response──▶ the next frame
 *
 * A trading session has one frame in flight. If it had more, a server could refuse one and take the next, whose higher number
 * would use up the refused one's. A burst is still fast, because the waiting requests share a batch.
 *
 * Cancel on disconnect:   (none) ──session_opened──▶ protected ──the socket closes──▶ ended ──session_opened──▶ protected
 *
 * Invariant: a request is sent only together with all earlier ones that have not ended, or after them. An order that was
 * called for under cancel on disconnect is never sent without it.
 * Source: docs/internals/spec.md CLIENT27, CLIENT81.
 */
import { frameBytesMax, ordersPerBatchMax } from '../../../protocol/limits.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { ClientError, type ClientErrorCode } from '../errors.ts'
import { copyRequest } from '../exchange/copy-request.ts'
import {
  cancelsAll,
  countMergeable,
  findTradingSession,
  listEntries,
  listShares,
  omitRequestKeys,
  placesOrders,
  type Share,
  withRequestKeys,
} from '../exchange/merged-requests.ts'
import type { Clock, NewId, Random } from '../ports.ts'
import type { OrderOutcome, OrderRequest } from '../session-types.ts'
import { chooseRetryDelay } from './backoff.ts'
import { confirm, mergeRequests, pickOutcome } from './merged-frames.ts'

export type OrderFrame = ClientFrameOf<OrderRequest['type']>

interface Call {
  readonly id: OrderFrame['id']
  readonly request: OrderRequest
  /** Removes the call from its queue, and tells its caller. Later calls do nothing. */
  readonly settle: (outcome: OrderOutcome | ClientError) => void
  /** When it was first sent, by the monotonic clock. */
  sentMs?: number
}

interface Queue {
  /** The calls that have not ended, oldest first. */
  readonly calls: Set<Call>
  inFlight?: { readonly id: OrderFrame['id']; readonly calls: readonly Call[] } | undefined
  /** Set while the queue waits for a retry. */
  cancelRetry?: (() => void) | undefined
  retries: number
  /** It halves with each refusal, because a full server still takes a few commands of each trader. */
  batchMax: number
}

export interface OrderQueuesOptions {
  readonly clock: Clock
  readonly random: Random
  readonly newId: NewId
  readonly patienceMs: number | undefined
  /** Sends a frame. Returns false if no socket is open. */
  readonly send: (frame: OrderFrame) => boolean
  readonly nextFrameId: () => number
}

const patienceMsDefault = 60_000

const notProtected = (): ClientError =>
  new ClientError(
    'session_ended',
    'the order was not placed, because its trading session has lost cancel on disconnect; send open_session first',
  )

export class OrderQueues {
  readonly #options: OrderQueuesOptions
  readonly #queues = new Map<string, Queue>()
  /** The trading sessions that have asked for cancel on disconnect. */
  readonly #protections = new Map<string, 'protected' | 'ended'>()
  /** The number of requests that have not ended. */
  size = 0

  constructor(options: OrderQueuesOptions) {
    this.#options = options
  }

  /** Rejects with `ClientError`, or with `TypeError` if JSON cannot hold the request. */
  async add(frame: OrderFrame): Promise<OrderOutcome> {
    const { clock, newId, patienceMs = patienceMsDefault } = this.#options
    const { id, ...copied } = copyRequest(frame)
    // A frame on an abandoned socket can still arrive after its repeat, and after later orders.
    const request = cancelsAll(copied) ? withRequestKeys(copied, newId()) : copied
    const key = findTradingSession(request)
    const queue: Queue = this.#queues.get(key) ?? {
      calls: new Set(),
      retries: 0,
      batchMax: ordersPerBatchMax,
    }
    if (this.#protections.get(key) === 'ended' && placesOrders(request) && !isOpening(queue))
      throw notProtected()
    this.#queues.set(key, queue)

    return await new Promise((resolve, reject) => {
      const settle = (outcome: OrderOutcome | ClientError): void => {
        if (!queue.calls.delete(call)) return
        this.size -= 1
        cancelTimeout()
        if (request.type === 'open_session') this.#noteOpening(key, queue, outcome)
        if (queue.calls.size === 0) {
          queue.cancelRetry?.()
          this.#queues.delete(key)
        }
        if (outcome instanceof ClientError) reject(outcome)
        else resolve(outcome)
      }
      const call: Call = { id, request, settle }
      const cancelTimeout = clock.setTimer(patienceMs, () => {
        giveUp(call, 'the request timed out', 'unreachable')
        // Nobody waits for that response any more, so it must not hold up the later requests.
        if (queue.inFlight?.calls.every((one) => !queue.calls.has(one))) this.#sendNext(queue)
      })

      queue.calls.add(call)
      this.size += 1
      if (!queue.inFlight && !queue.cancelRetry) this.#sendNext(queue)
    })
  }

  /** Orders that wait behind `open_session` count on it, so they fail with it. */
  #noteOpening(key: string, queue: Queue, outcome: OrderOutcome | ClientError): void {
    if (!(outcome instanceof ClientError) && outcome.type === 'session_opened') {
      this.#protections.set(key, 'protected')
      return
    }

    if (outcome instanceof ClientError && outcome.code === 'outcome_unknown')
      this.#protections.set(key, 'ended')
    for (const { request, settle } of queue.calls) {
      if (request.type === 'open_session') return
      if (placesOrders(request)) settle(notProtected())
    }
  }

  /** Call when the socket is given up. The server then cancels the orders of its protected sessions. */
  endProtections(): void {
    for (const [key, protection] of this.#protections) {
      if (protection === 'ended') continue
      this.#protections.set(key, 'ended')

      const why = 'the socket has closed; if the order arrived, it traded or was cancelled on disconnect'
      for (const { request, sentMs, settle } of this.#queues.get(key)?.calls ?? [])
        if (placesOrders(request))
          settle(sentMs === undefined ? notProtected() : new ClientError('outcome_unknown', why))
    }
  }

  /** Call when a socket opens. */
  resend(): void {
    for (const queue of this.#queues.values()) this.#sendNext(queue)
  }

  /** Returns false if no request waits for this response. */
  answered(received: OrderOutcome): boolean {
    const outcome = hideRequestKeys(received)
    const queue = this.#findQueue(outcome.replyTo)
    if (!queue?.inFlight) return false

    const { calls } = queue.inFlight
    const shares = listShares(calls.map(({ request }) => request))
    for (const [at, { id, request, settle }] of calls.entries())
      settle(confirm(calls.length === 1 ? outcome : pickOutcome(outcome, shares[at] as Share, request, id)))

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
    const { calls } = queue.inFlight
    const isFinal = final === true || !isRetried(code)
    queue.inFlight = undefined
    queue.batchMax = Math.ceil(calls.flatMap(({ request }) => listEntries(request)).length / 2) || 1

    // A smaller batch may fit a full server, or leave out the one request that is malformed.
    if (calls.length > 1 && (isFinal || code === 'overloaded')) this.#sendNext(queue)
    else if (isFinal) {
      const reason = code === 'outcome_unknown' ? code : 'frame_refused'
      calls[0]?.settle(new ClientError(reason, message, { frameCode: code }))
      this.#sendNext(queue)
    } else {
      const delayMs = chooseRetryDelay(queue.retries++, retryAfterMs, random)
      queue.cancelRetry = clock.setTimer(delayMs, () => this.#sendNext(queue))
    }
    return true
  }

  /** Rejects all requests, because the session has closed permanently. */
  close(why: string, codeIfUnsent: ClientErrorCode): void {
    // The latest first, so that an order behind `open_session` gets this reason too.
    for (const { calls } of this.#queues.values())
      for (const call of [...calls].reverse()) giveUp(call, why, codeIfUnsent)
  }

  #findQueue(replyTo: unknown): Queue | undefined {
    return [...this.#queues.values()].find(({ inFlight }) => inFlight && inFlight.id === replyTo)
  }

  /** Sends the oldest requests, and stops waiting for any earlier response. */
  #sendNext(queue: Queue): void {
    const { clock, nextFrameId, send } = this.#options
    queue.cancelRetry?.()
    queue.cancelRetry = undefined
    queue.inFlight = undefined

    const [first] = queue.calls
    if (first === undefined) return

    const mergeable = listMergeable(queue)
    const merged = mergeable.length > 1 ? mergeRequests(mergeable.map(({ request }) => request)) : undefined
    const calls = merged ? mergeable : [first]
    const { type, ...fields } = merged ?? first.request
    const nowMs = clock.monotonicMs()
    // Each attempt has a new id, so that a late response to an earlier one is not taken for its own.
    const id = nextFrameId()
    if (!send({ type, id, ...fields, ...describeAge(calls, nowMs) } as OrderFrame)) return

    for (const call of calls) call.sentMs ??= nowMs
    queue.inFlight = { id, calls }
  }
}

function hideRequestKeys(outcome: OrderOutcome): OrderOutcome {
  const { ignoredFields: listed, ...rest } = outcome
  if (listed === undefined) return outcome

  const ignoredFields = [...omitRequestKeys(listed)]
  return ignoredFields.length > 0 ? { ...rest, ignoredFields } : rest
}

function isOpening({ calls }: Queue): boolean {
  for (const { request } of calls) if (request.type === 'open_session') return true
  return false
}

function giveUp({ sentMs, settle }: Call, why: string, codeIfUnsent: ClientErrorCode): void {
  settle(
    sentMs === undefined
      ? new ClientError(codeIfUnsent, why)
      : new ClientError('outcome_unknown', `${why}; send the same request again`),
  )
}

/** The oldest calls, as far as one batch can hold them. */
function listMergeable({ batchMax, calls }: Queue): readonly Call[] {
  const oldest: Call[] = []
  for (const call of calls) if (oldest.push(call) === batchMax) break

  const requests = oldest.map(({ request }) => request)
  return oldest.slice(0, countMergeable(requests, batchMax, frameBytesMax))
}

/** A cancellation that is sent again says so, because its first attempt may be the reason why it finds no order. */
function describeAge(calls: readonly Call[], nowMs: number): { readonly ageMs?: number } {
  const sentMs = calls.find(
    ({ request, sentMs }) =>
      sentMs !== undefined && listEntries(request).some(({ type }) => type === 'cancel_order'),
  )?.sentMs
  return sentMs === undefined ? {} : { ageMs: Math.max(1, Math.ceil(nowMs - sentMs)) }
}
