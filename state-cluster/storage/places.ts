/**
 * The journal's in-memory index for one log: the file, offset and length of each numbered entry.
 *
 * Entries are added and replaced at the end, and removed from either end. The index also keeps each file's
 * count of live bytes up to date.
 *
 * Source: journal.ts.
 */

export interface ValueFile {
  /** Size of the file's values, with their keys, that have not been replaced or deleted. */
  liveBytes: number
}

export interface Place<File extends ValueFile> {
  readonly file: File
  readonly at: number
  readonly length: number
}

/** Overhead per value: its key and the two length fields. */
const besideValueBytes = 15
/** Entries per chunk. An object for each of a million entries would keep the garbage collector busy. */
const chunkSize = 256

interface Chunk<File> {
  readonly files: (File | undefined)[]
  readonly ats: Uint32Array
  readonly lengths: Uint32Array
  count: number
}

export class Places<File extends ValueFile> {
  /** By number / `chunkSize`. */
  readonly #chunks = new Map<number, Chunk<File>>()
  #count = 0
  #first = 0
  #last = -1

  get count(): number {
    return this.#count
  }

  /** The lowest number present. It is greater than `last` if the index is empty. */
  get first(): number {
    return this.#first
  }

  get last(): number {
    return this.#last
  }

  get(number: number): Place<File> | undefined {
    const chunk = this.#chunkOf(number)
    const slot = number % chunkSize
    const file = chunk?.files[slot]
    if (chunk === undefined || file === undefined) return undefined
    return { file, at: chunk.ats[slot] as number, length: chunk.lengths[slot] as number }
  }

  set(number: number, { file, at, length }: Place<File>): void {
    this.#leave(number)
    const chunk = this.#chunkOf(number) ?? this.#newChunk(number)
    const slot = number % chunkSize
    chunk.files[slot] = file
    chunk.ats[slot] = at
    chunk.lengths[slot] = length
    chunk.count += 1
    file.liveBytes += length + besideValueBytes
    const isOnly = this.#count === 0
    this.#count += 1
    this.#first = isOnly ? number : Math.min(this.#first, number)
    this.#last = isOnly ? number : Math.max(this.#last, number)
  }

  delete(number: number): void {
    if (!this.#leave(number)) return
    if (this.#count === 0) {
      this.#first = 0
      this.#last = -1
      return
    }
    if (number === this.#first) this.#first = this.#outermost(number, 1)
    if (number === this.#last) this.#last = this.#outermost(number, -1)
  }

  /** Removes all entries outside this inclusive range. */
  keep(first: number, last: number): void {
    while (this.count > 0 && this.#first < first) this.delete(this.#first)
    while (this.count > 0 && this.#last > last) this.delete(this.#last)
  }

  /** Yields the numbers present from `from` to `to`, in order. Large gaps are skipped at no cost. */
  *between(from: number, to: number, isReverse = false): Generator<number> {
    const low = Math.floor(from / chunkSize)
    const high = Math.floor(to / chunkSize)
    const isFew = high - low < this.#chunks.size
    const ats = isFew ? Array.from({ length: high - low + 1 }, (_, at) => low + at) : [...this.#chunks.keys()]
    for (const at of ats.sort((a, b) => (isReverse ? b - a : a - b))) {
      const begin = at * chunkSize
      const end = begin + chunkSize - 1
      if (end < from || begin > to) continue
      for (let passed = 0; passed < chunkSize; passed++) {
        const number = isReverse ? end - passed : begin + passed
        if (number >= from && number <= to && this.#has(number)) yield number
      }
    }
  }

  /** The numbers whose values lie in a file, in order. */
  *in(file: File): Generator<number> {
    for (const number of this.between(this.#first, this.#last))
      if (this.get(number)?.file === file) yield number
  }

  /** Finds the new first (`step` 1) or last (`step` −1) number, after the old one, `removed`, was deleted. */
  #outermost(removed: number, step: 1 | -1): number {
    let number = removed
    if (this.#chunkOf(removed) === undefined) {
      const ats = [...this.#chunks.keys()]
      const at = ats.reduce((a, b) => ((a - b) * step < 0 ? a : b))
      number = at * chunkSize + (step === 1 ? 0 : chunkSize - 1)
    }
    while (!this.#has(number)) number += step
    return number
  }

  #chunkOf(number: number): Chunk<File> | undefined {
    return this.#chunks.get(Math.floor(number / chunkSize))
  }

  #newChunk(number: number): Chunk<File> {
    const chunk: Chunk<File> = {
      files: new Array<File | undefined>(chunkSize).fill(undefined),
      ats: new Uint32Array(chunkSize),
      lengths: new Uint32Array(chunkSize),
      count: 0,
    }
    this.#chunks.set(Math.floor(number / chunkSize), chunk)
    return chunk
  }

  #has(number: number): boolean {
    return this.#chunkOf(number)?.files[number % chunkSize] !== undefined
  }

  /** Clears an entry's slot. Returns false if it was empty. */
  #leave(number: number): boolean {
    const chunk = this.#chunkOf(number)
    const slot = number % chunkSize
    const file = chunk?.files[slot]
    if (chunk === undefined || file === undefined) return false
    file.liveBytes -= (chunk.lengths[slot] as number) + besideValueBytes
    chunk.files[slot] = undefined
    chunk.count -= 1
    if (chunk.count === 0) this.#chunks.delete(Math.floor(number / chunkSize))
    this.#count -= 1
    return true
  }
}
