/**
 * begin_timeline: a restored or recovered house becomes another than the one that was copied.
 *
 * Input: the timeline, and whether it is an act. Replies: done. Events: act_done. Every epoch and every token of a lease
 * is raised beyond all that the other house can have given out. What was open or scheduled goes on under the new epochs,
 * and the lease is free. An ended auction stays as it is: views and positions show the timeline's first epoch for it.
 *
 * Invariant: two timelines that begin from one state share no epoch, but for one chance in a million; a timeline that
 * has begun is not begun again.
 * Source: docs/reference/spec.md TIMELINE1, TIMELINE2.
 */
import { epochsPerTimeline, timelineOf } from '../../../../protocol/ids.ts'
import type { ApplyContext, Reply } from '../../domain.ts'
import { hashPlain } from '../../plain.ts'
import { publishAct } from './acts.ts'
import type { BeginTimeline } from './commands.ts'

/** Their epochs are safe integers. */
const timelinesMax = 2 ** 29
/** A timeline's number is drawn from so large a part of those that are left, so that they last for thousands. */
const partOfRest = 256

export function beginTimeline(context: ApplyContext, { isAct, timeline, type: act }: BeginTimeline): Reply {
  const { changes, house } = context.state
  if (house.timeline === timeline) return { ok: true, type: 'done' }
  const first = firstEpochOf(context, timeline)
  house.timeline = timeline
  house.timelineEpoch = first
  changes.touch(house)
  context.beginTimeline(first)
  if (isAct) publishAct(context, { act, object: timeline, role: 'house' })
  return { ok: true, type: 'done' }
}

/** Above every epoch and token of this state, by a distance that the timeline decides. */
function firstEpochOf(context: ApplyContext, timeline: string): number {
  const highest = Math.max(context.highestEpoch(), context.state.house.timelineEpoch)
  const left = timelinesMax - 1 - timelineOf(highest)
  // Only thousands of restores in a row come here: what was there is fenced, and no more.
  if (left < 1) return highest + 1
  const drawn = hashPlain(0, timeline).a >>> 0
  const number = timelineOf(highest) + 1 + (drawn % Math.max(1, Math.floor(left / partOfRest)))
  return number * epochsPerTimeline
}
