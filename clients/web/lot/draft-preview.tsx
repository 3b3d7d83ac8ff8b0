/** The page of a draft's lot, for staff. It is read once over HTTP, because a draft has no events and takes no bids. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Terms } from '../base/ui/terms.tsx'
import { momentInWords } from '../base/words.ts'
import { Price } from './figures.tsx'
import { LotLayout } from './lot-layout.tsx'

/** Returns `undefined` unless `id` names a lot of a draft that the reader may see. */
export async function loadPreview({ http }: App, id: AuctionId): Promise<JSX.Element | undefined> {
  const saleId = lotOfId(id)?.saleId
  try {
    const sale = saleId && (await http.sale(saleId))
    if (!sale?.draft) return undefined
    const auction = await http.auction(id)
    const side = (
      <div class="lot-panel">
        <Price auction={auction} isStale={false} alias={undefined} />
        {!auction.live && (
          <Terms rows={[[t`Bidding closes`, momentInWords(auction.closesAt, sale.timeZone)]]} />
        )}
        <p class="standing" role="status">
          {t`This is a preview of a draft. Only staff can see it, and nobody can bid until the sale is published.`}
        </p>
        <a class="button" href={hashOf({ page: 'edit', id })}>{t`Edit`}</a>
      </div>
    )
    return <LotLayout auction={auction} sale={sale} side={side} />
  } catch (error) {
    // The ordinary page explains a missing sale or a lost connection. Our own errors are thrown.
    sentenceFor(error)
    return undefined
  }
}
