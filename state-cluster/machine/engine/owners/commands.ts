/**
 * The replies to the commands of auction owners (servers) and of the monitor.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/internals/spec.md ENTRY1, OWNER1 to OWNER10, MONITOR1 to MONITOR3.
 */

import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  optional,
  record,
  type ValueOf,
  type VariantOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId } from '../../../../protocol/ids.ts'
import { accepted, type Command } from '../../core/domain.ts'
import { hashPlain } from '../../core/plain.ts'

export const enlisted = { serverId: id<ServerId>(), epoch: count }

export const isFromServer = (command: Command): boolean =>
  command.type === 'conduct' || command.type === 'enlist_server' || 'auctionId' in command

/** The most bidders whose move to another server is followed. A larger room is judged by this many. */
export const movingBiddersMax = 10_000

/** Stands for a bidder in a heartbeat, where a room's ids would be too long. */
export const hashBidder = (subject: string): number => hashPlain(0, subject).a >>> 0

export const movingBidders = list(count, movingBiddersMax)

/** The bidders of a server that is stopping, and the time that they have to arrive at another. */
export const sentAway = record('sent away', { bidders: movingBidders, withinMs: integer(0, 3_600_000) })
export type SentAway = ValueOf<typeof sentAway>

/** The fewest bidders, on all servers together, whose loss counts as a failure. */
export const lostBiddersMin = 20
/**
 * A larger loss is judged by this many bidders. If a third of the room is back, half of such a sample is five standard
 * deviations away. Each of them adds five bytes to every heartbeat.
 */
export const followedBiddersMax = 200
/** Reports that are at most this far apart describe one loss. */
export const sameLossMs = 5_000

/**
 * Returns the smallest `followedBiddersMax` different hashes, in rising order. The result does not depend on who came first,
 * and the sample of several servers' samples is the sample of all their bidders.
 */
export function sampleHashes(hashes: Iterable<number>): number[] {
  const sample: number[] = []
  for (const hash of hashes) {
    if (hash > (sample[followedBiddersMax - 1] ?? Number.POSITIVE_INFINITY)) continue
    const place = sample.findLastIndex((kept) => kept < hash) + 1
    if (sample[place] === hash) continue

    sample.splice(place, 0, hash)
    if (sample.length > followedBiddersMax) sample.pop()
  }
  return sample
}

/** A loss of bidders that makes the deployment unreachable. */
export const loss = record('loss', {
  /** The first loss, from which the ten minutes count. */
  sinceMs: count,
  /** The latest loss. Only a bidder who comes later ends the wait. */
  lostAtMs: count,
})
export type Loss = ValueOf<typeof loss>

export const serverEnlisted = accepted('server', 48, { epoch: count })

export const conducted = accepted('conducted', 49, {
  /** When the next auction of this server falls due, or one that waits for this server; absent: there is none. */
  nextDueMs: optional(count),
  /** More auctions are due, so the server should propose again immediately. */
  more: flag,
  /** The heartbeat's timestamp, so that the server needs no wall clock. */
  atMs: count,
  /** Every owner's lots wait for this server before they close, and its heartbeats may say whether it has clients. */
  isAwaited: added(mark),
  /** Its heartbeats may also say whether it is serving, and which bidders have moved. */
  takesReports: added(mark),
  /** When the present recovery began. Only bidders from before then can lengthen it. */
  troubleAtMs: added(count),
  /** When a server sent away bidders who have not all arrived elsewhere. */
  departureAtMs: added(count),
  /** Lots wait for a bidder, so heartbeats should say when one last reached the server. */
  awaitsVisitor: added(mark),
  /** The sales that have waited for lost bidders for a whole recovery time. Absent if there are none. */
  unreachableSales: added(list(id<SaleId>())),
  /** Heartbeats may have the fields of the feature `unreachable`. */
  takesBidders: added(mark),
  /** The first few auctions outside sales that have waited as long. */
  unreachableItems: added(list(id<AuctionId>())),
  /** The deployment is unreachable, which heartbeats should tell the other groups. */
  loss: added(loss),
  /** Heartbeats should say which of these bidders are connected to the server, and have answered since `lostAtMs`. */
  missing: added(record('missing bidders', { lostAtMs: count, bidders: list(count) })),
  /** Heartbeats may name `followedBiddersMax` connected bidders, and not only `lostBiddersMin`. Needs the feature `fair_samples`. */
  takesSample: added(mark),
})

/** The lease's holder until `untilMs` (cluster time), which may not be the monitor that asked. */
export const lease = accepted('lease', 50, {
  monitorId: id(),
  /** Rises with each new holder; commands of an acting monitor contain it. */
  token: count,
  untilMs: count,
})

/** How much moved to other servers. */
export const reassigned = accepted('reassigned', 51, {
  auctions: count,
  outboxEntries: count,
  /** There is more to move and a live server to take it, so the sender should propose again immediately. */
  more: flag,
})

export type Conducted = VariantOf<typeof conducted>
export type Reassigned = VariantOf<typeof reassigned>

declare module '../../core/domain.ts' {
  interface ReplyTypes {
    readonly server: VariantOf<typeof serverEnlisted>
    readonly conducted: VariantOf<typeof conducted>
    readonly lease: VariantOf<typeof lease>
    readonly reassigned: Reassigned
  }
}
