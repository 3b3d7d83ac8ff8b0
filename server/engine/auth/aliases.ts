/**
 * This server's copy of the aliases that merges leave behind, so that checking a token needs no read.
 *
 * A buyer's token for an alias counts as a token of the merged person that was issued at the merge.
 * Source: docs/reference/spec.md PERSON4.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { LinkScope } from './link-scope.ts'

interface Session {
  readonly subject: SubjectId
  readonly issuedAtMs: number
  readonly link?: LinkScope | undefined
}

export interface Alias {
  readonly fromId: SubjectId
  readonly intoId: SubjectId
  readonly atMs: number
}

export class Aliases {
  readonly #byId = new Map<SubjectId, Alias>()

  get size(): number {
    return this.#byId.size
  }

  add(alias: Alias): void {
    this.#byId.set(alias.fromId, alias)
  }

  clear(): void {
    this.#byId.clear()
  }

  resolve(id: SubjectId): SubjectId {
    const alias = this.#byId.get(id)
    return alias === undefined ? id : this.resolve(alias.intoId)
  }

  /** The session after the next merge of its subject, or `undefined` if the subject is no alias. */
  follow<Given extends Session>(session: Given): Given | undefined {
    const alias = this.#byId.get(session.subject)
    if (alias === undefined) return undefined
    const { issuedAtMs, link } = session
    return {
      ...session,
      subject: alias.intoId,
      issuedAtMs: Math.max(issuedAtMs, alias.atMs),
      ...(link && { link: { ...link, sinceMs: Math.max(link.sinceMs, alias.atMs) } }),
    }
  }
}
