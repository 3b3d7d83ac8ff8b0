/**
 * The length of a recovery, and the limit on the time that failures may add to one lot.
 *
 * Time that an outage took and gives back does not count against that limit: it cannot keep a lot open while bids are possible.
 * Source: docs/reference/spec.md FAIR7, FAIR8.
 */
import { recoveryMsDefault } from '../../../../protocol/auctions/recovery.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'

/** 0 means that deadlines are hard: only the outage of a lot's own owner moves its close. */
export function findRecoveryMs({ group, house }: DomainState): number {
  return group.has('fair_closes') ? (house.settings.recoveryMs ?? recoveryMsDefault) : 0
}

/** How much time failures may still add to this auction. Unlimited while deadlines are hard. */
export function findRecoveryLeftMs(state: DomainState, auction: Auction): number {
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0) return Number.POSITIVE_INFINITY
  const longestMs = Math.max(recoveryMs, state.house.settings.outageExtensionMinMs)
  return Math.max(0, state.limits.recoveriesMax * longestMs - (auction.recoveredMs ?? 0))
}

export function addRecoveredTime(state: DomainState, auction: Auction, addedMs: number): void {
  if (addedMs <= 0 || findRecoveryMs(state) === 0) return
  auction.recoveredMs = (auction.recoveredMs ?? 0) + addedMs
  state.changes.touch(auction)
}
