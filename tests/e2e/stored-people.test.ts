/** Release 0.5.0 stores a rehearsal, a substitute and a link. This build opens them, and keeps its rules for them. */
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { call, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keptReleases, type Release, unpackRelease } from '../support/releases.ts'

const folder = temporaryFolder()
const dataDir = join(folder, 'data')
let house: House

afterAll(async () => {
  await house.stop()
  removeFolder(folder)
})

async function send(request: string, body?: object) {
  const [method, path] = request.split(' ') as [string, string]
  return Object((await call(house.url, method, path, { token: house.operatorToken(), body })).body)
}

test('COPY5, GUEST8, COUPLE1: a rehearsal, a substitute and a link of release 0.5.0 open whole', async () => {
  const release = keptReleases().find(({ version }) => version === '0.5.0') as Release
  house = await startHouse({ dataDir, main: unpackRelease(release, join(folder, 'build')) })
  const { id: real } = await send('POST /sales', {
    title: 'Gala',
    mode: 'silent',
    closesAt: Date.now() + 3_600_000,
  })
  await send(`POST /sales/${real}/lots`, { lot: '1', title: 'Hamper', openingBid: 1_000 })
  const people = [
    { name: 'Al Pair', paddle: 1, notes: 'Vegan' },
    { name: 'Bo Pair', paddle: 1 },
    { name: 'Gus Absent', paddle: 2, table: '7', email: 'gus@example.org' },
  ]
  const [al, bo, gus] = (await send('POST /people/import', { saleId: real, people })).results
  await send(`POST /sales/${real}/arrivals`, { bidderId: gus.id, name: 'Sam Instead', email: '' })
  const { id: practice } = await send(`POST /sales/${real}/copy`, {
    title: 'Practice',
    practice: true,
    lots: 'all',
    guests: true,
  })
  await send(`POST /sales/${practice}/publish`, {})
  await send(`POST /sales/${practice}/arrivals`, { bidderId: bo.id, table: '3' })
  await send('POST /people', { saleId: practice, name: 'Walk In' })
  await send(`POST /auctions/${real}:1/floor-bid`, { paddle: 1, amount: 1_000 })
  const readAll = (ids: readonly string[]) =>
    Promise.all(ids.flatMap((id) => ['door', 'paddles'].map((page) => send(`GET /sales/${id}/${page}`))))
  const stored = await readAll([real, practice])
  expect(stored).toMatchObject([{ arrived: 1, expected: 3 }, {}, { arrived: 1, expected: 4 }, {}])
  await house.stop()

  house = await startHouse({ dataDir })
  expect((await send('GET /house')).features).toContain('own_records')
  expect(await readAll([real, practice])).toEqual(stored)
  const renamed = await send(`POST /sales/${practice}/arrivals`, { bidderId: al.id, name: 'Test Person' })
  expect(renamed.detail).toContain('real account')
  await send(`DELETE /sales/${practice}`)
  expect((await send(`GET /sales/${practice}`)).code).toBe('sale_not_found')
  expect(await readAll([real])).toEqual(stored.slice(0, 2))
  expect(await send(`DELETE /sales/${real}/arrivals/${gus.id}`)).toMatchObject({
    name: 'Sam Instead',
    paddle: 2,
  })
  await send(`DELETE /sales/${real}/links/${bo.id}`)
  expect((await send(`GET /sales/${real}/door?q=bo`)).guests).toMatchObject([{ paddle: 3 }])
})
