import { expect, test } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import { ann, bob, house, openOneHouse, seller } from '../../testing/one-house.ts'
import { readPurchases } from './find-book.ts'
import { offerSecondChance, relistUnpaid } from './resale.ts'

openOneHouse()

const post = (path: string, body: object = {}, token = seller) => house.ask(path, { token, body })
const get = (path: string, token = seller) => house.ask(path, { token })
const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, taxOn: 'premium' }
const terms = { title: 'A clock', openingBid: 1_000, durationMs: 3_600_000 }

/** Ann has a maximum of 15.00, and Bob buys the lot for 1,000.00. */
async function sellToBob(isLot = true) {
  const sale = isLot ? String((await post('/sales', { title: 'Clocks', charges })).body['id']) : undefined
  if (sale) for (const token of [ann, bob]) await post(`/sales/${sale}/paddle`, {}, token)
  const made = await (sale ? post(`/sales/${sale}/lots`, { ...terms, lot: '1' }) : post('/auctions', terms))
  const lot = made.body['id'] as AuctionId
  await post('/bids', { auctionId: lot, amount: 1_500, kind: 'max' }, ann)
  await post('/bids', { auctionId: lot, amount: 100_000, kind: 'exact' }, bob)
  await post(`/auctions/${lot}/close`)
  const live = async () =>
    (await readPurchases(house.cluster, { bookId: sale ?? lot })).filter(({ voided }) => !voided)
  return { sale, lot, live, purchase: (await live())[0]?.id ?? '' }
}

test('staff see the underbidder and send an offer, which only that bidder can read and accept', async () => {
  const { live, lot, purchase, sale } = await sellToBob()
  const { body: found } = await get(`/purchases/${purchase}/second-chance`)
  expect(found).toMatchObject({ bidderId: 'ann', paddle: 1, price: 1_000, total: 1_300 })
  const sent = await post(`/auctions/${lot}/offers`, { paddle: 1, price: 1_000, replaces: purchase })
  expect(sent).toMatchObject({
    status: 201,
    body: { kind: 'second_chance', status: 'open', replaces: purchase },
  })
  const offer = `/offers/${sent.body['id']}`

  const other = await house.tokenFor('other', 'seller')
  for (const path of [`/purchases/${purchase}/second-chance`, `/sales/${sale}/offers`, '/buyers/ann/offers'])
    expect((await get(path, other)).status).toBe(404)
  expect((await post(`/purchases/${purchase}/void`, { reason: 'Mine' }, other)).status).toBe(404)
  expect((await post(`${offer}/answer`, { accept: true }, bob)).status).toBe(404)
  const { replaces: _, ...own } = sent.body
  expect((await get('/buyers/ann/offers', ann)).body).toEqual({ offers: [own] })

  expect((await post(`${offer}/answer`, { accept: true }, ann)).body).toMatchObject({ status: 'accepted' })
  expect(await live()).toMatchObject([{ payerId: 'ann', total: 1_300, via: 'second_chance' }])
  expect((await get(`/auctions/${lot}`, bob)).body).toMatchObject({
    hammerPrice: 1_000,
    winner: 'bidder-1',
    you: { status: 'lost' },
    atClose: { hammerPrice: 100_000, winner: 'bidder-2' },
  })
  expect(await house.ask(offer, { method: 'DELETE', token: seller })).toMatchObject({
    status: 409,
    body: { detail: 'the offer has been accepted' },
  })
})

test('a correction says why it is refused, and an exemption leaves the rest of the paddle alone', async () => {
  const { live, purchase, sale } = await sellToBob()
  const correct = (body: object) => post(`/purchases/${purchase}/correction`, { reason: 'Misread', ...body })
  expect((await correct({ paddle: 9 })).body['detail']).toBe('the sale has no paddle with this number')
  expect((await correct({ reason: undefined, paddle: 1 })).status).toBe(400)
  expect((await post(`/purchases/${sale}:p999/correction`, { reason: 'x', price: 1 })).body['code']).toBe(
    'not_found',
  )
  expect((await correct({ paddle: 1, price: 2_000 })).body).toEqual({
    voided: [purchase],
    created: [(await live())[0]?.id],
  })

  const paddles = `/sales/${sale}/paddles`
  await post(paddles, { bidderId: 'ann', status: 'approved', limit: 5_000 })
  expect((await post(paddles, { bidderId: 'ann', taxExempt: true })).body).toMatchObject({
    taxExempt: true,
    limit: 5_000,
  })
  expect(await live()).toMatchObject([{ payerId: 'ann', tax: 0, total: 2_500 }])
  expect(
    (await post(paddles, { bidderId: 'new', status: 'approved', taxExempt: true })).body['taxExempt'],
  ).toBe(true)
  expect((await post(paddles, { bidderId: 'ann' })).status).toBe(400)
  expect((await post(`${paddles}/merge`, { from: 1, into: 2, reason: 'One person' })).status).toBe(200)
  expect(await live()).toMatchObject([{ payerId: 'bob', tax: 0 }])
})

test('the automatic second chance and relisting count once, however often they run', async () => {
  const { live, lot, purchase } = await sellToBob(false)
  const when = { expiresInMs: 60_000, nowMs: 0 }
  const offer = await offerSecondChance(house.cluster, purchase, when)
  expect(offer).toMatchObject({ bidderId: 'ann', price: 1_000, status: 'open' })
  await post(`/offers/${offer?.offerId}/answer`, { accept: false }, ann)
  expect(await offerSecondChance(house.cluster, purchase, when)).toMatchObject({
    offerId: offer?.offerId,
    status: 'declined',
  })
  const again = await relistUnpaid(house.cluster, purchase, 60_000)
  expect(await relistUnpaid(house.cluster, purchase, 120_000)).toBe(again)
  expect((await get(`/auctions/${again}`)).body).toMatchObject({ status: 'open', title: 'A clock' })
  expect((await get(`/auctions/${lot}`)).body).toMatchObject({ status: 'passed', relistedAs: again })
  expect(await live()).toEqual([])
  expect((await post(`/auctions/${lot}/relist`)).body['detail']).toBe('the lot has been listed again')
})
