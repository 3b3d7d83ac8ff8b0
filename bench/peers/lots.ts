/**
 * What a server without rules answers and publishes, so that fan-out alone is compared.
 *
 * Invariant: its frames are as long as those of the house. Source: docs/reference/protocol.md, "WebSocket".
 */
export interface ClientFrame {
  readonly type: 'subscribe' | 'place_bid'
  readonly id: number
  readonly auctionId: string
  readonly amount: number
  readonly requestId: string
}

const seqs = new Map<string, number>()

/** The answer to a bid, and what everybody hears of it. */
export function takeBid({ id, auctionId, amount, requestId }: ClientFrame) {
  const seq = (seqs.get(auctionId) ?? 0) + 1
  seqs.set(auctionId, seq)
  const prices = { price: amount, askingBid: amount + 10_000 }
  return {
    answer: {
      type: 'bid_accepted',
      replyTo: id,
      requestId,
      auctionId,
      seq,
      ...prices,
      you: { status: 'winning', maxBid: amount },
    },
    event: {
      type: 'bid_placed',
      auctionId,
      seq,
      epoch: 1,
      serverTime: Date.now(),
      ...prices,
      bidCount: seq,
      highBidder: 'Bidder 1',
      bidder: 'Bidder 1',
      reserve: 'none',
    },
  }
}
