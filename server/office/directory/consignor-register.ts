/**
 * Reads and writes the register of consignors, whose original is in the first Raft group.
 *
 * A change is copied to the other groups before it is acknowledged. If a server stops in between, the next change or the
 * next read of a statement completes the copy.
 */

import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type Consignor, type Reply, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { propose } from '../../engine/http/call-parts.ts'
import type { ResolvedPerson } from './resolved-person.ts'

const consignorsPerRead = 500

/** Erased consignors are included; they have no names. Rejects with `ClusterError`. */
export async function readRegister(
  cluster: Cluster,
  groupId: GroupId = firstGroup(cluster),
): Promise<Consignor[]> {
  const all: Consignor[] = []
  for (;;) {
    const after = all.at(-1)?.id
    const { consignors } = await cluster.read(reads.consignorPage, {
      groupId,
      limit: consignorsPerRead,
      ...(after && { after }),
    })
    all.push(...consignors)
    if (consignors.length < consignorsPerRead) return all
  }
}

export const readConsignors = (
  cluster: Pick<Cluster, 'read'>,
  ids: readonly SubjectId[],
): Promise<readonly Consignor[]> => cluster.read(reads.consignors, { ids })

/** Brings a group's copy up to date. It costs two small reads if nothing is missing. */
export async function copyRegister(cluster: Cluster, groupId: GroupId): Promise<void> {
  if (groupId === firstGroup(cluster)) return
  const [original, copy] = await Promise.all(
    [firstGroup(cluster), groupId].map((one) =>
      cluster.read(reads.consignorPage, { groupId: one, limit: 0 }),
    ),
  )
  if (original?.revision === copy?.revision) return
  const versions = new Map((await readRegister(cluster, groupId)).map(({ id, version }) => [id, version]))
  for (const consignor of await readRegister(cluster))
    if (consignor.version > (versions.get(consignor.id) ?? 0))
      await cluster.propose(groupId, { type: 'set_consignor', consignor, isCopy: true })
}

export async function copyRegisterToAll(cluster: Cluster): Promise<void> {
  await Promise.all(cluster.groups.map((groupId) => copyRegister(cluster, groupId)))
}

/** `state_changed` unless `consignor.version` is the next one. */
export async function saveConsignor(cluster: Cluster, consignor: Consignor): Promise<Reply> {
  const [first, ...others] = cluster.groups
  const reply = await propose(cluster, first as GroupId, { type: 'set_consignor', consignor })
  if (!reply.ok) return reply
  await Promise.all(
    others.map((groupId) => cluster.propose(groupId, { type: 'set_consignor', consignor, isCopy: true })),
  )
  await copyRegisterToAll(cluster)
  return reply
}

/** Removes the names and the code of a person who is being erased. Their statements keep their amounts. */
export async function forgetConsignor(cluster: Cluster, person: ResolvedPerson): Promise<void> {
  for (const id of person.ids) await forgetEntry(cluster, id)
}

async function forgetEntry(cluster: Cluster, personId: SubjectId): Promise<void> {
  for (;;) {
    const [known] = await readConsignors(cluster, [personId])
    if (known === undefined) return
    if (known.names.length === 0) return copyRegisterToAll(cluster)
    const { code: _, leftLotIds: __, ...rest } = known
    const reply = await saveConsignor(cluster, { ...rest, names: [], version: known.version + 1 })
    if (reply.ok || reply.code !== 'state_changed') return
  }
}

const { compare } = new Intl.Collator('en', { numeric: true })

export const compareNames = (one: { readonly name: string }, other: { readonly name: string }): number =>
  compare(one.name, other.name)
