import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { applyPatch } from '../../../clients/core/live/live-read.ts'
import type { ReadResponse } from '../ws/read-frames.ts'
import { Patches } from './patches.ts'

const respond = (version: string, value: unknown): ReadResponse => ({
  status: 200,
  version,
  body: JSON.stringify(value),
  possiblyStale: false,
})

const listRows = (count: number): object[] =>
  Array.from({ length: count }, (_, at) => ({
    lot: String(at),
    title: `Oak "table", [${at}]`,
    tags: ['a', 'b'],
  }))

test('FRESH12 a patch turns the known body into the new one', async () => {
  const rows = fc.array(fc.oneof(fc.jsonValue(), fc.constantFrom('\\', '"],[', '🎻', ...listRows(5))))
  await fc.assert(
    fc.property(rows, rows, rows, (first, second, others) => {
      const patches = new Patches()
      const before = respond('1', { lots: [...first, ...listRows(40)], others })
      const after = respond('2', { lots: [...listRows(40), ...second], others })
      patches.advance('read', undefined, before)

      const patch = patches.advance('read', '1', after)
      expect(applyPatch(before.body, patch ?? '[]')).toBe(after.body)
    }),
  )
})

test('FRESH12 a new row costs the same in a list of any length', () => {
  const lengths = [100, 3_000].map((count) => {
    const patches = new Patches()
    const rows = listRows(count)
    patches.advance('read', undefined, respond('1', { rows }))
    return patches.advance('read', '1', respond('2', { rows: rows.toSpliced(50, 0, { lot: '49A' }) }))?.length
  })
  expect(lengths[0]).toBeLessThan(60)
  expect(lengths[1]).toBeLessThan(60)
})

test("FRESH12 a version that is unknown, or another read's, gets the whole body", () => {
  const patches = new Patches()
  patches.advance('one read', undefined, respond('1', listRows(100)))
  expect(patches.advance('another read', '1', respond('2', listRows(101)))).toBeUndefined()
  expect(patches.advance('one read', '0', respond('2', listRows(101)))).toBeUndefined()
})
