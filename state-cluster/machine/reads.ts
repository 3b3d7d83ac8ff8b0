/**
 * All reads of the cluster by name, and the one of a code.
 *
 * Leaves each read to its domain; those of the outbox and of streams are the trunk's.
 *
 * Invariant: a new read is an entry in the `reads` of its domain.
 * Source: docs/reference/spec.md LINK1; CONTRIBUTING.md.
 */

import {
  added,
  type Codec,
  count,
  id,
  list,
  message,
  optional,
  record,
  text,
  word,
} from '../../lib/wire/codec.ts'
import { type GroupId, idLengthMax, type ServerId, timelineOf } from '../../protocol/ids.ts'
import { accessReads } from './domains/access/reads.ts'
import { commitmentReads } from './domains/auctions/commitments/reads.ts'
import { rankReads } from './domains/auctions/ranks/reads.ts'
import { auctionReads } from './domains/auctions/reads.ts'
import { keptAfter, retentionReads } from './domains/auctions/retention/reads.ts'
import { saleReads } from './domains/auctions/sales/reads.ts'
import { buyerReads } from './domains/buyers/reads.ts'
import { exchangeReads } from './domains/exchange/reads.ts'
import { houseReads } from './domains/house/reads.ts'
import { ledgerReads } from './domains/ledger/reads.ts'
import { ownerReads } from './domains/owners/reads.ts'
import { placedEvent } from './events.ts'
import { exportPage } from './exports/scan.ts'
import { outboxEntry, outboxPage } from './outbox.ts'
import { type Read, readLimit, readOfGroup } from './read.ts'
import { streamCodes } from './tables.ts'

/** Events in one answer. */
const streamEventsMax = 10_000

/** Unpublished outbox entries of auctions (or registrations) that this server owns, in order of position. */
const outbox = readOfGroup({
  code: 0,
  args: record('outbox', {
    groupId: count as Codec<GroupId>,
    serverId: id<ServerId>(),
    after: count,
    limit: readLimit,
  }),
  answer: list(outboxEntry),
  scope: ({ groupId }) => ({ groupId }),
  run: ({ state }, { after, limit, serverId }) => outboxPage(state, serverId, after, limit),
})

/**
 * Events of one stream after a position, in order: fewer than `limit` where those are all up to `end`, the position of the
 * last event of the group. Without `after` there are none, and `end` says where a reader of later ones begins.
 * `removedUntilMs`: what was after `after` until then (epoch ms) is removed by age.
 * `undefined`: the group has no event `after`, so the position is of another timeline, or none.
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
      /** How often house time was shifted: later events may have earlier stamps. Absent from nodes of before. */
      shifts: added(count),
    }),
  ),
  scope: ({ groupId }) => ({ groupId }),
  run(source, { after, key, kind, limit }) {
    const { eventsMade: end, shifts } = source.state.group
    const timeline = timelineOf(source.state.house.timelineEpoch)
    if (after === undefined) return { events: [], end, timeline, shifts }
    if (after > end) return undefined
    const stream = { kind: streamCodes[kind], key }
    return { ...keptAfter(source, stream, after, Math.min(limit, streamEventsMax)), end, timeline, shifts }
  },
})

export const reads = {
  outbox,
  stream,
  ...houseReads,
  ...retentionReads,
  ...buyerReads,
  ...ownerReads,
  ...auctionReads,
  ...rankReads,
  ...commitmentReads,
  exportPage,
  ...saleReads,
  ...exchangeReads,
  ...ledgerReads,
  ...accessReads,
}

const byCode = new Map<number, Read<unknown, unknown>>(
  (Object.values(reads) as unknown as readonly Read<unknown, unknown>[]).map((read) => [read.code, read]),
)

if (byCode.size < Object.keys(reads).length) throw new Error('two reads have one code')

/** `undefined`: this build has no such read. */
export function readOfCode(code: number): Read<unknown, unknown> | undefined {
  return byCode.get(code)
}
