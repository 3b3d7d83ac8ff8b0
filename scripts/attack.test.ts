/** The attacks are found by their files' names. */
import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'

test('each point of the list of attacks has a case of its number', async () => {
  const folder = new URL('../tests/security/', import.meta.url)
  const names = readdirSync(folder).filter((name) => name.startsWith('point-'))
  const expected = Array.from({ length: 29 }, (_, at) => `point-${String(at + 1).padStart(2, '0')}.ts`)
  expect(names.sort()).toEqual(expected)
  for (const name of names) {
    const { attack } = (await import(new URL(name, folder).href)) as { attack: { point: number } }
    expect(`point-${String(attack.point).padStart(2, '0')}.ts`).toBe(name)
  }
})
