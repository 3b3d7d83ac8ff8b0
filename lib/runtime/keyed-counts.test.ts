import { expect, it } from 'vitest'
import { KeyedCounts } from './keyed-counts.ts'

it('counts for each key and in total', () => {
  const counts = new KeyedCounts()
  counts.add('a', 2)
  counts.add('b', 0.25)
  counts.add('a', -2)
  expect([counts.get('a'), counts.get('b'), counts.total]).toEqual([0, 0.25, 0.25])
})
