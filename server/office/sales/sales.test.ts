import { describe, expect, test } from 'vitest'
import { billOf, type Charges } from '../../../protocol/sales/charges.ts'
import { ann, bob, client, house, openOneHouse, seller } from '../../testing/one-house.ts'
import type { Answer } from '../../testing/test-server.ts'

openOneHouse()

const charges: Charges = {
  premium: [{ from: 0, basisPoints: 2_500 }],
  taxBasisPoints: 2_000,
  taxOn: 'premium',
  feePerLot: 100,
}
const post = (path: string, token: string, body: object = {}): Promise<Answer> =>
  house.ask(path, { token, body })

async function newSale(terms: object = {}): Promise<string> {
  const answer = await post('/sales', seller, { title: 'Clocks', place: 'Lima', currency: 'EUR', ...terms })
  expect(answer.status).toBe(201)
  return String(answer.body['id'])
}

const lotTerms = { title: 'A clock', openingBid: 10_000, durationMs: 600_000 }

describe('sales over HTTP', () => {
  test('staffed=true lists a sale only for its seller, its auctioneers and operators', async () => {
    const id = await newSale({ auctioneers: ['clara'] })
    const isListed = async (token?: string) => {
      const { body } = await house.ask('/sales?staffed=true', token === undefined ? {} : { token })
      return (body['sales'] as { id: string }[]).some((sale) => sale.id === id)
    }
    for (const token of [seller, await house.tokenFor('clara', 'seller'), house.operatorToken])
      expect(await isListed(token)).toBe(true)
    for (const token of [await house.tokenFor('otto', 'seller'), ann, undefined])
      expect(await isListed(token)).toBe(false)
  })

  test("saleId limits an account's stream to the events of one sale", async () => {
    const token = await house.tokenFor('rita', 'bidder')
    const saleIds = [await newSale(), await newSale()]
    for (const id of saleIds) {
      await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '1' })
      await post(`/sales/${id}/paddle`, token)
      await post('/bids', token, { auctionId: `${id}:1`, amount: 10_000 })
      await post(`/auctions/${id}:1/close`, seller)
    }

    for (const id of saleIds) {
      const { body } = await house.ask(`/streams/account?saleId=${id}&type=won`, { token })
      expect(body).toMatchObject({ events: [{ event: { auctionId: `${id}:1` } }], isEnd: true })
    }
    expect((await house.ask('/streams/account?saleId=none', { token })).body['code']).toBe('sale_not_found')
  })

  test('a lot with revealForMs is refused with a message that names the field', async () => {
    const lot = { ...lotTerms, lot: '1', format: 'vickrey', formatTerms: { revealForMs: 60_000 } }
    expect(await post(`/sales/${await newSale()}/lots`, seller, lot)).toMatchObject({
      status: 422,
      body: { detail: expect.stringContaining('formatTerms.revealForMs must be left out') },
    })
  })

  test('SALE1, SALE2 and SALE4 a sale has terms and lots, which anybody reads in order', async () => {
    const id = await newSale({ charges })
    const lots = `/sales/${id}/lots`
    for (const lot of ['12', '2', '12A'])
      expect(await post(lots, seller, { ...lotTerms, lot })).toMatchObject({
        status: 201,
        body: { id: `${id}:${lot}`, currency: 'EUR', status: 'open' },
      })
    expect(await post(lots, seller, { ...lotTerms, lot: '012' })).toMatchObject({ status: 400 })
    const otherSeller = await house.tokenFor('otto', 'seller')
    expect(await post(lots, otherSeller, { ...lotTerms, lot: '3' })).toMatchObject({ status: 403 })
    expect(await post('/sales/none/lots', seller, { ...lotTerms, lot: '3' })).toMatchObject({
      status: 404,
      body: { code: 'sale_not_found' },
    })
    expect((await house.ask(`/sales/${id}`)).body).toEqual({
      id,
      sellerId: 'sam',
      title: 'Clocks',
      place: 'Lima',
      currency: 'EUR',
      charges,
      needsApproval: false,
      draft: false,
      version: 1,
      conditionsVersion: 1,
      lots: 3,
      paddles: 0,
    })
    const page = (await house.ask(`${lots}?limit=2`)).body as { lots: { id: string }[]; next: string }
    expect([page.lots.map((lot) => lot.id), page.next]).toEqual([[`${id}:2`, `${id}:12`], '12'])
    const rest = (await house.ask(`${lots}?after=12`)).body
    expect(rest).toMatchObject({ lots: [{ id: `${id}:12A` }] })
    expect(rest).not.toHaveProperty('next')
    const other = await newSale()
    const listed = (await house.ask('/sales?limit=1')).body as { sales: { id: string }[]; next: string }
    const later = (await house.ask(`/sales?after=${listed.next}`)).body as { sales: { id: string }[] }
    const ids = [...listed.sales, ...later.sales].map((sale) => sale.id)
    expect(ids).toEqual(expect.arrayContaining([id, other]))
    expect(new Set(ids).size).toBe(ids.length)
    expect(await house.ask('/sales?after=x')).toMatchObject({ status: 400 })
  })

  test('CHARGE3 charges that are none are refused with what they must be', async () => {
    const premium = [{ from: 100, basisPoints: 5 }]
    expect(await post('/sales', seller, { title: 'Clocks', charges: { premium } })).toMatchObject({
      status: 400,
      body: { detail: 'charges must be charges: the first band of the premium starts at 0' },
    })
  })

  test('PADDLE7 and PADDLE8 who holds a sale records deposits, from which limits follow', async () => {
    const deposit = { least: 10_000, multiple: 3 }
    const id = await newSale({ deposit })
    expect((await house.ask(`/sales/${id}`)).body).toMatchObject({ deposit })
    await post(`/sales/${id}/paddle`, ann)
    const paid = { bidderId: 'ann', kind: 'received', amount: 20_000, reference: 'SEPA-1' }
    expect(await post(`/sales/${id}/deposits`, ann, paid)).toMatchObject({ status: 403 })
    expect((await post(`/sales/${id}/deposits`, seller, paid)).body).toMatchObject({
      deposit: 20_000,
      limit: 60_000,
    })
    const other = { ...paid, amount: 5 }
    expect(await post(`/sales/${id}/deposits`, seller, other)).toMatchObject({ status: 409 })
    for (const bad of [{ kind: 'lost' }, { reference: 'a b' }])
      expect(await post(`/sales/${id}/deposits`, seller, { ...paid, ...bad })).toMatchObject({ status: 400 })
    const followed = await house.ask('/streams/sales?type=deposit_recorded', { token: house.operatorToken })
    expect(followed.body['events']).toMatchObject([{ event: { saleId: id, currency: 'EUR', ...paid } }])
    const { body } = await house.ask(`/sales/${id}/deposits?limit=1`, { token: seller })
    expect(body).toMatchObject({ deposits: [{ number: 1, paddle: 1, ...paid }], next: 1 })
    expect((await house.ask(`/sales/${id}/deposits?after=1`, { token: seller })).body).toEqual({
      deposits: [],
    })
    expect(await house.ask(`/sales/${id}/deposits`, { token: bob })).toMatchObject({ status: 403 })
  })

  test('PADDLE2 staff choose paddle numbers, and automatic numbers skip them', async () => {
    const id = await newSale({ deposit: { least: 1, multiple: 1_000 } })
    const paddles = `/sales/${id}/paddles`
    const admit = (bidderId: string, number?: number) =>
      post(paddles, seller, { bidderId, status: 'approved', number })
    expect((await admit('cy', 112)).body).toMatchObject({ paddle: 112 })
    await admit('di', 2)
    expect((await post(`/sales/${id}/paddle`, ann)).body).toMatchObject({ paddle: 1 })
    expect((await post(`/sales/${id}/paddle`, bob)).body).toMatchObject({ paddle: 3 })
    expect(await admit('ed', 3)).toMatchObject({
      status: 409,
      body: { code: 'paddle_taken', detail: expect.stringContaining('paddle 3 ') },
    })
    for (const number of [0, 1.5, 1_000_000]) expect((await admit('ed', number)).status).toBe(400)
    await post(`/sales/${id}/deposits`, seller, {
      bidderId: 'bob',
      kind: 'received',
      amount: 50,
      reference: 'a',
    })
    expect((await admit('bob', 40)).body).toMatchObject({ paddle: 40, deposit: 50 })
    expect((await admit('bob')).body).toMatchObject({ paddle: 40 })
    expect((await admit('ed')).body).toMatchObject({ paddle: 4 })
    expect((await house.ask(`${paddles}?after=1&limit=3`, { token: seller })).body).toMatchObject({
      paddles: [{ paddle: 2 }, { paddle: 4 }, { paddle: 40, bidderId: 'bob' }],
      next: 40,
    })
    await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '1' })
    const floorBid = (paddle: number) =>
      post(`/auctions/${id}:1/floor-bid`, seller, { paddle, amount: 10_000 })
    expect((await floorBid(3)).body).toMatchObject({ detail: 'this sale has no paddle 3' })
    expect((await floorBid(40)).status).toBeLessThan(300)
    expect((await house.ask(`/sales/${id}/paddle`, { token: bob })).body).toMatchObject({ exposure: 10_000 })
  })

  test('CHARGE4 the buyer of a lot with a fee of its own pays that one', async () => {
    const id = await newSale({ charges })
    await post(`/sales/${id}/paddle`, ann)
    for (const [lot, more] of Object.entries({ 1: {}, 2: { lotFee: 5 }, 3: { lotFee: 0 } })) {
      const made = await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot, ...more })
      expect(made.body['lotFee']).toBe((more as { lotFee?: number }).lotFee)
      await post('/bids', ann, { auctionId: `${id}:${lot}`, amount: 10_000 })
      await post(`/auctions/${id}:${lot}/close`, seller)
    }
    const { body } = await house.ask(`/sales/${id}/purchases`, { token: ann })
    // 2,500 premium and 500 tax on 10,000.
    expect(body['purchases']).toMatchObject([
      { fee: 100, total: 13_100 },
      { fee: 5, total: 13_005 },
      { fee: 0, total: 13_000 },
    ])
  })

  test('PADDLE6 a lot names accounts related to who consigned it', async () => {
    const id = await newSale()
    for (const token of [ann, bob]) await post(`/sales/${id}/paddle`, token)
    const body = { ...lotTerms, lot: '1', related: ['bob', 'ann', 'bob'] }
    const made = await house.ask(`/sales/${id}/lots`, { token: seller, key: 'related-1', body })
    expect(made.status).toBe(201)
    expect(made.text).not.toContain('"bob"')
    const again = { ...body, related: ['ann', 'bob'] }
    expect(await post(`/sales/${id}/lots`, seller, again)).toMatchObject({ status: 201 })
    expect(await post('/bids', bob, { auctionId: `${id}:1`, amount: 20_000 })).toMatchObject({
      status: 403,
      body: { code: 'related_account' },
    })
    const many = Array.from({ length: 65 }, (_, at) => `b${at}`)
    expect(await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '2', related: many })).toMatchObject({
      status: 400,
    })
  })

  test('PADDLE5 operators block a bidder in all sales of all groups', async () => {
    const operator = house.operatorToken
    const id = await newSale()
    await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '1' })
    const dan = await house.tokenFor('dan', 'bidder')
    await post(`/sales/${id}/paddle`, dan)
    const body = { bidderId: 'dan', reason: 'never pays' }
    expect(await post('/blocks', seller, body)).toMatchObject({ status: 403 })
    expect((await post('/blocks', operator, body)).body).toEqual({
      bidderId: 'dan',
      matched: { id: 'dan' },
      blocked: true,
    })
    expect(await post('/bids', dan, { auctionId: `${id}:1`, amount: 20_000 })).toMatchObject({
      status: 403,
      body: { code: 'bidder_blocked' },
    })
    expect((await house.ask(`/sales/${id}/paddle`, { token: dan })).body).toMatchObject({ status: 'blocked' })
    const listed = await house.ask('/blocks?limit=1', { token: operator })
    expect(listed.body).toMatchObject({ blocked: [{ bidderId: 'dan', reason: 'never pays' }], next: 'dan' })
    expect(await house.ask('/blocks', { token: dan })).toMatchObject({ status: 403 })
    expect(await house.ask('/blocks?after=%20', { token: operator })).toMatchObject({ status: 400 })
    expect(await post('/blocks', operator, { bidderId: 'dan', blocked: false })).toMatchObject({
      status: 200,
    })
    expect(await post('/bids', dan, { auctionId: `${id}:1`, amount: 20_000 })).toMatchObject({ status: 201 })
  })

  test('PADDLE1, PADDLE3 and PADDLE4 bidders are admitted, see what they may owe, and nobody else does', async () => {
    const id = await newSale({ needsApproval: true, limit: 50_000, auctioneers: ['abe'] })
    await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '1' })
    const bid = (token: string, amount: number) => post('/bids', token, { auctionId: `${id}:1`, amount })
    expect(await bid(ann, 20_000)).toMatchObject({ status: 403, body: { code: 'not_admitted' } })
    expect(await house.ask(`/sales/${id}/paddle`, { token: ann })).toMatchObject({ status: 403 })
    expect(await post(`/sales/${id}/paddle`, ann)).toMatchObject({
      status: 201,
      body: { paddle: 1, status: 'waiting', exposure: 0, limit: 50_000 },
    })
    const decision = { bidderId: 'ann', status: 'approved', limit: 30_000, reason: 'known to us' }
    expect(await post(`/sales/${id}/paddles`, ann, decision)).toMatchObject({ status: 403 })
    expect(await post(`/sales/${id}/paddles`, seller, decision)).toMatchObject({
      body: { status: 'approved' },
    })
    expect(await bid(ann, 30_001)).toMatchObject({ status: 422, body: { code: 'over_limit' } })
    expect(await bid(ann, 30_000)).toMatchObject({ status: 201 })
    const own = await house.ask(`/sales/${id}/paddle`, { token: ann })
    expect(own.body).toMatchObject({ exposure: 30_000, won: 0, openLots: [`${id}:1`] })
    const eve = await house.tokenFor('eve', 'seller')
    expect(await house.ask(`/sales/${id}/paddles`, { token: eve })).toMatchObject({ status: 403 })
    const abe = await house.tokenFor('abe', 'seller')
    expect((await house.ask(`/sales/${id}/paddles`, { token: abe })).body).toMatchObject({
      paddles: [{ bidderId: 'ann', exposure: 10_000 }],
    })
  })

  test("PADDLE4 a bidder's own limit stays until a request changes or removes it", async () => {
    const id = await newSale({ limit: 50_000 })
    const decide = async (change: object) =>
      (await post(`/sales/${id}/paddles`, seller, { bidderId: 'ann', status: 'approved', ...change })).body
    await decide({ status: 'waiting', limit: 30_000 })
    for (const change of [{}, { number: 7 }, { status: 'blocked' }, { taxExempt: true }])
      expect(await decide(change)).toMatchObject({ limit: 30_000 })
    expect(await decide({ limit: 0 })).toMatchObject({ limit: 0 })
    expect(await decide({ limit: null })).toMatchObject({ limit: 50_000 })
  })

  test('ABSENT1 and ABSENT3 a maximum that was left before a lot opens is a bid once it does', async () => {
    const id = await newSale({ limit: 50_000 })
    const opensAt = Date.now() + 3_600_000
    await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '1', opensAt })
    for (const token of [ann, bob]) await post(`/sales/${id}/paddle`, token)
    const auctionId = `${id}:1`
    const bidder = await client({ token: ann })
    await bidder.ask({ type: 'subscribe', auctionId })
    expect(await post('/bids', ann, { auctionId, amount: 20_000 })).toMatchObject({
      status: 201,
      body: { price: 10_000, you: { status: 'none', maxBid: 20_000 } },
    })
    expect(await post('/bids', bob, { auctionId, amount: 50_001 })).toMatchObject({
      body: { code: 'over_limit' },
    })
    expect(await post('/bids', bob, { auctionId, amount: 30_000 })).toMatchObject({ status: 201 })
    expect(await post(`/auctions/${auctionId}/withdraw-bid`, bob)).toMatchObject({
      body: { you: { status: 'none' } },
    })
    const view = { status: 'scheduled', bidCount: 0, highBidder: null, price: null }
    expect((await house.ask(`/auctions/${auctionId}`)).body).toMatchObject(view)
    expect(await post(`/auctions/${auctionId}/open`, seller)).toMatchObject({
      body: { status: 'open', bidCount: 1, highBidder: 'bidder-1', price: 10_000 },
    })
    const leading = await bidder.find((frame) => frame.type === 'leading')
    expect(leading).toMatchObject({ auctionId, price: 10_000, you: { status: 'winning' } })
  })

  test('CLERK1 to CLERK4, CLERK8, CLERK10, PADDLE9, SALE5 and SALE12 an auctioneer leads a lot, and all who watch follow', async () => {
    const id = await newSale({ charges, auctioneers: ['abe'] })
    const abe = await house.tokenFor('abe', 'seller')
    const opensAt = Date.now() + 3_600_000
    await post(`/sales/${id}/lots`, seller, { ...lotTerms, lot: '7', opensAt })
    const lot = `/auctions/${id}:7`
    for (const token of [ann, bob]) await post(`/sales/${id}/paddle`, token)
    const watcher = await client()
    const bidder = await client({ token: ann })
    for (const one of [watcher, bidder]) await one.ask({ type: 'subscribe', auctionId: `${id}:7` })
    await watcher.ask({ type: 'subscribe_stream', stream: `sale/${id}` })

    expect(await post(`${lot}/open`, abe)).toMatchObject({ status: 200, body: { status: 'open' } })
    expect(await post(`${lot}/asking-bid`, abe, { amount: 15_000 })).toMatchObject({ status: 200 })
    expect(await post(`${lot}/floor-bid`, abe, { paddle: 2, amount: 15_000 })).toMatchObject({
      body: { price: 15_000, bidCount: 1 },
    })
    expect(await post('/bids', ann, { auctionId: `${id}:7`, amount: 20_000 })).toMatchObject({ status: 201 })
    expect(await post(`${lot}/retract-bid`, abe, { expect: { seq: 3 } })).toMatchObject({
      status: 409,
      body: { code: 'state_changed' },
    })
    const bidders = (path: string, token: string) => house.ask(`/sales/${id}/paddles${path}`, { token })
    expect((await bidders('?lot=7&after=1', abe)).body).toEqual({
      paddles: [expect.objectContaining({ paddle: 2, bidderId: 'bob', bidder: 'bidder-1' })],
    })
    expect((await bidders('?lot=7&limit=1', abe)).body).toMatchObject({ paddles: [{ paddle: 1 }], next: 1 })
    expect((await bidders('', abe)).body['paddles']).not.toContainEqual(
      expect.objectContaining({ bidder: expect.anything() }),
    )
    expect(await bidders('?lot=7', ann)).toMatchObject({ status: 403 })
    expect(await post(`${lot}/retract-bid`, abe, { reason: 'not meant' })).toMatchObject({
      body: { price: 15_000, highBidder: 'bidder-1', bidCount: 1 },
    })
    expect(await post(`${lot}/announce`, abe, { kind: 'fair_warning', text: 'Going twice' })).toMatchObject({
      status: 200,
    })
    const { body: sold } = await post(`${lot}/close`, abe)
    expect(sold).toMatchObject({ status: 'sold', hammerPrice: 15_000 })
    expect(billOf(charges, 15_000)?.total).toBe(15_000 + 3_750 + 750 + 100)

    expect(await post(`${lot}/reopen`, abe, { reason: 'a bid was not seen' })).toMatchObject({
      body: { status: 'open', price: 15_000, highBidder: 'bidder-1' },
    })
    const { body: undone } = await house.ask('/streams/sales', { token: house.operatorToken })
    const deal = { auctionId: `${id}:7`, winnerId: 'bob', hammerPrice: 15_000 }
    expect((undone['events'] as unknown[]).slice(-2)).toMatchObject([
      { event: { type: 'sale_made', ...deal } },
      { event: { type: 'sale_undone', ...deal } },
    ])
    const { body: account } = await house.ask('/streams/account', { token: bob })
    expect((account['events'] as unknown[]).at(-1)).toMatchObject({
      event: { type: 'leading', auctionId: `${id}:7`, price: 15_000, you: { status: 'winning' } },
    })
    expect(await post(`${lot}/close`, abe)).toMatchObject({ body: { status: 'sold', hammerPrice: 15_000 } })

    await watcher.find((frame) => frame.type === 'auction_sold' && frame['seq'] === 8)
    const seen = watcher.frames
      .filter((frame) => 'seq' in frame && !('replyTo' in frame))
      .map(({ type }) => type)
    expect(seen).toEqual([
      'auction_opened',
      'asking_bid_set',
      'bid_placed',
      'bid_placed',
      'bid_retracted',
      'auction_sold',
      'lot_reopened',
      'auction_sold',
    ])
    const { body: stream } = await house.ask(`/streams/sale/${id}`)
    expect(stream['events']).toMatchObject([
      { event: { type: 'lot_changed', lot: '7', status: 'open' } },
      { event: { type: 'announced', lot: '7', kind: 'fair_warning', text: 'Going twice' } },
      { event: { type: 'lot_changed', lot: '7', seq: 6, status: 'sold', hammerPrice: 15_000 } },
      { event: { type: 'lot_changed', lot: '7', seq: 7, status: 'open' } },
      { event: { type: 'lot_changed', lot: '7', seq: 8, status: 'sold', hammerPrice: 15_000 } },
    ])
    expect(await house.ask('/streams/sale/none')).toMatchObject({ status: 404 })
    const purchases = `/sales/${id}/purchases`
    const bought = { lot: '7', paddle: 2, bidderId: 'bob', hammerPrice: 15_000, premium: 3_750, tax: 750 }
    for (const token of [seller, abe, house.operatorToken, bob])
      expect((await house.ask(purchases, { token })).body).toMatchObject({
        purchases: [{ ...bought, fee: 100, total: 19_600 }],
      })
    expect((await house.ask(purchases, { token: ann })).body).toEqual({ purchases: [] })
    expect((await house.ask(`${purchases}?paddle=1`, { token: abe })).body).toEqual({ purchases: [] })
    const eve = await house.tokenFor('eve', 'seller')
    for (const [path, token] of [
      [`${purchases}?paddle=2`, ann],
      [purchases, eve],
    ] as const)
      expect(await house.ask(path, { token })).toMatchObject({ status: 403 })
    expect(await house.ask(purchases)).toMatchObject({ status: 401 })
    expect(await house.ask(`${purchases}?paddle=x`, { token: abe })).toMatchObject({ status: 400 })
    await watcher.find(
      (frame) => JSON.stringify(frame).includes('"status":"sold"') && frame.type === 'stream_event',
    )
    expect(await house.ask(`/sales/${id}`, { method: 'DELETE', token: seller })).toMatchObject({
      status: 204,
    })
    expect(await house.ask(`/sales/${id}`)).toMatchObject({ status: 404 })
  })
})
