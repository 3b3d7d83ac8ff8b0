/**
 * An order to buy or to sell, and the account that it belongs to.
 *
 * An order's ordinal is its place in time: where it loses its place, another object with a higher one takes over. So queues
 * are put together again from the rows, in whatever order they come. Leaves queues to ladder.ts and money to settlement.ts.
 *
 * Invariant: among orders of one price the lower ordinal trades first. What an account holds is the sum of what its orders
 * hold.
 * Source: docs/reference/spec.md BOOK1, BOOK3, BOOK5, FUNDS1.
 */

import { added, count, flag, id, list, mark, type Plain, record, word } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../changes.ts'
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

/** Money or goods of one kind. */
export interface Balance {
  /** Its place among the assets of the market. */
  readonly asset: number
  readonly available: number
  /** For orders that rest. */
  readonly held: number
}

/** So V8 keeps numbers in it side by side, whatever their size, and not each in an object of its own. */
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
  /** By session. */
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
  /** Of its last event. */
  seq = 0
  /** As in its row: asset, available, held; asset, available, held … An order finds all of it in one place. */
  readonly funds: number[] = emptyFunds()
  orderCount = 0
  /** Of session 0, which most traders use alone: it is a step nearer than the others. */
  private readonly mainOrders = new ByNumber<Order>()
  private readonly otherOrders: ByNumber<Order>[] = []

  constructor(ordinal: number, market: number, subject: SubjectId) {
    super()
    this.ordinal = ordinal
    this.market = market
    this.id = subject
  }

  /** Adds to what it has of an asset. What was never there is made: that changes the row, too. */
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

  /** Uses the number in its session. */
  useNumber(session: number, number: number): void {
    while (this.otherOrders.length < session) this.otherOrders.push(new ByNumber())
    ;(this.ordersOf(session) as ByNumber<Order>).last = number
  }

  /** Those that rest, and the last number; `undefined`: the session was never used. */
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

  /** Those that are meant, in order of time. */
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

/** What an order needs of its book (book.ts). */
interface Home extends Stored {
  readonly ordinal: number
  readonly id: string
  readonly terms: BookTerms
  /** Places of its assets in the market. */
  readonly base: number
  readonly quote: number
  /** The higher one of its fees. */
  readonly feePpmMax: number
  readonly market: { readonly fees: Account }
  /** Of its last event. */
  seq: number
  /** Where the order stands: on its side, or among the stops. */
  ladderOf(order: Order): Ladder<Order>
}

/** What its sender decides of an order. */
export interface OrderTerms {
  readonly session: number
  readonly number: number
  readonly isBuy: boolean
  /** The limit, in minor units of the quote asset a lot. */
  readonly price: number
  /** Lots in all. */
  readonly quantity: number
  readonly rules: OrderRules
}

/** What most orders have in common: they have one object. */
export interface OrderRules {
  readonly force: Force
  readonly selfTrade: SelfTrade
  /** With `gtd`: when it ends (epoch ms); 0 otherwise. */
  readonly untilMs: number
  /** It waits until there is a trade at this price or beyond it; 0: it does not wait. */
  readonly stopPrice: number
  /** It ends with this epoch of its session; 0: it does not. */
  readonly epoch: number
  /** It is refused where it would trade at once, also as a replacement. */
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
/** Of orders that say nothing but for how long they count. */
export const commonRules = {
  gtc: rulesOf('gtc'),
  day: rulesOf('day'),
  gtd: rulesOf('gtd'),
  ioc: rulesOf('ioc'),
  fok: rulesOf('fok'),
} as const

/** key: its ordinal. What most orders do not have comes last. */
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
  /** Minor units of what it pays with. */
  held = 0
  /** Millionths of a unit that its fees have left over. */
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

  /** What it must hold so that all that is left can be paid, with the highest fee, whatever the trades are. */
  get need(): number {
    const { book, left, price } = this
    if (!this.isBuy) return left * book.terms.lotUnits
    const cost = price * left
    return book.feePpmMax === 0 ? cost : cost + partOf(cost, book.feePpmMax, this.feeRest)
  }

  rowKind(): number {
    return orderKind
  }

  rowKey(): string {
    return keyOf(this.ordinal)
  }

  /** As `orderRow` writes it; hashed for every order that rests, so it is spelled out. */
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
