/**
 * Converts the exchange's events, views and commands between the state machine and the protocol. frames.ts
 * does the same for auctions.
 *
 * Each frame is built field by field, so that public data never names a trader. Source:
 * docs/guides/exchange.md.
 */

import { InvariantError } from '../../../lib/runtime/assert.ts'
import type { BookEvent, Side } from '../../../protocol/exchange/exchange.ts'
import type {
  AccountBody,
  BatchAnswers,
  BookBody,
  MarketBody,
  OrderAnswer,
  OrderOutcome,
  OwnOrderBody,
  RestingOrder,
} from '../../../protocol/exchange/exchange-answers.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import {
  type AccountView,
  type BookView,
  type Command,
  type MarketView,
  type OrderPlace,
  type OwnOrder,
  type Reply,
  type RestingOrder as RestingOrderView,
  type StreamEvent,
  streamKindOf,
} from '../../../state-cluster/engine.ts'
import { confirmCancellation, isNumberTaken } from './order-outcomes.ts'

type EventOf<Type extends StreamEvent['type']> = Extract<StreamEvent, { readonly type: Type }>

export type MachineBookEvent = EventOf<BookEvent['type']>
export type MachineAccountEvent = EventOf<
  'order_accepted' | 'order_filled' | 'order_ended' | 'order_changed' | 'order_refused' | 'funds_moved'
>

const sideOf = (isBuy: boolean): Side => (isBuy ? 'buy' : 'sell')

export function isBookEvent(event: StreamEvent): event is MachineBookEvent {
  return streamKindOf(event) === 'book'
}

/**
 * Whether an event is an exchange event of a trader's account. The same stream also carries auction events.
 */
export function isAccountEvent(event: StreamEvent): event is MachineAccountEvent {
  return streamKindOf(event) === 'account' && !('auctionId' in event)
}

/** A book id has the form `market:name`. */
export const marketOf = (bookId: string): string => bookId.slice(0, Math.max(0, bookId.indexOf(':')))

export function bookEventBody(event: MachineBookEvent): BookEvent {
  const { atMs, bookId, seq } = event
  const place = { bookId, seq, serverTime: atMs }
  switch (event.type) {
    case 'order_added':
    case 'trade_made': {
      const { isBuy, orderId, price, quantity, type } = event
      return { type, ...place, orderId, side: sideOf(isBuy), price, quantity }
    }
    case 'order_removed':
      return { type: event.type, ...place, orderId: event.orderId }
    case 'order_reduced':
      return { type: event.type, ...place, orderId: event.orderId, left: event.left }
    case 'phase_changed':
      return { type: event.type, ...place, phase: event.phase, price: event.price }
  }
}

export function accountEventBody(event: MachineAccountEvent): StreamEventBody {
  const { atMs: serverTime, seq } = event
  if (event.type === 'funds_moved') {
    const { amount, asset, isDeposit, marketId, type } = event
    return { type, marketId, seq, serverTime, asset, amount, direction: isDeposit ? 'deposit' : 'withdrawal' }
  }
  const { bookId, number, session } = event
  const place = { bookId, seq, serverTime, session, number }
  switch (event.type) {
    case 'order_accepted': {
      const { isBuy, orderId, price, quantity, type } = event
      return { type, ...place, orderId, side: sideOf(isBuy), price, quantity }
    }
    case 'order_filled': {
      const { fee, isMaker, left, price, quantity, type } = event
      return { type, ...place, price, quantity, left, fee, isMaker }
    }
    case 'order_ended':
      return { type: event.type, ...place, reason: event.reason, left: event.left }
    case 'order_changed': {
      const { left, orderId, price, replacement, type } = event
      return { type, ...place, orderId, price, left, replacement }
    }
    case 'order_refused':
      return { type: event.type, ...place, code: event.code }
  }
}

export function bookBody(view: BookView): BookBody {
  const { lastPrice, phase, plan, reference, reopensAtMs, seq, terms } = view
  return {
    id: view.id,
    ...terms,
    phase,
    seq,
    ...(lastPrice === 0 ? {} : { lastPrice }),
    ...(reference === 0 ? {} : { reference }),
    ...(reopensAtMs === 0 ? {} : { reopensAt: reopensAtMs }),
    plan: plan.map((one) => ({ at: one.atMs, phase: one.phase })),
  }
}

export function marketBody({ assets, books, id }: MarketView): MarketBody {
  return { id, assets, books: books.map(bookBody) }
}

/** Returns an order's position in the book, which is the cursor for the next page. */
export function placeOf({ isBuy, orderId, price }: RestingOrderView): OrderPlace {
  return { side: sideOf(isBuy), price, orderId }
}

export function restingOrder({ isBuy, orderId, price, quantity }: RestingOrderView): RestingOrder {
  return { orderId, side: sideOf(isBuy), price, quantity }
}

export function accountBody(marketId: string, subject: SubjectId, view: AccountView): AccountBody {
  const { balances, group, hasClientSessions, isSuspended, next, numbers, orders, seq } = view
  return {
    marketId,
    subject,
    group,
    suspended: isSuspended,
    seq,
    numbers,
    ...(hasClientSessions && { hasClientSessions }),
    balances,
    orders: orders.map(ownOrder),
    ...(next === undefined ? {} : { next }),
  }
}

function ownOrder(order: OwnOrder): OwnOrderBody {
  const { bookId, force, isBuy, left, number, orderId, price, quantity, session, stopPrice, untilMs } = order
  return {
    orderId,
    bookId,
    session,
    number,
    side: sideOf(isBuy),
    price,
    quantity,
    left,
    timeInForce: force,
    ...(untilMs === 0 ? {} : { expiresAt: untilMs }),
    ...(stopPrice === 0 ? {} : { stopPrice }),
  }
}

/**
 * The cost of scanning all the orders that one command can match or one trader can have, expressed in bids.
 */
const bidsPerSearch = 50

/**
 * Returns the extra rate-limit cost of a request, in bids. Some requests scan many orders even if they change
 * nothing.
 */
export function searchCost(type: OrderRequest['type'] | 'open_session', reply: Reply): number {
  const isSearch =
    type === 'cancel_orders' ||
    type === 'open_session' ||
    (!reply.ok && (reply.code === 'limit_exceeded' || reply.code === 'not_filled'))
  return isSearch ? bidsPerSearch : 0
}

/** A request as it would be sent alone. */
export type TradingRequest = {
  [Type in OrderRequest['type']]: Omit<ClientFrameOf<Type>, 'id' | 'ageMs'>
}[OrderRequest['type']]

export const findMarket = (request: TradingRequest): string =>
  request.type === 'cancel_orders' ? request.marketId : marketOf(request.bookId)

type UnpackedBatch =
  | { readonly ok: true; readonly marketId: string; readonly requests: readonly TradingRequest[] }
  | { readonly ok: false; readonly fault: string }

/** Gives each request of a batch its book and its session. A batch is one log entry, so it must stay in one market. */
export function unpackBatch({
  bookId: sharedBookId,
  requests: given,
  session,
}: HttpBodyOf<'batchOrders'>): UnpackedBatch {
  const requests: TradingRequest[] = []
  for (const request of given) {
    const bookId = request.bookId ?? sharedBookId
    if (request.type === 'cancel_orders') requests.push({ ...request, session })
    else if (bookId !== undefined) requests.push({ ...request, bookId, session })
    else return { ok: false, fault: 'bookId is required, unless each request names its own book' }
  }

  const marketId =
    sharedBookId === undefined ? findMarket(requests[0] as TradingRequest) : marketOf(sharedBookId)
  return requests.every((request) => findMarket(request) === marketId)
    ? { ok: true, marketId, requests }
    : { ok: false, fault: 'requests must be for books of one market' }
}

export function batchAnswers(
  replies: readonly Reply[],
  outcomes: readonly (OrderOutcome | undefined)[] = [],
): BatchAnswers {
  return replies.map((given, at) => {
    const reply = confirmCancellation(given, outcomes[at])
    if (!reply.ok) return { code: reply.code }
    return isNumberTaken(outcomes[at])
      ? { code: 'duplicate_request_differs' }
      : orderAnswer(reply, outcomes[at])
  })
}

/** Builds the response to an accepted request, for HTTP and for batches. Only a retry shows its `outcome`. */
export function orderAnswer(
  reply: Extract<Reply, { readonly ok: true }>,
  outcome: OrderOutcome = { status: 'unknown' },
): OrderAnswer {
  if (reply.type === 'orders_cancelled') return { count: reply.count }
  if (reply.type !== 'order' && reply.type !== 'order_known')
    throw new InvariantError(`${reply.type} is no reply to an order`)
  const { left, orderId } = reply
  return reply.type === 'order' ? { orderId, left } : { orderId, left, repeated: true, outcome }
}

export type OrderRequest = ClientFrameOf<'place_order' | 'replace_order' | 'cancel_order' | 'cancel_orders'>

interface OrderSetting {
  /** Whether the group has the feature `keyed_cancels`. Until then, it would refuse a cancel-all with a key. */
  readonly takesKeys: boolean
  /** The epoch of a cancel-on-disconnect session. */
  readonly epoch?: number | undefined
}

export function orderCommand(
  subject: SubjectId,
  asked: TradingRequest,
  { epoch = 0, takesKeys }: OrderSetting,
): Command {
  const { session } = asked
  if (asked.type === 'cancel_orders') {
    const { bookId, marketId, requestKey, side, type, upTo } = asked
    const only = {
      ...(bookId !== undefined && { bookId }),
      ...(side !== undefined && { isBuy: side === 'buy' }),
    }
    const key = takesKeys && requestKey !== undefined && { requestKey }
    return { type, marketId, subject, session, upTo, ...only, ...key }
  }
  const { bookId, number, type } = asked
  const of = { subject, bookId, session, number }
  if (type === 'cancel_order') return { type, ...of }
  if (type === 'replace_order') {
    const { order, price, quantity } = asked
    return { type, ...of, order, price, quantity }
  }
  const { expiresAt, postOnly, price = 0, quantity, selfTrade, side, stopPrice } = asked
  const { timeInForce: force = price === 0 ? 'ioc' : 'gtc' } = asked
  return {
    type,
    ...of,
    isBuy: side === 'buy',
    price,
    quantity,
    force,
    ...(selfTrade !== undefined && { selfTrade }),
    ...(expiresAt !== undefined && { untilMs: expiresAt }),
    ...(stopPrice !== undefined && { stopPrice }),
    ...(postOnly === true && { isPostOnly: true as const }),
    ...(epoch !== 0 && { epoch }),
  }
}
