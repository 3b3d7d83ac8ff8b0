/**
 * change_phase and plan_phases, and the phase changes that happen as time passes.
 *
 * change_phase. Input: a book, its next phase, a reference price. Replies: book_not_found · terms_invalid ·
 * state_changed (the book is uncrossing, or still has the previous day's orders) · done.
 * plan_phases. Input: phases with their times. Replies: book_not_found · terms_invalid · limit_exceeded ·
 * done.
 * Events: phase_changed, trade_made, order_filled, order_ended, order_removed, act_done.
 *
 *   into continuous, or from closing_auction into closed:   uncrossing, by so many trades an entry ─► the new phase
 *   volatility_auction:                                     into continuous after its time
 *
 * Invariant: in continuous trading the book is not crossed. One entry expires at most `ordersEndedPerEntry`
 * orders.
 * Source: docs/internals/spec.md PHASE1 to PHASE3, UNCROSS2.
 */
import type { ApplyContext, Job, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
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

/** Whether an operator may set this phase. The others start automatically. */
const isForOperators = (phase: Phase): boolean => phase !== 'uncrossing' && phase !== 'volatility_auction'

/** A book cannot change phase while it is uncrossing, or reopen until its day orders have ended. */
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

/** Moves the book into its new phase, after any call auction, and releases the triggered stop orders. */
function settle(context: ApplyContext, book: Book, phase: Phase): void {
  const settlement = new Settlement(context)
  settlement.phase(book, phase)
  book.setBand()
  releaseStops(settlement, book)
}

/** Recomputing the auction price scans all levels, so it is charged as this many matched orders. */
const meetingsPerPrice = 100

function goOn(context: ApplyContext, book: Book): void {
  const settlement = new Settlement(context)
  // Orders removed by self-trade prevention counted in the price, so the book may still be crossed.
  for (let price: number | undefined = book.auctionPrice; price !== undefined; price = auctionPrice(book)) {
    book.auctionPrice = price
    if (!uncross(settlement, book, price)) return
    // If only self-trades crossed at this price, nothing traded and the reference price stays.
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
 * After a cluster outage, prices elsewhere may have moved, so books in continuous trading go through a
 * volatility auction first. A gap between entries is not an outage if no server is live to send heartbeats.
 */
export function beginEntry(context: ApplyContext, silentMs: number): void {
  const { exchange, house, limits, servers } = context.state
  const quietMs = Math.max(house.settings.outageThresholdMs, limits.quietMsMax)
  if (silentMs <= quietMs || servers.liveCount === 0) return
  for (const book of exchange.books.values())
    if (book.phase === 'continuous' && book.terms.volatilityMs !== 0)
      context.runJob(nameJob(book), () => new Settlement(context).phase(book, 'volatility_auction'))
}

const nameJob = ({ id }: Book): Job => ({ name: 'run_order_book', scopeId: id })

export function endOfEntry(context: ApplyContext): void {
  const { exchange, limits } = context.state
  if (exchange.sessions.gatewayCount > 0)
    context.runJob({ name: 'end_lost_sessions' }, () => endLostSessions(context))
  if (exchange.due.peekDueMs() <= context.atMs)
    context.runJob({ name: 'expire_orders' }, () => endExpired(context))
  if (exchange.busy.size === 0) return
  const { events } = context
  const eventsMax = events.length + limits.meetingsPerCommandMax
  // Sort for determinism, since the set's order is not stored. Books over the work limit wait for later
  // entries.
  for (const book of [...exchange.busy].sort((x, y) => x.ordinal - y.ordinal))
    if (events.length < eventsMax) context.runJob(nameJob(book), () => work(context, book))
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
