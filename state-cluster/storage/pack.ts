/**
 * Encodes and decodes plain tuples with MessagePack.
 *
 * Tuples hold only arrays, strings, integers, booleans and null. Decoding does not validate their shape, so
 * the caller must. `pack` returns a copy that the caller owns.
 */
import { Packr } from 'msgpackr'
import { viewWhole } from './slab.ts'

const options = { useRecords: false, mapsAsObjects: false, moreTypes: false, int64AsType: 'number' } as const
const packr = new Packr(options)
const packrTogether = new Packr(options)

export function pack(value: unknown): Uint8Array {
  return new Uint8Array(packr.pack(value))
}

/** Like `pack`, but the result shares a buffer with other calls. Use it for many short-lived values. */
export function packTogether(value: unknown): Uint8Array {
  return packrTogether.pack(value)
}

/** Throws if the bytes are not MessagePack. */
export function unpack(bytes: Uint8Array): unknown {
  return packr.unpack(bytes)
}

/** Like `unpack`, but faster for many values that share a buffer. Their checksums must have been verified. */
export function unpackTogether(bytes: Uint8Array): unknown {
  const start = bytes.byteOffset
  return packr.unpack(viewWhole(bytes), { start, end: start + bytes.length })
}
