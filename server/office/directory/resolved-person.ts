/**
 * Resolves an id to its person. A merge rewrites no stored id, so a person's records can be under several.
 *
 * Linked people stay different people. The state machine resolves them to a `BillingParty`, within one sale.
 * Source: docs/internals/spec.md PERSON4.
 */
import { chunk } from 'es-toolkit'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { type Caller, listOwnIds } from '../../engine/auth/caller.ts'

const idsPerRead = 1_000

/** Lookups of a person's records take this type, so they cannot forget a merge. Only this file creates it. */
class ResolvedPerson {
  readonly #ids: readonly SubjectId[]

  constructor(ids: readonly SubjectId[]) {
    this.#ids = ids
  }

  /** The id that remains, under which anything new is stored. */
  get id(): SubjectId {
    return this.#ids[0] as SubjectId
  }

  /** `id`, and then `mergedIds`. */
  get ids(): readonly SubjectId[] {
    return this.#ids
  }

  get mergedIds(): readonly SubjectId[] {
    return this.#ids.slice(1)
  }

  has(id: SubjectId | undefined): boolean {
    return id !== undefined && this.#ids.includes(id)
  }
}

export type { ResolvedPerson }

/** Maps each of these ids, and every id that was merged with one, to its person. Rejects with `ClusterError`. */
export async function resolvePeople(
  cluster: Pick<Cluster, 'read'>,
  ids: readonly SubjectId[],
): Promise<ReadonlyMap<SubjectId, ResolvedPerson>> {
  const people = new Map(ids.map((id) => [id, new ResolvedPerson([id])]))
  for (const personIds of chunk([...people.keys()].filter(isId), idsPerRead))
    for (const merged of await cluster.read(reads.mergedCustomers, { personIds })) {
      const person = new ResolvedPerson(merged)
      for (const id of merged) people.set(id, person)
    }
  return people
}

/** An unknown id is a person without records. Rejects with `ClusterError`. */
export async function resolvePerson(cluster: Pick<Cluster, 'read'>, id: SubjectId): Promise<ResolvedPerson> {
  return (await resolvePeople(cluster, [id])).get(id) as ResolvedPerson
}

/** Resolves a token's subject without a read, from the merges that the token was checked against. They can be a second old. */
export const resolveCaller = (caller: Caller): ResolvedPerson => new ResolvedPerson(listOwnIds(caller))
