import { setImmediate as settle } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { openReadsMax, ownStartedReadsMax, WaitingRequests } from './waiting-requests.ts'

const ok: HttpAnswer = { status: 200, headers: {}, body: '' }
const newRequests = (): WaitingRequests => new WaitingRequests(new Scheduler({ clock: new ManualClock() }))

test('LOAD10 the reads of a crowd at one address start a part at a time, and all are served', async () => {
  const requests = newRequests()
  let started = 0
  let most = 0
  const serve = async (): Promise<HttpAnswer> => {
    most = Math.max(most, ++started)
    await settle()
    started -= 1
    return ok
  }

  const answers = await Promise.all(Array.from({ length: 5_000 }, () => requests.read('venue', serve)))
  expect(new Set(answers)).toEqual(new Set([ok]))
  expect(most).toBe(ownStartedReadsMax)
})

test('LOAD10 at the limit of open reads, only the client that has many is refused', () => {
  const requests = newRequests()
  for (let at = 0; at < openReadsMax; at++) void requests.read('flood', () => new Promise(() => undefined))

  expect(requests.read('flood', () => ok)).toMatchObject({ status: 503 })
  expect(requests.read('ann', () => ok)).toBe(ok)
})
