/** Asks which lots follow a consignor to a new code or name. Source: docs/internals/spec.md CONSIGN12. */

import { sortBy } from 'es-toolkit'
import { readPages } from '../../../lib/runtime/read-pages.ts'
import { askedLotsMax } from '../../../protocol/limits.ts'
import type { ConsignedLotBody, ConsignorChange } from '../../../protocol/office/billing/consignors.ts'
import { nameKey } from '../../../protocol/office/same-guest.ts'
import { lotOfId, placeOfLot } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { may } from '../../engine/access/policy.ts'
import type { Call } from '../../engine/http/route.ts'

interface ChangePreview {
  /** The field for which the register would refuse the change. */
  readonly clash: 'code' | 'name' | undefined
  readonly lots: readonly ConsignedLotBody[]
}

/** Until the upgrade is finished in every group, each lot stays with its consignor. */
export async function canLotsLeave(cluster: Cluster): Promise<boolean> {
  const states = await Promise.all(
    cluster.groups.map((groupId) => isFeatureOn(cluster, 'counted_book', groupId)),
  )
  return states.every(Boolean)
}

/** Lists the lots that use a code or a name which `changed` gives up, in the real sales whose lots the caller may edit. */
export async function previewChange({ cluster, identity }: Call, changed: Consignor): Promise<ChangePreview> {
  const pagesOfGroups = await Promise.all(
    cluster.groups.map((groupId) =>
      readPages((after: number = 0) => cluster.read(reads.consignorChange, { groupId, changed, after })),
    ),
  )
  const pages = pagesOfGroups.flat()
  const byBook = Map.groupBy(
    pages.flatMap((page) => page.lots),
    ({ auctionId }) => lotOfId(auctionId)?.saleId ?? auctionId,
  )

  const lots: ConsignedLotBody[] = []
  for (const [bookId, found] of byBook) {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    if (book === undefined || isPractice(bookId) || !may(identity, 'lots.edit', book)) continue
    const described = found.map((one) => {
      const lot = lotOfId(one.auctionId)?.number
      return { ...one, ...(lot && { lot }), saleTitle: book.title }
    })
    lots.push(...sortBy(described, [({ lot }) => lot && placeOfLot(lot)]))
  }
  return { clash: pages[0]?.clash, lots: lots.slice(0, askedLotsMax) }
}

/** Adds the answer of staff to a changed consignor. */
export function leaveLots(
  changed: Consignor,
  lots: readonly ConsignedLotBody[],
  lotsFollow: NonNullable<ConsignorChange['lotsFollow']>,
): Consignor {
  const left = lots.filter(({ auctionId }) =>
    typeof lotsFollow === 'boolean' ? !lotsFollow : !lotsFollow.includes(auctionId),
  )
  if (left.length === 0) return changed

  // A former name would still find this consignor.
  const leftKeys = new Set(left.map(({ text }) => nameKey(text)))
  const names = changed.names.filter((name, at) => at === 0 || !leftKeys.has(nameKey(name)))
  return { ...changed, names, leftLotIds: left.map(({ auctionId }) => auctionId) }
}
