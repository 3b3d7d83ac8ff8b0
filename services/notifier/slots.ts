/**
 * A bounded number of places, given in the order of asking.
 *
 * Pollers of a queue wait for one (consumer.ts), and so do posts to a host (parties.ts).
 *
 * Invariant: never more places are taken than there are, and one that is given back goes to the one that has waited longest;
 * one that stopped waiting gets none.
 */
export class Slots {
  readonly #max: number
  readonly #waiting = new Set<() => void>()
  #taken = 0

  constructor(max: number) {
    this.#max = max
  }

  get isIdle(): boolean {
    return this.#taken === 0
  }

  get isFree(): boolean {
    return this.#taken < this.#max
  }

  get waiting(): number {
    return this.#waiting.size
  }

  /** Waits for a place. False: stopped before. */
  async take(stop: AbortSignal): Promise<boolean> {
    if (stop.aborted) return false
    if (this.isFree) {
      this.#taken += 1
      return true
    }
    return await new Promise((resolve) => {
      const onStop = (): void => {
        this.#waiting.delete(onTurn)
        resolve(false)
      }
      const onTurn = (): void => {
        stop.removeEventListener('abort', onStop)
        resolve(true)
      }
      this.#waiting.add(onTurn)
      stop.addEventListener('abort', onStop, { once: true })
    })
  }

  /** Gives a place back, to the next who waits. */
  give(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#taken -= 1
      return
    }
    this.#waiting.delete(next)
    next()
  }
}
