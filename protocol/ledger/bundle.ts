/**
 * A bundle: many events with their proofs, in one file of JSON lines.
 *
 *   {"format":"martillo.bundle.v1"}
 *   {"checkpoint":"…","sha256":"…"}                      for the entries that follow; one for each group
 *   {"index":6,"leaf":"…","secrets":[…],"proof":[…]}     in rising order
 *   {"entries":12,"digest":"…"}                          the digest depends only on the events
 *
 * A bundle has exactly one valid encoding, so changing any byte makes its line fail.
 * Source: docs/internals/spec.md LEDGER9.
 */
import { type Policy, type SignedCheckpoint, verifyCheckpoint } from './checkpoint.ts'
import { type Entry, EntryVerifier, type OpenedEntry } from './entry.ts'
import {
  base64,
  fromJson,
  hashText,
  invalid,
  isTexts,
  type Primitives,
  ProofError,
  type Sha256,
  utf8,
} from './primitives.ts'
import type { Promised } from './promised.ts'
import type { VerifiedStatement } from './statement.ts'

export const bundleHeader = '{"format":"martillo.bundle.v1"}'

export const formatEntry = ({ index, leaf, secrets, proof }: Entry): string =>
  JSON.stringify({ index, leaf, secrets, proof })

/** Formats the lines that follow the header, without line endings. */
export class BundleWriter {
  readonly #sha256: Sha256
  #digest: Uint8Array = new Uint8Array()
  #count = 0

  constructor(sha256: Sha256) {
    this.#sha256 = sha256
  }

  get digest(): string {
    return base64(this.#digest)
  }

  /** The checksum also protects signatures for which a verifier has no key. */
  checkpoint(checkpoint: string): string {
    return JSON.stringify({ checkpoint, sha256: base64(this.#sha256(utf8(checkpoint))) })
  }

  entry(entry: Entry): string {
    this.count(entry)
    return formatEntry(entry)
  }

  /** Takes the place of `entry` for a line that is formatted already. */
  count({ leaf }: Entry): void {
    this.#digest = hashText(this.#sha256, leaf, this.#digest)
    this.#count += 1
  }

  end(): string {
    return JSON.stringify({ entries: this.#count, digest: this.digest })
  }
}

export interface Verified {
  readonly checkpoints: readonly SignedCheckpoint[]
  readonly entries: readonly OpenedEntry[]
  /** Set for a bundle: the digest of its entries. */
  readonly digest?: string
  /** For a receipt: the versions of the lot and of the conditions that it proves. */
  readonly promised?: Promised
  /** Set for a consignor's statement. */
  readonly statement?: VerifiedStatement
}

/** Rejects with `ProofError`, whose message begins with the number of the first wrong line. */
export async function verifyBundle(
  crypto: Primitives,
  policy: Policy,
  lines: Iterable<string> | AsyncIterable<string>,
): Promise<Verified> {
  const writer = new BundleWriter(crypto.sha256)
  const checkpoints: SignedCheckpoint[] = []
  const entries: OpenedEntry[] = []
  let verifier: EntryVerifier | undefined
  let number = 0
  let lastIndex = -1
  let isOver = false
  /** Verifies a line and returns its canonical encoding. */
  const respell = async (line: string): Promise<string> => {
    const { checkpoint, index, leaf, proof, secrets } = Object(fromJson(line, 'it'))
    if (typeof checkpoint === 'string') {
      const signed = await verifyCheckpoint(crypto, policy, checkpoint)
      if (checkpoints.some(({ origin }) => origin === signed.origin))
        invalid('a ledger has a second checkpoint')
      checkpoints.push(signed)
      verifier = new EntryVerifier(crypto.sha256, signed)
      lastIndex = -1
      return writer.checkpoint(checkpoint)
    }
    if (typeof index !== 'number' || typeof leaf !== 'string' || !isTexts(proof) || !isTexts(secrets)) {
      isOver = true
      return writer.end()
    }
    if (verifier === undefined) invalid('an entry comes before its checkpoint')
    entries.push(verifier.verify({ index, leaf, secrets, proof }))
    if (index <= lastIndex) invalid(`leaf ${index} is out of order`)
    lastIndex = index
    return writer.entry({ index, leaf, secrets, proof })
  }
  for await (const line of lines) {
    number += 1
    try {
      const expected = number === 1 ? bundleHeader : isOver ? '' : await respell(line)
      if (line !== expected) invalid('it was changed, or lines before it were removed')
    } catch (error) {
      throw error instanceof ProofError ? new ProofError(`line ${number}: ${error.message}`) : error
    }
  }
  if (!isOver) invalid(`line ${number + 1}: the bundle is cut off`)
  if (entries.length === 0) invalid('line 2: the bundle has no entries')
  return { checkpoints, entries, digest: writer.digest }
}
