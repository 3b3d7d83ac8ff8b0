/**
 * HTTP handlers of the exchange: markets, books, accounts, transfers and orders.
 *
 * The trader is always the token's subject, never a field of the request. All these requests are idempotent.
 * Source: docs/guides/exchange.md.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type {
  AccountBody,
  BatchBody,
  BookWithLevels,
  CandlesBody,
  MarketsBody,
  OrdersBody,
  OwnTradesBody,
} from '../../../protocol/exchange/exchange-answers.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { problem } from '../../../protocol/http/problems.ts'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import { writeCursor } from '../../../protocol/socket/streams.ts'
import {
  type Cluster,
  type Command,
  type OrderPlace,
  type Reply,
  reads,
  replyOf,
} from '../../../state-cluster/engine.ts'
import type { FeatureWatch } from '../access/features.ts'
import { subjectOf } from '../auth/caller.ts'
import type { ClientLimits } from '../auth/client-limits.ts'
import {
  accountBody,
  batchAnswers,
  bookBody,
  findMarket,
  marketBody,
  marketOf,
  orderAnswer,
  orderCommand,
  placeOf,
  restingOrder,
  searchCost,
  type TradingRequest,
  unpackBatch,
} from '../frames/exchange-frames.ts'
import {
  confirmCancellation,
  findRetryRefusal,
  isNumberTaken,
  noRecord,
  readOutcomes,
} from '../frames/order-outcomes.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../http/answers.ts'
import {
  bidderOf,
  identityOf,
  invalid,
  propose,
  proposeCounted,
  refusalNow,
  senderOf,
} from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { Backlog } from '../limits/backlog.ts'
import type { ServerMetrics } from '../metrics.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { Candles } from './candles.ts'
import { OwnTrades } from './own-trades.ts'

export interface ExchangeContext {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly clientLimits: ClientLimits
  readonly backlog: Backlog
  readonly metrics: ServerMetrics
  readonly keyedCancels: Pick<FeatureWatch, 'isOn'>
}

export function exchangeHandlers(context: ExchangeContext) {
  return { ...marketHandlers(context), ...orderHandlers(context) }
}

function marketHandlers({ cluster }: ExchangeContext) {
  const candles = new Candles(cluster)
  const act = (marketId: string, command: Command, status = 200): Promise<HttpAnswer> =>
    decided(cluster, marketId, command, status)
  return {
    listMarkets: (call) => listMarkets(call.cluster),
    createMarket: (call, { feesTo, id, reason }) =>
      act(id, { type: 'create_market', marketId: id, feesTo, by: senderOf(call, reason) }, 201),
    createBook: (call, { id, reason, ...terms }) =>
      act(marketOf(id), { type: 'create_book', bookId: id, terms, by: senderOf(call, reason) }, 201),
    showBook,
    listOrders,
    listCandles: (call) => listCandles(candles, call),
    changePhase: (call, { phase, reason, reference }) => {
      const bookId = call.params['id'] as string
      const given = reference === undefined ? {} : { reference }
      const command: Command = { type: 'change_phase', bookId, phase, ...given, by: senderOf(call, reason) }
      return isId(bookId) ? act(marketOf(bookId), command) : problemAnswer('book_not_found')
    },
    planPhases: (call, { plan, reason }) => {
      const bookId = call.params['id'] as string
      const planned = plan.map(({ at: atMs, phase }) => ({ atMs, phase }))
      const command: Command = { type: 'plan_phases', bookId, plan: planned, by: senderOf(call, reason) }
      return isId(bookId) ? act(marketOf(bookId), command) : problemAnswer('book_not_found')
    },
    configureAccount: (call, { reason, suspended, ...account }) =>
      act(account.marketId, {
        type: 'configure_account',
        ...account,
        ...(suspended !== undefined && { isSuspended: suspended }),
        by: senderOf(call, reason),
      }),
    moveFunds: (call, { direction, id: transferId, reason, ...money }) => {
      const isDeposit = direction === 'deposit'
      const by = senderOf(call, reason)
      return act(money.marketId, { type: 'move_funds', transferId, ...money, isDeposit, by })
    },
  } satisfies Partial<Handlers>
}

function orderHandlers(context: ExchangeContext) {
  const ownTrades = new OwnTrades()
  return {
    listOwnTrades: (call) => listOwnTrades(ownTrades, call),
    showOwnAccount: showAccount,
    showAccount,
    placeOrder: (call, body) => order(context, call, { type: 'place_order', ...body }),
    replaceOrder: (call, body) => order(context, call, { type: 'replace_order', ...body }),
    cancelOrder: (call, body) => order(context, call, { type: 'cancel_order', ...body }),
    cancelOrders: (call, body) => order(context, call, { type: 'cancel_orders', ...body }),
    batchOrders: (call, body) => batch(context, call, body),
  } satisfies Partial<Handlers>
}

async function decided(
  cluster: Cluster,
  marketId: string,
  command: Command,
  status: number,
): Promise<HttpAnswer> {
  const reply = await propose(cluster, cluster.groupOf(marketId as AuctionId), command)
  return reply.ok ? jsonAnswer(status, { done: true }) : rejectionAnswer(reply)
}

async function listMarkets(cluster: Cluster): Promise<HttpAnswer> {
  const all = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.markets, { groupId })))
  const answer: MarketsBody = { markets: all.flat().map(marketBody) }
  return jsonAnswer(200, answer)
}

async function showBook({
  cluster,
  params,
  query: { depth },
}: Call<HttpQueryOf<'book'>>): Promise<HttpAnswer> {
  const bookId = params['id']
  const book = isId(bookId) ? await cluster.read(reads.book, { bookId, depth }) : undefined
  if (book === undefined) return problemAnswer('book_not_found')
  const answer: BookWithLevels = { ...bookBody(book.view), bids: book.bids, asks: book.asks }
  return jsonAnswer(200, answer)
}

async function listOrders({
  cluster,
  params,
  query: { after: given, limit },
}: Call<HttpQueryOf<'orders'>>): Promise<HttpAnswer> {
  const bookId = params['id']
  const after = given === undefined ? undefined : readPlace(given)
  if (given !== undefined && after === undefined) return invalid('after must be the `next` of a page')
  const read = { bookId: bookId as string, limit, ...(after === undefined ? {} : { after }) }
  const page = isId(bookId) ? await cluster.read(reads.orders, read) : undefined
  if (page === undefined) return problemAnswer('book_not_found')
  const { isEnd, lastPrice, orders, phase, position, seq, timeline } = page
  const last = orders.at(-1)
  const answer: OrdersBody = {
    seq,
    phase,
    lastPrice,
    cursor: writeCursor([{ timeline, position }]),
    orders: orders.map(restingOrder),
    ...(isEnd || last === undefined ? {} : { next: writePlace(placeOf(last)) }),
  }
  return jsonAnswer(200, answer)
}

async function listCandles(
  candles: Candles,
  { cluster, params, query: { limit } }: Call<HttpQueryOf<'candles'>>,
): Promise<HttpAnswer> {
  const bookId = params['id']
  const book = isId(bookId) ? await cluster.read(reads.book, { bookId, depth: 0 }) : undefined
  if (book === undefined) return problemAnswer('book_not_found')
  const answer: CandlesBody = { candles: (await candles.of(bookId as string)).slice(-limit) }
  return jsonAnswer(200, answer)
}

/** Formats an order's position as a page cursor, such as `buy-PRICE-ID`. */
const writePlace = ({ orderId, price, side }: OrderPlace): string => `${side}-${price}-${orderId}`

function readPlace(text: string): OrderPlace | undefined {
  const [, side, price, orderId] = /^(buy|sell)-(\d{1,16})-(\d{1,16})$/.exec(text) ?? []
  const place = { side: side as OrderPlace['side'], price: Number(price), orderId: Number(orderId) }
  return side !== undefined && Number.isSafeInteger(place.price + place.orderId) ? place : undefined
}

async function showAccount({
  cluster,
  identity,
  params,
  query: { after, limit },
}: Call<HttpQueryOf<'numbered'>>): Promise<HttpAnswer> {
  const { market: marketId, subject = subjectOf(identity) } = params
  if (!isId(marketId) || !isId(subject)) return problemAnswer('account_not_found')
  const of = { marketId, subject: subject as SubjectId }
  const view = await cluster.read(reads.account, { ...of, after, limit })
  if (view === undefined) return problemAnswer('account_not_found')
  const answer: AccountBody = accountBody(of.marketId, of.subject, view)
  return jsonAnswer(200, answer)
}

async function listOwnTrades(ownTrades: OwnTrades, call: Call): Promise<HttpAnswer> {
  const bookId = call.params['id']
  const subject = subjectOf(identityOf(call))
  const trades = isId(bookId) ? await ownTrades.list(call.cluster, bookId, subject) : undefined
  if (trades === undefined) return problemAnswer('book_not_found')
  const answer: OwnTradesBody = { trades }
  return jsonAnswer(200, answer)
}

async function order(context: ExchangeContext, call: Call, request: TradingRequest): Promise<HttpAnswer> {
  const { clientLimits, clock, cluster, metrics } = context
  const identity = identityOf(call)
  const refusal = refusalNow(context, identity)
  if (refusal !== undefined) return refusal
  const sinceMs = clock.monotonicMs()
  const groupId = cluster.groupOf(findMarket(request) as AuctionId)
  const setting = { takesKeys: context.keyedCancels.isOn(groupId) }
  const command = orderCommand(subjectOf(identity), withDefaultKey(call, request, 0), setting)
  const given = await proposeCounted(context, groupId, command)
  clientLimits.worked(identity, searchCost(request.type, given), clock.monotonicMs())
  metrics.orders.add(1, { outcome: given.ok ? 'accepted' : given.code })
  metrics.orderSeconds.observe((clock.monotonicMs() - sinceMs) / 1000)

  const isResent = call.ageMs !== undefined
  const [outcome] = await readOutcomes(call.cluster, subjectOf(identity), {
    requests: [request],
    replies: [given],
    isResent,
  })
  const reply = confirmCancellation(given, outcome)
  if (!reply.ok) return reply.code === 'outcome_unknown' ? answerUnknown() : rejectionAnswer(reply)

  // A client that has resent the request by itself hides that from its caller, who would take status 200 for success.
  if (reply.type === 'order_known' && (isResent || isNumberTaken(outcome))) {
    const code = findRetryRefusal(reply.orderId, outcome)
    if (code === 'outcome_unknown') return answerUnknown()
    if (code !== undefined) return problemAnswer(code)
  }
  return jsonAnswer(200, orderAnswer(reply, outcome))
}

/** A cancel-all without a key of its own is named by the `Idempotency-Key` and its position in the request. */
function withDefaultKey(call: Call, request: TradingRequest, position: number): TradingRequest {
  if (request.type !== 'cancel_orders' || call.request.header('idempotency-key') === '') return request
  return { requestKey: `${call.requestId}/${position}`, ...request }
}

const answerUnknown = (): HttpAnswer => problemAnswer('outcome_unknown', { status: 409, detail: noRecord })

/** Proposes a whole batch in one event-loop iteration, so that it shares one log entry. */
async function batch(
  context: ExchangeContext,
  call: Call,
  body: HttpBodyOf<'batchOrders'>,
): Promise<HttpAnswer> {
  const { clientLimits, backlog, clock, cluster, metrics } = context
  const identity = identityOf(call)
  const unpacked = unpackBatch(body)
  if (!unpacked.ok) return invalid(unpacked.fault)
  const { marketId, requests } = unpacked
  const refusal = refusalNow(context, identity, requests.length)
  if (refusal !== undefined) return refusal
  const sinceMs = clock.monotonicMs()
  const groupId = cluster.groupOf(marketId as AuctionId)
  const setting = { takesKeys: context.keyedCancels.isOn(groupId) }
  const commands = requests.map((request, at) =>
    orderCommand(subjectOf(identity), withDefaultKey(call, request, at), setting),
  )
  const bidders = commands.map(bidderOf)
  for (const bidder of bidders) backlog.add(bidder)
  let replies: readonly Reply[]
  try {
    replies = await Promise.all(
      commands.map((command, at) => replyOf(cluster.add(groupId, command, commands.length - 1 - at))),
    )
  } finally {
    backlog.remove(bidders)
  }
  const seconds = (clock.monotonicMs() - sinceMs) / 1000
  for (const [at, reply] of replies.entries()) {
    const { type } = requests[at] as TradingRequest
    clientLimits.worked(identity, searchCost(type, reply), clock.monotonicMs())
    metrics.orders.add(1, { outcome: reply.ok ? 'accepted' : reply.code })
    metrics.orderSeconds.observe(seconds)
  }

  const isResent = call.ageMs !== undefined
  const outcomes = await readOutcomes(call.cluster, subjectOf(identity), { requests, replies, isResent })
  const found = batchAnswers(replies, outcomes)
  // A client that has resent the batch by itself hides that from its caller, as with a single order.
  const answers = isResent ? found.map(repeatRefusal) : found
  const answer: BatchBody = { answers, ...(body.withProblems && { problems: listProblems(answers) }) }
  return jsonAnswer(200, answer)
}

/** Lets a client that has merged its callers' requests give each the error that they would have got alone. */
function listProblems(answers: BatchBody['answers']): NonNullable<BatchBody['problems']> {
  const codes = new Set(answers.flatMap((answer) => ('code' in answer ? [answer.code] : [])))
  return [...codes].map((code) => {
    const { status, title, type } = problem(code)
    return { type, title, status: code === 'outcome_unknown' ? 409 : status, code }
  })
}

/** Gives the retry of a refused order the response of its first attempt. */
function repeatRefusal(answer: BatchBody['answers'][number]): BatchBody['answers'][number] {
  if (!('outcome' in answer) || answer.outcome?.status !== 'refused') return answer
  return { code: findRetryRefusal(answer.orderId, answer.outcome) ?? 'outcome_unknown' }
}
