import { expect, test } from 'vitest'
import type { Heard } from '../kit/tables.ts'
import type { Facts } from '../schema/events.ts'
import { describeOrder } from './report.ts'

const order = { buyerId: 'ann', quantity: 20, total: 130_00 }

/** The events happen at 10, 20, 30 ms and so on. */
function report(types: readonly string[], fromMs: number, toMs: number, facts: object = { order }) {
  const path = types.map((type, at): Heard => ['sales', at, type, 10 * (at + 1)])
  return describeOrder({ orderId: 'one', facts: facts as Facts, path }, { fromMs, toMs })
}

test('an order is in each period in which it had a step, as it was at the end of that period', () => {
  const path = ['SaleMade', 'PaymentTaken', 'OrderPrepared', 'OrderDelivered']
  expect(report(path, 0, 10)).toBeUndefined()
  expect(report(path, 0, 30)).toEqual(report(path.slice(0, 2), 0, 30))
  expect(report(path, 0, 30)).toMatchObject({ status: 'paid', packedAt: undefined })
  expect(report(path, 30, 50)).toMatchObject({
    status: 'delivered',
    time: 10,
    paidAt: 20,
    packedAt: 30,
    deliveredAt: 40,
  })
  expect(report(path, 50, 60)).toBeUndefined()
})

test('a refund is the last step, even if it overtook the return', () => {
  const path = [
    'SaleMade',
    'PaymentTaken',
    'OrderPrepared',
    'DeliveryFailed',
    'PaymentRefunded',
    'OrderUnprepared',
  ]
  expect(report(path, 0, 99)).toMatchObject({
    status: 'refunded',
    failedAt: 40,
    refundedAt: 50,
    returnedAt: 60,
  })
})

test('a collection counts until it is undone', () => {
  const path = ['SaleMade', 'PaymentTaken', 'LotCollected', 'CollectionUndone']
  expect(report(path, 0, 35)).toMatchObject({ status: 'collected', collectedAt: 30 })
  expect(report(path, 0, 45)).toMatchObject({ status: 'paid', collectedAt: undefined })
})

test('a later correction or merge does not change an earlier period', () => {
  const path = ['SaleMade', 'SaleReplaced']
  const corrected = { buyerId: 'ann-lee', quantity: 19, total: 117_00 }
  const facts = { order: corrected, replaced: [{ untilMs: 20, order }] }
  expect(report(path, 0, 20, facts)).toMatchObject({ buyer: 'ann', quantity: 20, total: 130_00 })
  expect(report(path, 20, 30, facts)).toMatchObject({ buyer: 'ann-lee', quantity: 19, total: 117_00 })
})

test('an order that ended with nothing to give back is not called refunded', () => {
  const path = ['SaleMade', 'PaymentDeferred', 'PreparationFailed', 'PaymentRefunded']
  expect(report(path, 0, 99, { order, settledOn: 'invoice' })).toMatchObject({
    status: 'failed',
    refundedAt: undefined,
    settledAt: 40,
  })
})
