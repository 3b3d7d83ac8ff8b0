/**
 * The registry of all reads, by name and by code.
 *
 * The outbox and stream reads are defined here. Add any other read to the reads.ts of its domain.
 *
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
import { type Read, readLimit, readOfGroup } from './core/read.ts'
import { commitmentReads } from './engine/auctions/commitments/reads.ts'
import { rankReads } from './engine/auctions/ranks/reads.ts'
import { auctionReads } from './engine/auctions/reads.ts'
import { keptAfter, retentionReads } from './engine/auctions/retention/reads.ts'
import { batchReads } from './engine/auctions/sales/batch-reads.ts'
import { draftReads } from './engine/auctions/sales/drafts/reads.ts'
import { liveReads } from './engine/auctions/sales/live/reads.ts'
import { saleReads } from './engine/auctions/sales/reads.ts'
import { buyerReads } from './engine/buyers/reads.ts'
import { exchangeReads } from './engine/exchange/reads.ts'
import { houseReads } from './engine/house/reads.ts'
import { incidentReads } from './engine/incidents/reads.ts'
import { ledgerReads } from './engine/ledger/reads.ts'
import { versionReads } from './engine/ledger/version-reads.ts'
import { ownerReads } from './engine/owners/reads.ts'
import { placedEvent } from './events.ts'
import { exportPage } from './exports/scan.ts'
import { accessReads } from './office/access/reads.ts'
import { bookEvents } from './office/billing/book-events.ts'
import { cardReads } from './office/billing/cards/reads.ts'
import { consignorReads } from './office/billing/consignors/reads.ts'
import { customerReads } from './office/billing/customers/reads.ts'
import { givingReads } from './office/billing/giving/reads.ts'
import { guestReads } from './office/billing/guests/reads.ts'
import { invoiceReads } from './office/billing/invoices/reads.ts'
import { letterReads } from './office/billing/letters/reads.ts'
import { billingReads } from './office/billing/reads.ts'
import { resaleReads } from './office/billing/resale/reads.ts'
import { copyReads } from './office/copies/reads.ts'
import { intentReads } from './office/intents/reads.ts'
import { outboxEntry, outboxPage } from './outbox.ts'
import { streamCodes } from './tables.ts'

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
  }),
  answer: list(outboxEntry),
  scope: ({ groupId }) => ({ groupId }),
  run: ({ state }, { after, limit, serverId }) => outboxPage(state, serverId, after, limit),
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
  ...draftReads,
  ...batchReads,
  ...liveReads,
  ...exchangeReads,
  ...ledgerReads,
  ...versionReads,
  ...accessReads,
  ...consignorReads,
  ...billingReads,
  bookEvents,
  ...resaleReads,
  ...invoiceReads,
  ...cardReads,
  ...givingReads,
  ...copyReads,
  ...letterReads,
  ...guestReads,
  ...incidentReads,
  ...intentReads,
  ...customerReads,
}

const byCode = new Map<number, Read<unknown, unknown>>(
  (Object.values(reads) as unknown as readonly Read<unknown, unknown>[]).map((read) => [read.code, read]),
)

if (byCode.size < Object.keys(reads).length) throw new Error('two reads have one code')

/** `undefined`: this build has no such read. */
export function readOfCode(code: number): Read<unknown, unknown> | undefined {
  return byCode.get(code)
}
