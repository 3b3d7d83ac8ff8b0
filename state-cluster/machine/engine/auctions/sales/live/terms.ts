/**
 * The terms that a sale's mode and increments give its lots.
 *
 * A live lot has an opening time and a deadline that never come. No timer, restart or outage can then open or close it.
 * Source: docs/internals/spec.md LIVE1, LIVE2.
 */
import { type IncrementTable, incrementTableFault } from '../../../../../../protocol/money.ts'
import { incrementsForMode, uncalledAtMs } from '../../../../../../protocol/sales/sale-modes.ts'
import { type AuctionTerms, bySchedule } from '../../commands.ts'
import type { SaleTerms } from '../commands.ts'

/** Returns a validation error if the sale's mode or increments are not valid. */
export function modeFault({ closesAtMs, increments, mode }: SaleTerms): string | undefined {
  if (mode === 'live' && closesAtMs !== undefined)
    return 'closesAt must be left out of a live sale, where the auctioneer closes each lot'
  const fault = increments && incrementTableFault(increments)
  return fault && `increments must be a table: ${fault}`
}

/** The sale's increment table, for lots without their own. `undefined` means that the deployment's table applies. */
export function incrementsOfSale(sale: SaleTerms | undefined): IncrementTable | undefined {
  return sale?.increments ?? (sale?.mode && incrementsForMode(sale.mode, sale.currency))
}

/** Whether the auctioneer opens and closes a lot of this format. Other lots keep their own times. */
export const isCalled = (format: string, sale: SaleTerms | undefined): boolean =>
  sale?.mode === 'live' && format === 'english'

/** Completes the terms of a new lot. In a live sale, the sale's increments form a ladder, so that asking bids are round. */
export function withMode(given: AuctionTerms, sale: SaleTerms | undefined): AuctionTerms {
  const increments = given.usesHouseIncrements && incrementsOfSale(sale)
  const isLive = isCalled(given.format, sale)
  if (increments === undefined && !isLive && given.isLive === undefined) return given
  const { isLive: _, usesHouseIncrements, ...rest } = given
  const terms = { ...rest, ...(increments ? { increments } : usesHouseIncrements && { usesHouseIncrements }) }
  if (!isLive) return terms
  const { softClose: __, ...untimed } = terms
  return {
    ...untimed,
    ...(increments && { bidsOnLadder: true }),
    isLive,
    durationMs: bySchedule,
    opensAtMs: uncalledAtMs,
  }
}
