/**
 * A hand-written fast path for encoding and recognizing bids, which are nearly all commands.
 *
 *   0x96 | 65 | subject | request id | auction id | amount | 0 or 1         MessagePack, as every other command
 *   0x97 | … the same | age
 *   0x99 | … the same | nil | nil | 0x93 | server id | moment | moment     with its arrival; moments are float 64
 *   0x9a | … with its arrival | 0x91 | version, or 0x92 | two versions    as the pages send it
 *
 * Unusual bids (an invalid id, a quantity) fall back to command-bytes.ts. The fast
 * path writes the same bytes as the general codec, and everything it recognizes decodes to a bid.
 *
 * Source: `placeBidFields` in machine/engine/auctions/commands.ts; docs/internals/spec.md LINK15.
 */
import { commandCodes, type PlaceBid } from '../machine/index.ts'

const bidCode = commandCodes.place_bid
const idLengthMax = 128
/** The largest encoded bid: four ids, three numbers, two versions and their type bytes. */
export const bidBytesMax = 4 * (2 + idLengthMax) + 36
/** The first byte of a bid that carries an arrival record. */
const withArrival = 0x99
/** The first byte of a bid that also names the versions that its bidder saw. */
const withVersions = 0x9a
const beforeArrival = [0xc0, 0xc0, 0x93]
const float = new DataView(new ArrayBuffer(8))

/** Writes a bid and returns its end offset. Returns 0 for an unusual bid; ignore the bytes written then. */
export function writeBid(into: Uint8Array, bid: PlaceBid): number {
  const { subject, requestId, auctionId, amount, kind, ageMs, quantity, arrival, seen } = bid
  if (bid.mustNotLower || (arrival === undefined ? seen : ageMs) !== undefined) return 0
  if ((kind !== 'max' && kind !== 'exact') || quantity !== undefined) return 0
  into[0] = ageMs === undefined ? 0x96 : 0x97
  into[1] = bidCode
  const idsEnd = writeId(into, writeId(into, writeId(into, 2, subject), requestId), auctionId)
  const end = writeCount(into, idsEnd, amount) || writeLarge(into, idsEnd, amount)
  if (end === 0) return 0
  into[end] = kind === 'max' ? 0 : 1
  if (arrival === undefined) return ageMs === undefined ? end + 1 : writeCount(into, end + 1, ageMs)
  into[0] = seen === undefined ? withArrival : withVersions
  into.set(beforeArrival, end + 1)
  const serverEnd = writeId(into, end + 4, arrival.serverId)
  const arrivalEnd = writeLarge(into, writeLarge(into, serverEnd, arrival.atMs), arrival.wallMs)
  if (seen === undefined || arrivalEnd === 0) return arrivalEnd
  const { version, conditionsVersion } = seen
  const versions = conditionsVersion === undefined ? [version] : [version, conditionsVersion]
  if (!versions.every(isLowVersion) || seen.multiplier !== undefined) return 0
  into[arrivalEnd] = 0x90 + versions.length
  into.set(versions, arrivalEnd + 1)
  return arrivalEnd + 1 + versions.length
}

/** Whether a version takes one byte. */
const isLowVersion = (version: number | undefined): version is number =>
  typeof version === 'number' && Number.isInteger(version) && version >= 1 && version < 0x80

/** The codec encodes smaller values as integers, not as float 64. */
const isLarge = (value: number): boolean => Number.isSafeInteger(value) && value >= 2 ** 32

function writeLarge(into: Uint8Array, at: number, value: number): number {
  if (at === 0 || !isLarge(value)) return 0
  into[at] = 0xcb
  float.setFloat64(0, value)
  for (let next = 0; next < 8; next++) into[at + 1 + next] = float.getUint8(next)
  return at + 9
}

function writeId(into: Uint8Array, at: number, id: string): number {
  const length = typeof id === 'string' ? id.length : 0
  if (at === 0 || length === 0 || length > idLengthMax) return 0
  let end = at
  if (length < 32) into[end++] = 0xa0 + length
  else {
    into[end++] = 0xd9
    into[end++] = length
  }
  for (let next = 0; next < length; next++) {
    const code = id.charCodeAt(next)
    if (code < 0x20 || code > 0x7e) return 0
    into[end++] = code
  }
  return end
}

/** Writes an integer from 0 to 2^32 − 1. */
function writeCount(into: Uint8Array, at: number, count: number): number {
  if (at === 0 || count >>> 0 !== count) return 0
  if (count < 0x80) {
    into[at] = count
    return at + 1
  }
  const bytes = count < 0x100 ? 1 : count < 0x1_0000 ? 2 : 4
  into[at] = bytes === 1 ? 0xcc : bytes === 2 ? 0xcd : 0xce
  for (let next = 0; next < bytes; next++) into[at + bytes - next] = count >>> (8 * next)
  return at + 1 + bytes
}

/**
 * Returns the end offset of the bid at `at`, which may lie beyond `bytes`. Returns 0 if the command is not a
 * bid or is an unusual one.
 */
export function endOfBid(bytes: Uint8Array, at: number): number {
  const fields = (bytes[at] as number) - 0x90
  if (!(fields >= 6 && fields <= 10) || fields === 8 || bytes[at + 1] !== bidCode) return 0
  const idsEnd = endOfId(bytes, endOfId(bytes, endOfId(bytes, at + 2)))
  const end = endOfCount(bytes, idsEnd) || endOfLarge(bytes, idsEnd)
  if (end === 0 || (bytes[end] !== 0 && bytes[end] !== 1)) return 0
  if (fields < 9) return fields === 6 ? end + 1 : endOfCount(bytes, end + 1)
  if (beforeArrival.some((byte, next) => bytes[end + 1 + next] !== byte)) return 0
  const arrivalEnd = endOfLarge(bytes, endOfLarge(bytes, endOfId(bytes, end + 4)))
  if (fields === 9 || arrivalEnd === 0) return arrivalEnd
  const count = (bytes[arrivalEnd] as number) - 0x90
  const hasVersions = count === 1 || (count === 2 && isLowVersion(bytes[arrivalEnd + 2]))
  return hasVersions && isLowVersion(bytes[arrivalEnd + 1]) ? arrivalEnd + 1 + count : 0
}

function endOfLarge(bytes: Uint8Array, at: number): number {
  if (at === 0 || bytes[at] !== 0xcb) return 0
  for (let next = 0; next < 8; next++) float.setUint8(next, bytes[at + 1 + next] as number)
  return isLarge(float.getFloat64(0)) ? at + 9 : 0
}

function endOfId(bytes: Uint8Array, at: number): number {
  const token = bytes[at] as number
  const isShort = token > 0xa0 && token < 0xc0
  const length = isShort ? token - 0xa0 : token === 0xd9 ? (bytes[at + 1] as number) : 0
  if (at === 0 || !(length >= 1 && length <= idLengthMax)) return 0
  const from = at + (isShort ? 1 : 2)
  for (let next = from; next < from + length; next++) {
    const code = bytes[next] as number
    if (!(code >= 0x20 && code <= 0x7e)) return 0
  }
  return from + length
}

function endOfCount(bytes: Uint8Array, at: number): number {
  const token = bytes[at] as number
  if (at === 0) return 0
  if (token < 0x80) return at + 1
  return token >= 0xcc && token <= 0xce ? at + 1 + (1 << (token - 0xcc)) : 0
}
