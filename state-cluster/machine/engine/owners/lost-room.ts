/**
 * report_lost_bidders: most of a sale's bidders on one server have vanished together, as when a proxy or a venue's Wi-Fi fails.
 *
 * Input: sale, server, the number of bidders, and when the server noticed. Replies: conducted · sale_not_found.
 * The command only records the loss. From the next heartbeat on, lost-bidders.ts keeps the lots open.
 *
 * Source: docs/internals/spec.md FAIR17, FAIR19.
 */
import {
  added,
  type Codec,
  count,
  id,
  list,
  mark,
  message,
  optional,
  record,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, DomainState, Reply } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { refuse } from '../../core/refuse.ts'
import type { Sale } from '../auctions/sales/sales.ts'
import { listUnfinishedLots } from '../auctions/sales/sections/terms.ts'
import { lostBiddersMin, movingBidders } from './commands.ts'
import { extendEarlierRoom } from './earlier-lost-room.ts'
import { addLostBidders } from './lost-bidders.ts'
import { findRecoveryMs } from './recovery-time.ts'
import { covers, type Scope } from './unreachable.ts'
import { findWaitLimit } from './waiting-lots.ts'

type Report = CommandOf<'report_lost_bidders'>

export const reportLostBiddersCommand = declareCommand('report_lost_bidders', 62, {
  saleId: id<SaleId>(),
  serverId: id<ServerId>(),
  bidders: count,
  /** The recovery time runs from here (cluster time), so that a repeated command adds nothing. */
  noticedMs: count,
  /** The sale then waits for a visitor. A server sets it only for a new loss, because a visitor may have come since an old one. */
  awaitsVisitor: added(mark),
  /** The lost bidders. They take the place of `awaitsVisitor` once the feature `unreachable` is on. */
  hashes: added(movingBidders),
  /** The seller is not independent, so the lots of every sale wait. */
  holdsAll: added(mark),
}).as({
  mayRepeat: true,
  run: reportLostBidders,
})

function reportLostBidders(context: ApplyContext, report: Report): Reply {
  const { atMs, state } = context
  const sale = state.sales.get(report.saleId)
  if (sale === undefined) return refuse('sale_not_found')

  const noticedMs = Math.min(report.noticedMs, atMs)
  // A rehearsal must leave no trace in a real sale.
  const holdsAll = report.holdsAll && !isPractice(sale.id)
  addLostBidders(state, {
    hashes: report.hashes ?? [],
    lostAtMs: noticedMs,
    seenMs: noticedMs,
    saleId: sale.id,
    isApart: !holdsAll || undefined,
  })

  const hasFinished =
    state.group.has('returning_bidders') || extendEarlierRoom(context, sale, { ...report, noticedMs })
  return { ok: true, type: 'conducted', more: !hasFinished, atMs }
}

const closingRoom = message('closing room', {
  saleId: id<SaleId>(),
  /** When the sale's next lot is due. */
  dueMs: count,
  recoveryMs: count,
  lotCount: count,
  /** The people with an accepted bid in the sale, in order of id. Some of those bids are secret. */
  bidders: list(id<SubjectId>()),
  /** No longer set. The field keeps its place for the last release. */
  awaitsVisitor: added(mark),
  sellerId: added(id<SubjectId>()),
  /** Fallback for release 0.13.0, whose servers count a lost room again unless this is set. */
  followsReturn: added(mark),
})
export type ClosingRoom = ValueOf<typeof closingRoom>

/** The sales that have a lot due within `withinMs`, and enough bidders for a loss to count. */
export const closingRooms = readOfGroup({
  code: 62,
  args: record('closing rooms', { groupId: count as Codec<GroupId>, withinMs: count }),
  answer: list(closingRoom),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.auctions, keys.allBids, keys.allPaddles, keys.moment],
  run: ({ state }, { withinMs }) => listClosingRooms(state, state.group.lastAtMs + withinMs),
})

function listClosingRooms(state: DomainState, beforeMs: number): ClosingRoom[] {
  const { group, sales, servers } = state
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0 || sales.size === 0) return []

  const dueTimes = new Map<Sale, number>()
  for (const lot of servers.sorted().flatMap(({ running }) => running.listBefore(beforeMs))) {
    const sale = sales.ofLot(lot)
    if (sale !== undefined) dueTimes.set(sale, Math.min(lot.dueMs, dueTimes.get(sale) ?? beforeMs))
  }

  const followsReturn = group.has('returning_bidders') || undefined
  return [...dueTimes].flatMap(([sale, dueMs]) => {
    const bidders = listBidders(state, sale)
    if (bidders.length < lostBiddersMin) return []
    const { id: saleId, lots, sellerId } = sale
    return compact({ saleId, dueMs, recoveryMs, lotCount: lots.size, bidders, sellerId, followsReturn })
  })
}

/** People who share a paddle share its bids. A merged person is listed once, under the id that their sockets have. */
function listBidders({ auctions }: DomainState, sale: Sale): SubjectId[] {
  const biddingIds = new Set<SubjectId>()
  for (const lotId of sale.lotsAfter(undefined, sale.lots.size))
    for (const bidder of auctions.inMemory(lotId)?.bidders ?? []) biddingIds.add(bidder.id)

  const paddles = [...biddingIds].flatMap((bidderId) => sale.paddleOf(bidderId)?.party ?? [])
  return [...new Set(paddles.map(({ person }) => person.bidderId))].sort()
}

/** Until when a sale or a single item waits for bidders who were lost. The result is empty if it does not. */
export const roomRecovery = readOfGroup({
  code: 61,
  args: record('room recovery', { saleId: id<SaleId>() }),
  answer: message('recovery of a room', {
    untilMs: optional(count),
    leftMs: optional(count),
    /** `untilMs` keeps moving until a bidder reaches a server. */
    awaitsVisitor: added(mark),
    /** `untilMs` keeps moving for a while, because most of the lost bidders are missing. */
    awaitsMissing: added(mark),
  }),
  scope: ({ saleId }) => ({ auctionId: saleId as string as AuctionId }),
  dependsOn: ({ saleId }) => [keys.sale(saleId), keys.recovery],
  validForMs: (_, recovery) => recovery.leftMs,
  run({ state }, { saleId }) {
    const { recovery, sales } = state
    const applies = (scope: Scope): boolean => coversAnyOf(state, scope, saleId)
    const waits = [...(recovery.holds ?? []).filter(applies), recovery.findRoomWait(saleId)]
    const groups = recovery.lostGroups?.filter(applies) ?? []
    const endsMs = [...waits, ...groups.map(({ wait }) => wait)].map((wait) => wait?.untilMs ?? 0)
    const untilMs = Math.max(sales.get(saleId)?.roomLoss?.heldUntilMs ?? 0, ...endsMs)
    const leftMs = untilMs - state.group.lastAtMs
    // More than a recovery time is left only if the clock has been set back since.
    if (leftMs <= 0 || leftMs > findRecoveryMs(state)) return {}

    if (waits.some((wait) => wait?.stage === 'lost' || wait?.stage === 'unseen'))
      return { untilMs, leftMs, awaitsVisitor: true as const }
    const isMissing = groups.some((lost) => findWaitLimit(state, lost) !== undefined)
    return { untilMs, leftMs, ...(isMissing && { awaitsMissing: true as const }) }
  },
})

/** `id` names a sale or a single item. */
function coversAnyOf(state: DomainState, scope: Scope, id: SaleId): boolean {
  const sale = state.sales.get(id)
  const lots = sale ? listUnfinishedLots(state, sale) : [state.auctions.inMemory(id as string as AuctionId)]
  return lots.some((lot) => lot !== undefined && covers(state, scope, lot))
}
