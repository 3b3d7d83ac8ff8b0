/** `npm run attack -- N` selects a case by its number. */
import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'

test('the security cases are numbered from 1, without gaps or duplicates', async () => {
  const folder = new URL('../../tests/security/cases/', import.meta.url)
  const cases = await Promise.all(readdirSync(folder).map((name) => import(new URL(name, folder).href)))
  const numbers = cases.map(({ attack }) => attack.point).sort((a, b) => a - b)
  expect(numbers.length).toBeGreaterThan(0)
  expect(numbers).toEqual(cases.map((_, at) => at + 1))
})
