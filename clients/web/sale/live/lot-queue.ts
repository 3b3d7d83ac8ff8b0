/** The order in which the auctioneer is expected to call the remaining lots. Pure. */
import { readLotRanges } from '../../../../protocol/auctions/lot-ranges.ts'
import type { CatalogueSummary } from '../../../../protocol/sales/browsing.ts'
import { placeOfLot } from '../../../../protocol/sales/lots.ts'

/** The numbers of the uncalled lots after `front`. Lots that the auctioneer has skipped come last. */
export function listLotsAfter(
  front: string,
  { count, live }: Pick<CatalogueSummary, 'count' | 'live'>,
): string[] {
  // The summary may not know yet that `front` has been called.
  const uncalled = (readLotRanges(live?.uncalled ?? '', count) ?? []).filter((number) => number !== front)
  const place = placeOfLot(front)
  const later = uncalled.findIndex((number) => placeOfLot(number) > place)
  return later < 0 ? uncalled : [...uncalled.slice(later), ...uncalled.slice(0, later)]
}
