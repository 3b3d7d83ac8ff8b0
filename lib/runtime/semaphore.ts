/**
 * A first-come, first-served semaphore whose callers can stop waiting. A caller that has stopped gets no slot.
 * Use `p-limit` instead where nobody needs to cancel.
 */
export class Semaphore {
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

  /** Waits for a slot. Returns false if `stop` aborts first. */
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

  /** Releases a slot to the caller that has waited longest. */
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
