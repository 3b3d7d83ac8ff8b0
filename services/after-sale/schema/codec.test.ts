/** The codec against the Protobuf library. */
import { create, toBinary } from '@bufbuild/protobuf'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Codec } from './codec.ts'
import { decodeBatch, type Envelope, encodeBatch, UnreadableEvent } from './events.ts'
import { EventBatchSchema } from './martillo/aftersale/v1/events_pb.ts'

const text = fc.oneof(fc.string({ maxLength: 200, size: 'max' }), fc.string({ unit: 'grapheme' }))
const data = fc.oneof(fc.nat(300), fc.nat(70_000)).map((length) => Buffer.alloc(length, 'abc'))
const event = fc.record({
  source: text,
  subject: text,
  type: text,
  number: fc.nat(),
  atMs: fc.maxSafeNat(),
  data,
})
const sound: Envelope = {
  source: 'orders',
  subject: 'a',
  number: 1,
  type: 'v1.A',
  atMs: 1,
  data: Buffer.from('x'),
}

test('SCHEMA3 the codec writes the same bytes as the library, and reads them back', async () => {
  const codec = new Codec(EventBatchSchema)
  const comparable = (one: { data: Buffer }) => ({ ...one, data: one.data.toString() })
  await fc.assert(
    fc.property(fc.array(event), (events) => {
      const wide = events.map((one) => ({ ...one, number: BigInt(one.number), atMs: BigInt(one.atMs) }))
      const bytes = toBinary(EventBatchSchema, create(EventBatchSchema, { events: wide }))
      expect(codec.encode({ events }).equals(bytes)).toBe(true)
      expect((codec.decode(bytes)['events'] as typeof events).map(comparable)).toEqual(events.map(comparable))
    }),
  )
})

test('SCHEMA3 a batch that is cut short, or has invalid attributes, is refused', () => {
  const bytes = encodeBatch([sound])
  expect(decodeBatch(bytes)).toEqual([sound])
  for (let length = 1; length < bytes.length; length++)
    expect(() => decodeBatch(bytes.subarray(0, length))).toThrow(UnreadableEvent)
  const faults: Partial<Envelope>[] = [
    { source: 'sales' },
    { type: 'SaleMade' },
    { subject: '' },
    { subject: 'a\0' },
    { number: 2 ** 31 },
    { data: Buffer.alloc(70_000) },
  ]
  for (const fault of faults)
    expect(() => decodeBatch(encodeBatch([{ ...sound, ...fault }]))).toThrow(UnreadableEvent)
})
