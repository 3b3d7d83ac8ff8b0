/** Finds recorded versions of lots and of conditions of sale, for receipts and for their public histories. */

import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { ConditionsBody, VersionsBody } from '../../../protocol/ledger/answers.ts'
import { readBinding } from '../../../protocol/ledger/promised.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type PlacedEvent, reads } from '../../../state-cluster/engine.ts'

type Reader = Pick<Cluster, 'read'>

/** A version can have tens of kilobytes. */
const versionsPerPage = 16

/** The versions that a bid is bound to; none for another event. Those from before the ledger may be missing. */
export async function findBoundVersions(
  reader: Reader,
  auctionId: AuctionId,
  bid: PlacedEvent,
): Promise<readonly PlacedEvent[]> {
  const binding = readBinding(bid.event)
  if (binding === undefined) return []
  const lot = await reader.read(reads.versions, {
    id: auctionId,
    isSale: false,
    after: binding.version - 1,
    span: 1,
  })
  const id = lotOfId(auctionId)?.saleId
  if (id === undefined) return lot
  const conditions = await reader.read(reads.versions, {
    id,
    isSale: true,
    after: binding.conditionsVersion - 1,
    span: 1,
  })
  return [...lot, ...conditions.filter(({ position }) => position < bid.position).slice(-1)]
}

function nextAfter(after: number, current: number): { readonly next?: number } {
  return after + versionsPerPage < current ? { next: after + versionsPerPage } : {}
}

/** Fields are copied by name, so the reserve stays out. `current` is the lot's version now. */
export async function readLotVersions(
  reader: Reader,
  id: AuctionId,
  after: number,
  current: number,
): Promise<VersionsBody> {
  const found = await reader.read(reads.versions, { id, isSale: false, after, span: versionsPerPage })
  const versions = found.flatMap(({ event }) => {
    if (event.type !== 'terms_recorded') return []
    const { atMs: at, buyNow, currency, item, openingBid, reason, title, version = 1 } = event
    return {
      version,
      at,
      title,
      currency,
      openingBid,
      item: item === undefined ? null : JSON.parse(item),
      ...(buyNow !== undefined && { buyNow }),
      ...pickMultiplier(event),
      ...(reason !== undefined && { reason }),
    }
  })
  return { versions, ...nextAfter(after, current) }
}

export async function readConditions(
  reader: Reader,
  sale: { readonly id: SaleId; readonly conditionsVersion?: number },
  after: number,
): Promise<ConditionsBody> {
  const found = await reader.read(reads.versions, { id: sale.id, isSale: true, after, span: versionsPerPage })
  const byVersion = new Map<number, ConditionsBody['versions'][number]>()
  for (const { event } of found) {
    if (event.type !== 'conditions_recorded') continue
    const { atMs: at, charges, conditions, reason, version } = event
    // A later sale with the id of a removed one overwrites its versions.
    if (version > (sale.conditionsVersion ?? 1)) continue
    byVersion.set(version, {
      version,
      at,
      charges,
      ...(conditions !== undefined && { conditions }),
      ...(reason !== undefined && { reason }),
    })
  }
  return { versions: [...byVersion.values()], ...nextAfter(after, sale.conditionsVersion ?? 1) }
}
