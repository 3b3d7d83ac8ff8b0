/**
 * note_act: keeps an act that was done outside the log.
 *
 * Such as an issued token. Input: the facts of the act. Replies: done. Events: act_done.
 *
 * Invariant: it changes nothing but the stream of the house.
 * Source: docs/reference/spec.md STREAM3.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { publishAct } from './acts.ts'
import type { NoteAct } from './commands.ts'

export function noteAct(context: ApplyContext, { type: _, ...act }: NoteAct): Reply {
  publishAct(context, act)
  return { ok: true, type: 'done' }
}
