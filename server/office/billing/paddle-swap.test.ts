/** Swapping two guests' paddles, over HTTP and three Raft groups. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { SwapBody } from '../../../protocol/office/billing/links.ts'
import { Venue } from '../people/identity/testing/venue.ts'

const venue = new Venue()
beforeAll(() => venue.open())
afterAll(() => venue.close())

// biome-ignore lint/suspicious/noExplicitAny: the test server checks each response against its schema
type Json = any
const staff = (path: string, body?: object, method?: string): Promise<Json> =>
  venue.operate(path, body, method)

/** Ann is listed with paddle 12 and holds 13. Bob is listed with 13 and holds 12. */
async function openGala() {
  const gala = await venue.createSale()
  const sale = `/sales/${gala.id}`
  async function list(name: string, paddle: number) {
    const id = await venue.list(gala, { name, paddle })
    const token = await venue.house.tokenFor(id, 'bidder')
    const readOwed = async (): Promise<number> =>
      (await venue.must<Json>(token, `/buyers/${id}/bills`)).bills[0]?.balance ?? 0
    return { id, token, readOwed }
  }
  const ann = await list('Ann', 12)
  const bob = await list('Bob', 13)
  const ask = (body: object, token = venue.house.operatorToken) =>
    venue.ask(token, `${sale}/paddles/swap`, { paddle: 12, withPaddle: 13, ...body })
  const preview = async () => (await ask({ dryRun: true })).body as unknown as SwapBody
  const swapAll = async () => ask({ move: (await preview()).entries.map(({ id }) => id) })
  const pledge = (paddle: number, amount: number) => staff(`${sale}/donations`, { paddle, amount })
  const bid = (lot: string | undefined, paddle: number, amount: number) =>
    staff(`/auctions/${lot}/floor-bid`, { paddle, amount })
  return { ...gala, sale, ann, bob, ask, preview, swapAll, pledge, bid }
}

test('GUEST9 what staff entered by number moves, what guests did themselves stays, and a second swap undoes it', async () => {
  const { ann, bid, bob, lots, pledge, preview, sale, swapAll } = await openGala()
  await pledge(12, 50_000)
  await pledge(13, 7_000)
  await venue.must(ann.token, `${sale}/donations`, { amount: 300 })
  await bid(lots[0], 12, 2_000)
  await venue.bid(bob.token, lots[1], 1_000)
  for (const lot of lots) await staff(`/auctions/${lot}/close`, {})
  await staff(`${sale}/invoices`, { send: false })
  expect((await preview()).entries).toMatchObject([
    { kind: 'purchase', paddle: 12, lot: '1', amount: 2_000 },
    { kind: 'pledge', paddle: 12, amount: 50_000 },
    { kind: 'pledge', paddle: 13, amount: 7_000 },
  ])
  expect([await ann.readOwed(), await bob.readOwed()]).toEqual([52_300, 8_000])

  expect((await swapAll()).body).toMatchObject({ bidderId: bob.id, withId: ann.id })
  expect([await ann.readOwed(), await bob.readOwed()]).toEqual([7_300, 53_000])
  expect((await staff(`${sale}/progress`)).donations).toBe(57_300)
  const { entries } = await staff(`${sale}/history`)
  expect(entries.filter(({ act }: Json) => act === 'swap_paddles')).toHaveLength(2)

  expect((await swapAll()).body).toMatchObject({ bidderId: ann.id, withId: bob.id })
  expect([await ann.readOwed(), await bob.readOwed()]).toEqual([52_300, 8_000])
})

test('GUEST9 a leading room bid goes to the other guest at the same price', async () => {
  const { ann, bid, bob, id, lots, preview, swapAll } = await openGala()
  const eve = await venue.register({ name: 'Eve' }, { id, lots })
  await venue.bid(eve.token, lots[0], 3_000)
  await bid(lots[0], 12, 5_000)
  await bid(lots[1], 12, 1_000)
  await bid(lots[1], 13, 2_000)
  expect((await preview()).entries).toMatchObject([
    { kind: 'bid', paddle: 12, amount: 5_000 },
    { kind: 'bid', paddle: 13, amount: 2_000 },
  ])
  expect((await swapAll()).status).toBe(200)
  expect((await preview()).entries).toMatchObject([
    { kind: 'bid', paddle: 12, amount: 5_000 },
    { kind: 'bid', paddle: 13, amount: 2_000 },
  ])
  for (const lot of lots) await staff(`/auctions/${lot}/close`, {})
  expect([await ann.readOwed(), await bob.readOwed()]).toEqual([2_000, 5_000])
})

test('GUEST9 only the chosen entries move, and a refusal changes nothing', async () => {
  const { ann, ask, bid, bob, lots, pledge, preview, sale } = await openGala()
  const { id: own } = await venue.must<Json>(ann.token, `${sale}/donations`, { amount: 300 })
  const first = await pledge(12, 1_000)
  await pledge(12, 2_000)
  await bid(lots[0], 12, 5_000)
  await staff(`${sale}/paddles`, { bidderId: bob.id, status: 'approved', limit: 4_000 })
  const before = await preview()
  const lead = before.entries[2]
  for (const [body, code] of [
    [{ move: [first.id, own] }, 'state_changed'],
    [{ move: [first.id, lead?.id] }, 'over_limit'],
    [{ withPaddle: 12 }, 'terms_invalid'],
    [{ withPaddle: 99 }, 'not_admitted'],
  ] as const)
    expect((await ask(body)).body['code']).toBe(code)
  expect(await preview()).toEqual(before)
  await ask({ move: [first.id] })
  expect([await ann.readOwed(), await bob.readOwed()]).toEqual([2_300, 1_000])
})

test('GUEST9 a door volunteer swaps numbers only until staff have entered something under them', async () => {
  const { ann, ask, bob, pledge, preview, sale } = await openGala()
  await staff(`${sale}/staff/dora`, { jobs: ['door'] }, 'PUT')
  const door = await venue.house.tokenFor('dora', 'seller')
  const ticket = await pledge(12, 1_000)
  const pledgedAt = Date.now()
  await expect.poll(() => Date.now()).toBeGreaterThan(pledgedAt + 1)
  await staff(`${sale}/arrivals`, { bidderId: ann.id })
  expect((await preview()).entries).toMatchObject([{ isSinceArrival: false }])
  expect((await ask({ move: [ticket.id] }, door)).status).toBe(403)
  expect((await ask({}, door)).body).toEqual({ bidderId: bob.id, withId: ann.id, entries: [] })
  expect(await ann.readOwed()).toBe(1_000)
  await pledge(12, 2_000)
  for (const dryRun of [true, false]) expect((await ask({ dryRun }, door)).status).toBe(403)
})

test('GUEST9 a swap that is sent again under its key happens once', async () => {
  const { bob, pledge, sale } = await openGala()
  const body = { paddle: 12, withPaddle: 13, move: [(await pledge(12, 1_000)).id] }
  const request = { token: venue.house.operatorToken, body, headers: { 'Idempotency-Key': randomUUID() } }
  for (let time = 0; time < 2; time++)
    expect((await venue.house.ask(`${sale}/paddles/swap`, request)).body).toMatchObject({ bidderId: bob.id })
  expect(await bob.readOwed()).toBe(1_000)
})
