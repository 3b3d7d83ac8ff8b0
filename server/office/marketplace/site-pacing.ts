/**
 * Decides which lane of a site's webhook may post next.
 *
 * Lanes do not wait for each other, and a stuck lane has its own backoff. All posts share a number of slots, which follows
 * what the receiver takes. An event that has failed once probably met a crowded receiver, so it still counts as a first
 * attempt. Later attempts are retries, and may use only a few of the slots.
 *
 * A receiver that is down gets few requests. From a failure until the next delivery, retries start one at a time, with a
 * growing gap. Such a post is called a probe. First attempts become probes only after `newFailuresMax` of them have failed.
 * Source: docs/internals/spec.md SELLER4.
 */
import { clamp, maxBy, minBy, partition } from 'es-toolkit'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { noBacklog } from './site-backlog.ts'
import type { SiteWebhook } from './site-events.ts'
import type { Lane, SiteLanes } from './site-lanes.ts'

/** The most posts in flight to one webhook. A receiver that takes 50 ms then gets up to 320 events per second. */
export const concurrencyMax = 16
/** With fewer, one handler that hangs would hold up every sale. Only a receiver that refuses two posts at a time gets fewer. */
const concurrencyMin = 2
/** The slots that a delivery adds. A slot is doubtful if the receiver has refused it, or if those below it are not all in use. */
const slotsPerDelivery = { usual: 1 / 2, doubtful: 1 / 16 }
/** The most retries in flight. */
const retriesMax = 4
/** The longest wait before a failed event is due again. */
const backoffMsMax = 300_000
/** With a lower value, a shorter row of refused sales delays a good one. With a higher one, an outage starts with more requests. */
const newFailuresMax = 32
/** The longest gap between probes. A receiver that is down gets one request in this time, and a new sale may wait as long. */
const probeGapMsMax = 30_000

const findBackoffMs = (failures: number): number => Math.min(backoffMsMax, 500 * 2 ** failures)

/** A longer wait than any backoff delay was set by a wrong clock. */
export const isDue = (atMs: number, nowMs: number): boolean =>
  atMs <= nowMs || atMs - nowMs > 2 * backoffMsMax

/** What a server remembers of a receiver's capacity. */
export interface Capacity {
  /** The slots for posts. */
  concurrency: number
  /** They grow slowly while they are below this, which is a little more than the slot that was last refused. */
  slowBelow?: number
  /** The slots before the latest row of failures, which may outlast a lease. */
  slotsBeforeRow?: number
}

/** A lane's use of a slot, for one post. */
export interface Attempt {
  readonly lane: Lane
  /** Whether its event has failed more than once. */
  readonly isRetry: boolean
  readonly isProbe: boolean
}

export class SitePacing {
  readonly #capacity: Capacity
  readonly #lanes: SiteLanes
  readonly #inFlight = new Map<Lane, Attempt>()
  /** Lanes whose pages could not be read. They wait for `retryReads`. */
  readonly #unreadable = new Set<Lane>()
  #failures: number
  #newFailures: number
  #probeAtMs: number
  #lastError: string | undefined
  /** Set when a lane fails that is not stored. Its backoff can only be stored as that of the whole webhook. */
  #heldUntilMs: number | undefined

  constructor(webhook: SiteWebhook, lanes: SiteLanes, capacity: Capacity) {
    const { backlog = noBacklog, failures, lastError } = webhook
    this.#capacity = capacity
    this.#lanes = lanes
    this.#failures = failures
    this.#newFailures = failures === 0 ? 0 : backlog.newFailures
    this.#probeAtMs = backlog.probeAtMs
    this.#lastError = lastError
  }

  get isIdle(): boolean {
    return this.#inFlight.size === 0
  }

  /** Returns an attempt that may start now, if there is one. Call `start` before choosing another. */
  choose(nowMs: number): Attempt | undefined {
    if (this.#heldUntilMs !== undefined) return undefined
    const slots = Math.floor(this.#capacity.concurrency)
    if (this.#inFlight.size >= slots) return undefined

    const { stored, unstored } = this.#lanes.list()
    const retryCount = [...this.#inFlight.values()].filter(({ isRetry }) => isRetry).length
    const firstCount = this.#inFlight.size - retryCount
    const isFailing = this.#failures > 0
    const mayProbe = !isFailing || isDue(this.#probeAtMs, nowMs)
    const due = stored
      .filter(this.#isReady)
      .filter(({ stuck }) => stuck === undefined || (mayProbe && isDue(stuck.retryAtMs, nowMs)))
    const [untried, failed] = partition(due, ({ stuck }) => stuck === undefined || stuck.failures === 1)

    // A retry may hang, so retries leave a slot free for first attempts, unless there is only one.
    const mayRetry = retryCount < clamp(slots - 1, 1, retriesMax)
    const retried = mayRetry ? minBy(failed, ({ stuck }) => stuck?.failures ?? 0) : undefined
    const retry = retried && { lane: retried, isRetry: true, isProbe: isFailing }
    if (retry !== undefined && !isFailing) return retry

    const isProbe = untried.length > 0 && this.#newFailures + firstCount >= newFailuresMax
    // The latest sale is the probe, so that it need not wait for a long row of refused ones.
    let lane = (isProbe ? maxBy : minBy)(untried, ({ atMs }) => atMs)
    if (!isFailing || firstCount === 0) lane ??= minBy(unstored.filter(this.#isReady), ({ atMs }) => atMs)
    if (lane === undefined || (isProbe && !mayProbe)) return retry
    return { lane, isRetry: false, isProbe: isProbe || (isFailing && lane.stuck !== undefined) }
  }

  start(attempt: Attempt, nowMs: number): void {
    this.#inFlight.set(attempt.lane, attempt)
    if (attempt.isProbe) this.#probeAtMs = nowMs + Math.min(probeGapMsMax, findBackoffMs(this.#failures + 1))
  }

  succeed({ lane }: Attempt): void {
    const capacity = this.#capacity
    const isFull = this.#inFlight.size >= Math.floor(capacity.concurrency)
    this.#inFlight.delete(lane)
    this.#lanes.advance(lane)
    if (this.#heldUntilMs !== undefined) return

    const isPromising = isFull && capacity.concurrency >= (capacity.slowBelow ?? 0)
    const added = isPromising ? slotsPerDelivery.usual : slotsPerDelivery.doubtful
    capacity.concurrency = Math.min(concurrencyMax, capacity.concurrency + added)
    this.#failures = 0
    this.#newFailures = 0
  }

  fail({ isProbe, isRetry, lane }: Attempt, event: SiteEvent, reason: string, nowMs: number): void {
    if (!isRetry) this.#lowerSlots()
    this.#inFlight.delete(lane)
    this.#lastError = reason
    const isStored = this.#lanes.list().stored.includes(lane)
    const beginsRow = this.#failures === 0
    const beginsHold = !isStored && this.#heldUntilMs === undefined

    if (beginsRow || beginsHold || isProbe) this.#failures += 1
    if (lane.stuck === undefined) this.#newFailures += 1
    if (beginsRow) this.#probeAtMs = nowMs + findBackoffMs(1)
    if (beginsHold) this.#heldUntilMs = nowMs + findBackoffMs(this.#failures)
    if (!isStored) return

    const failures = (lane.stuck?.failures ?? 0) + 1
    const retryAtMs = nowMs + findBackoffMs(failures)
    lane.stuck = { eventId: event.id, kind: event.kind, failures, lastError: reason, retryAtMs }
  }

  /**
   * A failure is a sign of a crowded receiver if every slot is in use, or if it follows another failure while other posts are in flight.
   * The slots then fall below the number in use. Call while the post still counts as in flight.
   */
  #lowerSlots(): void {
    const capacity = this.#capacity
    const slots = Math.floor(capacity.concurrency)
    if (this.#failures === 0) capacity.slotsBeforeRow = slots
    const { slotsBeforeRow = concurrencyMax } = capacity
    const used = this.#inFlight.size
    const isCrowded = used >= slots || (this.#failures > 0 && used > 1)
    if (!isCrowded) return

    const slotsMin = slotsBeforeRow > concurrencyMin ? concurrencyMin : 1
    capacity.concurrency = Math.max(slotsMin, Math.min(slots, used) - 1)

    // A row that takes most of the slots is an outage or a first burst, and says little about the receiver's limit.
    const isNearLimit = capacity.concurrency >= slotsBeforeRow / 2
    capacity.slowBelow = isNearLimit ? capacity.concurrency + 1.25 : 0
  }

  /** Ends an attempt that says nothing about the receiver, because it had no event to post or was cut short. */
  cancel({ isProbe, lane }: Attempt): void {
    this.#inFlight.delete(lane)
    if (isProbe) this.#probeAtMs = 0
    if (lane.events.length === 0 && this.#lanes.isBehind(lane)) this.#unreadable.add(lane)
  }

  /** Call once in a while, so that the lanes of a group that was down continue. */
  retryReads(): void {
    this.#unreadable.clear()
  }

  /** The webhook as it is now, without a lease. */
  describe({ backlog: _, lastError: __, ...kept }: SiteWebhook): SiteWebhook {
    const { lateSales, positions, waitingAtMs } = this.#lanes.describe()
    const isWaiting = lateSales.length > 0 || waitingAtMs !== undefined
    const failures = isWaiting ? this.#failures : 0
    const backlog = {
      lateSales,
      ...(waitingAtMs !== undefined && { waitingAtMs }),
      newFailures: this.#newFailures,
      probeAtMs: this.#probeAtMs,
    }
    return {
      ...kept,
      positions,
      failures,
      notBeforeMs: this.#heldUntilMs ?? 0,
      ...(failures > 0 && this.#lastError !== undefined && { lastError: this.#lastError }),
      ...(lateSales.length > 0 && { backlog }),
    }
  }

  readonly #isReady = (lane: Lane): boolean =>
    (lane.events.length > 0 || this.#lanes.isBehind(lane)) &&
    !this.#inFlight.has(lane) &&
    !this.#unreadable.has(lane)
}
