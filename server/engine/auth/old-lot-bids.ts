/**
 * Charges bids on lots that ended long ago to their bidder's rate limit.
 *
 * Every replica may have to read such a lot from disk before it can refuse the bid. The charge follows the response, so
 * it changes no reply, and a flood is soon refused by the server alone.
 *
 * Source: docs/internals/spec.md RATE19.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Reply } from '../../../state-cluster/engine.ts'
import type { Identity } from './auth.ts'
import type { ClientLimits } from './client-limits.ts'

/** A bid that merely missed the close costs nothing extra. */
const longAgoMs = 3_600_000
const extraBids = 10

export interface ChargeContext {
  readonly clientLimits: Pick<ClientLimits, 'worked'>
  readonly clock: Clock
}

export function chargeForOldLot(
  { clientLimits, clock }: ChargeContext,
  bidder: Identity,
  reply: Reply,
): void {
  if (reply.ok) return

  const { closesAt = Number.POSITIVE_INFINITY, code, isBusy } = reply
  const endedLongAgo = code === 'auction_closed' && closesAt < clock.nowMs() - longAgoMs
  if (endedLongAgo || isBusy === true) clientLimits.worked(bidder, extraBids, clock.monotonicMs())
}
