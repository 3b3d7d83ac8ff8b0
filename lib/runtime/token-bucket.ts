/**
 * Token bucket rate limiters: a single bucket, or one per key such as an address or a subject.
 *
 * In any period at most `burst + rate × seconds` passes, minus what is charged. The number of buckets is
 * limited. At the limit the least recently used bucket is dropped, and its key starts again with a full one.
 *
 * Source: docs/internals/spec.md RATE1.
 */

export interface Rate {
  /** Tokens added per second. Must be above 0. */
  readonly perSecond: number
  /** Capacity, at least 1. */
  readonly burst: number
}

export class TokenBucket {
  readonly #rate: Rate
  #tokens: number
  #atMs: number

  /** `nowMs` is a monotonic reading, here and below. */
  constructor(rate: Rate, nowMs: number) {
    this.#rate = rate
    this.#tokens = rate.burst
    this.#atMs = nowMs
  }

  /** Takes `cost` and returns 0, or takes nothing and returns the milliseconds until it can succeed (above 0). */
  take(nowMs: number, cost = 1): number {
    this.#refill(nowMs)
    if (this.#tokens >= cost) {
      this.#tokens -= cost
      return 0
    }
    return Math.max(
      1,
      Math.ceil(((Math.min(cost, this.#rate.burst) - this.#tokens) * 1000) / this.#rate.perSecond),
    )
  }

  /** Takes `cost` unconditionally. The balance may go negative, and nothing passes until it has refilled. */
  charge(nowMs: number, cost: number): void {
    this.#refill(nowMs)
    this.#tokens -= cost
  }

  /** Returns 0 if the balance is positive, or else the milliseconds until it is. For callers that `charge` afterwards. */
  debtMs(nowMs: number): number {
    this.#refill(nowMs)
    return this.#tokens > 0 ? 0 : Math.ceil((-this.#tokens * 1000) / this.#rate.perSecond) + 1
  }

  #refill(nowMs: number): void {
    const refill = ((nowMs - this.#atMs) * this.#rate.perSecond) / 1000
    if (refill <= 0) return
    this.#tokens = Math.min(this.#rate.burst, this.#tokens + refill)
    this.#atMs = nowMs
  }
}

export class KeyedBuckets {
  readonly #rate: Rate
  readonly #keysMax: number
  readonly #buckets = new Map<string, TokenBucket>()
  /** Caches the most recently used bucket, because the frames of one socket arrive in a row. */
  #newest: { readonly key: string; readonly bucket: TokenBucket } | undefined

  constructor(rate: Rate, keysMax: number) {
    this.#rate = rate
    this.#keysMax = keysMax
  }

  get size(): number {
    return this.#buckets.size
  }

  /** As `TokenBucket.take`, from the bucket of a key. */
  take(key: string, nowMs: number, cost = 1): number {
    return this.#bucketOf(key, nowMs).take(nowMs, cost)
  }

  charge(key: string, nowMs: number, cost: number): void {
    this.#bucketOf(key, nowMs).charge(nowMs, cost)
  }

  #bucketOf(key: string, nowMs: number): TokenBucket {
    if (this.#newest?.key === key) return this.#newest.bucket
    let bucket = this.#buckets.get(key)
    if (bucket === undefined) {
      if (this.#buckets.size >= this.#keysMax) this.#forgetOldest()
      bucket = new TokenBucket(this.#rate, nowMs)
    } else this.#buckets.delete(key)
    this.#buckets.set(key, bucket)
    this.#newest = { key, bucket }
    return bucket
  }

  #forgetOldest(): void {
    const oldest = this.#buckets.keys().next()
    if (oldest.done !== true) this.#buckets.delete(oldest.value)
  }
}
