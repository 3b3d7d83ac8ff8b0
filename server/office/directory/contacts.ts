/**
 * Looks up names and contact details for responses to staff.
 *
 * Sales know people only by id, and people live in the first Raft group, so the server joins the two with one read per page.
 * The details of an erased person appear only where that person has an unpaid purchase.
 */

import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type PaddleView, type PersonView, reads } from '../../../state-cluster/index.ts'
import { seesAllPayers } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { type DebtSources, findDebts, owesIn } from './debts.ts'
import { resolvePeople, resolvePerson } from './resolved-person.ts'

export type Contact = Partial<Pick<PersonView, 'name' | 'email' | 'phone'>>
export type Details = Contact & Pick<PersonView, 'postalAddress'>

/** Leaves out the postal address, which only bills need. */
export function pickContact({ email, name, phone }: Contact = {}): Contact {
  return {
    ...(name !== undefined && { name }),
    ...(email !== undefined && { email }),
    ...(phone !== undefined && { phone }),
  }
}

export function pickDetails(person: Details = {}): Details {
  const { postalAddress } = person
  return { ...pickContact(person), ...(postalAddress !== undefined && { postalAddress }) }
}

/** Unknown and erased people are left out. `withRetained` adds those whose erasure is not finished. */
export async function readPeople(
  cluster: Cluster,
  ids: readonly SubjectId[],
  withRetained = false,
): Promise<readonly PersonView[]> {
  if (ids.length === 0) return []
  return await cluster.read(reads.people, { ids: [...new Set(ids)], withRetained })
}

/** Names the other accounts that see a bidder's maxima. Records that were merged into the bidder's own do not count. */
export async function readPartnerNames(
  cluster: Cluster,
  { bidderId, partnerIds }: PaddleView,
): Promise<string[]> {
  if (partnerIds === undefined) return []
  const resolved = await resolvePeople(cluster, partnerIds)
  const ids = [...new Set(resolved.values())].filter((one) => !one.has(bidderId)).map(({ id }) => id)
  const people = await readPeople(cluster, ids)
  return ids.map((id) => people.find((one) => one.id === id)?.name || id)
}

/** Finds the paddle holders who have erased their details. Holders in `named` are skipped, because their names can be shown. */
export async function findErasedHolders(
  cluster: Cluster,
  paddles: readonly Pick<PaddleView, 'bidderId' | 'disclosure'>[],
  named: ReadonlyMap<SubjectId, unknown>,
): Promise<ReadonlySet<SubjectId>> {
  const unnamed = paddles.filter(
    ({ bidderId, disclosure = 'id' }) => disclosure !== 'id' && !named.has(bidderId),
  )
  return await findErased(
    cluster,
    unnamed.map(({ bidderId }) => bidderId),
  )
}

/** Finds the people who have been erased. It makes one read for each, so leave out those who have a name. */
export async function findErased(
  cluster: Cluster,
  ids: readonly SubjectId[],
): Promise<ReadonlySet<SubjectId>> {
  const found = [...new Set(ids)].map(async (buyerId) =>
    (await cluster.read(reads.isErased, { groupId: firstGroup(cluster), buyerId })) ? [buyerId] : [],
  )
  return new Set((await Promise.all(found)).flat())
}

/** What a member of a sale's staff may see of the holders of these paddles. The caller has checked that they lead the sale. */
export async function readPaddleHolders(
  sources: DebtSources,
  staff: Identity,
  saleId: SaleId,
  paddles: readonly Pick<PaddleView, 'bidderId' | 'disclosure'>[],
): Promise<Map<SubjectId, Details>> {
  const seesAll = seesAllPayers(staff)
  const shown = new Map(
    paddles
      .map(({ bidderId, disclosure = 'id' }) => [bidderId, seesAll ? 'contact' : disclosure] as const)
      .filter(([, disclosure]) => disclosure !== 'id'),
  )
  const holders = new Map<SubjectId, Details>()
  for (const person of await readPeople(sources.cluster, [...shown.keys()], true)) {
    const { id, isRetained, name } = person
    if (isRetained && !owesIn(await findDebts(sources, await resolvePerson(sources.cluster, id)), saleId))
      continue
    holders.set(id, shown.get(id) === 'contact' ? pickDetails(person) : { name })
  }
  return holders
}
