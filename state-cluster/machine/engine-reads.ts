/**
 * The reads that need no office: the outbox, streams, and those of the engine's domains.
 *
 * Source: docs/internals/spec.md LINK1.
 */

import {
  added,
  type Codec,
  count,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  word,
} from '../../lib/wire/codec.ts'
import { type GroupId, idLengthMax, type ServerId, timelineOf } from '../../protocol/ids.ts'
import { placedEvent } from './core/events.ts'
import { keys } from './core/keys.ts'
import { readLimit, readOfGroup } from './core/read.ts'
import { streamCodes } from './core/streams.ts'
import { keptAfter, keptUpTo } from './engine/auctions/retention/reads.ts'
import { engineReads } from './engine/index.ts'
import { linkOutboxPage, outboxEntry, outboxPage } from './outbox.ts'
import type { State } from './state.ts'
import { listStreamKeys } from './touched-keys.ts'

/** The most events in one response. */
const streamEventsMax = 10_000

/** Unpublished outbox entries of auctions (or registrations) that this server owns, in order of position. */
const outbox = readOfGroup({
  code: 0,
  args: record('outbox', {
    groupId: count as Codec<GroupId>,
    serverId: id<ServerId>(),
    after: count,
    limit: readLimit,
    /** Asks for the entries of all servers. Only members do, whose state nodes all know the field. */
    ofAll: added(mark),
  }),
  answer: list(outboxEntry),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.moment],
  run({ state }, { after, limit, ofAll, serverId }) {
    const { outbox } = state as State
    return linkOutboxPage(outbox, outboxPage({ outbox }, ofAll ? undefined : serverId, after, limit))
  },
})

/**
 * Reads a stream's events after a position, in order. Fewer than `limit` events mean that the reader has
 * reached `end`, the position of the group's last event. Without `after`, only `end` is returned, as a
 * starting point.
 * `removedUntilMs` (epoch ms) is set if retention has removed events after `after`.
 * The result is `undefined` if `after` is beyond `end`, so it is invalid or from another timeline.
 */
const stream = readOfGroup({
  code: 1,
  args: record('stream', {
    groupId: count as Codec<GroupId>,
    kind: word(streamCodes),
    key: text(idLengthMax),
    after: optional(count),
    limit: readLimit,
  }),
  answer: optional(
    message('events of a stream', {
      events: list(placedEvent),
      end: count,
      timeline: count,
      removedUntilMs: optional(count),
      /** Counts clock shifts, after which timestamps may be earlier. Absent in responses from older nodes. */
      shifts: added(count),
    }),
  ),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ key, kind }) => [...listStreamKeys(kind, key), keys.moment],
  run(source, { after, key, kind, limit }) {
    const { eventsMade: end, shifts } = source.state.group
    const timeline = timelineOf(source.state.house.timelineEpoch)
    if (after === undefined) return { events: [], end, timeline, shifts }
    if (after > end) return undefined
    const stream = { kind: streamCodes[kind], key }
    return { end, timeline, shifts, ...keptAfter(source, stream, after, Math.min(limit, streamEventsMax)) }
  },
})

/** When and where the last `limit` events of an account happened, in order. */
const accountTail = readOfGroup({
  code: 2,
  args: record('tail of an account', {
    groupId: count as Codec<GroupId>,
    key: text(idLengthMax),
    limit: integer(1, streamEventsMax),
  }),
  answer: message('tail of an account', {
    events: list(record('place of an event', { position: count, atMs: count })),
    timeline: count,
    shifts: count,
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ key }) => [keys.bidsOf(key)],
  run: ({ state: { group, house, past, retention } }, { key, limit }) => ({
    events: past
      .lastEvents('account', key, limit)
      .filter(({ position }) => position > retention.removed.position)
      .map(({ event, position }) => ({ position, atMs: event.atMs })),
    timeline: timelineOf(house.timelineEpoch),
    shifts: group.shifts,
  }),
})

/** The last `limit` events of a stream whose position is at most `upTo`, in order. */
const streamTail = readOfGroup({
  code: 3,
  args: record('tail of a stream', {
    groupId: count as Codec<GroupId>,
    kind: word(streamCodes),
    key: text(idLengthMax),
    upTo: count,
    limit: integer(1, streamEventsMax),
  }),
  answer: list(placedEvent),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ key, kind }) => [...listStreamKeys(kind, key), keys.moment],
  run: (source, { key, kind, limit, upTo }) => keptUpTo(source, { kind, key }, upTo, limit),
})

export const reads = { accountTail, outbox, stream, streamTail, ...engineReads }
