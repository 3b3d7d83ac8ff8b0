/**
 * The view of a group's servers and its monitor's lease.
 *
 * Source: docs/internals/spec.md OWNER1, MONITOR1.
 */

import { added, count, id, list, message, optional, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { serverStanding, service } from '../auctions/servers.ts'
import { longInterruption } from './recovery-row.ts'
import { listWaitingLots } from './waiting-lots.ts'
import { findWaitReason } from './waits.ts'

/** A server as an owner of auctions of one group. */
const ownerView = message('owner', {
  serverId: id<ServerId>(),
  epoch: count,
  standing: serverStanding,
  /** The timestamp of its last heartbeat (epoch ms). */
  lastConductedMs: count,
  /** Auctions that have not ended. */
  auctions: count,
  /** Outbox entries that it has not published yet. */
  outboxEntries: count,
})
export type OwnerView = ValueOf<typeof ownerView>

const wait = {
  sinceMs: count,
  /** Present once a bidder has come: the earliest time at which a lot can close while most of the others are missing. */
  limitMs: added(count),
}

/** Who owns a group's auctions, and who acts as its monitor. */
export const ownersViewCodec = message('owners', {
  /** The timestamp of the last applied entry. */
  atMs: count,
  /** In order of id. */
  servers: list(ownerView),
  /** Absent: no monitor has asked yet. */
  lease: optional(message('lease', { monitorId: id(), token: count, untilMs: count })),
  /** Present while the clients of a failed server are given time to reconnect (epoch ms). */
  reconnectingUntilMs: added(count),
  /** Present while a server is not serving its bidders, so that the recovery time has not started yet. */
  service: added(service),
  /** The latest one that has moved a close. */
  longInterruption: added(longInterruption),
  /** The sales that have waited for lost bidders for a whole recovery time, and when their waits began. */
  unreachableSales: added(list(message('unreachable sale', { saleId: id<SaleId>(), ...wait }))),
  /** The same for the first few auctions outside sales. */
  unreachableItems: added(list(message('unreachable item', { auctionId: id<AuctionId>(), ...wait }))),
  /** Recent losses of bidders, most of whom were still missing when the lot `auctionId` closed. */
  unseenCloses: added(list(message('unseen close', { auctionId: id<AuctionId>(), lostAtMs: count }))),
})
export type OwnersView = ValueOf<typeof ownersViewCodec>

/** All servers of the group and its monitor's lease. O(servers). */
export function ownersView(state: DomainState): OwnersView {
  const { group, lease, outbox, recovery, servers } = state
  const reason = findWaitReason(state)
  const { monitorId, token, untilMs } = lease
  const { reconnectingUntilMs } = recovery
  const { items: unreachableItems, sales: unreachableSales } = listWaitingLots(state)
  const closes = [
    ...(recovery.lostBidders ?? []).map(({ closedId, lostAtMs }) => ({ auctionId: closedId, lostAtMs })),
    ...recovery.listUnseenCloses(group.lastAtMs),
  ]
  const unseenCloses = closes.flatMap(({ auctionId, lostAtMs }) =>
    auctionId === undefined ? [] : { auctionId, lostAtMs },
  )
  return {
    atMs: group.lastAtMs,
    servers: servers.sorted().map((server) => ({
      serverId: server.id,
      epoch: server.epoch,
      standing: server.standing,
      lastConductedMs: server.silentSinceMs ?? server.lastConductedMs,
      auctions: server.load,
      outboxEntries: outbox.lengthOf(server.id),
    })),
    ...(token === 0 ? {} : { lease: { monitorId, token, untilMs } }),
    ...(group.lastAtMs < reconnectingUntilMs && { reconnectingUntilMs }),
    ...(reason && { service: reason }),
    ...(recovery.longInterruption && { longInterruption: recovery.longInterruption }),
    ...(unreachableSales.length > 0 && { unreachableSales }),
    ...(unreachableItems.length > 0 && { unreachableItems }),
    ...(unseenCloses.length > 0 && { unseenCloses }),
  }
}
