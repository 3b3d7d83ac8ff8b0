/**
 * Says which lots wait for lost bidders, so that staff and operators can be told. It changes nothing.
 *
 * Source: docs/internals/spec.md FAIR9, FAIR24.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { compact } from '../../core/compact.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { listUnseenRooms } from './earlier-room-waits.ts'
import { listUnseenMoves } from './long-interruption.ts'
import type { LostGroup } from './recovery-row.ts'
import { findRecoveryMs, findReturnLimitMs } from './recovery-time.ts'
import { covers, listDueBefore, listOpenWaits } from './unreachable.ts'

/** The most single items that the operator is told of by name. */
const namedItemsMax = 20

interface Wait {
  /** The time of the first loss. */
  readonly sinceMs: number
  /** Present once a bidder has come: lots wait for the others until this time at most. */
  readonly limitMs?: number
}

interface WaitingLots {
  readonly sales: (Wait & { readonly saleId: SaleId })[]
  /** Auctions outside sales. */
  readonly items: (Wait & { readonly auctionId: AuctionId })[]
}

/** Returns when lots stop waiting for these bidders, or `undefined` if they do not wait for most of them now. */
export function findWaitLimit(state: DomainState, { stage, wait }: LostGroup): number | undefined {
  if (stage !== 'returning' || wait === undefined) return undefined
  const limitMs = wait.reachedMs + findReturnLimitMs(state)
  return limitMs > state.group.lastAtMs ? limitMs : undefined
}

/** Yields each wait that has lasted for a whole recovery time, with its lots that are due within ten minutes. */
function* listLongWaits(state: DomainState): Generator<[Wait, Auction[]]> {
  const nowMs = state.group.lastAtMs
  const horizonMs = nowMs + longInterruptionMs
  const beganByMs = nowMs - findRecoveryMs(state)

  for (const wait of listOpenWaits(state)) {
    const { lostAtMs, sinceMs, stage } = wait
    if (lostAtMs > beganByMs) continue
    const due =
      stage === 'overdue' ? listUnseenMoves(state, sinceMs, horizonMs) : listDueBefore(state, wait, horizonMs)
    yield [{ sinceMs }, due.filter((lot) => covers(state, wait, lot))]
  }

  for (const lost of state.recovery.lostGroups ?? []) {
    const limitMs = findWaitLimit(state, lost)
    if (limitMs !== undefined && lost.wait !== undefined && lost.wait.reachedMs <= beganByMs)
      yield [{ sinceMs: lost.lostAtMs, limitMs }, listDueBefore(state, lost, horizonMs)]
  }
}

/** Lists what the operator must hear of. A wait for the first bidder comes before a wait for the missing ones, and an older wait before a newer. */
export function listWaitingLots(state: DomainState): WaitingLots {
  const sales = new Map<SaleId, Wait>(
    listUnseenRooms(state).map(({ saleId, sinceMs }) => [saleId, { sinceMs }]),
  )
  const items = new Map<AuctionId, Wait>()

  for (const [wait, due] of listLongWaits(state))
    for (const lot of due.sort((x, y) => x.ordinal - y.ordinal)) {
      if (lot.terms.isLive) continue
      const sale = state.sales.ofLot(lot)
      if (sale !== undefined) sales.set(sale.id, chooseWait(sales.get(sale.id), wait))
      else if (items.size < namedItemsMax) items.set(lot.id, chooseWait(items.get(lot.id), wait))
    }

  return {
    sales: [...sales].map(([saleId, wait]) => compact({ saleId, ...wait })),
    items: [...items].map(([auctionId, wait]) => compact({ auctionId, ...wait })),
  }
}

function chooseWait(known: Wait | undefined, next: Wait): Wait {
  if (known === undefined) return next
  return next.limitMs === undefined && next.sinceMs < known.sinceMs ? next : known
}
