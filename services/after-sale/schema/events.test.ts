/** Facts and bytes of events. */
import { expect, test } from 'vitest'
import { decodeFacts, encodeFacts, fullType, type Order, shortType, UnreadableEvent } from './events.ts'

const order: Order = {
  auctionId: 'lot',
  sellerId: 'seller',
  buyerId: 'buyer',
  currency: 'JPY',
  hammer: Number.MAX_SAFE_INTEGER - 3,
  premium: 1,
  tax: 0,
  fee: 2,
  total: Number.MAX_SAFE_INTEGER,
  quantity: 1,
  soldAtMs: 1_800_000_000_000,
}

test('SCHEMA3 money comes back exactly, and an event has the facts of its fields alone', () => {
  const bytes = encodeFacts('PaymentTaken', { order, paymentId: 'p', reason: 'none' })
  expect(decodeFacts('PaymentTaken', bytes)).toEqual({ order, paymentId: 'p' })
  expect(fullType('PaymentTaken')).toBe('martillo.aftersale.v1.PaymentTaken')
  expect(shortType('martillo.aftersale.v2.PaymentTaken')).toBeUndefined()
})

test('SCHEMA3 fields of a newer minor version are passed over', () => {
  const newer = Buffer.concat([
    encodeFacts('PaymentRefused', { reason: 'no' }),
    Buffer.from([0x7a, 2, 104, 105]),
  ])
  expect(decodeFacts('PaymentRefused', newer)).toEqual({ reason: 'no' })
})

test('SCHEMA3 what cannot be read whole is refused', () => {
  const bytes = encodeFacts('OrderCreated', { order })
  expect(() => decodeFacts('OrderCreated', bytes.subarray(0, -3))).toThrow(UnreadableEvent)
  expect(() => decodeFacts('OrderCreated', new Uint8Array())).toThrow('OrderCreated without its order')
  expect(() =>
    decodeFacts('OrderCreated', encodeFacts('OrderCreated', { order: { ...order, total: 2 ** 60 } })),
  ).toThrow('total is beyond 2^53')
  expect(() => decodeFacts('PaymentRefused', encodeFacts('PaymentRefused', { reason: 'a\0b' }))).toThrow(
    'zero character',
  )
  expect(() => encodeFacts('OrderCreated', {})).toThrow('OrderCreated needs its order')
})

test('SCHEMA3 a message that is split over two records is merged, and an unknown group is skipped', () => {
  const first = encodeFacts('OrderCreated', { order: { ...order, buyerId: '', tax: 7 } })
  const second = encodeFacts('OrderCreated', { order: { ...order, sellerId: '' } })
  // Field 15: start of a group, one varint, end of the group.
  const group = Buffer.from([0x7b, 0x08, 1, 0x7c])
  const merged = { order: { ...order, tax: 7 } }
  expect(decodeFacts('OrderCreated', Buffer.concat([first, second]))).toEqual(merged)
  expect(decodeFacts('OrderCreated', Buffer.concat([first, group, second]))).toEqual(merged)
})

test('SCHEMA3 text comes back unchanged, and invalid UTF-8 is refused', () => {
  const reason = '\ufeffñ\uffff'
  const bytes = Buffer.from(encodeFacts('PaymentRefused', { reason }))
  expect(decodeFacts('PaymentRefused', bytes)).toEqual({ reason })
  expect(() => decodeFacts('PaymentRefused', bytes.fill(0xff, bytes.length - 1))).toThrow(UnreadableEvent)
})
