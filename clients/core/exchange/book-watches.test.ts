/** Books that a session watches: snapshots, changes, wrong checksums, new sockets. */
import { expect, it } from 'vitest'
import type { Levels } from '../../../protocol/exchange/exchange.ts'
import { checksumOf } from '../../../protocol/exchange/order-book.ts'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { createNotify } from '../listeners.ts'
import { BookWatches } from './book-watches.ts'

const bookId = 'm:gold'
const of = { bookId, depth: 10, serverTime: 5 }

function scene() {
  const sent: ClientFrame[] = []
  const later: (() => void)[] = []
  const seen: string[] = []
  const watches = new BookWatches({
    random: () => 0.5,
    isOpen: () => true,
    canBatch: () => false,
    notify: createNotify(),
    nextFrameId: () => sent.length + 1,
    send: (frame) => sent.push(frame) > 0,
    later: (_delayMs, fire) => later.push(fire),
  })
  const stop = watches.watch(bookId, 10, (event) => {
    if (event.type === 'refused') seen.push(event.code)
    else
      seen.push(
        `${event.book.seq} ${event.book.phase} ${event.book.bids.join(' ')} | ${event.book.asks.join(' ')}`,
      )
  })
  const answer = (): void =>
    watches.onSubscribed({ type: 'book_subscribed', replyTo: sent.length, bookId, depth: 10 })
  const snapshot = (seq: number, bids: Levels, asks: Levels): void =>
    watches.onFrame({
      type: 'book_snapshot',
      ...of,
      seq,
      phase: 'continuous',
      lastPrice: 0,
      checksum: checksumOf(bids, asks),
      bids: [...bids] as [number, number][],
      asks: [...asks] as [number, number][],
    })
  const change = (seq: number, changes: Partial<ServerFrameOf<'book_changed'>>): void =>
    watches.onFrame({ type: 'book_changed', ...of, seq, bids: [], asks: [], trades: [], ...changes })
  return { answer, change, later, seen, sent, snapshot, stop, watches }
}

it('CLIENT25 a wrong checksum and a new socket begin anew with a snapshot', () => {
  const { answer, change, seen, sent, snapshot, stop, watches } = scene()
  answer()
  snapshot(3, [[99, 5]], [[101, 2]])
  change(5, { bids: [[100, 1]], asks: [[101, 0]] })
  expect(seen).toEqual(['3 continuous 99,5 | 101,2', '5 continuous 100,1 99,5 | '])
  change(6, { bids: [[100, 0]], checksum: 1 })
  expect(sent.map(({ type }) => type)).toEqual(['subscribe_book', 'subscribe_book'])
  change(7, { bids: [[98, 1]] })
  expect(seen, 'a change of the old subscription').toHaveLength(2)
  answer()
  snapshot(7, [[98, 1]], [])
  watches.resume()
  change(8, { bids: [[97, 1]] })
  answer()
  snapshot(8, [[97, 1]], [])
  expect(seen.slice(2)).toEqual(['7 continuous 98,1 | ', '8 continuous 97,1 | '])
  stop()
  expect(sent.at(-1)).toMatchObject({ type: 'unsubscribe_book', bookId })
})

it('CLIENT25 a refusal that may pass is asked again, any other ends the watch', () => {
  const { later, seen, sent, watches } = scene()
  const error = { type: 'error', replyTo: 1, message: 'no' } as const
  expect(watches.onError({ ...error, replyTo: 9, code: 'unavailable' })).toBe(false)
  expect(watches.onError({ ...error, code: 'unavailable' })).toBe(true)
  for (const fire of later) fire()
  expect(sent).toHaveLength(2)
  expect(watches.onError({ ...error, replyTo: 2, code: 'book_not_found' })).toBe(true)
  expect(seen).toEqual(['book_not_found'])
})
