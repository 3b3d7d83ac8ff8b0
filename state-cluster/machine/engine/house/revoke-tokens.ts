/**
 * revoke_tokens: revokes the tokens that were issued up to a given time.
 *
 * Input: a subject (default: everybody) and a time (default: now). Replies: done · limit_exceeded (too many
 * subjects). Events: act_done. Servers read the revocations and enforce them.
 *
 * This command never moves a revocation time back, or past the entry's timestamp.
 *
 * Source: docs/reference/spec.md HOUSE7.
 */

import { count, id, optional } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct, sender } from './acts.ts'

/** Safe to repeat, except that a repeat may also revoke tokens issued in between. */
export const revokeTokensCommand = declareCommand('revoke_tokens', 18, {
  /** If absent, the tokens of all subjects are revoked. */
  subject: optional(id<SubjectId>()),
  /** Revokes tokens issued up to this time (epoch ms). Default and maximum: the entry's timestamp. */
  untilMs: optional(count),
  by: optional(sender),
}).as({
  mayRepeat: true,
  run(context, { by, subject, type: act, untilMs }) {
    const { changes, house, limits } = context.state
    const moment = Math.min(untilMs ?? context.atMs, context.atMs)
    if (subject === undefined) house.revokedAllMs = Math.max(house.revokedAllMs, moment)
    // Older revocations can be dropped, because no token lives longer than `tokenLifeMsMax`.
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
  },
})
