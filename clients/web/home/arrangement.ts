/** Decides where each current sale stands on the home page. Pure. Source: docs/internals/spec.md HOME1. */
import { compact, maxBy, partition } from 'es-toolkit'
import type { AuctionId } from '../../../protocol/ids.ts'
import { currentAfterCloseMs } from '../../../protocol/limits.ts'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findBreakTime, findLiveUntil } from '../auction/sale-progress.ts'
import { findClosingTime } from '../auction/sale-words.ts'

export const lotsPerRow = 4
const rowsMax = 4
const comingMax = 3
/** Sales whose next lot closes this soon count as a tie. Otherwise two of them could swap rows each time a lot closes. */
const soonMs = 300_000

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

/** The latest of the sale's dates, its pause, its last call and its next close. */
function findLastTime({ sale, summary }: CurrentSale): number | undefined {
  const dates = [sale, ...(sale.sections ?? [])].flatMap(({ closesAt, opensAt }) => [opensAt, closesAt])
  const times = [...dates, sale.pausedAt, summary.closesAt, summary.live?.lastCalledAt]
  return maxBy(compact(times), (atMs) => atMs)
}

/** Whether all of the sale's dates and activity are over three days old. It is still listed because a lot has not ended. */
const isOld = (current: CurrentSale, nowMs: number): boolean =>
  (findLastTime(current) ?? nowMs) < nowMs - currentAfterCloseMs

/**
 * The time that orders the rows: the close of the sale's next lot, or else the sale's own closing time if that is in the future.
 * Undefined if there is neither, which means that only staff can end the remaining lots.
 */
function findNextClose({ sale, summary }: CurrentSale, nowMs: number): number | undefined {
  if (summary.closesAt !== undefined) return Math.max(summary.closesAt, nowMs + soonMs)
  const closesAt = findClosingTime(sale)
  return closesAt !== undefined && closesAt > nowMs ? closesAt : undefined
}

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
  // A sale that was published earlier keeps its place against a later one, until it is old.
  const [old, recent] = partition(sales, (current) => isOld(current, nowMs))
  const inOrder = [...recent.toReversed(), ...old]
  const live = recent.toReversed().filter((current) => isBeingCalled(current, nowMs))
  // An auctioneer may have gone home with a lot still open.
  const called = live.find(({ summary }) => nowMs < findBreakTime(summary.live)) ?? live[0]
  const open = inOrder.filter((current) =>
    current === called ? hasUncalledBidding(current) : hasBegun(current),
  )
  const ahead = inOrder.filter((current) => !hasBegun(current))

  const findEnd = (current: CurrentSale): number | undefined =>
    current !== called && live.includes(current) ? 0 : findNextClose(current, nowMs)
  const [ending, waiting] = partition(open, (current) => findEnd(current) !== undefined)
  const findAge = (current: CurrentSale): number => nowMs - (findLastTime(current) ?? 0)
  const findStart = (current: CurrentSale): number | undefined =>
    old.includes(current) ? undefined : current.sale.opensAt
  return {
    called,
    rows: [...sortByTime(ending, findEnd), ...sortByTime(waiting, findAge)].slice(0, rowsMax),
    coming: sortByTime(ahead, findStart).slice(0, comingMax),
  }
}
