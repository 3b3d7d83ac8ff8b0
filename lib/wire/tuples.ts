/**
 * Encodes and decodes the MessagePack arrays in which all structured data is sent.
 *
 * `unpackTuple` returns an array or throws `malformed`. Callers validate every field with a codec.
 *
 * Source: docs/internals/spec.md PEER7.
 */
import { Packr } from 'msgpackr'
import { type Codec, CodecError } from './codec.ts'
import { TransportError } from './errors.ts'

const packr = new Packr({ useRecords: false, moreTypes: false, int64AsType: 'number' })

/** The returned bytes are never overwritten, so they may be kept. */
export function packTuple(values: readonly unknown[]): Uint8Array {
  return packr.pack(values)
}

export function unpackTuple(bytes: Uint8Array): readonly unknown[] {
  let value: unknown
  try {
    value = packr.unpack(bytes)
  } catch (cause) {
    throw new TransportError('malformed', 'not MessagePack', { cause })
  }
  if (!Array.isArray(value)) throw malformed('not a tuple')
  return value
}

/** Encodes a value with its codec. */
export function packed<T>(codec: Codec<T>, value: T): Uint8Array {
  return packr.pack(codec.encode(value))
}

/** Decodes received bytes with a codec. Throws `malformed`. */
export function unpacked<T>(codec: Codec<T>, bytes: Uint8Array): T {
  return understood(() => codec.decode(unpackTuple(bytes)))
}

/** Runs a decoder, and turns its CodecError into `malformed`. */
export function understood<T>(decode: () => T): T {
  try {
    return decode()
  } catch (thrown) {
    if (thrown instanceof CodecError) throw malformed(thrown.message)
    throw thrown
  }
}

export function malformed(what: string): TransportError {
  return new TransportError('malformed', what)
}
