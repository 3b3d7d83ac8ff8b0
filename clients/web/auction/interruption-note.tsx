/** Tells bidders that an interruption has moved a sale's close, or that a restore may have lost their bids. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { t } from '../base/text.ts'
import { momentInWords } from '../base/words.ts'
import { usePostponed } from './use-postponed.ts'
import './interruption-note.css'

interface NoteProps {
  readonly sale: SaleBody
  /** On the page of a lot, which has its own close and may not have moved. */
  readonly lot?: AuctionView
}

export function InterruptionNote({ lot, sale }: NoteProps): JSX.Element | null {
  const { missingBids, timeZone } = sale
  const postponed = usePostponed(sale)
  const moved = postponed && (lot === undefined ? postponed : lot.extendedByOutage && lot)
  if (moved === undefined && missingBids === undefined) return null

  const at = (atMs: number): string => momentInWords(atMs, timeZone)
  return (
    <div class="interruption-note" role="status">
      {moved && (
        <p>
          <strong>{t`After an interruption, closing has moved to ${at(moved.closesAt)}.`}</strong>{' '}
          {t`This time may still change.`}
        </p>
      )}
      {missingBids && (
        <p>{t`Bids and results from ${at(missingBids.from)} to ${at(missingBids.until)} may be missing. Please check yours, and tell us if you had won a lot.`}</p>
      )}
    </div>
  )
}
