/**
 * Before the feature `returning_bidders`, a lost room also had a count of its own, which kept its sale open for one recovery
 * time. Servers reported the room a second time shortly before the close, if most of it was still missing.
 *
 * Source: docs/internals/spec.md FAIR26.
 */
import type { ApplyContext, CommandOf } from '../../core/domain.ts'
import type { RoomLoss, Sale } from '../auctions/sales/sales.ts'
import { lostBiddersMin, sameLossMs } from './commands.ts'
import { beginRoomWait, listOpenLots } from './earlier-room-waits.ts'
import { Batch } from './outage.ts'
import { extendLots } from './recovery.ts'
import { findRecoveryMs } from './recovery-time.ts'

type Report = CommandOf<'report_lost_bidders'>

/** Extends one batch of lots. Returns false if the same report must come again. */
export function extendEarlierRoom(context: ApplyContext, sale: Sale, report: Report): boolean {
  const { atMs, state } = context
  const loss = addReport(sale.roomLoss, report)
  sale.roomLoss = loss
  state.changes.touchQuietly(sale)

  const untilMs = loss.noticedMs + findRecoveryMs(state)
  const lostCount = loss.reports.reduce((sum, { bidders }) => sum + bidders, 0)
  if (lostCount < lostBiddersMin || untilMs <= atMs) return true

  sale.roomLoss = { ...loss, heldUntilMs: untilMs }
  state.changes.touch(sale)
  if (report.awaitsVisitor) beginRoomWait(state, sale.id, loss.noticedMs)

  const lots = listOpenLots(state, sale, untilMs)
  const delay = { cause: 'lost_room', untilMs, lastOrdinal: state.auctions.made.auctions } as const
  const hasFinished = extendLots(context, lots, delay, new Batch(context))
  context.conducting = undefined
  return hasFinished
}

/** A room may be spread over several servers, each of which reports its own part. */
function addReport(known: RoomLoss | undefined, { bidders, noticedMs, serverId }: Report): RoomLoss {
  if (known === undefined || Math.abs(noticedMs - known.noticedMs) > sameLossMs)
    return { noticedMs, reports: [{ serverId, bidders }], heldUntilMs: known?.heldUntilMs ?? 0 }

  const others = known.reports.filter((report) => report.serverId !== serverId)
  return { ...known, reports: [...others, { serverId, bidders }] }
}
