/**
 * Restores the order of the closes after a failure, in a sale whose lots extend alone.
 *
 * A failure gives the most time to the lots that were about to close. The schedule passes that on from turn to turn, but a
 * lot in overtime has left its turn behind, and could now close before a lot that it used to follow.
 *
 * Events: auction_extended (outage).
 * Source: docs/internals/spec.md TURN2.
 */
import type { ApplyContext } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { alignGroup, extend, isPastClose } from '../lifecycle.ts'
import type { Sale } from './sales.ts'
import { followsSchedule } from './schedule.ts'
import { listUnfinishedLots } from './sections/terms.ts'
import { findTurn, setTurn } from './turns.ts'

/** A lot that has to wait closes at most this long after the one before it, so the wait reaches few others. */
const spacingMs = 1_000

/** Call at the end of every entry, after the schedule and the closing groups have moved their lots. */
export function keepOrderAfterFailure(context: ApplyContext): void {
  const { auctions, sales } = context.state
  const { justExtended } = auctions
  if (justExtended.size === 0) return

  /** By sale: the most time that the failure gave one of its lots. */
  const delays = new Map<Sale, number>()
  const bidOn = new Set<Auction>()
  for (const event of context.events) {
    if (event.type !== 'auction_extended') continue
    const lot = auctions.inMemory(event.auctionId)
    const sale = lot && sales.ofLot(lot)
    if (lot === undefined || !sale?.terms.extendsAlone || !followsSchedule(lot)) continue

    const delayMs = event.closesAt - (justExtended.get(lot) ?? event.closesAt)
    if (event.reason === 'soft_close') bidOn.add(lot)
    if (event.reason === 'outage') delays.set(sale, Math.max(delayMs, delays.get(sale) ?? 0))
  }

  for (const [sale, delayMs] of delays) {
    const lots = listUnfinishedLots(context.state, sale)
      .filter((lot) => lot.status === 'open' && followsSchedule(lot) && !isPastClose(lot, context.atMs))
      .map((lot) => ({ lot, fromMs: justExtended.get(lot) ?? lot.closesAtMs }))
      // A bid or a member of staff may have changed the order in the same entry.
      .filter(({ fromMs, lot }) => !bidOn.has(lot) && lot.closesAtMs - fromMs <= delayMs)
      .sort((x, y) => x.fromMs - y.fromMs)
    restoreOrder(context, lots.slice(0, context.state.limits.movedLotsMax))
  }
  justExtended.clear()
}

/** `lots` is in order of `fromMs`, the close before the failure. Each section has an order of its own. */
function restoreOrder(
  context: ApplyContext,
  lots: readonly { readonly lot: Auction; readonly fromMs: number }[],
): void {
  const previous = new Map<string | undefined, { readonly fromMs: number; readonly toMs: number }>()
  for (const { fromMs, lot } of lots) {
    const before = previous.get(lot.terms.section)
    const earliestMs = before === undefined ? 0 : before.toMs + Math.min(fromMs - before.fromMs, spacingMs)
    if (earliestMs > lot.closesAtMs && earliestMs <= context.state.limits.closesAtMsMax) {
      const turnMs = findTurn(lot)
      extend(context, lot, earliestMs, 'outage')
      setTurn(context.state, lot, turnMs)
      alignGroup(context, lot, 'outage')
    }
    previous.set(lot.terms.section, { fromMs, toMs: lot.closesAtMs })
  }
}
