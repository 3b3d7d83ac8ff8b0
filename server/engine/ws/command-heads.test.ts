import { describe, expect, test } from 'vitest'
import { writeMsgpack } from '../../../protocol/socket/msgpack.ts'
import { commandKinds, countBatched, readCommandHead } from './command-heads.ts'

describe.each([
  { encoding: 'JSON', isBinary: false, encode: (frame: unknown) => Buffer.from(JSON.stringify(frame)) },
  { encoding: 'msgpack', isBinary: true, encode: writeMsgpack },
])('LOAD1 in $encoding', ({ encode, isBinary }) => {
  const read = (frame: unknown) => readCommandHead(encode(frame), isBinary)

  test('every command is recognised from its beginning, without the rest', () => {
    for (const [type, kind] of commandKinds)
      for (const id of [0, 127, 128, 255, 256, 65_535, 65_536, 2 ** 32 - 1]) {
        const beginning = encode({ type, id, rest: 'is cut off' }).subarray(0, -5)
        expect(readCommandHead(beginning, isBinary)).toEqual({ id, kind })
      }
  })

  test.each([-3, Number.MAX_SAFE_INTEGER, 'a"b'])('the id %s is found, in any order of fields', (id) => {
    expect(read({ type: 'reveal_bid', id, amount: 5 })?.id).toBe(id)
    expect(read({ amount: 5, id, type: 'reveal_bid' })?.id).toBe(id)
  })

  test('bids, orders and batches are told apart', () => {
    expect(read({ type: 'withdraw_bid', id: 1 })?.kind).toEqual({ isOrder: false, isBatch: false })
    expect(read({ type: 'open_session', id: 1 })?.kind).toEqual({ isOrder: true, isBatch: false })
    expect(read({ type: 'batch_orders', id: 1 })?.kind).toEqual({ isOrder: true, isBatch: true })
  })

  test.each([1, 17, 100])('a batch of %i requests counts as so many commands', (length) => {
    const requests = Array.from({ length }, (_, at) => ({ type: 'cancel_order', number: at + 1 }))
    const frame = { type: 'batch_orders', id: 1, bookId: 'numbers:number', requests }
    expect(countBatched(encode(frame), isBinary)).toBe(length)
  })

  test.each([
    { type: 'subscribe', id: 1, auctionId: 'lot' },
    { type: 'batch', id: 1, frames: [] },
    { type: 'place_bid', amount: 5 },
    { type: 'place_bid', id: 1.5, amount: 5 },
    { type: 'place_bid', id: 2 ** 53, amount: 5 },
    { type: 'place_bid', id: 'x'.repeat(129) },
    null,
  ])('%j is left to the ordinary checks', (frame) => {
    expect(read(frame)).toBeUndefined()
  })

  test('so is a frame that ends before the end of its id', () => {
    const bytes = encode({ type: 'place_bid', id: 70_000 })
    for (let length = 0; length < bytes.length; length++)
      expect(readCommandHead(bytes.subarray(0, length), isBinary)).toBeUndefined()
  })
})
