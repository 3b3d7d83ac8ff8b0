/** The log writer against a disk whose syncs the test ends one by one. */
import { describe, expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import {
  EMPTY_BYTES,
  type Entry,
  type HardState,
  type Message,
  newConfState,
  newMessage,
} from '../raft/index.ts'
import { DiskLog, type LogPosition, writesOfNewLog } from '../storage/disk-log.ts'
import { commitBeside, entryKey, hardStateKey } from '../storage/layout.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import { slowdownMsOf } from './checkpointing.ts'
import { LogWriter, rowLagMax } from './log-writer.ts'

const groupId = 5 as GroupId
const start: LogPosition = { index: 0, term: 0, confState: newConfState([1, 2, 3]) }

/** What `append` is called with; absent fields are as Raft leaves them when nothing has changed. */
type Given = Partial<Pick<Message, 'entries' | 'term' | 'vote' | 'commit' | 'snapshot' | 'responses'>>

const appendOf = (given: Given): Message => ({ ...newMessage('MsgStorageAppend', -1), ...given })
const response = (index: number): Message => ({ ...newMessage('MsgAppResp', 2), index })
const entriesOf = (term: number, ...indexes: readonly number[]): Entry[] =>
  indexes.map((index) => ({ type: 'EntryNormal', term, index, data: EMPTY_BYTES }))
const snapshotAt = (index: number, term: number) => ({
  data: EMPTY_BYTES,
  metadata: { index, term, confState: start.confState },
})

/** A writer, its disk, and what it reported to the replica. */
class Fixture {
  readonly disk = new MemoryDisk()
  readonly answered: number[] = []
  readonly installed: string[] = []
  readonly failures: unknown[] = []
  /** Syncs that have ended. */
  syncs = 0
  writer!: LogWriter<string>
  log!: DiskLog
  /** Throws where a snapshot's rows are not here, as an installer does. */
  begins = true
  finish = async (): Promise<string> => 'state'
  /** Of entries that come now. */
  slowdownMs = 0
  readonly slowed: number[] = []
  /** Set where entries are slowed down: lets time go by. */
  go: (() => void) | undefined
  readonly #syncs: (() => void)[] = []

  static async open(): Promise<Fixture> {
    const fixture = new Fixture()
    const store = fixture.disk.open()
    await store.commit(writesOfNewLog(groupId, start))
    await store.close()
    await fixture.start()
    return fixture
  }

  async start(checkpoint = start): Promise<void> {
    const store = this.disk.open((_byteCount, done) => this.#syncs.push(done))
    const limits = { tailBytesMax: 1_000, keptBytesMax: 1_000 }
    this.log = DiskLog.open({ reader: store, groupId, checkpoint, ...limits })
    this.writer = new LogWriter<string>({
      store,
      log: this.log,
      monotonicMs: () => 0,
      installer: {
        begin: ({ metadata }) => {
          if (!this.begins) throw new Error('its rows are not here')
          return { position: metadata, writes: [] }
        },
        finish: () => this.finish(),
      },
      written: (responses) => this.answered.push(...responses.map(({ index }) => index)),
      installed: (state) => this.installed.push(state),
      slowdownMs: () => this.slowdownMs,
      slowed: (ms) => this.slowed.push(ms),
      after: (_ms, run) => {
        this.go = run
      },
      run: (work) => work(),
      failed: (error) => this.failures.push(error),
    })
  }

  append(given: Given): void {
    this.writer.append(appendOf(given))
  }

  /** Syncs that were asked for; one transaction is under way at a time. A store begins one in a microtask. */
  async syncCount(): Promise<number> {
    for (let turn = 0; turn < 8; turn++) await Promise.resolve()
    return this.#syncs.length
  }

  /** Ends every sync that is under way, and those that follow from them. */
  async settle(): Promise<void> {
    do {
      for (const done of this.#syncs.splice(0)) {
        this.syncs += 1
        done()
      }
      for (let turn = 0; turn < 8; turn++) await Promise.resolve()
    } while (this.#syncs.length > 0)
  }

  /** Cuts the power, opens the disk again, and says which hard state it holds. */
  async afterCrash(checkpoint = start): Promise<HardState> {
    this.disk.crash(false)
    this.#syncs.length = 0
    await this.start(checkpoint)
    return this.log.initialState().hardState
  }

  row(): string {
    return Buffer.from(this.disk.read(hardStateKey(groupId)) ?? EMPTY_BYTES).toString('hex')
  }
}

describe('what an append writes', () => {
  it('STORE1: its responses leave when it and all before it are durable, in their order', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 1, vote: 1, entries: entriesOf(1, 1), responses: [response(1)] })
    fixture.append({ responses: [response(2)] })
    fixture.append({ entries: entriesOf(1, 2), responses: [response(3)] })
    await Promise.resolve()
    expect(fixture.answered).toEqual([])
    await fixture.settle()
    expect(fixture.answered).toEqual([1, 2, 3])
    expect(fixture.log.lastIndex()).toBe(2)
  })

  it('STORE5: term and vote are written with the append that brings them, with and without entries', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 3, vote: 2 })
    await fixture.settle()
    expect(await fixture.afterCrash()).toEqual({ term: 3, vote: 2, commit: 0 })
    // A vote in a term that is on the disk already.
    fixture.append({ term: 4, vote: 0, entries: entriesOf(4, 1), responses: [response(1)] })
    await fixture.settle()
    fixture.append({ term: 4, vote: 3, responses: [response(1)] })
    await fixture.settle()
    expect(await fixture.afterCrash()).toEqual({ term: 4, vote: 3, commit: 0 })
    expect(fixture.log.lastIndex()).toBe(1)
  })

  it('STORE5: a commit index is durable with the next entries, and not worth a sync alone', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 1, vote: 1, entries: entriesOf(1, 1, 2) })
    await fixture.settle()
    fixture.append({ term: 1, vote: 1, commit: 2 })
    expect(await fixture.syncCount()).toBe(0)
    expect((await fixture.afterCrash()).commit).toBe(0)
    fixture.append({ term: 1, vote: 1, commit: 2 })
    fixture.append({ entries: entriesOf(1, 3) })
    await fixture.settle()
    expect(await fixture.afterCrash()).toEqual({ term: 1, vote: 1, commit: 2 })
  })

  it('STORE5: the row of the hard state follows when it lags by its bound, not before', async () => {
    const fixture = await Fixture.open()
    const some = Array.from({ length: rowLagMax + 1 }, (_, at) => at + 1)
    fixture.append({ term: 1, vote: 1, entries: entriesOf(1, ...some) })
    await fixture.settle()
    const before = fixture.row()
    fixture.append({ term: 1, vote: 1, commit: rowLagMax - 1, entries: entriesOf(1, rowLagMax + 2) })
    await fixture.settle()
    expect(fixture.row()).toBe(before)
    fixture.append({ term: 1, vote: 1, commit: rowLagMax })
    expect(await fixture.syncCount()).toBe(0)
    expect(fixture.row()).toBe(before)
    fixture.append({ entries: entriesOf(1, rowLagMax + 3) })
    await fixture.settle()
    const after = fixture.row()
    expect(after).not.toBe(before)
    fixture.append({ term: 1, vote: 1, commit: rowLagMax + 1, entries: entriesOf(1, rowLagMax + 4) })
    await fixture.settle()
    expect(fixture.row()).toBe(after)
  })

  it('STORE23: entries that are slowed down are written in their order, and a vote takes them along', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 2, vote: 1 })
    await fixture.settle()
    fixture.slowdownMs = 25
    fixture.append({ entries: entriesOf(2, 1), responses: [response(1)] })
    fixture.slowdownMs = 0
    fixture.append({ entries: entriesOf(2, 2), responses: [response(2)] })
    fixture.append({ responses: [response(3)] })
    await fixture.settle()
    expect(fixture.answered).toEqual([])
    fixture.go?.()
    await fixture.settle()
    expect(fixture.answered).toEqual([1, 2, 3])
    fixture.slowdownMs = 25
    fixture.append({ entries: entriesOf(2, 3), responses: [response(4)] })
    fixture.append({ term: 3, vote: 2, responses: [response(5)] })
    await fixture.settle()
    expect(fixture.answered).toEqual([1, 2, 3, 4, 5])
    fixture.append({ entries: entriesOf(3, 4), responses: [response(6)] })
    fixture.append({ snapshot: snapshotAt(9, 3), responses: [response(9)] })
    await fixture.settle()
    expect(fixture.answered).toEqual([1, 2, 3, 4, 5, 6, 9])
    expect(fixture.slowed).toEqual([25, 25, 25])
  })

  it('STORE23: a changed vote or term is not slowed down, nor is an append without entries', async () => {
    const fixture = await Fixture.open()
    fixture.slowdownMs = 1
    const isWritten = async (given: Given): Promise<boolean> => {
      const index = fixture.answered.length + 1
      fixture.append({ ...given, responses: [response(index)] })
      await fixture.settle()
      return fixture.answered.at(-1) === index
    }
    expect(await isWritten({}), 'no entries').toBe(true)
    expect(await isWritten({ term: 1, vote: 0, entries: entriesOf(1, 1) }), 'the first term').toBe(true)
    expect(await isWritten({ term: 1, vote: 2, entries: entriesOf(1, 2) }), 'a vote in it').toBe(true)
    expect(await isWritten({ term: 2, vote: 2, entries: entriesOf(2, 3) }), 'the same vote, a new term').toBe(
      true,
    )
    expect(fixture.slowed).toEqual([])
    expect(await isWritten({ term: 2, vote: 2, commit: 3, entries: entriesOf(2, 4) }), 'a commit index').toBe(
      false,
    )
    expect(fixture.slowed).toEqual([1])
    fixture.go?.()
    await fixture.settle()
    expect(fixture.answered).toEqual([1, 2, 3, 4, 5])
  })

  it('STORE23: more than eight times what begins a checkpoint slows entries down', () => {
    const settings = { checkpointRows: 100, checkpointBytes: 1_000 }
    const waitMs = (unsavedCount: number, bytesSinceCheckpoint: number): number =>
      slowdownMsOf({ unsavedCount, bytesSinceCheckpoint }, settings)
    expect([waitMs(800, 8_000), waitMs(900, 0), waitMs(0, 10_000), waitMs(1e6, 0)]).toEqual([0, 25, 50, 250])
  })

  it('STORE5: the same hard state again is not written', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 2, vote: 1 })
    await fixture.settle()
    fixture.append({ term: 2, vote: 1 })
    fixture.append({})
    expect(await fixture.syncCount()).toBe(0)
    fixture.append({ responses: [response(9)] })
    await fixture.settle()
    expect(fixture.answered).toEqual([9])
  })
})

describe('what a snapshot replaces', () => {
  it('SNAP2: it leaves the vote and the term as they were', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 7, vote: 3 })
    await fixture.settle()
    fixture.append({ snapshot: snapshotAt(20, 6), responses: [response(20)] })
    await fixture.settle()
    expect(fixture.installed).toEqual(['state'])
    expect(fixture.answered).toEqual([20])
    expect(await fixture.afterCrash(snapshotAt(20, 6).metadata)).toEqual({ term: 7, vote: 3, commit: 20 })
  })

  for (const [term, vote] of [
    [8, 1],
    [1, 2],
  ] as const) {
    it(`SNAP2: term ${term} and vote ${vote} that come with it are in the same commit`, async () => {
      const fixture = await Fixture.open()
      fixture.finish = () => new Promise(() => undefined)
      fixture.append({ term, vote, commit: 20, snapshot: snapshotAt(20, term) })
      await fixture.settle()
      expect(fixture.writer.isInstalling).toBe(true)
      expect(await fixture.afterCrash(snapshotAt(20, term).metadata)).toEqual({ term, vote, commit: 20 })
    })
  }

  it('SNAP2: the commit index is that of the snapshot where the message names an earlier one', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 8, vote: 1, commit: 5, snapshot: snapshotAt(20, 8) })
    await fixture.settle()
    expect(fixture.log.initialState().hardState).toEqual({ term: 8, vote: 1, commit: 20 })
    expect(await fixture.afterCrash(snapshotAt(20, 8).metadata)).toEqual({ term: 8, vote: 1, commit: 20 })
  })

  it('SNAP2: what follows it carries its commit index, and does not write the hard state again', async () => {
    const fixture = await Fixture.open()
    fixture.append({ term: 8, vote: 1 })
    await fixture.settle()
    fixture.append({ snapshot: snapshotAt(20, 8) })
    await fixture.settle()
    fixture.append({ entries: entriesOf(8, 21) })
    await fixture.settle()
    expect(commitBeside(fixture.disk.read(entryKey(groupId, 21)) ?? EMPTY_BYTES)).toBe(20)
    fixture.append({ term: 9, vote: 2, commit: 30, snapshot: snapshotAt(30, 8) })
    fixture.syncs = 0
    await fixture.settle()
    expect([fixture.installed.length, fixture.syncs]).toEqual([2, 1])
  })

  it('SNAP2: later appends wait for it, and are written in their order', async () => {
    const fixture = await Fixture.open()
    let release = (): void => {}
    fixture.finish = () =>
      new Promise((resolve) => {
        release = () => resolve('late')
      })
    fixture.append({ term: 2, snapshot: snapshotAt(10, 2), responses: [response(10)] })
    fixture.append({ entries: entriesOf(2, 11), responses: [response(11)] })
    fixture.append({ entries: entriesOf(2, 12), responses: [response(12)] })
    await fixture.settle()
    expect([fixture.writer.isInstalling, fixture.installed, fixture.answered]).toEqual([true, [], []])
    release()
    await fixture.settle()
    expect([fixture.writer.isInstalling, fixture.installed]).toEqual([false, ['late']])
    expect(fixture.answered).toEqual([10, 11, 12])
    expect(fixture.log.lastIndex()).toBe(12)
  })

  it('SNAP2: what follows a second snapshot waits for that too, in its order', async () => {
    const fixture = await Fixture.open()
    const finishes: (() => void)[] = []
    fixture.finish = () =>
      new Promise((resolve) => {
        finishes.push(() => resolve(`state ${finishes.length}`))
      })
    fixture.append({ term: 2, snapshot: snapshotAt(10, 2), responses: [response(10)] })
    fixture.append({ entries: entriesOf(2, 11), responses: [response(11)] })
    fixture.append({ snapshot: snapshotAt(20, 2), responses: [response(20)] })
    fixture.append({ entries: entriesOf(2, 21), responses: [response(21)] })
    fixture.append({ entries: entriesOf(2, 22), responses: [response(22)] })
    await fixture.settle()
    finishes[0]?.()
    await fixture.settle()
    expect([fixture.writer.isInstalling, fixture.installed]).toEqual([true, ['state 1']])
    expect(fixture.answered).toEqual([10, 11])
    finishes[1]?.()
    await fixture.settle()
    expect([fixture.writer.isInstalling, fixture.installed]).toEqual([false, ['state 1', 'state 2']])
    expect(fixture.answered).toEqual([10, 11, 20, 21, 22])
    expect(fixture.log.lastIndex()).toBe(22)
    expect(fixture.failures).toEqual([])
  })

  it('SNAP2: a snapshot that cannot be installed is reported, and nothing is answered', async () => {
    const fixture = await Fixture.open()
    fixture.begins = false
    fixture.append({ term: 2, snapshot: snapshotAt(10, 2), responses: [response(10)] })
    await fixture.settle()
    expect(fixture.failures.map(String)).toEqual(['Error: its rows are not here'])
    expect([fixture.writer.isInstalling, fixture.installed, fixture.answered]).toEqual([false, [], []])
  })
})
