/**
 * Runs incremental tasks ("sweeps") over many sockets, spread across event-loop iterations.
 *
 * Anonymous clients decide how many sockets follow a stream, watch a book or subscribe, and bids must not
 * wait for that work. Each iteration spends about `turnCost`. Sweeps run round-robin, so a small one does not
 * wait for a large one to finish. Auction events use sections.ts instead.
 *
 * HTTP requests have no such budget, and a crowd's requests make iterations long. With a clock, the budget grows
 * with them. Otherwise subscriptions would wait until their clients give up and reconnect, which adds to the load.
 *
 * Source: docs/reference/spec.md FLOW14, LOAD7.
 */
import { clamp } from 'es-toolkit'
import type { Clock } from '../../../lib/runtime/clock.ts'

/** Yields the cost of each step, in frames. */
export type IncrementalTask = Iterator<number, void>

/** The cost of one socket's system call, in frames. */
export const socketCost = 8
/** The minimum number of sweeps that can run in one iteration. */
const slicesPerTurn = 4
/** An iteration gets one `turnCost` for every so many ms that the last one spent on other work. */
const otherMsPerCost = 4
/** A busy server handles up to this many times more subscriptions per event-loop iteration. The rest wait. */
const growthMax = 8

export class TaskScheduler {
  readonly #afterTurn: (work: () => void) => void
  readonly #turnCost: number
  readonly #clock: Pick<Clock, 'monotonicMs'> | undefined
  /** In round-robin order. */
  readonly #sweeps = new Set<IncrementalTask>()
  #spent = 0
  #growth = 1
  #isRunning = false
  #isTurnDue = false

  /** `afterTurn` calls `work` in the next turn of the event loop, or at the end of this one. The default cost is about a millisecond. */
  constructor(afterTurn: (work: () => void) => void, turnCost = 1_024, clock?: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#turnCost = turnCost
    this.#afterTurn = afterTurn
  }

  /** Adds a sweep, and starts it immediately if this iteration has budget left. */
  add(sweep: IncrementalTask): void {
    this.#sweeps.add(sweep)
    if (!this.#isRunning) this.#run()
  }

  #run(): void {
    this.#isRunning = true
    try {
      for (const sweep of this.#sweeps) {
        if (this.#spent >= this.#growth * this.#turnCost) break
        // Move the sweep to the end of the set, where this loop will reach it again.
        this.#sweeps.delete(sweep)
        if (this.#slice(sweep)) this.#sweeps.add(sweep)
      }
    } finally {
      this.#isRunning = false
      this.#awaitTurn()
    }
  }

  /** Runs a task for one slice of the iteration's budget. Returns false once the task has finished. */
  #slice(sweep: IncrementalTask): boolean {
    for (const until = this.#spent + this.#turnCost / slicesPerTurn; this.#spent < until; ) {
      const step = sweep.next()
      if (step.done === true) return false
      this.#spent += step.value
    }
    return true
  }

  #awaitTurn(): void {
    if (this.#isTurnDue || this.#spent === 0) return
    this.#isTurnDue = true
    const sinceMs = this.#clock?.monotonicMs() ?? 0
    this.#afterTurn(() => {
      const otherMs = (this.#clock?.monotonicMs() ?? 0) - sinceMs
      this.#growth = this.#sweeps.size === 0 ? 1 : clamp(otherMs / otherMsPerCost, 1, growthMax)
      this.#isTurnDue = false
      this.#spent = 0
      this.#run()
    })
  }
}
