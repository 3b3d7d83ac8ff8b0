/**
 * Generates recognizable bid amounts, and scans any text for them.
 *
 * While bids are sealed, an amount that anyone but its bidder sees is a leak. After they are opened, the same
 * scan must find some, which proves that it works. Source: docs/internals/spec.md SEALED2, SECRET1.
 */

/** The first amount, and a prime step. Amounts have 10 or 11 digits, unlike timestamps (13) and counts. */
const first = 7_310_000_001
const step = 1_000_003

export class Secrets {
  readonly #owners = new Map<string, string>()
  /** Set once the bids are opened, after which finding an amount is not a leak. */
  isOpen = false
  /** The number of amounts found after the opening, by source. */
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

  /** Scans a text from the source `where`. `reader` is the bidder who received it, if it was private. */
  look(where: string, text: string, reader?: string): void {
    // Also match formatted amounts, which have separators between the digits.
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
