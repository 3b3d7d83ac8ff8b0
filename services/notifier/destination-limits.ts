/**
 * Per-host and per-IP rate and concurrency limits for webhook delivery.
 *
 * A `Destination` is a host with its port, or an IP address. Its rate limit depends on its standing:
 * `unknown` until a challenge is answered there, then `answered`, or `confirmed` if the challenge was echoed.
 *
 * Fast and slow posts have separate concurrency limits. The bytes sent can exceed the token bucket by at most
 * one post. The number of destinations is limited, and the least recently used one is evicted.
 * Source: docs/internals/spec.md NOTE20, NOTE21; docs/reference/limits.md.
 */
import { Semaphore } from '../../lib/runtime/semaphore.ts'
import { TokenBucket } from '../../lib/runtime/token-bucket.ts'

export type Standing = 'unknown' | 'answered' | 'confirmed'

interface Allowance {
  readonly burstBytes: number
  readonly bytesPerSecond: number
}

/**
 * A host's rate limit for each standing. An IP address may serve many hosts, so it gets `addressFactor` times
 * as much.
 */
export const allowances: Readonly<Record<Standing, Allowance>> = {
  unknown: { burstBytes: 16_384, bytesPerSecond: 1_024 },
  answered: { burstBytes: 262_144, bytesPerSecond: 65_536 },
  confirmed: { burstBytes: 8_388_608, bytesPerSecond: 2_097_152 },
}
/** The rate and concurrency limits of an IP address, as a multiple of a host's. */
export const addressFactor = 4

/** Posts in flight to one host's endpoints that have been quick. Further posts wait. */
export const slotsQuick = 16
/** Posts in flight to one host's slow or new endpoints. Further posts wait. */
export const slotsSlow = 64
/** Posts that may wait for a host, as a multiple of its slots. Further messages are deferred. */
export const waitingFactor = 4
/** A destination that holds 1/`slowShares` of the slow lane may start no more slow posts. */
export const slowShares = 4

/**
 * Hosts, and separately IP addresses, whose limits are tracked. The longest-unused one is forgotten and starts afresh.
 */
export const partiesMax = 20_000

const rank: Readonly<Record<Standing, number>> = { unknown: 0, answered: 1, confirmed: 2 }

export class Destination {
  readonly quick: Semaphore
  readonly slow: Semaphore
  /** This destination's posts in the shared slow lane, including waiting ones (gate.ts). */
  slowHeld = 0
  readonly #factor: number
  #standing: Standing = 'unknown'
  #bytes: TokenBucket

  constructor(factor: number, nowMs: number) {
    this.quick = new Semaphore(slotsQuick * factor)
    this.slow = new Semaphore(slotsSlow * factor)
    this.#factor = factor
    this.#bytes = this.#fullBucket(nowMs)
  }

  /** Whether a post may wait for a slot. If too many are waiting already, it must be retried later. */
  mayWait(kind: 'quick' | 'slow'): boolean {
    const max = (kind === 'quick' ? slotsQuick : slotsSlow) * this.#factor
    return this[kind].isFree || this[kind].waiting < waitingFactor * max
  }

  get isIdle(): boolean {
    return this.quick.isIdle && this.slow.isIdle
  }

  /** Raises the standing and refills the token bucket. A standing is never lowered. */
  raise(standing: Standing): void {
    if (rank[standing] <= rank[this.#standing]) return
    this.#standing = standing
    this.#bytes = this.#fullBucket(0)
  }

  /**
   * Returns the milliseconds until the next post is allowed, or 0 if it is allowed now. `nowMs` is monotonic.
   */
  waitMs(nowMs: number): number {
    return this.#bytes.debtMs(nowMs)
  }

  spend(bytes: number, nowMs: number): void {
    this.#bytes.charge(nowMs, bytes)
  }

  #fullBucket(nowMs: number): TokenBucket {
    const { burstBytes, bytesPerSecond } = allowances[this.#standing]
    return new TokenBucket(
      { burst: burstBytes * this.#factor, perSecond: bytesPerSecond * this.#factor },
      nowMs,
    )
  }
}

export class DestinationLimits {
  readonly #factor: number
  readonly #byName = new Map<string, Destination>()

  constructor(factor: number) {
    this.#factor = factor
  }

  of(name: string, nowMs: number): Destination {
    const party = this.#byName.get(name) ?? new Destination(this.#factor, nowMs)
    this.#byName.delete(name)
    this.#byName.set(name, party)
    if (this.#byName.size > partiesMax) this.#forgetOldest()
    return party
  }

  #forgetOldest(): void {
    for (const [name, party] of this.#byName)
      if (party.isIdle) {
        this.#byName.delete(name)
        return
      }
  }
}
