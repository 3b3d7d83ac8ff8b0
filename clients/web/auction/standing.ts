/**
 * Describes the reader's standing in an auction in one line.
 *
 * The line is a pure function of the state. The session's watch decides the standing and the outcome, and this
 * file only puts them into words.
 */
import { hasBookAbovePrice } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { bidMoney } from '../base/bid-money.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import {
  aliasInWords,
  isAwaited,
  isHidden,
  isSecret,
  momentInWords,
  wayInWords,
  winInWords,
} from '../base/words.ts'
import { statusInWords } from './auction-card.ts'
import { isStale, type LotState } from './lot-model.ts'

export interface StandingLine {
  readonly tone: 'good' | 'bad' | 'plain' | 'stale'
  readonly title: string
  readonly text: string
}

/** `callTime` is when the auctioneer is due to start on a live lot's section, if that is still ahead. */
export function standingOf(state: LotState, callTime?: string): StandingLine | undefined {
  const { auction, you } = state
  if (auction === undefined) return undefined
  if (isStale(state)) return staleLine(state)
  const amount = (minor: number): string => bidMoney(minor, auction)
  const { limit, orBetter } = wayInWords(auction)
  const capped = you.capped ? t` Your spending limit lowered it.` : ''
  const mine = you.maxBid === undefined ? '' : t`Your ${limit} is ${amount(you.maxBid)}.` + capped
  const lead = auction.reserve === 'not_met' ? t`The reserve has not been met yet. ${mine}`.trim() : mine
  const isOutbid = auction.outcome?.type === 'outbid'
  const outbid: StandingLine = {
    tone: 'bad',
    title: t`You have been outbid`,
    text: capped ? mine : t`Bid ${amount(auction.askingBid)} ${orBetter} to regain the lead.`,
  }
  switch (auction.status) {
    case 'sold':
      if (you.status === 'won') return wonLine(auction)
      return {
        tone: isOutbid ? 'bad' : 'plain',
        title: isOutbid ? t`Another bidder won` : t`Sold`,
        text: t`Sold to ${aliasInWords(auction.winner ?? '')} for ${amount(auction.hammerPrice ?? 0)}.`,
      }
    case 'passed':
      return {
        tone: 'plain',
        title: statusInWords('passed'),
        text: whyUnsold(auction),
      }
    case 'cancelled':
      return {
        tone: 'plain',
        title: statusInWords('cancelled', lotOfId(auction.id) !== undefined),
        text: t`The item will not be sold, and all bids are void.`,
      }
    case 'paused':
      return {
        tone: 'plain',
        title: t`On hold`,
        text: (auction.live
          ? t`The auctioneer is holding bids for a moment. ${mine}`
          : t`Bidding is paused until the seller resumes the auction. ${mine}`
        ).trim(),
      }
    case 'scheduled':
      if (auction.showsAdvanceBids) {
        const when = callTime ? t`Live bidding starts ${callTime}.` : ''
        const later = `${when} ${t`The room and written bids compete when the lot is called.`}`.trim()
        if (you.status !== 'winning' && you.writtenBid !== undefined && hasBookAbovePrice(auction, you))
          return {
            tone: 'plain',
            title: t`Your written bid waits for the call`,
            text: `${t`You have left a bid of ${amount(you.writtenBid)} with our staff.`} ${later}`,
          }
        if (you.status === 'outbid') return outbid
        return you.status === 'winning'
          ? { tone: 'good', title: t`You lead so far`, text: `${later} ${lead}` }
          : { tone: 'plain', title: t`Open for advance bids`, text: later }
      }
      if (you.maxBid !== undefined)
        return {
          tone: 'plain',
          title: t`Not open yet`,
          text: t`We will bid for you when the lot opens. ${mine}`,
        }
      return {
        tone: 'plain',
        title: t`Not open yet`,
        text: isAwaited(auction)
          ? t`You can leave a maximum bid before the lot opens.`
          : t`You can bid as soon as the auction opens.`,
      }
    case 'open':
      // lot/hidden-bid.tsx has these lines.
      if (isHidden(auction)) return undefined
      if (you.rank !== undefined && you.maxBid !== undefined)
        return {
          tone: you.rank === 1 ? 'good' : 'bad',
          title: you.rank === 1 ? t`You are in the lead` : t`You are ranked number ${you.rank}`,
          text: t`Your bid is ${amount(you.maxBid)}. Only the buyer sees what others bid.`,
        }
      if (you.status === 'none' && you.maxBid !== undefined && isSecret(auction))
        return {
          tone: 'plain',
          title: t`Your bid is sealed`,
          text: t`You bid ${amount(you.maxBid)}. Bids are opened when the auction closes.`,
        }
      if (you.status === 'winning') return { tone: 'good', title: t`You are in the lead`, text: lead }
      return you.status === 'outbid' ? outbid : undefined
  }
}

function wonLine({ allocations, currency, multiplier, outcome }: AuctionView): StandingLine {
  const line = { tone: 'good', title: t`You won this lot`, text: '' } as const
  if (outcome?.type !== 'won') return line
  const total = money(outcome.total, currency)
  return (allocations ?? multiplier) === undefined
    ? { ...line, text: t`The winning bid was ${total}.` }
    : { ...line, title: winInWords(outcome.quantity), text: t`Your total is ${total}.` }
}

function whyUnsold({ atClose, bidCount }: AuctionView): string {
  if (atClose !== undefined) return ''
  return bidCount === 0 ? t`There were no bids.` : t`The reserve was not met.`
}

/** Describes the last known standing in the past tense. */
function staleLine({ staleSinceMs = 0, you }: LotState): StandingLine {
  const then =
    you.status === 'winning'
      ? t`You were in the lead at that time.`
      : you.status === 'outbid'
        ? t`You had been outbid at that time.`
        : ''
  const text = t`Last updated at ${momentInWords(staleSinceMs, undefined, 'second')}. Newer bids are not shown. ${then}`
  return { tone: 'stale', title: t`Out of date`, text: text.trim() }
}
