/**
 * Replays recorded order flow through the order book alone, and reports what happens.
 *
 * All buyers share one account and all sellers another, so there are no self-trades. order-flow.ts parses the
 * files, and the header of matching.ts describes the report.
 */

import type { Flow, FlowMessage } from '../../clients/cli/replay/order-flow.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { Book } from '../../state-cluster/machine/engine/exchange/book.ts'
import { Market } from '../../state-cluster/machine/engine/exchange/market.ts'
import { type Clearing, end, enter } from '../../state-cluster/machine/engine/exchange/matching.ts'
import { Account, commonRules, Order } from '../../state-cluster/machine/engine/exchange/order.ts'

/** A book that accepts every integer price, without fees or price bands. */
export const plainBook = {
  base: 'GOLD',
  quote: 'USD',
  tick: 1,
  lotUnits: 1,
  makerPpm: 0,
  takerPpm: 0,
  staticBandPpm: 0,
  dynamicBandPpm: 0,
  volatilityMs: 0,
  protectionPpm: 0,
}

export const sideOf = (isBuy: boolean): number => (isBuy ? 0 : 1)

/** Reports trades as they happen, and the cancelled remainder of an immediate-or-cancel order. */
class Reporter implements Clearing {
  readonly atMs = 0
  readonly meetingsMax = Number.MAX_SAFE_INTEGER
  meetingsLeft = Number.MAX_SAFE_INTEGER
  readonly hasExpired = false
  seq = 0
  isSilent = false
  private readonly report: (line: string) => void

  constructor(report: (line: string) => void) {
    this.report = report
  }

  searched(): void {}

  trade(taker: Order, maker: Order, price: number, quantity: number): void {
    this.report(`1,${this.seq},${price},${quantity},${maker.number},${taker.number}`)
  }

  end({ isBuy, number, price }: Order): void {
    if (!this.isSilent) this.report(`2,${this.seq},${sideOf(isBuy)},${number},${price}`)
  }

  rest(): void {}
  reduce(): void {}
  phase(): void {}
  renew(order: Order): Order {
    return order
  }
}

export function throughBook(flow: Flow, report: (line: string) => void): void {
  const book = new Book(1, new Market(2, 'm', 'house' as SubjectId), 'm:gold', plainBook)
  book.phase = 'continuous'
  const buyers = new Account(3, 1, 'ann' as SubjectId)
  const sellers = new Account(4, 1, 'bob' as SubjectId)
  const orders = new Map<number, Order>()
  const reporter = new Reporter(report)
  let made = 0
  const take = ({ id, isIoc, price, quantity }: FlowMessage, isBuy: boolean): void => {
    const rules = isIoc ? commonRules.ioc : commonRules.gtc
    const terms = { session: 0, number: id, isBuy, price, quantity, rules }
    const order = new Order(++made, book, isBuy ? buyers : sellers, terms)
    enter(reporter, book, order)
    if (order.left > 0) orders.set(id, order)
  }
  for (let seq = 0; seq < flow.length; seq++) {
    const message = flow.at(seq)
    const { id, isBuy, price, quantity, type } = message
    reporter.seq = seq
    if (type === 'new') {
      report(`0,${seq},${sideOf(isBuy)},${id},${price},${quantity}`)
      take(message, isBuy)
      continue
    }
    const order = orders.get(id)
    orders.delete(id)
    if (order === undefined || order.left === 0) {
      report(`${type === 'cancel' ? 4 : 5},${seq},${id}`)
      continue
    }
    reporter.isSilent = type === 'modify'
    end(reporter, order, 'cancelled')
    reporter.isSilent = false
    if (type === 'cancel') continue
    take(message, order.isBuy)
    report(`3,${seq},${sideOf(order.isBuy)},${id},${price},${quantity}`)
  }
}
