/** Paces a process's requests to one Stripe account, and backs off when Stripe responds with 429. */
import { Backoff } from '../runtime/backoff.ts'
import { sleep, systemClock } from '../runtime/clock.ts'
import { TokenBucket } from '../runtime/token-bucket.ts'

/** Rate plus burst is Stripe's limit for one second. */
const rates = { live: { perSecond: 80, burst: 20 }, test: { perSecond: 20, burst: 5 } }
const backoffLimits = { baseMs: 500, maxMs: 10_000 }
/** A request that would wait longer is not sent, because the decision to send it may be outdated by then. */
const waitMsMax = 30_000
const costMax = 16
/** The cost of a request falls by this factor with each accepted one, so the rate doubles after 35 of them. */
const recovery = 0.98

const limits = new Map<string, RateLimit>()

/** A server and a payments service in one process get the same limit. Separate processes adapt to each other by backing off. */
export function shareRateLimit(account: string, isLive: boolean): RateLimit {
  return limits.getOrInsertComputed(account, () => new RateLimit(isLive))
}

export class RateLimit {
  readonly #bucket: TokenBucket
  readonly #backoff = new Backoff(backoffLimits, Math.random)
  #queue: Promise<unknown> = Promise.resolve()
  #pausedUntilMs = 0
  /** Tokens for one request. Doubling it halves the rate. */
  #cost = 1

  constructor(isLive: boolean) {
    this.#bucket = new TokenBucket(isLive ? rates.live : rates.test, systemClock.monotonicMs())
  }

  /** Resolves when a request may be sent, in the order of the calls. Resolves to false if it must not be sent. */
  acquire(signal: AbortSignal): Promise<boolean> {
    const deadlineMs = systemClock.monotonicMs() + waitMsMax
    const acquired = this.#queue.then(async () => {
      while (!signal.aborted) {
        const nowMs = systemClock.monotonicMs()
        const waitMs = Math.max(this.#pausedUntilMs - nowMs, this.#bucket.debtMs(nowMs))
        if (nowMs + waitMs > deadlineMs) return false
        if (waitMs <= 0) {
          this.#bucket.charge(nowMs, this.#cost)
          return true
        }
        await sleep(systemClock, waitMs, signal)
      }
      return false
    })
    this.#queue = acquired
    return acquired
  }

  noteAccepted(): void {
    if (systemClock.monotonicMs() >= this.#pausedUntilMs) this.#backoff.reset()
    this.#cost = Math.max(1, this.#cost * recovery)
  }

  /** Pauses all requests. Refusals of the requests that were already in flight count as one. */
  noteRefused(): void {
    const nowMs = systemClock.monotonicMs()
    if (nowMs < this.#pausedUntilMs) return
    this.#pausedUntilMs = nowMs + this.#backoff.nextMs()
    this.#cost = Math.min(costMax, this.#cost * 2)
  }
}
