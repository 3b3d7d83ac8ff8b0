/** The registry, its queue and its audit, on simulated time. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { WorkQueue } from '../../../lib/runtime/scheduler.ts'
import type { Dependencies } from '../dependencies.ts'
import { unlimitedMemory } from '../limits/socket-memory.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { TaskScheduler } from '../ws/task-scheduler.ts'
import type { Subscriber } from './live-read.ts'
import { ReadAudit } from './read-audit.ts'
import { ReadRegistry, type RegistryContext } from './read-registry.ts'
import { type LaneName, RunQueue } from './run-queue.ts'

beforeEach(() => void vi.useFakeTimers({ now: 0 }))
afterEach(() => void vi.useRealTimers())

const clock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => Date.now(),
  setTimer(ms, run) {
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  },
}
const pass = (ms: number): Promise<unknown> => vi.advanceTimersByTimeAsync(ms)
const take = (ms: number): Promise<void> => new Promise((resolve) => clock.setTimer(ms, resolve))

const queue: WorkQueue = {
  add: (_, task) => void Promise.resolve().then(task),
  waitForTurn: async () => undefined,
  waitToContinue: async () => undefined,
  mayContinue: () => true,
}
const openRuns = (): RunQueue => new RunQueue(clock, { openQueue: () => queue })

/** One read of `source.text`, which depends on the key `text`. `during` runs after the text was read. */
async function follow(
  during: (dependencies: Dependencies) => unknown = () => undefined,
  lane: LaneName = 'account',
) {
  const runs = openRuns()
  const registry = new ReadRegistry({
    clock,
    runs,
    queue,
    sweeps: new TaskScheduler((task) => queue.add('sweeps', task)),
    metrics: { liveReadRuns: { add: () => undefined } } as unknown as RegistryContext['metrics'],
    fault: (error) => expect.unreachable(String(error)),
  })
  const source = { text: 'a', status: 200 }
  const read = registry.open({
    key: 'read',
    name: 'showText',
    payer: unlimitedMemory,
    plan: { audience: 'account', lane, identity: undefined },
    async compute(_, dependencies) {
      const { status, text } = source
      dependencies.keys.add('text')
      await during(dependencies)
      return { status, body: text, version: text, possiblyStale: false }
    },
  })

  const pushes: { body: string; atMs: number }[] = []
  const reader: Subscriber = {
    session: { holder: { key: 'ann' } } as SocketSession,
    needs: ({ body }) => body !== pushes.at(-1)?.body,
    offer: ({ body }) => void pushes.push({ body, atMs: Date.now() }),
  }
  read.readers.add(reader)
  void registry.refreshOne(read, reader)
  await pass(0)

  function write(text: string): void {
    source.text = text
    registry.touch(['text'])
  }
  return { pushes, read, registry, runs, source, write, listBodies: () => pushes.map(({ body }) => body) }
}

test('FRESH2 a write during the first run causes another, and an unrelated write causes none', async () => {
  const { listBodies, read, registry, write } = await follow(() => take(10))
  write('b')
  await pass(1_000)
  registry.touch(['other'])
  await pass(10_000)

  expect(listBodies()).toEqual(['a', 'b'])
  expect(read.runCount).toBe(2)
})

test('FRESH2 a read runs again when it expires, or when a value in memory has changed', async () => {
  let value = 1
  const timed = await follow((dependencies) => dependencies.expireAfter(3_000))
  const local = await follow(({ checks }) => {
    const seen = value
    checks.push(() => value !== seen)
  })
  timed.source.text = 'b'
  local.source.text = 'b'
  await pass(2_900)
  expect([timed.listBodies(), local.listBodies()]).toEqual([['a'], ['a']])

  value = 2
  await pass(1_000)
  expect([timed.listBodies(), local.listBodies()]).toEqual([
    ['a', 'b'],
    ['a', 'b'],
  ])
})

test('FRESH2 a failed run is retried without a further write', async () => {
  const { listBodies, source, write } = await follow()
  source.status = 503
  write('unavailable')
  await pass(100)
  Object.assign(source, { status: 200, text: 'b' })
  await pass(2_000)
  expect(listBodies()).toEqual(['a', 'unavailable', 'b'])
})

test('FRESH4 a run that found no difference does not move the next push', async () => {
  const quiet = await follow(undefined, 'lists')
  const disturbed = await follow(undefined, 'lists')
  await pass(700)
  disturbed.write('a')
  await pass(300)
  for (const { write } of [quiet, disturbed]) write('b')
  await pass(3_000)

  expect(disturbed.read.runCount).toBe(quiet.read.runCount + 1)
  expect(disturbed.pushes).toEqual(quiet.pushes)
})

test('FRESH7 a frame shares only a run that began after it arrived', async () => {
  const { read } = await follow()
  expect([-1, 0].map((arrivedMs) => read.findResultAfter(arrivedMs)?.body)).toEqual(['a', undefined])
})

test('FRESH9 a read that keeps changing runs at a pace that fits its cost, and ends up current', async () => {
  const cheap = await follow()
  const costly = await follow(() => take(20))
  for (let count = 1; count <= 500; count++) {
    for (const { write } of [cheap, costly]) write(String(count))
    await pass(20)
  }
  await pass(1_000)

  expect(costly.read.runCount).toBeLessThan(cheap.read.runCount / 8)
  expect(costly.listBodies().at(-1)).toBe('500')
})

test.each(['account', 'restored'] as const)(
  'FRESH9, LOAD7 staff do not wait behind 5,000 reads in the lane %s',
  async (lane) => {
    const runs = openRuns()
    const run = vi.fn(() => take(1))
    for (let guest = 0; guest < 5_000; guest++) runs.add(lane, `guest-${guest}`, run)
    const before = await new Promise((resolve) =>
      runs.add('staff', 'cashier', async () => resolve(run.mock.calls.length)),
    )
    await pass(1_000)

    expect(before).toBeLessThan(50)
    expect(run).toHaveBeenCalledTimes(5_000)
  },
)

test("FRESH10 a crowd's backlog makes its lane late, and one client's only that client", async () => {
  const runs = openRuns()
  for (let count = 0; count < 300; count++) {
    runs.add('account', `guest-${count}`, () => take(100))
    runs.add('public', 'greedy', () => take(30))
  }
  await pass(1_500)
  const { clients, lanes } = runs.findLateness(1_000)
  expect([...lanes]).toEqual(['account'])
  expect(clients).toContain('greedy')

  await pass(10_000)
  expect(runs.findLateness(1_000)).toEqual({ lanes: new Set(), clients: new Set() })
})

test('FRESH11 the audit pushes and reports only a change that no key announced', async () => {
  const { listBodies, registry, runs, source, write } = await follow()
  const missed = vi.fn()
  new ReadAudit({ registry, runs, missed }).start()
  write('b')
  await pass(3_000)
  expect(missed).not.toHaveBeenCalled()

  source.text = 'c'
  await pass(3_000)
  expect(listBodies()).toEqual(['a', 'b', 'c'])
  expect(missed.mock.calls).toEqual([['showText']])
})
