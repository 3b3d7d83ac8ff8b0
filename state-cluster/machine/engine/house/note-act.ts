/**
 * note_act: records an audit event for something done outside the log, such as issuing a token.
 *
 * Input: the event's fields. Replies: done. Events: act_done. The issue of a token also notes who has one of the house's roles.
 *
 * Source: docs/internals/spec.md STREAM3, AUTH22.
 */

import { added, mark, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { actFields, publishAct } from './acts.ts'
import { houseRole } from './house.ts'

/** The operators' ids that are remembered. They are stored in one row, and the oldest gives way. */
const operatorIdsMax = 1_000
/** The same for the holders of the house's other roles. */
const roleHoldersMax = 1_000

/** Records an audit event for something that was done outside the log. */
export const noteActCommand = declareCommand('note_act', 20, {
  ...actFields,
  /** With `issue_token`: the token of `object` has the role `operator`. */
  isForOperator: added(mark),
  /** With `issue_token`: the token of `object` has this role. */
  tokenRole: added(houseRole),
}).as({
  feature: ({ tokenRole }) => tokenRole && 'site_backends',
  run(context, { type: _, isForOperator, tokenRole, ...act }) {
    publishAct(context, act)
    if (act.act === 'issue_token' && context.state.group.has('independent_sellers')) {
      noteOperator(context.state, act.actor)
      if (isForOperator) noteOperator(context.state, act.object as SubjectId | undefined)
    }
    if (tokenRole !== undefined && act.object !== undefined)
      noteRoleHolder(context.state, act.object as SubjectId, tokenRole)
    return { ok: true, type: 'done' }
  },
})

function noteRoleHolder(
  { changes, house }: DomainState,
  subject: SubjectId,
  role: ValueOf<typeof houseRole>,
): void {
  const { roleHolders = [] } = house
  if (roleHolders.some(([one, held]) => one === subject && held === role)) return
  house.roleHolders = [...roleHolders, [subject, role] as const].slice(-roleHoldersMax)
  changes.touchQuietly(house)
  changes.keys.add(keys.access)
}

function noteOperator({ changes, house }: DomainState, subject: SubjectId | undefined): void {
  const { operatorIds = [] } = house
  if (subject === undefined || operatorIds.includes(subject)) return
  house.operatorIds = [...operatorIds, subject].slice(-operatorIdsMax)
  changes.touchQuietly(house)
  changes.keys.add(keys.access)
}
