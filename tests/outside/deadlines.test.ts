/** Gives each outside service's client each fault, on timers that run only when the test moves them. */
import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { systemClock as clock } from '../../lib/runtime/clock.ts'
import { silentLogger as logger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { startServices } from '../../lib/runtime/services.ts'
import { startAfterSale } from '../../services/after-sale/index.ts'
import { folderForTest } from '../support/backups.ts'
import { postgresThatOnlyLogsIn } from './protocols.ts'
import { awsEnv, outsideServices } from './services.ts'
import { faults, StandIn } from './stand-in.ts'

const setRealTimeout = setTimeout
const stepsPerDeadline = 40
/** Each retry may begin up to a step late. */
const stepsMax = stepsPerDeadline + 15

beforeEach(() => {
  for (const [name, value] of Object.entries(awsEnv)) vi.stubEnv(name, value)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] })
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const timeout = new AbortController()
    setTimeout(() => timeout.abort(new DOMException('The operation timed out', 'TimeoutError')), ms)
    return timeout.signal
  })
})

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

/** Waits in real time, in which only the shortest timers run. Gives up silently, so that an assertion can say why. */
async function waitUntil(isDone: () => boolean): Promise<void> {
  for (let waits = 0; !isDone() && waits < 3_000; waits++) {
    await new Promise((resolve) => setRealTimeout(resolve, 5))
    await vi.advanceTimersByTimeAsync(1)
  }
}

/** Both ends of each connection are in this process, so a few iterations of the event loop deliver all bytes. */
async function deliverBytes(): Promise<void> {
  for (let iteration = 0; iteration < 10; iteration++) await setImmediate()
}

function watch(work: Promise<unknown>): { outcome?: unknown } {
  const watched: { outcome?: unknown } = {}
  work.then(
    () => (watched.outcome = 'done'),
    (error: unknown) => (watched.outcome = error),
  )
  return watched
}

describe.each(outsideServices)('SERVICE6 $name', ({ deadlineS, open, protocol, slow }) => {
  test(`is slow, within its specification (${slow.source}): the first attempt succeeds`, async () => {
    const standIn = await StandIn.start(protocol)
    onTestFinished(() => standIn.close())
    const client = await open(standIn.url, folderForTest())

    standIn.slowSteps = slow.steps
    const call = watch(client.call())
    for (const [index, { seconds }] of slow.steps.entries()) {
      await waitUntil(() => standIn.slowSteps.length < slow.steps.length - index)
      await vi.advanceTimersByTimeAsync(1_000 * seconds - 100)
      await deliverBytes()
      expect(call.outcome).toBeUndefined()
      await vi.advanceTimersByTimeAsync(100)
    }
    await waitUntil(() => call.outcome !== undefined)

    expect(call.outcome).toBe('done')
    expect(standIn.awaitedCount).toBe(slow.steps.length)
    await client.close?.()
  })

  test.each(faults)('%s: the call ends with a reason, and works again later', async (fault) => {
    const standIn = await StandIn.start(protocol)
    onTestFinished(() => standIn.close())
    const client = await open(standIn.url, folderForTest())

    async function callUntilDeadline(): Promise<unknown> {
      const call = watch(client.call())
      for (let step = 0; step < stepsMax && call.outcome === undefined; step++) {
        await deliverBytes()
        standIn.drip()
        await vi.advanceTimersByTimeAsync((1_000 * deadlineS) / stepsPerDeadline)
      }
      await waitUntil(() => call.outcome !== undefined)
      return call.outcome
    }

    async function callPatiently(): Promise<unknown> {
      // Time for a circuit breaker or a backoff to end.
      await vi.advanceTimersByTimeAsync(2_000)
      const call = watch(client.call())
      await waitUntil(() => call.outcome !== undefined)
      return call.outcome
    }

    expect(await callPatiently()).toBe('done')

    // The first call meets the fault on its open connection, and the second while it connects.
    standIn.fault = fault
    const reason = expect.objectContaining({ message: expect.stringMatching(/\w/) })
    expect(await callUntilDeadline()).toEqual(reason)
    expect(await callUntilDeadline()).toEqual(reason)
    expect(standIn.faultCount).toBeGreaterThan(0)

    standIn.fault = undefined
    expect(await callPatiently()).toBe('done')
    await waitUntil(() => standIn.stalled.size === 0)
    expect(standIn.stalled.size).toBe(0)
    await client.close?.()
  })
})

test('SERVICE6 a database that hangs after the login does not fail the start', async () => {
  const standIn = await StandIn.start(postgresThatOnlyLogsIn)
  onTestFinished(() => standIn.close())
  const urlOf = () => `${standIn.url}/reporting?user=test&password=test`
  const metrics = createMetrics({ withProcess: false })
  const options = { clock, logger, metrics, random: Math.random, urlOf }

  const starting = startServices(options, (start) =>
    startAfterSale(start, { ...options, names: ['reporting'] }),
  )
  const start = watch(starting)
  for (let second = 0; second < 200 && start.outcome === undefined; second++) {
    await deliverBytes()
    await vi.advanceTimersByTimeAsync(1_000)
  }

  expect(start.outcome).toBe('done')
  await (await starting).stop()
})
