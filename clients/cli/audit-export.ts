/**
 * Writes an audit to a bundle, without keeping its events in memory.
 *
 * The server sends the events lot by lot, and a bundle lists them in the ledger's order. So they go to a temporary file as
 * they arrive, and are then read back in order, checked and written. Source: docs/internals/spec.md AUDIT5.
 */
import { readSync } from 'node:fs'
import { type FileHandle, open, rm } from 'node:fs/promises'
import { chunk } from 'es-toolkit'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { BundleWriter, bundleHeader, formatEntry } from '../../protocol/ledger/bundle.ts'
import { type Entry, EntryVerifier } from '../../protocol/ledger/entry.ts'
import { type AuditLine, type AuditPage, checkEntry, type SignedLedger } from '../core/http/audit.ts'

/** Each write is a trip to the thread pool, so it takes this many lines. */
const linesPerChunk = 500
/** In UTF-8, for one unit of a string's length. */
const bytesPerCharacterMax = 3
const newline = 0x0a

/** Where the temporary file has the line of the leaf `index`. */
interface Place {
  readonly index: number
  readonly offset: number
  readonly bytes: number
}

export class AuditExport {
  /** The first event whose proof failed. It is known once the bundle has been read. */
  firstWrong: AuditLine | undefined
  readonly #path: string
  readonly #file: FileHandle
  /** By group and leaf index, because an event can belong to several of the audit's ids. */
  readonly #places = new Map<number, Map<number, Place>>()
  #size = 0
  /** Holds the lines of one write. Joining them as text would copy and encode each once more. */
  #buffer = Buffer.alloc(0)

  private constructor(path: string, file: FileHandle) {
    this.#path = path
    this.#file = file
  }

  /** Only its owner can read the temporary file at `path`, because events may contain secrets. */
  static async open(path: string): Promise<AuditExport> {
    return new AuditExport(path, await open(path, 'w+', 0o600))
  }

  get count(): number {
    return [...this.#places.values()].reduce((sum, { size }) => sum + size, 0)
  }

  async add({ entries, group }: AuditPage): Promise<void> {
    const places = this.#places.getOrInsertComputed(group, () => new Map())

    let length = 0
    for (const entry of entries) {
      const line = formatEntry(entry)
      this.#reserve(length + bytesPerCharacterMax * line.length + 1)
      const bytes = this.#buffer.write(line, length) + 1
      places.set(entry.index, { index: entry.index, offset: this.#size + length, bytes })
      length += bytes
      this.#buffer[length - 1] = newline
    }
    this.#size += length
    await this.#file.appendFile(this.#buffer.subarray(0, length))
  }

  /**
   * Yields the bundle in chunks, each of which is overwritten by the next. `onProgress` gets the number of events checked so
   * far, and may throw to stop.
   */
  *readBundle(
    { heads, ledger }: SignedLedger,
    onProgress: (count: number) => void,
  ): Generator<string | Uint8Array> {
    const writer = new BundleWriter(sha256)
    let count = 0
    yield `${bundleHeader}\n`
    for (const [group, head] of heads.entries()) {
      const places = [...(this.#places.get(group)?.values() ?? [])].sort((a, b) => a.index - b.index)
      if (places.length > 0) yield `${writer.checkpoint(ledger.groups[group]?.checkpoint as string)}\n`

      const verifier = new EntryVerifier(sha256, head)
      for (const some of chunk(places, linesPerChunk)) {
        let length = 0
        for (const place of some) {
          const checked = checkEntry(verifier, group, JSON.parse(this.#read(place, length)) as Entry)
          if (checked.fault !== undefined) this.firstWrong ??= checked
          writer.count(checked.entry)
          length += place.bytes
        }
        count += some.length
        onProgress(count)
        yield this.#buffer.subarray(0, length)
      }
    }
    yield `${writer.end()}\n`
  }

  /** Removes the temporary file. */
  async close(): Promise<void> {
    await this.#file.close()
    await rm(this.#path, { force: true })
  }

  /** Copies a line into the buffer at `at`. A synchronous read of a cached page costs far less than a trip to the thread pool. */
  #read({ bytes, offset }: Place, at: number): string {
    this.#reserve(at + bytes)
    return this.#buffer.toString('utf8', at, at + readSync(this.#file.fd, this.#buffer, at, bytes, offset))
  }

  #reserve(bytes: number): void {
    if (bytes > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], 2 * bytes)
  }
}
