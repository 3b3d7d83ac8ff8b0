/**
 * Tracks the size of the log entries that are on disk but no longer cached, to find where to compact.
 *
 * It keeps one mark per `markBytes` of log, so a log of any length costs a few kilobytes. `cutFor` is off by
 * less than one mark and never keeps more than the limit. Entries that were on disk before the first `added`
 * call have an unknown size and count as zero.
 *
 * Source: docs/internals/spec.md SNAP5.
 */

interface Mark {
  readonly index: number
  /** Bytes of all entries up to this one. */
  readonly total: number
}

export class LogBytes {
  readonly #markBytes: number
  /** Ascending in both fields. */
  #marks: Mark[] = []
  #total = 0

  constructor(markBytes: number) {
    this.#markBytes = markBytes
  }

  /** Records that the next entry was evicted from the cache. */
  added(index: number, bytes: number): void {
    this.#total += bytes
    const last = this.#marks.at(-1)?.total ?? 0
    if (this.#total - last >= this.#markBytes) this.#marks.push({ index, total: this.#total })
  }

  /** Returns the lowest marked index followed by at most `bytesMax`, or 0 if nothing has to be cut. */
  cutFor(bytesMax: number): number {
    if (this.#total <= bytesMax) return 0
    const fits = this.#marks.find(({ total }) => this.#total - total <= bytesMax)
    return fits?.index ?? Number.POSITIVE_INFINITY
  }

  /** Records that the entries up to this index were deleted from disk. */
  removedUpTo(index: number): void {
    const kept = this.#marks.findIndex((mark) => mark.index > index)
    const gone = kept === -1 ? this.#marks.length : kept
    const before = this.#marks[gone - 1]?.total ?? 0
    if (before === 0) return
    this.#marks = this.#marks.slice(gone).map((mark) => ({ ...mark, total: mark.total - before }))
    this.#total -= before
  }

  /** Forgets the sizes of the entries from `index` on, because new entries in memory have replaced them. */
  droppedFrom(index: number): void {
    const kept = this.#marks.filter((mark) => mark.index < index)
    if (kept.length === this.#marks.length) return
    this.#marks = kept
    this.#total = kept.at(-1)?.total ?? 0
  }

  clear(): void {
    this.#marks = []
    this.#total = 0
  }
}
