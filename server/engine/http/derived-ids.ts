/**
 * Derives ids from requests, so that a retry refers to the same objects on any server.
 *
 * The same subject, request id and content give the same auction or buyer id, and no subject can choose an id
 * that belongs to another. Two anonymous clients count as the same subject only if they send the same
 * idempotency key, and either it is random or they share an address.
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md HTTP3, HTTP4; RFC 9562 §5.4, §5.7.
 */
import { createHash, randomUUID } from 'node:crypto'
import {
  type AuctionId,
  isRequestId,
  type RequestId,
  type SaleId,
  type SubjectId,
} from '../../../protocol/ids.ts'

const alphabet = 'abcdefghijklmnopqrstuvwxyz234567'
const derivedLength = 20
const randomUuid = /^[\da-f]{8}-[\da-f]{4}-[47][\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/i
/** A key with a run of this many equal, ascending or descending characters is not treated as random. */
const runLengthMin = 4

/** 100 bits of SHA-256 over the parts, in lower-case base32. */
export function derive(...parts: readonly string[]): string {
  const hash = createHash('sha256')
  for (const part of parts) hash.update(`${part.length}:${part}`)
  const bytes = hash.digest()
  let text = ''
  let bits = 0
  let held = 0
  for (const byte of bytes) {
    held = (held << 8) | byte
    bits += 8
    while (bits >= 5 && text.length < derivedLength) {
      bits -= 5
      text += alphabet[(held >> bits) & 31]
    }
    held &= 31
  }
  return text
}

export function auctionIdOf(subject: SubjectId, requestId: RequestId): AuctionId {
  return derive('auction', subject, requestId) as AuctionId
}

/** A sale id has no colon, because lot ids use one as their separator. */
export function saleIdOf(subject: SubjectId, requestId: RequestId): SaleId {
  return derive('sale', subject, requestId) as SaleId
}

/**
 * The content is part of the id, so that knowing an idempotency key is not enough to overwrite an existing
 * buyer.
 */
export function buyerIdOf(subject: SubjectId, requestId: RequestId, content: string): SubjectId {
  return derive('buyer', subject, requestId, content) as SubjectId
}

/**
 * Derives the subject of a client that registers without a token. A random key identifies the client by
 * itself, so a retry from another network is the same request. Any other key could be guessed or shared, so
 * it is combined with the client's address.
 */
export function strangerOf(requestId: RequestId, from: string): SubjectId {
  return `stranger:${derive('stranger', requestId, isRandom(requestId) ? '' : from)}` as SubjectId
}

/**
 * Whether a key looks random: a version 4 or 7 UUID that was not typed by hand. Other forms may be hashes or
 * names, however long they are.
 */
function isRandom(key: string): boolean {
  if (!randomUuid.test(key)) return false
  let run = 1
  let step = Number.NaN
  for (let at = 1; at < key.length; at++) {
    const change = key.charCodeAt(at) - key.charCodeAt(at - 1)
    run = change === step ? run + 1 : 2
    step = change
    if (run >= runLengthMin && Math.abs(step) <= 1) return false
  }
  return true
}

/** Creates a request id for a request that has none. A retry then counts as a new request. */
export function newRequestId(): RequestId {
  // `randomUUID` is faster than `randomBytes`, because Node caches random data for it.
  return randomUUID().replaceAll('-', '') as RequestId
}

/**
 * Converts an `Idempotency-Key` header (up to 255 printable characters, quoted or not) to a request id. A key
 * is hashed if it is not a valid request id, or looks like a hashed one. Returns `undefined` if the key is
 * invalid.
 */
export function requestIdOf(header: string): RequestId | undefined {
  const key = /^"(.*)"$/.exec(header)?.[1] ?? header
  if (isRequestId(key) && !key.startsWith('key:')) return key as RequestId
  return /^[\x20-\x7e]{1,255}$/.test(key) ? (`key:${derive('key', key)}` as RequestId) : undefined
}
