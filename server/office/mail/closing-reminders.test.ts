import { setImmediate as nextIteration } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { ServerId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { remindWatchers } from './closing-reminders.ts'

test('OUTBOX10: a watcher is told of a close that keeps moving only when the wait has ended', async () => {
  const clock = new ManualClock()
  const serverId = 'server-1' as ServerId
  const told = { auctionId: 'quilt', buyerId: 'ana', closesAt: clock.nowMs(), extensions: 0 }
  const lot = {
    id: 'quilt',
    owner: serverId,
    status: 'open',
    closesAt: told.closesAt + 90_000,
    extensions: 4,
  }
  const results = new Map<unknown, unknown>([
    [reads.closing, { auctions: [lot] }],
    [reads.auction, lot],
    [reads.watchersToRemind, []],
    [reads.remindedWatchers, [told]],
    [reads.owners, { service: 'returning' }],
  ])
  const propose = vi.fn()
  const read = async (one: unknown): Promise<unknown> => results.get(one)
  const cluster = { groups: [0], groupOf: () => 0, propose, read } as unknown as Cluster

  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const fault = (error: unknown): void => expect.unreachable(String(error))
  void remindWatchers({ cluster, clock, nowMs: () => clock.nowMs(), serverId, fault }, stop.signal)
  async function countMessagesAfterCheck(): Promise<number> {
    clock.advance(5_000)
    await nextIteration()
    return propose.mock.calls.length
  }

  expect(await countMessagesAfterCheck()).toBe(0)
  results.set(reads.owners, {})
  expect(await countMessagesAfterCheck()).toBe(1)
})
