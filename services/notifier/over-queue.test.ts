import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import type { QueueConfig } from './homes.ts'
import { awaitQueue } from './over-queue.ts'

vi.mock('./sqs.ts', () => ({
  openQueue: async () => ({
    receive: async () => [],
    remove: () => Promise.reject(new Error('not allowed to delete')),
  }),
}))

test('SERVICE7: a queue that refuses to delete is reported, although it can be read', async () => {
  const clock = new ManualClock()
  const outside = new OutsideCalls(clock)
  const { opened } = await awaitQueue({} as QueueConfig, {
    clock,
    logger: silentLogger,
    outside,
    random: () => 0,
  })
  const queue = await opened

  await expect(queue.remove(['handle'])).rejects.toThrow()
  await queue.receive({ waitS: 1, holdS: 1 }, new AbortController().signal)
  expect(outside.list()).toMatchObject([{ service: 'queue', reason: 'not allowed to delete' }])
})
