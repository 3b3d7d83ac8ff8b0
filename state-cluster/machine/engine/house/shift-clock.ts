/**
 * shift_clock: sets cluster time and adjusts all deadlines. No other command can move timestamps backwards.
 *
 * Input: the new cluster time. Replies: done · terms_invalid (not a valid date). Events: those of each
 * domain's adjustment (an open auction keeps its remaining time), then act_done.
 *
 * Source: docs/internals/spec.md TIME8.
 */

import { number, optional } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { isWithin, stampMsMax } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct, sender } from './acts.ts'
import type { ShiftClock } from './commands.ts'

export const shiftClockCommand = declareCommand('shift_clock', 17, {
  /** The new cluster time (epoch ms). It is absolute, so that repeating the command does not shift twice. */
  toMs: number,
  by: optional(sender),
}).as({
  run: shiftClock,
})

function shiftClock(context: ApplyContext, { by, toMs, type: act }: ShiftClock): Reply {
  if (!isWithin(toMs, 1, stampMsMax)) return refuse('terms_invalid')
  context.shiftTo(toMs)
  publishOperatorAct(context, { act }, by)
  return { ok: true, type: 'done' }
}
