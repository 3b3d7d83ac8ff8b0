import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { History, type HistoryCodec } from './history.ts'
import { removalOfStream, removalUpTo } from './history-removal.ts'
import { eventsRange, streamOfBlockKey } from './layout.ts'
import { MemoryDisk } from './memory-store.ts'
import type { Store } from './store.ts'

const groupId = 0 as GroupId
/** Events are their positions. */
const codec: HistoryCodec<{ readonly of: string; readonly at: number }> = {
  kindOf: () => 1,
  keyOf: ({ of }) => of,
  hasPlaces: () => false,
  placeOf: () => 0,
  isLast: () => false,
  encode: ({ at }) => [at],
  decode: (tuple, { key }) => ({ of: key, at: (tuple as [number])[0] }),
}

const contentOf = (store: Store): string[] =>
  [...store.range(eventsRange(groupId))].map((row) => `${Buffer.from(row.key).toString('hex')} ${row.value}`)

it('ARCHIVE5: a stream that is removed leaves nothing, and the others as they were', async () => {
  const store = new MemoryDisk().open()
  const history = new History(store, groupId, codec)
  for (let at = 1; at <= 400; at++) history.add({ of: at % 3 === 0 ? 'a' : 'ab', at }, at)
  await store.commit([...history.freeze().writes])
  history.thaw()
  await store.commit([...removalOfStream(store, groupId, { kind: 1, key: 'a' })])
  expect([...store.range(eventsRange(groupId))].map(({ key }) => streamOfBlockKey(key).key)).toEqual(
    Array(5).fill('ab'),
  )
  expect(history.after({ kind: 1, key: 'a' }, { after: 0, upTo: 400, limit: 400 })).toEqual([])
  expect(history.after({ kind: 1, key: 'ab' }, { after: 0, upTo: 400, limit: 400 })).toHaveLength(267)
})

/** A replica's history: events come, checkpoints are written, what is removed goes from the disk sooner or later. */
class Replica {
  readonly store = new MemoryDisk().open()
  history = new History(this.store, groupId, codec)
  /** Not in a checkpoint yet, with what had been removed when each came. */
  #unsaved: (readonly [of: string, at: number, removedTo: number])[] = []
  /** As of the last checkpoint. */
  #removable = 0

  add(of: string, at: number, removedTo: number): void {
    this.#unsaved.push([of, at, removedTo])
    this.history.add({ of, at }, at, removedTo)
  }

  async save(removedTo: number): Promise<void> {
    await this.store.commit([...this.history.freeze().writes])
    this.history.thaw()
    this.#unsaved = []
    this.#removable = removedTo
  }

  /** It ends while a checkpoint is written, and gets the same events again. */
  async crash(): Promise<void> {
    await this.store.commit([...this.history.freeze().writes])
    this.history = new History(this.store, groupId, codec)
    for (const [of, at, removedTo] of this.#unsaved) this.history.add({ of, at }, at, removedTo)
  }

  async sweep(): Promise<void> {
    for (const key of ['a', 'b'])
      await this.store.commit([...removalUpTo(this.store, groupId, { kind: 1, key }, this.#removable)])
  }
}

it('ARCHIVE6: whenever each replica writes and removes, all have the same blocks in the end, and none that is over', async () => {
  const step = fc.record({
    counts: fc.tuple(fc.nat(100), fc.nat(2)),
    /** How far back what stays begins. */
    kept: fc.option(fc.nat(120), { freq: 3 }),
    does: fc.tuple(
      fc.constantFrom('save', 'sweep', 'crash', 'wait'),
      fc.constantFrom('save', 'sweep', 'wait'),
    ),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 14 }), async (steps) => {
      const replicas = [new Replica(), new Replica()]
      const all = { a: [] as number[], b: [] as number[] }
      let position = 0
      let removedTo = 0
      for (const { counts, kept, does } of steps) {
        for (const [which, of] of (['a', 'b'] as const).entries())
          for (let count = counts[which] as number; count > 0; count--) {
            all[of].push(++position)
            for (const replica of replicas) replica.add(of, position, removedTo)
          }
        if (kept !== null) removedTo = Math.max(removedTo, position - kept)
        for (const [at, replica] of replicas.entries()) {
          if (does[at] === 'save') await replica.save(removedTo)
          if (does[at] === 'sweep') await replica.sweep()
          if (does[at] === 'crash') await replica.crash()
          for (const of of ['a', 'b'] as const) {
            const found = replica.history.after(
              { kind: 1, key: of },
              { after: removedTo, upTo: position, limit: 1_000 },
            )
            expect(found.map((placed) => placed.position)).toEqual(all[of].filter((one) => one > removedTo))
          }
        }
      }
      for (const replica of replicas) {
        await replica.save(removedTo)
        await replica.sweep()
      }
      const [one, other] = replicas.map(({ store }) => contentOf(store))
      expect(one).toEqual(other)
      if (removedTo === position) expect(one).toEqual([])
    }),
    { numRuns: 100 },
  )
})
