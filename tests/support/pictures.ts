/** Pictures that a server stores byte for byte, because they have no metadata. */
import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'

export const smallPng = readFileSync(new URL('../../clients/web/public/icon-192.png', import.meta.url))

/** The length, type and checksum of a chunk. The chunk that ends a file has nothing else. */
const framingBytes = 12

/** Returns `smallPng` with `length` bytes in all. The filling follows its pixels, where decoders ignore it. */
export function padPng(length: number, filling = '\0'): Buffer<ArrayBuffer> {
  const chunk = Buffer.alloc(length - smallPng.length, filling)
  chunk.writeUInt32BE(chunk.length - framingBytes)
  chunk.write('IDAT', 4)
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4)
  return Buffer.concat([smallPng.subarray(0, -framingBytes), chunk, smallPng.subarray(-framingBytes)])
}
