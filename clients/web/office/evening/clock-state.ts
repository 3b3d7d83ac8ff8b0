/** Decides what the clock of a sale or a section shows. It needs only summaries, so it is there before the lots are. Pure. */
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { CatalogueSummary, SectionSummary } from '../../../../protocol/sales/browsing.ts'
import { lotIdOf } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { findSection } from '../../auction/sale-words.ts'

export type ClockState =
  | { readonly name: 'empty' | 'paused' }
  | { readonly name: 'ahead'; readonly opensAt: number; readonly count: number; readonly isLive: boolean }
  | {
      readonly name: 'closing'
      readonly closesAt: number
      /** No lot closes later. */
      readonly isTogether: boolean
      /** The number of the lot that closes next, if it is known. */
      readonly next: string | undefined
      readonly open: number
    }
  | { readonly name: 'called'; readonly lotId: AuctionId; readonly toGo: number }
  | { readonly name: 'uncalled'; readonly toGo: number }
  | { readonly name: 'ended'; readonly count: number; readonly sold: number | undefined }

/** A sale or a section. Its counts leave out withdrawn lots. */
interface Part extends Pick<SectionSummary, 'count' | 'scheduled' | 'over'> {
  readonly isPaused: boolean
  readonly isLive: boolean
  readonly opensAt: number | undefined
  readonly closing: { readonly closesAt: number; readonly isTogether: boolean } | undefined
  readonly calledId?: AuctionId | undefined
  readonly next?: string | undefined
  readonly sold?: number
}

function findState(part: Part, nowMs: number): ClockState {
  const { calledId, closing, count, isLive, next, opensAt = 0, over, scheduled, sold } = part
  if (over === count) return { name: 'ended', count, sold }
  if (part.isPaused) return { name: 'paused' }
  if (calledId !== undefined) return { name: 'called', lotId: calledId, toGo: scheduled }
  if (scheduled === count && opensAt > nowMs) return { name: 'ahead', opensAt, count, isLive }
  // Timed lots have no closing time only while each of them is paused.
  if (closing === undefined && !isLive && scheduled === 0) return { name: 'paused' }
  if (closing === undefined) return { name: 'uncalled', toGo: count - over }
  return { name: 'closing', ...closing, next, open: count - over - scheduled }
}

export function findSaleClock(
  sale: SaleBody,
  summary: CatalogueSummary,
  closing: ProgressBody['closing'],
  nowMs: number,
): ClockState {
  const { count, front, live, over, scheduled, sold, withdrawn = 0 } = summary
  if (count === 0) return { name: 'empty' }
  const part: Part = {
    count: count - withdrawn,
    over: over - withdrawn,
    scheduled,
    sold,
    isPaused: sale.pausedAt !== undefined,
    isLive: hasAuctioneer(sale),
    opensAt: sale.opensAt,
    closing: closing && { closesAt: closing.firstAt, isTogether: closing.firstAt === closing.lastAt },
    calledId: live?.current === undefined ? undefined : lotIdOf(sale.id, live.current),
    next: front,
  }
  return findState(part, nowMs)
}

/** The sale's own clock shows the lot that is being called. */
export function findSectionClock(sale: SaleBody, summary: SectionSummary, nowMs: number): ClockState {
  const section = findSection(sale, summary.id)
  const isLive = hasAuctioneer(section ?? sale)
  const isTogether = findTraits(section ?? sale).closing === 'together'
  const part: Part = {
    ...summary,
    isPaused: sale.pausedAt !== undefined,
    isLive,
    // A gala's opening is that of its silent lots, and says nothing of its auctioneer.
    opensAt: section?.opensAt ?? (isLive === hasAuctioneer(sale) ? sale.opensAt : undefined),
    closing: summary.closesAt === undefined ? undefined : { closesAt: summary.closesAt, isTogether },
  }
  return findState(part, nowMs)
}
