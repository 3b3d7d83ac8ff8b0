/** What leaves a house while bids are sealed: frames, answers, streams, log lines, metrics, notifications, the feed. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { commitmentOf, type SealedBid } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../protocol/ids.ts'
import { sinkInto } from '../../testing/sink.ts'
import { type Frame, type TestClient, TestHouse } from '../../testing/test-server.ts'

const biddersCount = 40
const rounds = 25

/** Returns a distinctive amount that no other number in a response resembles. */
const amountOf = (bid: number): number => 7_310_000_001 + bid * 1_000_003

describe('SEALED2: a house with sealed bids', { timeout: 600_000 }, () => {
  let house: TestHouse
  let watcher: TestClient
  let notified: string[]

  // Each case has its own house, because the notices of a close name bidders and can arrive during the next case.
  beforeEach(async () => {
    notified = []
    house = await TestHouse.open({ clock: systemClock, sink: sinkInto(notified) })
  })
  afterEach(() => house.close())

  async function publicTexts(id: string): Promise<string[]> {
    const paths = [`/auctions/${id}`, '/auctions', `/auctions/${id}/bids`, `/streams/auction/${id}`]
    const open = await Promise.all(paths.map((path) => house.ask(path)))
    const token = house.operatorToken
    const operators = await Promise.all(
      ['/streams/sales', '/streams/house'].map((path) => house.ask(path, { token })),
    )
    return [...open, ...operators].map(({ text }) => text)
  }

  const all = { sealed: {}, vickrey: {}, multi_unit: { formatTerms: { quantity: 1 } } }
  it.each(Object.entries(all))('%s: nothing tells of a bid until the close', async (format, own) => {
    const id = await house.createAuction({
      format,
      ...own,
      durationMs: 3_600_000,
      reserve: 7_000_000_001,
    })
    watcher = await house.client()
    await watcher.ask({ type: 'subscribe', auctionId: id })
    const tokens = await Promise.all(
      Array.from({ length: biddersCount }, (_, at) => house.tokenFor(`secret-${at}`, 'bidder')),
    )
    const clients = await Promise.all(tokens.map((token) => house.client({ token })))
    for (const client of clients) await client.ask({ type: 'subscribe', auctionId: id })
    const before = await publicTexts(id)
    const logged = house.logLines.length
    const sent = notified.length
    const framesBefore = watcher.frames.length
    const feed: string[] = []
    const stop = house.cluster.subscribe(0 as GroupId, (batch) => void feed.push(JSON.stringify(batch)))

    const answers: Frame[] = []
    for (let round = 0; round < rounds; round++) {
      const bids = clients.map((client, at) =>
        client.ask({
          type: 'place_bid',
          auctionId: id,
          amount: amountOf(round * biddersCount + at),
          requestId: `q-${format}-${round}-${at}`,
        }),
      )
      answers.push(...(await Promise.all(bids)))
    }
    await clients[0]?.ask({ type: 'withdraw_bid', auctionId: id, requestId: `w-${format}` })
    expect(answers.every(({ type }) => type === 'bid_accepted')).toBe(true)

    // Everybody reads what it read before the first bid, and no frame came but for the answers.
    expect(await publicTexts(id)).toEqual(before)
    expect(watcher.frames.length).toBe(framesBefore)
    const others = clients.flatMap(({ frames }) => frames.filter((frame) => !('replyTo' in frame)))
    expect(others.filter(({ type }) => type !== 'hello')).toEqual([])
    const { text: metrics } = await house.ask('/metrics', { token: house.operatorToken })
    const outgoing = [
      ...house.logLines.slice(logged),
      ...notified.slice(sent),
      ...feed.filter((one) => one.includes(id)),
      metrics,
    ]
    const amounts = new Set(Array.from({ length: biddersCount * rounds }, (_, bid) => String(amountOf(bid))))
    for (const text of outgoing) {
      for (const digits of text.match(/\d{9,}/g) ?? []) expect(amounts.has(digits), text).toBe(false)
      expect(text).not.toContain('secret-')
    }
    expect(metrics).toMatch(/martillo_server_bids_total\{outcome="accepted"\} 0/)
    // A bidder's own pages follow their bids through a key that names no auction.
    expect(feed.filter((one) => /(?<!"bids )secret-/.test(one) || one.includes(id))).toEqual([])
    stop()

    await house.ask(`/auctions/${id}/close`, { token: house.operatorToken, body: {} })
    const sold = await watcher.find(({ auctionId, type }) => type === 'auction_sold' && auctionId === id)
    expect(sold['hammerPrice']).toBe(amountOf(rounds * biddersCount - (format === 'vickrey' ? 2 : 1)))
    for (const client of [watcher, ...clients]) {
      expect(client.faults).toEqual([])
      client.terminate()
    }
  })

  it('COMMIT9: bids that are revealed stay as secret until the time to reveal is over', async () => {
    const formatTerms = { revealForMs: 3_600_000, deposit: 100 }
    const id = await house.createAuction({ format: 'vickrey', formatTerms, durationMs: 3_600_000 })
    watcher = await house.client()
    await watcher.ask({ type: 'subscribe', auctionId: id })
    const bids = Array.from({ length: biddersCount }, (_, at) => {
      const bidder = `secret-${at}` as SubjectId
      return { auctionId: id as AuctionId, bidder, amount: amountOf(at), nonce: String(at).padStart(32, '0') }
    })
    const clients = await Promise.all(
      bids.map(async ({ bidder }) => house.client({ token: await house.tokenFor(bidder, 'bidder') })),
    )
    const answersTo = (frameOf: (at: number) => object) =>
      Promise.all(clients.map((client, at) => client.ask({ auctionId: id, ...frameOf(at) })))
    const committed = await answersTo((at) => ({
      type: 'commit_bid',
      requestId: `c${at}`,
      commitment: commitmentOf(bids[at] as SealedBid),
    }))
    expect(committed.every(({ type }) => type === 'bid_accepted')).toBe(true)
    await house.ask(`/auctions/${id}/close`, { token: house.operatorToken, body: {} })
    await watcher.find(({ type }) => type === 'reveal_started')

    const before = await publicTexts(id)
    const framesBefore = watcher.frames.length
    const logged = house.logLines.length
    const sent = notified.length
    const revealed = await answersTo((at) => {
      const { amount, nonce } = bids[at] as SealedBid
      return { type: 'reveal_bid', requestId: `r${at}`, amount, nonce }
    })
    expect(revealed.map(({ you }) => you)).toEqual(
      bids.map(({ amount }) => ({ status: 'none', maxBid: amount })),
    )
    expect(await publicTexts(id)).toEqual(before)
    expect(watcher.frames.length).toBe(framesBefore)
    const { text: metrics } = await house.ask('/metrics', { token: house.operatorToken })
    for (const text of [...house.logLines.slice(logged), ...notified.slice(sent), metrics])
      for (const { amount } of bids) expect(text).not.toContain(String(amount))
    for (const client of [watcher, ...clients]) {
      expect(client.faults).toEqual([])
      client.terminate()
    }
  })
})
