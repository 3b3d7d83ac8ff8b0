/** Pure functions that give the reader's standing in each auction of a list. */

import { hasBookAbovePrice } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView, LotOutcome } from '../../../protocol/auctions/auction-view.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isEnded } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { winInWords } from '../base/words.ts'

export interface OwnMark {
  readonly status:
    | 'none'
    | 'bid'
    | 'winning'
    | 'was_winning'
    | 'outbid'
    | 'won'
    | 'lost'
    | 'unsold'
    | 'withdrawn'
    | 'cancelled'
  /** The number of units won, where it is known. */
  readonly quantity?: number
}

const noMark: OwnMark = { status: 'none' }

/** The marks of a list, by auction. */
export type OwnMarks = ReadonlyMap<AuctionId, OwnMark>

/** Returns the mark for the standing that the server reported. A sealed, absentee or written bid has no standing yet. */
export function markOf(lot: AuctionView): OwnMark {
  const { you } = lot
  if (you === undefined) return noMark
  if (you.status === 'outbid' && hasBookAbovePrice(lot, you)) return { status: 'bid' }
  return you.status === 'none' && (you.maxBid ?? you.commitment ?? you.bids ?? you.writtenBid) !== undefined
    ? { status: 'bid' }
    : you
}

/** Returns the mark for how a lot has ended. */
export function markOutcome(outcome: LotOutcome): OwnMark {
  if (outcome.type === 'won') return { status: 'won', quantity: outcome.quantity }
  return { status: outcome.type === 'outbid' ? 'lost' : outcome.type }
}

/** Returns the mark that a watched view gives by itself, which therefore agrees with its price. */
export const markView = (lot: AuctionView): OwnMark =>
  lot.outcome ? markOutcome(lot.outcome) : markOn(lot, markOf(lot))

/** Returns the mark for an entry in the server's list of ended lots. */
export const markResult = (lot: AuctionView): OwnMark =>
  lot.result?.cancelledTotal === undefined ? markView(lot) : { status: 'cancelled' }

/** A card's own view decides, if it has a standing. Only the list knows what became of a purchase after the close. */
export function markCard(lot: AuctionView, listed: OwnMark | undefined): OwnMark {
  const fitted = markOn(lot, listed)
  if (lot.you === undefined || (isEnded(lot) && fitted.status !== 'none')) return fitted
  const own = markView(lot)
  return own.status === 'none' && fitted.status === 'bid' ? fitted : own
}

/**
 * Fits a mark from a list to the lot as it is now. A mark that the lot has overtaken is dropped: a lead in a lot that has
 * ended, or a result of a lot that is open again.
 */
export function markOn(lot: AuctionView, mark = noMark): OwnMark {
  if (isEnded(lot) !== ['won', 'lost', 'unsold', 'withdrawn', 'cancelled'].includes(mark.status))
    return noMark
  const outcome = mark.status === 'cancelled' ? undefined : (lot.outcome ?? findOutcome(lot, mark))
  return outcome === undefined || mark.status === 'none' ? mark : markOutcome(outcome)
}

/** A view that may be out of date never claims the lead. */
export function outdateMark(mark: OwnMark): OwnMark {
  return mark.status === 'winning' ? { status: 'was_winning' } : mark
}

const words: Readonly<Record<OwnMark['status'], string>> = {
  none: '',
  bid: t`You have bid`,
  winning: t`You are in the lead`,
  was_winning: t`You were in the lead`,
  outbid: t`You have been outbid`,
  won: t`You won`,
  lost: t`Another bidder won`,
  unsold: t`Unsold`,
  withdrawn: t`Withdrawn`,
  cancelled: t`Purchase cancelled`,
}

export const markInWords = ({ quantity = 1, status }: OwnMark): string =>
  quantity > 1 ? winInWords(quantity) : words[status]
