/**
 * Decides whose turn it is, so that all members get the same time however long their tasks take.
 *
 * The algorithm is deficit round-robin, with the cost charged afterwards because it is not known in advance.
 */

/** The length of a turn. A client or kind of work that overruns it skips turns until the others have caught up. */
const quantumMs = 0.25

export class TimeShares<Member> {
  /** The time that each member has used ahead of the others, in round-robin order. */
  readonly #usedMs = new Map<Member, number>()
  readonly #readShare: (member: Member) => number

  /**
   * `readShare` gives the part of a full share that a member gets at present, above 0 and at most 1. It sets how fast the member
   * pays off its time, so a small share leaves no debt behind when it ends.
   */
  constructor(readShare: (member: Member) => number = () => 1) {
    this.#readShare = readShare
  }

  get isEmpty(): boolean {
    return this.#usedMs.size === 0
  }

  /** Adds a member behind all others, unless it is present. */
  add(member: Member): void {
    if (!this.#usedMs.has(member)) this.#usedMs.set(member, 0)
  }

  delete(member: Member): void {
    this.#usedMs.delete(member)
  }

  next(): Member | undefined {
    for (const [member, usedMs] of this.#usedMs) {
      const turnMs = quantumMs * this.#readShare(member)
      if (usedMs < turnMs) return member

      // The member moves to the end, where this loop will reach it again.
      this.#usedMs.delete(member)
      this.#usedMs.set(member, this.#usedMs.size === 0 ? 0 : usedMs - turnMs)
    }
    return undefined
  }

  charge(member: Member, ms: number): void {
    const usedMs = this.#usedMs.get(member)
    if (usedMs !== undefined) this.#usedMs.set(member, usedMs + ms)
  }
}
