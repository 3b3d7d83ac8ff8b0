/**
 * revoke_tokens: from now on, tokens that were issued until a moment count no more.
 *
 * Input: a subject, or none for everybody, and the moment, or none for now. Replies: done · limit_exceeded (too many
 * subjects). Events: act_done. Leaves the refusal of tokens to the servers, which read the house's facts.
 *
 * Invariant: a moment never goes back, and none lies after the stamp.
 * Source: docs/reference/spec.md HOUSE7.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { refuse } from '../../refuse.ts'
import { publishOperatorAct } from './acts.ts'
import type { RevokeTokens } from './commands.ts'

export function revokeTokens(
  context: ApplyContext,
  { by, subject, type: act, untilMs }: RevokeTokens,
): Reply {
  const { changes, house, limits } = context.state
  const moment = Math.min(untilMs ?? context.atMs, context.atMs)
  if (subject === undefined) house.revokedAllMs = Math.max(house.revokedAllMs, moment)
  // No token lives longer than `tokenLifeMsMax`: what was issued before has expired by itself.
  const horizonMs = Math.max(house.revokedAllMs, context.atMs - limits.tokenLifeMsMax)
  const revoked = new Map(house.revoked.filter(([, ms]) => ms > horizonMs))
  if (subject !== undefined && moment > horizonMs) {
    const isNew = !revoked.has(subject)
    if (isNew && revoked.size >= limits.revokedSubjectsMax) return refuse('limit_exceeded')
    revoked.set(subject, Math.max(revoked.get(subject) ?? 0, moment))
  }
  house.revoked = [...revoked].sort(([a], [b]) => (a < b ? -1 : 1))
  changes.touch(house)
  publishOperatorAct(context, subject === undefined ? { act } : { act, object: subject }, by)
  return { ok: true, type: 'done' }
}
