/**
 * The versions of a lot and of the conditions of sale that a bid is bound to, as a receipt carries and proves them.
 *
 * A bid's leaf names two version numbers; a missing number means 1. The ledger entries of those versions travel in the
 * receipt as extra signature lines of its checkpoint, and lead to the same root. Verifiers must ignore signatures of unknown
 * keys (c2sp.org/signed-note), so those that know nothing of versions still accept the receipt.
 *
 * Source: docs/guides/ledger.md; docs/internals/spec.md PROOF3.
 */
import type { AuctionId } from '../ids.ts'
import { lotOfId } from '../sales/lots.ts'
import { readCheckpoint } from './checkpoint.ts'
import { type Entry, type LedgerEvent, type OpenedEntry, verifyEntry } from './entry.ts'
import type { TreeHead } from './merkle.ts'
import { base64, fromJson, fromUtf8, invalid, isTexts, type Sha256, utf8 } from './primitives.ts'

const lineName = 'martillo/terms'
/** Takes the place of a signature's four-byte key id. */
const marker = 'TERM'

/** A proven entry is absent if the receipt does not carry it. */
export interface Promised {
  readonly lot?: OpenedEntry
  readonly conditions?: OpenedEntry
}

/** The version numbers that an event is bound to, or `undefined` if it is not a bid. */
export function readBinding(event: {
  readonly type: string
  readonly version?: unknown
  readonly conditionsVersion?: unknown
}): { readonly version: number; readonly conditionsVersion: number } | undefined {
  if (event.type !== 'bid_placed' && event.type !== 'bid_unsealed') return undefined
  return { version: Number(event.version ?? 1), conditionsVersion: Number(event.conditionsVersion ?? 1) }
}

const encodeEntry = ({ index, leaf, proof }: Omit<Entry, 'secrets'>): string =>
  marker + JSON.stringify({ index, leaf, proof })

/** Appends entries to a receipt, without their secrets. Their proofs must lead to the receipt's checkpoint. */
export function attachVersions(receipt: string, entries: readonly Entry[]): string {
  return receipt + entries.map((entry) => `— ${lineName} ${base64(utf8(encodeEntry(entry)))}\n`).join('')
}

function readAttached(checkpoint: string): readonly Entry[] {
  return readCheckpoint(checkpoint).signatures.flatMap(({ bytes, name }) => {
    const text = fromUtf8(bytes)
    // Either sign is enough to recognise the line, so damage to one of them is reported and not skipped.
    if (name !== lineName && !text.startsWith(`${marker}{`)) return []
    const { index, leaf, proof } = Object(fromJson(text.slice(marker.length), 'a version in the receipt'))
    const isEntry = Number.isSafeInteger(index) && typeof leaf === 'string' && isTexts(proof)
    if (!isEntry || name !== lineName || text !== encodeEntry({ index, leaf, proof }))
      invalid('a version in the receipt is malformed')
    return [{ index, leaf, proof, secrets: [] }]
  })
}

/** Throws `ProofError` unless every attached entry is in the ledger and is exactly the version that the bid names. */
export function verifyPromised(
  sha256: Sha256,
  head: TreeHead,
  checkpoint: string,
  bid: OpenedEntry,
): Promised {
  const binding = readBinding(bid.event)
  const auctionId = String(bid.event['auctionId']) as AuctionId
  const found: { lot?: OpenedEntry; conditions?: OpenedEntry } = {}
  for (const attached of readAttached(checkpoint)) {
    if (binding === undefined) invalid('the receipt carries a version, but is not for a bid')
    const entry = verifyEntry(sha256, head, attached)
    const { event } = entry
    const isLot = event.type === 'terms_recorded' && event['auctionId'] === auctionId
    const isConditions =
      event.type === 'conditions_recorded' &&
      event['saleId'] === lotOfId(auctionId)?.saleId &&
      entry.position < bid.position
    if (!isLot && !isConditions)
      invalid(`leaf ${attached.index} is not a version of ${auctionId} or its sale`)
    const [part, bound] = isLot
      ? (['lot', binding.version] as const)
      : (['conditions', binding.conditionsVersion] as const)
    if (versionOf(event) !== bound)
      invalid(`the bid is bound to version ${bound} of the ${part}, not to version ${versionOf(event)}`)
    if (found[part] !== undefined) invalid(`the receipt carries the ${part} twice`)
    found[part] = entry
  }
  return found
}

export const versionOf = (event: LedgerEvent): number => Number(event['version'] ?? 1)

/** The `item` of a lot's version, parsed. `null` if it has none. */
export function readItem({ item }: LedgerEvent): unknown {
  return typeof item === 'string' ? fromJson(item, 'the item') : null
}

/** An item's description: one text, or one for each language. */
export function listDescriptions(item: unknown): readonly string[] {
  const description: unknown = typeof item === 'string' ? item : Object(item).description
  const texts: unknown[] =
    typeof description === 'string' ? [description] : Object.values(Object(description))
  return texts.filter((text) => typeof text === 'string')
}

/** Normalises line endings and the final newline, which editors change without changing the meaning. */
const normalise = (text: string): string => text.replace(/\r\n?/g, '\n').normalize('NFC').trim()

/** Throws `ProofError` unless the given text is the whole description, or the whole conditions, that the bid is bound to. */
export function requireText(promised: Promised | undefined, part: keyof Promised, given: string): void {
  const name = part === 'lot' ? 'description' : 'conditions of sale'
  const { event } =
    promised?.[part] ?? invalid(`it does not carry the ${name}; download the receipt of the bid again`)
  const texts = part === 'lot' ? listDescriptions(readItem(event)) : [String(event['conditions'] ?? '')]
  if (!(texts.length === 0 ? [''] : texts).map(normalise).includes(normalise(given)))
    invalid(
      `the given text is not the ${name} that applied when the bid was placed (version ${versionOf(event)})`,
    )
}
