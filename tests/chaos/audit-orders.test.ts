import { expect, it } from 'vitest'
import { audit } from './audit-orders.ts'

const sales = [
  { auctionId: 'clock', owed: 500 },
  { auctionId: 'map', owed: 300 },
]
const orders = [
  { id: 'a', auctionId: 'clock', state: 'delivered' },
  { id: 'b', auctionId: 'map', state: 'cancelled' },
]
const acts = [
  { orderId: 'a', state: 'taking', amount: 500 },
  { orderId: 'a', state: 'delivering', amount: 500 },
  { orderId: 'b', state: 'taking', amount: 300 },
  { orderId: 'b', state: 'refunding', amount: 300 },
]
const money = { taken: 800, refunded: 300, delivered: 500 }

it('AFTER5 books that are right have no fault', () => {
  expect(audit(sales, orders, acts)).toEqual({
    faults: [],
    delivered: 1,
    cancelled: 1,
    missing: 0,
    twice: 0,
    money,
  })
})

it.each([
  ['a sale without an order', orders.slice(0, 1), acts, /^map has no order/, { missing: 1 }],
  [
    'two orders of one sale',
    [...orders, { id: 'c', auctionId: 'map', state: 'cancelled' }],
    acts,
    /^map has 2 orders/,
    { twice: 1 },
  ],
  ['money that was taken twice', orders, [...acts, acts[0]], /^a taking was done 2 times/, { twice: 1 }],
  [
    'a parcel that was sent twice',
    orders,
    [...acts, acts[1]],
    /^a delivering was done 2 times/,
    { twice: 1 },
  ],
  ['money that did not come back', orders, acts.slice(0, 3), /^map: taken 300, refunded 0/, {}],
  ['a lot that was delivered for nothing', orders, acts.slice(1), /^clock: taken 0/, {}],
  [
    'an order that stands still',
    [orders[0], { id: 'b', auctionId: 'map', state: 'paid' }],
    acts,
    /ended nowhere: paid/,
    {},
  ],
  [
    'an order that says what the carrier does not',
    [{ id: 'a', auctionId: 'clock', state: 'cancelled' }, orders[1]],
    acts,
    /the carrier says otherwise/,
    {},
  ],
  [
    'an order of nothing',
    [...orders, { id: 'c', auctionId: 'egg', state: 'cancelled' }],
    acts,
    /^1 orders without a sale/,
    {},
  ],
] as const)('AFTER5 %s is found', (_, foundOrders, foundActs, fault, counts) => {
  const found = audit(sales, foundOrders as typeof orders, foundActs as typeof acts)
  expect(found.faults.find((text) => fault.test(text))).toBeDefined()
  expect(found).toMatchObject(counts)
})
