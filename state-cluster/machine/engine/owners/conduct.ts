/**
 * conduct: an owner's heartbeat, which opens and closes its auctions that are due.
 *
 * Input: server, its epoch, and how its clients fare. Replies: conducted · stale_epoch. Events: auction_extended (outage),
 * auction_opened, auction_sold or auction_passed, private won and lost. Outbox entries: those of the closes.
 * One heartbeat handles one batch of auctions, and the reply says whether more are due. A Dutch auction is
 * due at every price step. A heartbeat also takes one step of a sale that is being published, and one of a sale's task.
 *
 * Invariant: after an outage, nothing is opened or closed until every affected auction has been extended,
 * even if that takes several heartbeats.
 * Source: docs/internals/spec.md CLOSE1, OPEN2, OPEN3, OUTAGE1–OUTAGE5, OUTAGE8, OWNER3, FAIR2, FAIR10, FAIR19 to FAIR25.
 */

import { added, count, mark } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { close, open } from '../auctions/lifecycle.ts'
import { lastPriceAtMs, moveClockOn } from '../auctions/price-clock.ts'
import { continuePublishing } from '../auctions/sales/drafts/publish-sale.ts'
import { placeAbsenteeBids } from '../auctions/sales/opening-bids.ts'
import { closeAfterRestart, makeRoom } from '../auctions/sales/schedule.ts'
import { continueTasks } from '../auctions/sales/whole-sale/run-task.ts'
import { type Server, service } from '../auctions/servers.ts'
import { pauseForSale } from '../incidents/suspensions.ts'
import { type Conducted, enlisted, loss, movingBidders, sentAway } from './commands.ts'
import { followRoomWaits } from './earlier-room-waits.ts'
import { addLostBidders, findMissing, followLostBidders, noteClose } from './lost-bidders.ts'
import { Batch, extendForOutage, measureOutage, setPulseTimeout } from './outage.ts'
import { findConfirmedTime, findNextConfirmation, noteHeartbeat } from './silence.ts'
import { awaitsBidder, listOpenWaits } from './unreachable.ts'
import { listWaitingLots } from './waiting-lots.ts'
import { findWaitReason, followReport } from './waits.ts'

type Conduct = CommandOf<'conduct'>

/**
 * The owner's heartbeat ("pulse"). It opens, closes or extends the auctions that are due at the entry's
 * `atMs`.
 * At most `conductBatchMax` auctions per command; the reply says whether more are due.
 */
export const conductCommand = declareCommand('conduct', 49, {
  ...enlisted,
  /** Clients would have to reconnect if this server failed. */
  hasClients: added(mark),
  service: added(service),
  sentAway: added(sentAway),
  /** The bidders who have come to this server since `departureAtMs` of the last reply. */
  arrived: added(movingBidders),
  /** When a bidder last reached this server (cluster time), if the last reply had `awaitsVisitor`. */
  visitedAtMs: added(count),
  /** A sample of the bidders who are connected to this server, or were when it began to stop. */
  bidders: added(movingBidders),
  /** The server has stalled since its last heartbeat, so it may have missed the loss of a room. */
  hasStalled: added(mark),
  /** The `loss` of another group's reply. */
  lossElsewhere: added(loss),
  /** The `missing` bidders of the last reply who are connected to this server. */
  returned: added(movingBidders),
}).as({
  mayRepeat: true,
  run: conduct,
})

export function conduct(context: ApplyContext, command: Conduct): Reply {
  const { changes, office, recovery, servers } = context.state
  const server = servers.get(command.serverId)
  if (server === undefined || server.epoch !== command.epoch) return refuse('stale_epoch')

  const gapMs = context.atMs - (server.contact?.heardMs ?? server.lastConductedMs)
  measureOutage(context, server)
  server.lastConductedMs = context.atMs
  if (command.hasStalled && server.contact !== undefined) {
    const { bidders: hashes = [], heardMs: seenMs } = server.contact
    addLostBidders(context.state, { hashes, seenMs, lostAtMs: context.atMs })
  }
  const reasonBefore = findWaitReason(context.state)
  noteHeartbeat(context, server, command, gapMs)
  changes.touch(server)
  followReport(context, command, reasonBefore)

  const tasks = continueTasks(context)
  // A lot must not close while it waits for the step that extends or pauses it.
  const isMovingLots = tasks.some(({ action }) => action !== 'close' && action !== 'reprice')
  const batch = new Batch(context)
  extendForOutage(context, server, batch)
  followRoomWaits(context, command.visitedAtMs, batch)
  const isExtendingForBidders = !followLostBidders(context, command, batch)

  let isUnconfirmed = false
  if (server.outageGapMs === 0 && !recovery.isExtending && !isMovingLots) {
    openScheduled(context, server, batch)
    isUnconfirmed = closeDue(context, server, batch) === 'unconfirmed'
  }
  const hasPublished = continuePublishing(context, server.id)

  // A close that waits for another server is tried again shortly, not immediately.
  const ownDueMs = isUnconfirmed ? server.openings.peekDueMs() : server.nextDueMs()
  const nextDueMs = Math.min(ownDueMs, findNextConfirmation(context))
  const more =
    hasPublished ||
    tasks.length > 0 ||
    office.isCatchingUp(context.state) ||
    server.outageGapMs > 0 ||
    recovery.isExtending ||
    isExtendingForBidders ||
    recovery.roomHolds?.some(({ isExtending }) => isExtending) === true ||
    nextDueMs <= context.atMs
  setPulseTimeout(context, server, gapMs)
  const reply = {
    ok: true,
    type: 'conducted',
    more,
    atMs: context.atMs,
    ...askForReport(context, server),
    ...askForBidders(context),
  } as const
  return nextDueMs === Number.POSITIVE_INFINITY ? reply : { ...reply, nextDueMs }
}

/** The fields of a reply that say what the server's next heartbeat should report. */
function askForReport(
  { atMs, state }: ApplyContext,
  server: Server,
): Pick<Conducted, 'departureAtMs' | 'isAwaited' | 'takesReports' | 'troubleAtMs'> {
  if (server.contact === undefined) return {}
  if (!state.group.has('served_closes')) return { isAwaited: true }

  const { departure, reconnectingUntilMs, troubleAtMs } = state.recovery
  return compact({
    isAwaited: true,
    takesReports: true,
    troubleAtMs: atMs < reconnectingUntilMs ? troubleAtMs : undefined,
    departureAtMs: departure?.sinceMs,
  })
}

/** The fields of a reply that say what waits for a bidder, and what the next heartbeat should report of bidders. */
function askForBidders({ state }: ApplyContext): Omit<Conducted, 'atMs' | 'more' | 'ok' | 'type'> {
  const takesBidders = state.group.has('unreachable') || undefined
  const takesSample = state.group.has('fair_samples') || undefined
  const missing = findMissing(state)
  const waits = listOpenWaits(state)
  const isWaiting = waits.length > 0 || state.recovery.roomHolds?.some(({ stage }) => stage !== 'visited')
  if (!isWaiting && missing === undefined) return compact({ takesBidders, takesSample })

  // A wait that covers no new lots is too old to begin anywhere else.
  const ofAll = waits.find(({ lastOrdinal, saleId }) => saleId === undefined && lastOrdinal === undefined)
  const { items, sales } = listWaitingLots(state)
  return compact({
    takesBidders,
    takesSample,
    missing,
    awaitsVisitor: isWaiting || undefined,
    unreachableSales: sales.length > 0 ? sales.map(({ saleId }) => saleId) : undefined,
    unreachableItems: items.length > 0 ? items.map(({ auctionId }) => auctionId) : undefined,
    loss: ofAll && { sinceMs: ofAll.sinceMs, lostAtMs: ofAll.lostAtMs },
  })
}

/** An auction that opens late by more than the outage threshold, or too late to run, gets its whole duration (OPEN3). */
function openScheduled(context: ApplyContext, server: Server, batch: Batch): void {
  const { settings } = context.state.house
  for (;;) {
    const auction = server.openings.peek()
    if (auction === undefined || auction.opensAtMs > context.atMs || !batch.take(auction)) return
    if (pauseForSale(context, auction)) continue
    const isLate = context.atMs - auction.opensAtMs > settings.outageThresholdMs
    const needsUntilMs = context.state.group.has('dutch_floor')
      ? lastPriceAtMs(auction, context.atMs)
      : context.atMs
    if (isLate || auction.closesAtMs <= needsUntilMs) {
      auction.closesAtMs = closeAfterRestart(context, auction)
      makeRoom(context, auction)
    }
    open(context, auction)
    placeAbsenteeBids(context, auction)
  }
}

/** Stops as `unconfirmed` at a lot whose deadline another server has not confirmed, or that waits for a bidder. */
function closeDue(context: ApplyContext, server: Server, batch: Batch): 'done' | 'unconfirmed' {
  const confirmedMs = findConfirmedTime(context)
  for (;;) {
    const auction = server.running.peek()
    if (auction === undefined || server.running.peekDueMs() > context.atMs) return 'done'
    const isOver = auction.closesAtMs <= context.atMs
    if (isOver && auction.closesAtMs > confirmedMs) return 'unconfirmed'
    if (isOver && awaitsBidder(context.state, auction)) return 'unconfirmed'

    if (!batch.take(auction)) return 'done'
    if (pauseForSale(context, auction)) continue
    if (isOver) {
      close(context, auction)
      noteClose(context, auction)
    } else moveClockOn(context, auction)
  }
}
