/**
 * Posts the requests of each trading session over HTTP, in the order of their calls. Concurrent requests would overtake each
 * other, and a higher order number uses up a lower one.
 *
 *   waiting ──all that one batch can hold──▶ one request ──response──▶ the next request
 *      └── an order, after `timeoutMs` or behind a request without a response ──▶ not_placed
 *
 * Invariant: a request is sent only together with all earlier ones that have not ended, or after them. An order is not
 * sent once it is twice `timeoutMs` old, unless it is in doubt and its caller asks for that.
 * Source: docs/internals/spec.md CLIENT26, CLIENT27, CLIENT80.
 */
import type { AccountBody, BatchBody } from '../../../protocol/exchange/exchange-answers.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import { bodyBytesMax, ordersPerBatchMax } from '../../../protocol/limits.ts'
import { ClientError, ProblemError } from '../errors.ts'
import type { SendOptions } from '../http/http-requester.ts'
import type { Clock, NewId } from '../ports.ts'
import type { OrderRequest } from '../session-types.ts'
import { buildBody, explainMissingBook, mergeBodies, pickResult } from './merged-posts.ts'
import {
  cancelsAll,
  countMergeable,
  findMarket,
  findReach,
  findTradingSession,
  isCancellation,
  listEntries,
  listShares,
  placesOrders,
  type Share,
  withRequestKeys,
} from './merged-requests.ts'

export interface OrderOptions extends SendOptions {
  /** Gives the order its session's next number when its turn comes. Called for each number that it tries. */
  readonly onNumbered?: (number: number) => void
  /** Awaited if no response has arrived. The request then keeps its turn and is sent again, unless this rejects. */
  readonly onSilence?: (() => Promise<void>) | undefined
}

export interface Post {
  readonly path: string
  readonly request: OrderRequest
  readonly key: RequestId | undefined
  readonly options: OrderOptions
}

export interface PostQueuesOptions {
  readonly clock: Clock
  readonly newId: NewId
  /** How long an order may wait for its turn. */
  readonly timeoutMs: number
  readonly post: (
    path: string,
    body: object,
    key: RequestId | undefined,
    options: SendOptions,
  ) => Promise<object>
  /** Reads the highest number that each of the trader's sessions has used. */
  readonly readNumbers: (marketId: string) => Promise<AccountBody['numbers']>
}

interface Call extends Post {
  request: OrderRequest
  /** Removes the call from its queue, and gives its caller a response or an error. */
  readonly settle: (result: unknown) => void
  /** By the monotonic clock. */
  readonly calledMs: number
  needsNumber: boolean
  numbersTried: number
  hasHadTurn: boolean
  isInFlight: boolean
  isOverdue: boolean
  /** When an attempt that may have taken effect was sent, by the monotonic clock. */
  doubtedMs: number | undefined
}

interface Queue {
  /** The calls that have not ended, oldest first. */
  readonly calls: Set<Call>
  /** It halves with each refusal, because a full server still takes a few commands of each trader. */
  batchMax: number
}

/** The most numbers that one order tries. */
const numbersMax = 10
/** The refusals of a whole batch that a smaller one may escape: the server is full, or one request is malformed. */
const isTooMuch = (error: unknown): boolean =>
  error instanceof ProblemError && (error.code === 'overloaded' || error.problem.status === 400)

export class PostQueues {
  readonly #options: PostQueuesOptions
  readonly #queues = new Map<string, Queue>()

  constructor(options: PostQueuesOptions) {
    this.#options = options
  }

  /** Rejects with the errors of `HouseHttp`. */
  add(post: Post): Promise<object> {
    const { clock, newId, timeoutMs } = this.#options
    const key = findTradingSession(post.request)
    const running = this.#queues.get(key)
    const queue = running ?? { calls: new Set(), batchMax: ordersPerBatchMax }

    return new Promise((resolve, reject) => {
      const call: Call = {
        ...post,
        // A cancel-all keeps its key when it is sent again, alone or in another batch.
        key: post.key ?? (cancelsAll(post.request) ? (newId() as RequestId) : undefined),
        settle(result) {
          queue.calls.delete(call)
          cancelTimeout()
          if (result instanceof Error) reject(result)
          else resolve(result as object)
        },
        calledMs: clock.monotonicMs(),
        needsNumber: post.options.onNumbered !== undefined,
        numbersTried: 0,
        hasHadTurn: false,
        isInFlight: false,
        isOverdue: false,
        doubtedMs: undefined,
      }
      const cancelTimeout = clock.setTimer(timeoutMs, () => {
        call.isOverdue = true
        dropOrder(call, `it has waited ${timeoutMs} ms for its turn`)
      })

      queue.calls.add(call)
      if (running === undefined) void this.#run(key, queue)
    })
  }

  async #run(key: string, queue: Queue): Promise<void> {
    this.#queues.set(key, queue)
    /** The highest number that the session has used, while that is known. */
    let last: number | undefined
    while (queue.calls.size > 0) {
      if (last === undefined && listOldest(queue).some(({ needsNumber }) => needsNumber)) {
        last = await this.#readLastNumber(queue)
        continue
      }

      const calls = takeTurn(queue, last)
      last = await this.#send(queue, calls)

      for (const call of calls.filter((one) => queue.calls.has(one))) {
        call.isInFlight = false
        if (hasRunOut(call)) dropOrder(call, 'its time ran out')
      }
    }
    this.#queues.delete(key)
  }

  /** If the read fails, this ends the calls that need a number. */
  async #readLastNumber(queue: Queue): Promise<number | undefined> {
    const [{ request }] = queue.calls as Iterable<Call> as [Call]
    try {
      const numbers = await this.#options.readNumbers(findMarket(request))
      return numbers[request.session ?? 0] ?? 0
    } catch (error) {
      for (const call of queue.calls)
        if (error instanceof ClientError) dropOrder(call, error.message)
        else if (call.needsNumber) call.settle(error)
      return undefined
    }
  }

  /** Ends each call, or leaves it at the head of the queue for another attempt. Returns the result of `findUsedTo`. */
  async #send(queue: Queue, calls: readonly Call[]): Promise<number | undefined> {
    let results: readonly unknown[]
    try {
      results = await this.#post(calls)
      queue.batchMax = Math.min(ordersPerBatchMax, 2 * queue.batchMax)
    } catch (error) {
      if (calls.length > 1 && isTooMuch(error)) {
        queue.batchMax = Math.ceil(calls.flatMap(({ request }) => listEntries(request)).length / 2)
        return undefined
      }
      if (error instanceof ClientError) {
        // Every attempt was turned away, so only the overdue orders end.
        if (error.code === 'not_placed') return undefined
        for (const call of queue.calls) dropOrder(call, 'an earlier request got no response')
        // After `stopIfTooOld`, the orders end as overdue, and the cancellations are still tried.
        if (error.code !== 'outcome_unknown') await Promise.all(calls.map((call) => awaitRetry(call, error)))
        return undefined
      }
      results = calls.map((call) => explainFailure(error, call))
    }

    for (const [at, call] of calls.entries()) {
      call.needsNumber = mayTakeNextNumber(call, results[at], queue)
      if (call.needsNumber) call.doubtedMs = undefined
      else call.settle(results[at])
    }
    return findUsedTo(calls, results)
  }

  /** Returns each call's response or error. Rejects if the request has failed as a whole. */
  async #post(calls: readonly Call[]): Promise<readonly unknown[]> {
    const { clock, post, timeoutMs } = this.#options
    const [{ key, options, path, request }] = calls as [Call]
    const nowMs = clock.monotonicMs()
    const isResent = (): boolean => calls.some(({ doubtedMs }) => doubtedMs !== undefined)
    const firstMs = Math.min(...calls.map(({ doubtedMs = nowMs }) => doubtedMs))
    const age = isResent() && { 'idempotency-age': String(Math.max(1, Math.ceil(nowMs - firstMs))) }
    const shared: SendOptions = {
      ...options,
      headers: { ...options.headers, ...age },
      onDoubt: () => {
        for (const call of calls) {
          call.doubtedMs ??= nowMs
          call.options.onDoubt?.()
        }
        stopIfTooOld(calls, clock.monotonicMs() - 2 * timeoutMs)
      },
      onAttempt: () => stopIfTooOld(calls, clock.monotonicMs() - 2 * timeoutMs),
    }
    if (calls.length === 1) return [await post(path, buildBody(request), key, shared)]

    const requests = calls.map(prepareForBatch)
    const body = await post('/orders/batch', mergeBodies(requests), undefined, {
      ...shared,
      reportsOverload: true,
    })
    const shares = listShares(requests)
    return requests.map((one, at) => pickResult(body as BatchBody, shares[at] as Share, one, isResent()))
  }
}

/** A merged batch has an `Idempotency-Key` of its own, so its cancel-alls carry the keys of their calls. */
const prepareForBatch = ({ key, request }: Pick<Post, 'key' | 'request'>): OrderRequest =>
  key === undefined ? request : withRequestKeys(request, key)

/** Rejects a call that waits, unless it only cancels. */
function dropOrder({ doubtedMs, isInFlight, request, settle }: Call, why: string): void {
  if (isInFlight || !placesOrders(request)) return
  settle(
    doubtedMs === undefined
      ? new ClientError('not_placed', `the order was not placed: ${why}`)
      : new ClientError('outcome_unknown', `the order may have been placed, and was not sent again: ${why}`),
  )
}

/** Whether a call is overdue. One in doubt is not, if its caller has asked for further attempts. */
const hasRunOut = ({ doubtedMs, isOverdue, options }: Call): boolean =>
  isOverdue && (doubtedMs === undefined || options.onSilence === undefined)

/** Ends a request's attempts if they could place an order from before `oldestMs`, whose reason may have passed. */
function stopIfTooOld(calls: readonly Call[], oldestMs: number): void {
  if (!calls.some((call) => hasRunOut(call) && call.calledMs <= oldestMs && placesOrders(call.request)))
    return

  const isInDoubt = calls.some(({ doubtedMs }) => doubtedMs !== undefined)
  throw new ClientError(isInDoubt ? 'outcome_unknown' : 'not_placed', 'an order is too old')
}

/** A retry that is turned away for its token or its rate says nothing about an earlier attempt. */
function explainFailure(error: unknown, { doubtedMs, request }: Call): unknown {
  const isTurnedAway = error instanceof ProblemError && [401, 429].includes(error.problem.status)
  if (!isTurnedAway || doubtedMs === undefined) return explainMissingBook(error, request)

  const message = `the request may have taken effect, and its retry got ${error.code}`
  return new ClientError('outcome_unknown', message, { cause: error })
}

/** Ends a call that got no response, unless its caller wants another attempt. */
async function awaitRetry({ options: { onSilence }, settle }: Call, error: ClientError): Promise<void> {
  try {
    if (onSilence === undefined || error.code !== 'unreachable') throw error
    await onSilence()
  } catch (reason) {
    settle(reason instanceof Error ? reason : error)
  }
}

/** The oldest calls that could share a request. One with options for its own request goes alone. */
function listOldest({ batchMax, calls }: Queue): readonly Call[] {
  const oldest: Call[] = []
  for (const call of calls) {
    const { headers, isAnonymous, reportsLimit } = call.options
    if (headers || isAnonymous || reportsLimit) return oldest.length > 0 ? oldest : [call]
    if (oldest.push(call) === batchMax) break
  }
  return oldest
}

/** The highest number that a request's orders use, or `least` if that is higher. */
function findHighest(request: OrderRequest, least: number): number {
  const orders = listEntries(request).filter((entry) => !isCancellation(entry))
  return Math.max(least, ...orders.map(findReach).filter(Number.isSafeInteger))
}

/** The session's highest number after a request, if the exchange has accepted one of its orders as new. It saves a read. */
function findUsedTo(sent: readonly Call[], results: readonly unknown[]): number | undefined {
  const answers = (results as readonly object[]).flatMap((result) =>
    'answers' in result ? (result.answers as readonly object[]) : [result],
  )
  const hasNewOrder = answers.some((answer) => 'orderId' in answer && !('repeated' in answer))
  return hasNewOrder ? sent.reduce((highest, { request }) => findHighest(request, highest), 0) : undefined
}

/** Chooses the calls of the next request, and gives the orders that need a number those after `last`. */
function takeTurn(queue: Queue, last = 0): readonly Call[] {
  const oldest = listOldest(queue)
  let highest = last
  const requests = oldest.map(({ needsNumber, request }) => {
    const numbered = needsNumber ? { ...request, number: highest + 1 } : request
    highest = findHighest(numbered, highest)
    return numbered
  })

  const prepared = requests.map((request, at) => prepareForBatch({ request, key: oldest[at]?.key }))
  const calls = oldest.slice(0, countMergeable(prepared, queue.batchMax, bodyBytesMax))
  for (const [at, call] of calls.entries()) {
    call.request = requests[at] as OrderRequest
    call.hasHadTurn = true
    call.isInFlight = true
    if (call.needsNumber && 'number' in call.request) {
      call.numbersTried += 1
      call.options.onNumbered?.(call.request.number)
    }
    call.needsNumber = false
  }
  return calls
}

/**
 * Another client of the trader has used the order's number. It may try the next, unless a later cancel-all has had its turn.
 * The order would then rest behind the cancellation that was meant to cover it.
 */
function mayTakeNextNumber(call: Call, result: unknown, queue: Queue): boolean {
  const isTaken = result instanceof ProblemError && result.code === 'duplicate_request_differs'
  if (!isTaken || call.numbersTried === 0 || call.numbersTried === numbersMax) return false

  const calls = [...queue.calls]
  return !calls
    .slice(calls.indexOf(call) + 1)
    .some(({ hasHadTurn, request }) => hasHadTurn && cancelsAll(request))
}
