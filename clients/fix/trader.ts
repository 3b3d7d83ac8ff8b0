/**
 * Dispatches a session's application messages: orders, status requests and market data requests.
 *
 * The gateway makes no trading decisions. The exchange does, based on the token that the trader logged on
 * with.
 * Source: docs/guides/fix.md, "Messages".
 */
import type { Account } from './account.ts'
import { MarketData, type MarketDataParts } from './market-data.ts'
import type { Field, FixMessage } from './message.ts'
import type { OrderFacts } from './order-facts.ts'
import { OrderQueue, type OrderQueueParts } from './order-queue.ts'
import { orderReject } from './reports.ts'
import { readSide } from './requests.ts'
import { ordRejReason, tag, type } from './tags.ts'

export type TraderParts = OrderQueueParts & MarketDataParts & { readonly account: Account }

const orderTypes: readonly string[] = [
  type.newOrder,
  type.cancelRequest,
  type.replaceRequest,
  type.massCancelRequest,
]

export class Trader {
  readonly #parts: TraderParts
  readonly orders: OrderQueue
  readonly #marketData: MarketData

  constructor(parts: TraderParts) {
    this.#parts = parts
    this.orders = new OrderQueue(parts)
    this.#marketData = new MarketData(parts)
  }

  /** Handles a message. Returns false if its type is not supported. */
  take(message: FixMessage, number: number): boolean {
    if (orderTypes.includes(message.type)) this.orders.add(message, number)
    else if (message.type === type.statusRequest) this.#showOrder(message)
    else if (message.type === type.massStatusRequest) this.#showOrders(message)
    else if (message.type === type.marketDataRequest)
      this.#marketData.ask(message).catch((error: unknown) => this.#parts.onFault(error))
    else return false
    return true
  }

  end(): void {
    this.orders.end()
    this.#marketData.end()
  }

  #showOrder(message: FixMessage): void {
    const { account, nowMs, send, store } = this.#parts
    const name = message.get(tag.clOrdId) ?? 'NONE'
    const order = account.reports.find(store.log.orderOf(name) ?? 0)
    if (order !== undefined) send(...account.reports.status(order, nowMs(), '0'))
    else send(...this.#nothing(message, name))
  }

  #showOrders(message: FixMessage): void {
    const { account, books, marketId, nowMs, send } = this.#parts
    const symbol = message.get(tag.symbol)
    const isMeant = ({ bookId, side }: OrderFacts): boolean =>
      (symbol === undefined || bookId === books.get(`${marketId}:${symbol}`)?.id) &&
      (message.get(tag.side) === undefined || side === readSide(message))
    const orders = account.reports.orders.filter(isMeant)
    const id = [tag.massStatusReqId, message.get(tag.massStatusReqId) ?? 'NONE'] as const
    for (const [at, order] of orders.entries())
      send(
        ...account.reports.status(order, nowMs(), '0'),
        id,
        [tag.totNumReports, orders.length],
        [tag.lastRptRequested, at === orders.length - 1 ? 'Y' : 'N'],
      )
    if (orders.length === 0) send(...this.#nothing(message, 'NONE'), id, [tag.totNumReports, 0])
  }

  #nothing(message: FixMessage, id: string): readonly Field[] {
    const { marketId, nowMs } = this.#parts
    const bookId = `${marketId}:${message.get(tag.symbol) ?? 'NONE'}`
    const side = message.get(tag.side) ?? '7'
    return orderReject(
      { id, bookId, side, reason: ordRejReason.unknownOrder, text: 'No open order matches the request' },
      '0',
      nowMs(),
      true,
    )
  }
}
