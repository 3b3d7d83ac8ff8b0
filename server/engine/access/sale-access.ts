/** Reads a sale and its lots as one caller may see them. A draft does not exist for anybody but its staff. */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, reads, type SaleView, termsOfSection } from '../../../state-cluster/engine.ts'
import { actsForHouse, type Identity } from '../auth/auth.ts'
import { actsAs } from '../auth/caller.ts'
import { wireView } from '../frames/frames.ts'
import { isStaff, may } from './policy.ts'

interface Caller {
  readonly cluster: Pick<Cluster, 'read'>
  readonly identity: Identity | undefined
}

/**
 * Whether a member of the sale's staff sees reserves at the desk and in the auctioneer's book. Auctioneers do
 * only in a live sale or section, which they cannot call without them.
 */
export function maySeeDeskReserves(identity: Identity, sale: SaleView, section: string | undefined): boolean {
  return may(
    identity,
    termsOfSection(sale.terms, section).mode === 'live' ? 'desk.read' : 'reserves.read',
    sale,
  )
}

export const maySeeSale = (identity: Identity | undefined, sale: SaleView): boolean =>
  sale.stage !== 'draft' || isStaff(identity, sale)

export async function findSale({ cluster, identity }: Caller, saleId: SaleId): Promise<SaleView | undefined> {
  const sale = await cluster.read(reads.sale, { saleId })
  return sale && maySeeSale(identity, sale) ? sale : undefined
}

/** The preview of a draft lot, if the caller is its sale's staff. Call it once a read has found no auction. */
export async function findPreview(
  { cluster, identity }: Caller,
  auctionId: AuctionId,
): Promise<AuctionView | undefined> {
  const saleId = identity && lotOfId(auctionId)?.saleId
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  if (!sale || sale.stage === undefined || !isStaff(identity, sale)) return undefined
  const view = await cluster.read(reads.preview, { auctionId })
  return view && { ...wireView(view), draft: true }
}

/** The view of an auction or draft that a command of the caller has just changed. Somebody may have deleted it since. */
export async function readChanged(caller: Caller, auctionId: AuctionId): Promise<AuctionView | undefined> {
  const read = async (): Promise<AuctionView | undefined> => {
    const view = await caller.cluster.read(reads.auction, { auctionId })
    return view && wireView(view)
  }
  // The lot may be published between the first two reads.
  return (await read()) ?? (await findPreview(caller, auctionId)) ?? read()
}

/** The `staffRole` of a command that adds a lot. It is absent for the sale's own seller and for outsiders. */
export function pickStaffRole(
  identity: Identity,
  sale: SaleView,
): { readonly staffRole?: 'operator' | 'seller' } {
  if (actsAs(identity, sale.sellerId) || !isStaff(identity, sale)) return {}
  return { staffRole: actsForHouse(identity) ? 'operator' : 'seller' }
}
