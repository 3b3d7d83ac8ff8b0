/** Candles of a book, read from a history that grows. */
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch } from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { Candles } from './candles.ts'

const groupId = 0 as GroupId
const minuteMs = 60_000
const bookId = 'm:gold'

/** A cluster whose history has trades, each with its minute, price and lots. */
function house() {
  const cluster = new MemoryCluster(new ManualClock())
  let seq = 0
  let reads = 0
  return {
    cluster: {
      groupOf: () => groupId,
      read: (read: Parameters<MemoryCluster['read']>[0], args: never) => {
        reads++
        return cluster.read(read, args)
      },
    } as Pick<MemoryCluster, 'groupOf' | 'read'>,
    readsSoFar: () => reads,
    trade(...trades: readonly (readonly [minute: number, price: number, lots: number])[]): void {
      const firstPosition = cluster.state.group.eventsMade + 1
      const events = trades.map(([minute, price, quantity], at) => {
        const atMs = minute * minuteMs + at
        return { type: 'trade_made', bookId, seq: ++seq, atMs, orderId: 1, isBuy: true, price, quantity }
      }) as unknown as FeedBatch['events']
      cluster.state.group.eventsMade += events.length
      cluster.inject({
        groupId,
        index: seq,
        atMs: 0,
        events,
        firstPosition,
        hasOutboxEntries: false,
        keys: [],
      })
    },
  }
}

test('TRADER5 each minute has its first, highest, lowest and last price, and goes on where it ended', async () => {
  const { cluster, trade } = house()
  const candles = new Candles(cluster)
  expect(await candles.of(bookId)).toEqual([])
  trade([5, 100, 1], [5, 130, 2], [5, 90, 1], [5, 110, 4], [7, 80, 1])
  const five = [5 * minuteMs, 100, 130, 90, 110, 8]
  expect(await candles.of(bookId)).toEqual([five, [7 * minuteMs, 80, 80, 80, 80, 1]])
  trade([7, 85, 2])
  const both = await Promise.all([candles.of(bookId), candles.of(bookId)])
  for (const one of both) expect(one).toEqual([five, [7 * minuteMs, 80, 85, 80, 85, 3]])
})

test('TRADER5 a minute whose beginning is not read is left out', async () => {
  const { cluster, trade } = house()
  trade([1, 10, 1], [1, 11, 1], [1, 12, 1], [2, 20, 1], [3, 30, 1])
  expect((await new Candles(cluster, 3).of(bookId)).map(([at]) => at / minuteMs)).toEqual([2, 3])
  expect((await new Candles(cluster, 5).of(bookId)).map(([at]) => at / minuteMs)).toEqual([1, 2, 3])
})

test('TRADER5 a book that others trade beside keeps its minutes, and none is read twice', async () => {
  const { cluster, readsSoFar, trade } = house()
  const candles = new Candles(cluster, 4_000)
  for (let minute = 0; minute < 30; minute++)
    trade(...Array.from({ length: 100 }, () => [minute, 5, 1] as const))
  expect((await candles.of(bookId)).map(([, , , , , lots]) => lots)).toEqual(new Array(30).fill(100))
  const before = readsSoFar()
  await candles.of(bookId)
  expect(readsSoFar() - before).toBe(2)
})
