/**
 * Removes the metadata of a JPEG, PNG or WebP file without decoding it, so that a photo's GPS position is not published.
 *
 * Only the parts that are needed to draw the picture are copied. EXIF is replaced by a block that holds just the orientation.
 * Everything after the picture's end is dropped too, because phones append previews and videos with metadata of their own.
 * Sources: ITU T.81 annex B, TIFF 6.0 section 2, the PNG specification and the WebP container specification.
 */
import { crc32 } from 'node:zlib'

const exifPrefix = Buffer.from('Exif\0\0')
const orientationTag = 0x0112
const pngChunks = new Set('IHDR PLTE IDAT IEND tRNS gAMA cHRM sRGB iCCP cICP sBIT acTL fcTL fdAT'.split(' '))
const webpChunks = new Set(['VP8X', 'VP8 ', 'VP8L', 'ALPH', 'ANIM', 'ANMF', 'ICCP'])
/** The application segments that affect colours, by marker and the text that they start with. */
const jpegColourSegments: Readonly<Record<number, string>> = {
  224: 'JFIF\0',
  226: 'ICC_PROFILE\0',
  238: 'Adobe',
}

/** Limits the work on a crafted file. A photo has some dozen parts, and a large PNG a few thousand. */
const partsMax = 10_000

function checkPartCount(count: number): void {
  if (count > partsMax) throw new RangeError('the picture has too many parts')
}

const hasText = (bytes: Buffer, text: string, at = 0): boolean =>
  bytes.toString('latin1', at, at + text.length) === text

/** Returns a file of any other format unchanged. Throws `RangeError` for one with too many parts. */
export function removeMetadata(file: Buffer): Buffer {
  if (hasText(file, '\xff\xd8\xff')) return cleanJpeg(file)
  if (hasText(file, '\x89PNG\r\n\x1a\n')) return cleanPng(file)
  return hasText(file, 'RIFF') && hasText(file, 'WEBP', 8) ? cleanWebp(file) : file
}

/** Returns EXIF data with only the orientation, or `undefined` if the picture is upright or the data is damaged. */
function reduceExif(exif: Buffer): Buffer | undefined {
  const tiff = hasText(exif, 'Exif') ? exif.subarray(exifPrefix.length) : exif
  const read = (at: number, bytes: number): number => {
    if (at + bytes > tiff.length) return 0
    return hasText(tiff, 'II') ? tiff.readUIntLE(at, bytes) : tiff.readUIntBE(at, bytes)
  }
  const directory = read(4, 4)
  const entryCount = Math.min(read(directory, 2), tiff.length / 12)
  for (let index = 0; index < entryCount; index++) {
    const entry = directory + 2 + index * 12
    const orientation = read(entry, 2) === orientationTag ? read(entry + 8, 2) : 0
    // A big-endian header, and a directory whose one entry is a 16-bit number.
    if (orientation >= 2 && orientation <= 8)
      return Buffer.from(`4d4d002a0000000800010112000300000001000${orientation}000000000000`, 'hex')
  }
  return undefined
}

function cleanJpeg(file: Buffer): Buffer {
  const parts = [file.subarray(0, 2)]
  for (let at = findMarker(file, 2), count = 0; at < file.length; count++) {
    checkPartCount(count)
    const marker = file.readUInt8(at + 1)
    if (marker === 0xd9 || at + 4 > file.length) break
    const end = at + 2 + file.readUInt16BE(at + 2)
    const next = findMarker(file, end)
    // The compressed pixels follow a scan's header, up to the next marker.
    parts.push(
      ...(marker === 0xda ? [file.subarray(at, next)] : cleanSegment(marker, file.subarray(at, end))),
    )
    at = next
  }
  return Buffer.concat([...parts, Buffer.of(0xff, 0xd9)])
}

/** Skips padding, escaped 0xFF bytes and restart markers. Returns the file's length if no marker follows. */
function findMarker(file: Buffer, from: number): number {
  for (let at = file.indexOf(0xff, from); at >= 0; at = file.indexOf(0xff, at + 1)) {
    const code = file[at + 1] ?? 0
    if (code !== 0 && code !== 0xff && (code < 0xd0 || code > 0xd7)) return at
  }
  return file.length
}

function cleanSegment(marker: number, segment: Buffer): readonly Buffer[] {
  const colourText = jpegColourSegments[marker]
  if (marker < 0xe0 || (colourText !== undefined && hasText(segment, colourText, 4))) return [segment]
  const exif = marker === 0xe1 && hasText(segment, 'Exif', 4) ? reduceExif(segment.subarray(4)) : undefined
  return exif === undefined
    ? []
    : [Buffer.of(0xff, 0xe1, 0, 2 + exifPrefix.length + exif.length), exifPrefix, exif]
}

function cleanPng(file: Buffer): Buffer {
  const parts = [file.subarray(0, 8)]
  for (let at = 8, type = '', count = 0; at + 12 <= file.length && type !== 'IEND'; count++) {
    checkPartCount(count)
    const end = at + 12 + file.readUInt32BE(at)
    type = file.toString('latin1', at + 4, at + 8)
    const exif = type === 'eXIf' ? reduceExif(file.subarray(at + 8, end - 4)) : undefined
    if (pngChunks.has(type)) parts.push(file.subarray(at, end))
    else if (exif !== undefined) {
      const chunk = Buffer.concat([Buffer.of(0, 0, 0, exif.length), Buffer.from(type), exif, Buffer.alloc(4)])
      chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4)
      parts.push(chunk)
    }
    at = end
  }
  return Buffer.concat(parts)
}

function cleanWebp(file: Buffer): Buffer {
  const parts = [file.subarray(0, 12)]
  const length = Math.min(file.length, 8 + file.readUInt32LE(4))
  let exif: Buffer | undefined
  for (let at = 12, count = 0; at + 8 <= length; count++) {
    checkPartCount(count)
    const type = file.toString('latin1', at, at + 4)
    const size = file.readUInt32LE(at + 4)
    const end = at + 8 + size + (size % 2)
    if (webpChunks.has(type)) parts.push(file.subarray(at, end))
    else if (type === 'EXIF') exif ??= reduceExif(file.subarray(at + 8, end))
    at = end
  }
  if (exif !== undefined) parts.push(Buffer.from('EXIF'), Buffer.of(exif.length, 0, 0, 0), exif)
  const clean = Buffer.concat(parts)
  clean.writeUInt32LE(clean.length - 8, 4)
  // Two of the extended header's flags announce EXIF (8) and XMP (4).
  if (hasText(clean, 'VP8X', 12)) clean[20] = ((clean[20] ?? 0) & ~12) | (exif === undefined ? 0 : 8)
  return clean
}
