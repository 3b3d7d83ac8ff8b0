import { describe, expect, test } from 'vitest'
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import { ann, bob, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

describe('formats over HTTP', () => {
  test('WIRE22 a bid for one unit enters the log without a quantity', async () => {
    const auctionId = await house.createAuction()
    expect(
      await house.ask('/bids', { token: ann, body: { auctionId, amount: 900, quantity: 1 } }),
    ).toMatchObject({
      status: 201,
    })
    const bids = house.cluster.applied.filter(({ type }) => type === 'place_bid')
    expect(bids.at(-1)).toMatchObject({ auctionId, amount: 900 })
    expect(bids.at(-1)).not.toHaveProperty('quantity')
  })

  test('UNITS5 and UNITS6 a bid is for its quantity, can be taken back by its price, and the result says who gets what', async () => {
    const id = await house.createAuction({
      format: 'multi_unit',
      formatTerms: { quantity: 10, whenShort: 'sell' },
      openingBid: 100,
    })
    const ask = (token: string, body: object) =>
      house.ask('/bids', { token, body: { auctionId: id, ...body } })
    expect(await ask(ann, { amount: 500, quantity: 4 })).toMatchObject({ status: 201 })
    expect(await ask(ann, { amount: 400, quantity: 9 })).toMatchObject({ status: 201 })
    expect(await ask(bob, { amount: 450, quantity: 3 })).toMatchObject({ status: 201 })
    expect(await ask(bob, { amount: 450, quantity: 11 })).toMatchObject({ status: 422 })
    const { body: own } = await house.ask(`/auctions/${id}`, { token: ann })
    expect(own['you']).toMatchObject({
      bids: [
        { amount: 500, quantity: 4 },
        { amount: 400, quantity: 9 },
      ],
    })
    const back = { token: ann, body: { amount: 400 } }
    expect(await house.ask(`/auctions/${id}/withdraw-bid`, back)).toMatchObject({ status: 201 })
    expect(await house.ask(`/auctions/${id}/withdraw-bid`, back)).toMatchObject({ status: 409 })
    const { body } = await house.ask(`/auctions/${id}/close`, { token: house.operatorToken, body: {} })
    expect(body).toMatchObject({
      status: 'sold',
      hammerPrice: 450,
      allocations: [
        { bidder: 'bidder-1', quantity: 4, total: 1_800 },
        { bidder: 'bidder-2', quantity: 3, total: 1_350 },
      ],
    })
  })

  test('COMMIT1 and COMMIT4 a commitment is taken and revealed over HTTP, each with its own refusals', async () => {
    const nonce = '0f'.repeat(16)
    const id = await house.createAuction({ format: 'vickrey', formatTerms: { revealForMs: 60_000 } })
    const { body: auction } = await house.ask(`/auctions/${id}`)
    expect(auction).toMatchObject({ formatTerms: { revealForMs: 60_000 } })
    const commitment = commitmentOf({ auctionId: id as never, bidder: 'ann' as never, amount: 700, nonce })
    const ask = (act: string, body: object) => house.ask(`/auctions/${id}/${act}`, { token: ann, body })
    expect(await ask('commit-bid', { commitment: commitment.toUpperCase() })).toMatchObject({ status: 400 })
    expect(await ask('commit-bid', { commitment })).toMatchObject({
      status: 201,
      body: { you: { commitment } },
    })
    expect(await house.ask('/bids', { token: ann, body: { auctionId: id, amount: 700 } })).toMatchObject({
      status: 409,
      body: { code: 'commitment_needed' },
    })
    expect(await ask('reveal-bid', { amount: 700, nonce: 'short' })).toMatchObject({ status: 400 })
    expect(await ask('reveal-bid', { amount: 700, nonce })).toMatchObject({
      status: 423,
      body: { code: 'reveal_early' },
    })
    const closed = await house.ask(`/auctions/${id}/close`, { token: house.operatorToken, body: {} })
    expect(closed.body).toMatchObject({ status: 'open', revealing: true })
    expect(await ask('reveal-bid', { amount: 701, nonce })).toMatchObject({
      status: 422,
      body: { code: 'reveal_mismatch' },
    })
    expect(await ask('reveal-bid', { amount: 700, nonce })).toMatchObject({
      status: 201,
      body: { you: { status: 'none', maxBid: 700 } },
    })
  })

  test('RESERVE4 a hidden reserve is shown to nobody', async () => {
    const terms = { reserve: 900, reserveVisibility: 'hidden' }
    const id = await house.createAuction(terms)
    expect((await house.ask(`/auctions/${id}`, { token: seller })).body).toMatchObject({ reserve: 'none' })
    const body = { title: 'A thing', openingBid: 100, durationMs: 60_000 }
    const refused = await house.ask('/auctions', {
      token: seller,
      body: { ...body, ...terms, reserveVisibility: 'secret' },
    })
    expect(refused).toMatchObject({ status: 400, body: { code: 'field_invalid' } })
    const pointless = { ...body, reserveVisibility: 'hidden' }
    expect(await house.ask('/auctions', { token: seller, body: pointless })).toMatchObject({ status: 422 })
  })
})
