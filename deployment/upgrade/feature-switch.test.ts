import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Drill } from '../../lib/runtime/drill.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import type { GroupId } from '../../protocol/ids.ts'
import {
  type Cluster,
  ClusterError,
  type ClusterProcess,
  floorFeatures,
  knownFeatures,
} from '../../state-cluster/index.ts'
import { FeatureSwitch, type FeatureSwitchOptions } from './feature-switch.ts'
import { waitForFloor } from './features.ts'

// A build may have no feature above its floor, so the test adds one.
vi.mock('../../state-cluster/machine/core/feature-numbers.ts', async (original) => {
  const { featureNumbers } = await original<{ featureNumbers: object }>()
  return { featureNumbers: { ...featureNumbers, test_feature: 65_000 } }
})

const minuteMs = 60_000
const logger = createLogger({ level: 'silent', role: 'house' })
const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
const upgraded: ClusterProcess = { name: 'state:1', features: knownFeatures }

/** Three groups of the last release, and a clock that moves only in `pass`. */
function createScene() {
  const clock = new ManualClock()
  const scene = {
    clock,
    features: [floorFeatures, floorFeatures, floorFeatures],
    processes: [upgraded],
    isReadable: true,
    async pass(ms: number): Promise<void> {
      for (let passedMs = 0; passedMs < ms; passedMs += 1_000) {
        await new Promise(setImmediate)
        clock.advance(1_000)
      }
      await new Promise(setImmediate)
    },
  }
  const cluster = {
    groups: [0, 1, 2] as GroupId[],
    status: () => ({ ready: scene.isReadable }),
    processes: async () => scene.processes,
    async read(_: unknown, { groupId }: { groupId: GroupId }) {
      if (!scene.isReadable) throw new ClusterError('unavailable', 'no state node is connected')
      return { settings, features: scene.features[groupId] }
    },
    async propose(groupId: GroupId, { features }: { features: readonly number[] }) {
      scene.features[groupId] = features
    },
  } as unknown as Cluster
  return Object.assign(scene, { cluster })
}

type Scene = ReturnType<typeof createScene>

async function startSwitch({ clock, cluster }: Scene, options: Partial<FeatureSwitchOptions> = {}) {
  const dataDir = await mkdtemp(join(tmpdir(), 'martillo-switch-'))
  const drill = new Drill(undefined)
  const job = new FeatureSwitch({
    clock,
    cluster,
    dataDir,
    drill,
    hold: undefined,
    isShared: true,
    logger,
    ...options,
  })
  const service = job.service(true)
  const started = await service.start()
  onTestFinished(async () => {
    await service.stop(started)
    await rm(dataDir, { recursive: true })
  })
  return job
}

const allOff = [floorFeatures, floorFeatures, floorFeatures]
const allOn = [knownFeatures, knownFeatures, knownFeatures]

test.each<[string, (scene: Scene) => void]>([
  ['an older process', (scene) => scene.processes.push({ name: 'server:b', features: floorFeatures })],
  ['a node that is down', (scene) => scene.processes.push({ name: 'state:2' })],
  ['the hold of another process', (scene) => scene.processes.push({ ...upgraded, hold: oldestPeer.release })],
  ['a lost connection', (scene) => Object.assign(scene, { isReadable: false })],
])('COMPAT15: a cluster switches after ten minutes, which %s starts again', async (_, disturb) => {
  const scene = createScene()
  const job = await startSwitch(scene)
  await scene.pass(9 * minuteMs)
  disturb(scene)
  await scene.pass(2 * minuteMs)

  Object.assign(scene, { processes: [upgraded], isReadable: true })
  await scene.pass(10 * minuteMs - 2_000)
  expect(scene.features).toEqual(allOff)
  expect(job.readWait()).toMatchObject({ cause: 'settling' })

  await scene.pass(4_000)
  expect(scene.features).toEqual(allOn)
})

test.each([
  [oldestPeer.release, allOff, 'held'],
  ['0.9.0', allOn, undefined],
])(
  'COMPAT15: a hold for release %s in any one process counts as if all had it',
  async (hold, features, cause) => {
    const scene = createScene()
    scene.processes.push({ name: 'server:b', features: knownFeatures, hold })
    const job = await startSwitch(scene)
    await scene.pass(11 * minuteMs)
    expect(scene.features).toEqual(features)
    await expect.poll(() => job.readWait()?.cause).toBe(cause)
  },
)

test('COMPAT16: it names an older process, and is overdue after a day', async () => {
  const scene = createScene()
  scene.processes.push({ name: 'server:b', features: floorFeatures })
  const job = await startSwitch(scene)
  expect(job.readWait()).toEqual({ cause: 'outdated', detail: 'server:b', isOverdue: false })
  scene.clock.advance(24 * 60 * minuteMs)
  expect(job.readWait()).toMatchObject({ isOverdue: true })
})

test.each([
  [oldestPeer.release, allOff],
  ['99.0.0', allOff],
  ['0.9.0', allOn],
])('COMPAT15: a hold for release %s counts unless that is too old to go back to', async (hold, features) => {
  const scene = createScene()
  await startSwitch(scene, { hold, isShared: false })
  expect(scene.features).toEqual(features)
})

test.each([
  ['an operator ends the hold', oldestPeer.release],
  ['another server switches during the backup', undefined],
])('COMPAT15: it logs a time before the switch when %s', async (_, hold) => {
  const scene = createScene()
  const startMs = scene.clock.nowMs()
  const warn = vi.fn()
  async function switchElsewhere(): Promise<void> {
    scene.features = [...allOn]
    await scene.pass(5_000)
  }

  await startSwitch(scene, { backUp: switchElsewhere, hold, isShared: false, logger: { ...logger, warn } })
  await switchElsewhere()
  const before = new Date(startMs).toISOString()
  expect(warn).toHaveBeenCalledWith('features_switched_on', expect.objectContaining({ before }))
})

test('COMPAT15: a deployment that a restored copy has replaced is left as it is', async () => {
  const scene = createScene()
  await startSwitch(scene, { drill: new Drill('replaced'), isShared: false })
  expect(scene.features).toEqual(allOff)
})

test('COMPAT18: a process waits while a group lacks the floor, also through a lost connection', async () => {
  const scene = createScene()
  scene.features[2] = floorFeatures.slice(0, -1)
  const isOver = vi.fn()
  void waitForFloor(scene.cluster, { clock: scene.clock, logger }).then(isOver)
  await scene.pass(5_000)
  scene.isReadable = false
  await scene.pass(5_000)
  expect(isOver).not.toHaveBeenCalled()

  Object.assign(scene, { features: allOff, isReadable: true })
  await scene.pass(1_000)
  expect(isOver).toHaveBeenCalled()
})

test('COMPAT18: a process starts if no node can be read', async () => {
  const scene = createScene()
  scene.isReadable = false
  await expect(waitForFloor(scene.cluster, { clock: scene.clock, logger })).resolves.toBeUndefined()
})
