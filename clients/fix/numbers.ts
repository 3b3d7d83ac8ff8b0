/**
 * Assigns the sequence numbers of a session's outgoing messages.
 *
 *   1 own · 2 own · 3 event · 4 event · 5 own · 6 event …        own: [1, 3) [5, 6)
 *
 * "Own" messages are those that report no account event: heartbeats, rejects and market data. Only their
 * numbers are stored. Events can be replayed from the account stream, and each takes the next number that is
 * not an own one. Given the same stream position and own numbers, any process therefore gives each event the
 * same number.
 * Source: docs/guides/fix.md, "Sequence numbers"; spec FIX4.
 */

/** A run of sequence numbers used by the gateway's own messages (not account reports), from `from` up to but excluding `to`. */
export type Block = [from: number, to: number]

export class Numbers {
  #next: number
  readonly #own: Block[]
  /** The index of the first block that `next` has not passed yet. */
  #at: number

  /** `own` is shared with the session store, and this class appends to it. */
  constructor(next: number, own: Block[]) {
    this.#next = next
    this.#own = own
    const at = own.findIndex(([, to]) => to > next)
    this.#at = at === -1 ? own.length : at
    this.#pass()
  }

  /** The sequence number of the next message. */
  get next(): number {
    return this.#next
  }

  /**
   * Whether own messages with higher numbers were already sent, which means that some events have not been
   * replayed yet.
   */
  get isBehind(): boolean {
    return this.#at < this.#own.length
  }

  event(): number {
    const number = this.#next
    this.#next += 1
    this.#pass()
    return number
  }

  /** Takes the next number for a message that is not an account report. Call it only while `isBehind` is false. */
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
    for (let block = this.#own[this.#at]; block !== undefined && block[0] <= this.#next;) {
      this.#next = Math.max(this.#next, block[1])
      this.#at += 1
      block = this.#own[this.#at]
    }
  }
}
