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
import { findAllowanceMs, findRecoveryMs, findReturnLimitMs } from './recovery-time.ts'
import { covers, listDueBefore, listOpenWaits } from './unreachable.ts'

/** The most single items that the operator is told of by name. */
const namedItemsMax = 20

interface Wait {
  /** The time of the first loss. */
  readonly sinceMs: number
  /** Present once a bidder has come: the earliest time at which a lot can close while most of the others are missing. */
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

/** Lists what the operator must hear of. Of too many single items, it names those that can close first. */
export function listWaitingLots(state: DomainState): WaitingLots {
  const sales = new Map<SaleId, Wait>(
    listUnseenRooms(state).map(({ saleId, sinceMs }) => [saleId, { sinceMs }]),
  )
  const items = new Map<AuctionId, Wait>()

  for (const [wait, due] of listLongWaits(state))
    for (const lot of due.sort((x, y) => x.ordinal - y.ordinal)) {
      if (lot.terms.isLive) continue
      const sale = state.sales.ofLot(lot)
      const own = narrowWait(state, wait, lot)
      if (sale === undefined) items.set(lot.id, chooseWait(items.get(lot.id), own))
      else sales.set(sale.id, chooseWait(sales.get(sale.id), own))
    }

  const named = [...items]
  if (state.group.has('fair_samples')) named.sort(([, x], [, y]) => (x.limitMs ?? 0) - (y.limitMs ?? 0))
  return {
    sales: [...sales].map(([saleId, wait]) => compact({ saleId, ...wait })),
    items: named.slice(0, namedItemsMax).map(([auctionId, wait]) => compact({ auctionId, ...wait })),
  }
}

/** A lot closes before the wait's limit if earlier waits have used up its allowance, and after it if it is due later anyway. */
function narrowWait(state: DomainState, wait: Wait, lot: Auction): Wait {
  if (wait.limitMs === undefined) return wait
  const allowedMs = lot.dueMs + findAllowanceMs(state, lot, 'lost_room')
  return { ...wait, limitMs: Math.max(lot.dueMs, Math.min(wait.limitMs, allowedMs)) }
}

/** The oldest wait for a first bidder comes first, and then the earliest close. `listLongWaits` yields the former first. */
function chooseWait(known: Wait | undefined, next: Wait): Wait {
  if (known === undefined) return next
  if (next.limitMs === undefined) return next.sinceMs < known.sinceMs ? next : known
  return known.limitMs !== undefined && next.limitMs < known.limitMs ? next : known
}
