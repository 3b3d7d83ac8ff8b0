/**
 * The commands and replies of the exchange: their fields and stable codes.
 *
 * Orders have no request id: a client numbers them upward in each of its sessions, and a number counts once. Leaves the
 * rules to the files of the commands, which index.ts lists.
 *
 * Invariant: a released code keeps its meaning for ever, and a new field is `added` at the end.
 * Source: docs/reference/spec.md ENTRY1, ORDER1.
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
import { accepted } from '../../domain.ts'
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
 * For how long an order counts: until it is cancelled, until the book closes, until a moment, or only at once: as much as
 * can be had (`ioc`), or all of it or nothing (`fok`).
 */
export type Force = keyof typeof forceCodes
export const forceCodes = { gtc: 0, day: 1, gtd: 2, ioc: 3, fok: 4 } as const
const forces: readonly Force[] = ['gtc', 'day', 'gtd', 'ioc', 'fok']

/** What happens in the place of a trade of one party with itself. `decrement`: both lose what they would have traded. */
export type SelfTrade = keyof typeof selfTradeCodes
export const selfTradeCodes = { cancel_newest: 0, cancel_oldest: 1, cancel_both: 2, decrement: 3 } as const

const asset = text(16)

/** What the operator decides of a book. Parts are in ppm; a part of 0 is none. */
export const bookTerms = record('book terms', {
  /** The asset that is traded, and the one that pays for it. */
  base: asset,
  quote: asset,
  /** Prices are multiples of it: minor units of `quote` a lot. */
  tick: count,
  /** Minor units of `base` in a lot. */
  lotUnits: count,
  /** Fees, in `quote`: of the order that rested, and of the one that came in. */
  makerPpm: count,
  takerPpm: count,
  /** Limits are at most so far from the reference price … */
  staticBandPpm: count,
  /** … and trades so far from the last price; a further one becomes an auction … */
  dynamicBandPpm: count,
  /** … of this length. */
  volatilityMs: count,
  /** How far an order without a limit may go from the best price. */
  protectionPpm: count,
})
export type BookTerms = ValueOf<typeof bookTerms>

const by = optional(sender)

/** When a book goes into which phase, in order of time. */
export const phasePlan = list(record('planned phase', { atMs: count, phase: phaseWord }), 1_000)
export type PlannedPhase = ValueOf<typeof phasePlan>[number]

/** Repeated, it has the same effect. */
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
/** Changes of phase to come, in place of those that were planned. */
export const planPhases = variant('plan_phases', 107, {
  bookId: id(),
  plan: phasePlan,
  by,
})
/** Opens an account, or changes what is given. One that is suspended has no orders. */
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
  /** Names it outside, and in the group: it counts once. */
  transferId: id(),
  marketId: id(),
  subject: id<SubjectId>(),
  asset,
  /** Minor units. */
  amount: count,
  isDeposit: flag,
  by,
})

/** Whose order it is, and its number: higher than that of any order before it in the session. */
const numbered = { subject: id<SubjectId>(), bookId: id(), session: count, number: count }

const placeOrderFields = record('place_order', {
  ...numbered,
  isBuy: flag,
  /** Minor units of the quote asset a lot; 0: as the market is, within the book's protection. */
  price: count,
  /** Lots. */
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

/** Orders come at their own rate, so the common case is spelled out. */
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

/** Less of the same price keeps its place; anything else goes behind all others. */
export const replaceOrder = variant('replace_order', 102, {
  ...numbered,
  /** The number of the order that it changes, which keeps it. */
  order: count,
  price: count,
  /** Lots in all, with those that are filled. */
  quantity: count,
})
/** Repeated, it has no effect: numbers do not come back. */
export const cancelOrder = variant('cancel_order', 103, { ...numbered })
/** Ends all orders of a session up to a number, on one side or in one book where it says so. */
export const cancelOrders = variant('cancel_orders', 104, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  upTo: count,
  bookId: optional(id()),
  isBuy: optional(flag),
})
/** The session gets a higher epoch: orders under an older one are refused. */
export const openSession = variant('open_session', 105, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  /** Holds the connection: the session ends with it, also where it dies. */
  gateway: optional(record('gateway', { serverId: id<ServerId>(), epoch: count })),
})
/** Ends the orders that were placed under this epoch or an older one, and no other. Repeated, it has no effect. */
export const endSession = variant('end_session', 106, {
  marketId: id(),
  subject: id<SubjectId>(),
  session: count,
  epoch: count,
})

/** `left`: lots that rest now, under this id; 0: nothing does. */
export const orderTaken = accepted('order', 96, { orderId: count, left: count })
/** The number was used before, and nothing was done. What rests of its order now; the account has what became of it. */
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

declare module '../../domain.ts' {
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
