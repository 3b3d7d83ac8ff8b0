/**
 * Applies a sale's task to its lots. Each lot gets the events of the same change made to it alone, so its audit replays.
 *
 * Source: docs/internals/spec.md WHOLE2 to WHOLE5.
 */

import { lotOfId } from '../../../../../../protocol/sales/lots.ts'
import type { ApplyContext, Reply } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { publishAct } from '../../../house/acts.ts'
import type { Auction } from '../../auction.ts'
import { cancelAuction } from '../../cancel-auction.ts'
import { closeAuction } from '../../close-auction.ts'
import { extend, isPastClose, pause, resume } from '../../lifecycle.ts'
import { pauseAuction } from '../../pause-auction.ts'
import { openLot } from '../auctioneer.ts'
import { reopenLot } from '../reopen-lot.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule, makeRoom } from '../schedule.ts'
import { postponeSections } from '../sections/edit-sections.ts'
import { findSection, noSection } from '../sections/terms.ts'
import { findTurn, setTurn } from '../turns.ts'
import { moveLotDate } from './move-date.ts'
import { tellOfNewTimes } from './new-times.ts'
import { refreshPostponed } from './postponed-lots.ts'
import type { SaleTask } from './task.ts'

/** A task counts all skipped lots, but names only this many. */
const namedLotsMax = 50
const done: Reply = { ok: true, type: 'done' }

/** Returns `undefined` if the task does not concern the lot. */
type Change = (context: ApplyContext, lot: Auction, task: SaleTask, sale: Sale) => Reply | undefined

type Action = Exclude<SaleTask['action'], 'reprice'>

const changes: Readonly<Record<Action, Change>> = {
  move: moveLotDate,

  extend: (context, lot, { spanMs }) => postponeLot(context, lot, lot.closesAtMs + spanMs),

  pause(context, lot, { sender, startedMs }) {
    if (lot.status !== 'open' || isPastClose(lot, startedMs)) return undefined
    // The lot became due while it waited for its step.
    if (isPastClose(lot, context.atMs)) postponeLot(context, lot, lot.closesAtMs + context.atMs - startedMs)
    return pauseAuction(context, { type: 'pause_auction', ...sender, auctionId: lot.id })
  },

  resume(context, lot, { sender, sinceMs, spanMs }, { id: saleId }) {
    const { atMs, state } = context
    const { closesAtMs, pausedAtMs } = lot
    const isPausedBySale = pausedAtMs !== undefined && pausedAtMs >= sinceMs && !state.incidents.holdsLot(lot)
    if (!isPausedBySale) {
      if (followsSchedule(lot)) postponeLot(context, lot, closesAtMs + spanMs)
      return undefined
    }
    const lostMs = Math.max(atMs - pausedAtMs, followsSchedule(lot) ? spanMs : 0)
    resume(context, lot, Math.min(closesAtMs + lostMs, state.limits.closesAtMsMax))
    publishSaleAct(context, 'resume_auction', { ...sender, saleId }, lot.id)
    return done
  },

  close(context, lot, { sender }) {
    if (lot.hasEnded) return undefined
    const managed = { ...sender, auctionId: lot.id }
    // No clock opens a live lot, and its absentee bids count only once it has opened.
    if (lot.terms.isLive && lot.status === 'scheduled') openLot(context, { type: 'open_lot', ...managed })
    return closeAuction(context, { type: 'close_auction', ...managed })
  },

  withdraw: (context, lot, { sender }) =>
    lot.hasEnded
      ? undefined
      : cancelAuction(context, { type: 'cancel_auction', ...sender, auctionId: lot.id }),

  reopen(context, lot, { sender, sinceMs, spanMs, startedMs }) {
    const closesAtMs = Math.max(lot.closesAtMs, startedMs + spanMs)
    const turnMs = Math.max(findTurn(lot), startedMs + spanMs)
    if (!lot.hasEnded) {
      const isMoved = postponeLot(context, lot, closesAtMs)?.ok || lot.overtimeMs !== undefined
      setTurn(context.state, lot, turnMs)
      if (isMoved) makeRoom(context, lot)
      return undefined
    }
    if (lot.status === 'cancelled' || lot.terms.isLive || lot.endedAtMs < sinceMs) return undefined
    if (context.state.office.isSoldOutright(context.state, lot)) return refuse('bid_binding')

    const reply = reopenLot(context, { type: 'reopen_lot', ...sender, auctionId: lot.id }, closesAtMs)
    if (reply.ok && lot.overtimeMs !== undefined) {
      // The lots of a reopened sale close one after another again.
      setTurn(context.state, lot, turnMs)
      makeRoom(context, lot)
    }
    return reply
  },
}

/** Moves a timed lot's close, unless that would make it earlier. */
export function postponeLot(context: ApplyContext, lot: Auction, closesAtMs: number): Reply | undefined {
  if (lot.hasEnded || lot.terms.isLive || closesAtMs <= lot.closesAtMs) return undefined
  if (closesAtMs > context.state.limits.closesAtMsMax) return refuse('limit_exceeded')
  extend(context, lot, closesAtMs, 'operator')
  return done
}

/** Takes one step, and returns the task's new progress. */
export function changeSomeLots(context: ApplyContext, sale: Sale, task: SaleTask): SaleTask {
  const { auctions, limits } = context.state
  const change = changes[task.action as Action]
  const eventsMax = context.events.length + limits.workPerEntryMax
  const ids = sale.lotsAfter(task.afterLot, limits.movedLotsMax)
  const next = { ...task, skipped: [...task.skipped] }
  context.searched(ids.length)
  for (const id of ids) {
    const lot = auctions.inMemory(id)
    const section = findSection(sale.terms, lot?.terms.section)?.id ?? noSection
    const reply = lot && section === (task.section ?? section) ? change(context, lot, task, sale) : undefined
    next.afterLot = lotOfId(id)?.number ?? ''
    if (reply?.ok) next.changed++
    else if (reply !== undefined && ++next.skippedCount <= namedLotsMax)
      next.skipped.push({ lot: next.afterLot, code: reply.code })
    if (context.events.length >= eventsMax) break
  }
  next.isDone = sale.lotsAfter(next.afterLot, 1).length === 0
  if (!next.isDone) return next
  // The edit that started a move has already changed the sale.
  if (task.move === undefined) updateSale(context, sale, next)
  return task.move?.reprices ? { ...next, action: 'reprice', isDone: false } : next
}

/** Moves the sale's own closing time with its lots, and tells its followers. */
function updateSale(context: ApplyContext, sale: Sale, task: SaleTask): void {
  const { atMs, state } = context
  const { action, changed, sender, spanMs, startedMs } = task
  const { conditionsVersion, id: saleId, terms, version } = sale
  const fields = action === 'extend' || action === 'reopen' ? [] : ['pausedAt']
  if (action === 'resume' || (changed > 0 && (action === 'extend' || action === 'reopen'))) {
    fields.unshift('closesAt')
    if (terms.sections !== undefined) fields.push('sections')
    sale.terms = postponeSections(state, sale, task.section, (closesAtMs) => {
      const wantedMs = Math.max(closesAtMs, (action === 'reopen' ? startedMs : closesAtMs) + spanMs)
      return Math.min(wantedMs, state.limits.opensAtMsMax)
    })
    tellOfNewTimes(context, sale, terms)
  }
  refreshPostponed(context, sale)
  context.publish({
    type: 'sale_edited',
    saleId,
    atMs,
    version,
    conditionsVersion,
    fields,
    ...(sender.reason !== undefined && { reason: sender.reason }),
  })
}

/** At the end of an entry, pauses the timed lots that it has opened in a paused sale. */
export function pauseOpenedLots(context: ApplyContext): void {
  const { auctions, sales } = context.state
  if (sales.size === 0) return
  for (const event of context.events) {
    if (event.type !== 'auction_opened' && event.type !== 'lot_reopened') continue
    const lot = auctions.inMemory(event.auctionId)
    if (lot?.status !== 'open' || lot.terms.isLive || sales.ofLot(lot)?.pausedAtMs === undefined) continue
    pause(context, lot)
    publishAct(context, { act: 'pause_auction', object: lot.id, role: 'house' })
  }
}
