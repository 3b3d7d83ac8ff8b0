/**
 * Decides which lane of a site's webhook may post next.
 *
 * Lanes do not wait for each other. A stuck lane has its own backoff. A retry starts only while a slot is free, but
 * keeps no first attempt from that slot.
 *
 * One limit protects a receiver that is down. From a failure until the next delivery, retries are probes: they start one at a
 * time, with a growing gap. First attempts become probes only after `newFailuresMax` of them have failed, and go before retries.
 * Source: docs/internals/spec.md SELLER4.
 */
import { maxBy, minBy } from 'es-toolkit'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { noBacklog } from './site-backlog.ts'
import type { SiteWebhook } from './site-events.ts'
import type { Lane, SiteLanes } from './site-lanes.ts'

/** The most first attempts in flight to one webhook. A receiver that takes 50 ms then gets up to 320 events per second. */
export const concurrencyMax = 16
/** The least that a healthy webhook starts with. With one, a handler that hangs would hold up every sale. */
const startingConcurrencyMin = 2
/** An event that has failed this often is the cause of its next failure too, however crowded the receiver is. */
const crowdedFailuresMax = 3
/** The most retries in flight, beside the first attempts. */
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

/** A lane's use of a slot, for one post. */
export interface Attempt {
  readonly lane: Lane
  readonly isRetry: boolean
  readonly isProbe: boolean
}

export class SitePacing {
  /** The slots for first attempts. They halve when a post fails in a crowd, and grow slowly with deliveries. */
  concurrency: number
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

  constructor(webhook: SiteWebhook, lanes: SiteLanes, concurrency: number) {
    const { backlog = noBacklog, failures, lastError } = webhook
    this.concurrency = failures === 0 ? Math.max(startingConcurrencyMin, concurrency) : concurrency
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
    const { stored, unstored } = this.#lanes.list()
    const ready = stored.filter(this.#isReady)
    const retryCount = [...this.#inFlight.values()].filter(({ isRetry }) => isRetry).length
    const firstCount = this.#inFlight.size - retryCount
    const isFailing = this.#failures > 0
    const mayProbe = !isFailing || isDue(this.#probeAtMs, nowMs)

    const untried = ready.filter(({ stuck }) => stuck === undefined)
    if (firstCount + 1 <= this.concurrency) {
      const isProbe = untried.length > 0 && this.#newFailures + firstCount >= newFailuresMax
      // The latest sale is the probe, so that it need not wait for a long row of refused ones.
      let lane = (isProbe ? maxBy : minBy)(untried, ({ atMs }) => atMs)
      if (!isFailing || firstCount === 0) lane ??= minBy(unstored.filter(this.#isReady), ({ atMs }) => atMs)
      if (lane !== undefined && (mayProbe || !isProbe)) return { lane, isRetry: false, isProbe }
    }

    if (retryCount >= retriesMax || this.#inFlight.size + 1 > this.concurrency || !mayProbe) return undefined
    const due = ready.filter(({ stuck }) => stuck !== undefined && isDue(stuck.retryAtMs, nowMs))
    const lane = minBy(due, ({ stuck }) => stuck?.failures ?? 0)
    return lane && { lane, isRetry: true, isProbe: isFailing }
  }

  start(attempt: Attempt, nowMs: number): void {
    this.#inFlight.set(attempt.lane, attempt)
    if (attempt.isProbe) this.#probeAtMs = nowMs + Math.min(probeGapMsMax, findBackoffMs(this.#failures + 1))
  }

  succeed({ lane }: Attempt): void {
    this.#inFlight.delete(lane)
    this.#lanes.advance(lane)
    if (this.#heldUntilMs !== undefined) return

    this.concurrency = Math.min(concurrencyMax, this.concurrency + 1 / concurrencyMax)
    this.#failures = 0
    this.#newFailures = 0
  }

  fail({ isProbe, isRetry, lane }: Attempt, event: SiteEvent, reason: string, nowMs: number): void {
    const isCrowded = this.#inFlight.size > Math.max(1, this.concurrency / 2)
    const failures = (lane.stuck?.failures ?? 0) + 1
    if (isCrowded && failures <= crowdedFailuresMax) this.concurrency = Math.max(1, this.concurrency / 2)

    this.#inFlight.delete(lane)
    this.#lastError = reason
    const isStored = this.#lanes.list().stored.includes(lane)
    const beginsRow = this.#failures === 0
    const beginsHold = !isStored && this.#heldUntilMs === undefined

    if (beginsRow || beginsHold || isProbe) this.#failures += 1
    if (!isRetry) this.#newFailures += 1
    if (beginsRow) this.#probeAtMs = nowMs + findBackoffMs(1)
    if (beginsHold) this.#heldUntilMs = nowMs + findBackoffMs(this.#failures)
    if (!isStored) return

    const retryAtMs = nowMs + findBackoffMs(failures)
    lane.stuck = { eventId: event.id, kind: event.kind, failures, lastError: reason, retryAtMs }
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
