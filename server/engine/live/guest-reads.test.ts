/** Counts how often the reads of a guest's page run, because each run is repeated for a whole room. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'
import type { LiveRead } from './live-read.ts'
import { ReadAudit } from './read-audit.ts'
import { ReadRegistry } from './read-registry.ts'

let house: TestHouse
let saleId: string
let sale: string
let ana: string
let bo: string

async function send(path: string, body = {}, token = house.operatorToken) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

const bid = (token: string, amount: number) => send('/bids', { auctionId: `${saleId}:1`, amount }, token)

async function follow(token: string, path: string) {
  const open = vi.spyOn(ReadRegistry.prototype, 'open')
  const client = await house.client({ token })
  expect(await client.ask({ type: 'read', path, live: true })).toMatchObject({ status: 200 })
  const registry = open.mock.contexts.at(-1) as ReadRegistry
  const read: LiveRead = open.mock.results.at(-1)?.value

  return {
    isUntouched: () => registry.isCurrent(read) && read.runCount === 1,
    findPush: (text: string) =>
      client.find(({ body, type }) => type === 'read_changed' && String(body).includes(text)),
  }
}

beforeEach(async () => {
  vi.spyOn(ReadAudit.prototype, 'start').mockReturnValue()
  house = await TestHouse.open()
  const terms = { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000 }
  saleId = String((await send('/sales', terms))['id'])
  sale = `/sales/${saleId}`
  await send(`${sale}/lots`, { lot: '1', title: 'A quilt', openingBid: 100 })

  ana = await house.tokenFor('ana', 'bidder')
  bo = await house.tokenFor('bo', 'bidder')
  for (const token of [ana, bo]) await send(`${sale}/paddle`, {}, token)
  await bid(ana, 200)
  await bid(bo, 400)
})

afterEach(async () => {
  vi.restoreAllMocks()
  await house.close()
})

test('BOARD8 bids run neither the wins nor the brief paddle of a guest, and a win runs both', async () => {
  const wins = await follow(ana, '/streams/account?type=won&from=1')
  const paddle = await follow(ana, `${sale}/paddle?brief=true`)
  const fullPaddle = await follow(ana, `${sale}/paddle`)

  await bid(ana, 1_000)
  await bid(bo, 2_000)
  await bid(ana, 3_000)
  await fullPaddle.findPush('"exposure":3000')
  expect([wins.isUntouched(), paddle.isUntouched()]).toEqual([true, true])

  await send(`${sale}/close`, { reason: 'Time is up' })
  await wins.findPush('"type":"won"')
  await paddle.findPush(`"won":${(await house.ask(`/auctions/${saleId}:1`)).body['hammerPrice']}`)
})

test('LIST4 bids run no list of results, and the close reaches the winner and the loser', async () => {
  const wins = await follow(ana, '/bids?status=won&from=1')
  const noWins = await follow(bo, '/bids?status=won&from=1')
  const results = await follow(bo, '/bids?status=ended')

  await bid(ana, 1_000)
  expect([wins.isUntouched(), results.isUntouched()]).toEqual([true, true])

  await send(`${sale}/close`, { reason: 'Time is up' })
  await wins.findPush('"type":"won"')
  await results.findPush('"type":"outbid"')
  expect(noWins.isUntouched()).toBe(true)
})

test('BOARD8 a brief paddle follows its bids once it has a limit', async () => {
  const paddle = await follow(bo, `${sale}/paddle?brief=true`)

  await send(`${sale}/paddles`, { bidderId: 'bo', status: 'approved', limit: 9_000 })
  await paddle.findPush('"exposure":400')
  await bid(ana, 1_000)
  expect(JSON.parse(String((await paddle.findPush('"exposure":0'))['body']))).toMatchObject({ limit: 9_000 })
})

test("BOARD8 a sale's close runs no own read of a guest without bids, and shows the sale's new version", async () => {
  const cy = await house.tokenFor('cy', 'bidder')
  await send(`${sale}/paddle`, {}, cy)
  const paddle = await follow(cy, `${sale}/paddle?brief=true`)
  const pledges = await follow(cy, `${sale}/donations?bidderId=cy`)
  const terms = await follow(cy, sale)

  await send(`${sale}/close`, { reason: 'Time is up' })
  await terms.findPush(`"version":${(await house.ask(sale)).body['version']}`)
  expect([paddle.isUntouched(), pledges.isUntouched()]).toEqual([true, true])
})

test('BOARD8 an announcement reaches a guest without running their paddle', async () => {
  const paddle = await follow(ana, `${sale}/paddle?brief=true`)
  const evening = await follow(ana, `${sale}/evening`)

  await send(`${sale}/announce`, { text: 'Two minutes left' })
  await evening.findPush('Two minutes left')
  expect(paddle.isUntouched()).toBe(true)
})

test('LIST4 a purchase without a bid returns to the results when its reopened lot ends', async () => {
  const { id } = await send(`${sale}/lots`, { lot: '2', title: 'A rug', openingBid: 100 })
  const { paddle } = (await house.ask(`${sale}/paddle`, { token: ana })).body
  await send(`/auctions/${id}/paper-result`, { paddle, amount: 700 })
  await send(`/auctions/${id}/reopen`, { reason: 'A mistake' })
  const results = await follow(ana, '/bids?status=ended')

  await bid(bo, 900)
  expect(results.isUntouched()).toBe(true)

  await send(`/auctions/${id}/close`)
  expect(results.isUntouched()).toBe(false)
  await results.findPush('"cancelledTotal":700')
})

test('CLIENT51 an unlink tells the partner who stays to read their lots again', async () => {
  await send(`/auctions/${saleId}:1/close`)
  await send(`${sale}/links`, { bidderId: 'bo', withId: 'ana' })
  // A lot that is partly paid stays on its bill, so no change of its purchase tells the partner.
  await send(`${sale}/invoices`)
  await send(`${sale}/payments`, { bidderId: 'ana', amount: 100, method: 'cash' })
  const client = await house.client({ token: ana })
  await client.ask({ type: 'subscribe', auctionId: `${saleId}:1`, wantsRefresh: true })

  const unlinked = await house.ask(`${sale}/links/bo`, { token: house.operatorToken, method: 'DELETE' })
  expect(unlinked.status, unlinked.text).toBeLessThan(300)
  expect(await client.find(({ type }) => type === 'refresh')).toMatchObject({ auctionId: `${saleId}:1` })
})
