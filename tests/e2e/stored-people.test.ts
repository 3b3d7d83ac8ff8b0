/**
 * Release 0.5.0 has stored a gala, in which Al and Bo share a paddle and Sam has arrived for Gus, and a rehearsal of it. This
 * build opens them, and keeps its rules for them.
 */
import { afterAll, expect, test } from 'vitest'
import { unpackScene } from '../support/kept-scenes.ts'
import { call, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

const folder = temporaryFolder()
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
  const { dataDir, env, facts } = unpackScene('0.5.0', 'people', folder)
  const { al, bo, gus, practice, real, stored } = facts
  const readAll = (ids: readonly string[]) =>
    Promise.all(ids.flatMap((id) => ['door', 'paddles'].map((page) => send(`GET /sales/${id}/${page}`))))
  expect(stored).toMatchObject([{ arrived: 1, expected: 3 }, {}, { arrived: 1, expected: 4 }, {}])

  house = await startHouse({ dataDir, env })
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
