/** Follows the auctioneer through the catalogue. It has no schemas, so pages can import it. Source: docs/internals/spec.md LIVE16. */
import type { AuctionView } from '../auctions/auction-view.ts'
import { uncalledAtMs } from './sale-modes.ts'

type Lot = Pick<AuctionView, 'live' | 'onPaper' | 'opensAt' | 'status'>

export function findLastCalled<One extends Lot>(lots: readonly One[]): One | undefined {
  let last: One | undefined
  for (const lot of lots) {
    // A paper result opens its lot too, but no auctioneer is at work.
    const wasCalled = lot.live && lot.opensAt < uncalledAtMs && !lot.onPaper
    if (wasCalled && lot.opensAt >= (last?.opensAt ?? 0)) last = lot
  }
  return last
}

/** Takes the lots in catalogue order. The auctioneer goes on from the last call, so skipped lots come last. */
export function findNextToCall<One extends Lot>(lots: readonly One[]): One | undefined {
  const last = findLastCalled(lots)
  const later = last === undefined ? [] : lots.slice(lots.indexOf(last) + 1)
  const isUncalled = ({ live, status }: Lot): boolean => live === true && status === 'scheduled'
  return later.find(isUncalled) ?? lots.find(isUncalled)
}
