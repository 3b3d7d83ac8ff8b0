/**
 * Decides which message may use a connection next, by priority, rate limit and daily quota.
 *
 *   sending ── the account is refused ──► paused ── after a delay ──► one probe ── accepted ──► sending
 *                                           ▲────────── refused: the delay doubles ──┘
 */
import type { CancelTimer, Clock } from '../runtime/clock.ts'
import type { Logger } from '../runtime/logger.ts'
import type { AccountProblem, MailError } from './mail-error.ts'
import type { SentCount } from './sent-count.ts'

/** In order of sending. A test message ignores a pause and the quota, so that staff can see the server's reply. */
const priorities = ['test', 'code', 'billing', 'notice', 'interest'] as const
export type MailPriority = (typeof priorities)[number]

/** A priority waits once this share of the daily quota is used, which keeps the rest for those before it. */
const quotaShares = { test: Number.POSITIVE_INFINITY, code: 1, billing: 0.9, notice: 0.6, interest: 0.4 }
const firstPauseMs = 5_000
/** Someone is waiting for a code, so it probes sooner. */
const longestPauseMs = { test: 0, code: 30_000, billing: 600_000, notice: 600_000, interest: 600_000 }
const quotaCheckMs = 61_000

export interface MailPause {
  readonly problem: AccountProblem
  readonly reason: string
  readonly sinceMs: number
}

interface Pause extends MailPause {
  /** When the latest probe was refused, on the monotonic clock. */
  readonly refusedMs: number
  readonly delayMs: number
}

export interface MailQuota {
  readonly limit: number
  /** Messages sent in the last 24 hours. */
  readonly used: number
  /** How many more would be sent without a delay, after those that are waiting. */
  readonly billingLeft: number
  readonly noticesLeft: number
}

/** Frees the connection. `skipped` means that the message was not given to the mail server. */
type Release = (outcome: 'sent' | 'skipped' | MailError) => void

interface SendQueueParts {
  readonly connections: number
  readonly intervalMs: number
  readonly quota: { readonly limit: number; readonly sent: SentCount } | undefined
  readonly clock: Clock
  readonly logger: Logger
}

export class SendQueue {
  #parts: SendQueueParts
  readonly #waiting: Record<MailPriority, Set<(mayStart: boolean) => void>> = {
    test: new Set(),
    code: new Set(),
    billing: new Set(),
    notice: new Set(),
    interest: new Set(),
  }
  #inFlight = 0
  #nextStartMs = 0
  #pause: Pause | undefined
  /** The shares of the quota whose end has been logged. */
  readonly #usedUp = new Set<'interest' | 'notice'>()
  #isStopped = false
  #cancelTimer: CancelTimer = () => undefined

  constructor(parts: SendQueueParts) {
    this.#parts = parts
  }

  /** Takes the limits of another account, which ends a pause. The waiting messages keep their places. */
  changeLimits(limits: Pick<SendQueueParts, 'connections' | 'intervalMs' | 'quota'>): void {
    this.#parts = { ...this.#parts, ...limits }
    this.#pause = undefined
    this.#startNext()
  }

  get pause(): MailPause | undefined {
    return this.#pause
  }

  get quota(): MailQuota | undefined {
    const { quota } = this.#parts
    if (quota === undefined) return undefined
    const left = (priority: MailPriority): number =>
      Math.max(0, this.#countAllowed(priority) - this.countWaiting(priority))
    const { limit, sent } = quota
    return { limit, used: sent.total, billingLeft: left('billing'), noticesLeft: left('notice') }
  }

  /** Counts the waiting messages of this priority and the more urgent ones. */
  countWaiting(priority: MailPriority = 'interest'): number {
    const ahead = priorities.slice(0, priorities.indexOf(priority) + 1)
    return ahead.reduce((sum, one) => sum + this.#waiting[one].size, 0)
  }

  /** Says why a message of this priority would wait for more than a connection, if it would. */
  explainDelay(priority: MailPriority): string | undefined {
    if (this.#countAllowed(priority) <= 0) return 'The daily quota has no room for this message yet.'
    return this.#measurePause(priority) > 0 ? this.#pause?.reason : undefined
  }

  /** Waits until a message may be sent. Returns `undefined` if `signal` aborts or the queue stops first. */
  take(priority: MailPriority, signal: AbortSignal): Promise<Release | undefined> {
    if (signal.aborted || this.#isStopped) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      const leave = (): void => {
        this.#waiting[priority].delete(start)
        resolve(undefined)
        if (this.countWaiting() === 0) this.#cancelTimer()
      }
      const start = (mayStart: boolean): void => {
        signal.removeEventListener('abort', leave)
        const pause = this.#pause
        resolve(mayStart ? (outcome) => this.#release(outcome, pause) : undefined)
      }
      signal.addEventListener('abort', leave, { once: true })
      this.#waiting[priority].add(start)
      this.#startNext()
    })
  }

  /** Turns away the waiting messages and all later ones, so that a shutdown waits only for those in flight. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer()
    for (const waiting of Object.values(this.#waiting)) {
      for (const start of waiting) start(false)
      waiting.clear()
    }
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Lets the next message probe the mail server without waiting for the pause to end. */
  probeNow(): void {
    if (this.#pause !== undefined) this.#pause = { ...this.#pause, delayMs: 0 }
    this.#startNext()
  }

  /** `pause` is the one under which the message started. A message that started before a pause says nothing new about it. */
  #release(outcome: Parameters<Release>[0], pause: Pause | undefined): void {
    const { clock, intervalMs, logger, quota } = this.#parts
    const isCurrent = pause?.refusedMs === this.#pause?.refusedMs
    this.#inFlight -= 1
    if (outcome === 'skipped') this.#nextStartMs -= intervalMs
    else if (outcome === 'sent') {
      quota?.sent.add()
      if (isCurrent && pause !== undefined) {
        this.#pause = undefined
        logger.info('mail_resumed', { waiting: this.countWaiting() })
      }
    } else if (isCurrent && outcome.problem !== undefined) {
      const { problem, message: reason } = outcome
      const delayMs = Math.min(Math.max(firstPauseMs, 2 * (pause?.delayMs ?? 0)), longestPauseMs.notice)
      const sinceMs = pause?.sinceMs ?? clock.nowMs()
      this.#pause = { problem, reason, sinceMs, refusedMs: clock.monotonicMs(), delayMs }
      logger.warn('mail_paused', { reason, retryInMs: delayMs })
    }
    this.#startNext()
  }

  #startNext(): void {
    const { clock, connections, intervalMs } = this.#parts
    this.#cancelTimer()
    while (this.#inFlight < (this.#pause === undefined ? connections : 1)) {
      const priority = priorities.find((one) => this.#waiting[one].size > 0)
      if (priority === undefined) return
      const nowMs = clock.monotonicMs()
      const isAtQuota = this.#countAllowed(priority) <= 0
      this.#reportQuota(priority, isAtQuota)
      const waitMs = isAtQuota
        ? quotaCheckMs
        : Math.max(this.#measurePause(priority), this.#nextStartMs - nowMs)
      if (waitMs > 0) {
        this.#cancelTimer = clock.setTimer(Math.ceil(waitMs), () => this.#startNext())
        return
      }
      const [start = () => undefined] = this.#waiting[priority]
      this.#waiting[priority].delete(start)
      this.#inFlight += 1
      this.#nextStartMs = nowMs + intervalMs
      start(true)
    }
  }

  /** Warns once when notices of interests start to wait, and once when any other mail does. */
  #reportQuota(priority: MailPriority, isAtQuota: boolean): void {
    const share = priority === 'interest' ? priority : 'notice'
    if (isAtQuota && !this.#usedUp.has(share))
      this.#parts.logger.warn('mail_quota_reached', { priority, ...this.quota })

    if (isAtQuota) this.#usedUp.add(share)
    else if (priority === share) this.#usedUp.delete(share)
  }

  /** Milliseconds until a message of this priority may probe. */
  #measurePause(priority: MailPriority): number {
    if (this.#pause === undefined) return 0
    const { delayMs, refusedMs } = this.#pause
    return refusedMs + Math.min(delayMs, longestPauseMs[priority]) - this.#parts.clock.monotonicMs()
  }

  #countAllowed(priority: MailPriority): number {
    const { quota } = this.#parts
    if (quota === undefined) return Number.POSITIVE_INFINITY
    return Math.ceil(quota.limit * quotaShares[priority]) - quota.sent.total - this.#inFlight
  }
}
