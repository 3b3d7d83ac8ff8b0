/**
 * The commands and replies of the exchange: their fields and stable codes.
 *
 * Orders have no request id. Instead, a client gives them rising numbers in each session, and each number is
 * applied once. A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/internals/spec.md ENTRY1, ORDER1.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  isIdText,
  list,
  mark,
  optional,
  record,
  spelled,
  text,
  type ValueOf,
  type Variant,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { accepted } from '../../core/domain.ts'
import { sender } from '../house/acts.ts'
import type { Phase } from './phase.ts'

export const phaseWord: Codec<Phase> = word<Phase>({
  pre_open: 1,
  opening_auction: 2,
  continuous: 3,
  closing_auction: 4,
  volatility_auction: 5,
  halted: 6,
  closed: 7,
  uncrossing: 8,
})

/**
 * Time in force: good till cancelled (`gtc`), until the book closes (`day`), good till date (`gtd`),
 * immediate or cancel (`ioc`), or fill or kill (`fok`).
 */
export type Force = keyof typeof forceCodes
export const forceCodes = { gtc: 0, day: 1, gtd: 2, ioc: 3, fok: 4 } as const
const forces: readonly Force[] = ['gtc', 'day', 'gtd', 'ioc', 'fok']

/** The self-trade prevention mode. `decrement` reduces both orders by the quantity that would have traded. */
export type SelfTrade = keyof typeof selfTradeCodes
export const selfTradeCodes = { cancel_newest: 0, cancel_oldest: 1, cancel_both: 2, decrement: 3 } as const

const asset = text(16)

/** The operator's terms for a book. Fractions are in parts per million (ppm); 0 turns one off. */
export const bookTerms = record('book terms', {
  /** The asset that is traded, and the one that pays for it. */
  base: asset,
  quote: asset,
  /** The tick size, in minor units of `quote` per lot. Prices must be multiples of it. */
  tick: count,
  /** Minor units of `base` in a lot. */
  lotUnits: count,
  /** Fees in `quote`, for the resting (maker) and the incoming (taker) order. */
  makerPpm: count,
  takerPpm: count,
  /** The largest distance of a limit price from the reference price. */
  staticBandPpm: count,
  /** The largest distance of a trade from the last price. Beyond it a volatility auction starts. */
  dynamicBandPpm: count,
  /** The length of a volatility auction. */
  volatilityMs: count,
  /** How far a market order may trade from the best price. */
  protectionPpm: count,
})
export type BookTerms = ValueOf<typeof bookTerms>

const by = optional(sender)

/** A book's scheduled phase changes, in time order. */
export const phasePlan = list(record('planned phase', { atMs: count, phase: phaseWord }), 1_000)
export type PlannedPhase = ValueOf<typeof phasePlan>[number]

/** Safe to repeat. */
export const createMarket = variant('create_market', 96, {
  /** Books are `market:name`, so a market is in one group. */
  marketId: id(),
  /** The account that gets the fees. */
  feesTo: id<SubjectId>(),
  by,
})
export const createBook = variant('create_book', 97, { bookId: id(), terms: bookTerms, by })
export const changePhase = variant('change_phase', 98, {
  bookId: id(),
  phase: phaseWord,
  /** A new reference price; absent: as it was. */
  reference: optional(count),
  by,
})
/** Replaces a book's scheduled phase changes. */
export const planPhases = variant('plan_phases', 107, {
  bookId: id(),
  plan: phasePlan,
  by,
})
/** Opens an account or changes the given fields. Suspending an account ends its orders. */
export const configureAccount = variant('configure_account', 99, {
  marketId: id(),
  subject: id<SubjectId>(),
  /** Accounts of one group do not trade with each other; 0: none. */
  group: optional(count),
  isSuspended: optional(flag),
  by,
})
/** A deposit or a withdrawal. Repeated, it has no effect. */
export const moveFunds = variant('move_funds', 100, {
  /** The external id of the transfer. Each id is applied once per group. */
  transferId: id(),
  marketId: id(),
  subject: id<SubjectId>(),
  asset,
  /** Minor units. */
  amount: count,
  isDeposit: flag,
  by,
})

/** Identifies an order by trader, book, session and number. Numbers must rise within a session. */
const numbered = { subject: id<SubjectId>(), bookId: id(), session: count, number: count }

const placeOrderFields = record('place_order', {
  ...numbered,
  isBuy: flag,
  /** Minor units of the quote asset per lot. 0 is a market order, limited by the book's `protectionPpm`. */
  price: count,
  /** The quantity in lots. */
  quantity: count,
  force: word<Force>(forceCodes),
  selfTrade: added(word<SelfTrade>(selfTradeCodes)),
  untilMs: added(count),
  stopPrice: added(count),
  isPostOnly: added(mark),
  /** The session's epoch: the order ends with it. */
  epoch: added(count),
})
export type PlaceOrder = { readonly type: 'place_order' } & ValueOf<typeof placeOrderFields>

const placeOrderCode = 101
const commonLength = 8

/** Orders are the hot path, so the common case is decoded by hand. */
export const placeOrder: Variant<PlaceOrder> = {
  type: 'place_order',
  code: placeOrderCode,
  fields: spelled<PlaceOrder>('place_order', {
    encode: (order, code = placeOrderCode) => placeOrderFields.encode(order, code),
    take(tuple, from, begun) {
      const subject = tuple[from]
      const bookId = tuple[from + 1]
      const session = tuple[from + 2]
      const number = tuple[from + 3]
      const isBuy = tuple[from + 4]
      const price = tuple[from + 5]
      const quantity = tuple[from + 6]
      const force = tuple[from + 7]
      const isCommon =
        tuple.length === from + commonLength &&
        isIdText(subject) &&
        isIdText(bookId) &&
        isCount(session) &&
        isCount(number) &&
        typeof isBuy === 'boolean' &&
        isCount(price) &&
        isCount(quantity)
      const known = isCommon ? forces[force as number] : undefined
      if (!isCommon || known === undefined)
        return placeOrderFields.take(tuple, from, begun) as unknown as PlaceOrder
      return {
        type: 'place_order',
        subject: subject as SubjectId,
        bookId: bookId as string,
        session: session as number,
        number: number as number,
        isBuy: isBuy as boolean,
        price: price as number,
        quantity: quantity as number,
        force: known,
      }
    },
  }),
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0

/** Reducing the quantity at the same price keeps time priority. Any other change loses it. */
export const replaceOrder = variant('replace_order', 102, {
  ...numbered,
  /** The number of the order to change. The order keeps this number. */
  order: count,
  price: count,
  /** The new total quantity in lots, including those already filled. */
  quantity: count,
})
/** Safe to repeat, because order numbers are never reused. */
export const cancelOrder = variant('cancel_order', 103, { ...numbered })
/** Cancels a session's orders up to a number, optionally only on one side or in one book. */
export const cancelOrders = variant('cancel_orders', 104, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  upTo: count,
  bookId: optional(id()),
  isBuy: optional(flag),
  /** The same in each attempt, so that only the first takes effect. Needs the feature `keyed_cancels`. */
  requestKey: added(text()),
})
/** The session gets a higher epoch: orders under an older one are refused. */
export const openSession = variant('open_session', 105, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  /** The server that holds the connection. The session ends if that server stops or dies. */
  gateway: optional(record('gateway', { serverId: id<ServerId>(), epoch: count })),
})
/** Ends the orders that were placed under this epoch or an older one, and no other. Repeated, it has no effect. */
export const endSession = variant('end_session', 106, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  epoch: count,
})

/** `left` is the number of lots that now rest under `orderId`, or 0 if none do. */
export const orderTaken = accepted('order', 96, { orderId: count, left: count })
/** The number was already used, so nothing was done. `left` is what still rests of that order. */
export const orderKnown = accepted('order_known', 97, { orderId: count, left: count })
/** `last`: the highest number that was used. */
export const sessionOpened = accepted('session', 98, { epoch: count, last: count })
export const ordersCancelled = accepted('orders_cancelled', 99, { count })

export type CreateMarket = VariantOf<typeof createMarket>
export type CreateBook = VariantOf<typeof createBook>
export type ChangePhase = VariantOf<typeof changePhase>
export type PlanPhases = VariantOf<typeof planPhases>
export type ConfigureAccount = VariantOf<typeof configureAccount>
export type MoveFunds = VariantOf<typeof moveFunds>
export type ReplaceOrder = VariantOf<typeof replaceOrder>
export type CancelOrder = VariantOf<typeof cancelOrder>
export type CancelOrders = VariantOf<typeof cancelOrders>
export type OpenSession = VariantOf<typeof openSession>
export type EndSession = VariantOf<typeof endSession>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly create_market: CreateMarket
    readonly create_book: CreateBook
    readonly change_phase: ChangePhase
    readonly plan_phases: PlanPhases
    readonly configure_account: ConfigureAccount
    readonly move_funds: MoveFunds
    readonly place_order: PlaceOrder
    readonly replace_order: ReplaceOrder
    readonly cancel_order: CancelOrder
    readonly cancel_orders: CancelOrders
    readonly open_session: OpenSession
    readonly end_session: EndSession
  }
  interface ReplyTypes {
    readonly order: VariantOf<typeof orderTaken>
    readonly order_known: VariantOf<typeof orderKnown>
    readonly session: VariantOf<typeof sessionOpened>
    readonly orders_cancelled: VariantOf<typeof ordersCancelled>
  }
}
