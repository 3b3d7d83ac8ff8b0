/**
 * Rebuilds the exchange from saved rows, which arrive in any order.
 *
 * An order's ordinal is its time priority, so sorting by ordinal restores every queue exactly.
 *
 * Source: docs/internals/spec.md HASH1, BOOK9.
 */
import { corrupt } from '../../../../lib/wire/codec.ts'
import type { Row } from '../../core/changes.ts'
import type { DomainState, RowLoader } from '../../core/domain.ts'
import { Book, bookKind, bookRow } from './book.ts'
import { cancellationKind } from './cancellation-memory.ts'
import { exchangeKind } from './exchange.ts'
import { Market, marketKind, marketRow } from './market.ts'
import {
  Account,
  accountKind,
  accountRow,
  commonRules,
  Order,
  type OrderRules,
  orderKind,
  orderRow,
} from './order.ts'
import { hasMore } from './phases.ts'
import { Session, sessionKind, sessionRow } from './session.ts'

const rulesOf = (row: Partial<OrderRules>): OrderRules => {
  const { epoch = 0, force = 'gtc', isPostOnly = false, selfTrade = 'cancel_newest' } = row
  const { stopPrice = 0, untilMs = 0 } = row
  return { force, selfTrade, untilMs, stopPrice, epoch, isPostOnly }
}

const ordinalOf = ({ key }: Row): number => Number(key.slice(1))

export class ExchangeLoader implements RowLoader {
  private readonly state: DomainState
  private readonly markets = new Map<number, Market>()
  private readonly accounts = new Map<number, Account>()
  private readonly books = new Map<number, Book>()
  private readonly orders: Order[] = []
  private isSorted = true

  constructor(state: DomainState) {
    this.state = state
  }

  load(row: Row): boolean {
    const { changes, exchange } = this.state
    const { kind, value } = row
    const ordinal = ordinalOf(row)
    if (kind === exchangeKind) {
      exchange.counter.load(value)
      changes.load(exchange.counter)
      return true
    }
    if (kind === marketKind) this.loadMarket(ordinal, value)
    else if (kind === accountKind) return this.loadAccount(ordinal, value)
    else if (kind === bookKind) return this.loadBook(ordinal, value)
    else if (kind === orderKind) return this.loadOrder(ordinal, value)
    else if (kind === sessionKind) return this.loadSession(row)
    else if (kind === cancellationKind) exchange.cancellations.load(row)
    else corrupt(`rows: kind ${kind} is none of the exchange`)
    return true
  }

  *finish(): Iterable<void> {
    const { changes, exchange } = this.state
    for (const book of [...this.books.values()].sort((x, y) => x.ordinal - y.ordinal)) {
      exchange.books.set(book.id, book)
      yield
    }
    if (!this.isSorted) this.orders.sort((x, y) => x.ordinal - y.ordinal)
    for (const order of this.orders) {
      const book = order.book as Book
      book.ladderOf(order).add(order, order.rules.stopPrice === 0 ? order.price : order.rules.stopPrice)
      exchange.keep(order)
      order.held = order.need
      changes.load(order)
      yield
    }
    for (const book of this.books.values()) if (hasMore(book)) exchange.busy.add(book)
  }

  private loadMarket(ordinal: number, value: readonly unknown[]): void {
    const { assets, feesTo, id, totals } = marketRow.decode(value)
    const market = new Market(ordinal, id, feesTo)
    market.assets.push(...assets)
    market.totals.push(...totals)
    this.markets.set(ordinal, market)
    this.state.exchange.markets.set(id, market)
    this.state.changes.load(market)
  }

  private loadAccount(ordinal: number, value: readonly unknown[]): boolean {
    const { balances, group, id, isSuspended, market: of, numbers, seq } = accountRow.decode(value)
    const market = this.markets.get(of)
    if (market === undefined) return false
    const account = new Account(ordinal, of, id)
    Object.assign(account, { group, isSuspended, seq })
    for (const [session, number] of numbers.entries()) account.useNumber(session, number)
    for (let at = 0; at + 2 < balances.length; at += 3)
      account.move(balances[at] as number, balances[at + 1] as number, balances[at + 2] as number)
    this.accounts.set(ordinal, account)
    this.state.exchange.addAccount(market, account)
    this.state.changes.load(account)
    return true
  }

  private loadBook(ordinal: number, value: readonly unknown[]): boolean {
    const { id, market: of, terms, ...rest } = bookRow.decode(value)
    const market = this.markets.get(of)
    if (market === undefined) return false
    const book = Object.assign(new Book(ordinal, market, id, terms), rest)
    this.books.set(ordinal, book)
    this.state.changes.load(book)
    return true
  }

  private loadSession({ key, value }: Row): boolean {
    const [account, number] = key.slice(1).split('.').map(Number) as [number, number]
    const of = this.accounts.get(account)
    if (of === undefined) return false
    const session = Object.assign(new Session(of, number), sessionRow.decode(value))
    this.state.exchange.sessions.add(session)
    this.state.exchange.sessions.move(session, '')
    this.state.changes.load(session)
    return true
  }

  private loadOrder(ordinal: number, value: readonly unknown[]): boolean {
    const { account: ofAccount, book: ofBook, feeRest = 0, left, ...row } = orderRow.decode(value)
    const account = this.accounts.get(ofAccount)
    const book = this.books.get(ofBook)
    if (account === undefined || book === undefined) return false
    const { isBuy, number, price, quantity, session } = row
    const rules = row.force === undefined ? commonRules.gtc : rulesOf(row)
    const order = new Order(ordinal, book, account, { session, number, isBuy, price, quantity, rules })
    order.left = left
    order.feeRest = feeRest
    this.isSorted &&= ordinal > (this.orders.at(-1)?.ordinal ?? 0)
    this.orders.push(order)
    return true
  }
}
