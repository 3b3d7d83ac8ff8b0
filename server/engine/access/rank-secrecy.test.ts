/** What leaves a house while bidders see ranks alone: frames, answers, streams, log lines, metrics, notifications. */

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { sinkInto } from '../../testing/sink.ts'
import { type Frame, type TestClient, TestHouse } from '../../testing/test-server.ts'

const biddersCount = 12
const rounds = 20

/** Returns a distinctive amount that no other number in a response resembles. Each bid is lower than all earlier ones. */
const amountOf = (bid: number): number => 9_310_000_001 - bid * 1_000_003

describe('a house with an auction in which bidders see ranks', { timeout: 600_000 }, () => {
  let house: TestHouse
  const notified: string[] = []

  beforeAll(async () => {
    house = await TestHouse.open({ clock: systemClock, sink: sinkInto(notified) })
  })
  afterAll(() => house.close())

  /** Finds other bidders' amounts in a text. */
  function leaksIn(text: string, own: ReadonlySet<number> = new Set()): string[] {
    const bids = new Set(Array.from({ length: biddersCount * rounds }, (_, bid) => amountOf(bid)))
    return (text.match(/\d{9,}/g) ?? []).filter((digits) => {
      const amount = Number(digits)
      return bids.has(amount) && !own.has(amount)
    })
  }

  it('RANK1, RANK3, RANK4: until the close nobody but the seller gets an amount that another one bid', async () => {
    const sellerToken = await house.tokenFor('buyer-of-work', 'seller')
    const created = await house.ask('/auctions', {
      token: sellerToken,
      body: {
        title: 'Paint the hall',
        tags: [],
        format: 'reverse',
        formatTerms: { visibility: 'rank' },
        openingBid: 9_500_000_000,
        increments: [{ from: 0, step: 1 }],
        durationMs: 3_600_000,
        softClose: { windowMs: 3_600_000, extensionMs: 3_600_000, limit: 5 },
      },
    })
    const id = String(created.body['id'])
    const tokens = await Promise.all(
      Array.from({ length: biddersCount }, (_, at) => house.tokenFor(`supplier-${at}`, 'bidder')),
    )
    const clients = await Promise.all(tokens.map((token) => house.client({ token })))
    const watcher = await house.client()
    const seller = await house.client({ token: sellerToken })
    const everybody = [watcher, seller, ...clients]
    for (const client of everybody) await client.ask({ type: 'subscribe', auctionId: id })

    for (let bid = 0; bid < biddersCount * rounds; bid++) {
      const at = bid % biddersCount
      const answer = await (clients[at] as TestClient).ask({
        type: 'place_bid',
        auctionId: id,
        amount: amountOf(bid),
        requestId: `r-${bid}`,
      })
      expect(answer.type).toBe('bid_accepted')
    }
    // The last bid leads, and the one before it is second.
    const placeOf = (frames: readonly Frame[]): unknown =>
      (frames.findLast(({ type }) => type === 'ranked')?.['you'] as { rank: number } | undefined)?.rank
    const places = clients.map((_, at) => biddersCount - at)
    await vi.waitFor(() => expect(clients.map(({ frames }) => placeOf(frames))).toEqual(places), 60_000)
    await seller.find(
      ({ price, type }) => type === 'offer_made' && price === amountOf(biddersCount * rounds - 1),
    )

    for (const [at, { frames }] of clients.entries()) {
      const own = new Set(Array.from({ length: rounds }, (_, round) => amountOf(round * biddersCount + at)))
      expect(frames.flatMap((frame) => leaksIn(JSON.stringify(frame), own))).toEqual([])
      const token = tokens[at] as string
      for (const path of [`/auctions/${id}`, '/auctions', `/auctions/${id}/bids`, '/streams/account'])
        expect(leaksIn((await house.ask(path, { token })).text, own), path).toEqual([])
      const { body } = await house.ask(`/auctions/${id}`, { token })
      expect(body).toMatchObject({
        bidCount: 0,
        price: null,
        you: { status: 'none', rank: biddersCount - at },
      })
      expect(body).not.toHaveProperty('ranking')
    }
    expect(watcher.frames.flatMap((frame) => leaksIn(JSON.stringify(frame)))).toEqual([])
    expect(new Set(watcher.frames.map(({ type }) => type))).toEqual(
      new Set(['hello', 'subscribed', 'auction_extended']),
    )
    const { text: metrics } = await house.ask('/metrics', { token: house.operatorToken })
    const operators = await Promise.all(
      [`/streams/auction/${id}`, '/streams/sales', '/streams/house'].map((path) =>
        house.ask(path, { token: house.operatorToken }),
      ),
    )
    const outgoing = [...house.logLines, ...notified, ...operators.map(({ text }) => text), metrics]
    expect(outgoing.flatMap((text) => leaksIn(text))).toEqual([])
    expect(notified.some((text) => text.includes('OUTBID'))).toBe(true)

    const { body } = await house.ask(`/auctions/${id}`, { token: sellerToken })
    expect((body['ranking'] as unknown[]).length).toBe(biddersCount)
    expect(leaksIn(JSON.stringify(body)).length, 'the scan finds amounts where there are some').toBe(
      biddersCount,
    )

    await house.ask(`/auctions/${id}/close`, { token: sellerToken, body: {} })
    const sold = await watcher.find(({ type }) => type === 'auction_sold')
    expect(sold['hammerPrice']).toBe(amountOf(biddersCount * rounds - 1))
    const { text } = await house.ask(`/auctions/${id}`)
    expect(new Set(leaksIn(text)).size, 'the winner alone').toBe(1)
    for (const client of everybody) expect(client.faults).toEqual([])
  })
})
