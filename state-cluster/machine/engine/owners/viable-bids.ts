/**
 * Tells whether bids that a busy server has refused could have been accepted, and could miss their close. Lots wait only for those.
 *
 * It applies the checks of place-bid.ts, and changes nothing. Source: docs/internals/spec.md FAIR18.
 */

import {
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Auction } from '../auctions/auction.ts'
import { refuseOtherMultiplier, refuseUnseen } from '../auctions/binding.ts'
import { bidKind } from '../auctions/commands.ts'
import { revealForMsOf } from '../auctions/commitments/terms.ts'
import { clockTimeOf } from '../auctions/price-clock.ts'
import { takesAbsenteeBids } from '../auctions/sales/absentee-bids.ts'
import { refuseBeyondLimit, refuseBlocked, refuseStranger } from '../auctions/sales/bidder-checks.ts'
import { takesAdvanceBids } from '../auctions/sales/live/advance-bids.ts'
import { sendAsParty } from '../auctions/sales/party.ts'
import { isRoomOnly } from '../auctions/sales/sections/terms.ts'
import { offeredBuyNow } from '../auctions/visibility.ts'
import { findRecoveryMs } from './recovery-time.ts'

const refusedBid = message('refused bid', {
  type: word({ place_bid: 1, buy_now: 2, commit_bid: 3, reveal_bid: 4, withdraw_bid: 5, lower_maximum: 6 }),
  subject: id<SubjectId>(),
  auctionId: id<AuctionId>(),
  amount: optional(count),
  kind: optional(bidKind),
  quantity: optional(count),
  multiplier: optional(count),
  version: optional(count),
  conditionsVersion: optional(count),
})
export type RefusedBid = ValueOf<typeof refusedBid>

/** A refused bid is sent again well within this time. If the server is still full then, the new refusal is checked. */
const retryWithinMs = 60_000

/** One flag for each bid, in order. */
export const viableBids = readOfGroup({
  code: 60,
  args: record('viable bids', { groupId: count as Codec<GroupId>, bids: list(refusedBid) }),
  answer: list(flag),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.auctions, keys.allBids, keys.allPaddles],
  run: ({ state }, { bids }) =>
    bids.map((bid) => isUrgent(state, bid) && isViable(state, sendAsParty(state, bid))),
})

/** A wait moves the closes of all sales, so a bid that has time for its retry causes none. A live lot can end at any moment. */
function isUrgent(state: DomainState, { auctionId }: RefusedBid): boolean {
  const auction = state.auctions.inMemory(auctionId)
  if (auction === undefined) return false
  if (auction.terms.isLive) return true
  return auction.dueMs - state.group.lastAtMs <= Math.max(retryWithinMs, findRecoveryMs(state))
}

/** The deadline is not checked, because the refusal may be what made the bid late. */
function isViable(state: DomainState, bid: RefusedBid): boolean {
  const { subject, type } = bid
  const auction = state.auctions.inMemory(bid.auctionId)
  if (auction === undefined) return false
  const takesBids =
    auction.status === 'open' || takesAbsenteeBids(state, auction) || takesAdvanceBids(state, auction)
  if (!takesBids) return false

  const changesEarlierBid = type === 'reveal_bid' || type === 'withdraw_bid' || type === 'lower_maximum'
  // Operators block bidders to end a flood's wait.
  if (changesEarlierBid)
    return auction.bidderOf(subject) !== undefined && refuseBlocked(state, subject) === undefined

  if (auction.isRevealing || auction.terms.sellerId === subject || isRoomOnly(state, auction)) return false
  const refusal =
    refuseUnseen(state, auction, bid) ??
    refuseOtherMultiplier(auction.terms, bid.multiplier) ??
    refuseStranger(state, auction, subject)
  if (refusal !== undefined) return false

  const needsCommitment = revealForMsOf(auction) !== undefined
  if (type === 'commit_bid') return needsCommitment
  if (needsCommitment) return false

  const stake = findStake(state, auction, bid)
  return stake !== undefined && refuseBeyondLimit(state, auction, subject, stake) === undefined
}

/** The most that the bid would commit its bidder to for one unit, or `undefined` if the auction would not take the amount. */
function findStake(state: DomainState, auction: Auction, bid: RefusedBid): number | undefined {
  const { amount = 0, kind = 'max', quantity = 1, subject, type } = bid
  const { format, status, terms } = auction
  if (type === 'buy_now') return status === 'open' ? offeredBuyNow(auction) : undefined
  if (quantity !== 1 && format.hasUnits !== true) return undefined
  if (status !== 'open' && kind !== 'max') return undefined
  if (takesAbsenteeBids(state, auction)) return amount >= terms.openingBid ? amount : undefined

  const known = auction.bidderOf(subject)
  const bidder = format.isSealed && known?.order === 0 ? undefined : known
  const atMs = clockTimeOf(auction, state.group.lastAtMs)
  const decision = format.decideBid(auction, { bidder, amount, kind, quantity, atMs })
  return decision.isAccepted ? decision.maxBid : undefined
}
