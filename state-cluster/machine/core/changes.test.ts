import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Plain } from '../../../lib/wire/codec.ts'
import { Changes, type RowChange, Stored } from './changes.ts'

class Thing extends Stored {
  readonly name: string
  value: number
  constructor(name: string, value: number) {
    super()
    this.name = name
    this.value = value
  }
  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return 7
  }
  rowKey(): string {
    return this.name
  }
  rowValue(): readonly Plain[] {
    return [this.value]
  }
}

type Step = {
  readonly act: 'set' | 'drop' | 'take' | 'some' | 'finish' | 'finished' | 'hash'
  readonly name: number
  readonly value: number
}

const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.record({
    act: fc.constantFrom('set', 'set', 'set', 'drop', 'drop', 'take', 'some', 'finish', 'finished', 'hash'),
    name: fc.nat(20),
    value: fc.nat(5),
  }),
  { maxLength: 200 },
)

describe('Changes', () => {
  it('HASH2, HASH3: takes make the rows, and the hash depends on the rows alone', async () => {
    await fc.assert(
      fc.property(steps, (list) => {
        const changes = new Changes()
        const things = new Map<string, Thing>()
        // A row that is dropped and added again before a take is the same object: a row is one object.
        const gone = new Map<string, Thing>()
        const saved = new Map<string, Plain>()
        const save = (rows: readonly RowChange[]): void => {
          const names = new Set<string>()
          for (const { key, value } of rows) {
            expect(names.has(key)).toBe(false)
            names.add(key)
            if (value === undefined) saved.delete(key)
            else saved.set(key, value)
          }
          for (const [name, thing] of gone) if (!changes.isUnsaved(thing)) gone.delete(name)
        }
        const saveAll = (): void => {
          const { count } = changes
          const rows = changes.take()
          expect(rows).toHaveLength(count)
          save(rows)
          expect(changes.take()).toEqual([])
          expect(changes.count).toBe(0)
        }
        for (const { act, name, value } of list) {
          const known = things.get(`t${name}`)
          if (act === 'set' && known !== undefined) {
            known.value = value
            changes.touch(known)
          } else if (act === 'set') {
            const thing = gone.get(`t${name}`) ?? new Thing(`t${name}`, value)
            thing.value = value
            things.set(thing.name, thing)
            changes.touch(thing)
          } else if (act === 'drop' && known !== undefined) {
            things.delete(known.name)
            gone.set(known.name, known)
            changes.drop(known)
          } else if (act === 'take') saveAll()
          else if (act === 'some') save(changes.take(value))
          else if (act === 'finish' && known !== undefined) changes.finish(known)
          else if (act === 'finished') save(changes.takeFinished())
          else if (act === 'hash') changes.hash()
        }
        saveAll()
        const rows = [...things.values()].map((thing): [string, Plain] => [thing.name, thing.rowValue()])
        expect(new Map(saved)).toEqual(new Map(rows))
        const fresh = new Changes()
        for (const thing of [...things.values()].reverse()) fresh.load(new Thing(thing.name, thing.value))
        expect(fresh.hash()).toBe(changes.hash())
        expect(fresh.take()).toEqual([])
      }),
    )
  })

  it('HASH2: a changed value changes the hash, and changing it back restores it', () => {
    const changes = new Changes()
    const empty = changes.hash()
    const thing = new Thing('t', 1)
    changes.touch(thing)
    const one = changes.hash()
    thing.value = 2
    changes.touch(thing)
    expect(changes.hash()).not.toBe(one)
    thing.value = 1
    changes.touch(thing)
    expect(changes.hash()).toBe(one)
    changes.drop(thing)
    expect(changes.hash()).toBe(empty)
    expect(empty).toBe('0000000000000000')
  })

  it('HASH3: an object that is added and dropped between two checkpoints leaves nothing in memory', () => {
    const changes = new Changes()
    const kept = new Thing('kept', 1)
    changes.touch(kept)
    for (let i = 0; i < 100_000; i++) {
      const thing = new Thing(`t${i}`, i)
      changes.touch(thing)
      changes.drop(thing)
    }
    expect(changes.count).toBe(1)
    expect(changes.take()).toEqual([{ kind: 7, key: 'kept', value: [1] }])
  })

  it('HASH3: a row that changes again and again is taken once, and one that is finished before the others', () => {
    const changes = new Changes()
    const hot = new Thing('hot', 1)
    const block = new Thing('block', 1)
    for (const thing of [hot, block, hot, hot]) changes.touch(thing)
    changes.finish(block)
    expect(changes.takeFinished()).toEqual([{ kind: 7, key: 'block', value: [1] }])
    expect(changes.takeFinished()).toEqual([])
    expect(changes.count).toBe(1)
    expect(changes.take()).toEqual([{ kind: 7, key: 'hot', value: [1] }])
  })
})
