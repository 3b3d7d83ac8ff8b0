import { expect, it } from 'vitest'
import { inspect } from './picture.ts'

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex')
const segment = (marker: number, body: Buffer) =>
  Buffer.concat([Buffer.of(0xff, marker, (body.length + 2) >> 8, (body.length + 2) & 0xff), body])
/** 30 wide and 20 high. */
const frame = segment(0xc0, hex('08 0014 001e 01 011100'))
const jpeg = (...parts: Buffer[]) => Buffer.concat([hex('ffd8'), ...parts, hex('ffd9')])
const long = (marker: number) => Array.from({ length: 25 }, () => segment(marker, Buffer.alloc(65_000, 0xff)))
const turned = segment(0xe1, hex('457869660000 4d4d002a00000008 0001 0112 0003 00000001 00060000 00000000'))
const thumbnail = segment(0xed, jpeg(segment(0xc0, hex('08 0002 0002 01 011100'))))
const metadata = Buffer.alloc(1_000_000)

it.each([
  ['a colour profile', jpeg(...long(0xe2), frame)],
  [
    'XMP and a thumbnail after a table',
    jpeg(segment(0xdb, Buffer.alloc(65)), ...long(0xe1), thumbnail, frame),
  ],
  ['comments and padding', jpeg(...long(0xfe), hex('ffffff'), frame)],
  ['no metadata', jpeg(frame)],
  [
    'a PNG profile',
    Buffer.concat([
      hex('89504e470d0a1a0a 0000000d 49484452 0000001e 00000014 0802000000 00000000 000f4240 69434350'),
      metadata,
    ]),
  ],
  [
    'a WebP profile',
    Buffer.concat([
      hex('52494646 5e420f00 57454250 56503858 0a000000 20000000 1d0000 130000 49434350 40420f00'),
      metadata,
    ]),
  ],
])('reads the size of a picture with %s', async (_, bytes) => {
  expect(await inspect(bytes)).toMatchObject({ width: 30, height: 20 })
})

it('keeps the orientation that comes before long metadata', async () => {
  expect(await inspect(jpeg(turned, ...long(0xe2), frame))).toMatchObject({ width: 20, height: 30 })
})

it('refuses a JPEG that ends in its metadata', async () => {
  const bytes = jpeg(...long(0xe2), frame).subarray(0, 400_000)
  expect(await inspect(bytes)).toEqual({ fault: expect.stringContaining('damaged') })
})
