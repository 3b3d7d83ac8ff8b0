/**
 * Derives ids from requests, so that a retry names the same things.
 *
 * Any server derives the same ids. Invariant: the same subject, request id and content give the same auction or buyer
 * id, and no subject can choose the id of another's. Two strangers are the same subject only with the same random key,
 * or at the same address. Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP3, HTTP4; RFC 9562 §5.4, §5.7.
 */
import { createHash, randomBytes } from 'node:crypto'
import { type AuctionId, isRequestId, type RequestId, type SaleId, type SubjectId } from '../protocol/ids.ts'

const alphabet = 'abcdefghijklmnopqrstuvwxyz234567'
const derivedLength = 20
const randomUuid = /^[\da-f]{8}-[\da-f]{4}-[47][\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/i
/** So many characters in a row that are equal, or count up or down, were not drawn at random. */
const runLengthMin = 4

/** 100 bits of SHA-256 over the parts, in lower-case base32. */
function derive(...parts: readonly string[]): string {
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

/** Without a colon, which lots have in their ids. */
export function saleIdOf(subject: SubjectId, requestId: RequestId): SaleId {
  return derive('sale', subject, requestId) as SaleId
}

/** Other content names another buyer, so that nothing of an existing one can be replaced by its key alone. */
export function buyerIdOf(subject: SubjectId, requestId: RequestId, content: string): SubjectId {
  return derive('buyer', subject, requestId, content) as SubjectId
}

/**
 * The subject of a client that registers without a token. A random key identifies it alone, so that a retry from
 * another network is the same request; any other key can be guessed or used by two clients, so it counts only together
 * with where the client is.
 */
export function strangerOf(requestId: RequestId, from: string): SubjectId {
  return `stranger:${derive('stranger', requestId, isRandom(requestId) ? '' : from)}` as SubjectId
}

/**
 * Whether a key says of itself that it was drawn at random: a UUID of version 4 or 7 that was not made by hand. Other
 * forms may be hashes or names, whatever their length.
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

/** A request id for a request without one: a retry of it is a new request. */
export function newRequestId(): RequestId {
  return randomBytes(16).toString('hex') as RequestId
}

/**
 * The request id of an `Idempotency-Key` header: up to 255 visible characters, with or without quotes. A key too long
 * for a request id, or in the form of a hashed one, is hashed. `undefined`: the key is invalid.
 */
export function requestIdOf(header: string): RequestId | undefined {
  const key = /^"(.*)"$/.exec(header)?.[1] ?? header
  if (isRequestId(key) && !key.startsWith('key:')) return key as RequestId
  return /^[\x20-\x7e]{1,255}$/.test(key) ? (`key:${derive('key', key)}` as RequestId) : undefined
}
