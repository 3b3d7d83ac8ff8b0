/**
 * What a notice of matching auctions has said, and when that needs a correction. The state machine and the notifier share it.
 *
 * Source: docs/internals/spec.md MATCH2, MATCH9.
 */
import type { AuctionId, SaleId } from '../ids.ts'
import { announcedMoveMs } from '../sales/sale-modes.ts'

export const noticeChannels = ['mail', 'push'] as const
export type NoticeChannel = (typeof noticeChannels)[number]

/** The facts of a sale that a notice states. */
export interface SaleFacts {
  readonly opensAtMs?: number
  /** The first of its closes. */
  readonly closesAtMs?: number
  /** For a timed sale without a closing time: when the next of its lots closes. */
  readonly nextCloseMs?: number
  /** The notice said that some of its reader's matches close before the sale's date. */
  readonly hasEarlierLot?: true
  /** A hash, because thousands of records hold it. */
  readonly placeHash?: number
  /** Present once no lot is left to bid on. */
  readonly end?: 'called_off' | 'ended'
}

export type SaleChange = 'new_date' | 'new_place' | 'called_off' | 'ended' | 'resumed' | 'earlier_lot'

/** What a notice covers. It is recorded when the notice has been delivered. */
export interface ToldMatches {
  /** Absent for the daily notice. */
  readonly saleId?: SaleId
  readonly facts?: SaleFacts
  /** For the daily notice: how many auctions each group had created, and the auctions that it names. */
  readonly items?: { readonly seen: readonly number[]; readonly named: readonly AuctionId[] }
}

/** What a queued notice has to say now. */
export interface MatchNotice<Match> {
  /** In a correction, only the lots that now close earlier. */
  readonly matches: readonly Match[]
  readonly change?: SaleChange
  /** Absent if there is no news. */
  readonly told?: ToldMatches
  readonly place?: string
  /** One of the reader's matches has its own closing time, which is before the sale's date. */
  readonly hasEarlierLot?: true
  /** Present if the sale's seller is independent. */
  readonly sellerName?: string
  /** The outbox position of the last push message that was delivered. */
  readonly toldBy?: number
  readonly nowMs?: number
}

function hasMoved(fromMs: number | undefined, toMs: number | undefined, nowMs: number): boolean {
  if (Math.max(fromMs ?? 0, toMs ?? 0) <= nowMs) return false
  return fromMs === undefined || toMs === undefined || Math.abs(toMs - fromMs) >= announcedMoveMs
}

/** Once the announced lot has closed, another is next, and that is no move. */
function hasNextCloseMoved({ nextCloseMs: fromMs }: SaleFacts, now: SaleFacts, nowMs: number): boolean {
  if (fromMs === undefined || fromMs <= nowMs || now.nextCloseMs === undefined) return false
  return hasMoved(fromMs, now.nextCloseMs, nowMs)
}

/** The correction that a reader needs who was told `told`. A sale that ends when it was expected to needs none. */
export function findSaleChange(told: SaleFacts, now: SaleFacts, nowMs: number): SaleChange | undefined {
  if (now.end !== undefined) {
    if (told.end !== undefined) return undefined
    const lastMs = told.closesAtMs ?? told.opensAtMs
    const leftMs = Math.max(lastMs ?? 0, told.nextCloseMs ?? 0) - nowMs
    if (now.end === 'called_off') return lastMs === undefined || leftMs > 0 ? now.end : undefined
    return leftMs >= announcedMoveMs ? now.end : undefined
  }

  if (told.end !== undefined) return 'resumed'

  const hasNewDate =
    hasMoved(told.opensAtMs, now.opensAtMs, nowMs) ||
    hasMoved(told.closesAtMs, now.closesAtMs, nowMs) ||
    hasNextCloseMoved(told, now, nowMs)
  if (hasNewDate) return 'new_date'
  return told.placeHash === now.placeHash ? undefined : 'new_place'
}
