/**
 * note_act: records an audit event for something done outside the log, such as issuing a token.
 *
 * Input: the event's fields. Replies: done. Events: act_done.
 *
 * Source: docs/reference/spec.md STREAM3.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { publishAct } from './acts.ts'
import type { NoteAct } from './commands.ts'

export function noteAct(context: ApplyContext, { type: _, ...act }: NoteAct): Reply {
  publishAct(context, act)
  return { ok: true, type: 'done' }
}

export function featureOfAct({ amounts, fields, home, person, role }: NoteAct): 'staff_jobs' | undefined {
  const hasDetails = (amounts ?? fields ?? home ?? person) !== undefined
  return hasDetails || role === 'auditor' || role === 'bookkeeper' ? 'staff_jobs' : undefined
}
