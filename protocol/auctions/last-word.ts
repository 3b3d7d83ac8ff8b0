/**
 * Decides whether a message about a lot may be sent, and whether the last one must be corrected. Mail, texts and push all ask
 * here. Each keeps its own history of what it said, because each can fail alone.
 *
 * Source: docs/internals/spec.md NOTICE1, SMS4, PUSH4.
 */
import { takesAdvanceBids } from './advance-bids.ts'
import { findOutcome, type Holding } from './lot-outcome.ts'

/** A lot's public view, and the reader's own position in it. */
interface ReadersLot {
  readonly auction: Parameters<typeof findOutcome>[0] & {
    readonly revealing?: true
    readonly showsAdvanceBids?: true
  }
  readonly you: { readonly status: string; readonly held?: Holding | undefined }
}

/** Where a reader stands on a lot. `none`: they have no bid that could be ranked. */
export type LotStanding = 'won' | 'leading' | 'outbid' | 'none' | 'lost' | 'withdrawn'

/** What a message says about one lot. */
export interface LotWord {
  readonly told: LotStanding | 'reopened'
  /** The price of a win, for all units. */
  readonly price?: number
}

export const takesBids = (lot: ReadersLot['auction']): boolean =>
  ((lot.status === 'open' || lot.status === 'paused') && lot.revealing === undefined) || takesAdvanceBids(lot)

export const isStillToSell = (lot: ReadersLot['auction']): boolean =>
  lot.status === 'scheduled' || takesBids(lot)

/** What a message that was written now would say. */
export function findStanding({ auction, you }: ReadersLot): LotWord & { readonly told: LotStanding } {
  const outcome = findOutcome(auction, you)
  if (outcome?.type === 'withdrawn') return { told: 'withdrawn' }
  if (outcome?.type === 'won') return { told: 'won', price: outcome.total }
  if (you.status === 'winning') return { told: 'leading' }
  if (you.status === 'won' || you.status === 'outbid') return { told: you.status }

  // A reader whose bids were all removed has no outcome of a sold lot, but has not won it either.
  return { told: outcome !== undefined || auction.status === 'sold' ? 'lost' : 'none' }
}

/** Whether a reader who has heard nothing since `last` would now be misled. */
export function needsCorrection(last: LotWord, own: ReadersLot): boolean {
  const now = findStanding(own)
  switch (last.told) {
    case 'won':
      return now.told !== 'won' || (now.price !== undefined && now.price !== last.price)
    case 'leading':
    case 'withdrawn':
      return now.told !== last.told
    case 'reopened':
      return !takesBids(own.auction)
    // Bad news stays true when the lot ends, and when the reader has bid again and been beaten.
    case 'outbid':
    case 'none':
    case 'lost':
      return now.told === 'leading' || now.told === 'won'
  }
}

/** Ask just before sending. "Outbid" invites another bid, so the lot must still take one. */
export function isStillTrue(word: LotWord, own: ReadersLot): boolean {
  if (word.told === 'outbid') return own.you.status === 'outbid' && takesBids(own.auction)
  return !needsCorrection(word, own)
}
