/**
 * Exponential backoff with jitter.
 *
 * The step doubles from `baseMs` up to `maxMs`, and each delay is random between half the step and the whole
 * step. The jitter keeps the processes of a restarting cluster from retrying in lockstep.
 *
 * Source: docs/internals/spec.md PEER16, CLIENT3.
 */

export interface BackoffLimits {
  readonly baseMs: number
  readonly maxMs: number
}

/** The wait after `failures` (1, 2, 3 …) failed attempts, in ms. */
export function backoffMs({ baseMs, maxMs }: BackoffLimits, failures: number, random: () => number): number {
  return Math.min(maxMs, baseMs * 2 ** Math.min(failures - 1, 30)) * (0.5 + random() / 2)
}

/** Tracks the failed attempts of one retried operation. */
export class Backoff {
  readonly #limits: BackoffLimits
  readonly #random: () => number
  #attempts = 0

  constructor(limits: BackoffLimits, random: () => number) {
    this.#limits = limits
    this.#random = random
  }

  nextMs(): number {
    this.#attempts++
    return backoffMs(this.#limits, this.#attempts, this.#random)
  }

  /** Jumps to the longest delay. Use it after a refusal that only an operator can fix. */
  atBound(): void {
    this.#attempts = 30
  }

  reset(): void {
    this.#attempts = 0
  }
}
