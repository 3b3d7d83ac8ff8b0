/**
 * Decides which message may use a connection next, by priority, rate limit and daily quota.
 *
 *   sending ── the account is refused ──► paused ── after a delay ──► one probe ── accepted ──► sending
 *                                           ▲────────── refused: the delay doubles ──┘
 *
 * A mail server may take minutes for a message. Somebody waits for a code or a test, so each slow message lets one of those
 * use an extra connection.
 */
import type { CancelTimer, Clock } from '../runtime/clock.ts'
import type { Logger } from '../runtime/logger.ts'
import { type AccountProblem, type MailError, UnconfirmedMailError } from './mail-error.ts'
import type { SentCount } from './sent-count.ts'

/** In order of sending. A test message ignores a pause and the quota, so that staff can see the server's reply. */
const priorities = ['test', 'code', 'billing', 'notice', 'interest'] as const
export type MailPriority = (typeof priorities)[number]

/** A priority waits once this share of the daily quota is used, which keeps the rest for those before it. */
const quotaShares = { test: Number.POSITIVE_INFINITY, code: 1, billing: 0.9, notice: 0.6, interest: 0.6 }
/** Notices of matching auctions also wait once they alone have used this share. */
const interestsShare = 0.2
const firstPauseMs = 5_000
/** Someone is waiting for a code, so it probes sooner. */
const longestPauseMs = { test: 0, code: 30_000, billing: 600_000, notice: 600_000, interest: 600_000 }
const quotaCheckMs = 61_000
/** With less, an ordinary burst would open more connections than the provider allows. */
const slowAfterMs = 5_000
const awaited: readonly MailPriority[] = ['test', 'code']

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

/** `skipped` means that the message was not given to the mail server. */
type Outcome = 'sent' | 'skipped' | MailError

/** A message's right to use a connection. */
interface Turn {
  /** On the monotonic clock. */
  readonly startedMs: number
  readonly priority: MailPriority
  /** The usual connections are all taken. */
  readonly isExtra: boolean
  /** Frees the connection. */
  release(outcome: Outcome): void
}

interface SendQueueParts {
  readonly connections: number
  readonly intervalMs: number
  readonly quota:
    | { readonly limit: number; readonly sent: SentCount; readonly interests: SentCount }
    | undefined
  readonly clock: Clock
  readonly logger: Logger
}

export class SendQueue {
  #parts: SendQueueParts
  readonly #waiting: Record<MailPriority, Set<(connection?: 'usual' | 'extra') => void>> = {
    test: new Set(),
    code: new Set(),
    billing: new Set(),
    notice: new Set(),
    interest: new Set(),
  }
  /** Oldest first. */
  readonly #inFlight = new Set<Turn>()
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
    // Messages in flight use the previous account's connections, and may hang there for minutes.
    this.#inFlight.clear()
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
  take(priority: MailPriority, signal: AbortSignal): Promise<Turn | undefined> {
    if (signal.aborted || this.#isStopped) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      const leave = (): void => {
        this.#waiting[priority].delete(start)
        resolve(undefined)
        if (this.countWaiting() === 0) this.#cancelTimer()
      }
      const start = (connection?: 'usual' | 'extra'): void => {
        signal.removeEventListener('abort', leave)
        resolve(connection && this.#beginTurn(priority, connection === 'extra'))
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
      for (const start of waiting) start()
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

  #beginTurn(priority: MailPriority, isExtra: boolean): Turn {
    const pause = this.#pause
    const turn: Turn = {
      startedMs: this.#parts.clock.monotonicMs(),
      priority,
      isExtra,
      release: (outcome) => {
        this.#inFlight.delete(turn)
        if (outcome === 'sent' || outcome instanceof UnconfirmedMailError) this.#countSent(priority)
        this.#release(outcome, pause)
      },
    }
    this.#inFlight.add(turn)
    return turn
  }

  #countSent(priority: MailPriority): void {
    const { quota } = this.#parts
    quota?.sent.add()
    if (priority === 'interest') quota?.interests.add()
  }

  /** `pause` is the one under which the message started. A message that started before a pause says nothing new about it. */
  #release(outcome: Outcome, pause: Pause | undefined): void {
    const { clock, intervalMs, logger } = this.#parts
    const isCurrent = pause?.refusedMs === this.#pause?.refusedMs
    if (outcome === 'skipped') this.#nextStartMs -= intervalMs
    else if (outcome === 'sent') {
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
    const { clock, intervalMs } = this.#parts
    this.#cancelTimer()
    for (;;) {
      const priority = priorities.find((one) => this.#waiting[one].size > 0)
      if (priority === undefined) return
      const nowMs = clock.monotonicMs()
      const connection = this.#findConnection(priority, nowMs)
      if (connection === undefined) {
        this.#wakeWhenSlow(nowMs)
        return
      }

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
      this.#nextStartMs = nowMs + intervalMs
      start(connection)
    }
  }

  #findConnection(priority: MailPriority, nowMs: number): 'usual' | 'extra' | undefined {
    const turns = [...this.#inFlight]
    const isSlow = ({ startedMs }: Turn): boolean => nowMs - startedMs >= slowAfterMs
    // A pause allows one probe at a time, which does not wait for a slow message.
    if (this.#pause !== undefined && !turns.every(isSlow)) return undefined

    const usual = turns.filter(({ isExtra }) => !isExtra)
    if (usual.length < this.#parts.connections) return 'usual'
    const extraCount = turns.length - usual.length
    return awaited.includes(priority) && extraCount < usual.filter(isSlow).length ? 'extra' : undefined
  }

  #wakeWhenSlow(nowMs: number): void {
    const next = [...this.#inFlight].find(({ startedMs }) => nowMs - startedMs < slowAfterMs)
    if (next === undefined) return
    const waitMs = Math.ceil(next.startedMs + slowAfterMs - nowMs)
    this.#cancelTimer = this.#parts.clock.setTimer(waitMs, () => this.#startNext())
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
    const allowed = Math.ceil(quota.limit * quotaShares[priority]) - quota.sent.total - this.#inFlight.size
    if (priority !== 'interest') return allowed

    const inFlight = [...this.#inFlight].filter((turn) => turn.priority === priority).length
    return Math.min(allowed, Math.ceil(quota.limit * interestsShare) - quota.interests.total - inFlight)
  }
}
