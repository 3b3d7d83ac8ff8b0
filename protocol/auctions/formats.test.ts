import { expect, it } from 'vitest'
import { formats } from '../../state-cluster/machine/index.ts'
import { auctionFormats, completeTerms, factsOfFormat, ownTermsFault } from './formats.ts'

it('FORMAT1: the formats that clients know are those of the machine', () => {
  const ofMachine = formats.map(({ direction, name }) => [name, direction])
  expect(Object.entries(auctionFormats).map(([name, { direction }]) => [name, direction])).toEqual(ofMachine)
  expect(factsOfFormat('reverse').direction).toBe('falling')
  expect(factsOfFormat('toString')).toMatchObject({ direction: 'rising', terms: {} })
})

it('FORMAT2: own terms are checked by name, kind and range, and completed by what was not given', () => {
  const own = { floor: 0, fallBy: 5, fallEveryMs: 1_000 }
  expect(ownTermsFault('dutch', own)).toBeUndefined()
  expect(ownTermsFault('dutch', { ...own, fallBy: 0 })).toMatch(
    /^formatTerms.fallBy must be an integer from 1 to/,
  )
  expect(ownTermsFault('dutch', { ...own, fallBy: '5' })).toMatch(/^formatTerms.fallBy must be/)
  expect(ownTermsFault('dutch', { floor: 0, fallBy: 5 })).toMatch(/^formatTerms.fallEveryMs must be/)
  expect(ownTermsFault('english', own)).toBe(
    'formatTerms.floor must be left out: english has no terms of its own',
  )
  expect(ownTermsFault('dutch', { toString: 1 })).toMatch(/must be left out: dutch has only floor/)
  const { fallEveryMs, ...rest } = own
  expect(JSON.stringify(completeTerms('dutch', { fallEveryMs, ...rest }))).toBe(JSON.stringify(own))
  expect(completeTerms('english')).toBeUndefined()
})
