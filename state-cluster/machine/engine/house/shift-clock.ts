/**
 * shift_clock: sets cluster time and adjusts all deadlines. No other command can move timestamps backwards.
 *
 * Input: the new cluster time. Replies: done · terms_invalid (not a valid date). Events: those of each
 * domain's adjustment (an open auction keeps its remaining time), then act_done.
 *
 * Source: docs/reference/spec.md TIME8.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { isWithin, stampMsMax } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct } from './acts.ts'
import type { ShiftClock } from './commands.ts'

export function shiftClock(context: ApplyContext, { by, toMs, type: act }: ShiftClock): Reply {
  if (!isWithin(toMs, 1, stampMsMax)) return refuse('terms_invalid')
  context.shiftTo(toMs)
  publishOperatorAct(context, { act }, by)
  return { ok: true, type: 'done' }
}
