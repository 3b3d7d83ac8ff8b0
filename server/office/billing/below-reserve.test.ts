import { expect, test } from 'vitest'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

async function send(path: string, body = {}, token = house.operatorToken) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as { id: string; token: string }
}

/** On each lot, Ann has a maximum of 750 and leads at the opening bid of 100. */
async function openSale(lots: readonly { multiplier?: number; [term: string]: unknown }[]) {
  const { id } = await send('/sales', { title: 'Estate', auctioneers: ['abe'] }, seller)
  const ann = await send('/buyers', { name: 'Ann', phone: '+12025550123' })
  await send(`/sales/${id}/paddle`, {}, ann.token)
  for (const [at, terms] of lots.entries()) {
    const usual = { lot: String(at + 1), title: 'Clock', openingBid: 100, reserve: 800, durationMs: 600_000 }
    const lot = await send(`/sales/${id}/lots`, { ...usual, ...terms }, seller)
    await send(
      '/bids',
      { auctionId: lot.id, amount: 750, kind: 'max', multiplier: terms.multiplier },
      ann.token,
    )
  }
  return {
    id,
    ann,
    list: async (token = seller) => (await house.call(token, 'listBelowReserve', { id })).lots,
  }
}

test('RESALE10 names the top bidder at the public price, until the lot is sold or gone', async () => {
  const { ann, id, list } = await openSale([{ multiplier: 20 }, { reserve: 700 }, {}, {}, {}])
  const first = {
    lot: '1',
    price: 100,
    quantity: 20,
    bidderId: ann.id,
    paddle: 1,
    name: 'Ann',
    phone: '+12025550123',
  }
  expect(await list()).toMatchObject([first, { lot: '3' }, { lot: '4' }, { lot: '5' }])

  await send(`/auctions/${id}:3/cancel`)
  await send(`/sales/${id}/close`)
  await send(`/auctions/${id}:4/offers`, { paddle: 1, price: 100, accepted: true })
  await send(`/sales/${id}/unsold/return`, { lots: ['5'] })
  expect(await list()).toEqual([first])
})

test('RESALE10 keeps a hidden reserve from an auctioneer until the close', async () => {
  const { id, list } = await openSale([{ reserveVisibility: 'hidden' }])
  const auctioneer = await house.tokenFor('abe', 'seller')
  expect([(await list()).length, (await list(auctioneer)).length]).toEqual([1, 0])

  await send(`/sales/${id}/close`)
  expect(await list(auctioneer)).toHaveLength(1)
})

test.each([
  ['bidder_blocked', () => '/blocks', { blocked: true, reason: 'Never pays' }],
  ['over_limit', (id: string) => `/sales/${id}/paddles`, { status: 'approved', limit: 15_999 }],
])('RESALE10 previews %s, as the offer at the reserve is refused', async (code, findPath, change) => {
  const { ann, id, list } = await openSale([{ multiplier: 20 }])
  await send(`/sales/${id}/close`)
  expect((await list())[0]).not.toHaveProperty('offerRefusal')

  await send(findPath(id), { bidderId: ann.id, ...change })
  const body = { bidderId: ann.id, price: 16_000 }
  expect((await house.ask(`/auctions/${id}:1/offers`, { token: seller, body })).body).toMatchObject({ code })
  expect(await list()).toMatchObject([{ offerRefusal: code }])
  expect((await list(await house.tokenFor('abe', 'seller')))[0]).not.toHaveProperty('offerRefusal')
})

test('RESALE10 follows a merge, so the person who was kept can accept the offer', async () => {
  const { ann, id, list } = await openSale([{}])
  const kept = await send('/buyers', { name: 'Ann Weller' })
  await send(`/sales/${id}/paddle`, {}, kept.token)
  await send(`/sales/${id}/close`)
  await send(`/buyers/${kept.id}/merge`, { duplicateId: ann.id })

  const [top] = await list()
  const offer = await send(`/auctions/${id}:1/offers`, { bidderId: top?.bidderId, price: 800 }, seller)
  expect(top?.name).toBe('Ann Weller')
  expect(await send(`/offers/${offer.id}/answer`, { accept: true }, kept.token)).toMatchObject({
    status: 'accepted',
    paddle: top?.paddle,
  })
})

test('the list of consignors marks a merged one, so that forms offer the person once', async () => {
  const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
  const kept = await send('/consignors', { name: 'Hill Farm', commission })
  const duplicate = await send('/consignors', { name: 'Hill Farms', commission })
  await send(`/buyers/${kept.id}/merge`, { duplicateId: duplicate.id })

  const { consignors } = await house.call(house.operatorToken, 'listConsignors', {})
  expect(consignors.map(({ mergedInto }) => mergedInto)).toEqual([undefined, kept.id])
})
