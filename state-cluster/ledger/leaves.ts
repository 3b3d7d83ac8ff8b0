/**
 * Turns events into the leaves of a ledger.
 *
 * Leaf hashes are public and events are easy to guess, so each leaf and each secret has its own salt. Salts
 * are not stored: they are the AES-CTR key stream of the ledger's seed, 48 bytes per position. A leaf depends
 * only on the seed, position and event. Its format, including field names, must never change once released.
 *
 * Source: RFC 8785; protocol/ledger/entry.ts; docs/internals/spec.md LEDGER3.
 */
import { type Cipheriv, createCipheriv, hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { type BidPlaced, type Leaf, type StreamEvent, splitSecrets } from '../machine/index.ts'

const blocksPerPosition = 3
const blockBytes = 16
const bytesPerPosition = blockBytes * blocksPerPosition
/** Length of one position's salts in base64 characters. */
const saltsLength = 64
/** 126 bits. */
const saltLength = 21

/** By seed. Creating a cipher costs more than all the rest of a leaf, and a proof needs the salts of only one position. */
const ciphers = new LRUCache<string, Cipheriv>({
  max: 256,
  memoMethod: (seed) => createCipheriv('aes-256-ecb', hash('sha256', `salts ${seed}`, 'buffer'), null),
})

/** Generates the salts of `count` consecutive positions. Returns a function that looks up one position. */
export function saltsFrom(seed: string, first: number, count: number): (position: number) => string {
  // The key stream of CTR mode is its counters, each encrypted alone. ECB mode does that from any position.
  const counters = Buffer.allocUnsafe(count * bytesPerPosition).fill(0)
  for (let block = 0; block < count * blocksPerPosition; block++) {
    const counter = first * blocksPerPosition + block
    counters.writeUInt32BE(Math.floor(counter / 2 ** 32), block * blockBytes + 8)
    counters.writeUInt32BE(counter % 2 ** 32, block * blockBytes + 12)
  }

  const all = ciphers.memo(seed).update(counters).toString('base64url')
  return (position) => all.slice((position - first) * saltsLength, (position - first + 1) * saltsLength)
}

const needsNoEscape = /^[ !#-[\]-~]*$/
const quoted = (text: string): string => (needsNoEscape.test(text) ? `"${text}"` : JSON.stringify(text))

/** JSON with sorted keys. */
export function canonical(value: unknown): string {
  if (typeof value === 'string') return quoted(value)
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`
  let text = ''
  for (const name of Object.keys(value).sort()) {
    const field = (value as Readonly<Record<string, unknown>>)[name]
    if (field !== undefined) text += `${text === '' ? '' : ','}${quoted(name)}:${canonical(field)}`
  }
  return `{${text}}`
}

/** The parts of an event (`splitSecrets`), each as canonical JSON. */
interface Parts {
  readonly open: string
  readonly party?: string | undefined
  readonly amount?: string | undefined
}

/**
 * The reference encoding. The two events of every bid have fast paths below, which a test compares with it.
 */
export function partsOf(event: StreamEvent): Parts {
  const { amount, open, party } = splitSecrets(event)
  return { open: canonical(open), party: party && canonical(party), amount: amount && canonical(amount) }
}

function partsOfBid(bid: BidPlaced): Parts {
  if (bid.via !== undefined || bid.secret.inFull) return partsOf(bid)
  const { arrival, conditionsVersion, secret, version } = bid
  const conditions = conditionsVersion === undefined ? '' : `"conditionsVersion":${conditionsVersion},`
  const lot = version === undefined ? '' : `,"version":${version}`
  const arrived =
    arrival === undefined
      ? ''
      : `"arrival":{"clockErrorMs":${arrival.clockErrorMs},"serverId":${quoted(arrival.serverId)},"waitMs":${arrival.waitMs}},`
  return {
    open: `{${arrived}"askingBid":${bid.askingBid},"atMs":${bid.atMs},"auctionId":${quoted(bid.auctionId)},"bidCount":${bid.bidCount},"bidder":"${bid.bidder}",${conditions}"epoch":${bid.epoch},"highBidder":"${bid.highBidder}","price":${bid.price},"reserve":"${bid.reserve}","seq":${bid.seq},"type":"bid_placed"${lot}}`,
    party: `{"bidderId":${quoted(secret.bidderId)},"requestId":${quoted(secret.requestId)}}`,
    amount: `{"amount":${secret.amount},"kind":"${secret.kind}"}`,
  }
}

/** The cached field layout of an event type: the names in original order, and the sorted, quoted labels. */
interface Layout {
  readonly names: readonly string[]
  readonly fields: readonly { readonly at: number; readonly label: string }[]
}

/** By event type. Sorting and quoting field names for every event would cost more than hashing it. */
const layouts = new Map<string, Layout>()

function layoutOf(type: string, names: readonly string[]): Layout {
  const known = layouts.get(type)
  if (known?.names.length === names.length && names.every((name, at) => name === known.names[at]))
    return known
  const fields = names.toSorted().map((name) => ({ at: names.indexOf(name), label: `${quoted(name)}:` }))
  layouts.set(type, { names, fields })
  return { names, fields }
}

/** A faster equivalent of `canonical` for events. */
function canonicalEvent(event: StreamEvent): string {
  const values: readonly unknown[] = Object.values(event)
  let text = ''
  for (const { at, label } of layoutOf(event.type, Object.keys(event)).fields) {
    const value = values[at]
    if (value !== undefined)
      text += (text === '' ? '{' : ',') + label + (typeof value === 'number' ? value : canonical(value))
  }
  return `${text}}`
}

export function quickPartsOf(event: StreamEvent): Parts {
  if (event.type === 'bid_placed') return partsOfBid(event)
  // Every hammer has one, and splitting it twice would cost more than hashing it.
  if (event.type === 'purchase_recorded') return partsOf(event)
  if (event.type !== 'outbid' || event.askingBid === undefined)
    return splitSecrets(event).open === event ? { open: canonicalEvent(event) } : partsOf(event)
  return {
    open: `{"askingBid":${event.askingBid},"atMs":${event.atMs},"auctionId":${quoted(event.auctionId)},"bidderId":${quoted(event.bidderId)},"epoch":${event.epoch},"price":${event.price},"seq":${event.seq},"type":"outbid"}`,
  }
}

/** Builds an event's leaf. `salts` are the salts of this position. */
export function leafOf(event: StreamEvent, position: number, salts: string): Leaf {
  const parts = quickPartsOf(event)
  const begun = `{"event":${parts.open},"position":${position},"salt":"${salts.slice(0, saltLength)}"`
  if (parts.party === undefined || parts.amount === undefined) return { leaf: `${begun}}` }
  const party = `["${salts.slice(saltLength, 2 * saltLength)}",${parts.party}]`
  const amount = `["${salts.slice(2 * saltLength, 3 * saltLength)}",${parts.amount}]`
  const leaf = `${begun},"secrets":["${hash('sha256', party, 'base64')}","${hash('sha256', amount, 'base64')}"]}`
  return { leaf, party, amount }
}

/** RFC 6962 §2.1, as Latin-1 text. */
export const hashOfLeaf = ({ leaf }: Leaf): string => hash('sha256', `\0${leaf}`, 'binary')
