/**
 * Keeps the lots of a closing group at one close: the latest that any of them has.
 *
 * A late bid aligns its group immediately (lifecycle.ts). Every other change is found in the events at the end of its log entry, so a
 * command that moves a close needs no code for groups.
 *
 * Events: auction_extended, with the reason of the extension that caused it, or else `operator`.
 * Invariant: aligning moves no turn (turns.ts), and so no lot outside the group.
 * Source: docs/internals/spec.md TURN3 to TURN5.
 */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { closingGroupLotsMax } from '../../../../../protocol/limits.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import type { AuctionTerms } from '../commands.ts'
import type { AuctionExtended } from '../events.ts'
import { alignGroup } from '../lifecycle.ts'
import type { Sale } from './sales.ts'

const groupIsFull: Rejected = { ok: false, code: 'limit_exceeded', field: 'closingGroup' }

/** Call at the end of an entry. */
export function alignChangedGroups(context: ApplyContext): void {
  const { auctions } = context.state
  if (auctions.byClosingGroup.isEmpty) return

  for (const event of [...context.events]) {
    if (!('closesAt' in event) && event.type !== 'auction_edited') continue
    const lot = auctions.inMemory(event.auctionId)
    if (lot !== undefined)
      followChange(context, lot, event.type === 'auction_extended' ? event.reason : 'operator')
  }
}

/** Aligns the group of a lot that is new or has changed, unless its sale is still moving lots. */
export function followChange(context: ApplyContext, lot: Auction, reason: AuctionExtended['reason']): void {
  const sale = lot.terms.closingGroup === undefined ? undefined : context.state.sales.ofLot(lot)
  if (sale !== undefined && !isMovingLots(sale)) alignGroup(context, lot, reason)
}

/** Call after each step of work on a whole sale. It aligns all groups after the last step. */
export function alignSaleGroups(context: ApplyContext, sale: Sale): void {
  if (isMovingLots(sale)) return
  for (const [first] of context.state.auctions.byClosingGroup.listGroups(sale.id))
    alignGroup(context, first as Auction, 'operator')
}

/** Halfway through such work, a lot would follow its group first, and then be moved a second time. */
const isMovingLots = (sale: Sale): boolean =>
  sale.stage !== undefined || sale.isBusy || sale.arrangement?.work !== undefined

/** Rejects a published lot that would join a full group. */
export function refuseFullGroup(
  { auctions }: DomainState,
  id: AuctionId,
  { closingGroup }: AuctionTerms,
): Rejected | undefined {
  if (closingGroup === undefined) return undefined
  const lots = auctions.byClosingGroup.listUnder(id, closingGroup)
  const isJoining = !lots.some((lot) => lot.id === id)
  return isJoining && lots.length >= closingGroupLotsMax ? groupIsFull : undefined
}

/** Rejects the publication of these lots if too many of them share a group. */
export function refuseLargeGroups(lots: readonly AuctionTerms[]): Rejected | undefined {
  const sizes = new Map<string, number>()
  for (const { closingGroup } of lots)
    if (closingGroup !== undefined) sizes.set(closingGroup, (sizes.get(closingGroup) ?? 0) + 1)
  return [...sizes.values()].some((size) => size > closingGroupLotsMax) ? groupIsFull : undefined
}
