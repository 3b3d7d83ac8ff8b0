/**
 * An injectable clock: wall time, monotonic time and timers.
 *
 * Code that takes a `Clock` runs unchanged on the system clock in production and on a `ManualClock` in tests
 * and the simulator.
 *
 * Source: docs/internals/spec.md CLOCK1 to CLOCK7.
 */
import { setMaxListeners } from 'node:events'
import { uptime } from 'node:os'
import { assert } from './assert.ts'

/** Cancels a timer. It does nothing if the timer has already fired or been cancelled. */
export type CancelTimer = () => void

export interface Clock {
  /** Epoch milliseconds, an integer. May jump either way, but is never negative, so that every codec takes it. */
  nowMs(): number
  /** Milliseconds since some fixed moment, with a fraction. Never falls, and includes sleep: measure durations with it. */
  monotonicMs(): number
  /** Calls `fire` once after `delayMs`, which is clamped to 0 … 2^31−1. It is never called synchronously. */
  setTimer(delayMs: number, fire: () => void): CancelTimer
}

/** Beyond this, setTimeout fires at once instead. */
const delayMsMax = 2 ** 31 - 1

/** A machine's clocks, each in ms. */
export interface MachineClocks {
  wallMs(): number
  /** On Linux, it stands still while the machine sleeps. */
  awakeMs(): number
  /** Includes sleep, but is coarse and slow to read. */
  uptimeMs(): number
}

/** A smaller step of the wall clock is not examined. */
const sleepMsMin = 1_000

/**
 * Returns a monotonic clock that also counts the time that the machine slept, so that a sleep looks like any other pause
 * of the process. A step of the wall clock counts only as far as the uptime made it too, which setting the clock does not.
 */
export function countSleep({ awakeMs, uptimeMs, wallMs }: MachineClocks): () => number {
  let wallLeadMs = wallMs() - awakeMs()
  let uptimeLeadMs = uptimeMs() - awakeMs()
  let sleptMs = 0
  return () => {
    const nowMs = awakeMs()
    const stepMs = wallMs() - nowMs - wallLeadMs
    if (Math.abs(stepMs) >= sleepMsMin) {
      const missedMs = uptimeMs() - awakeMs() - uptimeLeadMs
      wallLeadMs += stepMs
      uptimeLeadMs += missedMs
      if (Math.min(stepMs, missedMs) >= sleepMsMin / 2) sleptMs += Math.min(stepMs, missedMs)
    }
    return nowMs + sleptMs
  }
}

export const systemClock: Clock = {
  nowMs: () => Math.max(0, Date.now()),
  monotonicMs: countSleep({
    wallMs: () => Date.now(),
    awakeMs: () => performance.now(),
    uptimeMs: () => uptime() * 1_000,
  }),
  setTimer(delayMs, fire) {
    const timer = setTimeout(fire, Math.min(Math.max(0, delayMs), delayMsMax))
    return () => clearTimeout(timer)
  },
}

/** Resolves `ms` from now, or as soon as `signal` is aborted. */
export function sleep(clock: Pick<Clock, 'setTimer'>, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve()
    const end = (): void => {
      cancel()
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const cancel = clock.setTimer(ms, end)
    if (signal === undefined) return
    // Many sleepers may share one signal, so turn off Node's warning about more than ten listeners.
    setMaxListeners(0, signal)
    signal.addEventListener('abort', end)
  })
}

interface PendingTimer {
  readonly dueMs: number
  readonly ordinal: number
  readonly fire: () => void
}

/** A clock that stands still until it is moved. Timers fire in order of due time, then of creation. */
export class ManualClock implements Clock {
  #nowMs: number
  #elapsedMs = 0
  #ordinal = 0
  readonly #timers = new Map<number, PendingTimer>()

  constructor(nowMs = 1_800_000_000_000) {
    this.#nowMs = nowMs
  }

  nowMs(): number {
    return this.#nowMs
  }

  monotonicMs(): number {
    return this.#elapsedMs
  }

  setTimer(delayMs: number, fire: () => void): CancelTimer {
    this.#ordinal += 1
    const ordinal = this.#ordinal
    const dueMs = this.#elapsedMs + Math.min(Math.max(0, delayMs), delayMsMax)
    this.#timers.set(ordinal, { dueMs, ordinal, fire })
    return () => {
      this.#timers.delete(ordinal)
    }
  }

  /** Timers that wait to fire. */
  get timerCount(): number {
    return this.#timers.size
  }

  /** Moves time on by `ms` and fires what falls due on the way, each at its own moment. */
  advance(ms: number): void {
    assert(ms >= 0, 'a clock is advanced forwards')
    const endMs = this.#elapsedMs + ms
    for (;;) {
      const next = this.#nextUpTo(endMs)
      if (next === undefined) break
      this.#timers.delete(next.ordinal)
      this.#move(next.dueMs)
      next.fire()
    }
    this.#move(endMs)
  }

  /** Simulates a pause of the process: advances time by `ms`, then fires the overdue timers late. */
  stall(ms: number): void {
    const endMs = this.#elapsedMs + ms
    this.#move(endMs)
    for (let next = this.#nextUpTo(endMs); next !== undefined; next = this.#nextUpTo(endMs)) {
      this.#timers.delete(next.ordinal)
      next.fire()
    }
  }

  /** Sets the wall clock, as an operator or NTP does: timers and durations do not notice. */
  jump(byMs: number): void {
    this.#nowMs += byMs
  }

  #move(elapsedMs: number): void {
    this.#nowMs += elapsedMs - this.#elapsedMs
    this.#elapsedMs = elapsedMs
  }

  #nextUpTo(endMs: number): PendingTimer | undefined {
    let next: PendingTimer | undefined
    for (const timer of this.#timers.values()) {
      if (timer.dueMs > endMs) continue
      if (next === undefined || timer.dueMs < next.dueMs) next = timer
    }
    return next
  }
}
