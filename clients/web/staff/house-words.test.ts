import { expect, onTestFinished, test } from 'vitest'
import { organisation } from '../base/organisation.ts'
import { nameTotal, tGuests } from './house-words.ts'

test.each([
  ['charity', 'Guests of Ann Guest: 2.', 'Total raised'],
  ['saleroom', 'Bidders of Ann Guest: 2.', 'Sold and bid so far'],
] as const)('a %s reads its own terms, and names stay as they are', (kind, people, total) => {
  onTestFinished(() => {
    organisation.value = undefined
  })
  organisation.value = { kind }

  expect([tGuests`Guests of ${'Ann Guest'}: ${2}.`, nameTotal()]).toEqual([people, total])
})
