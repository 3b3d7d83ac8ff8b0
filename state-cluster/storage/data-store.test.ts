import { cpSync, rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { openData } from './data-folder.ts'
import { entryKey, hardStateKey, logStartKey } from './layout.ts'
import { MemoryDisk } from './memory-store.ts'
import { newIncarnation, writeOfMeta } from './meta.ts'
import type { Store } from './store.ts'
import { storeContract } from './store-contract.ts'

const group = 0 as GroupId
const makeFolder = (): Promise<string> => mkdtemp(join(tmpdir(), 'martillo-data-'))
const one = Uint8Array.of(1)
const stateKey = Uint8Array.of(0, 0, 0x30, 1)
const meta = writeOfMeta({
  clusterId: 'house',
  nodeId: 1,
  groupCount: 1,
  incarnation: newIncarnation(),
  isFounding: false,
})

storeContract('journal and LMDB', async () => {
  const dataDir = await makeFolder()
  let store = await openData(dataDir)
  return {
    store,
    async reopen() {
      await store.close()
      store = await openData(dataDir)
      return store
    },
    async release() {
      await store.close()
      await rm(dataDir, { recursive: true })
    },
  }
})

interface Sync {
  readonly isOfLog: boolean
  readonly end: () => void
}

const microtasks = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

describe('log and state as one store', () => {
  it('STORE22: an entry does not wait for rows of the state, nor they for it', async () => {
    for (const isHeldOfLog of [true, false]) {
      const store = new MemoryDisk().open((_byteCount, end, isOfLog) => {
        if (isOfLog !== isHeldOfLog) end()
      })
      const done: string[] = []
      void store.commit([{ key: entryKey(group, 1), value: one }]).then(() => done.push('log'))
      void store.commit([{ key: stateKey, value: one }]).then(() => done.push('state'))
      await microtasks()
      expect(done).toEqual([isHeldOfLog ? 'state' : 'log'])
    }
  })

  it('STORE21: a commit of both is whole, and nothing later is without it, whatever a crash leaves', async () => {
    const outcomes = new Set<string>()
    for (let ended = 0; ended < 12; ended++)
      for (const log of [true, false])
        for (const state of [true, false]) {
          const disk = new MemoryDisk()
          const syncs: Sync[] = []
          const store = disk.open((_byteCount, end, isOfLog) => syncs.push({ end, isOfLog }))
          const answered: string[] = []
          const commit = (name: string, ...keys: Uint8Array[]): void => {
            const done = store.commit(keys.map((key) => ({ key, value: one })))
            void done.then(() => answered.push(name))
          }
          commit('before', entryKey(group, 1))
          commit('both', logStartKey(group), stateKey)
          commit('after', entryKey(group, 2))
          commit('rest', Uint8Array.of(0, 0, 0x30, 2))
          for (let at = 0; at < ended; at++) {
            await microtasks()
            // The last to come ends first.
            syncs.pop()?.end()
          }
          await microtasks()
          disk.crash({ log, state })
          const again = disk.open()
          const has = (key: Uint8Array): boolean => again.get(key) !== undefined
          const before = has(entryKey(group, 1))
          const both = has(stateKey)
          const after = has(entryKey(group, 2))
          const rest = has(Uint8Array.of(0, 0, 0x30, 2))
          expect(has(logStartKey(group)), 'whole or not at all').toBe(both)
          expect([both && !before, after && !both, rest && !both]).toEqual([false, false, false])
          const there = { before, both, after, rest }
          for (const name of answered) expect(there[name as keyof typeof there], name).toBe(true)
          outcomes.add(JSON.stringify(there))
          // A second start finds the same.
          await again.close()
          const third = disk.open()
          expect(third.get(logStartKey(group)) !== undefined).toBe(both)
        }
    expect(outcomes.size).toBeGreaterThan(3)
  })

  it('STORE21: commits that waited for one of both are reported before those that came later', async () => {
    const syncs: (() => void)[] = []
    // The first that waited has a transaction of its own, the second shares one with what comes later.
    const store = new MemoryDisk().open(
      (_byteCount, end) => syncs.push(end),
      (waiting) => Math.min(waiting, syncs.length < 5 ? 1 : 2),
    )
    const reported: number[] = []
    const commit = (index: number, ...more: Uint8Array[]): void => {
      const writes = [entryKey(group, index), ...more].map((key) => ({ key, value: one }))
      void store.commit(writes).then(() => reported.push(index))
    }
    commit(1, stateKey)
    for (const index of [2, 3]) commit(index)
    for (let at = 0; reported.length === 0; at++) {
      await microtasks()
      syncs[at]?.()
      await microtasks()
    }
    commit(4)
    for (let at = 0; at < 10; at++) {
      for (const end of syncs.splice(0)) end()
      await microtasks()
    }
    expect(reported).toEqual([1, 2, 3, 4])
  })

  it('STORE21: a log that is not that of its state is refused, and one that is missing', async () => {
    const a = await makeFolder()
    const b = await makeFolder()
    const both = (store: Store): Promise<void> =>
      store.commit([meta, { key: stateKey, value: one }, { key: hardStateKey(group), value: one }])
    for (const [dataDir, times] of [
      [a, 1],
      [b, 3],
    ] as const) {
      const store = await openData(dataDir)
      for (let at = 0; at < times; at++) await both(store)
      await store.close()
    }
    const log = join(a, 'state/log')
    rmSync(log, { recursive: true })
    await expect(openData(a)).rejects.toMatchObject({ code: 'data_lost' })
    rmSync(log, { recursive: true })
    cpSync(join(b, 'state/log'), log, { recursive: true })
    await expect(openData(a)).rejects.toMatchObject({ code: 'corrupt' })
    for (const dataDir of [a, b]) await rm(dataDir, { recursive: true })
  })
})
