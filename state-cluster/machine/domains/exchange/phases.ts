/**
 * change_phase, plan_phases, and what books do by themselves as time passes.
 *
 * Input of the first: a book, its next phase, a reference price. Replies: book_not_found · terms_invalid · state_changed (the
 * book is uncrossing, or its last day is not cleared) · done. Input of the second: phases, each with its moment. Replies:
 * book_not_found · terms_invalid · limit_exceeded · done. Events: phase_changed, trade_made, order_filled, order_ended,
 * order_removed, act_done.
 *
 *   into continuous, or from closing_auction into closed:   uncrossing, by so many trades an entry ─► the new phase
 *   volatility_auction:                                     into continuous after its time
 *
 * Invariant: in continuous trading no buyer offers what a seller asks. An entry ends at most `ordersEndedPerEntry` orders by time.
 * Source: docs/reference/spec.md PHASE1 to PHASE3, UNCROSS2.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { refuse } from '../../refuse.ts'
import { publishOperatorAct } from '../house/acts.ts'
import type { Book } from './book.ts'
import type { ChangePhase, PlanPhases } from './commands.ts'
import { end, releaseStops } from './matching.ts'
import type { Phase } from './phase.ts'
import { endLostSessions } from './sessions.ts'
import { Settlement } from './settlement.ts'
import { auctionPrice, uncross } from './uncross.ts'

export function changePhase(context: ApplyContext, command: ChangePhase): Reply {
  const { bookId, by, phase, reference, type: act } = command
  const book = context.state.exchange.books.get(bookId)
  if (book === undefined) return refuse('book_not_found')
  if (!isForOperators(phase)) return refuse('terms_invalid')
  if (!mayMove(book, phase)) return refuse('state_changed')
  if (reference !== undefined) book.reference = reference
  moveTo(context, book, phase)
  publishOperatorAct(context, { act, object: bookId }, by)
  return { ok: true, type: 'done' }
}

export function planPhases(context: ApplyContext, command: PlanPhases): Reply {
  const { changes, exchange, limits } = context.state
  const { bookId, by, plan, type: act } = command
  const book = exchange.books.get(bookId)
  if (book === undefined) return refuse('book_not_found')
  if (plan.length > limits.plannedPhasesMax) return refuse('limit_exceeded')
  const isInOrder = plan.every(({ atMs }, at) => atMs > (plan[at - 1]?.atMs ?? 0))
  if (!isInOrder || !plan.every(({ phase }) => isForOperators(phase))) return refuse('terms_invalid')
  book.plan = plan
  changes.touch(book)
  if (hasMore(book)) exchange.busy.add(book)
  publishOperatorAct(context, { act, object: bookId }, by)
  return { ok: true, type: 'done' }
}

/** The others come by themselves. */
const isForOperators = (phase: Phase): boolean => phase !== 'uncrossing' && phase !== 'volatility_auction'

/** An auction ends first, and so do the orders of the last day. */
function mayMove({ dayOrders, phase: from }: Book, to: Phase): boolean {
  return from !== 'uncrossing' && (from !== 'closed' || to === 'closed' || dayOrders.size === 0)
}

function moveTo(context: ApplyContext, book: Book, phase: Phase): void {
  const { changes, exchange } = context.state
  changes.touch(book)
  book.reopensAtMs = 0
  const isAuctionOver = phase === 'continuous' || (phase === 'closed' && book.phase === 'closing_auction')
  const price = isAuctionOver ? auctionPrice(book) : undefined
  if (price === undefined) settle(context, book, phase)
  else {
    book.auctionPrice = price
    book.nextPhase = phase
    new Settlement(context).phase(book, 'uncrossing')
    goOn(context, book)
  }
  if (hasMore(book)) exchange.busy.add(book)
  else exchange.busy.delete(book)
}

/** The book is in its new phase, after its auction if there was one. */
function settle(context: ApplyContext, book: Book, phase: Phase): void {
  const settlement = new Settlement(context)
  settlement.phase(book, phase)
  book.setBand()
  releaseStops(settlement, book)
}

/** To look for another price goes through all levels: it counts as much as so many orders that are met. */
const meetingsPerPrice = 100

function goOn(context: ApplyContext, book: Book): void {
  const settlement = new Settlement(context)
  // Orders that ended instead of trading with themselves counted in the price: others may be left who would trade.
  for (let price: number | undefined = book.auctionPrice; price !== undefined; price = auctionPrice(book)) {
    book.auctionPrice = price
    if (!uncross(settlement, book, price)) return
    // One party that crosses itself trades nothing, and decides nothing.
    if (book.lastPrice === price) book.reference = price
    settlement.meetingsLeft = Math.max(0, settlement.meetingsLeft - meetingsPerPrice)
  }
  book.auctionPrice = 0
  settle(context, book, book.nextPhase)
}

/** Whether the book has something to do at the end of an entry. */
export function hasMore({ dayOrders, phase, plan, reopensAtMs }: Book): boolean {
  if (phase === 'uncrossing' || reopensAtMs !== 0 || plan.length > 0) return true
  return phase === 'closed' && dayOrders.size > 0
}

/**
 * After a silence of the house, prices elsewhere have moved: books that trade go through an auction before the first order is
 * taken. Where no server is there to break it, a silence means nothing.
 */
export function beginEntry(context: ApplyContext, silentMs: number): void {
  const { exchange, house, limits, servers } = context.state
  const quietMs = Math.max(house.settings.outageThresholdMs, limits.quietMsMax)
  if (silentMs <= quietMs || servers.liveCount === 0) return
  for (const book of exchange.books.values())
    if (book.phase === 'continuous' && book.terms.volatilityMs !== 0)
      new Settlement(context).phase(book, 'volatility_auction')
}

/** At the end of each entry. */
export function endOfEntry(context: ApplyContext): void {
  const { exchange, limits } = context.state
  endLostSessions(context)
  if (exchange.due.peekDueMs() <= context.atMs) endExpired(context)
  if (exchange.busy.size === 0) return
  const { events } = context
  const eventsMax = events.length + limits.meetingsPerCommandMax
  // The order in which they became busy is not in the rows. Where many close at one moment, others follow with later entries.
  for (const book of [...exchange.busy].sort((x, y) => x.ordinal - y.ordinal))
    if (events.length < eventsMax) work(context, book)
}

function work(context: ApplyContext, book: Book): void {
  const { changes, exchange, limits } = context.state
  if (book.phase === 'uncrossing') {
    changes.touch(book)
    goOn(context, book)
  }
  if (book.phase === 'closed') {
    const settlement = new Settlement(context)
    let left = limits.ordersEndedPerEntry
    for (const order of book.dayOrders) {
      if (left-- === 0) break
      end(settlement, order, 'day_over')
    }
    changes.touch(book)
  } else if (book.reopensAtMs !== 0 && book.reopensAtMs <= context.atMs) moveTo(context, book, 'continuous')
  const [next, ...later] = book.plan
  if (next !== undefined && next.atMs <= context.atMs && mayMove(book, next.phase)) {
    book.plan = later
    moveTo(context, book, next.phase)
  }
  if (!hasMore(book)) exchange.busy.delete(book)
}

function endExpired(context: ApplyContext): void {
  const { changes, exchange, limits } = context.state
  const settlement = new Settlement(context)
  for (let left = limits.ordersEndedPerEntry; left > 0; left--) {
    const order = exchange.due.peek()
    if (order === undefined || order.rules.untilMs > context.atMs) return
    end(settlement, order, 'expired')
    changes.touch(order.book)
  }
}
