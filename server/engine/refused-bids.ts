/**
 * Checks the bids that were refused as `overloaded`. A refusal delays closes only if the bid was otherwise valid, and its
 * lot could close before the retry.
 *
 * Registering is free, and so is a bid that must fail. A refusal has to stay cheaper than a bid, so only a few of each bidder's
 * are decoded, and one read checks many. Source: docs/internals/spec.md FAIR18.
 */
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import { KeyedCounts } from '../../lib/runtime/keyed-counts.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError, type RefusedBid, reads } from '../../state-cluster/engine.ts'
import { subjectOf } from './auth/caller.ts'
import { reaches } from './auth/link-scope.ts'
import type { RefusedBidder, UnjudgedBid } from './limits/backlog.ts'
import type { ServiceWatch } from './service-watch.ts'

const windowMs = 1_000
/** One bidder's refused bids that are checked per second. Further ones hold no lot until the client retries them. */
const refusalChecksMax = 2
/** A bidder who has only just met refusals may have bid on many lots, of which any may need the hold. They share this many more checks per second. */
const sharedChecksMax = 1_000
/** A bidder who has been refused in more consecutive windows than this gets none of those. */
const newWindowsMax = 2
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
  /** Whether the bidder had many commands waiting. */
  readonly isBusy: boolean
}

/** A bidder's refusals in one window. */
interface Checks {
  count: number
  /** The consecutive windows with a refusal, including this one. */
  readonly windows: number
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
  #checks = new Map<string, Checks>()
  #previousChecks = new Map<string, Checks>()
  #sharedCheckCount = 0
  #windowFromMs = Number.NEGATIVE_INFINITY

  constructor(context: ScreenContext) {
    this.#context = context
  }

  /** Call when a bid was refused because the queue was full. */
  add(bidder: RefusedBidder, given: UnjudgedBid, isBusy = false): void {
    const { clock, cluster, service } = this.#context
    if (service.hasFreshRefusal || !this.#takeCheck(bidder)) return

    const bid = typeof given === 'function' ? given() : given
    if (bid === undefined || !reaches(bidder, bid.auctionId)) return

    const groupId = cluster.groupOf(bid.auctionId)
    const batch = this.#batches.get(groupId) ?? []
    this.#batches.set(groupId, batch)
    batch.push({ bidder, bid: { ...bid, subject: subjectOf(bidder) }, isBusy })

    if (batch.length === 1) clock.setTimer(batchMs, () => void this.#check(groupId))
    else if (batch.length === refusalsPerReadMax) void this.#check(groupId)
  }

  #takeCheck({ subject }: RefusedBidder): boolean {
    const nowMs = this.#context.clock.monotonicMs()
    const passedMs = nowMs - this.#windowFromMs
    if (passedMs >= windowMs) {
      this.#windowFromMs = nowMs
      this.#previousChecks = passedMs < 2 * windowMs ? this.#checks : new Map()
      this.#checks = new Map()
      this.#sharedCheckCount = 0
    }

    let checks = this.#checks.get(subject)
    if (checks === undefined) {
      checks = { count: 0, windows: 1 + (this.#previousChecks.get(subject)?.windows ?? 0) }
      this.#checks.set(subject, checks)
    }

    checks.count += 1
    if (checks.count <= refusalChecksMax) return true
    if (checks.windows > newWindowsMax || this.#sharedCheckCount === sharedChecksMax) return false
    this.#sharedCheckCount += 1
    return true
  }

  async #check(groupId: GroupId): Promise<void> {
    const { clock, cluster, fault, service } = this.#context
    const batch = dropFloods(this.#batches.get(groupId) ?? [])
    this.#batches.delete(groupId)
    if (batch.length === 0) return

    const report = (refusals: readonly Refusal[]): void => {
      // A bidder's refusals count only so often, and one bid on each of many lots must not use that up.
      for (const { bidder } of refusals) if (!service.hasFreshRefusal) service.noteRefusal(bidder)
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

/** A flood is a busy bidder's repeated bids on one lot. One bid on each of many lots is none. */
function dropFloods(refusals: readonly Refusal[]): readonly Refusal[] {
  const keyOf = ({ bid }: Refusal): string => `${bid.auctionId} ${bid.subject}`
  const counts = new KeyedCounts()
  for (const refusal of refusals) counts.add(keyOf(refusal), 1)
  return refusals.filter((refusal) => !refusal.isBusy || counts.get(keyOf(refusal)) === 1)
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
