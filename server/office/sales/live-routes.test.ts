import { expect, test } from 'vitest'
import type { ServerId } from '../../../protocol/ids.ts'
import { ann, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const get = (path: string, token?: string) => house.ask(path, { token })
const post = (path: string, token: string, body = {}) => house.ask(path, { token, body })

async function newSale(terms: object) {
  const { body } = await post('/sales', seller, { title: 'Clocks', auctioneers: ['clara'], ...terms })
  const sale = `/sales/${body['id']}`
  const lots = [{ lot: '1', title: 'Clock', openingBid: 20_000, reserve: 90_000 }]
  await post(`${sale}/lots/batch`, seller, { lots, defaults: { durationMs: 60_000 } })
  await post(`${sale}/paddles`, seller, { bidderId: 'bob', status: 'approved', number: 214 })
  const auctionId = `${body['id']}:1`
  return { sale, auctionId, lot: `/auctions/${auctionId}`, clerk: await house.tokenFor('clara', 'seller') }
}

test('LIVE5, LIVE8, LIVE10, LIVE11 a clerk runs a lot over HTTP, and bidders read none of the desk', async () => {
  const shown = {
    mode: 'live',
    videoUrl: 'https://video.example/whep',
    coverPicture: { url: '/pictures/a.jpg' },
  }
  const { auctionId, clerk, lot, sale } = await newSale(shown)
  expect((await get(sale)).body).toMatchObject(shown)
  expect((await post(`${sale}/paddle`, ann, { conditionsVersion: 1 })).body).toMatchObject({
    accepted: { conditionsVersion: 1 },
  })
  await post('/bids', ann, { auctionId, amount: 30_000 })
  expect((await post('/bids', ann, { auctionId, amount: 22_000, mayLower: false })).body['code']).toBe(
    'would_lower',
  )
  await post(`${lot}/written-bid`, clerk, { paddle: 214, amount: 24_000 })
  expect((await get(`${sale}/written-bids`, clerk)).body['bids']).toMatchObject([
    { lot: '1', paddle: 214, kind: 'written', amount: 24_000, enteredBy: 'clara' },
  ])
  for (const token of [ann, await house.tokenFor('otto', 'seller')])
    for (const path of [`${lot}/desk`, `${sale}/written-bids`])
      expect((await get(path, token)).status).toBe(403)
  expect((await get(`${sale}/catalogue`, seller)).body['lots']).not.toMatchObject([
    { opensAt: expect.anything() },
  ])

  await post(`${lot}/open`, clerk)
  expect((await get(`${lot}/desk`, clerk)).body).toMatchObject({
    reserve: 90_000,
    current: { amount: 26_000, source: 'absentee' },
  })
  await post(`${lot}/floor-bid`, clerk, { amount: 500_000 })
  await post(`${lot}/retract-bid`, clerk)
  await post(`${lot}/floor-bid`, clerk, { amount: 50_000, source: 'telephone' })
  expect((await post(`${lot}/hammer`, clerk, { paddle: 99, belowReserve: true })).body['detail']).toBe(
    'this sale has no paddle 99',
  )
  expect((await post(`${lot}/hammer`, clerk, { paddle: 214, belowReserve: true })).body).toMatchObject({
    live: true,
    winner: 'paddle-214',
    hammerPrice: 50_000,
  })
  expect((await get(`${lot}/bids`)).body['bids']).toMatchObject([
    { bidder: 'paddle-214' },
    {},
    { bidder: 'room', retracted: true },
    { bidder: 'telephone' },
  ])
})

test('LIVE9, LIVE10 a paper result is marked, and an auctioneer of a silent sale sees no reserve', async () => {
  const { clerk, lot, sale } = await newSale({ mode: 'silent' })
  expect((await get(`${lot}/desk`, clerk)).body).not.toHaveProperty('reserve')
  expect((await post(`${lot}/paper-result`, clerk, { paddle: 214, amount: 95_000 })).body).toMatchObject({
    status: 'sold',
    onPaper: true,
  })
  expect((await get(`${sale}/purchases`, clerk)).body['purchases']).toMatchObject([
    { paddle: 214, via: 'paper', hasConsent: false },
  ])
})

test('LIVE1 terms that do not fit are refused with their cause', async () => {
  for (const [field, terms] of Object.entries({
    closesAt: { mode: 'live', closesAt: Date.now() + 60_000 },
    videoUrl: { videoUrl: 'javascript:alert(1)' },
    coverPicture: { coverPicture: { url: 'data:text/html,x' } },
  }))
    expect((await post('/sales', seller, { title: 'Clocks', ...terms })).body['detail']).toContain(field)
})

type Paths = Readonly<Record<'lot' | 'sale', string>>

async function failOtherServer(): Promise<void> {
  const groupId = house.cluster.groupOf()
  const serverId = 'another' as ServerId
  const { epoch } = Object(await house.cluster.propose(groupId, { type: 'enlist_server', serverId }))
  await house.cluster.propose(groupId, { type: 'conduct', serverId, epoch, hasClients: true })
  const restarted = Object(await house.cluster.propose(groupId, { type: 'enlist_server', serverId }))
  await house.cluster.propose(groupId, { type: 'release_server', serverId, epoch: restarted.epoch })
}

test('FAIR9 while online bidders are reconnecting, a hammer is refused unless it overrides that, or the lot is for the room only', async () => {
  const { clerk, lot, sale } = await newSale({ mode: 'live' })
  await post(`${lot}/open`, clerk)
  await post(`${lot}/floor-bid`, clerk, { amount: 100_000, paddle: 214 })
  await failOtherServer()

  for (const act of ['hammer', 'pass'])
    for (const body of [{}, { unlessReconnecting: true }])
      expect(await post(`${lot}/${act}`, clerk, body)).toMatchObject({
        status: 409,
        body: { code: 'bidders_reconnecting' },
      })
  expect((await post(`${lot}/close`, seller)).body).toMatchObject({ code: 'bidders_reconnecting' })
  expect((await get(`${sale}/lots`)).body['lots']).toMatchObject([{ status: 'open' }])
  const hammer = await post(`${lot}/hammer`, clerk, { unlessReconnecting: false })
  expect(hammer.body).toMatchObject({ status: 'sold' })

  const sections = [{ id: 'room', title: 'In the room', mode: 'live', roomOnly: true }]
  const gala = (await post('/sales', seller, { title: 'Gala', sections })).body['id']
  const vase = { lot: '1', title: 'Vase', openingBid: 100, section: 'room' }
  const inRoom = `/auctions/${(await post(`/sales/${gala}/lots`, seller, vase)).body['id']}`
  await post(`${inRoom}/open`, seller)
  expect((await post(`${inRoom}/pass`, seller, { unlessReconnecting: true })).status).toBe(409)
  expect((await post(`${inRoom}/pass`, seller)).body).toMatchObject({ status: 'passed' })
})

test.each([
  ['the lot is closed', ({ lot }: Paths) => `${lot}/close`, {}, 'sold'],
  ['the lot is withdrawn', ({ lot }: Paths) => `${lot}/cancel`, {}, 'cancelled'],
  ['a paper result', ({ lot }: Paths) => `${lot}/paper-result`, { paddle: 214, amount: 200_000 }, 'sold'],
  ['the sale is closed', ({ sale }: Paths) => `${sale}/close`, {}, 'sold'],
  ['the sale is called off', ({ sale }: Paths) => `${sale}/close`, { withdraw: true }, 'cancelled'],
])('FAIR9 an open live lot passes the same guard and override when %s', async (_, findPath, body, status) => {
  const { clerk, ...paths } = await newSale({ mode: 'live' })
  await post(`${paths.lot}/open`, clerk)
  await post(`${paths.lot}/floor-bid`, clerk, { amount: 100_000, paddle: 214 })
  await failOtherServer()

  expect((await post(findPath(paths), seller, body)).body).toMatchObject({ code: 'bidders_reconnecting' })
  expect((await get(paths.lot)).body).toMatchObject({ status: 'open' })
  await post(findPath(paths), seller, { ...body, unlessReconnecting: false })
  expect((await get(paths.lot)).body).toMatchObject({ status })
})

test.each([
  ['is closed', ({ lot }: Paths) => `${lot}/close`],
  ['is withdrawn', ({ lot }: Paths) => `${lot}/cancel`],
  ['is closed with its sale', ({ sale }: Paths) => `${sale}/close`],
])('FAIR9 a timed lot that %s is guarded if the request asks for that', async (_, findPath) => {
  const paths = await newSale({ closesAt: Date.now() + 86_400_000 })
  await failOtherServer()

  const guarded = await post(findPath(paths), seller, { unlessReconnecting: true })
  expect(guarded.body).toMatchObject({ code: 'bidders_reconnecting' })
  expect((await get(paths.lot)).body).toMatchObject({ status: 'open' })
  expect((await post(findPath(paths), seller, {})).status).toBe(200)
})

test('FAIR9 imported results are refused only if they would end an open live lot', async () => {
  const { clerk, lot, sale } = await newSale({ mode: 'live' })
  await post(`${lot}/open`, clerk)
  await failOtherServer()

  const number = lot.split(':')[1]
  const results = [{ lot: number, hammerPrice: 500_000, buyer: { name: 'Ida', email: 'ida@example.org' } }]
  const send = async (fields: object) => await post(`${sale}/results/import`, seller, { results, ...fields })
  expect((await send({ dryRun: true })).status).toBe(200)
  expect((await send({})).body).toMatchObject({ code: 'bidders_reconnecting' })
  expect((await send({ unlessReconnecting: false })).body).toMatchObject({ results: [{ outcome: 'sold' }] })
})

test('FAIR9 a timed section closes while bidders reconnect, although a live lot of another section is open', async () => {
  const sections = [
    { id: 'stage', title: 'On the stage', mode: 'live' },
    { id: 'tables', title: 'The tables', mode: 'silent', closesAt: Date.now() + 86_400_000 },
  ]
  const sale = `/sales/${(await post('/sales', seller, { title: 'Gala', sections })).body['id']}`
  const vase = await post(`${sale}/lots`, seller, {
    lot: '1',
    title: 'Vase',
    openingBid: 100,
    section: 'stage',
  })
  await post(`${sale}/lots`, seller, { lot: '2', title: 'Jug', openingBid: 100, section: 'tables' })
  await post(`/auctions/${vase.body['id']}/open`, seller)
  await failOtherServer()

  expect((await post(`${sale}/close`, seller, { section: 'stage' })).status).toBe(409)
  expect((await post(`${sale}/close`, seller, { section: 'tables' })).body).toMatchObject({ changed: 1 })
})
