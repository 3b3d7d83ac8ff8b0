/**
 * This server's copy of the merges of people's records, so that checking a token needs no read.
 *
 * A buyer's token for a merged id counts as a token of the merged person that was issued at the merge.
 * Source: docs/internals/spec.md PERSON4.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Caller, subjectOf, toTokenSubject } from './caller.ts'
import type { LinkScope } from './link-scope.ts'

interface Session extends Caller {
  readonly issuedAtMs: number
  readonly link?: LinkScope | undefined
}

export interface Merge {
  readonly fromId: SubjectId
  readonly intoId: SubjectId
  readonly atMs: number
}

export class Merges {
  readonly #byId = new Map<SubjectId, Merge>()
  readonly #byTarget = new Map<SubjectId, Set<SubjectId>>()
  /** Called for each merge that this server learns of, also at start-up. */
  readonly listeners = new Set<(merge: Merge) => void>()

  get size(): number {
    return this.#byId.size
  }

  add(merge: Merge): void {
    this.#byId.set(merge.fromId, merge)
    this.#byTarget.getOrInsertComputed(merge.intoId, () => new Set()).add(merge.fromId)
    for (const listener of this.listeners) listener(merge)
  }

  clear(): void {
    this.#byId.clear()
    this.#byTarget.clear()
  }

  resolve(id: SubjectId): SubjectId {
    const merge = this.#byId.get(id)
    return merge === undefined ? id : this.resolve(merge.intoId)
  }

  /** All ids of a person, with the one that remains first. */
  listIds(id: SubjectId): SubjectId[] {
    const ids = [this.resolve(id)]
    for (const one of ids) ids.push(...(this.#byTarget.get(one) ?? []))
    return ids
  }

  /** Whether this id was merged away, or another record was merged into it at or after `sinceMs`. */
  hasJoined(id: SubjectId, sinceMs: number): boolean {
    if (this.#byId.has(id)) return true
    for (const fromId of this.#byTarget.get(id) ?? [])
      if ((this.#byId.get(fromId) as Merge).atMs >= sinceMs) return true
    return false
  }

  /** A token that has not followed the merge of its subject, such as a seller's, gains no other id. */
  createCaller(id: SubjectId): Caller {
    return { subject: toTokenSubject(id), listIds: () => (this.#byId.has(id) ? [id] : this.listIds(id)) }
  }

  /** The session after the next merge of its subject, or `undefined` if the subject was not merged away. */
  follow<Given extends Session>(session: Given): Given | undefined {
    const merge = this.#byId.get(subjectOf(session))
    if (merge === undefined) return undefined
    const { issuedAtMs, link } = session
    return {
      ...session,
      ...this.createCaller(merge.intoId),
      issuedAtMs: Math.max(issuedAtMs, merge.atMs),
      ...(link && { link: { ...link, sinceMs: Math.max(link.sinceMs, merge.atMs) } }),
    }
  }
}
