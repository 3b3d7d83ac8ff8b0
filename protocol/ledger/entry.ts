/**
 * One event of the ledger with its proof, and the receipt that holds it.
 *
 *   leaf     {"event":{…},"position":7,"salt":"…","secrets":["SHA-256 of a secret", …]}
 *   secret   ["salt",{"amount":1250,"kind":"max"}]       fields that can be disclosed apart from all others
 *
 * Invariant: every field of a verified event is in its leaf, or in a secret whose hash is in its leaf.
 * Source: c2sp.org/tlog-proof; docs/guides/ledger.md; docs/internals/spec.md LEDGER3, LEDGER7.
 */
import { leafHash, type TreeHead } from './merkle.ts'
import {
  base64,
  fromBase64,
  fromDecimal,
  fromJson,
  fromUtf8,
  hashText,
  invalid,
  isTexts,
  type Sha256,
  utf8,
} from './primitives.ts'
import { ProofChecker } from './proof-checker.ts'

export interface Entry {
  /** The leaf's index in the tree. */
  readonly index: number
  readonly leaf: string
  /** The disclosed secrets. */
  readonly secrets: readonly string[]
  /** Hashes in base64, from the leaf's sibling up. */
  readonly proof: readonly string[]
}

export interface LedgerEvent {
  readonly type: string
  /** The event's timestamp, in epoch ms. */
  readonly atMs: number
  readonly [field: string]: unknown
}

export interface OpenedEntry {
  /** The event's position in its group's journal. */
  readonly position: number
  /** The event, including the fields of the disclosed secrets. */
  readonly event: LedgerEvent
  /** How many secrets are not disclosed. */
  readonly withheld: number
}

/** Reads a leaf and its secrets, without checking the proof. Throws `ProofError`. */
export function openEntry(sha256: Sha256, { leaf, secrets }: Pick<Entry, 'leaf' | 'secrets'>): OpenedEntry {
  const { event, position, secrets: hashes = [] } = Object(fromJson(leaf, 'the leaf'))
  const isEvent = typeof event?.type === 'string' && Number.isSafeInteger(event.atMs)
  if (!isEvent || !Number.isSafeInteger(position) || !isTexts(hashes)) invalid('the leaf is not an event')
  const withheld = new Set(hashes)
  const disclosed = secrets.map((secret): object => {
    if (!withheld.delete(base64(hashText(sha256, secret)))) invalid('a secret does not belong to this event')
    return Object(Object(fromJson(secret, 'a secret'))[1])
  })

  // `in` also finds inherited names such as `__proto__`, so the assignment only adds plain fields.
  if (disclosed.some((fields) => Object.keys(fields).some((name) => name in event)))
    invalid('a secret repeats a field of its event')
  return { position, event: Object.assign(event, ...disclosed), withheld: withheld.size }
}

/** Verifies entries of one tree. It is quickest when they come in the order of their indexes. */
export class EntryVerifier {
  readonly sha256: Sha256
  readonly #checker: ProofChecker

  constructor(sha256: Sha256, head: TreeHead) {
    this.sha256 = sha256
    this.#checker = new ProofChecker(sha256, head)
  }

  /** Throws `ProofError` unless the tree has this entry. */
  verify(entry: Entry): OpenedEntry {
    if (!this.#checker.isIncluded(entry.index, leafHash(this.sha256, entry.leaf), entry.proof))
      invalid(`leaf ${entry.index} is not in the signed ledger`)
    return openEntry(this.sha256, entry)
  }
}

/** Throws `ProofError` unless the tree has this entry. */
export const verifyEntry = (sha256: Sha256, head: TreeHead, entry: Entry): OpenedEntry =>
  new EntryVerifier(sha256, head).verify(entry)

export const receiptFormat = 'c2sp.org/tlog-proof@v1'

/** Formats a receipt. `checkpoint` is the signed note that the proof leads to. */
export function writeReceipt({ index, leaf, proof, secrets }: Entry, checkpoint: string): string {
  const extra = base64(utf8([leaf, ...secrets].join('\n')))
  return [receiptFormat, `extra ${extra}`, `index ${index}`, ...proof, '', checkpoint].join('\n')
}

/** Checks the form only. Throws `ProofError`. */
export function readReceipt(text: string): { readonly entry: Entry; readonly checkpoint: string } {
  const end = text.indexOf('\n\n')
  const [format, extra = '', index = '', ...proof] = text.slice(0, Math.max(0, end)).split('\n')
  if (format !== receiptFormat || !extra.startsWith('extra ') || !index.startsWith('index '))
    invalid('the receipt is malformed or cut off')
  const [leaf = '', ...secrets] = fromUtf8(fromBase64(extra.slice('extra '.length), 'the event')).split('\n')
  const entry = { index: fromDecimal(index.slice('index '.length), 'the index'), leaf, secrets, proof }
  return { entry, checkpoint: text.slice(end + 2) }
}

const leading = [
  'actor',
  'role',
  'reason',
  'title',
  'bidder',
  'bidderId',
  'amount',
  'winner',
  'hammerPrice',
  'price',
]
const unlisted = ['type', 'act', 'atMs', 'epoch', 'arrival', 'increments', 'item', 'conditions']

/** Lists the fields of an event that a timeline shows, most important first. */
export function detailsOf(event: LedgerEvent): readonly (readonly [name: string, value: unknown])[] {
  return [...new Set([...leading, ...Object.keys(event)])]
    .filter(
      (name) =>
        !unlisted.includes(name) &&
        event[name] !== undefined &&
        event[name] !== false &&
        String(event[name]) !== '',
    )
    .map((name) => [name, event[name]])
}
