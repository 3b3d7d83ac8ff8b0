/**
 * The CRC-32 used for stored rows, frames, snapshots and backups, and for assigning auctions to groups.
 *
 * Stored data depends on it, so it must give the same result in every version and on every platform. It
 * detects flipped bits but does not protect against forgery.
 *
 * Source: IEEE 802.3, reflected, as zlib computes it.
 */
import { crc32 as zlibCrc32 } from 'node:zlib'

/** The checksum of `bytes`; `before` is the checksum of the bytes that come before them. 0 to 2^32−1. */
export function crc32(bytes: Uint8Array, before = 0): number {
  // For an empty buffer with a null address, zlib ignores `before` and returns its initial value.
  return bytes.length === 0 ? before : zlibCrc32(bytes, before)
}
