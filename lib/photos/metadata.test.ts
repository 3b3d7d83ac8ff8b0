import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { expect, it } from 'vitest'
import { removeMetadata } from './metadata.ts'

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex')
const join = (...parts: (Buffer | string)[]) => Buffer.concat(parts.map((part) => Buffer.from(part)))
const gps = 'GPS 12.05S 77.04W'
/** Little-endian EXIF: a pointer to the GPS data, and orientation 6. */
const exif = join(
  hex('49492a00 08000000 0200 2588 0400 01000000 26000000 1201 0300 01000000 06000000 00000000'),
  gps,
)
const turned = hex('4d4d002a 00000008 0001 0112 0003 00000001 00060000 00000000')

function segment(marker: number, ...parts: (Buffer | string)[]) {
  const data = join(...parts)
  return join(Buffer.of(0xff, marker, 0, data.length + 2), data)
}
const profile = segment(0xe2, 'ICC_PROFILE\0colours')
const frame = segment(0xc2, hex('08 0010 0020 01 011100'))
const scan = join(segment(0xda, hex('01 0100 003f00')), hex('12 ff00 34 ffd0 56'))
const start = hex('ffd8')
const end = hex('ffd9')
const jpeg = join(
  start,
  segment(0xe1, 'Exif\0\0', exif),
  segment(0xe1, 'xmp', gps),
  profile,
  segment(0xe2, 'MPF\0', gps),
  segment(0xed, gps),
  frame,
  scan,
  segment(0xfe, gps),
  scan,
  end,
  start,
  gps,
)

function pngChunk(type: string, data: Buffer | string) {
  const chunk = join(Buffer.of(0, 0, 0, data.length), type, data, Buffer.alloc(4))
  chunk.writeUInt32BE(crc32(join(type, data)), chunk.length - 4)
  return chunk
}
const icon = removeMetadata(readFileSync(new URL('../../clients/web/public/icon-192.png', import.meta.url)))
const buildPng = (...chunks: Buffer[]) => join(icon.subarray(0, 33), ...chunks, icon.subarray(33))
const png = join(buildPng(pngChunk('eXIf', exif), pngChunk('iTXt', gps)), gps)

const riffChunk = (type: string, data: Buffer) =>
  join(type, Buffer.of(data.length, 0, 0, 0), data, Buffer.alloc(data.length % 2))
const buildWebp = (flags: number, ...chunks: Buffer[]) =>
  riffChunk(
    'RIFF',
    join(
      'WEBP',
      riffChunk('VP8X', join(Buffer.of(flags), Buffer.alloc(9))),
      riffChunk('VP8L', join('odd')),
      ...chunks,
    ),
  )
const webp = join(buildWebp(0x1c, riffChunk('EXIF', exif), riffChunk('XMP ', join(gps))), gps)

it('keeps only the pixels, the colours and the orientation', () => {
  expect(removeMetadata(jpeg)).toEqual(
    join(start, segment(0xe1, 'Exif\0\0', turned), profile, frame, scan, scan, end),
  )
  expect(icon.includes('IDAT')).toBe(true)
  expect(removeMetadata(png)).toEqual(buildPng(pngChunk('eXIf', turned)))
  expect(removeMetadata(webp)).toEqual(buildWebp(0x18, riffChunk('EXIF', turned)))
  expect(removeMetadata(buildWebp(8, riffChunk('EXIF', join(gps))))).toEqual(buildWebp(0))
})

it('leaks nothing from a file that was cut short', () => {
  for (const file of [jpeg, png, webp])
    for (let length = 0; length < 300; length++)
      expect(removeMetadata(file.subarray(0, length)).includes('GPS')).toBe(false)
})

it('refuses a file of countless tiny segments, instead of working through them', () => {
  expect(() => removeMetadata(hex(`ffd8${'fffe0002'.repeat(20_000)}`))).toThrow('too many parts')
})
