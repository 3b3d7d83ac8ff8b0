/**
 * An order to buy or to sell, and the account that it belongs to.
 *
 * An order's ordinal is its time priority. An order that loses priority is replaced by a new object with a
 * higher ordinal, so queues can be rebuilt from rows in any order.
 *
 * Invariant: among orders at one price, the lower ordinal trades first. An account's held funds are the sum
 * of its orders' holds.
 * Source: docs/internals/spec.md BOOK1, BOOK3, BOOK5, FUNDS1.
 */

import { added, count, flag, id, list, mark, type Plain, record, word } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { ByNumber } from './by-number.ts'
import { type BookTerms, type Force, forceCodes, type SelfTrade, selfTradeCodes } from './commands.ts'
import type { Ladder, Level, Queued } from './ladder.ts'
import { partOf } from './ppm.ts'

export const accountKind = 98
export const orderKind = 100

/** The letter of a key says how many digits follow, so that rows sort by ordinal: a7, b12, c100. */
const lengths = '_abcdefghijklmnop'

export function keyOf(ordinal: number): string {
  const digits = String(ordinal)
  return (lengths[digits.length] as string) + digits
}

/** An account's balance in one asset. */
export interface Balance {
  /** The asset's index in the market. */
  readonly asset: number
  readonly available: number
  /** The amount reserved for resting orders. */
  readonly held: number
}

/** Creates an empty array of doubles, so that V8 stores large numbers inline and does not box them. */
function emptyFunds(): number[] {
  const funds = [0.5]
  funds.length = 0
  return funds
}

/** key: its ordinal */
export const accountRow = record('account', {
  market: count,
  id: id<SubjectId>(),
  group: count,
  isSuspended: flag,
  seq: count,
  /** The last order number used in each session. */
  numbers: list(count),
  /** Asset, available, held; asset, available, held … */
  balances: list(count),
})

export class Account extends Stored {
  readonly ordinal: number
  readonly market: number
  readonly id: SubjectId
  /** Accounts with the same number do not trade with each other; 0: none. */
  group = 0
  isSuspended = false
  /** The sequence number of its last event. */
  seq = 0
  /**
   * Flat triples of asset, available and held, as in the stored row. One array keeps an order's lookups close
   * together in memory.
   */
  readonly funds: number[] = emptyFunds()
  orderCount = 0
  /** The orders of session 0, the only one that most traders use. A separate field saves one lookup. */
  private readonly mainOrders = new ByNumber<Order>()
  private readonly otherOrders: ByNumber<Order>[] = []

  constructor(ordinal: number, market: number, subject: SubjectId) {
    super()
    this.ordinal = ordinal
    this.market = market
    this.id = subject
  }

  /** Adds to the balance of an asset. A missing balance is created, which also changes the row. */
  move(asset: number, available: number, held: number): void {
    const { funds } = this
    const at = this.placeOf(asset)
    if (at === funds.length) funds.push(asset, 0, 0)
    funds[at + 1] = (funds[at + 1] as number) + available
    funds[at + 2] = (funds[at + 2] as number) + held
  }

  /** What can be spent or withdrawn. */
  availableOf(asset: number): number {
    const at = this.placeOf(asset)
    return at === this.funds.length ? 0 : (this.funds[at + 1] as number)
  }

  /** Marks an order number as used in its session. */
  useNumber(session: number, number: number): void {
    while (this.otherOrders.length < session) this.otherOrders.push(new ByNumber())
    ;(this.ordersOf(session) as ByNumber<Order>).last = number
  }

  /** A session's resting orders and last number, or `undefined` if the session was never used. */
  ordersOf(session: number): ByNumber<Order> | undefined {
    return session === 0 ? this.mainOrders : this.otherOrders[session - 1]
  }

  /** By session. */
  allOrders(): readonly ByNumber<Order>[] {
    const { mainOrders, otherOrders } = this
    return mainOrders.last === 0 && otherOrders.length === 0 ? [] : [mainOrders, ...otherOrders]
  }

  get balances(): readonly Balance[] {
    const { funds } = this
    const balances: Balance[] = []
    for (let at = 0; at < funds.length; at += 3) {
      const [asset, available, held] = funds.slice(at, at + 3) as [number, number, number]
      balances.push({ asset, available, held })
    }
    return balances
  }

  /** The highest number that was used in each session. */
  get numbers(): readonly number[] {
    return this.allOrders().map(({ last }) => last)
  }

  /** The orders that match `isMeant`, oldest first. */
  sortedOrders(isMeant: (order: Order) => boolean = () => true): Order[] {
    const meant: Order[] = []
    for (const orders of this.allOrders())
      for (const order of orders.items()) if (isMeant(order)) meant.push(order)
    return meant.sort((x, y) => x.ordinal - y.ordinal)
  }

  private placeOf(asset: number): number {
    const { funds } = this
    let at = 0
    while (at < funds.length && funds[at] !== asset) at += 3
    return at
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
  }

  rowKind(): number {
    return accountKind
  }

  rowKey(): string {
    return keyOf(this.ordinal)
  }

  rowValue(): readonly Plain[] {
    return [this.market, this.id, this.group, this.isSuspended, this.seq, this.numbers, [...this.funds]]
  }
}

/** The part of a book (book.ts) that an order uses. */
interface Home extends Stored {
  readonly ordinal: number
  readonly id: string
  readonly terms: BookTerms
  /** The indexes of the book's assets in the market. */
  readonly base: number
  readonly quote: number
  /** The higher of the maker and taker fees. */
  readonly feePpmMax: number
  readonly market: { readonly fees: Account }
  /** The sequence number of its last event. */
  seq: number
  /** The ladder that holds this order: its side of the book, or the waiting stop orders. */
  ladderOf(order: Order): Ladder<Order>
}

/** The fields of an order that the trader chooses. */
export interface OrderTerms {
  readonly session: number
  readonly number: number
  readonly isBuy: boolean
  /** The limit price, in minor units of the quote asset per lot. */
  readonly price: number
  /** The total quantity in lots. */
  readonly quantity: number
  readonly rules: OrderRules
}

/** An order's optional rules. Most orders share one of the `commonRules` objects. */
export interface OrderRules {
  readonly force: Force
  readonly selfTrade: SelfTrade
  /** With `gtd`: when it ends (epoch ms); 0 otherwise. */
  readonly untilMs: number
  /** The order waits for a trade at or beyond this price. 0 if it is not a stop order. */
  readonly stopPrice: number
  /** The session epoch with which the order ends; 0 if it is not tied to a connection. */
  readonly epoch: number
  /** The order, or its replacement, is rejected if it would trade immediately. */
  readonly isPostOnly: boolean
}

const rulesOf = (force: Force): OrderRules => ({
  force,
  selfTrade: 'cancel_newest',
  untilMs: 0,
  stopPrice: 0,
  epoch: 0,
  isPostOnly: false,
})
/** Shared rules for orders that set nothing but their time in force. */
export const commonRules = {
  gtc: rulesOf('gtc'),
  day: rulesOf('day'),
  gtd: rulesOf('gtd'),
  ioc: rulesOf('ioc'),
  fok: rulesOf('fok'),
} as const

/** key: the order's ordinal. Rarely used fields come last. */
export const orderRow = record('order', {
  book: count,
  account: count,
  session: count,
  number: count,
  isBuy: flag,
  price: count,
  quantity: count,
  left: count,
  feeRest: added(count),
  force: added(word<Force>(forceCodes)),
  selfTrade: added(word<SelfTrade>(selfTradeCodes)),
  untilMs: added(count),
  stopPrice: added(count),
  epoch: added(count),
  isPostOnly: added(mark),
})

export class Order extends Stored implements Queued<Order> {
  readonly ordinal: number
  readonly book: Home
  readonly account: Account
  readonly session: number
  readonly number: number
  readonly isBuy: boolean
  readonly price: number
  quantity: number
  left: number
  readonly rules: OrderRules
  /** The funds reserved for the order, in minor units: the quote asset to buy, the base asset to sell. */
  held = 0
  /** The fee remainder carried between fills, in millionths of a minor unit. */
  feeRest = 0

  level: Level<Order> | undefined = undefined
  before: Order | undefined = undefined
  after: Order | undefined = undefined
  dueIndex = -1

  constructor(ordinal: number, book: Home, account: Account, terms: OrderTerms) {
    super()
    this.ordinal = ordinal
    this.book = book
    this.account = account
    this.session = terms.session
    this.number = terms.number
    this.isBuy = terms.isBuy
    this.price = terms.price
    this.quantity = terms.quantity
    this.left = terms.quantity
    this.rules = terms.rules
  }

  /** The funds that cover the unfilled quantity in the worst case, at the limit price and the highest fee. */
  get need(): number {
    const { book, left, price } = this
    if (!this.isBuy) return left * book.terms.lotUnits
    const cost = price * left
    return book.feePpmMax === 0 ? cost : cost + partOf(cost, book.feePpmMax, this.feeRest)
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
  }

  rowKind(): number {
    return orderKind
  }

  rowKey(): string {
    return keyOf(this.ordinal)
  }

  /** Must match `orderRow`. It is encoded by hand because every resting order is hashed. */
  rowValue(): readonly Plain[] {
    const { book, account, session, number, isBuy, price, quantity, left } = this
    const value = [book.ordinal, account.ordinal, session, number, isBuy, price, quantity, left]
    const { feeRest, rules } = this
    if (rules === commonRules.gtc && feeRest === 0) return value
    const { epoch, isPostOnly, stopPrice, untilMs } = rules
    const force = forceCodes[rules.force]
    const selfTrade = selfTradeCodes[rules.selfTrade]
    if (isPostOnly || feeRest + force + selfTrade + untilMs + stopPrice + epoch > 0)
      value.push(feeRest, force, selfTrade, untilMs, stopPrice, epoch)
    if (isPostOnly) value.push(true)
    return value
  }
}
