/**
 * Checks the bids that were refused as `overloaded`. A refusal delays closes only if the bid was otherwise valid.
 *
 * Registering is free, and so is a bid that must fail. A refusal has to stay cheaper than a bid, so only a few of each bidder's
 * are decoded, and one read checks many. Source: docs/internals/spec.md FAIR18.
 */
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError, type RefusedBid, reads } from '../../state-cluster/engine.ts'
import { subjectOf } from './auth/caller.ts'
import { reaches } from './auth/link-scope.ts'
import type { RefusedBidder, UnjudgedBid } from './limits/backlog.ts'
import type { ServiceWatch } from './service-watch.ts'

const windowMs = 1_000
/** One bidder's refused bids that are checked per second. Further ones hold no lot until the client retries them. */
const refusalChecksMax = 2
/** Refusals are collected for this long. */
const batchMs = 20
/** The largest number of refused bids that one read of the state checks. */
const refusalsPerReadMax = 1_000
/** A bid that cannot be checked in this time counts as valid, because a close may be only a second away. */
const timeoutMs = 600
const timeoutStepMs = 50

interface Refusal {
  readonly bidder: RefusedBidder
  readonly bid: RefusedBid
}

interface ScreenContext {
  readonly clock: Clock
  readonly cluster: Pick<Cluster, 'groupOf' | 'read'>
  readonly service: Pick<ServiceWatch, 'hasFreshRefusal' | 'noteRefusal'>
  readonly fault: (error: unknown, where: string) => void
}

export class RefusedBids {
  readonly #context: ScreenContext
  readonly #batches = new Map<GroupId, Refusal[]>()
  readonly #checkCounts = new Map<string, number>()
  #windowFromMs = Number.NEGATIVE_INFINITY

  constructor(context: ScreenContext) {
    this.#context = context
  }

  /** Call when a bid was refused because of other people's bids. */
  add(bidder: RefusedBidder, given: UnjudgedBid): void {
    const { clock, cluster, service } = this.#context
    if (service.hasFreshRefusal || !this.#takeCheck(bidder)) return

    const bid = typeof given === 'function' ? given() : given
    if (bid === undefined || !reaches(bidder, bid.auctionId)) return

    const groupId = cluster.groupOf(bid.auctionId)
    const batch = this.#batches.get(groupId) ?? []
    this.#batches.set(groupId, batch)
    batch.push({ bidder, bid: { ...bid, subject: subjectOf(bidder) } })

    if (batch.length === 1) clock.setTimer(batchMs, () => void this.#check(groupId))
    else if (batch.length === refusalsPerReadMax) void this.#check(groupId)
  }

  #takeCheck({ subject }: RefusedBidder): boolean {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#windowFromMs >= windowMs) {
      this.#windowFromMs = nowMs
      this.#checkCounts.clear()
    }

    const count = this.#checkCounts.get(subject) ?? 0
    if (count === refusalChecksMax) return false
    this.#checkCounts.set(subject, count + 1)
    return true
  }

  async #check(groupId: GroupId): Promise<void> {
    const { clock, cluster, fault, service } = this.#context
    const batch = this.#batches.get(groupId)
    if (batch === undefined) return
    this.#batches.delete(groupId)

    const report = (refusals: readonly Refusal[]): void => {
      for (const { bidder } of refusals) service.noteRefusal(bidder)
    }
    const cancelTimeout = startTimeout(clock, () => report(batch))
    try {
      const isViable = await cluster.read(reads.viableBids, { groupId, bids: batch.map(({ bid }) => bid) })
      report(batch.filter((_, at) => isViable[at]))
    } catch (error) {
      if (error instanceof ClusterError) report(batch)
      else fault(error, 'refused bids')
    } finally {
      cancelTimeout()
    }
  }
}

/** Runs in steps, because in a flood one event-loop iteration can outlast the timeout, and the read needs a few. So does a close. */
function startTimeout(clock: Clock, fire: () => void): CancelTimer {
  let cancel: CancelTimer
  const wait = (leftMs: number): void => {
    if (leftMs <= 0) fire()
    else cancel = clock.setTimer(timeoutStepMs, () => wait(leftMs - timeoutStepMs))
  }
  wait(timeoutMs)
  return () => cancel()
}
