/**
 * Writes an audit to a bundle, without keeping its events in memory.
 *
 * The server sends the events lot by lot, and a bundle lists them in the ledger's order. So they go to a temporary file as
 * they arrive, and are then read back in order, checked and written. Source: docs/internals/spec.md AUDIT5.
 */
import { readSync } from 'node:fs'
import { type FileHandle, open, rm } from 'node:fs/promises'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { BundleWriter, bundleHeader, formatEntry } from '../../protocol/ledger/bundle.ts'
import { type Entry, EntryVerifier } from '../../protocol/ledger/entry.ts'
import { type AuditLine, type AuditPage, checkEntry, type SignedLedger } from '../core/http/audit.ts'

/** Each write is a trip to the thread pool, so lines are joined up to this length. */
const chunkLength = 64 * 1024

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
    const places = this.#places.get(group) ?? new Map<number, Place>()
    this.#places.set(group, places)

    let text = ''
    for (const entry of entries) {
      const line = formatEntry(entry)
      const bytes = Buffer.byteLength(line)
      places.set(entry.index, { index: entry.index, offset: this.#size, bytes })
      this.#size += bytes
      text += line
    }
    await this.#file.appendFile(text)
  }

  /** Yields the bundle's text. `onProgress` gets the number of events checked so far, and may throw to stop. */
  *readBundle({ heads, ledger }: SignedLedger, onProgress: (count: number) => void): Generator<string> {
    const writer = new BundleWriter(sha256)
    let text = `${bundleHeader}\n`
    let count = 0
    for (const [group, head] of heads.entries()) {
      const places = [...(this.#places.get(group)?.values() ?? [])].sort((a, b) => a.index - b.index)
      if (places.length > 0) text += `${writer.checkpoint(ledger.groups[group]?.checkpoint as string)}\n`

      const verifier = new EntryVerifier(sha256, head)
      for (const place of places) {
        const line = this.#read(place)
        const checked = checkEntry(verifier, group, JSON.parse(line) as Entry)
        if (checked.fault !== undefined) this.firstWrong ??= checked
        writer.count(checked.entry)
        text += `${line}\n`
        count += 1
        if (text.length < chunkLength) continue

        onProgress(count)
        yield text
        text = ''
      }
    }
    yield `${text}${writer.end()}\n`
  }

  /** Removes the temporary file. */
  async close(): Promise<void> {
    await this.#file.close()
    await rm(this.#path, { force: true })
  }

  /** A synchronous read of a cached page costs far less than a trip to the thread pool. */
  #read({ bytes, offset }: Place): string {
    const buffer = Buffer.allocUnsafe(bytes)
    return buffer.toString('utf8', 0, readSync(this.#file.fd, buffer, 0, bytes, offset))
  }
}
