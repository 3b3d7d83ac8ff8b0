/**
 * What each host and address with webhooks on it may still get.
 *
 * A party is a host with its port, or an address behind it. How much it may get depends on its standing: nothing answered
 * a challenge there yet, something answered, something repeated the challenge. Leaves to gate.ts when to ask.
 *
 * Invariant: at most so many posts to a party are under way as its slots, apart for quick and slow ones, and in any time
 * no more bytes than its burst, its rate, and one post more. The number of parties is bounded: the one unused for
 * longest is forgotten.
 * Source: docs/reference/spec.md NOTE20, NOTE21; docs/reference/limits.md.
 */
import { Semaphore } from '../../lib/runtime/semaphore.ts'
import { TokenBucket } from '../../lib/runtime/token-bucket.ts'

export type Standing = 'unknown' | 'answered' | 'confirmed'

interface Allowance {
  readonly burstBytes: number
  readonly bytesPerSecond: number
}

/** By standing, for a host; an address, which may have many hosts, gets `addressFactor` times as much. */
export const allowances: Readonly<Record<Standing, Allowance>> = {
  unknown: { burstBytes: 16_384, bytesPerSecond: 1_024 },
  answered: { burstBytes: 262_144, bytesPerSecond: 65_536 },
  confirmed: { burstBytes: 8_388_608, bytesPerSecond: 2_097_152 },
}
export const addressFactor = 4

/** Posts under way to one host: to endpoints that were quick, and to slow or new ones. */
export const slotsQuick = 16
export const slotsSlow = 64
/** Posts that wait for a slot, as a multiple of the slots. */
export const waitingFactor = 4
/** A party may begin to occupy one of so many parts of the slow lane. */
export const slowShares = 4

export const partiesMax = 20_000

const rank: Readonly<Record<Standing, number>> = { unknown: 0, answered: 1, confirmed: 2 }

export class Party {
  readonly quick: Semaphore
  readonly slow: Semaphore
  /** Posts in the slow lane of all, waiting ones included (gate.ts). */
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

  /** Whether a post may wait here; not where so many wait already that it should come again. */
  mayWait(kind: 'quick' | 'slow'): boolean {
    const max = (kind === 'quick' ? slotsQuick : slotsSlow) * this.#factor
    return this[kind].isFree || this[kind].waiting < waitingFactor * max
  }

  get isIdle(): boolean {
    return this.quick.isIdle && this.slow.isIdle
  }

  /** A higher standing brings its whole burst; it never falls. */
  raise(standing: Standing): void {
    if (rank[standing] <= rank[this.#standing]) return
    this.#standing = standing
    this.#bytes = this.#fullBucket(0)
  }

  /** Milliseconds until the next post may go; 0: now. `nowMs` is monotonic. */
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

export class Parties {
  readonly #factor: number
  readonly #byName = new Map<string, Party>()

  constructor(factor: number) {
    this.#factor = factor
  }

  of(name: string, nowMs: number): Party {
    const party = this.#byName.get(name) ?? new Party(this.#factor, nowMs)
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
