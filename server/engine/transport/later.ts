/**
 * Defers work until no transport callback is running.
 *
 * uWebSockets.js crashes the process if a socket is closed, or its subscriptions change, inside some of its
 * callbacks. Deferred work runs in order from `setImmediate`, and work that throws does not stop the rest.
 * Source: docs/internals/spec.md EDGE8.
 */
export class Later {
  readonly #fault: (error: unknown, where: string) => void
  #work: (() => void)[] = []
  #depth = 0

  constructor(fault: (error: unknown, where: string) => void) {
    this.#fault = fault
  }

  /** Whether a callback is running in which sockets must not be touched. */
  get isInside(): boolean {
    return this.#depth > 0
  }

  /** Runs a callback in which sockets must not be touched. */
  inside(callback: () => void): void {
    this.#depth += 1
    try {
      callback()
    } finally {
      this.#depth -= 1
    }
  }

  /** Runs the work after the current callbacks have returned. */
  run(work: () => void): void {
    this.#work.push(work)
    if (this.#work.length === 1) setImmediate(() => this.#runAll())
  }

  #runAll(): void {
    const work = this.#work
    this.#work = []
    for (const one of work)
      try {
        one()
      } catch (error) {
        this.#fault(error, 'later')
      }
  }
}
