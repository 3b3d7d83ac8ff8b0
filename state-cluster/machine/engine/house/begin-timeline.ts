/**
 * begin_timeline: fences a restored or recovered cluster from the cluster that it was copied from.
 *
 * Input: the timeline id, and whether to publish an audit event. Replies: done. Events: act_done.
 *
 * All epochs and lease tokens jump beyond any value that the original cluster could have issued. Unfinished
 * auctions continue under the new epoch, and the monitor's lease is freed. Ended auctions stay unchanged;
 * views and positions report the timeline's first epoch for them.
 *
 * Two timelines that start from the same state share no epoch, except by a one-in-a-million chance. Repeating
 * the command has no effect.
 *
 * Source: docs/internals/spec.md TIMELINE1, TIMELINE2.
 */

import { added, id, mark } from '../../../../lib/wire/codec.ts'
import { epochsPerTimeline, timelineOf } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { hashPlain } from '../../core/plain.ts'
import { publishAct } from './acts.ts'

/** Keeps all epochs within the safe integers. */
const timelinesMax = 2 ** 29
/** A new timeline's number is picked from 1/256 of the remaining range, so thousands of restores fit. */
const partOfRest = 256

/**
 * Starts a new timeline after a restore or recovery. The leader proposes this command before any other.
 * Repeating it has no effect.
 */
export const beginTimelineCommand = declareCommand('begin_timeline', 19, {
  /** A random id, picked when the data folder was created. */
  timeline: id(),
  /** Set only for the first group, so that exactly one audit event is published. */
  isAct: added(mark),
}).as({
  run(context, { isAct, timeline, type: act }) {
    const { changes, house } = context.state
    if (house.timeline === timeline) return { ok: true, type: 'done' }
    const first = firstEpochOf(context, timeline)
    house.timeline = timeline
    house.timelineEpoch = first
    changes.touch(house)
    context.beginTimeline(first)
    if (isAct) publishAct(context, { act, object: timeline, role: 'house' })
    return { ok: true, type: 'done' }
  },
})

/** Picks an epoch above every existing epoch and token, by an offset derived from the timeline id. */
function firstEpochOf(context: ApplyContext, timeline: string): number {
  const highest = Math.max(context.highestEpoch(), context.state.house.timelineEpoch)
  const left = timelinesMax - 1 - timelineOf(highest)
  // Only thousands of restores in a row use up the range. Then only the copied epochs are fenced.
  if (left < 1) return highest + 1
  const drawn = hashPlain(0, timeline).a >>> 0
  const number = timelineOf(highest) + 1 + (drawn % Math.max(1, Math.floor(left / partOfRest)))
  return number * epochsPerTimeline
}
