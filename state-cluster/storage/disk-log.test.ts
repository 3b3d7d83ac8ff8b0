import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { type Entry, entrySize, newConfState } from '../raft/index.ts'
import { storageContract } from '../raft/storage-contract.ts'
import { DiskLog, type LogAppend, type LogPosition, writesOfNewLog } from './disk-log.ts'
import { finishInstall, writeOfInstalling } from './incoming-snapshot.ts'
import { decodeHardState, entryKey, entryRange, hardStateKey, logStartKey } from './layout.ts'
import { MemoryDisk } from './memory-store.ts'
import { type Store, withCommit } from './store.ts'

const groupId = 3 as GroupId
const empty: LogPosition = { index: 0, term: 0, confState: newConfState([]) }

async function makeLog(tailBytesMax: number, checkpoint = empty, keptBytesMax = 2 ** 30) {
  const disk = new MemoryDisk()
  const store = disk.open()
  await store.commit(writesOfNewLog(groupId, checkpoint))
  const open = (at = checkpoint): DiskLog =>
    DiskLog.open({ reader: store, groupId, checkpoint: at, tailBytesMax, keptBytesMax })
  return { disk, store, log: open(), reopen: open }
}

async function append(store: Store, log: DiskLog, what: LogAppend): Promise<void> {
  await store.commit(log.writesOf(what))
  log.settle(what)
}

async function compactAll(store: Store, log: DiskLog, entriesMax = 1_000, keepAfter?: number): Promise<void> {
  for (;;) {
    const writes = log.compaction(entriesMax, keepAfter)
    if (writes === undefined) return
    await store.commit(writes)
  }
}

const entry = (index: number, term: number, size = 1): Entry => ({
  type: 'EntryNormal',
  term,
  index,
  data: new Uint8Array(size).fill(index),
})

describe('disk log as the core’s storage', () => {
  for (const tailBytesMax of [0, 1_000_000]) {
    const contract = storageContract(async () => {
      const { store, log } = await makeLog(tailBytesMax)
      const { confState } = { confState: newConfState([1, 2, 3]) }
      return {
        storage: log,
        append: (entries) => append(store, log, { entries, commit: 0 }),
        setHardState: (hardState) => append(store, log, { entries: [], commit: 0, hardState }),
        async applySnapshot({ metadata }) {
          const hardState = { ...log.initialState().hardState, commit: metadata.index }
          await store.commit(log.writesOfReplacement(metadata, hardState))
          log.replaced(metadata, hardState)
        },
        createSnapshot(index) {
          log.checkpointed({ index, term: log.term(index), confState })
        },
        async compact(index) {
          log.checkpointed({ index, term: log.term(index), confState })
          await compactAll(store, log)
        },
        release: () => store.close(),
      }
    })
    for (const { name, run } of contract) {
      // The state of a snapshot is streamed from the store, not carried in its data.
      const isItsOwn = name.startsWith('a snapshot is the latest')
      const needsNoTail = tailBytesMax > 0 && name.includes('compact')
      if (!isItsOwn && !needsNoTail) it(`${name} (${tailBytesMax} bytes in memory)`, run)
    }
  }

  it('a snapshot names the checkpoint', async () => {
    const { log } = await makeLog(0, { index: 7, term: 2, confState: newConfState([1]) })
    expect(log.snapshot().metadata).toEqual({ index: 7, term: 2, confState: newConfState([1]) })
    log.checkpointed({ index: 9, term: 3, confState: newConfState([1, 2]) })
    expect(log.snapshot().metadata.index).toBe(9)
  })
})

describe('disk log', () => {
  it('STORE5: a new log begins at its position, with no vote', async () => {
    const { store, log } = await makeLog(0, { index: 7, term: 2, confState: newConfState([1]) })
    expect(log.initialState().hardState).toEqual({ term: 2, vote: 0, commit: 7 })
    const key = hardStateKey(groupId)
    expect(decodeHardState(key, store.get(key) as Uint8Array)).toEqual({ term: 2, vote: 0, commit: 7 })
    expect([log.firstIndex(), log.lastIndex(), log.term(7)]).toEqual([8, 7, 2])
    const fresh = await makeLog(0)
    expect(fresh.log.snapshot().metadata.index).toBe(0)
  })

  it('SNAP1: no snapshot is named that does not know all members', async () => {
    const { log } = await makeLog(0, { index: 7, term: 2, confState: newConfState([1]) })
    log.membersChanged(9)
    expect(() => log.snapshot()).toThrow(
      expect.objectContaining({ code: 'snapshot_temporarily_unavailable' }),
    )
    log.checkpointed({ index: 9, term: 2, confState: newConfState([1]) })
    expect(log.snapshot().metadata.index).toBe(9)
  })

  it('STORE5: the bound on memory counts each entry once, up to the last byte', async () => {
    const three = [entry(1, 1, 30), entry(2, 1, 30), entry(3, 1, 30)]
    const bytes = three.reduce((sum, one) => sum + entrySize(one), 0)
    // Entries in memory are not compacted, which shows how many there are.
    const compactedTo = (log: DiskLog): number | undefined => {
      log.checkpointed({ index: log.lastIndex(), term: 1, confState: empty.confState })
      return log.compaction(1_000) === undefined ? undefined : log.firstIndex() - 1
    }
    const made = async (bytesMax: number, appends: readonly Entry[][]) => {
      const { store, log, reopen } = await makeLog(bytesMax)
      for (const entries of appends) await append(store, log, { entries, commit: 0 })
      return { log, reopened: reopen() }
    }
    for (const [bytesMax, expected] of [[bytes, undefined] as const, [bytes - 1, 1] as const]) {
      const { log, reopened } = await made(bytesMax, [three])
      expect([compactedTo(log), compactedTo(reopened)]).toEqual([expected, expected])
    }
    const compactedAfter = async (bytesMax: number, ...appends: Entry[][]) =>
      compactedTo((await made(bytesMax, appends)).log)
    // Replaced entries free their bytes, whether a part of the tail goes or all of it.
    const part = [three, [entry(2, 2, 30), entry(3, 2, 30)]]
    expect(await compactedAfter(bytes, ...part)).toBeUndefined()
    const all = [...part, [entry(1, 3, 30), entry(2, 3, 30)], [entry(3, 3, 30)]]
    expect(await compactedAfter(bytes, ...all)).toBeUndefined()
    expect(await compactedAfter(bytes, ...all, [entry(4, 3, 30)])).toBe(1)
    // Also where the tail and entries before it go.
    const long = [three, [1, 2, 3, 4, 5].map((index) => entry(index, 1, 30))]
    expect(await compactedAfter(bytes - 1, ...long)).toBe(3)
    const shorter = [...long, [entry(2, 4, 30), entry(3, 4, 29)]]
    expect(await compactedAfter(bytes - 1, ...shorter)).toBe(1)
    const shortest = [...shorter, [entry(1, 5, 30), entry(2, 5, 29)]]
    expect(await compactedAfter(bytes - 1, ...shortest)).toBeUndefined()
    expect(await compactedAfter(bytes - 1, ...shortest, [entry(3, 5, 30)])).toBeUndefined()
  })

  it('STORE5: entries are read up to a size, across disk and memory, at least one', async () => {
    const six = [1, 2, 3, 4, 5, 6].map((index) => entry(index, 1, 30))
    const size = entrySize(six[0] as Entry)
    for (const tailBytesMax of [0, 3 * size, 1e6]) {
      const { store, log } = await makeLog(tailBytesMax)
      await append(store, log, { entries: six, commit: 0 })
      for (let count = 1; count <= 6; count++) {
        expect(log.entries(1, 7, count * size)).toEqual(six.slice(0, count))
        expect(log.entries(1, 7, (count + 1) * size - 1)).toEqual(six.slice(0, count))
      }
      expect(log.entries(1, 7, 0)).toEqual(six.slice(0, 1))
      expect(log.entries(4, 6, 1e6)).toEqual(six.slice(3, 5))
      for (const lo of [1, 4, 6]) expect(log.entries(lo, lo, 1e6)).toEqual([])
      expect(() => log.entries(1, 8, 1e6)).toThrow('entries are read up to the last one')
      expect(() => log.entries(7, 7, 1e6)).toThrow(expect.objectContaining({ code: 'unavailable' }))
      expect(() => log.entries(0, 7, 1e6)).toThrow(expect.objectContaining({ code: 'compacted' }))
      expect(() => log.term(7)).toThrow(expect.objectContaining({ code: 'unavailable' }))
    }
  })

  it('STORE5: the tail is answered from memory', async () => {
    const { store, log } = await makeLog(1e6)
    await append(store, log, { entries: [entry(1, 3), entry(2, 4)], commit: 0 })
    await store.close()
    expect([log.term(1), log.term(2)]).toEqual([3, 4])
    expect(log.entries(1, 3, 1e6)).toHaveLength(2)
  })

  it('STORE5: an append takes the place of all entries from its first one on, also of those still being written', async () => {
    for (const tailBytesMax of [0, 1e6]) {
      const { store, log, reopen } = await makeLog(tailBytesMax)
      const first: LogAppend = { entries: [entry(1, 1), entry(2, 1), entry(3, 1)], commit: 0 }
      const second: LogAppend = { entries: [entry(2, 2)], commit: 0 }
      const written = [store.commit(log.writesOf(first)), store.commit(log.writesOf(second))]
      await Promise.all(written)
      expect(() => log.settle(second)).toThrow('in their order')
      const again = reopen()
      expect([again.lastIndex(), again.term(1), again.term(2)]).toEqual([2, 1, 2])
    }
  })

  it('STORE5: what a compaction or a snapshot has passed is not written again', async () => {
    const { store, log } = await makeLog(0)
    await append(store, log, { entries: [entry(1, 1), entry(2, 1), entry(3, 1)], commit: 3 })
    log.checkpointed({ index: 2, term: 1, confState: empty.confState })
    await compactAll(store, log)
    const late: LogAppend = { entries: [entry(1, 1), entry(2, 1)], commit: 3 }
    expect(log.writesOf(late)).toEqual([])
    log.settle(late)
    expect([log.firstIndex(), log.lastIndex()]).toEqual([3, 3])
    await append(store, log, { entries: [entry(2, 1), entry(3, 2), entry(4, 2)], commit: 3 })
    expect([log.firstIndex(), log.lastIndex(), log.term(3), log.term(2)]).toEqual([3, 4, 2, 1])
    expect(store.get(entryKey(groupId, 2))).toBeUndefined()
  })

  it('SNAP9: an old log of any length is removed in bounded commits', async () => {
    const { store, log, reopen } = await makeLog(1e6)
    const entries = Array.from({ length: 3_000 }, (_, at) => entry(at + 1, 1))
    await append(store, log, { entries, commit: 2_900 })
    const position = { index: 2_950, term: 5, confState: newConfState([1, 2]), stateHash: '' }
    const sizes: number[] = []
    const counted = withCommit(store, (writes) => {
      sizes.push(writes.length)
      return store.commit(writes)
    })
    const hardState = { term: 6, vote: 2, commit: 2_950 }
    await counted.commit([
      ...log.writesOfReplacement(position, hardState),
      writeOfInstalling(groupId, position),
    ])
    expect(reopen(position).lastIndex(), 'also where it is killed here').toBe(2_950)
    await finishInstall(counted, groupId)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(512)
    expect([...store.range(entryRange(groupId, 0, 1e6))]).toEqual([])
  })

  it('SNAP2: a replacement leaves no entry that counts, in memory or on the disk', async () => {
    for (const tailBytesMax of [0, 1e6]) {
      const { store, log, reopen } = await makeLog(tailBytesMax)
      await append(store, log, { entries: [entry(1, 1), entry(2, 1)], commit: 1 })
      const under: LogAppend = { entries: [entry(3, 1), entry(4, 1)], commit: 1 }
      const position: LogPosition = { index: 9, term: 5, confState: newConfState([1, 2]) }
      const hardState = { term: 6, vote: 2, commit: 9 }
      const first = store.commit(log.writesOf(under))
      const writes = log.writesOfReplacement(position, hardState)
      const second = store.commit(writes)
      await Promise.all([first, second])
      log.settle(under)
      log.replaced(position, hardState)
      for (const one of [log, reopen(position)]) {
        expect([one.firstIndex(), one.lastIndex(), one.term(9)]).toEqual([10, 9, 5])
        expect(one.initialState()).toEqual({ hardState, confState: position.confState })
      }
      await append(store, log, { entries: [entry(10, 6)], commit: 9 })
      expect(store.get(entryKey(groupId, 10))).toBeDefined()
      expect(reopen(position).lastIndex()).toBe(10)
      // A log that was longer than the snapshot has nothing left to remove.
      await append(store, log, { entries: [11, 12, 13].map((index) => entry(index, 6)), commit: 9 })
      const next: LogPosition = { index: 11, term: 7, confState: empty.confState }
      await store.commit(log.writesOfReplacement(next, { term: 7, vote: 0, commit: 11 }))
      log.replaced(next, { term: 7, vote: 0, commit: 11 })
      expect(reopen(next).lastIndex(), 'what followed the snapshot is gone').toBe(11)
      const after: LogAppend = { entries: [entry(12, 7)], commit: 11 }
      expect(log.writesOf(after).map(({ key }) => key)).toEqual([entryKey(groupId, 12)])
    }
  })

  it('STORE5: a commit index counts once it is beside an entry, and never falls', async () => {
    const { store, log } = await makeLog(0)
    await append(store, log, { entries: [], commit: 0, hardState: { term: 1, vote: 1, commit: 0 } })
    const commitAfter = async (entries: Entry[], commit: number): Promise<number> => {
      await append(store, log, { entries, commit })
      return log.initialState().hardState.commit
    }
    expect(await commitAfter([entry(1, 1), entry(2, 1)], 1)).toBe(1)
    expect(await commitAfter([], 2)).toBe(1)
    expect(await commitAfter([entry(3, 1)], 2)).toBe(2)
    expect(await commitAfter([entry(4, 1)], 1)).toBe(2)
    expect(log.initialState().hardState).toEqual({ term: 1, vote: 1, commit: 2 })
  })

  it('STORE5: a piece of compaction removes its own entries, as many as allowed', async () => {
    const { store, log } = await makeLog(0)
    await append(store, log, { entries: [1, 2, 3, 4, 5].map((index) => entry(index, 1)), commit: 5 })
    log.checkpointed({ index: 4, term: 1, confState: empty.confState })
    for (const to of [3, 4]) {
      const from = log.firstIndex()
      const writes = log.compaction(3) ?? []
      const removed = Array.from({ length: to - from + 1 }, (_, at) => entryKey(groupId, from + at))
      expect(writes.map(({ key }) => key)).toEqual([logStartKey(groupId), ...removed])
      await store.commit(writes)
    }
    expect(log.compaction(3)).toBeUndefined()
  })

  it('STORE16: what compaction removes is not read any more, also before the disk has reported it', async () => {
    const { store, log } = await makeLog(0)
    await append(store, log, { entries: [1, 2, 3].map((index) => entry(index, 1)), commit: 3 })
    log.checkpointed({ index: 2, term: 1, confState: empty.confState })
    const reported = store.commit(log.compaction(1_000) ?? [])
    expect(log.firstIndex()).toBe(3)
    expect(log.term(2)).toBe(1)
    expect(() => log.term(1)).toThrow('compacted')
    expect(() => log.entries(2, 4, 1_000)).toThrow('compacted')
    await reported
  })

  it('STORE6: a log whose first entries are lost does not open', async () => {
    const { store, log, reopen } = await makeLog(1e6)
    await append(store, log, { entries: [entry(1, 1), entry(2, 1)], commit: 0 })
    await store.commit([{ key: entryKey(groupId, 1), value: undefined }])
    expect(() => reopen()).toThrow(expect.objectContaining({ code: 'corrupt' }))
  })

  it('STORE6: a log that ends before its commit index, or begins after its checkpoint, does not open', async () => {
    const { store, log, reopen } = await makeLog(0, { index: 5, term: 1, confState: empty.confState })
    expect(() => reopen(empty)).toThrow('do not fit together')
    await append(store, log, {
      entries: [entry(6, 1)],
      commit: 6,
      hardState: { term: 1, vote: 1, commit: 6 },
    })
    expect(reopen({ index: 6, term: 1, confState: empty.confState }).lastIndex()).toBe(6)
    expect(() => reopen({ index: 7, term: 1, confState: empty.confState })).toThrow('do not fit together')
  })

  it('STORE5: what was settled is what is there, in memory, on the disk and after opening it again', async () => {
    const step = fc.oneof(
      fc.record({
        kind: fc.constant('append' as const),
        back: fc.nat(6),
        count: fc.integer({ min: 1, max: 8 }),
        size: fc.nat(60),
        commitShare: fc.nat(100),
      }),
      fc.record({
        kind: fc.constant('compact' as const),
        share: fc.nat(100),
        entriesMax: fc.integer({ min: 1, max: 5 }),
      }),
      fc.record({ kind: fc.constant('reopen' as const) }),
    )
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 40 }),
        fc.constantFrom(0, 40, 200, 1e6),
        async (steps, tail) => {
          const { store, log: first, reopen } = await makeLog(tail)
          let log = first
          let model: Entry[] = []
          let start = { index: 0, term: 0 }
          let checkpoint = empty
          let term = 1
          let commit = 0
          for (const one of steps) {
            if (one.kind === 'append') {
              const last = start.index + model.length
              const from = Math.max(commit + 1, last + 1 - one.back)
              term += one.back > 0 ? 1 : 0
              const entries = Array.from({ length: one.count }, (_, i) => entry(from + i, term, one.size))
              model = [...model.slice(0, from - start.index - 1), ...entries]
              commit += Math.floor(((from - 1 + one.count - commit) * one.commitShare) / 100)
              await append(store, log, { entries, commit })
            } else if (one.kind === 'compact') {
              const index =
                checkpoint.index +
                Math.floor(((start.index + model.length - checkpoint.index) * one.share) / 100)
              checkpoint = { index, term: log.term(index), confState: empty.confState }
              commit = Math.max(commit, index)
              log.checkpointed(checkpoint)
              await compactAll(store, log, one.entriesMax)
              const firstIndex = log.firstIndex()
              expect(firstIndex - 1).toBeLessThanOrEqual(checkpoint.index)
              if (tail === 0) expect(firstIndex - 1).toBe(checkpoint.index)
              const dropped = model.splice(0, firstIndex - 1 - start.index).at(-1)
              if (dropped) start = dropped
            } else {
              log = reopen(checkpoint)
              expect(log.initialState().hardState).toEqual({ term: 0, vote: 0, commit })
            }
            expect([log.firstIndex(), log.lastIndex()]).toEqual([start.index + 1, start.index + model.length])
            expect(log.term(start.index)).toBe(start.term)
            for (const { index, term: own } of model) expect(log.term(index)).toBe(own)
            if (model.length === 0) continue
            const all = log.entries(log.firstIndex(), log.lastIndex() + 1, Number.POSITIVE_INFINITY)
            expect(all).toEqual(model)
          }
          expect([...store.range({ from: entryKey(groupId, 0), to: entryKey(groupId, 1e6) })].length).toBe(
            model.length,
          )
        },
      ),
      { numRuns: 150 },
    )
  })

  it('STORE5: hard state survives, and a commit index behind the checkpoint is brought up to it', async () => {
    const { store, log, reopen } = await makeLog(0)
    await append(store, log, {
      entries: [entry(1, 4), entry(2, 4)],
      commit: 1,
      hardState: { term: 4, vote: 2, commit: 1 },
    })
    expect(reopen().initialState().hardState).toEqual({ term: 4, vote: 2, commit: 1 })
    const later = reopen({ index: 2, term: 4, confState: newConfState([1]) })
    expect(later.initialState()).toEqual({
      hardState: { term: 4, vote: 2, commit: 2 },
      confState: newConfState([1]),
    })
  })

  it('SNAP5: entries that others need stay on the disk, but not beyond the bound', async () => {
    const { store, log } = await makeLog(0, empty, 10_000)
    let last = 0
    const add = async (count: number): Promise<void> => {
      for (const end = last + count; last < end;)
        await append(store, log, { entries: [entry(++last, 1, 100)], commit: 0 })
      log.checkpointed({ index: last, term: 1, confState: empty.confState })
    }
    await add(50)
    await compactAll(store, log, 7, 20)
    expect(log.firstIndex()).toBe(21)
    expect(log.entries(21, 51, Number.POSITIVE_INFINITY)).toHaveLength(30)
    await add(950)
    await compactAll(store, log, 7, 20)
    const kept = log.lastIndex() - log.firstIndex() + 1
    expect(kept, 'about 10,000 bytes of entries of 100').toBeLessThanOrEqual(100)
    expect(kept).toBeGreaterThan(80)
    await append(store, log, { entries: [entry(960, 2, 100)], commit: 0 })
    last = 960
    expect(log.entries(log.firstIndex(), 961, Number.POSITIVE_INFINITY)).toHaveLength(961 - log.firstIndex())
    await add(40)
    await compactAll(store, log, 7, 950)
    expect(log.firstIndex()).toBe(951)
    await compactAll(store, log)
    expect(log.firstIndex(), 'nobody needs any').toBe(1_001)
  })

  it('SNAP5: entries that are gone, or were replaced by a snapshot, do not count against the bound', async () => {
    const { store, log } = await makeLog(0, empty, 10_000)
    const add = async (from: number, to: number): Promise<void> => {
      const entries = Array.from({ length: to - from + 1 }, (_, at) => entry(from + at, 1, 100))
      await append(store, log, { entries, commit: 0 })
      log.checkpointed({ index: to, term: 1, confState: empty.confState })
    }
    await add(1, 50)
    await compactAll(store, log)
    expect(log.firstIndex()).toBe(51)
    await add(51, 110)
    await compactAll(store, log, 1_000, 50)
    expect(log.firstIndex(), '6,000 of 10,000 bytes').toBe(51)
    const position: LogPosition = { index: 200, term: 1, confState: empty.confState }
    const hardState = { term: 1, vote: 0, commit: 200 }
    await store.commit(log.writesOfReplacement(position, hardState))
    log.replaced(position, hardState)
    await add(201, 270)
    await compactAll(store, log, 1_000, 200)
    expect(log.firstIndex(), '7,000 of 10,000 bytes').toBe(201)
  })

  it('STORE5: a commit index that is known with entries needs no row, and goes with entries that are replaced', async () => {
    for (const tailBytesMax of [0, 1e6]) {
      const { store, log, reopen } = await makeLog(tailBytesMax)
      const row = store.get(hardStateKey(groupId))
      await append(store, log, { entries: [entry(1, 4), entry(2, 4), entry(3, 4)], commit: 0 })
      await append(store, log, { entries: [entry(3, 5), entry(4, 5)], commit: 2 })
      expect(reopen().initialState().hardState).toEqual({ term: 0, vote: 0, commit: 2 })
      await append(store, log, { entries: [entry(3, 6)], commit: 2 })
      expect(reopen().initialState().hardState).toEqual({ term: 0, vote: 0, commit: 2 })
      expect(log.initialState().hardState).toEqual(reopen().initialState().hardState)
      expect(store.get(hardStateKey(groupId))).toEqual(row)
    }
  })

  it('STORE6: a damaged entry, a hole, a lost end and a lost record are found', async () => {
    const damages: ((disk: MemoryDisk, store: Store) => Promise<unknown> | unknown)[] = [
      (disk) => disk.flipBit(entryKey(groupId, 2), 70),
      (disk) => disk.flipBit(entryKey(groupId, 2), 3),
      (disk) => disk.flipBit(hardStateKey(groupId), 40),
      (disk) => disk.flipBit(logStartKey(groupId), 40),
      (_, store) => store.commit([{ key: entryKey(groupId, 2), value: undefined }]),
      (_, store) => store.commit([{ key: entryKey(groupId, 1), value: undefined }]),
      (_, store) => store.commit([{ key: entryKey(groupId, 3), value: undefined }]),
      (_, store) => store.commit([{ key: hardStateKey(groupId), value: undefined }]),
      (_, store) => store.commit([{ key: logStartKey(groupId), value: undefined }]),
      (_, store) =>
        store.commit([{ key: entryKey(groupId, 2), value: store.get(entryKey(groupId, 1)) as Uint8Array }]),
    ]
    for (const damage of damages) {
      for (const tailBytesMax of [0, 1e6]) {
        const { disk, store, log, reopen } = await makeLog(tailBytesMax)
        await append(store, log, {
          entries: [entry(1, 1, 20), entry(2, 1, 20), entry(3, 1, 20)],
          commit: 3,
          hardState: { term: 1, vote: 1, commit: 3 },
        })
        await damage(disk, store)
        expect(() => reopen().entries(1, 4, Number.POSITIVE_INFINITY)).toThrow(
          expect.objectContaining({ code: 'corrupt' }),
        )
      }
    }
  })
})

describe('rewriting an entry', () => {
  it.each([1, 2, 3, 4, 5])('replaces entry %i of 5 on disk, and in a tail of three', async (index) => {
    const entries = [1, 2, 3, 4, 5, 6].map((at) => entry(at, 1, 8))
    const { log, reopen, store } = await makeLog(3 * entrySize(entry(1, 1, 8)))
    await append(store, log, { entries: entries.slice(0, 5), commit: 5 })

    const erased = { ...entry(index, 1), data: new Uint8Array(8) }
    await log.rewrite(erased, (write) => store.commit([write]))

    const expected = entries.with(index - 1, erased)
    for (const one of [log, reopen()]) expect(one.entries(1, 6, 1_000)).toEqual(expected.slice(0, 5))

    // The tail has kept its size: after one more entry, it can serve the last three without the disk, and no more.
    await append(store, log, { entries: entries.slice(5), commit: 5 })
    await store.commit(entries.map((one) => ({ key: entryKey(groupId, one.index), value: undefined })))
    expect(log.entries(4, 7, 1_000)).toEqual(expected.slice(3))
    expect(() => log.entries(3, 4, 1_000)).toThrow()
  })
})

it.each([2, 3])('names entry %i of 3 if it is missing from the disk', async (index) => {
  const { log, store } = await makeLog(0)
  await append(store, log, { entries: [entry(1, 1), entry(2, 1), entry(3, 1)], commit: 3 })
  await store.commit([{ key: entryKey(groupId, index), value: undefined }])
  expect(() => log.entries(1, 4, 1_000)).toThrow(`entry ${index}`)
})
