/**
 * The simulated clocks of one host, with skew, drift and jumps.
 *
 * The code under test sees only these clocks, never the simulator's true time. The monotonic clock never goes
 * back; the wall clock can.
 */
import type { World } from './world.ts'

/** The true wall-clock time when a run begins (epoch ms): an arbitrary moment. */
export const beginningMs = 1_800_000_000_000

export class HostClock {
  readonly #world: World
  /** Clock speed, in seconds per true second. */
  readonly rate: number
  #skewMs: number
  #hasJumped = false

  constructor(world: World, skewMs: number, rate: number) {
    this.#world = world
    this.#skewMs = skewMs
    this.rate = rate
  }

  /** Stops at 1970, as `systemClock` does. */
  nowMs(): number {
    return Math.max(0, Math.floor(beginningMs + this.#skewMs + this.#world.elapsedMs * this.rate))
  }

  monotonicMs(): number {
    return this.#world.elapsedMs * this.rate
  }

  /** The wall clock's distance from true time. */
  get errorMs(): number {
    return Math.abs(this.nowMs() - beginningMs - this.#world.elapsedMs)
  }

  /** Whether the wall clock has jumped and has not been corrected since. */
  get hasJumped(): boolean {
    return this.#hasJumped
  }

  /** Moves the wall clock forward or back. */
  jump(byMs: number): void {
    this.#hasJumped = true
    this.#skewMs += byMs
  }

  /** Resets the wall clock to true time. */
  correct(): void {
    this.#hasJumped = false
    this.#skewMs = this.#world.elapsedMs * (1 - this.rate)
  }
}
