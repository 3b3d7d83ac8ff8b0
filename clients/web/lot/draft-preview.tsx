/** The page of a draft's lot, for staff. It is a live read, because a draft has no events and takes no bids. */

import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { HouseHttp } from '../../core/index.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Terms } from '../base/ui/terms.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { Price } from './figures.tsx'
import { LotLayout } from './lot-layout.tsx'

/** Resolves with null unless `id` names a lot of a draft. */
async function readDraft(http: HouseHttp, id: AuctionId) {
  const saleId = lotOfId(id)?.saleId
  const sale = saleId && (await http.sale(saleId).catch(ifMissing))
  const auction = sale?.draft ? await findAuction(http, id) : null
  return sale && auction ? { sale, auction } : null
}

/** Shows `children` instead, unless `id` names a lot of a draft that the reader may see. */
export function DraftPreview({
  id,
  children,
}: {
  readonly id: AuctionId
  readonly children: JSX.Element
}): JSX.Element {
  const { data, error } = useLive((http) => readDraft(http, id), [id])
  // The ordinary page explains a missing sale or a lost connection.
  if (data === null || error !== undefined) return children
  if (data === undefined) return <section class="page" aria-busy="true" />

  const { auction, sale } = data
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
}
