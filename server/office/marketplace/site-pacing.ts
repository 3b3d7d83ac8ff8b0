/**
 * Decides which lane of a site's webhook may post next.
 *
 * Lanes do not wait for each other, and a stuck lane has its own backoff. All posts share the slots of
 * site-slots.ts. An event that has failed once probably met a crowded receiver, so it still counts as a first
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
import { type SiteSlots, slotsMax } from './site-slots.ts'

/** An event that has failed before may hang, so its post gives up its slot after this time. */
const repeatHoldsSlotMs = 900
/** The most retries in flight. */
const retriesMax = 4
/** The longest wait before a failed event is due again. */
const backoffMsMax = 300_000
/** With a lower value, a shorter row of refused sales delays a good one. With a higher one, an outage starts with more requests. */
const newFailuresMax = 32
/** The longest gap between probes. A receiver that is down gets one request in this time, and a new sale may wait as long. */
const probeGapMsMax = 30_000

const findBackoffMs = (failures: number): number => Math.min(backoffMsMax, 500 * 2 ** failures)

/** An event's own backoff grows slowly, because a busy receiver may refuse a good event many times. */
const findEventBackoffMs = (failures: number): number => Math.min(backoffMsMax, 1_000 * failures)

/** A longer wait than any backoff delay was set by a wrong clock. */
export const isDue = (atMs: number, nowMs: number): boolean =>
  atMs <= nowMs || atMs - nowMs > 2 * backoffMsMax

/** A lane's use of a slot, for one post. */
export interface Attempt {
  readonly lane: Lane
  /** Whether its event has failed more than once. */
  readonly isRetry: boolean
  readonly isProbe: boolean
  readonly startedAtMs: number
}

export class SitePacing {
  readonly #slots: SiteSlots
  readonly #timeoutMs: number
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

  constructor(webhook: SiteWebhook, lanes: SiteLanes, slots: SiteSlots, timeoutMs: number) {
    const { backlog = noBacklog, failures, lastError } = webhook
    this.#slots = slots
    this.#timeoutMs = timeoutMs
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
    const slots = this.#slots.count(this.#inFlight.size, nowMs)
    if (this.#countHeldSlots(nowMs) >= slots || this.#inFlight.size >= slotsMax) return undefined

    const { stored, unstored } = this.#lanes.list()
    const retryCount = [...this.#inFlight.values()].filter(({ isRetry }) => isRetry).length
    const firstCount = this.#inFlight.size - retryCount
    const isFailing = this.#failures > 0
    const mayProbe = !isFailing || isDue(this.#probeAtMs, nowMs)
    const due = stored
      .filter(this.#isReady)
      .filter(({ stuck }) => stuck === undefined || (mayProbe && isDue(stuck.retryAtMs, nowMs)))
    const [untried, failed] = partition(due, ({ stuck }) => stuck === undefined || stuck.failures === 1)

    // Retries leave a slot free for first attempts, unless there is only one.
    const mayRetry = retryCount < clamp(slots - 1, 1, retriesMax)
    const retried = mayRetry ? this.#chooseRetry(failed) : undefined
    const retry = retried && { lane: retried, isRetry: true, isProbe: isFailing, startedAtMs: nowMs }
    if (retry !== undefined && !isFailing) return retry

    const isProbe = untried.length > 0 && this.#newFailures + firstCount >= newFailuresMax
    // The latest sale is the probe, so that it need not wait for a long row of refused ones.
    let lane = (isProbe ? maxBy : minBy)(untried, ({ atMs }) => atMs)
    if (!isFailing || firstCount === 0) lane ??= minBy(unstored.filter(this.#isReady), ({ atMs }) => atMs)
    if (lane === undefined || (isProbe && !mayProbe)) return retry
    return {
      lane,
      isRetry: false,
      isProbe: isProbe || (isFailing && lane.stuck !== undefined),
      startedAtMs: nowMs,
    }
  }

  /** Few failures suggest a good event, but so does a long wait through an outage. So probes alternate between the two. */
  #chooseRetry(failed: readonly Lane[]): Lane | undefined {
    const order = this.#failures % 2 === 0 ? 'failures' : 'retryAtMs'
    return minBy(failed, ({ stuck }) => stuck?.[order] ?? 0)
  }

  #countHeldSlots(nowMs: number): number {
    const holdsSlot = ({ lane, startedAtMs }: Attempt): boolean =>
      lane.stuck === undefined || nowMs - startedAtMs < repeatHoldsSlotMs
    return [...this.#inFlight.values()].filter(holdsSlot).length
  }

  #isSlow({ startedAtMs }: Attempt, nowMs: number): boolean {
    return nowMs - startedAtMs >= this.#timeoutMs / 2
  }

  start(attempt: Attempt, nowMs: number): void {
    this.#inFlight.set(attempt.lane, attempt)
    if (attempt.isProbe) this.#probeAtMs = nowMs + Math.min(probeGapMsMax, findBackoffMs(this.#failures + 1))
  }

  succeed(attempt: Attempt, nowMs: number): void {
    const used = this.#inFlight.size
    this.#inFlight.delete(attempt.lane)
    this.#lanes.advance(attempt.lane)
    if (this.#heldUntilMs !== undefined) return

    this.#slots.noteDelivery(used, this.#isSlow(attempt, nowMs), attempt.startedAtMs, nowMs)
    this.#failures = 0
    this.#newFailures = 0
  }

  fail(attempt: Attempt, event: SiteEvent, reason: string, nowMs: number): void {
    const { isProbe, lane } = attempt
    this.#lowerSlots(attempt, nowMs)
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
    const retryAtMs = nowMs + findEventBackoffMs(failures)
    lane.stuck = { eventId: event.id, kind: event.kind, failures, lastError: reason, retryAtMs }
  }

  /** An event that keeps failing says nothing about the receiver's limit. Call while the post still counts as in flight. */
  #lowerSlots(attempt: Attempt, nowMs: number): void {
    if (!this.#isSlow(attempt, nowMs)) {
      if (!attempt.isRetry) this.#slots.noteRefusal(this.#inFlight.size, nowMs)
    } else if (attempt.lane.stuck === undefined) {
      this.#slots.noteTimeout(this.#countHeldSlots(nowMs), attempt.startedAtMs, nowMs)
    }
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
