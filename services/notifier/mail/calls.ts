/** The reminders of a live sale: that it has started, and that a lot is coming up. Source: docs/internals/spec.md CALL2. */

import { sortBy } from 'es-toolkit'
import { isStillToSell } from '../../../protocol/auctions/last-word.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { lotOfId, placeOfLot } from '../../../protocol/sales/lots.ts'
import type { Lot, MailSource } from './source.ts'

export interface CallNews {
  readonly kind: 'SALE_STARTED' | 'LOT_COMING_UP' | 'LOT_CALLED'
  /** In catalogue order. */
  readonly lots: readonly Lot[]
}

/** Returns `undefined` if the reader's lots have ended, or the reader no longer follows them. */
export async function findCallNews(
  source: MailSource,
  { about, kind, recipient }: MailNotice,
): Promise<{ readonly news: CallNews } | undefined> {
  const followed = new Map<AuctionId, Lot>()
  for (const lot of await source.listWatchedLots(recipient)) followed.set(lot.id, lot)
  for await (const { auction, you } of source.listOwnBids(recipient))
    if (you.status !== 'none') followed.set(auction.id, auction)

  const isMeant = ({ id }: Lot): boolean => id === about || lotOfId(id)?.saleId === about
  const awaited = [...followed.values()].filter((lot) => lot.live && isMeant(lot) && isStillToSell(lot))
  const lots = sortBy(awaited, [({ id }) => placeOfLot(lotOfId(id)?.number ?? '')])
  const [first] = lots
  if (first === undefined) return undefined

  if (kind === 'SALE_STARTED') return { news: { kind, lots } }
  return { news: { kind: first.status === 'scheduled' ? 'LOT_COMING_UP' : 'LOT_CALLED', lots } }
}
