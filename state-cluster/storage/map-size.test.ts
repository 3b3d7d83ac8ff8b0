import { statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { openLmdbStore } from './lmdb-store.ts'
import { checkGrowth, chooseMapBytes } from './map-size.ts'
import type { StoreRow } from './store.ts'
import { storeError } from './store-error.ts'

const mebibyte = 2 ** 20
const gibibyte = 2 ** 30

test('STORE4: the map follows the file, within the address space that is left', () => {
  expect(chooseMapBytes(0, Infinity)).toBe(gibibyte)
  expect(chooseMapBytes(300 * gibibyte, Infinity)).toBe(600 * gibibyte)
  expect(chooseMapBytes(0, gibibyte)).toBe(gibibyte / 2)
  expect(chooseMapBytes(4 * gibibyte, 6 * gibibyte)).toBe(5 * gibibyte)
  expect(chooseMapBytes(4 * gibibyte, gibibyte)).toBe(4 * gibibyte)
})

test('STORE4: a transaction is refused only if it may need a map that does not fit', () => {
  const check = (fileBytes: number, freeBytes: number) => () =>
    checkGrowth('/data', { mapBytes: gibibyte, fileBytes, freeBytes }, mebibyte)
  expect(check(gibibyte / 2, 0)).not.toThrow()
  expect(check(gibibyte - mebibyte, 3 * gibibyte)).not.toThrow()
  expect(check(gibibyte - mebibyte, 2 * gibibyte)).toThrow('ulimit -v')
})

test.for([
  [12, 'machine_limit', 'ulimit -v'],
  ['EMFILE', 'machine_limit', 'ulimit -n'],
  ['EACCES', 'disk_read_only', 'cannot write to /data: this user has no permission'],
  ['EROFS', 'disk_read_only', 'cannot write to /data: its file system is read-only'],
] as const)('STORE4: the error %s is named, and the disk is not blamed', ([errno, code, text]) => {
  expect(storeError({ code: errno }, '/data')).toMatchObject({ code, message: expect.stringContaining(text) })
})

test('STORE4: the map grows under open readers, which keep their rows, and the file opens again', async () => {
  const parent = temporaryFolder()
  onTestFinished(() => removeFolder(parent))
  const folder = join(parent, 'state')
  const small = { mapBytesMin: mebibyte }
  const all = { from: Uint8Array.of(0), to: Uint8Array.of(255) }
  // The library copies small values, and hands out large ones as views of the map.
  const writeRound = (round: number) =>
    [10, 3_000, 100_000, 400_000].map((length, at) => ({
      key: Uint8Array.of(round, at),
      value: new Uint8Array(length).fill(round + at),
    }))
  const isWhole = ({ key: [round = 0, at = 0], value }: StoreRow): boolean =>
    Buffer.from(value).equals(Buffer.alloc(value.length, round + at))

  const store = openLmdbStore(folder, small)
  await store.commit(writeRound(0))
  // A backup and a snapshot transfer each read such a view, a little at a time.
  const view = store.view()
  const begun = view.range(all)[Symbol.iterator]()
  const early = [begun.next().value]

  const rounds = 48
  for (let round = 1; round < rounds; round++) {
    let isCommitted = false
    void store.commit(writeRound(round)).finally(() => {
      isCommitted = true
    })
    while (!isCommitted) {
      expect([...store.range({ ...all, reverse: true, limit: 4 })].filter(isWhole)).toHaveLength(4)
      await new Promise(setImmediate)
    }
  }
  expect(statSync(join(folder, 'data.mdb')).size).toBeGreaterThan(16 * mebibyte)

  for (let next = begun.next(); !next.done; next = begun.next()) early.push(next.value)
  expect(early.filter(isWhole)).toHaveLength(4)
  expect([...view.range(all)].filter(isWhole)).toHaveLength(4)
  view.close()
  await store.close()

  const again = openLmdbStore(folder, small)
  expect([...again.range(all)].filter(isWhole)).toHaveLength(4 * rounds)
  await again.close()
})
