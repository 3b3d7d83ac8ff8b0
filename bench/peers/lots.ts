/**
 * The responses and events of a server without auction rules, so that only fan-out is compared. Its frames
 * are as long as Martillo's.
 *
 * Source: docs/reference/websocket.md.
 */
export interface ClientFrame {
  readonly type: 'subscribe' | 'sync_time' | 'place_bid'
  readonly id: number
  readonly auctionId: string
  readonly amount: number
  readonly requestId: string
}

export const describeTime = ({ id }: ClientFrame): object => ({
  type: 'time',
  replyTo: id,
  t0: 0,
  t1: Date.now(),
  t2: Date.now(),
})

const seqs = new Map<string, number>()

/** Accepts any bid. */
export function takeBid(frame: ClientFrame): ReturnType<typeof describeBid> {
  const seq = (seqs.get(frame.auctionId) ?? 0) + 1
  seqs.set(frame.auctionId, seq)
  return describeBid(frame, seq)
}

/** Returns the response to an accepted bid, and the event to publish. */
export function describeBid({ id, auctionId, amount, requestId }: ClientFrame, seq: number) {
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
