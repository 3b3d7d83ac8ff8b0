/**
 * Decides which consignors a member of staff sees and manages.
 *
 * Operators and bookkeepers see all, and an independent seller sees their own. Invited staff share the auction house's register, but
 * see only the consignors whom they entered, and those in the sales for which somebody gave them the statements.
 * Source: docs/internals/spec.md PERMIT8.
 */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import {
  type BillingBookView,
  type Cluster,
  type Consignor,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { isStaff, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs, owns, subjectOf } from '../../engine/auth/caller.ts'
import { readConsignors } from '../directory/consignor-register.ts'

const limit = 500

export interface RegisterScope {
  /** The owner of the consignors that the caller enters. Absent for operators and invited staff. */
  readonly ownerId?: SubjectId
  /** False for staff whose jobs have nothing to do with consignors: a refused duplicate would tell them who consigns. */
  readonly mayAdd: boolean
  includes(consignor: Consignor): boolean
}

/** With `within`, the caller's other sales are not searched. */
export async function findScope(
  cluster: Cluster,
  caller: Identity,
  within?: BillingBookView,
): Promise<RegisterScope> {
  if (may(caller, 'statements.read')) return { mayAdd: true, includes: () => true }
  const subject = subjectOf(caller)
  if (!(await cluster.read(reads.invitedStaff, {})).some(({ id }) => actsAs(caller, id)))
    return { ownerId: subject, mayAdd: true, includes: ({ ownerId }) => actsAs(caller, ownerId) }

  // The caller's own sales do not count, because any seller can create one and name any consignor in it.
  const assigned = (within ? [within] : await readSales(cluster)).filter(
    (sale) => !actsAs(caller, sale.sellerId) && isStaff(caller, sale),
  )
  const managed = assigned.filter((sale) => may(caller, 'statements.read', sale))
  const added = await readPages((after?: SubjectId) =>
    cluster.read(reads.searchPeople, { query: '', addedBy: subject, limit, ...(after && { after }) }),
  )
  const known = new Set(added.flatMap(({ people }) => people.map(({ id }) => id)))
  for (const { id: bookId } of managed) {
    const pages = await readPages((after?: string) =>
      cluster.read(reads.namedConsignors, { bookId, ...(after && { after }) }),
    )
    for (const id of pages.flatMap(({ ids }) => ids)) known.add(id)
  }
  return {
    mayAdd: (assigned.length === 0 && may(caller, 'sales.create')) || managed.length > 0,
    includes: ({ id, ownerId }) => ownerId === subject || (ownerId === undefined && known.has(id)),
  }
}

/**
 * The consignors among `ids` whose name and commission this reader must not see in a book. Its seller can write any code on a lot,
 * and so sees only those whom they manage. Other staff were given the statements by somebody else.
 */
export async function findHiddenConsignors(
  cluster: Cluster,
  reader: Identity,
  book: BillingBookView,
  ids: readonly SubjectId[],
): Promise<ReadonlySet<SubjectId | undefined>> {
  const { isMarketplace, sellerId } = book
  if (ids.length === 0 || (!actsAs(reader, sellerId) && !isMarketplace)) return new Set()
  const [scope, consignors] = await Promise.all([
    findScope(cluster, reader, book),
    readConsignors(cluster, [...new Set(ids)]),
  ])
  const hidden = consignors.filter(
    (one) => !scope.includes(one) && !owns(reader, one.id) && ![one.id, one.ownerId].includes(sellerId),
  )
  return new Set(hidden.map(({ id }) => id))
}

export async function readSales(cluster: Cluster): Promise<SaleView[]> {
  const pages = await Promise.all(
    cluster.groups.map((groupId) =>
      readPages((after?: string) => cluster.read(reads.sales, { groupId, limit, ...(after && { after }) })),
    ),
  )
  return pages.flat().flatMap(({ sales }) => sales)
}
