/** Takes every read from the table of operations, so that a new one is checked after a merge without being listed. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { httpQueries } from '../../../protocol/http/http-queries.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { personParameters } from './named-people.ts'
import { AccessServer } from './testing/access-server.ts'
import { rows } from './testing/requests.ts'
import { Scene } from './testing/scene.ts'

const server = new AccessServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

/** Names each list that has an entry, each standing and each mark of an own bid. Ids and amounts may move with a merge. */
function listContents(value: unknown, path: string): string[] {
  if (Array.isArray(value))
    return value.flatMap((entry) => [`${path}[]`, ...listContents(entry, `${path}[]`)])
  if (typeof value !== 'object' || value === null)
    return /\.(you|outcome)\b|own|yours/i.test(path) ? [`${path} = ${value}`] : []
  return Object.entries(value).flatMap(([name, field]) => listContents(field, `${path}.${name}`))
}

async function readAll(paths: readonly string[]): Promise<Set<string>> {
  const seen = new Set<string>()
  for (const path of paths) {
    const { body, status } = await server.send('buyer', 'GET', path)
    if (status === 200) for (const part of ['', ...listContents(body, '')]) seen.add(`${path} ${part}`)
  }
  return seen
}

test('PERSON8 a person who is merged into another record still reads all their own', {
  timeout: 120_000,
}, async () => {
  await server.registerBuyer()
  const scene = new Scene(server)
  for (const create of [scene.buyer, scene.invoice, scene.offer, scene.donation, scene.itemOrder])
    await create()
  const running = await scene.lot()
  const sold = await scene.soldLot()
  await server.arrange('buyer', '/bids', { auctionId: running, amount: 1_000 })

  const paths = ['/bids?status=ended', '/bids?status=won']
  for (const { build, operation } of rows) {
    // A stream is the log of one id, with cursors into it. `readStreamOf` reads that of the merged id.
    if (operation.method !== 'GET' || operation.path === '/streams/:kind') continue
    const { path } = await build(scene).catch(() => build(new Scene(server)))
    paths.push(...new Set([path, path.replace(encodeURIComponent(running), encodeURIComponent(sold))]))
  }
  const before = await readAll(paths)
  expect([...before]).toContain('/bids?status=won .auctions[].outcome.total = 1000')

  const kept = await server.arrange('anonymous', '/buyers', { name: 'Beatrice' })
  await server.arrange('operator', `/buyers/${kept['id']}/merge`, { duplicateId: server.buyerId })
  expect(await server.arrange('buyer', `/buyers/${server.buyerId}`)).toMatchObject({ id: kept['id'] })

  const after = await readAll(paths)
  // The merge replaces the invoice, and its payment moves to the new one.
  const moved = `/invoices/${encodeURIComponent(await scene.invoice())}? .funds[]`
  expect([...before].filter((part) => !after.has(part))).toEqual([moved])
  const { invoices } = await server.arrange('buyer', `/buyers/${kept['id']}/invoices`)
  expect(invoices).toContainEqual(
    expect.objectContaining({ bidderId: kept['id'], funds: [expect.objectContaining({ amount: 500 })] }),
  )
})

test('PERSON4 every operation that names a bidder has a merged id replaced', () => {
  const forgetful = Object.entries<Operation>(operations).filter(([, { body, path, personFields = [] }]) => {
    const shape = (body && Reflect.get(httpBodies[body], 'shape')) ?? {}
    const inBody = ['bidderId', 'paidBy', 'recipientId', 'withId'].filter((field) => field in shape)
    // The rights of staff stay with the id that has them (PERSON8).
    const inPath = /^\/sales\/:id\/(?!staff\/).*:subject/.test(path) ? ['subject'] : []
    return [...inBody, ...inPath].some((field) => !personFields.includes(field))
  })
  expect(forgetful.map(([id]) => id)).toEqual([])
})

test('PERSON4 every query that names a person has a merged id replaced', () => {
  // The ledger and a seller's rights know only exact ids, and a statement stays under the id that consigned.
  // An audit of a person looks for all of their ids itself.
  const exact = ['audit bidder', 'audit person', 'saleOrders seller', 'paper consignorId']
  const forgotten = Object.entries(httpQueries).flatMap(([query, { shape }]) =>
    Object.keys(shape)
      .filter((field) => /^(bidder|buyer|consignor|payer|person|recipient|seller|subject)(Id)?$/.test(field))
      .flatMap((field) => (personParameters.includes(field) ? [] : `${query} ${field}`)),
  )
  expect(new Set(forgotten)).toEqual(new Set(exact))
})

test.each(['has a paddle in', 'has never been to'])(
  'PERSON4 a query finds the debt under a merged id that %s the sale',
  async (history) => {
    const staff = (path: string, body?: object) => server.arrange('operator', path, body)
    const keptId = (await staff('/people', { name: `Ida, who ${history} it` }))['id']
    const mergedId = (await staff('/people', { name: 'Ida Twice' }))['id']
    const sale = `/sales/${(await staff('/sales', { title: 'Gala' }))['id']}`
    const debtorId = history === 'has a paddle in' ? mergedId : keptId
    for (const bidderId of new Set([keptId, debtorId]))
      await staff(`${sale}/paddles`, { bidderId, status: 'approved' })
    await staff(`${sale}/donations`, { bidderId: debtorId, amount: 13_000 })
    await staff(`/buyers/${keptId}/merge`, { duplicateId: mergedId })
    await staff(`${sale}/invoices`, {})

    const debt = { bidderId: keptId, balance: 13_000 }
    expect(await staff(`${sale}/checkout?bidderId=${mergedId}`)).toMatchObject({ buyers: [debt] })
    expect(await staff(`${sale}/invoices?bidderId=${mergedId}`)).toMatchObject({ invoices: [debt] })
    expect(await staff(`${sale}/donations?bidderId=${mergedId}`)).toHaveProperty('donations.0.total', 13_000)
  },
)

test('PERSON4 staff undo a check-in under a merged id that the sale has never seen', async () => {
  const add = async (name: string) => (await server.arrange('operator', '/people', { name }))['id']
  const keptId = await add('Max Kept')
  const mergedId = await add('Max Twice')
  await server.arrange('operator', `/buyers/${keptId}/merge`, { duplicateId: mergedId })
  const sale = `/sales/${(await server.arrange('operator', '/sales', { title: 'Gala' }))['id']}`
  await server.arrange('operator', `${sale}/paddles`, { bidderId: mergedId, status: 'approved' })
  await server.arrange('operator', `${sale}/arrivals`, { bidderId: mergedId })

  const undone = await server.send('operator', 'DELETE', `${sale}/arrivals/${mergedId}`)
  expect(undone).toMatchObject({ status: 200, body: { id: keptId } })
})
