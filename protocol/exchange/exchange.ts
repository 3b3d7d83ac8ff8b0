/**
 * The exchange's part of the protocol: orders, books and accounts. The frame and body registries take their
 * entries from here.
 *
 * Field names follow trading conventions (side, time in force, post-only). Prices are integers in minor units
 * of the quote asset per lot, and quantities are integers in lots.
 * Source: docs/guides/exchange.md.
 */
import { z } from 'zod'
import { idShape } from '../ids.ts'
import {
  bookDepthMax,
  ordersPerBatchMax,
  plannedPhasesMax,
  reasonLengthMax,
  sessionsPerAccountMax,
} from '../limits.ts'
import { ageMs, count, instantMs, integer, line, list, subjectId } from '../values/fields.ts'

const positive = integer(1, Number.MAX_SAFE_INTEGER, '')
function idOf(what: string) {
  const error = `must be the id of a ${what}: up to 128 characters of A-Z a-z 0-9 . _ : @ -`
  return z.string({ error }).regex(idShape, { error })
}

export const bookId = idOf('book')
export const marketId = idOf('market')
const asset = line(16)

export const sides = ['buy', 'sell'] as const
export type Side = (typeof sides)[number]
export const side = z.enum(sides, { error: 'must be buy or sell' })

const forces = ['gtc', 'day', 'gtd', 'ioc', 'fok'] as const
/** Good till cancelled, for the day, till a date; immediate or cancel; fill or kill. */
export type TimeInForce = (typeof forces)[number]
export const timeInForce = z.enum(forces, { error: `must be one of ${forces.join(', ')}` })

const selfTrade = z.enum(['cancel_newest', 'cancel_oldest', 'cancel_both', 'decrement'], {
  error: 'must be cancel_newest, cancel_oldest, cancel_both or decrement',
})

const phases = [
  'pre_open',
  'opening_auction',
  'continuous',
  'closing_auction',
  'volatility_auction',
  'halted',
  'closed',
  'uncrossing',
] as const
export type BookPhase = (typeof phases)[number]
export const phase = z.enum(phases)
const phaseByOperator = z.enum(
  phases.filter((one) => one !== 'volatility_auction' && one !== 'uncrossing'),
  { error: 'must be pre_open, opening_auction, continuous, closing_auction, halted or closed' },
)

/** A trader can have several sessions, each with its own order numbers. Default: 0. */
const session = integer(0, sessionsPerAccountMax - 1, '').default(0)
const numbered = { bookId, session, number: positive }

// ── Requests ─────────────────────────────────────────────────────────────────────────────────────────────

const placed = {
  side,
  quantity: positive,
  price: positive.exactOptional(),
  timeInForce: timeInForce.exactOptional().describe('Default: `gtc`, or `ioc` for an order without a price'),
  expiresAt: instantMs.exactOptional().describe('Expiry time for `gtd` orders (epoch ms)'),
  stopPrice: positive
    .exactOptional()
    .describe('The order waits until there is a trade at or beyond this price'),
  postOnly: z.boolean({ error: 'must be true or false' }).exactOptional(),
  selfTrade: selfTrade.exactOptional(),
}
const replaced = { order: positive, price: positive, quantity: positive }

const ownBook = {
  bookId: bookId.exactOptional().describe("A book of the batch's market. Default: the batch's book"),
  number: positive,
}

/** An `Idempotency-Key` and a position in a batch fit. */
const requestKeyLengthMax = 260
const requestKeyError = `must be text of 1 to ${requestKeyLengthMax} characters`
const requestKey = z
  .string({ error: requestKeyError })
  .min(1, { error: requestKeyError })
  .max(requestKeyLengthMax, { error: requestKeyError })

const cancelledUpTo = {
  marketId,
  upTo: positive,
  bookId: bookId.exactOptional().describe('Default: every book of the market'),
  side: side.exactOptional(),
  requestKey: requestKey
    .exactOptional()
    .describe(
      'A repeat with the same key and terms cancels nothing more. Default over HTTP: from `Idempotency-Key`',
    ),
}

/** One request in a batch. It has the fields of its frame, except those that the whole batch shares. */
const batched = z.discriminatedUnion(
  'type',
  [
    z.object({ type: z.literal('place_order'), ...ownBook, ...placed }),
    z.object({ type: z.literal('replace_order'), ...ownBook, ...replaced }),
    z.object({ type: z.literal('cancel_order'), ...ownBook }),
    z.object({ type: z.literal('cancel_orders'), ...cancelledUpTo }),
  ],
  {
    error:
      'must be an object whose type is place_order (unless given), replace_order, cancel_order or cancel_orders',
  },
)
export type BatchedRequest = z.infer<typeof batched>
/** A request of a batch that concerns one order. */
export type SingleRequest = Extract<BatchedRequest, { readonly number: number }>

function fillRequest(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const given = Object.entries(value).filter(([, one]) => one !== null)
  return { type: 'place_order', ...Object.fromEntries(given) }
}

const requestsError = `must be an array of 1 to ${ordersPerBatchMax} requests`
const requests = z
  .array(z.preprocess(fillRequest, batched), { error: requestsError })
  .min(1, { error: requestsError })
  .max(ordersPerBatchMax, { error: requestsError })
  .refine(isNumberedUpward, { error: 'must number its orders and replacements in ascending order' })

/**
 * Order numbers must increase, because a number that is not higher than an earlier one is treated as a
 * duplicate.
 */
function isNumberedUpward(all: readonly BatchedRequest[]): boolean {
  const numbers = all.flatMap((one) =>
    one.type === 'place_order' || one.type === 'replace_order' ? [one.number] : [],
  )
  return numbers.every((number, at) => at === 0 || number > (numbers[at - 1] as number))
}

export const orderRequests = {
  /** Without a price, this is a market order, which trades immediately within the book's price protection. */
  place_order: { ...numbered, ...placed },
  /**
   * `order` is the number of the order to change. `quantity` is the new total in lots, including those
   * already filled.
   */
  replace_order: { ...numbered, ...replaced },
  cancel_order: numbered,
  /** Cancels a session's orders up to the number `upTo`, optionally only in one book or on one side. */
  cancel_orders: { ...cancelledUpTo, session },
  /** A batch is accepted or refused as a whole, and each request then gets its own result. */
  batch_orders: { bookId, session, requests },
} as const

/** The body of POST /orders/batch. */
export const batchRequest = z.object({
  ...orderRequests.batch_orders,
  bookId: bookId.exactOptional().describe('Leave it out if each request names its own book'),
  withProblems: z
    .boolean({ error: 'must be true or false' })
    .exactOptional()
    .describe('Adds `problems` to the response'),
})

/** The field of a frame that cancels single orders. Over HTTP, `Idempotency-Age` takes its place. */
export const cancellationAge = {
  ageMs: ageMs
    .exactOptional()
    .describe(
      'In a retry: the time since the first attempt. An order that is already cancelled then counts as cancelled',
    ),
}

/**
 * The depths (levels per side) that a subscriber may choose. There are few, because each is computed once for
 * all subscribers.
 */
export const bookDepths = [1, 10, bookDepthMax] as const
export const bookDepth = z
  .literal(bookDepths, { error: `must be one of ${bookDepths.join(', ')}` })
  .default(10)

const reason = line(reasonLengthMax).exactOptional()
const ppm = integer(0, 500_000, 'millionths').default(0)

/** The bodies of the operators' routes. */
export const marketBodies = {
  /** POST /markets */
  createMarket: z.object({ id: marketId, feesTo: subjectId, reason }),
  createBook: z
    .object({
      id: bookId,
      base: asset,
      quote: asset,
      tick: positive.default(1).describe('Prices must be multiples of this value'),
      lotUnits: positive.default(1).describe('Minor units of the base asset in a lot'),
      makerPpm: ppm,
      takerPpm: ppm,
      staticBandPpm: ppm,
      dynamicBandPpm: ppm,
      volatilityMs: integer(0, 86_400_000, 'milliseconds').default(0),
      protectionPpm: ppm,
      reason,
    })
    .describe('`id` is MARKET:NAME'),
  /** POST /books/:id/phase */
  changePhase: z.object({ phase: phaseByOperator, reference: positive.exactOptional(), reason }),
  planPhases: z
    .object({
      plan: z
        .array(z.object({ at: instantMs, phase: phaseByOperator }), {
          error: 'must be an array of {at, phase}',
        })
        .max(plannedPhasesMax, { error: `must have at most ${plannedPhasesMax} phases` }),
      reason,
    })
    .describe('Replaces the current plan'),
  /** POST /accounts */
  configureAccount: z.object({
    marketId,
    subject: subjectId,
    group: count
      .exactOptional()
      .describe('Accounts in the same group do not trade with each other; 0 means no group'),
    suspended: z.boolean({ error: 'must be true or false' }).exactOptional(),
    reason,
  }),
  moveFunds: z
    .object({
      id: idOf('transfer'),
      marketId,
      subject: subjectId,
      asset,
      amount: positive,
      direction: z.enum(['deposit', 'withdrawal'], { error: 'must be deposit or withdrawal' }),
      reason,
    })
    .describe('`id` is the external reference of the transfer; each id counts once'),
} as const

// ── Events ───────────────────────────────────────────────────────────────────────────────────────────────

const ofBook = { bookId: z.string(), seq: count, serverTime: instantMs }

/** A book's public events. They are enough to rebuild the book (order-book.ts). */
export const bookEvents = {
  order_added: z.strictObject({
    type: z.literal('order_added'),
    ...ofBook,
    orderId: count,
    side,
    price: count,
    quantity: count,
  }),
  trade_made: z
    .strictObject({
      type: z.literal('trade_made'),
      ...ofBook,
      orderId: count,
      side,
      price: count,
      quantity: count,
    })
    .describe('`orderId` is the resting order; `side` is the side of the incoming order'),
  order_removed: z.strictObject({ type: z.literal('order_removed'), ...ofBook, orderId: count }),
  order_reduced: z
    .strictObject({ type: z.literal('order_reduced'), ...ofBook, orderId: count, left: count })
    .describe('`left` is the remaining lots; the order keeps its priority'),
  phase_changed: z
    .strictObject({ type: z.literal('phase_changed'), ...ofBook, phase, price: count })
    .describe('`price` is the last trade price, or 0 if there has been no trade'),
} as const
export type BookEvent = {
  [Type in keyof typeof bookEvents]: z.infer<(typeof bookEvents)[Type]>
}[keyof typeof bookEvents]

const ofOrder = { bookId: z.string(), seq: count, serverTime: instantMs, session: count, number: count }

/** An account's events, which are private to its trader. `seq` counts from 1 without gaps in each market. */
export const accountEvents = {
  order_accepted: z.strictObject({
    type: z.literal('order_accepted'),
    ...ofOrder,
    orderId: count,
    side,
    price: count,
    quantity: count,
  }),
  order_filled: z.strictObject({
    type: z.literal('order_filled'),
    ...ofOrder,
    price: count,
    quantity: count,
    left: count,
    fee: count.describe('Minor units of the quote asset'),
    isMaker: z.boolean().describe('Whether the order was resting in the book'),
  }),
  order_ended: z.strictObject({
    type: z.literal('order_ended'),
    ...ofOrder,
    reason: z.enum([
      'cancelled',
      'expired',
      'day_over',
      'not_filled',
      'self_trade',
      'disconnected',
      'suspended',
    ]),
    left: count,
  }),
  order_changed: z
    .strictObject({
      type: z.literal('order_changed'),
      ...ofOrder,
      orderId: count,
      price: count,
      left: count,
      replacement: count,
    })
    .describe(
      '`replacement` is the number of the request that changed the order, or 0 if self-trade prevention or its stop price did',
    ),
  order_refused: z.strictObject({ type: z.literal('order_refused'), ...ofOrder, code: z.string() }),
  funds_moved: z.strictObject({
    type: z.literal('funds_moved'),
    marketId: z.string(),
    seq: count,
    serverTime: instantMs,
    asset: z.string(),
    amount: count,
    direction: z.enum(['deposit', 'withdrawal']),
  }),
} as const

/** Pairs of price and quantity, best price first. In an update, a quantity of 0 removes the level. */
export const levels = list(z.tuple([count, count]).readonly())
export type Levels = z.infer<typeof levels>

const ofDepth = { bookId: z.string(), depth: count, seq: count, serverTime: instantMs }

export const bookFrames = {
  book_snapshot: z
    .strictObject({
      type: z.literal('book_snapshot'),
      ...ofDepth,
      phase,
      lastPrice: count.describe('0 if there has been no trade'),
      bids: levels,
      asks: levels,
      checksum: count,
    })
    .describe('A snapshot of the best levels, which replaces all earlier data'),
  book_changed: z
    .strictObject({
      type: z.literal('book_changed'),
      ...ofDepth,
      bids: levels,
      asks: levels,
      trades: z
        .array(z.tuple([count, count, side]))
        .describe(
          'Price, lots and side of the incoming order. Consecutive trades at the same price are merged',
        ),
      phase: phase.exactOptional(),
      checksum: count
        .exactOptional()
        .describe(
          'Sent with every hundredth change: the checksum of the ten best levels of each side (order-book.ts)',
        ),
    })
    .describe('One batch of changes to the best levels, with the trades that happened'),
} as const
