/**
 * Explains a rejected edit. The state machine checks the sender first, so these texts reach only the auction's staff.
 */

import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import {
  bySchedule,
  type Cluster,
  limits,
  lotFault,
  patchTerms,
  type Rejected,
  reads,
  type TermsPatch,
  termsFault,
  unknownSectionFault,
} from '../../../state-cluster/engine.ts'
import { beingPublished, closingGroupFull, privateFull } from './draft-causes.ts'

interface Edit {
  readonly auctionId: AuctionId
  readonly patch: TermsPatch
  readonly version?: number
  readonly lot?: string
}
type Reader = Pick<Cluster, 'read'>

async function whyInvalid({ auctionId, patch }: Edit, cluster: Reader, { field }: Rejected): Promise<string> {
  const current =
    field === undefined ? undefined : (await cluster.read(reads.staffTerms, { auctionId }))?.terms
  if (current === undefined) return 'this request was refused earlier: retry with a new Idempotency-Key'
  const terms = patchTerms(current, patch)
  const saleId = lotOfId(auctionId)?.saleId
  const isLot = saleId !== undefined
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  const fault =
    unknownSectionFault(sale?.terms, terms.section) ??
    termsFault(terms) ??
    (isLot ? lotFault(terms, current) : undefined)
  if (fault !== undefined) return fault
  if (field === 'multiplier') return 'multiplier is only for a lot of a sale'
  if (field === 'chargeClass') return "chargeClass must be one of the charge classes of the lot's sale"
  if (terms.durationMs === bySchedule)
    return "durationMs is required, unless the lot's sale has a closesAt that is after the lot's opening"
  if (field === 'durationMs')
    return 'durationMs is too short: it counts from the opening, and the auction would already be over, or end before its price reaches the floor'
  return isLot ? `${field} does not fit the other terms` : `${field} applies only to a lot of a sale`
}

export const editCauses = {
  terms_invalid: whyInvalid,
  not_the_seller: (_edit: Edit, _cluster: Reader, { field }: Rejected): string | undefined =>
    field === 'book'
      ? 'this edit would delete any written bids on the lot, so a cataloguer cannot make it: ask a manager'
      : undefined,
  would_void:
    'this edit deletes any written bids on the lot: to confirm that, repeat it with voidWrittenBids: true',
  auction_exists: ({ lot }: Edit): string =>
    `the sale already has a lot ${lot}: renumber or delete that one first`,
  async state_changed({ auctionId, version }: Edit, cluster: Reader, { field }: Rejected): Promise<string> {
    if (field === 'draft') return beingPublished
    const view = await cluster.read(reads.staffTerms, { auctionId })
    return `you edited version ${version}, but the current version is ${view?.version ?? 1}: load it again and repeat your changes`
  },
  auction_closed:
    'an auction that has ended cannot be edited, because its description is the record of what was offered',
  terms_locked: (_edit: Edit, _cluster: Reader, { field }: Rejected): string =>
    field === 'section'
      ? 'section: after a bid, a lot can move only to a section of the same mode in which it closes no earlier'
      : field === 'lot'
        ? 'lot cannot be changed: only the lots of a draft sale can be renumbered'
        : field === 'reserve'
          ? 'reserve cannot be added or raised after a bid: it can only be lowered (raised, in a reverse auction) or removed'
          : `${field} cannot be changed after a bid: only the title, item and tags can be corrected, and the reserve lowered`,
  reason_required: 'reason is required after a bid: bidders see it beside the correction',
  limit_exceeded(_edit: Edit, _cluster: Reader, { field }: Rejected): string {
    if (field === 'private') return privateFull
    if (field === 'closingGroup') return closingGroupFull
    if (field === 'reserve')
      return `reserve has been lowered ${limits.reserveCutsMax} times since bidding began: now it can only be removed, or set to the current price or less`
    return field === 'tags'
      ? `tags cannot be added, because ${limits.distinctTagsMax} different tags are in use`
      : 'durationMs would close the auction after the latest supported date'
  },
}
