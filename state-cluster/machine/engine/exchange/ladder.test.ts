import { describe, expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Book } from './book.ts'
import { Ladder } from './ladder.ts'
import { Market } from './market.ts'
import { Account, commonRules, Order } from './order.ts'

const parts = {
  makerPpm: 0,
  takerPpm: 0,
  staticBandPpm: 0,
  dynamicBandPpm: 0,
  volatilityMs: 0,
  protectionPpm: 0,
}
const asked = { base: 'GOLD', quote: 'USD', tick: 1, lotUnits: 1, ...parts }
const book = new Book(1, new Market(2, 'm', 'house' as SubjectId), 'm:gold', asked)
const account = new Account(3, 1, 'ann' as SubjectId)
const plainTerms = { session: 0, number: 1, isBuy: true, rules: commonRules.gtc }

const orderAt = (id: number, price: number): Order =>
  new Order(id, book, account, { ...plainTerms, price, quantity: 1 + (id % 7) })

describe('BOOK2: a side of a book', () => {
  it('has no levels after a price once all orders are gone', () => {
    const ladder = new Ladder<Order>('highest')
    expect([...ladder.levels(100)]).toEqual([])
    const order = orderAt(1, 100)
    ladder.add(order, 100)
    ladder.remove(order)
    expect([...ladder.levels(100)]).toEqual([])
  })

  it.each(['highest', 'lowest'] as const)(
    'thousands of levels stay in order while they come and go, the %s first',
    (best) => {
      const random = new Random(7)
      const ladder = new Ladder<Order>(best)
      const orders: Order[] = []
      const sign = best === 'highest' ? -1 : 1
      for (let id = 1; id <= 12_000; id++) {
        // More come than go, until half way.
        if (orders.length > 0 && random.below(10) < (id < 6_000 ? 2 : 7)) {
          const at = random.below(orders.length)
          ladder.remove(orders[at] as Order)
          orders.splice(at, 1)
        } else {
          const order = orderAt(id, 1 + random.below(4_000))
          ladder.add(order, order.price)
          orders.push(order)
        }
        if (id % 1_500 !== 0) continue
        expect(ladder.best).toBe(ladder.levels().next().value)
        const queued = [...ladder.levels()].flatMap((level) => {
          const queue: Order[] = []
          for (let one = level.first; one !== undefined; one = one.after) queue.push(one)
          expect(level.count).toBe(queue.length)
          expect(level.quantity).toBe(queue.reduce((sum, { left }) => sum + left, 0))
          return queue
        })
        expect(ladder.count).toBe(orders.length)
        const sorted = orders.toSorted((x, y) => sign * (x.price - y.price) || x.ordinal - y.ordinal)
        expect(queued.map((one) => one.ordinal)).toEqual(sorted.map((one) => one.ordinal))
      }
      expect(orders.length).toBeLessThan(3_000)
      while (orders.length > 0) ladder.remove(orders.pop() as Order)
      expect(ladder.best).toBeUndefined()
    },
  )
})
