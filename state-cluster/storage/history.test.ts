import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { appendEvents, compressEvents, emptyBlock } from './event-blocks.ts'
import { History } from './history.ts'
import { decodeBytes, encodeBytes, eventBlockKey, type StreamId } from './layout.ts'
import { MemoryDisk } from './memory-store.ts'

interface Event {
  readonly of: StreamId
  /** Its position, too, and its place in a stream whose events know theirs. */
  readonly seq: number
  readonly text: string
}

const groupId = 0 as GroupId
const a: StreamId = { kind: 1, key: 'a' }
const ab: StreamId = { kind: 1, key: 'ab' }
/** Its events do not know their places. */
const c: StreamId = { kind: 2, key: 'a' }

function makeHistory() {
  const disk = new MemoryDisk()
  const store = disk.open()
  const open = (): History<Event> =>
    new History<Event>(store, groupId, {
      kindOf: ({ of }) => of.kind,
      keyOf: ({ of }) => of.key,
      hasPlaces: (kind) => kind !== c.kind,
      placeOf: ({ seq }) => seq,
      isLast: ({ text }) => text === 'the end',
      encode: ({ seq, text }) => [seq, text],
      decode(tuple, of) {
        const [seq, text] = tuple as [number, string]
        return { of, seq, text }
      },
    })
  return { disk, store, history: open(), open }
}

const event = (of: StreamId, seq: number): Event => ({ of, seq, text: `${of.key} ${seq}` })
const add = (history: History<Event>, of: StreamId, seq: number): void => history.add(event(of, seq), seq)
const read = (history: History<Event>, of: StreamId, from: number, to: number): Event[] =>
  history.read(of, from, to).map((placed) => placed.event)
const laterThan = (history: History<Event>, position: number, upTo: number, limit = 10_000): Event[] =>
  history.after(c, { after: position, upTo, limit }).map((placed) => placed.event)
const seqs = (events: readonly Event[]): number[] => events.map((one) => one.seq)

describe('history', () => {
  it('PAST3: the last events of a stream come from blocks, a running checkpoint and memory alike', async () => {
    const { store, history } = makeHistory()
    for (let seq = 2; seq <= 300; seq += 2) add(history, c, seq)
    await store.commit([...history.freeze().writes])
    history.thaw()
    add(history, c, 302)
    await store.commit([...history.freeze().writes])
    add(history, c, 304)

    for (const upTo of [0, 2, 128, 129, 130, 300, 302, 999])
      for (const limit of [1, 3, 64, 500])
        expect(history.last(c, { limit, upTo }).map((placed) => placed.event)).toEqual(
          laterThan(history, 0, upTo).slice(-limit),
        )
  })

  it('AUDIT6: so do the last events of a stream whose events know their places', async () => {
    const { store, history } = makeHistory()
    for (let seq = 1; seq <= 150; seq++) add(history, a, seq)
    await store.commit([...history.freeze().writes])
    history.thaw()
    add(history, a, 151)

    for (const upTo of [0, 1, 64, 65, 128, 150, 151])
      for (const limit of [1, 3, 64, 500])
        expect(history.last(a, { limit, upTo }).map((placed) => placed.event)).toEqual(
          read(history, a, 1, upTo + 1).slice(-limit),
        )
  })

  it('STORE9: an event that may be rounded, and that the ledger rejects, is named; the one before it is read', async () => {
    const store = new MemoryDisk().open()
    const codec = {
      kindOf: () => c.kind,
      keyOf: () => c.key,
      hasPlaces: () => false,
      placeOf: () => 0,
      isLast: () => false,
      encode: (amount: number) => [amount],
      decode: (tuple: unknown) => (tuple as [number])[0],
    }
    const history = new History<number>(store, groupId, codec, () => false)
    history.add(-500, 1)
    history.add(2 ** 53, 2)
    await store.commit([...history.freeze().writes])
    history.thaw()
    expect(history.after(c, { after: 0, upTo: 1, limit: 9 })).toEqual([{ position: 1, event: -500 }])
    expect(() => history.after(c, { after: 0, upTo: 2, limit: 9 })).toThrow(
      'event at position 2 of stream 2 a',
    )
  })

  it('STORE9: a block that was read before is read anew once it has grown, or is gone', async () => {
    const { store, history } = makeHistory()
    for (const seq of [1, 2]) {
      add(history, a, seq)
      await store.commit([...history.freeze().writes])
      history.thaw()
      expect(seqs(read(history, a, 1, seq + 1))).toHaveLength(seq)
    }
    await store.commit([{ key: eventBlockKey(groupId, a, 0), value: undefined }])
    expect(() => read(history, a, 1, 3)).toThrow('it is not there')
  })

  it('STORE9: disk, checkpoint under way and memory read as one, without gap or repeat', async () => {
    const { store, history, open } = makeHistory()
    for (let seq = 1; seq <= 10; seq++) add(history, a, seq)
    add(history, ab, 1)
    await store.commit([...history.freeze().writes])
    history.thaw()
    for (let seq = 11; seq <= 20; seq++) add(history, a, seq)
    const writes = [...history.freeze().writes]
    for (let seq = 21; seq <= 30; seq++) add(history, a, seq)
    expect(history.freshCount).toBe(10)
    for (const written of [false, true]) {
      if (written) await store.commit(writes)
      for (const [from, to] of [
        [1, 31],
        [5, 8],
        [8, 15],
        [15, 25],
        [9, 23],
        [25, 31],
        [11, 12],
        [30, 31],
        [7, 7],
      ] as const) {
        const expected = Array.from({ length: to - from }, (_, i) => from + i)
        expect(seqs(read(history, a, from, to))).toEqual(expected)
      }
    }
    history.thaw()
    expect(seqs(read(history, a, 1, 31))).toEqual(Array.from({ length: 30 }, (_, i) => i + 1))
    expect(read(history, ab, 1, 2)).toEqual([event(ab, 1)])
    expect(seqs(read(open(), a, 1, 21))).toEqual(Array.from({ length: 20 }, (_, i) => i + 1))
  })

  it('STORE9: events written again, after a crash, are the same events', async () => {
    const { store, history, open } = makeHistory()
    for (let seq = 1; seq <= 6; seq++) add(history, a, seq)
    await store.commit([...history.freeze().writes])
    const later = open()
    for (let seq = 3; seq <= 8; seq++) add(later, a, seq)
    expect(seqs(read(later, a, 1, 9))).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
    await store.commit([...later.freeze().writes])
    later.thaw()
    expect(seqs(read(later, a, 1, 9))).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  })

  it('SNAP6: a block that has these events already stays as it is; with other events it is written', async () => {
    const { store, history, open } = makeHistory()
    const key = eventBlockKey(groupId, a, 0)
    const save = async (one: History<Event>): Promise<void> => {
      await store.commit([...one.freeze().writes])
      one.thaw()
    }
    for (let seq = 1; seq <= 20; seq++) add(history, a, seq)
    await save(history)
    const behind = open()
    for (const [step, last] of [24, 32, 40, 64, 70].entries()) {
      for (let seq = 21; seq <= last; seq++) add(history, a, seq)
      await save(history)
      const ahead = store.get(key)
      add(behind, a, 21 + step)
      await save(behind)
      expect(store.get(key), `${last} events are there`).toEqual(ahead)
    }
    behind.add({ of: a, seq: 26, text: 'another' }, 26)
    await save(behind)
    expect(read(behind, a, 26, 27)).toEqual([{ of: a, seq: 26, text: 'another' }])
    expect(() => read(behind, a, 27, 28)).toThrow(expect.objectContaining({ code: 'corrupt' }))
  })

  it('STORE9: written in pieces of any size, with crashes between, the events of each auction are there', async () => {
    const step = fc.record({ counts: fc.tuple(fc.nat(140), fc.nat(3)), isLost: fc.boolean() })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
        const { store, open } = makeHistory()
        let history = open()
        // What the last checkpoint that held has of each auction; a crash goes back to it, and the log gives the rest.
        const held = new Map([
          [a, 0],
          [ab, 0],
        ])
        const last = new Map(held)
        for (const { counts, isLost } of steps) {
          for (const [at, id] of [a, ab].entries()) {
            const from = last.get(id) as number
            const to = from + (counts[at] as number)
            for (let seq = from + 1; seq <= to; seq++) add(history, id, seq)
            last.set(id, to)
          }
          await store.commit([...history.freeze().writes])
          if (isLost) {
            history = open()
            for (const id of [a, ab]) {
              for (let seq = (held.get(id) as number) + 1; seq <= (last.get(id) as number); seq++)
                add(history, id, seq)
            }
          } else {
            history.thaw()
            for (const [id, seq] of last) held.set(id, seq)
          }
          for (const [id, seq] of last) {
            const all = Array.from({ length: seq }, (_, i) => event(id, i + 1))
            expect(read(history, id, 1, seq + 1)).toEqual(all)
            for (const from of [seq - 65, seq - 33, seq - 1, seq])
              if (from >= 1) expect(read(history, id, from, seq + 1)).toEqual(all.slice(from - 1))
          }
        }
      }),
      { numRuns: 60 },
    )
  })

  it('STREAM2: after any position, events that do not know their places come in order, each once, also after crashes', async () => {
    const step = fc.record({ count: fc.nat(180), gap: fc.integer({ min: 1, max: 5 }), isLost: fc.boolean() })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
        const { store, open } = makeHistory()
        let history = open()
        const all: number[] = []
        let held = 0
        for (const { count, gap, isLost } of steps) {
          for (let at = 0; at < count; at++) {
            const position = (all.at(-1) ?? 0) + gap
            all.push(position)
            add(history, c, position)
          }
          const frozen = history.freeze()
          const end = all.at(-1) ?? 0
          expect(seqs(laterThan(history, 0, end)), 'while a checkpoint is written').toEqual(all)
          await store.commit([...frozen.writes])
          if (isLost) {
            history = open()
            for (const position of all.slice(held)) add(history, c, position)
          } else {
            history.thaw()
            held = all.length
          }
          for (const position of [0, 1, end >> 1, Math.max(0, end - 40), Math.max(0, end - 1), end]) {
            const later = all.filter((one) => one > position)
            expect(seqs(laterThan(history, position, end))).toEqual(later)
            expect(seqs(laterThan(history, position, end, 33))).toEqual(later.slice(0, 33))
            expect(seqs(laterThan(history, position, end - 7))).toEqual(later.filter((one) => one <= end - 7))
          }
        }
      }),
      { numRuns: 100 },
    )
  })

  it('STORE16: what hardly changes any more takes a fraction: a full block, and a stream that has ended', async () => {
    const { store, history } = makeHistory()
    const lengthAfter = async (id: StreamId, count: number, end = false): Promise<number> => {
      for (let seq = 1; seq <= count; seq++) add(history, id, seq)
      if (end) history.add({ of: id, seq: count + 1, text: 'the end' }, count + 1)
      await store.commit([...history.freeze().writes])
      return store.get(eventBlockKey(groupId, id, 0))?.length ?? 0
    }
    const plain = await lengthAfter({ kind: 1, key: 'few' }, 10)
    expect(await lengthAfter({ kind: 1, key: 'over' }, 9, true)).toBeLessThan(plain / 2)
    expect(await lengthAfter({ kind: 1, key: 'full' }, 64)).toBeLessThan(plain * 2)
  })

  it('STORE9: an unfinished block only grows at its end, also one that release 0.5.0 compressed in part', async () => {
    const key = eventBlockKey(groupId, a, 0)
    const tuples = Array.from({ length: 33 }, (_, at) => [at + 1, at + 1, `a ${at + 1}`])
    for (const begun of [
      appendEvents(emptyBlock, tuples),
      appendEvents(compressEvents(tuples.slice(0, 32)), tuples.slice(32)),
    ]) {
      const { store, history, open } = makeHistory()
      const saveUpTo = async (from: number, last: number): Promise<Uint8Array> => {
        for (let seq = from; seq <= last; seq++) add(history, a, seq)
        await store.commit([...history.freeze().writes])
        history.thaw()
        expect(read(open(), a, 1, last + 1)).toEqual(
          Array.from({ length: last }, (_, at) => event(a, at + 1)),
        )
        return decodeBytes(key, store.get(key) as Uint8Array, 'block')
      }
      await store.commit([{ key, value: encodeBytes(key, begun) }])
      expect([...(await saveUpTo(34, 63)).subarray(0, begun.length)]).toEqual([...begun])
      expect((await saveUpTo(64, 64))[0], 'one chunk of all events').toBe(64)
    }
  })

  it('STORE16: the bytes of a block follow from its events, whenever they were written', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(40), { maxLength: 8 }), fc.option(fc.nat(150)), async (counts, end) => {
        const one = makeHistory()
        const other = makeHistory()
        const total = counts.reduce((sum, count) => sum + count, 0)
        const eventAt = (seq: number): Event =>
          seq === end ? { of: a, seq, text: 'the end' } : event(a, seq)
        for (let seq = 1; seq <= total; seq++) one.history.add(eventAt(seq), seq)
        await one.store.commit([...one.history.freeze().writes])
        let seq = 0
        for (const count of counts) {
          for (const to = seq + count; seq < to;) other.history.add(eventAt(++seq), seq)
          await other.store.commit([...other.history.freeze().writes])
          other.history.thaw()
        }
        const blocks = (store: typeof one.store): string[] =>
          [0, 1, 2, 3, 4, 5].map((number) => String(store.get(eventBlockKey(groupId, a, number))))
        expect(blocks(one.store)).toEqual(blocks(other.store))
      }),
    )
  })

  it('STORE6: a damaged or missing event is found', async () => {
    const { disk, store, history, open } = makeHistory()
    for (let seq = 1; seq <= 68; seq++) add(history, a, seq)
    await store.commit([...history.freeze().writes])
    const isCorrupt = expect.objectContaining({ code: 'corrupt' })
    expect(() => read(open(), a, 1, 70)).toThrow(isCorrupt)
    disk.flipBit(eventBlockKey(groupId, a, 0), 50)
    expect(() => read(open(), a, 64, 66)).toThrow(isCorrupt)
    expect(seqs(read(open(), a, 65, 69))).toEqual([65, 66, 67, 68])
    const later = open()
    add(later, a, 70)
    expect(() => [...later.freeze().writes]).toThrow(isCorrupt)
    await store.commit([{ key: eventBlockKey(groupId, a, 1), value: undefined }])
    expect(() => read(open(), a, 65, 66)).toThrow(isCorrupt)
    const last = open()
    add(last, a, 69)
    expect(() => [...last.freeze().writes]).toThrow(isCorrupt)
  })

  it('STORE6: events under the number of others are found', async () => {
    const { store, history, open } = makeHistory()
    for (let seq = 1; seq <= 128; seq++) add(history, a, seq)
    const [first] = [...history.freeze().writes]
    const key = eventBlockKey(groupId, a, 1)
    const bytes = decodeBytes(eventBlockKey(groupId, a, 0), first?.value as Uint8Array, 'block')
    await store.commit([{ key, value: encodeBytes(key, bytes) }])
    expect(() => read(open(), a, 65, 67)).toThrow(expect.objectContaining({ code: 'corrupt' }))
  })
})
