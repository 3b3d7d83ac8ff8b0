/**
 * The commands of auction owners (servers) and of the monitor, with their stable codes.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/reference/spec.md ENTRY1, OWNER1 to OWNER10, MONITOR1 to MONITOR3.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  type VariantOf,
  variant,
} from '../../../../lib/wire/codec.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { accepted } from '../../core/domain.ts'

const enlisted = { serverId: id<ServerId>(), epoch: count }

/**
 * Registers a server at each start. It gets a new epoch, and commands with an older one are rejected.
 * Auctions are assigned to it until it is released or declared dead.
 */
export const enlistServer = variant('enlist_server', 48, {
  serverId: id<ServerId>(),
  /**
   * Set if the server delivers only to webhooks and all buyers are in this group. NEW_BID, OUTBID and
   * MATCHING_AUCTIONS can then be skipped for buyers who cannot receive them (wanted.ts).
   */
  webhooksOnly: added(mark),
})

/**
 * The owner's heartbeat ("pulse"). It opens, closes or extends the auctions that are due at the entry's
 * `atMs`.
 * At most `conductBatchMax` auctions per command; the reply says whether more are due.
 */
export const conduct = variant('conduct', 49, enlisted)

/** A planned stop: the server's auctions and outbox entries go to live servers, a batch at a time. */
export const releaseServer = variant('release_server', 50, enlisted)

/** The owner has published exactly these outbox entries of its own. */
export const acknowledgePositions = variant('acknowledge_positions', 51, {
  ...enlisted,
  /** Rising; at most 1,000. */
  positions: list(count),
})

/**
 * Acquires or renews the lease that makes a monitor the group's only active one. A renewal keeps the lease
 * token, and a takeover increments it.
 */
export const acquireMonitorLease = variant('acquire_monitor_lease', 52, {
  /** Identifies one run of one monitor process. */
  monitorId: id(),
  /** 100 to 60,000. */
  ttlMs: count,
})

/**
 * Sent by the active monitor for a dead server. Fences the server and moves a batch of its auctions and
 * outbox entries to live servers. `epoch` is the one the monitor saw, so a server that has registered again
 * is not affected.
 */
export const reassign = variant('reassign', 53, { monitorId: id(), token: count, ...enlisted })

export const serverEnlisted = accepted('server', 48, { epoch: count })

export const conducted = accepted('conducted', 49, {
  /** When the next auction of this server falls due; absent: none is scheduled or open. */
  nextDueMs: optional(count),
  /** More auctions are due, so the server should propose again immediately. */
  more: flag,
  /** The heartbeat's timestamp, so that the server needs no wall clock. */
  atMs: count,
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

export type EnlistServer = VariantOf<typeof enlistServer>
export type Conduct = VariantOf<typeof conduct>
export type ReleaseServer = VariantOf<typeof releaseServer>
export type AcknowledgePositions = VariantOf<typeof acknowledgePositions>
export type AcquireMonitorLease = VariantOf<typeof acquireMonitorLease>
export type Reassign = VariantOf<typeof reassign>
export type Conducted = VariantOf<typeof conducted>
export type Reassigned = VariantOf<typeof reassigned>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly enlist_server: EnlistServer
    readonly conduct: Conduct
    readonly release_server: ReleaseServer
    readonly acknowledge_positions: AcknowledgePositions
    readonly acquire_monitor_lease: AcquireMonitorLease
    readonly reassign: Reassign
  }
  interface ReplyTypes {
    readonly server: VariantOf<typeof serverEnlisted>
    readonly conducted: VariantOf<typeof conducted>
    readonly lease: VariantOf<typeof lease>
    readonly reassigned: Reassigned
  }
}
