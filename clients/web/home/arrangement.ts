/** Decides where each current sale stands on the home page. Pure. Source: docs/internals/spec.md HOME1. */
import type { AuctionId } from '../../../protocol/ids.ts'
import { currentAfterCloseMs } from '../../../protocol/limits.ts'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findLiveUntil } from '../auction/sale-progress.ts'
import { findClosingTime } from '../auction/sale-words.ts'

export const lotsPerRow = 4
const rowsMax = 4
const comingMax = 3

export interface CurrentSale {
  readonly sale: SaleBody
  readonly summary: CatalogueSummary
  /** Its first lots that have not ended, in catalogue order. */
  readonly lotIds: readonly AuctionId[]
}

export interface Arrangement {
  /** The sale whose auctioneer is at work. */
  readonly called: CurrentSale | undefined
  readonly rows: readonly CurrentSale[]
  readonly coming: readonly CurrentSale[]
}

export const isBeingCalled = ({ sale, summary }: CurrentSale, nowMs: number): boolean =>
  sale.pausedAt === undefined && nowMs < findLiveUntil(summary.live)

export const hasLotsLeft = ({ lotIds }: CurrentSale): boolean => lotIds.length > 0

/** A live sale has no closing time, so its date stands for that. */
const hasJustEnded = ({ sale, summary }: CurrentSale, nowMs: number): boolean =>
  summary.sold > 0 && (findClosingTime(sale) ?? sale.opensAt ?? 0) >= nowMs - currentAfterCloseMs

/** The sale that a charity's address opens, if there is only one. After its last lot, guests still come to give and to pay. */
export function findOnlySale(sales: readonly CurrentSale[], nowMs: number): CurrentSale | undefined {
  const [only, second] = sales.filter((current) => hasLotsLeft(current) || hasJustEnded(current, nowMs))
  return second === undefined ? only : undefined
}

/** The lots that are open or paused. */
const countRunning = ({ summary }: CurrentSale): number => summary.count - summary.over - summary.scheduled

/** A withdrawn lot ends without the sale having begun, so of the ended lots only sold ones tell. */
const hasBegun = (current: CurrentSale): boolean =>
  countRunning(current) > 0 || current.summary.sold > 0 || current.summary.live?.lastCalledAt !== undefined

/** A gala may run a silent section beside its auctioneer. */
const hasUncalledBidding = (current: CurrentSale): boolean =>
  countRunning(current) > Number(current.summary.live?.current !== undefined)

/** Sorts by a time, with the sales that have none last. */
const sortByTime = (
  sales: readonly CurrentSale[],
  findTime: (current: CurrentSale) => number | undefined,
): CurrentSale[] => {
  const timeOf = (current: CurrentSale): number => findTime(current) ?? Number.MAX_SAFE_INTEGER
  return sales.toSorted((one, other) => timeOf(one) - timeOf(other))
}

/** Takes the sales that have a lot left, newest first. */
export function arrangeSales(sales: readonly CurrentSale[], nowMs: number): Arrangement {
  // The oldest comes first, so that a sale which is published later takes no other's place.
  const oldestFirst = sales.toReversed()
  const called = oldestFirst.find((current) => isBeingCalled(current, nowMs))
  const open = oldestFirst.filter((current) =>
    current === called ? hasUncalledBidding(current) : hasBegun(current),
  )
  const ahead = oldestFirst.filter((current) => !hasBegun(current))

  const findEnd = (current: CurrentSale): number | undefined =>
    current !== called && isBeingCalled(current, nowMs) ? 0 : findClosingTime(current.sale)
  return {
    called,
    rows: sortByTime(open, findEnd).slice(0, rowsMax),
    coming: sortByTime(ahead, ({ sale }) => sale.opensAt).slice(0, comingMax),
  }
}
