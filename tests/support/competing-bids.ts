/** The check that every way to install and start Martillo must pass. */
import { expect } from 'vitest'
import { houseHttp, openSession } from './bidder.ts'

/**
 * Lets two bidders outbid each other over WebSockets, closes the lot, and checks that both are told who won. With a second URL,
 * the bidders use different servers. Returns the auction's id.
 */
export async function sellToHighestBidder(
  operatorToken: string,
  url: string,
  rivalUrl = url,
): Promise<string> {
  const operator = houseHttp(url, operatorToken, 3)
  const terms = { title: 'A clock', tags: [], openingBid: 1_000, durationMs: 3_600_000 }
  const { id: auctionId } = await operator.createAuction(terms)

  async function join(name: string, serverUrl: string) {
    const { token } = await operator.registerBuyer({ name, interests: [] })
    const session = openSession(serverUrl, token, 'json')
    const updates: unknown[] = []
    session.watch(auctionId, (update) => void updates.push(update))
    await expect.poll(() => updates).toContainEqual(expect.objectContaining({ type: 'snapshot' }))
    const bid = (amount: number) => session.placeBid({ auctionId, amount, kind: 'exact' })
    return { bid, session, updates, http: houseHttp(serverUrl, token, 3) }
  }

  const ada = await join('Ada', url)
  const grace = await join('Grace', rivalUrl)
  try {
    expect(await ada.bid(1_000)).toMatchObject({ type: 'bid_accepted', price: 1_000 })
    expect(await grace.bid(2_000)).toMatchObject({ type: 'bid_accepted', price: 2_000 })
    expect(await ada.bid(2_000)).toMatchObject({ code: 'bid_too_low' })
    expect(await ada.bid(3_000)).toMatchObject({ type: 'bid_accepted', price: 3_000 })
    const { highBidder } = await ada.http.auction(auctionId)
    await operator.manage(auctionId, 'close')

    const sold = expect.objectContaining({ type: 'auction_sold', hammerPrice: 3_000, winner: highBidder })
    for (const { updates } of [ada, grace])
      await expect.poll(() => updates).toContainEqual(expect.objectContaining({ event: sold }))
    expect(await ada.http.auction(auctionId)).toMatchObject({ status: 'sold', you: { status: 'won' } })
    expect(await grace.http.auction(auctionId)).toMatchObject({ status: 'sold', you: { status: 'lost' } })
    return auctionId
  } finally {
    ada.session.close()
    grace.session.close()
  }
}
