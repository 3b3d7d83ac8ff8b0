/**
 * A counting Bloom filter with one hash function, which rules out most missing hashes with a single lookup.
 *
 * It doubles as the collection grows, so at most a quarter of its counters are in use. `mayHave` has no false
 * negatives, and a false positive only costs time.
 *
 * Source: L. Fan et al., "Summary cache", 2000.
 */
const slotsMin = 1_024
const countMax = 255

export class HashFilter {
  private counts = new Uint8Array(slotsMin)
  private size = 0

  /** Adds a 32-bit hash. `all` lists the hashes added so far, for rebuilding the filter when it grows. */
  add(hash: number, all: () => Iterable<number>): void {
    if (this.size >= this.counts.length >> 2) this.grow(all())
    this.size++
    this.count(hash)
  }

  remove(hash: number): void {
    this.size--
    const slot = hash & (this.counts.length - 1)
    const count = this.counts[slot] as number
    // A saturated counter may have overflowed, so it stays until the filter is rebuilt.
    if (count > 0 && count < countMax) this.counts[slot] = count - 1
  }

  mayHave(hash: number): boolean {
    return this.counts[hash & (this.counts.length - 1)] !== 0
  }

  private grow(all: Iterable<number>): void {
    this.counts = new Uint8Array(this.counts.length << 1)
    for (const hash of all) this.count(hash)
  }

  private count(hash: number): void {
    const slot = hash & (this.counts.length - 1)
    const count = this.counts[slot] as number
    if (count < countMax) this.counts[slot] = count + 1
  }
}
