/**
 * Delays between connection attempts: exponential backoff with jitter.
 *
 * The step doubles with each attempt, up to `topMs`. The delay is random, between half the step and the full
 * step, so that clients that lost the same server do not all reconnect together. `soon` gives a shorter delay
 * after the loss of a healthy connection.
 */
import type { Random } from '../ports.ts'

export interface BackoffOptions {
  /** First step. Default 250. */
  readonly baseMs: number
  /** Longest step. Default 15,000. */
  readonly topMs: number
}

export const defaultBackoff: BackoffOptions = { baseMs: 250, topMs: 15_000 }

/** The longest step while a bid is pending or a lot is about to close. */
export const urgentStepMsMax = 4_000

const soonMsMax = 50

const retryBaseMs = 200
const retryTopMs = 5_000

/** The delay in ms before a refused frame is sent again, after so many earlier retries. */
export function chooseRetryDelay(retries: number, retryAfterMs: number | undefined, random: Random): number {
  const step = retryAfterMs ?? Math.min(retryTopMs, retryBaseMs * 2 ** Math.min(retries, 20))
  return Math.round(step * (1 + random() / 2))
}

export class Backoff {
  readonly #options: BackoffOptions
  readonly #random: Random
  #attempt = 0

  constructor(options: BackoffOptions, random: Random) {
    this.#options = options
    this.#random = random
  }

  /**
   * The delay before the next attempt, in ms. `isLate` uses the longest step, for an overloaded server. Otherwise the step is
   * at most `stepMsMax`.
   */
  next(isLate = false, stepMsMax = Number.POSITIVE_INFINITY): number {
    const { baseMs, topMs } = this.#options
    const step = isLate ? topMs : Math.min(topMs, stepMsMax, baseMs * 2 ** Math.min(this.#attempt, 30))
    this.#attempt += 1
    return Math.round(step / 2 + (step / 2) * this.#random())
  }

  /**
   * A random delay of up to `spreadMs`, for the first attempt after losing a healthy connection. Later
   * attempts use `next`.
   */
  soon(spreadMs = soonMsMax): number {
    return Math.round(Math.min(spreadMs, this.#options.topMs) * this.#random())
  }

  reset(): void {
    this.#attempt = 0
  }
}
