import { describe, expect, it } from 'vitest'
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { SealedBids } from './sealed-bids.ts'

const auctionId = 'a1' as AuctionId
const bidder = 'ann' as SubjectId

/** Sets up a fake server that stores the last commitment, and a bidder's device. */
function scene(isRevealing = true) {
  const sent: object[] = []
  const kept = new Map<string, string>()
  const keep = {
    isFull: false,
    getItem: (key: string) => kept.get(key) ?? null,
    setItem(key: string, value: string) {
      if (this.isFull) throw new Error('full')
      kept.set(key, value)
    },
  }
  let commitment: string | undefined
  const accepted = { type: 'bid_accepted' }
  const session = {
    subject: bidder as SubjectId | undefined,
    commitBid(request: { readonly commitment: string }) {
      sent.push(request)
      expect(kept.has(`martillo.bid.${request.commitment}`), 'it is kept before it is sent').toBe(true)
      commitment = request.commitment
      return Promise.resolve(accepted)
    },
    revealBid(request: object) {
      sent.push(request)
      return Promise.resolve(accepted)
    },
  }
  const view = () => ({ ...(isRevealing && { revealing: true }), you: { status: 'none', commitment } })
  const http = { auction: () => Promise.resolve(view()) }
  let drawn = 0
  const randomBytes = (count: number) => new Uint8Array(count).fill(++drawn)
  const bids = new SealedBids({ session, http, keep, randomBytes } as never)
  return { bids, keep, kept, sent, session }
}

describe('sealed bids of a client', () => {
  it('COMMIT8: commits to an amount, and reveals the last one with its nonce', async () => {
    const { bids, sent } = scene()
    await bids.commit(auctionId, 500)
    await bids.commit(auctionId, 700)
    expect(JSON.stringify(sent)).not.toMatch(/[^0-9a-f](500|700)[^0-9a-f]/)
    expect(await bids.reveal(auctionId)).toEqual({ type: 'bid_accepted' })
    const nonce = '02'.repeat(16)
    expect(sent.at(-1)).toEqual({ auctionId, amount: 700, nonce })
    expect(sent[1]).toEqual({
      auctionId,
      commitment: commitmentOf({ auctionId, bidder, amount: 700, nonce }),
    })
  })

  it('COMMIT8: knows in which auctions a bid was made here', async () => {
    const { bids } = scene()
    await bids.commit(auctionId, 500)
    expect([auctionId, 'a2' as AuctionId].map((id) => bids.hasBid(id))).toEqual([true, false])
  })

  it('COMMIT8: sends nothing that it cannot keep, nor for a bidder that the house has not named', async () => {
    const { bids, keep, sent, session } = scene()
    keep.isFull = true
    await expect(bids.commit(auctionId, 500)).rejects.toThrow('full')
    keep.isFull = false
    session.subject = undefined
    await expect(bids.commit(auctionId, 500)).rejects.toThrow()
    expect(sent).toEqual([])
  })

  it('COMMIT8: reveals nothing before it is time, nor what was not made here', async () => {
    const early = scene(false)
    await early.bids.commit(auctionId, 500)
    expect(await early.bids.reveal(auctionId)).toEqual({ type: 'nothing_hidden' })
    const elsewhere = scene()
    await elsewhere.bids.commit(auctionId, 500)
    for (const damage of ['{', '{"amount":5}']) {
      for (const key of elsewhere.kept.keys()) elsewhere.kept.set(key, damage)
      expect(await elsewhere.bids.reveal(auctionId)).toEqual({ type: 'not_kept' })
    }
    elsewhere.kept.clear()
    expect(await elsewhere.bids.reveal(auctionId)).toEqual({ type: 'not_kept' })
    expect([early, elsewhere].map(({ sent }) => sent.length)).toEqual([1, 1])
  })
})
