/**
 * note_act: records an audit event for something done outside the log, such as issuing a token.
 *
 * Input: the event's fields. Replies: done. Events: act_done. The issue of a token also notes who is an operator.
 *
 * Source: docs/internals/spec.md STREAM3, AUTH22.
 */

import { added, mark } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { actFields, publishAct } from './acts.ts'

/** The operators' ids that are remembered. They are stored in one row, and the oldest gives way. */
const operatorIdsMax = 1_000

/** Records an audit event for something that was done outside the log. */
export const noteActCommand = declareCommand('note_act', 20, {
  ...actFields,
  /** With `issue_token`: the token of `object` has the role `operator`. */
  isForOperator: added(mark),
}).as({
  run(context, { type: _, isForOperator, ...act }) {
    publishAct(context, act)
    if (act.act === 'issue_token' && context.state.group.has('independent_sellers')) {
      noteOperator(context.state, act.actor)
      if (isForOperator) noteOperator(context.state, act.object as SubjectId | undefined)
    }
    return { ok: true, type: 'done' }
  },
})

function noteOperator({ changes, house }: DomainState, subject: SubjectId | undefined): void {
  const { operatorIds = [] } = house
  if (subject === undefined || operatorIds.includes(subject)) return
  house.operatorIds = [...operatorIds, subject].slice(-operatorIdsMax)
  changes.touchQuietly(house)
  changes.keys.add(keys.access)
}
