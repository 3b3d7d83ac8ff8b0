/** The words that describe a sale as a whole: its kind, its schedule and its terms. Pure. */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import type { SectionBody } from '../../../protocol/sales/sections.ts'
import { t } from '../base/text.ts'
import { momentInWords } from '../base/words.ts'

/** Whether the sale itself says when its lots close, so that it needs no auctioneer. */
export const closesByClock = (sale: SaleBody): boolean =>
  findTraits(sale).closing === 'together' ||
  (findTraits(sale).closing === 'in_turn' && sale.closesAt !== undefined)

/** Whether no lot is the next to close. A timed sale counts if it has no time between its lots. */
export const isSilent = (sale: SaleBody): boolean =>
  findTraits(sale).closing === 'together' || (closesByClock(sale) && sale.closesEveryMs === undefined)

export const findSection = (
  sale: SaleBody | null | undefined,
  id: string | undefined,
): SectionBody | undefined => sale?.sections?.find((section) => section.id === id)

export const hasLiveLots = (sale: SaleBody): boolean => [sale, ...(sale.sections ?? [])].some(hasAuctioneer)

export const describeKind = ({ mode, sections }: SaleBody): string | undefined =>
  mode && sections?.some((section) => section.mode !== mode)
    ? t`Silent and live auction`
    : mode && { silent: t`Silent auction`, live: t`Live auction` }[mode]

/** A short failure moves the lots, and leaves the sale's terms as they were announced. */
export const findClosingTime = (sale: SaleBody): number | undefined => sale.effectiveClosesAt ?? sale.closesAt

/** The one date that a guest needs, in the sale's time zone. `first` is the first lot, if it is known. */
export function describeSchedule(
  sale: SaleBody,
  first: AuctionView | undefined,
  nowMs: number,
): string | undefined {
  const { closesEveryMs, timeZone } = sale
  const closesAt = findClosingTime(sale)
  const at = (ms: number): string => momentInWords(ms, timeZone)
  if (sale.pausedAt !== undefined) return t`Paused`
  // The lots of a live sale have no times of their own.
  if (hasAuctioneer(sale)) return sale.opensAt === undefined ? undefined : at(sale.opensAt)
  const opensAt = sale.opensAt ?? (sale.draft ? undefined : first?.opensAt)
  if (opensAt !== undefined && opensAt > nowMs) return `${t`Opens`}: ${at(opensAt)}`
  const closes = sale.sections?.map((section) => section.closesAt ?? 0).filter((ms) => ms > nowMs) ?? []
  const earliest = Math.min(...closes)
  if (earliest < (closesAt ?? Infinity)) return `${t`First lot closes`}: ${at(earliest)}`
  if (closesAt !== undefined)
    return `${closesEveryMs === undefined ? t`Bidding closes` : t`First lot closes`}: ${at(closesAt)}`
  return opensAt === undefined ? undefined : `${t`Opened`}: ${at(opensAt)}`
}
