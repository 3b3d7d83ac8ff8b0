/** Edits that would delete written bids, over HTTP. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
let cataloguer: { readonly id: string; readonly token: string }

const send = (method: string, path: string, body: object, token = house.operatorToken) =>
  house.ask(path, { method, token, body })

beforeAll(async () => {
  house = await TestHouse.open()
  const { code, id } = (await send('POST', '/staff', { name: 'Cat' })).body
  const { token } = (await house.ask('/sign-in/redeem', { body: { code } })).body
  cataloguer = { id: String(id), token: String(token) }
})
afterAll(() => house.close())

/** A live sale with two lots. Lot 1 has an entry in the book. */
async function openSale(entry: object = { amount: 50_000 }, seller = house.operatorToken) {
  const id = String((await send('POST', '/sales', { title: 'Clocks', mode: 'live' }, seller)).body['id'])
  const sale = `/sales/${id}`
  const lots = ['1', '2'].map((lot) => ({ lot, title: 'A clock', openingBid: 10_000 }))
  await send('POST', `${sale}/lots/batch`, { lots }, seller)
  await send('POST', `${sale}/paddles`, { bidderId: 'bob', status: 'approved', number: 7 })
  await send('POST', `/auctions/${id}:1/written-bid`, { paddle: 7, ...entry })

  async function countEntries(): Promise<number> {
    const { body } = await house.ask(`${sale}/written-bids`, { token: house.operatorToken })
    return (body['bids'] as unknown[]).length
  }
  expect(await countEntries()).toBe(1)
  return { sale, booked: `/auctions/${id}:1`, unbooked: `/auctions/${id}:2`, countEntries }
}

test.each([{ lotFee: 500 }, { multiplier: 6 }])(
  'EDIT9 the edit %o of a lot deletes its written bids only when it is confirmed',
  async (edit) => {
    const { booked, countEntries, unbooked } = await openSale()
    expect((await send('PATCH', unbooked, edit)).status).toBe(200)
    expect(await send('PATCH', booked, edit)).toMatchObject({
      status: 409,
      body: { code: 'would_void', detail: expect.stringContaining('voidWrittenBids') },
    })
    expect((await send('PATCH', booked, { title: 'An oak clock', voidWrittenBids: true })).status).toBe(200)
    expect(await countEntries()).toBe(1)

    expect((await send('PATCH', booked, { ...edit, voidWrittenBids: true })).status).toBe(200)
    expect(await countEntries()).toBe(0)
  },
)

test('EDIT9 a telephone bid stays through a higher fee, so only a new quantity needs confirming', async () => {
  const { booked, countEntries } = await openSale({ kind: 'telephone' })
  expect((await send('PATCH', booked, { lotFee: 500 })).status).toBe(200)
  expect((await send('PATCH', booked, { multiplier: 6 })).body['code']).toBe('would_void')
  expect(await countEntries()).toBe(1)
})

test("EDIT9 a bidder's own maximum causes no refusal, so staff learn nothing of it", async () => {
  const { unbooked } = await openSale()
  const bid = { auctionId: unbooked.split('/')[2], amount: 30_000 }
  expect((await send('POST', '/bids', bid, await house.tokenFor('bob', 'bidder'))).status).toBeLessThan(300)
  expect((await send('PATCH', unbooked, { lotFee: 500 })).status).toBe(200)
})

test('EDIT9 a new currency of the sale needs confirming', async () => {
  const { countEntries, sale } = await openSale()
  expect((await send('PATCH', sale, { currency: 'CHF' })).body['code']).toBe('would_void')
  expect(await countEntries()).toBe(1)

  const confirmed = await send('PATCH', sale, { currency: 'CHF', voidWrittenBids: true })
  expect([confirmed.body['currency'], await countEntries()]).toEqual(['CHF', 0])
})

test('EDIT9 a batch confirms lot by lot, and its dry run names the lots that need it', async () => {
  const { countEntries, sale } = await openSale()
  const lots = ['1', '2'].map((lot) => ({ lot, lotFee: 500 }))
  for (const dryRun of [true, false])
    expect((await send('POST', `${sale}/lots/batch`, { lots, dryRun })).body).toMatchObject({
      applied: false,
      lots: [{ outcome: 'refused', code: 'would_void' }, { outcome: 'changed' }],
    })
  expect(await countEntries()).toBe(1)

  const confirmed = await send('POST', `${sale}/lots/batch`, {
    lots: [{ ...lots[0], voidWrittenBids: true }],
  })
  expect([confirmed.body['applied'], await countEntries()]).toEqual([true, 0])
})

test('EDIT9, PERMIT14 a cataloguer is refused in the same way with and without written bids', async () => {
  const { booked, countEntries, sale, unbooked } = await openSale()
  await send('PUT', `${sale}/staff/${cataloguer.id}`, { jobs: ['cataloguer'] })
  const edit = { lotFee: 500, voidWrittenBids: true }
  const refusal = { code: 'not_the_seller', detail: expect.stringContaining('ask a manager') }

  for (const lot of [booked, unbooked])
    expect(await send('PATCH', lot, edit, cataloguer.token)).toMatchObject({ status: 403, body: refusal })
  const lots = ['1', '2'].map((lot) => ({ lot, ...edit }))
  const batch = await send('POST', `${sale}/lots/batch`, { lots }, cataloguer.token)
  expect(batch.body['lots']).toMatchObject([refusal, refusal])

  expect((await send('PATCH', booked, { openingBid: 12_000 }, cataloguer.token)).status).toBe(200)
  expect(await countEntries()).toBe(1)
})

test('EDIT9 a backend must confirm in the same way with and without written bids', async () => {
  const { booked, countEntries, sale, unbooked } = await openSale()
  const token = String((await send('POST', '/tokens', { subject: 'site', roles: ['backend'] })).body['token'])
  const refusal = { code: 'would_void', detail: expect.stringContaining('voidWrittenBids') }

  for (const lot of [booked, unbooked])
    expect(await send('PATCH', lot, { lotFee: 500 }, token)).toMatchObject({ status: 409, body: refusal })
  const lots = ['1', '2'].map((lot) => ({ lot, lotFee: 500 }))
  expect((await send('POST', `${sale}/lots/batch`, { lots }, token)).body['lots']).toMatchObject([
    refusal,
    refusal,
  ])
  expect((await send('PATCH', booked, { openingBid: 12_000 }, token)).status).toBe(200)
  expect(await countEntries()).toBe(1)

  for (const lot of [booked, unbooked])
    expect((await send('PATCH', lot, { lotFee: 500, voidWrittenBids: true }, token)).status).toBe(200)
  expect(await countEntries()).toBe(0)
})

test("EDIT9, SELLER12 an independent seller's edit is accepted with and without written bids", async () => {
  const seller = await house.plainTokenFor('shop:sue', 'seller')
  const { booked, countEntries, unbooked } = await openSale(undefined, seller)
  for (const lot of [booked, unbooked])
    expect((await send('PATCH', lot, { lotFee: 500 }, seller)).status).toBe(200)
  expect(await countEntries()).toBe(0)
})
