import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Journal, openJournal } from './journal.ts'
import { entryKey, entryRange, hardStateKey, logStartKey, numberOfKey } from './layout.ts'
import type { StoreRange, StoreWrite } from './store.ts'

const first = 0 as GroupId
const second = 1 as GroupId
const everything: StoreRange = { from: hardStateKey(first), to: new Uint8Array(9).fill(0xff) }
const small = { fileBytes: 4_096 }
const tiny = { fileBytes: 1_024 }
/** A journal leaves a file beside its folder. */
let parent: string
let folder: string

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'martillo-journal-'))
  folder = join(parent, 'log')
})
afterEach(() => rm(parent, { recursive: true }))

const value = (number: number, length = 100): Uint8Array => new Uint8Array(length).fill(number)
const put = (number: number, groupId = first, length?: number): StoreWrite => ({
  key: entryKey(groupId, number),
  value: value(number, length),
})
const remove = (number: number, groupId = first): StoreWrite => ({
  key: entryKey(groupId, number),
  value: undefined,
})
const numbersIn = (journal: Journal, groupId = first): number[] =>
  [...journal.range(entryRange(groupId, 0, 2 ** 48 - 1))].map(({ key }) => numberOfKey(key))
const contentOf = (journal: Journal): string[] =>
  [...journal.range(everything)].map(
    (row) => `${Buffer.from(row.key).toString('hex')} ${Buffer.from(row.value).toString('hex')}`,
  )
const filesIn = (): string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.log'))
    .sort()
const lastFile = (): string => join(folder, filesIn().at(-1) as string)

/** Whether the folder could be copied: a file may have got its name meanwhile. */
function copied(to: string): boolean {
  rmSync(to, { recursive: true, force: true })
  rmSync(`${to}.made`, { force: true })
  try {
    cpSync(folder, to, { recursive: true })
    if (existsSync(`${folder}.made`)) cpSync(`${folder}.made`, `${to}.made`)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return false
  }
}

async function reopened(journal: Journal): Promise<Journal> {
  await journal.close()
  return await openJournal(folder, small)
}

describe('the journal', () => {
  it('STORE22: committed rows are there, in order of the keys, both ways, and after the next start', async () => {
    let journal = await openJournal(folder, small)
    expect(filesIn()).toEqual([])
    await journal.commit([
      put(1),
      put(2),
      put(3),
      put(7, second),
      { key: hardStateKey(first), value: value(9) },
    ])
    await journal.commit([put(2, first, 5), remove(3), put(3)])
    for (let round = 0; round < 2; round++) {
      expect(numbersIn(journal)).toEqual([1, 2, 3])
      expect(
        [...journal.range({ ...entryRange(first, 2, 9), reverse: true, limit: 1 })].map(({ value }) => value),
      ).toEqual([value(3)])
      expect([...journal.range(entryRange(first, 1, 3))].map(({ value }) => value)).toEqual([
        value(1),
        value(2, 5),
      ])
      expect(journal.get(entryKey(first, 2))).toEqual(value(2, 5))
      expect([journal.get(entryKey(first, 4)), journal.get(logStartKey(first))]).toEqual([
        undefined,
        undefined,
      ])
      expect(journal.get(hardStateKey(first))).toEqual(value(9))
      expect([...journal.range(everything)].length).toBe(5)
      journal = await reopened(journal)
    }
    await journal.close()
    expect(() => journal.get(entryKey(first, 2))).toThrow('closed')
  })

  it('STORE22: promises resolve in the order of the commits, which share a write', async () => {
    const journal = await openJournal(folder)
    const order: number[] = []
    const commits = Array.from({ length: 30 }, (_, at) =>
      journal.commit(at % 5 === 4 ? [] : [put(at)]).then(() => order.push(at)),
    )
    await Promise.all(commits)
    expect(order).toEqual(Array.from({ length: 30 }, (_, at) => at))
    expect(journal.stats()).toMatchObject({ transactions: 1, commits: 30, backlog: 0, entryCount: 24 })
    await journal.close()
  })

  it('STORE22: files without use are used again, and the space is that of what is kept', async () => {
    let journal = await openJournal(folder, small)
    await journal.commit([{ key: hardStateKey(first), value: value(5) }])
    for (let at = 1; at <= 2_000; at++) {
      await journal.commit(at > 50 ? [put(at), remove(at - 50)] : [put(at)])
      if (at % 400 === 0) journal = await reopened(journal)
    }
    expect(numbersIn(journal)).toEqual(Array.from({ length: 50 }, (_, at) => 1_951 + at))
    expect(journal.get(hardStateKey(first))).toEqual(value(5))
    expect(filesIn().length).toBeLessThanOrEqual(4)
    expect(filesIn()[0]).not.toBe('000000000001.log')
    await journal.close()
  })

  it('STORE22: a quiet group does not keep the files of a busy one', async () => {
    let journal = await openJournal(folder, small)
    for (let at = 1; at <= 3_000; at++) {
      const quiet = at % 100 === 0 ? [put(at / 100, second)] : []
      await journal.commit([...quiet, put(at), ...(at > 10 ? [remove(at - 10)] : [])])
    }
    const files = filesIn().length
    expect(files).toBeLessThan(14)
    journal = await reopened(journal)
    expect([numbersIn(journal).length, numbersIn(journal, second)]).toEqual([
      10,
      Array.from({ length: 30 }, (_, at) => at + 1),
    ])
    for (const number of numbersIn(journal, second))
      expect(journal.get(entryKey(second, number))).toEqual(value(number))
    await journal.close()
  })

  it('STORE22: a removed entry does not come back with the file that it was in', async () => {
    const random = new Random(7)
    let journal = await openJournal(folder, small)
    const expected = new Map<string, string>()
    let bounds: [from: number, to: number][] = [
      [1, 1],
      [1, 1],
    ]
    for (let step = 0; step < 3_000; step++) {
      const at = random.below(2)
      const groupId = [first, second][at] as GroupId
      const [from, to] = bounds[at] as [number, number]
      const writes: StoreWrite[] = []
      // Entries come at the end, a conflict replaces the last ones, and compaction removes the first.
      const conflict = random.chance(0.2) ? Math.min(to - from, random.below(5)) : 0
      for (let number = to - conflict; number < to; number++) writes.push(remove(number, groupId))
      const end = to - conflict + random.below(4)
      for (let number = to - conflict; number < end; number++)
        writes.push({ key: entryKey(groupId, number), value: value(random.below(256), random.below(300)) })
      const begin = Math.min(end, from + (random.chance(0.1) ? random.below(60) : 0))
      for (let number = from; number < begin; number++) writes.push(remove(number, groupId))
      bounds = bounds.with(at, [begin, end])
      await journal.commit(writes)
      for (const { key, value } of writes) {
        const name = Buffer.from(key).toString('hex')
        if (value === undefined) expected.delete(name)
        else expected.set(name, `${name} ${Buffer.from(value).toString('hex')}`)
      }
      if (random.chance(0.01)) journal = await reopened(journal)
      if (step % 100 === 0) expect(contentOf(journal)).toEqual([...expected.values()].sort())
    }
    await journal.close()
  })

  it('STORE1, STORE2, STORE22: a process that ends at any moment leaves what was answered, and the last commit whole', async () => {
    const random = new Random(11)
    const journal = await openJournal(folder, tiny)
    const copy = `${folder}-copy`
    let from = 1
    let to = 1
    let between = 0
    let whole = 0
    for (let step = 0; step < 200; step++) {
      const end = to + 1 + random.below(3)
      const begin = from + (random.chance(0.1) ? random.below(end - from) : 0)
      const writes = [{ key: hardStateKey(first), value: value(step % 256, 8) }]
      const before = contentOf(journal)
      const done = journal.commit([
        ...writes,
        ...(step % 50 === 0 ? [put(step / 50 + 1, second)] : []),
        ...Array.from({ length: end - to }, (_, at) => put(to + at)),
        ...Array.from({ length: begin - from }, (_, at) => remove(from + at)),
      ])
      // What is on the disk between two calls to the system is what the end of the process would leave.
      for (let turns = random.below(12); turns > 0; turns--) await new Promise(setImmediate)
      const isCopied = copied(copy)
      await done
      ;[from, to] = [begin, end]
      if (!isCopied) continue
      const again = await openJournal(copy, tiny)
      const left = contentOf(again)
      await again.close()
      const after = contentOf(journal)
      if (left.join() === after.join()) whole += 1
      else expect(left, `step ${step}`).toEqual(before)
      if (left.join() === before.join()) between += 1
    }
    expect([between > 5, whole > 50]).toEqual([true, true])
    await journal.close()
    rmSync(copy, { recursive: true, force: true })
  })

  it('STORE22: a removed row does not come back either', async () => {
    const key = logStartKey(second)
    let journal = await openJournal(folder, small)
    await journal.commit([{ key, value: value(1) }, put(1, second)])
    // Each file of the busy group goes, also the one that says so; the first one stays for the quiet one.
    for (let at = 1; at <= 100; at++) {
      const gone = at === 40 ? [{ key, value: undefined }] : []
      await journal.commit([put(at), ...gone, ...(at > 3 ? [remove(at - 3)] : [])])
    }
    expect(filesIn()[0]).toBe('000000000001.log')
    expect(filesIn().length).toBeLessThan(4)
    journal = await reopened(journal)
    expect(journal.get(key)).toBeUndefined()
    await journal.close()
  })

  it('STORE22: a last record that was cut off anywhere is gone whole, and what comes next takes its place', async () => {
    const journal = await openJournal(folder, small)
    await journal.commit([put(1), put(2)])
    const whole = journal.stats().fileBytes
    await journal.commit([put(3), put(4)])
    const end = journal.stats().fileBytes
    await journal.close()
    const content = readFileSync(lastFile())
    for (let size = whole; size <= end - 8; size += 7) {
      writeFileSync(lastFile(), Buffer.from(content).fill(0, size))
      const again = await openJournal(folder, small)
      expect(numbersIn(again), `${size} bytes`).toEqual([1, 2])
      await again.commit([put(3, first, 1)])
      await again.close()
      const later = await openJournal(folder, small)
      expect(numbersIn(later)).toEqual([1, 2, 3])
      await later.close()
    }
  })

  it('STORE22: any other damage is found at the start', async () => {
    let journal = await openJournal(folder, small)
    for (let at = 1; at <= 100; at++) await journal.commit([put(at)])
    await journal.close()
    const names = filesIn()
    expect(names.length).toBeGreaterThan(2)
    const copy = await mkdtemp(join(tmpdir(), 'martillo-journal-'))
    cpSync(folder, copy, { recursive: true })
    const failsWith = async (code: string, damage: () => void): Promise<void> => {
      damage()
      await expect(openJournal(folder, small)).rejects.toMatchObject({ code })
      rmSync(folder, { recursive: true })
      cpSync(copy, folder, { recursive: true })
    }
    for (const name of names) await failsWith('data_lost', () => rmSync(join(folder, name)))
    for (const name of names) {
      const path = join(folder, name)
      const content = readFileSync(path)
      for (const at of name === names.at(-1) ? [3, 30, 40] : [3, 30, 40, 2_000]) {
        const damaged = Buffer.from(content)
        damaged[at] = (damaged[at] as number) ^ 1
        await failsWith('data_damaged', () => writeFileSync(path, damaged))
      }
    }
    for (const name of names)
      for (const size of [0, 10, 1_000, 4_095])
        await failsWith('data_damaged', () => truncateSync(join(folder, name), size))
    journal = await openJournal(folder, small)
    expect(numbersIn(journal).length).toBe(100)
    await journal.close()
    await rm(copy, { recursive: true })
  })

  it('STORE22: a record is found behind pages that the disk has lost, wherever it begins', async () => {
    const large = { fileBytes: 64 * 1_024 }
    for (let length = 8_000; length < 8_064; length += 8) {
      const own = join(folder, String(length))
      const journal = await openJournal(own, large)
      await journal.commit([put(1)])
      const begin = journal.stats().fileBytes
      await journal.commit([put(2, first, length)])
      const end = journal.stats().fileBytes
      await journal.commit([put(3)])
      await journal.close()
      const path = join(own, readdirSync(own).find((name) => name.endsWith('.log')) as string)
      writeFileSync(path, readFileSync(path).fill(0, begin, end))
      await expect(openJournal(own, large), `${length} bytes`).rejects.toMatchObject({
        code: 'data_damaged',
      })
    }
  })

  it('STORE4: before the disk is full it stops, and can be opened again when there is space', async () => {
    let freeBytes = 40 * 2 ** 20
    const space = { diskSpace: () => ({ freeBytes, totalBytes: 2 ** 30 }) }
    const journal = await openJournal(folder, space)
    await journal.commit([put(1)])
    freeBytes = 16 * 2 ** 20
    await expect(journal.commit([put(2)])).rejects.toMatchObject({ code: 'disk_full', isStoreIntact: true })
    await expect(journal.commit([])).rejects.toMatchObject({ code: 'disk_full' })
    await journal.close()
    freeBytes = 40 * 2 ** 20
    const again = await openJournal(folder, space)
    expect(numbersIn(again)).toEqual([1])
    await again.close()
  })
})
