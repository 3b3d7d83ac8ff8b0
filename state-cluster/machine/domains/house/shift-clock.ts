/**
 * shift_clock: makes house time another, and moves what is counted by it.
 *
 * Input: the new house time. Replies: done · terms_invalid (no date). Events: those of the domains, which move their own
 * times: an open auction keeps the time that it had left; then act_done.
 *
 * Invariant: no other command lets stamps fall.
 * Source: docs/reference/spec.md TIME8.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { isWithin, stampMsMax } from '../../limits.ts'
import { refuse } from '../../refuse.ts'
import { publishOperatorAct } from './acts.ts'
import type { ShiftClock } from './commands.ts'

export function shiftClock(context: ApplyContext, { by, toMs, type: act }: ShiftClock): Reply {
  if (!isWithin(toMs, 1, stampMsMax)) return refuse('terms_invalid')
  context.shiftTo(toMs)
  publishOperatorAct(context, { act }, by)
  return { ok: true, type: 'done' }
}
