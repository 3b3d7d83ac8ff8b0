/**
 * Keeps staff without `purchases.assign` from making a bid cost more than its bidder agreed to, and a cataloguer from
 * changing what a result is worth.
 *
 * Invariant: the decision never depends on a hidden bid. Source: docs/internals/spec.md SELLER9, PERMIT14.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { reads, type StaffTerms } from '../../../state-cluster/engine.ts'
import type { Call } from '../http/route.ts'
import type { Fields } from './fields.ts'
import { findReserveEditFault } from './hidden-reserve.ts'
import { adviseOnTrust, isTrustedWith, may } from './policy.ts'

/** Only an open English lot shows all its bids. Any other may hold sealed or absentee ones. */
export const mayHoldBids = ({ hasBids, status, terms }: StaffTerms): boolean =>
  hasBids || status !== 'open' || terms.format !== 'english'

async function findRaiseFault(
  { cluster, identity }: Call,
  auctionId: AuctionId,
  { chargeClass, reserve }: Fields,
): Promise<string | undefined> {
  if ((chargeClass === undefined && reserve === undefined) || may(identity, 'purchases.assign'))
    return undefined
  const lot = await cluster.read(reads.staffTerms, { auctionId })
  if (lot === undefined) return undefined
  const listing = { sellerId: lot.sellerId, listedAs: lot.listedAs }
  if (isTrustedWith(identity, 'purchases.assign', listing)) return undefined
  const advice = adviseOnTrust(identity, 'purchases.assign', listing)

  // The price follows a lowered reserve as far as the leader's maximum, so steps would find that maximum.
  if (lot.hasBids && typeof reserve === 'number' && reserve !== lot.terms.reserve)
    return `after a bid, you can remove the reserve but not change it: ${advice}`

  const saleId = lotOfId(auctionId)?.saleId
  if (saleId === undefined || chargeClass === undefined || chargeClass === (lot.terms.chargeClass ?? null))
    return undefined
  const sale = await cluster.read(reads.sale, { saleId })
  return sale?.paddles === 0 || !mayHoldBids(lot)
    ? undefined
    : `this lot may have bids, so you cannot change its charge class: ${advice}`
}

/** An ended lot's consignor and value decide who is paid what, and a passed lot may have been sold by an offer. */
async function findCataloguerFault(
  { cluster, identity }: Call,
  auctionId: AuctionId,
  { chargeClass }: Fields,
): Promise<string | undefined> {
  const saleId = lotOfId(auctionId)?.saleId
  if (saleId === undefined || may(identity, 'purchases.correct')) return undefined
  const sale = await cluster.read(reads.sale, { saleId })
  if (sale === undefined || may(identity, 'purchases.correct', sale)) return undefined
  const lot = await cluster.read(reads.staffTerms, { auctionId })
  if (lot === undefined) return undefined

  if (lot.status === 'sold' || lot.status === 'passed')
    return 'this lot has a result, so a cataloguer cannot change it: ask a manager'
  const isClassChanged = chargeClass !== undefined && chargeClass !== (lot.terms.chargeClass ?? null)
  return isClassChanged && lot.hasBids
    ? 'this lot has bids, so a cataloguer cannot change its charge class: ask a manager'
    : undefined
}

/** Says why the caller may not edit a lot or an auction in this way, or returns `undefined`. */
export async function findEditFault(
  call: Call,
  auctionId: AuctionId,
  changes: Fields,
): Promise<string | undefined> {
  return (
    (await findCataloguerFault(call, auctionId, changes)) ??
    (await findReserveEditFault(call, auctionId, changes)) ??
    findRaiseFault(call, auctionId, changes)
  )
}
