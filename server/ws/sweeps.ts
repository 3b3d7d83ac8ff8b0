/**
 * Spreads work for many sockets across turns of the event loop.
 *
 * Strangers decide how many follow a stream, watch a book or subscribe, and bids must not wait for that. Watchers of auctions have sections.ts.
 * Invariant: a turn costs about `turnCost`, and sweeps take turns, so a small one does not wait for the end of a large one.
 * Source: docs/reference/spec.md FLOW14.
 */

/** Yields the cost of each step, in frames. */
export type Sweep = Iterator<number, void>

/** The system call of a socket, in frames. */
export const socketCost = 8
/** Sweeps that a turn has room for at least. */
const slicesPerTurn = 4

export class Sweeps {
  readonly #afterTurn: (work: () => void) => void
  readonly #turnCost: number
  /** Whose turn it is comes first. */
  readonly #sweeps = new Set<Sweep>()
  #spent = 0
  #isRunning = false
  #isTurnDue = false

  /** `afterTurn` calls `work` in the next turn of the event loop, or at the end of this one. The default cost is about a millisecond. */
  constructor(afterTurn: (work: () => void) => void, turnCost = 1_024) {
    this.#turnCost = turnCost
    this.#afterTurn = afterTurn
  }

  /** Begins within this call, if the turn has room. */
  add(sweep: Sweep): void {
    this.#sweeps.add(sweep)
    if (!this.#isRunning) this.#run()
  }

  #run(): void {
    this.#isRunning = true
    try {
      for (const sweep of this.#sweeps) {
        if (this.#spent >= this.#turnCost) break
        // To the end of the set, where this loop meets it again.
        this.#sweeps.delete(sweep)
        if (this.#slice(sweep)) this.#sweeps.add(sweep)
      }
    } finally {
      this.#isRunning = false
      this.#awaitTurn()
    }
  }

  /** Whether the sweep has more. */
  #slice(sweep: Sweep): boolean {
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
    this.#afterTurn(() => {
      this.#isTurnDue = false
      this.#spent = 0
      this.#run()
    })
  }
}
