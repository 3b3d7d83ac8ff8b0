import { expect, test } from 'vitest'
import { prizes } from './prizes.ts'
import { things } from './things.ts'

test('the demo’s lots are tagged by what they are, also where the title does not say it', () => {
  expect([...things, ...prizes].filter(({ tags }) => tags.length === 0)).toEqual([])

  const clocks = things.filter(({ tags }) => tags.includes('clocks')).map(({ title }) => title)
  expect(clocks).toHaveLength(4)
  expect(clocks).toContain('Regulator, Vienna')
})
