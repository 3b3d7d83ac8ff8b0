/** Builds the state machine commands for the five kinds of bid. HTTP routes and WebSocket frames both use it. */

import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import type { Command, PlaceBid } from '../../../state-cluster/engine.ts'
import type { Arrivals } from '../arrivals.ts'
import { unitsOf } from './frames.ts'

export type BidType = 'place_bid' | 'buy_now' | 'withdraw_bid' | 'commit_bid' | 'reveal_bid'

/** A bid frame without its frame id. HTTP routes assemble the same shape from the path, headers and body. */
export type BidRequest = { [Type in BidType]: Omit<ClientFrameOf<Type>, 'id'> }[BidType]

/** Lowering a maximum has a route, but no frame. */
export type LoweringRequest = Pick<
  ClientFrameOf<'place_bid'>,
  'ageMs' | 'amount' | 'auctionId' | 'requestId'
> & { readonly type: 'lower_maximum' }

/** The terms that the bidder saw, if the bid names them. */
function readSeen({
  conditionsVersion,
  multiplier = 1,
  version,
}: Pick<ClientFrameOf<'buy_now'>, 'conditionsVersion' | 'multiplier' | 'version'>):
  | Pick<PlaceBid, 'seen'>
  | undefined {
  if (version === undefined && conditionsVersion === undefined && multiplier === 1) return undefined
  return {
    seen: {
      ...(version && { version }),
      ...(conditionsVersion && { conditionsVersion }),
      ...pickMultiplier({ multiplier }),
    },
  }
}

/** `subject` comes from the token. Fields are copied by name, so nothing else that a client sends reaches the log. */
export function buildBidCommand(
  bid: BidRequest | LoweringRequest,
  subject: SubjectId,
  arrivals: Pick<Arrivals, 'stamp'>,
): Command {
  const { ageMs, auctionId, requestId } = bid
  // An age of 0 means a first attempt.
  const age = ageMs === undefined || ageMs === 0 ? undefined : { ageMs }

  switch (bid.type) {
    case 'place_bid': {
      const { amount, kind = 'max', type } = bid
      const arrival = arrivals.stamp(auctionId)
      return {
        type,
        subject,
        requestId,
        ...age,
        auctionId,
        amount,
        kind,
        arrival,
        ...unitsOf(bid),
        ...(bid.mayLower === false && { mustNotLower: true as const }),
        ...readSeen(bid),
      }
    }
    case 'buy_now':
      return { type: bid.type, subject, requestId, ...age, auctionId, ...readSeen(bid) }
    case 'withdraw_bid': {
      const { amount, type } = bid
      return { type, subject, requestId, ...age, auctionId, ...(amount !== undefined && { amount }) }
    }
    case 'lower_maximum':
      return { type: bid.type, subject, requestId, ...age, auctionId, amount: bid.amount }
    case 'commit_bid':
      return {
        type: bid.type,
        subject,
        requestId,
        ...age,
        auctionId,
        commitment: bid.commitment,
        ...readSeen(bid),
      }
    case 'reveal_bid':
      return { type: bid.type, subject, requestId, ...age, auctionId, amount: bid.amount, nonce: bid.nonce }
  }
}
