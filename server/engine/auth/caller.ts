/**
 * Decides whose a record is. A merge rewrites no stored id, so a caller's records can be under several.
 *
 * `Identity.subject` has a type of its own, and comparing it with a stored id does not compile. Ask one of these functions.
 * Source: docs/internals/spec.md PERSON8.
 */
import type { SubjectId, TokenSubject } from '../../../protocol/ids.ts'

/** The subject of the token in `operator.token`. */
export const operatorId = 'operator' as SubjectId

export interface Caller {
  readonly subject: TokenSubject
  /** Reads this server's merges as they are now. Absent in an identity that came from no token. */
  readonly listIds?: () => readonly SubjectId[]
}

/** The symbol is the server itself, and `undefined` an anonymous client. Neither owns anything. */
type Anybody = Caller | symbol | undefined

/** The id under which the caller acts, and under which anything new is stored. A sale resolves it to its party by itself. */
export function subjectOf(caller: Caller): SubjectId
export function subjectOf(caller: Anybody): SubjectId | undefined
export function subjectOf(caller: Anybody): string | undefined {
  return typeof caller === 'object' ? caller.subject : undefined
}

/** Every id under which the caller may have records, starting with `subjectOf`. */
export const listOwnIds = (caller: Caller): readonly SubjectId[] => caller.listIds?.() ?? [subjectOf(caller)]

/** Whether a bid, a purchase, an invoice or any other record under this id is the caller's. */
export const owns = (caller: Anybody, storedId: SubjectId | undefined): boolean =>
  typeof caller === 'object' && storedId !== undefined && listOwnIds(caller).includes(storedId)

/** Whether the caller acts under exactly this id. It is for staff's rights and for signing in, which a merge must not widen. */
export const actsAs = (caller: Anybody, id: SubjectId | undefined): boolean =>
  id !== undefined && subjectOf(caller) === id

/** For building an identity. */
export const toTokenSubject = (id: string): TokenSubject => id as TokenSubject
