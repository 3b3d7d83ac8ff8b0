/**
 * Decides which people a member of staff may see.
 *
 * An operator sees everybody. A seller or auctioneer sees the people they added, and those who joined one of their sales, in any Raft group. A paddle
 * that a seller gave to a bare id does not count (state-cluster/machine/engine/auctions/sales/joining.ts).
 */

import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'
import { findStanding, hasLeftHouse, isOutsider, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { readPeople } from './contacts.ts'

const idsPerRead = 1_000

interface StaffQuery {
  readonly staffId: SubjectId
  readonly isOutsider?: true
  readonly hasLeftEarlier?: true
}

/** How the reads of joined people name a caller who is no operator. */
export function describeStaff(caller: Identity): StaffQuery {
  const staffId = subjectOf(caller)
  const needsJobs = caller.standings?.known !== undefined && isOutsider(caller)
  if (!needsJobs) return { staffId }

  const hasLeftEarlier = hasLeftHouse(caller, { sellerId: staffId })
  return { staffId, isOutsider: true, ...(hasLeftEarlier && { hasLeftEarlier }) }
}

/** Whether the caller added this person. The guests whom a former operator added for the house stay with the house. */
export function isOwnEntry(caller: Identity, { addedBy, isSellersEntry }: PersonView): boolean {
  if (!actsAs(caller, addedBy)) return false

  const wasOperator = caller.standings?.known?.isOperator(subjectOf(caller)) ?? false
  return !wasOperator || isSellersEntry === true || findStanding(caller) === 'house'
}

/** The ids among `personIds` that the caller may see as staff. Rejects with `ClusterError`. */
export async function filterVisiblePeople(
  cluster: Cluster,
  caller: Identity,
  personIds: readonly SubjectId[],
): Promise<Set<SubjectId>> {
  if (may(caller, 'people.manage')) return new Set(personIds)
  const visible = new Set<SubjectId>()
  if (!may(caller, 'people.read')) return visible
  for (let from = 0; from < personIds.length; from += idsPerRead) {
    const query = { ...describeStaff(caller), bidderIds: personIds.slice(from, from + idsPerRead) }
    const found = await Promise.all(
      cluster.groups.map((groupId) => cluster.read(reads.joinedBidders, { groupId, ...query })),
    )
    for (const id of found.flat()) visible.add(id)
    const others = query.bidderIds.filter((id) => !visible.has(id))
    for (const person of await readPeople(cluster, others))
      if (isOwnEntry(caller, person)) visible.add(person.id)
  }
  return visible
}

/** Whether the caller may see this person as staff. It says nothing about whether the person exists. */
export async function maySeePerson(
  cluster: Cluster,
  caller: Identity,
  personId: SubjectId,
): Promise<boolean> {
  return (await filterVisiblePeople(cluster, caller, [personId])).has(personId)
}
