import sharp from 'sharp'
import { expect, it } from 'vitest'
import { isCutShort } from './cut-photos.ts'

const pixels = Buffer.from(Array.from({ length: 32 * 32 * 3 }, (_, at) => (at * at) % 251))
const draw = () => sharp(pixels, { raw: { width: 32, height: 32, channels: 3 } })
const check = (...parts: Uint8Array[]): boolean => isCutShort(new Uint8Array(Buffer.concat(parts)).buffer)

/** A thumbnail in the metadata has an end marker of its own. */
async function drawWithThumbnail(): Promise<Buffer> {
  const jpeg = await draw().jpeg().toBuffer()
  return Buffer.concat([Buffer.from('ffd8ffe10006ffd8ffd9', 'hex'), jpeg.subarray(2)])
}

it.each([
  ['JPEG', drawWithThumbnail],
  ['progressive JPEG', () => draw().jpeg({ progressive: true }).toBuffer()],
  ['PNG', () => draw().png().toBuffer()],
  ['WebP', () => draw().webp().toBuffer()],
])('a %s is cut short at every length but its own, whatever follows its end', async (_, create) => {
  const file = await create()
  expect([check(file), check(file, Buffer.from('a video')), check(file, file.subarray(0, 99))]).toEqual([
    false,
    false,
    false,
  ])

  const lengths = Array.from({ length: file.length - 12 }, (_, at) => 12 + at)
  expect(lengths.filter((length) => !check(file.subarray(0, length)))).toEqual([])
})
