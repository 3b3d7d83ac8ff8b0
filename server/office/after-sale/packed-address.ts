/**
 * Remembers for which address a lot was packed, and tells whether that address has changed.
 *
 * A version is a person's id and the count of their changes, so neither the books nor the services learn the text.
 * Every function rejects with `ClusterError`. Source: docs/internals/spec.md AFTER42.
 */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { nameAddressVersion } from '../../../protocol/values/contact.ts'
import {
  bookIdOfRecord,
  type Cluster,
  ClusterError,
  type PersonView,
  reads,
} from '../../../state-cluster/index.ts'

/** A pick-up names nobody, so it stays the same through a merge. */
function nameVersion(person: PersonView | undefined, changes = person?.addressChanges): string {
  const ownerId = person?.postalAddress === undefined ? '' : (person.mergedInto ?? person.id)
  return nameAddressVersion(ownerId, changes)
}

async function readOwners(cluster: Cluster, ids: readonly string[]): Promise<(PersonView | undefined)[]> {
  const people = await cluster.read(reads.people, {
    ids: [...new Set(ids)] as SubjectId[],
    withRetained: true,
  })
  const byId = new Map<string, PersonView>(people.map((person) => [person.id, person]))
  return ids.map((id) => byId.get(id))
}

export const readAddressVersions = async (cluster: Cluster, buyerIds: readonly string[]): Promise<string[]> =>
  (await readOwners(cluster, buyerIds)).map((person) => nameVersion(person))

/** The version of the address that may be on the parcel. `readyFor` is the version when the order became ready to pack. */
export async function findPackedVersion(
  cluster: Cluster,
  payerId: string,
  readyFor: string | undefined,
): Promise<string> {
  const [payer] = await readOwners(cluster, [payerId])
  if (readyFor === undefined) return nameVersion(payer)

  // A first address replaces none, and adds nothing to the count. So the count that the pick-up had is the count of that address.
  const wasPickUp = readyFor.startsWith('/')
  return wasPickUp ? nameVersion(payer, Number(readyFor.slice(1))) : readyFor
}

/** The present version, if it is not the one that was packed. `packedFor` is absent for a lot that was packed before `lasting_holds`. */
export async function findChangedAddress(
  cluster: Cluster,
  payerId: string,
  packedFor: string | undefined,
): Promise<string | undefined> {
  const packedId = packedFor?.slice(0, packedFor.lastIndexOf('/')) || payerId
  const [payer, packed] = await readOwners(cluster, [payerId, packedId])
  const version = nameVersion(payer)
  if (packedFor === undefined) return payer?.addressChanges === undefined ? undefined : version

  if (payer?.addressAliases?.includes(packedFor)) return undefined

  // After a link, the payer is a partner, who may live at the same address.
  const isSame = nameVersion(packed) === packedFor && packed?.postalAddress === payer?.postalAddress
  return isSame ? undefined : version
}

/** `by` is the member of staff who confirms a changed address. */
export async function recordPacking(
  cluster: Cluster,
  packing: { readonly purchaseId: string; readonly addressVersion: string; readonly by?: SubjectId },
): Promise<void> {
  const bookId = bookIdOfRecord(packing.purchaseId) as string
  const reply = await cluster.propose(cluster.groupOf(bookId as AuctionId), {
    type: 'record_packing',
    bookId,
    ...packing,
  })
  if (!reply.ok) throw new ClusterError('unavailable', `record_packing got the reply ${reply.code}`)
}
