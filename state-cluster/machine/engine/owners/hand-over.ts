/**
 * Moves the auctions and outbox entries of a stopped server to live servers.
 *
 * Each auction goes to the least loaded server, and each outbox entry to the owner of its auction. `reassign`
 * and `release_server` call this module, one batch at a time.
 *
 * In a failover, this follows the verdict of monitor/detector.ts. The new owners then run the timers in
 * server/engine/jobs/conductor.ts, and publish the outbox entries in publisher.ts beside it.
 *
 * Invariant: a moved auction has the next epoch, which its later events carry. Without a live server nothing moves and
 * nothing is lost.
 * Source: docs/internals/spec.md OWNER6–OWNER8, OUTAGE6, OUTAGE9, OUTBOX6.
 */

import { fail } from '../../core/assert.ts'
import type { ApplyContext, OutboxFacts } from '../../core/domain.ts'
import type { Auction, Owner } from '../auctions/auction.ts'
import type { Server } from '../auctions/servers.ts'
import type { Reassigned } from './commands.ts'
import { Batch, extendBy, extendForOutage, measureOutage, restoreLastMinutes } from './outage.ts'

/** Moves one batch. `gapMs` is the time since the last heartbeat, or `undefined` after a planned stop. */
export function handOver(context: ApplyContext, from: Server, gapMs: number | undefined): Reassigned {
  const { outbox, servers } = context.state
  if (from.standing === 'live') fail('a server that hands over is not live', { id: from.id })
  let auctions = 0
  let outboxEntries = 0
  if (servers.liveCount > 0) {
    auctions = moveAuctions(context, from, gapMs)
    outboxEntries = moveOutbox(context, from)
  }
  const isLeft = from.load > 0 || outbox.lengthOf(from.id) > 0
  return { ok: true, type: 'reassigned', auctions, outboxEntries, more: isLeft && servers.liveCount > 0 }
}

function moveAuctions(context: ApplyContext, from: Server, gapMs: number | undefined): number {
  const { changes, house, servers } = context.state
  const nearMs = context.atMs + house.settings.outageExtensionMinMs
  const batch = new Batch(context)
  /** The receivers that this command has already checked for an outage. */
  const receivers = new Set<Server>()
  let count = 0
  for (;;) {
    const auction = from.peek()
    if (auction === undefined) {
      from.outageGapMs = 0
      from.outageHorizonMs = 0
      changes.touch(from)
      return count
    }
    const to = servers.leastLoaded() ?? fail('a server is live', { id: from.id })
    if (!receivers.has(to)) {
      receivers.add(to)
      countSilenceFromNow(context, to, batch)
    }
    if (!batch.take(auction)) return count
    from.drop(auction)
    auction.owner = to
    auction.epoch++
    to.schedule(auction)
    changes.touch(auction)
    context.gain(to.id)
    // The previous owner may have had an outage whose extensions are not finished. That time counts too.
    const isAffected = gapMs !== undefined || from.outageGapMs > 0
    if (isAffected && auction.status === 'open' && auction.dueMs < nearMs)
      extendBy(context, auction, (gapMs ?? 0) + from.outageGapMs, 'failure')
    else restoreLastMinutes(context, auction, gapMs ?? 0)
    count++
  }
}

/** Settles the receiver's own outage first, so that it does not extend the incoming auctions (OUTAGE9). */
function countSilenceFromNow(context: ApplyContext, receiver: Server, batch: Batch): void {
  measureOutage(context, receiver)
  receiver.lastConductedMs = context.atMs
  context.state.changes.touch(receiver)
  extendForOutage(context, receiver, batch)
}

function moveOutbox(context: ApplyContext, from: Server): number {
  const { auctions, limits, outbox, servers } = context.state
  const receiver = servers.leastLoaded() ?? fail('a server is live', { id: from.id })
  const ownerOf = (outboxEntry: OutboxFacts): Owner | undefined => {
    const auction = outboxEntry.auctionId === undefined ? undefined : auctions.get(outboxEntry.auctionId)
    // Owners are compared by id, because an ended auction's owner may have been deleted and re-created.
    if (auction === undefined) return receiver
    return auction.owner.id === from.id
      ? lastOwner(auction, receiver)
      : ownerNow(servers.get(auction.owner.id), receiver)
  }
  const count = outbox.move(from.id, limits.moveOutboxMax, (outboxEntry) => {
    const to = ownerOf(outboxEntry)
    if (to !== undefined) context.gain(to.id)
    return to?.id
  })
  context.moved(count)
  return count
}

/** Picks the auction's owner if that server is live, and otherwise the receiver. */
function ownerNow(owner: Server | undefined, receiver: Server): Owner {
  return owner?.isLive ? owner : receiver
}

/** An ended auction never moves, so the receiver takes its entries. Others wait for their auction to move. */
function lastOwner(auction: Auction, receiver: Server): Server | undefined {
  return auction.hasEnded ? receiver : undefined
}
