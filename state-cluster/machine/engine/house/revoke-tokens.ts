/**
 * revoke_tokens: revokes the tokens that were issued up to a given time.
 *
 * Input: a subject (default: everybody), a time (default: now) and a kind. Replies: done · limit_exceeded (too many
 * subjects). Events: act_done. Servers read the revocations and enforce them. Revoking one subject also pauses
 * that buyer's webhooks, because a stolen token may have added them. Revoking a backend without a time does the
 * same to the webhooks that were saved with its users' tokens.
 *
 * This command never moves a revocation time back, or past the entry's timestamp.
 *
 * Source: docs/internals/spec.md HOUSE7.
 */

import { added, count, id, mark, optional, type ValueOf } from '../../../../lib/wire/codec.ts'
import { invitedPrefix, type SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct, sender } from './acts.ts'
import { signOutKind } from './house.ts'

/** Safe to repeat, except that a repeat may also revoke tokens issued in between. */
export const revokeTokensCommand = declareCommand('revoke_tokens', 18, {
  /** If absent, the tokens of all subjects are revoked. */
  subject: optional(id<SubjectId>()),
  /** Revokes tokens issued up to this time (epoch ms). Default and maximum: the entry's timestamp. */
  untilMs: optional(count),
  by: optional(sender),
  /** Absent for a revocation. The other kinds leave the sessions that the subject handed out. */
  kind: added(signOutKind),
  /** The request came with a backend's token, or with a token that a backend issued. */
  isFromBackend: added(mark),
}).as({
  mayRepeat: true,
  feature: ({ isFromBackend }) => isFromBackend && 'site_backends',
  run(context, { by, isFromBackend, kind = 'revocation', subject, type, untilMs }) {
    const { buyers, changes, group, house } = context.state
    const subjectsMax = findSubjectsMax(context.state, subject, isFromBackend === true)
    const isDone =
      kind === 'revocation'
        ? revoke(context, subject, subjectsMax, untilMs)
        : countOtherSignOuts(context, subject) < subjectsMax
    if (!isDone) return refuse('limit_exceeded')
    if (untilMs === undefined && group.has('own_records')) noteSignOut(context, kind, subject)
    changes.touchQuietly(house)
    changes.keys.add(keys.revocations)
    if (untilMs === undefined && group.has('right_phone'))
      for (const id of subject === undefined ? buyers.sorted().map((one) => one.id) : [subject])
        buyers.endPush(id)
    if (kind === 'revocation' && subject !== undefined && group.has('paused_webhooks')) {
      // A page cannot resume a push subscription, so that is removed instead.
      buyers.endPush(subject)
      buyers.pauseWebhooks(subject)
      // A time marks a rotation, which must not cost the site's users their notifications. No backend revokes a backend.
      if (untilMs === undefined && !isFromBackend) buyers.endWebhooksOfBackend(subject)
    }
    const act = kind === 'revocation' ? type : 'end_sessions'
    publishOperatorAct(context, subject === undefined ? { act } : { act, object: subject }, by)
    return { ok: true, type: 'done' }
  },
})

/** Whether a request came with a revoked token, through a server that had not yet seen the revocation. */
export function isLateAfterRevocation(
  { group, house }: DomainState,
  subject: SubjectId,
  tokenIssuedAtMs: number | undefined,
): boolean {
  if (tokenIssuedAtMs === undefined || !group.has('paused_webhooks')) return false
  return house.revoked.some(([one, untilMs]) => one === subject && tokenIssuedAtMs <= untilMs)
}

/**
 * The length at which the list of revocations, or that of sign-outs, refuses this subject.
 *
 * An id that is known to be the house's always fits, because only operators create such ids. A backend can fill only half of
 * a list, so an operator can still revoke staff whose ids look like a user's.
 */
function findSubjectsMax(
  { group, house, limits }: DomainState,
  subject: SubjectId | undefined,
  isFromBackend: boolean,
): number {
  if (isFromBackend || subject === undefined || !group.has('site_backends')) return limits.revokedSubjectsMax

  const isHouseId =
    subject.startsWith(invitedPrefix) ||
    house.operatorIds?.includes(subject) ||
    house.earlierSellers?.operatorIds.includes(subject) ||
    house.roleHolders?.some(([one]) => one === subject)
  return isHouseId ? Number.POSITIVE_INFINITY : 2 * limits.revokedSubjectsMax
}

/** Returns false if there is no room for another subject. */
function revoke(
  { atMs, state }: ApplyContext,
  subject: SubjectId | undefined,
  subjectsMax: number,
  untilMs = atMs,
): boolean {
  const { house, limits } = state
  const moment = Math.min(untilMs, atMs)
  if (subject === undefined) house.revokedAllMs = Math.max(house.revokedAllMs, moment)
  // Older revocations can be dropped, because no token lives longer than `tokenLifeMsMax`.
  const horizonMs = Math.max(house.revokedAllMs, atMs - limits.tokenLifeMsMax)
  const revoked = new Map(house.revoked.filter(([, ms]) => ms > horizonMs))
  if (subject !== undefined && moment > horizonMs) {
    if (!revoked.has(subject) && revoked.size >= subjectsMax) return false
    revoked.set(subject, Math.max(revoked.get(subject) ?? 0, moment))
  }
  house.revoked = [...revoked].sort(([a], [b]) => (a < b ? -1 : 1))
  return true
}

const listSignOuts = ({ atMs, state: { house, limits } }: ApplyContext) =>
  house.signOuts?.filter((one) => one.atMs > atMs - limits.tokenLifeMsMax) ?? []

const countOtherSignOuts = (context: ApplyContext, subject: SubjectId | undefined): number =>
  listSignOuts(context).filter((one) => one.kind !== 'revocation' && one.subject !== subject).length

function noteSignOut(
  context: ApplyContext,
  kind: ValueOf<typeof signOutKind>,
  subject: SubjectId | undefined,
): void {
  const { atMs, state } = context
  const serial = Math.max(atMs, (state.house.signOuts?.at(-1)?.serial ?? 0) + 1)
  const kept = subject === undefined ? [] : listSignOuts(context)
  state.house.signOuts = [
    ...kept.filter((one) => one.subject !== subject || one.kind !== kind),
    { ...(subject !== undefined && { subject }), kind, atMs, serial },
  ]
}
