/**
 * The length of a recovery, and the limits on the time that failures and waits may add to one lot.
 *
 * Time that an outage took and gives back does not count against those limits: it cannot keep a lot open while bids are possible.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR7, FAIR8, FAIR14.
 */
import { recoveryMsDefault } from '../../../../protocol/auctions/recovery.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'

/** 0 means that deadlines are hard: only the outage of a lot's own owner moves its close. */
export function findRecoveryMs({ group, house }: DomainState): number {
  return group.has('fair_closes') ? (house.settings.recoveryMs ?? recoveryMsDefault) : 0
}

/** A wait moves closes again when this much of the recovery time is left. Each renewal costs an event for each lot. */
export const findRenewalLeadMs = (state: DomainState): number => Math.min(10_000, findRecoveryMs(state) / 2)

/** The longest that lots wait for most of the lost bidders, from the first bidder on. */
export const findReturnLimitMs = (state: DomainState): number =>
  Math.min(state.limits.waitMsMax, state.limits.recoveriesMax * findRecoveryMs(state))

/**
 * Failures have their own allowance, so that a slow server cannot use up what a lot needs after a crash. Bidders can stage a lost
 * room, so it spends the allowance of waits, and no more of that than failures get. They cannot stage the absence of every
 * bidder, so `unreachable` spends nothing.
 */
export type DelayCause = 'failure' | 'wait' | 'lost_room' | 'unreachable'

/** How much time this cause may still add to an auction. Unlimited while deadlines are hard. */
export function findAllowanceMs(state: DomainState, auction: Auction, cause: DelayCause): number {
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0 || cause === 'unreachable') return Number.POSITIVE_INFINITY
  if (cause === 'wait') return Math.max(0, state.limits.waitMsMax - (auction.waitedMs ?? 0))
  if (cause === 'lost_room') return Math.max(0, findReturnLimitMs(state) - (auction.waitedMs ?? 0))

  const longestMs = Math.max(recoveryMs, state.house.settings.outageExtensionMinMs)
  return Math.max(0, state.limits.recoveriesMax * longestMs - (auction.recoveredMs ?? 0))
}

export function spendAllowance(
  state: DomainState,
  auction: Auction,
  cause: DelayCause,
  addedMs: number,
): void {
  if (addedMs <= 0 || findRecoveryMs(state) === 0) return
  auction.recoveredMs ??= 0
  if (cause === 'failure') auction.recoveredMs += addedMs
  else if (cause !== 'unreachable') auction.waitedMs = (auction.waitedMs ?? 0) + addedMs
  state.changes.touch(auction)
}
