/**
 * Reads of a trader's past: what became of orders, and the trades in a book. Both come from the account's stream,
 * and each looks at a limited number of its events.
 *
 * Source: docs/internals/spec.md ORDER2, TRADER6.
 */
import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import { type AuctionId, type SubjectId, timelineOf } from '../../../../protocol/ids.ts'
import { ordersPerBatchMax } from '../../../../protocol/limits.ts'
import { fail } from '../../core/assert.ts'
import type { StreamEvent } from '../../core/domain.ts'
import type { PlacedEvent } from '../../core/events.ts'
import { keys } from '../../core/keys.ts'
import { type ReadSource, readOfGroup } from '../../core/read.ts'
import { streamCodes } from '../../core/streams.ts'
import { endReason } from './events.ts'

const blockEvents = 64
/** The most events that one walk looks at. Bids wait while a node reads. */
const walkedEventsMax = 4_096

type OrderEvent = Extract<StreamEvent, { readonly bookId: string; readonly session: number }>
type OrderFilled = Extract<OrderEvent, { readonly type: 'order_filled' }>

/** An account's events with after < position ≤ upTo that retention has kept, the latest first. */
function* walkBack(
  { state }: ReadSource,
  subject: SubjectId,
  after: number,
  upTo: number,
): Generator<PlacedEvent> {
  const floor = Math.max(after, state.retention.removed.position)
  for (let last = upTo; last > floor;) {
    const block = state.past.lastEvents('account', subject, blockEvents, last)
    for (const placed of block.toReversed()) {
      if (placed.position <= floor) return
      yield placed
      last = placed.position - 1
    }
    if (block.length < blockEvents) return
  }
}

function* walkForward(source: ReadSource, subject: SubjectId, after: number): Generator<StreamEvent> {
  const stream = { kind: streamCodes.account, key: subject }
  for (let position = after, walked = 0; walked < walkedEventsMax; walked += blockEvents) {
    const block = source.eventsAfter(stream, position, blockEvents)
    for (const placed of block) {
      yield placed.event
      position = placed.position
    }
    if (block.length < blockEvents) return
  }
}

// ── Outcomes ───────────────────────────────────────────────────────────────────────────────────────────

const outcomeArgs = record('outcomes of orders', {
  bookId: id(),
  subject: id<SubjectId>(),
  session: count,
  numbers: list(count, ordersPerBatchMax),
})
type OutcomeArgs = ValueOf<typeof outcomeArgs>

const outcome = message('outcome of an order', {
  /** `accepted`: the order has ended, but its last event is too far from its first. */
  status: word({ unknown: 1, refused: 2, accepted: 3, resting: 4, filled: 5, cancelled: 6 }),
  code: optional(text(64)),
  reason: optional(endReason),
  cancelledLots: optional(count),
  /** The terms of the request, if it was accepted. Only a replacement has `order`, and only an order has a side and a quantity. */
  terms: added(
    message('terms of a request', {
      price: count,
      order: optional(count),
      isBuy: optional(flag),
      quantity: optional(count),
    }),
  ),
})
type Outcome = ValueOf<typeof outcome>

/** The outcome of a number that was skipped, or used in another book. No request for this book can have had it. */
const numberTaken: Outcome = { status: 'refused', code: 'duplicate_request_differs' }

/** Numbers belong to a session of an account, which covers all books of its market. */
function isOfSession(event: StreamEvent, { bookId, session }: OutcomeArgs): event is OrderEvent {
  const market = bookId.slice(0, bookId.indexOf(':') + 1)
  return 'session' in event && event.session === session && event.bookId.startsWith(market)
}

/** The number that was used up with this event, or 0. */
function findUsedNumber(event: OrderEvent): number {
  if (event.type === 'order_changed') return event.replacement
  return event.type === 'order_accepted' || event.type === 'order_refused' ? event.number : 0
}

interface SearchStart {
  readonly after: number
  /** False if retention may have removed the number's event. */
  readonly isComplete: boolean
}

/** Finds a position shortly before a number was used. A session's numbers rise, so this is a binary search. */
function findPositionBefore(source: ReadSource, args: OutcomeArgs, number: number): SearchStart {
  let low = source.state.retention.removed.position
  let isComplete = low === 0
  let high = source.state.group.eventsMade
  let walked = 0

  // Most retries are of the latest order, so the search starts at the end.
  for (let upTo = high; low < high; upTo = Math.ceil((low + high) / 2)) {
    let latest = { used: 0, position: 0 }
    for (const { event, position } of walkBack(source, args.subject, low, upTo)) {
      if (++walked > walkedEventsMax) return { after: low, isComplete }
      latest = { used: isOfSession(event, args) ? findUsedNumber(event) : 0, position }
      if (latest.used !== 0) break
    }

    if (latest.used === number) return { after: latest.position - 1, isComplete: true }
    isComplete ||= latest.used !== 0 && latest.used < number
    if (latest.used < number) low = upTo
    else high = latest.position - 1
  }
  return { after: low, isComplete }
}

function findTerms(event: OrderEvent): Outcome['terms'] {
  if (event.type === 'order_changed') return { price: event.price, order: event.number }
  if (event.type !== 'order_accepted') return undefined
  return { price: event.price, isBuy: event.isBuy, quantity: event.quantity }
}

function isResting({ state }: ReadSource, subject: SubjectId, event: OrderEvent): boolean {
  const account = state.exchange.books.get(event.bookId)?.market.accounts.get(subject)
  return (
    account !== undefined && state.exchange.orders.find(account, event.session, event.number) !== undefined
  )
}

function findEnding(event: OrderEvent): Outcome | undefined {
  if (event.type === 'order_filled' && event.left === 0) return { status: 'filled' }
  if (event.type !== 'order_ended') return undefined
  return { status: 'cancelled', reason: event.reason, cancelledLots: event.left }
}

function listOutcomes(source: ReadSource, args: OutcomeArgs): Outcome[] {
  const { bookId, numbers, subject } = args
  const outcomes = new Map<number, Outcome>()
  /** For each request whose order has ended, that order's number. The two differ for a replacement. */
  const awaitedOrders = new Map<number, number>()
  const termsOf = new Map<number, Outcome['terms']>()
  const lastNumber = Math.max(0, ...numbers)
  let used = 0

  const { after, isComplete } = findPositionBefore(source, args, Math.min(lastNumber, ...numbers))
  for (const event of walkForward(source, subject, after)) {
    if (!isOfSession(event, args)) continue

    const number = findUsedNumber(event)
    used = Math.max(used, number)
    if (event.bookId === bookId && numbers.includes(number)) {
      termsOf.set(number, findTerms(event))
      if (event.type === 'order_refused') outcomes.set(number, { status: 'refused', code: event.code })
      else if (isResting(source, subject, event)) outcomes.set(number, { status: 'resting' })
      else {
        outcomes.set(number, { status: 'accepted' })
        awaitedOrders.set(number, event.number)
      }
    }

    const ending = findEnding(event)
    for (const [request, order] of awaitedOrders) {
      if (ending === undefined || order !== event.number) continue
      outcomes.set(request, ending)
      awaitedOrders.delete(request)
    }
    if (used >= lastNumber && awaitedOrders.size === 0) break
  }

  return numbers.map((number) => {
    const found = outcomes.get(number)
    if (found === undefined) return isComplete && number <= used ? numberTaken : { status: 'unknown' }
    const terms = termsOf.get(number)
    return terms === undefined ? found : { ...found, terms }
  })
}

/** What became of each request with one of these numbers. */
const orderOutcomes = readOfGroup({
  code: 100,
  args: outcomeArgs,
  answer: list(outcome),
  scope: ({ bookId }) => ({ auctionId: bookId as AuctionId }),
  dependsOn: ({ subject }) => [keys.bidsOf(subject)],
  run: listOutcomes,
})

// ── Trades ─────────────────────────────────────────────────────────────────────────────────────────────

const ownTrade = message('own trade', {
  position: count,
  seq: count,
  atMs: count,
  session: count,
  number: count,
  price: count,
  quantity: count,
  fee: count,
  isMaker: flag,
  isBuy: flag,
  /** The trade happened after its order was placed. */
  isLater: flag,
})
type OwnTrade = ValueOf<typeof ownTrade>

/** A fill does not name its side. The book's `trade_made`, which directly precedes both fills, names the taker's. */
function isPurchase(source: ReadSource, { bookId, isMaker }: OrderFilled, position: number): boolean {
  const tradePosition = position - (isMaker ? 1 : 2)
  const [trade] = source.eventsAfter({ kind: streamCodes.book, key: bookId }, tradePosition - 1, 1)
  if (trade?.event.type !== 'trade_made') fail('a fill follows its trade')
  return trade.event.isBuy !== isMaker
}

function isPlacedWith(source: ReadSource, fill: OrderFilled, position: number): boolean {
  if (fill.isMaker) return false

  let walked = 0
  for (const { event } of walkBack(source, fill.bidderId, 0, position)) {
    if (event.atMs !== fill.atMs) return false
    const isOfOrder = event.type === 'order_accepted' && event.bookId === fill.bookId
    if (isOfOrder && event.session === fill.session && event.number === fill.number) return true
    // An order with this many fills at one moment has swept the book.
    if (++walked === blockEvents) return true
  }
  return false
}

/**
 * A trader's trades in a book with after < position ≤ upTo, the latest first. If the walk ended early, `next` is
 * the `upTo` with which it continues.
 */
const ownTrades = readOfGroup({
  code: 101,
  args: record('own trades', {
    bookId: id(),
    subject: id<SubjectId>(),
    after: count,
    upTo: optional(count),
    limit: integer(1, 100),
  }),
  answer: optional(
    message('own trades', {
      trades: list(ownTrade),
      next: optional(count),
      /** The position of the group's last event. */
      end: count,
      /** Retention has removed the events up to this position. */
      removed: count,
      timeline: count,
    }),
  ),
  scope: ({ bookId }) => ({ auctionId: bookId as AuctionId }),
  dependsOn: ({ subject }, answer) => (answer ? [keys.bidsOf(subject), keys.moment] : [keys.exchange]),
  run(source, { after, bookId, limit, subject, upTo }) {
    const { exchange, group, house, retention } = source.state
    if (exchange.books.get(bookId) === undefined) return undefined

    const trades: OwnTrade[] = []
    const end = group.eventsMade
    const page = {
      trades,
      end,
      removed: retention.removed.position,
      timeline: timelineOf(house.timelineEpoch),
    }
    let walked = 0
    for (const { event, position } of walkBack(source, subject, after, upTo ?? end)) {
      if (trades.length === limit || ++walked > walkedEventsMax) return { ...page, next: position }
      if (event.type !== 'order_filled' || event.bookId !== bookId) continue

      const { atMs, fee, isMaker, number, price, quantity, seq, session } = event
      const isBuy = isPurchase(source, event, position)
      const isLater = !isPlacedWith(source, event, position)
      trades.push({ position, seq, atMs, session, number, price, quantity, fee, isMaker, isBuy, isLater })
    }
    return page
  },
})

export const traderHistoryReads = { orderOutcomes, ownTrades }
