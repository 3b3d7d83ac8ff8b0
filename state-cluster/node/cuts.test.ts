import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { type Command, encodeEntry } from '../machine/index.ts'
import { enlistServer } from '../replica/testing/workload.ts'
import { pack } from '../storage/pack.ts'
import { restoreBackup } from './backup.ts'
import { findSafeTime } from './cuts.ts'
import { endInCut, type LogBatch } from './log-batch.ts'
import { openSingleNode } from './single-node.ts'

const saveIntent = (step: number): Command =>
  ({ type: 'save_intent', id: 'a', kind: 'transfer', step, state: '{}', isDone: false }) as Command

/** Entries of the first group. A negative time stands for an entry that moves an intent. */
const batchAt = (...times: number[]): LogBatch => ({
  groupId: 0 as GroupId,
  firstIndex: 1,
  entries: times.map((ms) => [
    1,
    pack(encodeEntry({ version: 1, atMs: Math.abs(ms), commands: [ms < 0 ? saveIntent(0) : enlistServer] })),
  ]),
  stateHash: 'whole',
})

test('BACKUP12: between two safe cuts, a restore ends clear of every entry that moves an intent', () => {
  expect(findSafeTime(endInCut([batchAt(9_000, 11_000)]), 10_000)).toBe(10_000)
  expect(findSafeTime(endInCut([batchAt(-1_000, -19_000)]), 10_000)).toBe(10_000)
  expect(findSafeTime(endInCut([batchAt(-1_000, -8_000, -11_000)]), 10_000)).toBe(5_999)
})

test('BACKUP12: after the last safe cut, a restore ends before the first intent, known or not', () => {
  expect(findSafeTime([batchAt(9_000)], Infinity)).toBe(Infinity)
  expect(findSafeTime([batchAt(-5_000, 60_000)], Infinity)).toBe(2_999)
  const { stateHash: _, ...truncated } = batchAt(5_000, 9_000)
  expect(findSafeTime([truncated], Infinity)).toBe(6_999)
})

test('BACKUP12: a backup under load, and a log cut at a time, restore all groups as they were at one moment', async () => {
  const folder = temporaryFolder()
  const node = await openSingleNode({
    dataDir: join(folder, 'data'),
    groupCount: 3,
    onFatal: (error) => expect.fail(error.message),
  })
  onTestFinished(() => node.close().then(() => removeFolder(folder)))
  const source = node.backupSource
  const moments = new Set<string>()
  let step = 0
  async function work(): Promise<void> {
    for (const groupId of node.groups) {
      await node.propose(groupId, groupId === 0 ? saveIntent(step++) : enlistServer)
      moments.add(source.appliedIndexes().join())
    }
  }
  await work()
  let isBusy = true
  const load = (async () => {
    while (isBusy) await work()
  })()
  const bytes = await Array.fromAsync((await source.openSnapshot()) ?? [])
  isBusy = false
  await load

  async function restore(name: string, log: readonly LogBatch[] = [], untilMs = Infinity) {
    const stream = async function* <Item>(items: readonly Item[]) {
      yield* items
    }
    const identity = { nodeId: 1, clusterId: 'f'.repeat(32), members: new Map(), nowMs: Date.now() }
    const options = { ...identity, dataDir: join(folder, name), log: stream(log), untilMs }
    const { cutAtMs, groups } = await restoreBackup(stream(bytes), options)
    return { isShort: cutAtMs !== undefined, indexes: groups.map(({ index }) => index) }
  }
  const { indexes } = await restore('snapshot')
  expect(moments).toContain(indexes.join())

  await work()
  const untilMs = Date.now()
  await expect.poll(() => Date.now()).toBeGreaterThan(untilMs)
  await work()
  const batches = source.readLog(indexes, 2 ** 20)?.batches ?? []
  expect(await restore('whole', endInCut(batches))).toEqual({
    isShort: false,
    indexes: source.appliedIndexes(),
  })
  expect(await restore('in mid-work', endInCut(batches), untilMs)).toEqual({ isShort: true, indexes })
  expect(await restore('without its last group', batches.slice(0, -1))).toEqual({ isShort: true, indexes })
})
