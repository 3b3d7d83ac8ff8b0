/**
 * Shares one read among concurrent callers.
 *
 * When a sale begins, a thousand watchers join at once and all need the same snapshot. A result is never
 * older than its request, so a caller that arrives during a read gets the result of the next read.
 * Reads never overlap, so a read may consume the marks that say what is outdated.
 */
export class SharedRead<Answer> {
  readonly #read: () => Promise<Answer>
  #current: Promise<Answer> | undefined
  #next: Promise<Answer> | undefined

  constructor(read: () => Promise<Answer>) {
    this.#read = read
  }

  /** Starts a read, or shares the next one if a read is in flight. Rejects if that read fails. */
  ask(): Promise<Answer> {
    // The next read begins a moment after the current one has ended. A read that began in between would overlap it.
    if (this.#next !== undefined) return this.#next
    if (this.#current === undefined) return this.#begin()

    this.#next = this.#after(this.#current)
    return this.#next
  }

  async #after(current: Promise<Answer>): Promise<Answer> {
    await current.catch(() => undefined)
    this.#next = undefined
    return await this.#begin()
  }

  #begin(): Promise<Answer> {
    const current = this.#read()
    const end = (): void => {
      if (this.#current === current) this.#current = undefined
    }
    void current.then(end, end)
    this.#current = current
    return current
  }
}
