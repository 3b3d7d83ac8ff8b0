/**
 * The numbers of the messages that a session sends.
 *
 *   1 own · 2 own · 3 event · 4 event · 5 own · 6 event …        own: [1, 3) [5, 6)
 *
 * An event needs no record: it is in the account for ever, and has the next number that is not one of the session's own
 * messages (heartbeats, refusals, market data). Invariant: from the same place in the account and the same own numbers, each
 * event has the same number again, in any process. Source: docs/guides/fix.md, "Sequence numbers"; spec FIX4.
 */

/** Own numbers next to each other: from the first up to, but not with, the last. */
export type Block = [from: number, to: number]

export class Numbers {
  #next: number
  readonly #own: Block[]
  /** The first block that is not passed. */
  #at: number

  /** `own` is shared with its keeper, and grows here. */
  constructor(next: number, own: Block[]) {
    this.#next = next
    this.#own = own
    const at = own.findIndex(([, to]) => to > next)
    this.#at = at === -1 ? own.length : at
    this.#pass()
  }

  /** That of the next message. */
  get next(): number {
    return this.#next
  }

  /** Messages were sent after this number: events that were before them have not all been seen. */
  get isBehind(): boolean {
    return this.#at < this.#own.length
  }

  event(): number {
    const number = this.#next
    this.#next += 1
    this.#pass()
    return number
  }

  /** Only while nothing is behind. */
  own(): number {
    const number = this.#next
    const last = this.#own.at(-1)
    if (last?.[1] === number) last[1] += 1
    else this.#own.push([number, number + 1])
    this.#at = this.#own.length
    this.#next += 1
    return number
  }

  #pass(): void {
    for (let block = this.#own[this.#at]; block !== undefined && block[0] <= this.#next; ) {
      this.#next = Math.max(this.#next, block[1])
      this.#at += 1
      block = this.#own[this.#at]
    }
  }
}
