/**
 * Response schemas for the exchange: markets, books, accounts and orders. `operations/exchange.ts` assigns
 * them to routes.
 *
 * Prices are in minor units of the quote asset per lot, and quantities are in lots.
 * Source: docs/guides/exchange.md; docs/internals/spec.md HTTP30.
 */
import { z } from 'zod'
import { count, instantMs, list, rejectionCode } from '../values/fields.ts'
import { accountEvents, levels, phase, side, timeInForce } from './exchange.ts'

const bookFields = {
  id: z.string(),
  base: z.string(),
  quote: z.string(),
  tick: count,
  lotUnits: count,
  makerPpm: count,
  takerPpm: count,
  staticBandPpm: count,
  dynamicBandPpm: count,
  volatilityMs: count,
  protectionPpm: count,
  phase,
  seq: count,
  lastPrice: count.exactOptional().describe('Absent before the first trade'),
  reference: count.exactOptional(),
  reopensAt: instantMs.exactOptional().describe('When a volatility auction ends'),
  plan: list(z.strictObject({ at: instantMs, phase })),
}

/** A book as listed by GET /markets. */
const bookBody = z.strictObject(bookFields)
export type BookBody = z.infer<typeof bookBody>

/** 200 of GET /books/:id. */
export const bookWithLevels = z.strictObject({ ...bookFields, bids: levels, asks: levels })
export type BookWithLevels = z.infer<typeof bookWithLevels>

/** 200 of GET /books/:id/candles. */
export const candlesBody = z.strictObject({
  candles: list(z.tuple([instantMs, count, count, count, count, count]).readonly()).describe(
    'Start of the minute, open, high, low and close prices, and volume in lots',
  ),
})
export type CandlesBody = z.infer<typeof candlesBody>

const marketBody = z.strictObject({ id: z.string(), assets: list(z.string()), books: list(bookBody) })
export type MarketBody = z.infer<typeof marketBody>

/** 200 of GET /markets. */
export const marketsBody = z.strictObject({ markets: list(marketBody) })
export type MarketsBody = z.infer<typeof marketsBody>

/** The public view of a resting order. */
const restingOrder = z.strictObject({ orderId: count, side, price: count, quantity: count })
export type RestingOrder = z.infer<typeof restingOrder>

/** 200 of GET /books/:id/orders. Each page reflects a different moment, and order-book.ts merges them. */
export const ordersBody = z.strictObject({
  seq: count.describe('Sequence number of the last event reflected in this page'),
  phase,
  lastPrice: count.describe('0 if there has been no trade'),
  cursor: z.string().describe('On the first page: the cursor at which to continue with the stream `book/ID`'),
  orders: list(restingOrder),
  next: z.string().exactOptional().describe('Pass as `after` to get the next page; absent on the last page'),
})
export type OrdersBody = z.infer<typeof ordersBody>

const ownOrder = z.strictObject({
  orderId: count,
  side,
  price: count,
  quantity: count,
  bookId: z.string(),
  session: count,
  number: count,
  left: count.describe('Unfilled lots; `quantity` is the total'),
  timeInForce,
  expiresAt: instantMs.exactOptional(),
  stopPrice: count.exactOptional(),
})
export type OwnOrderBody = z.infer<typeof ownOrder>

/** What became of an order or a replacement. After a replacement, the status is that of the changed order. */
export const orderOutcome = z
  .strictObject({
    status: z
      .enum(['refused', 'resting', 'filled', 'cancelled', 'accepted', 'unknown'])
      .describe(
        '`accepted`: it has ended, and the stream `account` says how. `unknown`: no record was found',
      ),
    code: z.string().exactOptional().describe('Why it was refused'),
    reason: accountEvents.order_ended.shape.reason.exactOptional().describe('Why it was cancelled'),
    cancelledLots: count.exactOptional().describe('The lots that had not traded by then'),
  })
  .describe('With `repeated`: what became of the first request with this number')
export type OrderOutcome = z.infer<typeof orderOutcome>

/** 200 of POST /orders and /orders/replace. */
export const orderPlaced = z.strictObject({
  orderId: count,
  left: count,
  repeated: z.literal(true).exactOptional().describe('The number was already used, so nothing was done'),
  outcome: orderOutcome.exactOptional(),
})
/** 200 of POST /orders/cancel and /orders/cancel-all. */
export const ordersCancelled = z.strictObject({ count })
export type OrderAnswer = z.infer<typeof orderPlaced> | z.infer<typeof ordersCancelled>

/** One result for each request of a batch, in order. `code` is the reason for a refusal. */
export const batchAnswers = list(
  z.union([orderPlaced, ordersCancelled, z.strictObject({ code: rejectionCode })]),
)
export type BatchAnswers = z.infer<typeof batchAnswers>
/** 200 of POST /orders/batch. */
export const batchBody = z.strictObject({
  answers: batchAnswers,
  problems: list(z.strictObject({ type: z.string(), title: z.string(), status: count, code: rejectionCode }))
    .exactOptional()
    .describe(
      'With `withProblems`: for each `code` among the answers, the problem that a single request gets',
    ),
})
export type BatchBody = z.infer<typeof batchBody>

const ownTrade = z.strictObject({
  seq: count.describe('The `seq` of its `order_filled` in the stream `account`'),
  serverTime: instantMs,
  session: count,
  number: count,
  side,
  price: count,
  quantity: count,
  fee: count.describe('Minor units of the quote asset'),
  isMaker: z.boolean().describe('Whether the order was resting in the book'),
  isLater: z.boolean().describe('Whether the trade happened after its order was placed'),
})
export type OwnTradeBody = z.infer<typeof ownTrade>

/** 200 of GET /books/:id/own-trades. */
export const ownTradesBody = z.strictObject({ trades: list(ownTrade).describe('The latest first') })
export type OwnTradesBody = z.infer<typeof ownTradesBody>

/** The response to an operator's change to a market, book or account. */
export const done = z.strictObject({ done: z.literal(true) })

/** 200 of GET /accounts/MARKET. */
export const accountBody = z.strictObject({
  marketId: z.string(),
  subject: z.string(),
  group: count,
  suspended: z.boolean(),
  seq: count,
  numbers: list(count).describe('The highest number that was used in each session'),
  // Fallback for release 0.13.0, whose clients use session 0 unless this is set.
  hasClientSessions: z.literal(true).exactOptional().describe('Sessions 16 to 18 exist. Always true'),
  balances: list(z.strictObject({ asset: z.string(), available: count, held: count })),
  orders: list(ownOrder),
  next: count.exactOptional(),
})
export type AccountBody = z.infer<typeof accountBody>
