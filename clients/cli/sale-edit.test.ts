import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { house, openOneHouse, seller } from '../../server/testing/one-house.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

openOneHouse()

test('a draft is created, shown, edited and published with the token of the data folder', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const sale = (...argv: string[]) =>
    startVerb(['sale', ...argv], { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: house.dataDir }).ended
  const file = join(folder.path, 'conditions.txt')
  writeFileSync(file, 'Pay within a week.\r\nNo returns.\r\n')
  const created = await sale(
    'create',
    '--title',
    'Gala',
    '--draft',
    '--conditions-file',
    file,
    '--tax',
    '5%',
    '--limit',
    '9',
    '--json',
  )
  const { conditions, id } = JSON.parse(created.stdout)
  expect(conditions).toBe('Pay within a week.\nNo returns.')
  expect((await sale('show', id)).stdout).toContain(`martillo sale publish ${id}`)
  expect((await sale('list')).stdout).not.toContain(id)
  expect((await sale('list', '--drafts')).stdout).toContain('Gala (draft)')
  const edited = JSON.parse(
    (await sale('edit', id, '--premium', '20%', '--remove', 'limit', '--json')).stdout,
  )
  expect(edited).toMatchObject({
    version: 2,
    charges: { taxBasisPoints: 500, premium: [{ basisPoints: 2_000 }] },
  })
  expect(edited).not.toHaveProperty('limit')
  expect((await sale('edit', id, '--title', 'Late', '--if-version', '1')).stderr).toContain(
    'current version is 2',
  )
  expect(await sale('edit', id)).toMatchObject({ code: 2 })
  expect((await sale('publish', id)).stdout).toContain(`published ${id}`)
  expect((await house.ask(`/sales/${id}`)).body).toMatchObject({ title: 'Gala', draft: false })
})

test('`sale show` prints the new close once the lots are extended', async () => {
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: house.dataDir }
  const martillo = (...argv: string[]) => startVerb(argv, env).ended
  const day = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10)
  const closesAt = Date.parse(`${day}T20:30Z`)
  const { id } = await house.call(seller, 'createSale', { body: { title: 'Gala', closesAt } })
  const lot = await house.call(seller, 'createLot', {
    id,
    body: { lot: '1', title: 'A vase', openingBid: 100 },
  })
  expect((await martillo('sale', 'show', id)).stdout).not.toContain('announced')

  await house.call(seller, 'extendAuction', { id: lot.id, body: { byMs: 30_000 } })
  const { stdout } = await martillo('sale', 'show', id)
  expect(stdout).toMatch(new RegExp(`closes +${day} 20:30:30 `))
  expect(stdout).toMatch(new RegExp(`announced +${day} 20:30 `))
})
