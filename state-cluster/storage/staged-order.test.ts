import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { NamedRow } from './layout.ts'
import { inOrder, inOrderByTurns } from './staged-order.ts'

const random = new Random(7)
const rows: readonly NamedRow[] = Array.from({ length: 30_000 }, () => [
  Uint8Array.from({ length: 1 + random.below(6) }, () => random.below(256)),
  undefined,
])
const byBytes = rows.map(([name]) => name).sort((a, b) => Buffer.compare(a, b))
const namesOf = (ordered: readonly NamedRow[]): readonly string[] =>
  ordered.map(([name]) => Buffer.from(name).toString('hex'))
const expected = byBytes.map((name) => Buffer.from(name).toString('hex'))

describe('the order of staged rows', () => {
  it('SNAP9: is that of their bytes, and others have their turns while it is made', async () => {
    let turns = 0
    const pause = async (): Promise<void> => {
      turns += 1
    }
    const pieces = [rows.slice(0, 20_000), [], rows.slice(20_000)]
    expect(namesOf(await inOrderByTurns(pieces, pause))).toEqual(expected)
    expect(turns, '8 runs, merged 3 times').toBeGreaterThan(25)
    expect(await inOrderByTurns([], pause)).toEqual([])
  })

  it('STORE7: is the same in one go, for a start', () => {
    expect(namesOf(inOrder(rows))).toEqual(expected)
  })
})
