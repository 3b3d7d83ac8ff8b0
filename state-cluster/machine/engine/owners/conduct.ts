/**
 * conduct: an owner's heartbeat, which opens and closes its auctions that are due.
 *
 * Input: server and its epoch. Replies: conducted · stale_epoch. Events: auction_extended (outage),
 * auction_opened, auction_sold or auction_passed, private won and lost. Outbox entries: those of the closes.
 * One heartbeat handles one batch of auctions, and the reply says whether more are due. A Dutch auction is
 * due at every price step. A heartbeat also takes one step of a sale that is being published, and one of a sale's task.
 *
 * Invariant: after an outage, nothing is opened or closed until every affected auction has been extended,
 * even if that takes several heartbeats.
 * Source: docs/reference/spec.md CLOSE1, OPEN2, OPEN3, OUTAGE1–OUTAGE5, OUTAGE8, OWNER3.
 */

import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, CommandOf, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { close, open } from '../auctions/lifecycle.ts'
import { lastPriceAtMs, moveClockOn } from '../auctions/price-clock.ts'
import { continuePublishing } from '../auctions/sales/drafts/publish-sale.ts'
import { placeAbsenteeBids } from '../auctions/sales/opening-bids.ts'
import { closeAfterRestart, makeRoom } from '../auctions/sales/schedule.ts'
import { continueTasks } from '../auctions/sales/whole-sale/run-task.ts'
import type { Server } from '../auctions/servers.ts'
import { pauseForSale } from '../incidents/holds.ts'
import { enlisted } from './commands.ts'
import { Batch, extendForOutage, measureOutage, setPulseTimeout } from './outage.ts'

type Conduct = CommandOf<'conduct'>

/**
 * The owner's heartbeat ("pulse"). It opens, closes or extends the auctions that are due at the entry's
 * `atMs`.
 * At most `conductBatchMax` auctions per command; the reply says whether more are due.
 */
export const conductCommand = declareCommand('conduct', 49, enlisted).as({
  mayRepeat: true,
  run: conduct,
})

export function conduct(context: ApplyContext, command: Conduct): Reply {
  const { changes, office, servers } = context.state
  const server = servers.get(command.serverId)
  if (server === undefined || server.epoch !== command.epoch) return refuse('stale_epoch')
  const gapMs = context.atMs - server.lastConductedMs
  measureOutage(context, server)
  server.lastConductedMs = context.atMs
  changes.touch(server)

  const tasks = continueTasks(context)
  // A lot must not close while it waits for the step that extends or pauses it.
  const isMovingLots = tasks.some(({ action }) => action !== 'close' && action !== 'reprice')
  const batch = new Batch(context)
  extendForOutage(context, server, batch)
  if (server.outageGapMs === 0 && !isMovingLots) {
    openScheduled(context, server, batch)
    closeDue(context, server, batch)
  }
  const hasPublished = continuePublishing(context, server.id)
  const nextDueMs = server.nextDueMs()
  const more =
    hasPublished ||
    tasks.length > 0 ||
    office.isCatchingUp(context.state) ||
    server.outageGapMs > 0 ||
    nextDueMs <= context.atMs
  setPulseTimeout(context, server, gapMs)
  const reply = { ok: true, type: 'conducted', more, atMs: context.atMs } as const
  return nextDueMs === Number.POSITIVE_INFINITY ? reply : { ...reply, nextDueMs }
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

function closeDue(context: ApplyContext, server: Server, batch: Batch): void {
  for (;;) {
    const auction = server.running.peek()
    if (auction === undefined || server.running.peekDueMs() > context.atMs || !batch.take(auction)) return
    if (pauseForSale(context, auction)) continue
    if (auction.closesAtMs <= context.atMs) close(context, auction)
    else moveClockOn(context, auction)
  }
}
