/**
 * Pure functions that validate a typed bid and word the bid box's messages.
 *
 * A valid amount meets the asking bid. If the reader leads, it must also go beyond their current limit.
 * On a ladder, it must be a step.
 */
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { isShortOfAskingBid, showsRanks } from '../../../protocol/auctions/formats.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import { bidMoney } from '../base/bid-money.ts'
import { plainAmount, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { isAwaited, isFalling, isHidden, isSecret, sentenceOf, unitsOf, wayInWords } from '../base/words.ts'
import { leastBid, listNearestSteps } from './raises.ts'

export type BidRead =
  | { readonly ok: true; readonly amount: Amount }
  /** `steps` are the amounts to offer instead of one that the server would round. */
  | { readonly ok: false; readonly fault: string; readonly steps?: readonly Amount[] }

/** The state against which a bid is validated. */
export interface BidContext {
  readonly auction: AuctionView
  readonly you: Standing
  /** The next amount that is worth bidding. */
  readonly least: Amount
}

export const takesBids = (auction: AuctionView): boolean =>
  (isBiddingOpen(auction) && auction.revealing !== true) || isAwaited(auction)

export function contextOf(auction: AuctionView, you: Standing): BidContext {
  // If bidders see only ranks, the next bid has to improve on the reader's own bid.
  const leadingMaximum = you.status === 'winning' || showsRanks(auction) ? you.maxBid : undefined
  return { auction, you, least: leastBid(auction, auction.askingBid, leadingMaximum) }
}

export function readBid(typed: string, { auction, you, least }: BidContext): BidRead {
  const { askingBid, currency } = auction
  const read = typedAmount(typed, currency)
  if (!read.ok)
    return { ok: false, fault: read.doubt ?? t`Type an amount such as ${plainAmount(least, currency)}.` }
  const { amount } = read
  const beats = (one: Amount, other: Amount): boolean => (isFalling(auction) ? one < other : one > other)
  const { limit } = wayInWords(auction)
  if (beats(askingBid, amount))
    return { ok: false, fault: t`The asking bid is ${bidMoney(askingBid, auction)}.` }
  if (showsRanks(auction) && you.maxBid !== undefined && beats(least, amount))
    return { ok: false, fault: t`Your next bid must be ${bidMoney(least, auction)} or less.` }
  if (you.status === 'winning' && you.maxBid !== undefined && !beats(amount, you.maxBid))
    return {
      ok: false,
      fault: t`You are already in the lead with a ${limit} of ${bidMoney(you.maxBid, auction)}. A new bid must improve on that.`,
    }

  const steps = listNearestSteps(auction, amount, least)
  return steps.length > 0 ? { ok: false, fault: stepsWords(steps, auction), steps } : { ok: true, amount }
}

export const stepsWords = (steps: readonly Amount[], auction: AuctionView): string =>
  t`Bids go in steps. Choose ${steps.map((step) => bidMoney(step, auction)).join(t` or `)}.`

/** Whether the reader has placed a sealed bid. */
export const hasSealedBid = ({ commitment, maxBid }: Standing): boolean =>
  maxBid !== undefined || commitment !== undefined

/** Whether the reader has a bid that a new one would raise or replace, without anyone having beaten it. */
export function hasStandingBid(auction: AuctionView, you: Standing): boolean {
  if (showsRanks(auction)) return you.rank === 1
  return you.status === 'winning' || (you.status === 'none' && hasSealedBid(you))
}

/** Whether `amount` would replace the reader's absentee bid with a lower one. */
export function weakensBid(auction: AuctionView, { maxBid }: Standing, amount: Amount): boolean {
  return isAwaited(auction) && maxBid !== undefined && amount < maxBid
}

/** The label of the button that sends a bid of this `kind`. The amount follows it. */
export function submitWords(
  isPending: boolean,
  isConnected: boolean,
  you: Standing,
  auction: AuctionView,
  kind: BidKind,
): string {
  if (isPending) return t`Sending your bid…`
  if (!isConnected) return t`Reconnecting…`
  if (auction.schedule !== undefined) return t`Buy at this price`
  if (isHidden(auction)) return hasSealedBid(you) ? t`Replace your hidden bid` : t`Place hidden bid`
  if (isAwaited(auction)) return hasSealedBid(you) ? t`Change your maximum bid` : t`Leave a maximum bid`
  if (unitsOf(auction) !== undefined) return t`Place sealed bid`
  const { change, limit } = wayInWords(auction)
  if (isSecret(auction)) return hasSealedBid(you) ? t`${change} your sealed bid` : t`Place sealed bid`
  if (you.status !== 'winning') return t`Place bid`
  return kind === 'exact' ? t`${change} the price to` : t`${change} your ${limit}`
}

/** `answered` is the standing in the bid's response, and `now` is the latest known standing. */
export function acceptedWords(answered: Standing, now: Standing, auction: AuctionView): string {
  const { limit, orBetter } = wayInWords(auction)
  if (answered.status === 'outbid')
    return t`Your bid was accepted, but another bidder’s ${limit} beats it. Bid ${bidMoney(auction.askingBid, auction)} ${orBetter} to take the lead.`
  if (answered.status === 'won') return t`You won this lot.`
  if (answered.commitment !== undefined)
    return t`Not even the auction house can see your bid. Have this site open in this browser when bidding closes, so that your bid is revealed.`
  if (answered.status === 'none' && answered.maxBid !== undefined && isAwaited(auction))
    return t`We will bid for you when the lot opens. Your maximum bid stays secret.`
  if (answered.status === 'none')
    return answered.maxBid === undefined
      ? t`Your bid has been withdrawn.`
      : showsRanks(auction)
        ? t`Other bidders see only their own rank, not your bid.`
        : t`Your bid stays secret until the auction closes.`
  if (now.maxBid === undefined) return t`You are in the lead.`
  return t`You are in the lead with a ${limit} of ${bidMoney(now.maxBid, auction)}.`
}

export function rejectedWords(code: string, askingBid: Amount | undefined, auction: AuctionView): string {
  const sentence = sentenceOf(code)
  return isShortOfAskingBid(code) && askingBid !== undefined
    ? t`${sentence} Bid ${bidMoney(askingBid, auction)} ${wayInWords(auction).orBetter}.`
    : sentence
}

/** Whether a lot that refused a bid as too late has time left after all, as when a failure has extended it. */
export const hasTimeAgain = (auction: AuctionView, nowMs: number): boolean =>
  auction.status === 'open' && !auction.live && !auction.revealing && auction.closesAt > nowMs

export const bidAgainWords = t`Your bid came too late, but bidding has been extended. You can bid again.`
