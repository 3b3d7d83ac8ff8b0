/** Connects a lazy session while somebody needs it. Source: spec CLIENT63. */
import type { Clock } from '../ports.ts'

/** A component that mounts again, or the next of several bids, keeps the socket. */
const lingerMs = 1_000

interface Suspendable {
  suspend(): void
  wake(): void
}

export class Demand {
  readonly #connection: Suspendable
  readonly #clock: Clock
  readonly #holds = new Set<() => void>()
  #cancelTimer: (() => void) | undefined

  constructor(connection: Suspendable, clock: Clock) {
    this.#connection = connection
    this.#clock = clock
  }

  /** Keeps the session connected until the returned function is called, which also calls `stop`. */
  hold(stop?: () => void): () => void {
    const release = (): void => {
      stop?.()
      if (this.#holds.delete(release) && this.#holds.size === 0)
        this.#cancelTimer = this.#clock.setTimer(lingerMs, () => this.#suspend())
    }
    this.#holds.add(release)
    this.#cancelTimer?.()
    this.#connection.wake()
    return release
  }

  #suspend(): void {
    this.#connection.suspend()
    // A listener may have subscribed when it saw the socket go.
    if (this.#holds.size > 0) this.#connection.wake()
  }
}
