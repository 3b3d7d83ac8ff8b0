/**
 * The commands of owners and of the monitor, with their stable codes.
 *
 * Leaves the rules to the files of the commands, which index.ts lists.
 *
 * Invariant: a released code keeps its meaning for ever, and a new field is `added` at the end.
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
import { accepted } from '../../domain.ts'

const enlisted = { serverId: id<ServerId>(), epoch: count }

/**
 * A server starts, for the first time or again. It gets a new epoch, and commands with an older one are refused. It is
 * live: auctions are assigned to it until it is released or found dead.
 */
export const enlistServer = variant('enlist_server', 48, {
  serverId: id<ServerId>(),
  /**
   * What it publishes reaches webhooks alone, and all buyers are in this group: a buyer without a webhook needs no
   * NEW_BID, OUTBID or MATCHING_AUCTIONS. Absent: a queue takes all of them, or buyers live in another group.
   */
  webhooksOnly: added(mark),
})

/**
 * The owner's pulse: its auctions that are due at the entry's `atMs` are opened, closed or extended.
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
 * Asks to be the group's one acting monitor from the entry's stamp on. The holder renews the lease under the same token;
 * a monitor that takes it over gets the next one.
 */
export const acquireMonitorLease = variant('acquire_monitor_lease', 52, {
  /** Names one start of one monitor process. */
  monitorId: id(),
  /** 100 to 60,000. */
  ttlMs: count,
})

/**
 * The acting monitor found a server dead: it is fenced, and a batch of its auctions and outbox entries goes to live ones.
 * `epoch` is the server's as the monitor knew it: a server that enlisted since is not touched.
 */
export const reassign = variant('reassign', 53, { monitorId: id(), token: count, ...enlisted })

export const serverEnlisted = accepted('server', 48, { epoch: count })

export const conducted = accepted('conducted', 49, {
  /** When the next auction of this server falls due; absent: none is scheduled or open. */
  nextDueMs: optional(count),
  /** More auctions are due: propose again at once. */
  more: flag,
  /** The pulse's stamp, so that a conductor needs no wall clock. */
  atMs: count,
})

/** The acting monitor until `untilMs` (epoch ms, by stamps); it may be another one than asked. */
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
  /** There is more to hand over, and a live server to take it: propose again at once. */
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

declare module '../../domain.ts' {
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
