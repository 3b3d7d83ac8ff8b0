/**
 * Checks the bids that were refused as `overloaded`. A refusal delays closes only if the bid was otherwise valid, and its
 * lot could close before the retry.
 *
 * Registering is free, and so is a bid that must fail. A refusal has to stay cheaper than a bid, so only a few of each flood's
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
/** One bidder's refused bids that are always checked per second. A bid that is not checked holds no lot. */
const refusalChecksMax = 2
/**
 * A bidder may have bid on many lots, of which any may need the hold. So bidders share this many more checks per second. Those
 * who have only just met refusals have their own, which a lasting flood cannot use up.
 */
const sharedChecksMax = { fresh: 1_000, lasting: 2_000 }
/** A bidder's refusals are lasting after this many consecutive windows. */
const newWindowsMax = 2
/** So many refusals on one lot in one window end a lasting bidder's shared checks. A client's retries are fewer. */
const repeatsMax = 8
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
  /** Whether the bidder has reached `repeatsMax`. */
  isRepeating: boolean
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
  #sharedChecksLeft = { ...sharedChecksMax }
  /** This window's checks, by lot and bidder. */
  #repeats = new KeyedCounts()
  #windowFromMs = Number.NEGATIVE_INFINITY

  constructor(context: ScreenContext) {
    this.#context = context
  }

  /** Call when a bid was refused because the queue was full. */
  add(bidder: RefusedBidder, given: UnjudgedBid, isBusy = false): void {
    const { clock, cluster, service } = this.#context
    if (service.hasFreshRefusal) return

    const checks = this.#findChecks(bidder)
    if (!this.#takeCheck(checks)) return

    const bid = typeof given === 'function' ? given() : given
    if (bid === undefined || !reaches(bidder, bid.auctionId)) return

    const key = `${bid.auctionId} ${bidder.subject}`
    this.#repeats.add(key, 1)
    checks.isRepeating ||= this.#repeats.get(key) >= repeatsMax

    const groupId = cluster.groupOf(bid.auctionId)
    const batch = this.#batches.get(groupId) ?? []
    this.#batches.set(groupId, batch)
    batch.push({ bidder, bid: { ...bid, subject: subjectOf(bidder) }, isBusy })

    if (batch.length === 1) clock.setTimer(batchMs, () => void this.#check(groupId))
    else if (batch.length === refusalsPerReadMax) void this.#check(groupId)
  }

  #findChecks({ subject }: RefusedBidder): Checks {
    const nowMs = this.#context.clock.monotonicMs()
    const passedMs = nowMs - this.#windowFromMs
    if (passedMs >= windowMs) {
      this.#windowFromMs = nowMs
      this.#previousChecks = passedMs < 2 * windowMs ? this.#checks : new Map()
      this.#checks = new Map()
      this.#sharedChecksLeft = { ...sharedChecksMax }
      this.#repeats = new KeyedCounts()
    }

    let checks = this.#checks.get(subject)
    if (checks === undefined) {
      checks = {
        count: 0,
        windows: 1 + (this.#previousChecks.get(subject)?.windows ?? 0),
        isRepeating: false,
      }
      this.#checks.set(subject, checks)
    }
    return checks
  }

  #takeCheck(checks: Checks): boolean {
    checks.count += 1
    if (checks.count <= refusalChecksMax) return true

    const share = checks.windows > newWindowsMax ? 'lasting' : 'fresh'
    if ((share === 'lasting' && checks.isRepeating) || this.#sharedChecksLeft[share] === 0) return false
    this.#sharedChecksLeft[share] -= 1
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
