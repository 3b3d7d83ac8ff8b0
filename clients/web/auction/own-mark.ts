/** Pure functions that give the reader's standing in each auction of a list. */

import type { AuctionView, LotOutcome } from '../../../protocol/auctions/auction-view.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { isEnded } from '../../core/index.ts'
import { isShownHere } from '../base/rehearsal.ts'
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

/** Returns the mark for the standing that the server reported. A sealed or absentee bid has no standing yet. */
export function markOf({ you }: AuctionView): OwnMark {
  if (you === undefined) return noMark
  return you.status === 'none' && (you.maxBid ?? you.commitment ?? you.bids) !== undefined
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
  if (isEnded(lot) !== ['won', 'lost', 'cancelled'].includes(mark.status)) return noMark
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

export interface OwnResult {
  readonly auctionId: AuctionId
  readonly status: 'outbid' | 'won' | 'lost' | 'cancelled'
  readonly price: Amount
  readonly atMs: number
}

/** Updates `results` with one of the bidder's private events. Other events are ignored. */
export function noteResult(results: Map<AuctionId, OwnResult>, event: StreamEventBody): void {
  // A lot that was won is open again.
  if (event.type === 'leading') results.delete(event.auctionId)
  if (event.type !== 'outbid' && event.type !== 'won' && event.type !== 'lost') return
  const { auctionId, price, serverTime: atMs, type: status } = event
  if (!isShownHere(auctionId)) return
  // Deleting first moves the entry to the end, which keeps the map in order of the latest event.
  results.delete(auctionId)
  results.set(auctionId, { auctionId, status, price, atMs })
}
