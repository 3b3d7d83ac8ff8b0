/** What the command answers after a migration is compared with version 0.1.0 in tests/e2e/older-data.test.ts. */
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { systemTiming } from '../../lib/wire/timing.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { readPart, unpackFiles } from '../../tests/support/releases.ts'
import { groupsOf } from '../groups.ts'
import { violationsOf } from '../machine/index.ts'
import { recoverFolder } from '../node/recover.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { readCheckpoint } from '../storage/checkpoint.ts'
import { openData } from '../storage/data-folder.ts'
import { entryKey, eventsRange } from '../storage/layout.ts'
import { openLmdbStore } from '../storage/lmdb-store.ts'
import { writeOfMembers } from '../storage/member-record.ts'
import type { Store } from '../storage/store.ts'
import { openMigrated } from './index.ts'
import { readLogEnd } from './old-group.ts'

const hooks = vi.hoisted(() => ({ beforeRename: undefined as (() => void) | undefined }))
vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>()
  const renameSync: typeof fs.renameSync = (from, to) => {
    hooks.beforeRename?.()
    fs.renameSync(from, to)
  }
  return { ...fs, renameSync }
})

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))
const groups = groupsOf(2)
const [firstGroup] = groups as [(typeof groups)[0]]
let count = 0

function unpack(version = '0.1.0', part: 'start-killed' | 'start-stopped' = 'start-killed') {
  const dataDir = join(folder, `data-${count++}`)
  unpackFiles(readPart(version, part), dataDir)
  return dataDir
}

async function using<T>(opening: Store | Promise<Store>, use: (store: Store) => T | Promise<T>) {
  const store = await opening
  try {
    return await use(store)
  } finally {
    await store.close()
  }
}

const load = (store: Store) =>
  Promise.all(
    groups.map((groupId) => AppliedState.open({ store, groupId, afterTurn: systemTiming.afterTurn })),
  )
const hashesOf = async (store: Store) => (await load(store)).map((applied) => applied.hash())
const migrate = (dataDir: string) => using(openMigrated(dataDir), hashesOf)
const changeOld = (dataDir: string, change: (store: Store) => unknown) =>
  using(openLmdbStore(join(dataDir, 'state')), change)
const fileOf = (dataDir: string, name = 'state') => readFileSync(join(dataDir, name, 'data.mdb'))

async function readEvents(store: Store) {
  const states = await load(store)
  return groups.map((groupId) =>
    [...store.range(eventsRange(groupId))]
      .flatMap((row) => states[groupId]?.history.eventsIn(row) ?? [])
      .sort((a, b) => a.position - b.position),
  )
}

test('COMPAT1: the log after the checkpoint is included, and the state keeps every invariant', async () => {
  const dataDir = unpack()
  const ends = await changeOld(dataDir, (store) =>
    groups.map((groupId) => {
      const { index } = readLogEnd(store, groupId)
      expect(index).toBeGreaterThan((readCheckpoint(store, groupId)?.index ?? index) + 3)
      return index
    }),
  )
  const onMigrated = vi.fn()
  const states = await using(openMigrated(dataDir, { onMigrated }), load)
  expect(states.map(({ appliedIndex }) => appliedIndex)).toEqual(ends)
  expect(states.flatMap(({ state }) => violationsOf(state))).toEqual([])
  await using(openMigrated(dataDir, { onMigrated }), load)
  expect(onMigrated.mock.calls).toEqual([[{ fromVersion: '0.1.0', original: join(dataDir, 'state.0.1.0') }]])
})

test('COMPAT1: the history is in order of time, with the private and sale events that 0.2.0 stored for the same trade', async () => {
  const migrated = await using(openMigrated(unpack()), readEvents)
  for (const placed of migrated) {
    expect(placed.map(({ position }) => position)).toEqual(placed.map((_, at) => at + 1))
    const times = placed.map(({ event }) => event.atMs)
    expect(times).toEqual(times.toSorted((a, b) => a - b))
  }
  const derived = (events: typeof migrated) =>
    events
      .flat()
      .filter(({ event }) => ['outbid', 'won', 'lost', 'sale_made'].includes(event.type))
      .map(({ event }) =>
        JSON.stringify(event, ['type', 'seq', 'price', 'askingBid', 'hammerPrice', 'currency']),
      )
      .sort()
  expect(derived(migrated).length).toBeGreaterThan(80)
  expect(derived(migrated)).toEqual(
    derived(await using(openData(unpack('0.2.0', 'start-stopped')), readEvents)),
  )
})

test('COMPAT1: a migration that is killed at any step is completed by the next start, and the original is kept', async () => {
  const dataDir = unpack()
  const original = fileOf(dataDir)
  // A copy of the directory is what a kill at that moment would leave.
  const killed: string[] = []
  const copy = () => {
    killed.push(`${dataDir}-killed-${killed.length}`)
    cpSync(dataDir, killed.at(-1) as string, { recursive: true })
  }
  hooks.beforeRename = copy
  const migrating = migrate(dataDir)
  while (!existsSync(join(dataDir, 'migrating/state/data.mdb'))) await new Promise(setImmediate)
  copy()
  const expected = await migrating.finally(() => {
    hooks.beforeRename = undefined
  })
  expect(killed.length).toBeGreaterThanOrEqual(4)
  for (const one of killed) {
    expect(await migrate(one), one).toEqual(expected)
    expect(fileOf(one, 'state.0.1.0').equals(original)).toBe(true)
    expect(readdirSync(one).filter((name) => /^(state|migrating)/.test(name))).toEqual([
      'state',
      'state.0.1.0',
      'state.made',
    ])
  }
})

test.each([
  ['damaged', Uint8Array.of(1, 2, 3, 4, 5)],
  ['missing', undefined],
])('COMPAT1: a %s log entry stops the migration, and nothing is changed', async (_, value) => {
  const dataDir = unpack()
  await changeOld(dataDir, (store) =>
    store.commit([{ key: entryKey(firstGroup, readLogEnd(store, firstGroup).index - 1), value }]),
  )
  const before = fileOf(dataDir)
  await expect(migrate(dataDir)).rejects.toThrow(/could not be migrated; its data is unchanged: .*log entry/)
  expect(fileOf(dataDir).equals(before)).toBe(true)
  expect(existsSync(join(dataDir, 'migrating'))).toBe(false)
})

test('COMPAT1: a node of a cluster is told what to do, and `state recover` migrates it', async () => {
  const dataDir = unpack()
  const members = new Map([1, 2, 3].map((id) => [id, { host: '127.0.0.1', port: 7000 + id }]))
  await changeOld(dataDir, (store) => store.commit(groups.map((groupId) => writeOfMembers(groupId, members))))
  const before = fileOf(dataDir)
  await expect(migrate(dataDir)).rejects.toMatchObject({
    code: 'foreign_data',
    message: expect.stringMatching(
      /martillo state restore.*martillo state recover.*group 1: term \d+, index \d+/,
    ),
  })
  expect(fileOf(dataDir).equals(before)).toBe(true)
  await recoverFolder({ dataDir, clusterId: 'recovered', nowMs: 0 })
  expect(await migrate(dataDir)).toEqual(await migrate(unpack()))
})

test('COMPAT1: a tool that does not migrate names the version instead of reporting damage', async () => {
  await expect(openData(unpack())).rejects.toMatchObject({
    code: 'foreign_data',
    message: expect.stringContaining('was written by version 0.1.0'),
  })
})
