/**
 * Unmistakable amounts, and a scan that finds them in any text.
 *
 * While bids are sealed, an amount in what others get is a leak. Once they are opened, the same scan must find some: that
 * shows that it works.
 *
 * Invariant: each amount belongs to one bidder, who alone may read it before. Source: docs/reference/spec.md SEALED2, SECRET1.
 */

/** The first amount, and a prime between two: 10 to 11 digits, where times have 13 and counts have few. */
const first = 7_310_000_001
const step = 1_000_003

export class Secrets {
  readonly #owners = new Map<string, string>()
  /** Opened: to find one of them is no leak any more. */
  isOpen = false
  /** What was found after the opening, by where. */
  readonly found = new Map<string, number>()
  readonly leaks: string[] = []

  /** The next amount, higher than all before. */
  next(bidder: string): number {
    const amount = first + this.#owners.size * step
    this.#owners.set(String(amount), bidder)
    return amount
  }

  get count(): number {
    return this.#owners.size
  }

  /** Looks for amounts in a text of `where`; `reader`: the bidder who got it, if it is for one alone. */
  look(where: string, text: string, reader?: string): void {
    // In units of the currency there is a mark between the digits.
    const plain = text.replace(/(?<=\d)[.,](?=\d)/g, '')
    const numbers = new Set(`${text}\n${plain}`.match(/(?<!\d)\d{10,11}(?!\d)/g))
    for (const digits of numbers) {
      const owner = this.#owners.get(digits)
      if (owner === undefined) continue
      if (this.isOpen) this.found.set(where, (this.found.get(where) ?? 0) + 1)
      else if (owner !== reader) this.leak(where, `${digits} in ${text.slice(0, 300)}`)
    }
  }

  leak(where: string, facts: string): void {
    this.leaks.push(`${where}: ${facts}`)
  }
}
