/**
 * Small byte arrays, cut from shared slabs.
 *
 * An array of its own costs a `malloc` as soon as native code or `subarray` sees it, and a `free` by the garbage collector.
 * A checkpoint or a start makes several for each row. Invariant: no two arrays overlap, and each begins as zeros. One that is
 * kept holds its whole slab, and its `buffer` has the bytes of others.
 */
const slabBytes = 8_192
/** Longer arrays have memory of their own. */
const cutBytesMost = slabBytes / 8

let slab = new ArrayBuffer(slabBytes)
let used = 0

export function allocate(length: number): Uint8Array {
  if (length > cutBytesMost) return new Uint8Array(length)
  if (used + length > slabBytes) {
    slab = new ArrayBuffer(slabBytes)
    used = 0
  }
  used += length
  return new Uint8Array(slab, used - length, length)
}
