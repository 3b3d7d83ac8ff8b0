/** The loops of a continuous backup, against a real node and a folder that counts as a bucket. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type Clock, systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { enlistServer } from '../../state-cluster/replica/testing/workload.ts'
import { removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import { ContinuousBackup } from './continuous-backup.ts'
import { chooseMeteredPace } from './destination.ts'
import { FolderDrill } from './folder-drill.ts'
import type { ObjectStore } from './object-store.ts'
import { openObjectStore } from './open-store.ts'
import { markReplaced } from './replacement.ts'
import { backupSection } from './settings.ts'

const ignore = (): void => undefined
const logger = { info: ignore, warn: ignore, error: ignore } as unknown as Logger

/** `speed` is how much faster than real time the monotonic clock runs. */
async function startBackup(speed: number) {
  const root = temporaryFolder()
  const dataDir = join(root, 'data')
  const backupTo = join(root, 'backups')
  const node = await openSingleNode({ dataDir, onFatal: (error) => expect.fail(error.message) })
  await node.propose(0 as GroupId, enlistServer)
  const seen = { requests: 0, sleptMs: 0 }
  const clock: Clock = {
    ...systemClock,
    nowMs: () => Date.now() + seen.sleptMs,
    monotonicMs: () => systemClock.monotonicMs() * speed,
    setTimer: (ms, run) => systemClock.setTimer(ms / speed, run),
  }
  const directory = await openObjectStore(backupTo, undefined)
  const count =
    <Args extends unknown[], Result>(request: (...args: Args) => Result) =>
    (...args: Args): Result => {
      seen.requests += 1
      return request(...args)
    }
  const { get, list, put, remove } = directory
  const store: ObjectStore = {
    isMetered: true,
    get: count(get),
    list: count(list),
    put: count(put),
    remove: count(remove),
  }
  const config = loadConfig({ backup: backupSection }, { env: {}, overrides: { backupTo } }).backup
  const parts = { config, clock, logger, metrics: createMetrics({ withProcess: false }) }
  const folder = await FolderDrill.open({
    ...parts,
    clock: systemClock,
    dataDir,
    clusterId: node.clusterId,
    isOnlyNode: true,
  })
  const abort = new AbortController()
  const { signal } = abort
  const pace = chooseMeteredPace(config.backupIntervalMs)
  const backup = new ContinuousBackup(
    {
      ...parts,
      folder,
      source: () => node.backupSource,
      deployment: { dataDir, picturesDir: join(dataDir, 'pictures'), elsewhere: [] },
    },
    { store, encrypt: undefined, keyId: 'none', pace, signal, clock, logger },
    abort,
  )
  onTestFinished(async () => {
    folder.stop()
    await backup.stop()
    await node.close()
    removeFolder(root)
  })
  await backup.start()
  await until('the backup is checked', () => backup.readHealth().checkedAt !== undefined)
  const replace = () =>
    markReplaced(directory, { by: 'f'.repeat(32), ids: [node.clusterId], tag: 'test' }, signal)
  return { clock, drill: folder.drill, replace, seen }
}

test('BACKUP11: an idle server makes under 2,000 bucket requests a day, and still finds a mark', async () => {
  const { clock, drill, replace, seen } = await startBackup(2_000)
  const fromMs = clock.monotonicMs()
  const before = seen.requests
  await until('two hours have passed', () => clock.monotonicMs() > fromMs + 2 * 3_600_000)
  expect(((seen.requests - before) * 86_400_000) / (clock.monotonicMs() - fromMs)).toBeLessThan(2_000)
  await replace()
  await until('the mark is found', () => drill.reason === 'replaced')
})

test('BACKUP11: a server that wakes looks for a mark at once, and is in doubt until then', async () => {
  const { clock, drill, replace, seen } = await startBackup(1)
  const fromMs = clock.monotonicMs()
  await replace()
  seen.sleptMs = 3_600_000
  expect(drill.isInDoubt()).toBe(true)
  await until('the mark is found', () => drill.reason === 'replaced')
  expect(clock.monotonicMs() - fromMs).toBeLessThan(60_000)
})
