/** Folders, logs and backups of the kept releases: tests/support/releases.ts. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { keptReleases, type Release, readPart, unpackFolder } from '../../tests/support/releases.ts'
import { until } from '../../tests/support/until.ts'
import { decodeEntry as decodeMachineEntry, floorFeatures, reads, rows, stateHash } from '../machine/index.ts'
import { TestGroup } from '../machine/testing/test-group.ts'
import { readCheckpoint } from '../storage/checkpoint.ts'
import type { DataFolder } from '../storage/data-folder.ts'
import { openData } from '../storage/data-folder.ts'
import { decodeEntry, encodeBytes, entryRange, hardStateKey, rowKey, rowName } from '../storage/layout.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import { pack, unpack } from '../storage/pack.ts'
import { restoreBackup } from './backup.ts'
import { openSingleNode, type SingleNode } from './single-node.ts'

const groupId = 0 as GroupId
const everything = { from: new Uint8Array(), to: new Uint8Array(512).fill(0xff) }
/** They were made long ago, and each start writes what the log brought since the checkpoint, in small pieces. */
const settings = { acceptClock: true, checkpointMs: 1, checkpointPieceRows: 4 }

interface Outcome {
  readonly stateHash: string
  readonly error?: Error
}

type Sync = Parameters<MemoryDisk['open']>[0]

const folderOn = (disk: MemoryDisk, sync?: Sync): DataFolder => ({
  lock: async () => ({ release: async () => undefined, [Symbol.asyncDispose]: async () => undefined }),
  open: async () => disk.open(sync),
  hasData: true,
  setAside: () => undefined,
  explained: (error) => error,
})

function fail(error: Error): never {
  throw error
}

/** Starts a node on the disk, waits until a checkpoint has the whole log of `release` or the node has ended; stops it. */
async function run(release: Release, disk: MemoryDisk, sync?: Sync): Promise<Outcome> {
  const folder = folderOn(disk, sync)
  let error: Error | undefined
  const onFatal = (cause: Error): void => {
    error = cause
  }
  let node: SingleNode
  try {
    node = await openSingleNode({ dataDir: 'memory', folder, settings, holdsFloor: true, onFatal })
  } catch (cause) {
    return { stateHash: '', error: cause as Error }
  }
  await until(() => error !== undefined || checkpointOf(node) >= release.folder.appliedIndex)
  const hash = node.status().groups[0]?.stateHash ?? ''
  await node.close().catch(() => undefined)
  return { stateHash: hash, ...(error && { error }) }
}

const checkpointOf = (node: SingleNode): number => node.status().groups[0]?.checkpointIndex ?? 0

describe.each(keptReleases())('what release $version left', (release) => {
  let folder: string
  const disk = new MemoryDisk()

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'martillo-release-'))
    unpackFolder(release, folder)
    // The file itself, as the LMDB of today reads it.
    const file = await openData(folder)
    const memory = disk.open()
    const log = { ...everything, from: hardStateKey(groupId) }
    const rows = [...file.range(everything), ...file.range(log)]
    await memory.commit(rows.map(({ key, value }) => ({ key, value: value.slice() })))
    await memory.close()
    await file.close()
  })
  afterAll(() => rm(folder, { recursive: true }))

  it('COMPAT1: its folder opens with the state that it had when its node was killed', async () => {
    expect(await run(release, disk.copy())).toEqual({ stateHash: release.folder.stateHash })
  })

  it('HOUSE3: its folder gets the floor before any command, but not while that is held', async () => {
    const folder = folderOn(disk.copy())
    const node = await openSingleNode({
      dataDir: 'memory',
      folder,
      settings,
      holdsFloor: true,
      onFatal: fail,
    })
    const readFeatures = async () => (await node.read(reads.house, { groupId })).features
    const { settings: kept, features: before } = await node.read(reads.house, { groupId })
    const lacksFloor = before.length < floorFeatures.length

    const proposed = node.propose(groupId, { type: 'configure_house', settings: kept, features: [] })
    expect(await readFeatures()).toEqual(before)
    if (lacksFloor) expect(node.status().groups[0]?.stateHash).toBe(release.folder.stateHash)

    await node.raiseFloor()
    expect(await readFeatures()).toEqual(floorFeatures)
    expect(await proposed).toMatchObject({ ok: true })
    await node.close()
  })

  it('COMPAT1: its log, applied from the first entry, gives that state', async () => {
    const store = disk.copy().open()
    const group = new TestGroup(undefined, [])
    let last = 0
    for (const { key, value } of store.range(entryRange(groupId, 0, release.folder.appliedIndex + 1))) {
      const { type, index, data } = decodeEntry(key, value)
      last = index
      if (type === 'EntryNormal' && data.length > 0) group.apply(decodeMachineEntry(unpack(data)))
    }
    expect(last).toBe(release.folder.appliedIndex)
    expect(readCheckpoint(store, groupId)?.index).toBeLessThan(last)
    expect([...rows(group.state)].length).toBeGreaterThan(10)
    expect(stateHash(group.state)).toBe(release.folder.stateHash)
  })

  it('COMPAT2: its backup is restored, with the state that it names', async () => {
    const source = (async function* () {
      yield readPart(release.version, 'backup')
    })()
    const dataDir = join(folder, 'restored')
    const options = { dataDir, nodeId: 1, clusterId: 'copy', members: new Map(), nowMs: 0 }
    const { appliedIndex, stateHash: hash } = release.backup
    expect((await restoreBackup(source, options)).groups).toEqual([
      { groupId, index: appliedIndex, stateHash: hash },
    ])
  })

  it('COMPAT3: killed after any write of its first start with this version, it has the same state', async () => {
    let isWhole = false
    let writes = 0
    while (!isWhole) {
      writes += 1
      const copy = disk.copy()
      let count = 0
      const { error } = await run(release, copy, (_bytes, done) => {
        count += 1
        // What is under way reaches the disk every second time.
        if (count === writes) copy.failWith('disk_failed', writes % 2 === 0)
        queueMicrotask(done)
      })
      isWhole = error === undefined
      copy.failWith(undefined)
      expect(await run(release, copy), `${writes} writes`).toEqual({ stateHash: release.folder.stateHash })
    }
    expect(writes).toBeGreaterThan(5)
  })

  it('COMPAT5: a row that only a newer version can have written is refused as that, not as damage', async () => {
    const copy = disk.copy()
    const store = copy.open()
    const key = rowKey(groupId, rowName(0, 'group'))
    const newer = pack([1, 0, 0, 0, 0, 0, 0, 0, [], [0, 1], 1, 1, 'more'])
    await store.commit([{ key, value: encodeBytes(key, newer) }])
    await store.close()
    expect((await run(release, copy)).error).toMatchObject({
      code: 'newer_data',
      message: expect.stringContaining('a newer version may know it'),
    })
  })
})

it('COMPAT12: a release is kept', () => {
  expect(keptReleases().length).toBeGreaterThan(0)
})
