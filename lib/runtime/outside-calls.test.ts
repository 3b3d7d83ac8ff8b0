import { expect, test } from 'vitest'
import { ManualClock } from './clock.ts'
import { OutsideCalls } from './outside-calls.ts'

test('SERVICE7 a failure lasts until the same part succeeds, and becomes doubtful without further calls', async () => {
  const clock = new ManualClock()
  const outside = new OutsideCalls(clock)
  await expect(outside.watch('queue', Promise.reject(new Error('access\ndenied')), 'send')).rejects.toThrow()
  await outside.watch('queue', Promise.resolve(), 'receive')
  expect(outside.list()).toEqual([{ service: 'queue', reason: 'access denied', isStale: false }])

  clock.advance(3_600_000)
  expect(outside.list()).toMatchObject([{ isStale: true }])
  outside.note('queue', undefined, 'send')
  expect(outside.list()).toEqual([{ service: 'queue' }])
})
