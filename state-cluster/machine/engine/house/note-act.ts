/**
 * note_act: records an audit event for something done outside the log, such as issuing a token.
 *
 * Input: the event's fields. Replies: done. Events: act_done.
 *
 * Source: docs/internals/spec.md STREAM3.
 */

import { declareCommand } from '../../core/command.ts'
import type { CommandOf } from '../../core/domain.ts'
import { actFields, publishAct } from './acts.ts'

type NoteAct = CommandOf<'note_act'>

/** Records an audit event for something that was done outside the log. */
export const noteActCommand = declareCommand('note_act', 20, actFields).as({
  feature: featureOfAct,
  run(context, { type: _, ...act }) {
    publishAct(context, act)
    return { ok: true, type: 'done' }
  },
})

export function featureOfAct({ amounts, fields, home, person, role }: NoteAct): 'staff_jobs' | undefined {
  const hasDetails = (amounts ?? fields ?? home ?? person) !== undefined
  return hasDetails || role === 'auditor' || role === 'bookkeeper' ? 'staff_jobs' : undefined
}
