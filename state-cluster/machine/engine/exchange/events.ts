/**
 * The events of the exchange, with stable codes.
 *
 *   book/ID           public: added and removed orders, and trades, identified by order id
 *   account/SUBJECT   private: one trader's orders, by its own numbers, and its funds
 *   transfer/ID       for deduplication: records that a transfer was made
 *
 * Invariant: `seq` is 1, 2, 3 … without a gap, in each book and in each account of a market. Public events
 * name no trader.
 * Source: docs/internals/spec.md TRADER1, TRADER2.
 */

import {
  count,
  flag,
  id,
  text,
  type Variant,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { phaseWord } from './commands.ts'
import type { EndReason } from './matching.ts'

/** Adds the stream's key to an event's type. The encoded tuple omits it. */
type Keyed<V, Key extends string, Id = string> = Variant<VariantOf<V> & { readonly [Name in Key]: Id }>
const ofBook = <V>(one: V): Keyed<V, 'bookId'> => one as unknown as Keyed<V, 'bookId'>
const ofTrader = <V>(one: V): Keyed<V, 'bidderId', SubjectId> =>
  one as unknown as Keyed<V, 'bidderId', SubjectId>

const place = { seq: count, atMs: count }

const orderAdded = ofBook(
  variant('order_added', 96, { ...place, orderId: count, isBuy: flag, price: count, quantity: count }),
)
/** `orderId` is the resting order, and `isBuy` is the side of the incoming order. */
const tradeMade = ofBook(
  variant('trade_made', 97, { ...place, orderId: count, price: count, quantity: count, isBuy: flag }),
)
const orderRemoved = ofBook(variant('order_removed', 98, { ...place, orderId: count }))
/** The order now has `left` lots and keeps its time priority. */
const orderReduced = ofBook(variant('order_reduced', 99, { ...place, orderId: count, left: count }))
const phaseChanged = ofBook(variant('phase_changed', 100, { ...place, phase: phaseWord, price: count }))

const own = { ...place, bookId: id(), session: count, number: count }

const orderAccepted = ofTrader(
  variant('order_accepted', 101, { ...own, orderId: count, isBuy: flag, price: count, quantity: count }),
)
const orderFilled = ofTrader(
  variant('order_filled', 102, {
    ...own,
    price: count,
    quantity: count,
    left: count,
    fee: count,
    isMaker: flag,
  }),
)
export const endReason = word<EndReason>({
  cancelled: 1,
  expired: 2,
  day_over: 3,
  not_filled: 4,
  self_trade: 5,
  disconnected: 6,
  suspended: 7,
})
const orderEnded = ofTrader(variant('order_ended', 103, { ...own, reason: endReason, left: count }))
/**
 * `replacement` is the number of the replace request, or 0 after a self-trade decrement or a stop trigger.
 */
const orderChanged = ofTrader(
  variant('order_changed', 104, { ...own, orderId: count, price: count, left: count, replacement: count }),
)
const orderRefused = ofTrader(variant('order_refused', 105, { ...own, code: text(64) }))
const fundsMoved = ofTrader(
  variant('funds_moved', 106, { ...place, marketId: id(), asset: text(16), amount: count, isDeposit: flag }),
)

const transferMade = variant('transfer_made', 107, {
  atMs: count,
  marketId: id(),
  subject: id<SubjectId>(),
  asset: text(16),
  amount: count,
  isDeposit: flag,
}) as unknown as Variant<{
  readonly type: 'transfer_made'
  readonly transferId: string
  readonly atMs: number
  readonly marketId: string
  readonly subject: SubjectId
  readonly asset: string
  readonly amount: number
  readonly isDeposit: boolean
}>

export const bookEvents = [orderAdded, tradeMade, orderRemoved, orderReduced, phaseChanged]
export const traderEvents = [orderAccepted, orderFilled, orderEnded, orderChanged, orderRefused, fundsMoved]
export const transferEvents = [transferMade]

declare module '../../core/domain.ts' {
  interface ExchangeEventTypes {
    readonly order_added: VariantOf<typeof orderAdded>
    readonly trade_made: VariantOf<typeof tradeMade>
    readonly order_removed: VariantOf<typeof orderRemoved>
    readonly order_reduced: VariantOf<typeof orderReduced>
    readonly phase_changed: VariantOf<typeof phaseChanged>
    readonly order_accepted: VariantOf<typeof orderAccepted>
    readonly order_filled: VariantOf<typeof orderFilled>
    readonly order_ended: VariantOf<typeof orderEnded>
    readonly order_changed: VariantOf<typeof orderChanged>
    readonly order_refused: VariantOf<typeof orderRefused>
    readonly funds_moved: VariantOf<typeof fundsMoved>
    readonly transfer_made: VariantOf<typeof transferMade>
  }
}
