/** Works out from a trader's stream what their orders traded, because the response to an order says only what is left. */
import type { Side } from '../../../protocol/exchange/exchange.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { ClientError, ProblemError } from '../errors.ts'
import type { HouseHttp, StreamQuery } from '../http/http.ts'

type OrderEvent = Extract<StreamEventBody, { readonly session: number; readonly bookId: string }>
type OrderFilled = Extract<OrderEvent, { readonly type: 'order_filled' }>
export type OrderEndReason = Extract<OrderEvent, { readonly type: 'order_ended' }>['reason']

/** Amounts are in minor units of the quote asset. */
export interface Traded {
  /** Absent for a replacement, whose events do not name it. */
  readonly side: Side | undefined
  readonly filled: number
  /** Rounded to a minor unit, and 0 if nothing was traded. */
  readonly averagePrice: number
  readonly total: number
  readonly fee: number
}

export interface Execution extends Traded {
  /** For a market order, the price at which the book's protection stops it. */
  readonly limit: number
  readonly resting: number
  readonly cancelled: readonly { readonly lots: number; readonly reason: OrderEndReason }[]
}

/** Enough for nearly every order that was just placed. */
const latestEvents = 50
/** A server responds to an order or a batch well within this time. */
const longestOrderMs = 10_000

async function readEvents(
  http: Pick<HouseHttp, 'stream'>,
  bookId: string,
  start: StreamQuery,
): Promise<OrderEvent[]> {
  const events: OrderEvent[] = []
  let query = start
  for (;;) {
    const page = await http.stream('account', { ...query, limit: pageLimitMax })
    for (const { event } of page.events) if ('session' in event && event.bookId === bookId) events.push(event)
    if (page.isEnd) return events
    query = { ...start, after: page.next }
  }
}

export function sumFills(
  fills: readonly Pick<OrderFilled, 'fee' | 'price' | 'quantity'>[],
  side: Side | undefined,
): Traded {
  const filled = fills.reduce((sum, { quantity }) => sum + quantity, 0)
  const total = fills.reduce((sum, { price, quantity }) => sum + price * quantity, 0)
  const fee = fills.reduce((sum, fill) => sum + fill.fee, 0)
  return { side, filled, averagePrice: filled === 0 ? 0 : Math.round(total / filled), total, fee }
}

/** Follows an order from the request with this number, which placed or replaced it, until it is next replaced. */
function findExecution(events: readonly OrderEvent[], number: number): Execution | undefined {
  const start = events.find(
    (event) => (event.type === 'order_changed' ? event.replacement : event.number) === number,
  )
  if (start?.type !== 'order_accepted' && start?.type !== 'order_changed') return undefined

  const fills: OrderFilled[] = []
  const cancelled = new Map<OrderEndReason, number>()
  let resting = start.type === 'order_accepted' ? start.quantity : start.left
  function cancel(lots: number, reason: OrderEndReason): void {
    if (lots > 0) cancelled.set(reason, (cancelled.get(reason) ?? 0) + lots)
    resting -= lots
  }

  for (const event of events.filter((one) => one.number === start.number && one.seq > start.seq)) {
    if (event.type === 'order_changed' && event.replacement !== 0) break
    if (event.type === 'order_changed') cancel(resting - event.left, 'self_trade')
    if (event.type === 'order_ended') cancel(resting, event.reason)
    if (event.type === 'order_filled') {
      fills.push(event)
      resting = event.left
    }
  }

  return {
    ...sumFills(fills, start.type === 'order_accepted' ? start.side : undefined),
    limit: start.price,
    resting,
    cancelled: [...cancelled].map(([reason, lots]) => ({ lots, reason })),
  }
}

/**
 * The executions of recent requests of a session, by their numbers. One that cannot be read is `undefined`, because an error
 * would suggest that the order failed, and the trader might place it twice.
 */
export async function readExecutions(
  http: Pick<HouseHttp, 'stream'>,
  { bookId, session }: { readonly bookId: string; readonly session: number },
  numbers: readonly number[],
): Promise<ReadonlyMap<number, Execution | undefined>> {
  const readFrom = async (start: StreamQuery) =>
    (await readEvents(http, bookId, start)).filter((event) => event.session === session)

  try {
    let events = await readFrom({ last: latestEvents })
    // An order with many fills began just before the first of them.
    if (events[0] !== undefined && numbers.some((number) => findExecution(events, number) === undefined))
      events = await readFrom({ from: Math.max(0, events[0].serverTime - longestOrderMs) })
    return new Map(numbers.map((number) => [number, findExecution(events, number)]))
  } catch (error) {
    if (error instanceof ClientError || error instanceof ProblemError) return new Map()
    throw error
  }
}
