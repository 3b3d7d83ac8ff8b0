/**
 * The reader's standing in an auction, as one line. Pure.
 * Invariant: the line is derived from the state alone; `lot-model.ts` keeps that state from claiming a lead that a
 * later event has taken away.
 */
import type { AuctionView, Standing } from '../../../protocol/auction-view.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { aliasInWords, isAwaited, isHidden, isSecret, timeInWords, wayInWords } from '../base/words.ts'
import { isStale, type LotState } from './lot-model.ts'

export interface StandingLine {
  readonly tone: 'good' | 'bad' | 'plain' | 'stale'
  readonly title: string
  readonly text: string
}

export function standingOf(state: LotState): StandingLine | undefined {
  const { auction, you } = state
  if (auction === undefined) return undefined
  if (isStale(state)) return staleLine(state)
  const amount = (minor: number): string => money(minor, auction.currency)
  const { limit, orBetter } = wayInWords(auction)
  const mine = you.maxBid === undefined ? '' : t`Your ${limit} is ${amount(you.maxBid)}.`
  switch (auction.status) {
    case 'sold':
      if (you.status === 'won')
        return {
          tone: 'good',
          title: t`It is yours`,
          text: t`The hammer fell at ${amount(auction.hammerPrice ?? 0)}.`,
        }
      return {
        tone: you.status === 'lost' ? 'bad' : 'plain',
        title: you.status === 'lost' ? t`Somebody else won` : t`Sold`,
        text: t`${aliasInWords(auction.winner ?? '')} has it for ${amount(auction.hammerPrice ?? 0)}.`,
      }
    case 'passed':
      return {
        tone: 'plain',
        title: t`Not sold`,
        text: auction.bidCount === 0 ? t`There was no bid.` : t`The reserve was not met.`,
      }
    case 'cancelled':
      return { tone: 'plain', title: t`Cancelled`, text: t`Nobody gets it, and no bid binds anybody.` }
    case 'paused':
      return {
        tone: 'plain',
        title: t`On hold`,
        text: t`No bids are taken until the seller goes on. ${mine}`.trim(),
      }
    case 'scheduled':
      if (you.maxBid !== undefined)
        return {
          tone: 'plain',
          title: t`Not open yet`,
          text: t`The house bids for you once it opens. ${mine}`,
        }
      return {
        tone: 'plain',
        title: t`Not open yet`,
        text: isAwaited(auction)
          ? t`You can leave a maximum until it opens.`
          : t`Bids are taken as soon as it opens.`,
      }
    case 'open':
      if (isHidden(auction)) return hiddenLine(auction, you)
      if (you.rank !== undefined && you.maxBid !== undefined)
        return {
          tone: you.rank === 1 ? 'good' : 'bad',
          title: you.rank === 1 ? t`You lead` : t`You are number ${you.rank}`,
          text: t`Your bid is ${amount(you.maxBid)}. Only the buyer sees what others bid.`,
        }
      if (you.status === 'none' && you.maxBid !== undefined && isSecret(auction))
        return {
          tone: 'plain',
          title: t`Your bid is sealed`,
          text: t`It is ${amount(you.maxBid)}. Bids are opened at the close.`,
        }
      if (you.status === 'winning')
        return {
          tone: 'good',
          title: t`You lead`,
          text: auction.reserve === 'not_met' ? t`The reserve is not met yet. ${mine}`.trim() : mine,
        }
      if (you.status === 'outbid')
        return {
          tone: 'bad',
          title: t`You are outbid`,
          text: t`To lead again, bid ${amount(auction.askingBid)} ${orBetter}.`,
        }
      return undefined
  }
}

/** Where the house learns bids only when their bidders reveal them. */
function hiddenLine(auction: AuctionView, { commitment, maxBid }: Standing): StandingLine | undefined {
  const isRevealing = auction.revealing === true
  if (commitment !== undefined)
    return isRevealing
      ? {
          tone: 'bad',
          title: t`Your bid is not revealed yet`,
          text: t`It counts only if you reveal it in time.${depositText(auction)}`,
        }
      : {
          tone: 'plain',
          title: t`Your bid is hidden`,
          text: t`Not even the house knows it. Open this page in this browser after the close, to reveal it.${depositText(auction)}`,
        }
  if (!isRevealing) return undefined
  return maxBid === undefined
    ? { tone: 'plain', title: t`Closed for new bids`, text: t`Bidders reveal their hidden bids now.` }
    : {
        tone: 'good',
        title: t`Your bid is revealed`,
        text: t`It is ${money(maxBid, auction.currency)}. All are opened together when the time is over.`,
      }
}

function depositText({ currency, formatTerms }: AuctionView): string {
  const deposit = formatTerms?.['deposit']
  return typeof deposit === 'number' ? t` Otherwise you forfeit ${money(deposit, currency)}.` : ''
}

/** What was known last, as something past. */
function staleLine({ staleSinceMs = 0, you }: LotState): StandingLine {
  const then =
    you.status === 'winning' ? t`You led then.` : you.status === 'outbid' ? t`You were outbid then.` : ''
  const text = t`The house was last heard at ${timeInWords(staleSinceMs)}. Bids since are not shown. ${then}`
  return { tone: 'stale', title: t`Not current`, text: text.trim() }
}
