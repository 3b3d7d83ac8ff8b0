/**
 * Checks and names uploaded pictures, and defines where they are stored.
 *
 *     <128 bits of SHA-256, hex>-<length in bytes>.<jpg|png|webp>
 *
 * The length lets a server budget a download before it reads the file. SVG is refused because it can carry scripts.
 * Invariant: name and media type come from the bytes, never from the uploader. Source: docs/internals/spec.md PICTURE1, PICTURE2.
 */
import { createHash } from 'node:crypto'
import { imageSideMax, pictureBytesMax, picturePixelsMax } from '../../../protocol/limits.ts'

export interface PictureFile {
  readonly name: string
  readonly mediaType: string
  readonly byteLength: number
}

/** Every method rejects when the disk or the bucket fails. */
export interface PictureStore {
  /** Resolves once the bytes are durable. */
  put(file: PictureFile, bytes: Uint8Array): Promise<'stored' | 'full'>
  get(file: PictureFile): Promise<Uint8Array | undefined>
  remove(file: PictureFile): Promise<void>
}

/** The parser sees at most this many bytes after the metadata, which bounds its work on a crafted file. */
const headerBytes = 256 * 1024

/** The start marker and an empty comment, because the parser never takes the first segment for the frame header. */
const jpegStart = Buffer.from('ffd8fffe0002', 'hex')
const exifTag = Buffer.from('Exif').readUInt32BE()

/** Signatures match the first 12 bytes in hex. */
const formats = [
  { extension: 'jpg', mediaType: 'image/jpeg', signature: /^ffd8ff/ },
  { extension: 'png', mediaType: 'image/png', signature: /^89504e470d0a1a0a/ },
  { extension: 'webp', mediaType: 'image/webp', signature: /^52494646.{8}57454250/ },
] as const

/** The file that a name stands for; `undefined` if no picture can have it. */
export function fileNamed(name: string): PictureFile | undefined {
  const [, length, ending] = /^[\da-f]{32}-([1-9]\d{0,7})\.(\w+)$/.exec(name) ?? []
  const format = formats.find(({ extension }) => extension === ending)
  if (format === undefined || Number(length) > pictureBytesMax) return undefined
  return { name, mediaType: format.mediaType, byteLength: Number(length) }
}

const stemOf = (bytes: Uint8Array): string =>
  `${createHash('sha256').update(bytes).digest('hex').slice(0, 32)}-${bytes.length}`

/** Whether these are the bytes that a picture was named after. */
export const matchesName = (name: string, bytes: Uint8Array): boolean => name.startsWith(`${stemOf(bytes)}.`)

type Inspected =
  { readonly file: PictureFile; readonly width: number; readonly height: number } | { readonly fault: string }

/** Reads the header of an upload. It does not decode the pixels. */
export async function inspect(bytes: Uint8Array): Promise<Inspected> {
  const head = Buffer.from(bytes.subarray(0, 12)).toString('hex')
  const format = formats.find(({ signature }) => signature.test(head))
  if (format === undefined) return { fault: 'the body must be a JPEG, PNG or WebP file' }
  const { width = 0, height = 0 } = await sizeOf(bytes, format.extension)
  if (width < 1 || height < 1) return { fault: 'the picture is damaged: export it again' }
  if (Math.max(width, height) > imageSideMax || width * height > picturePixelsMax)
    return { fault: `the picture is ${width} by ${height} pixels: scale it down` }
  const name = `${stemOf(bytes)}.${format.extension}`
  return { file: { name, mediaType: format.mediaType, byteLength: bytes.length }, width, height }
}

/** Drops the segments before the frame header, however long they are, except for EXIF, which has the orientation (ITU T.81, B.1). */
function skipJpegMetadata(bytes: Uint8Array): Buffer {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  let exif: Uint8Array | undefined
  let at = 2
  while (at + 8 <= file.length && file[at] === 0xff) {
    const marker = file.readUInt8(at + 1)
    // A frame header, or the picture's data.
    if ((marker >= 0xc0 && marker <= 0xc2) || marker === 0xda) break
    // Any number of 0xFF bytes may pad a marker.
    const end = marker === 0xff ? at + 1 : at + 2 + file.readUInt16BE(at + 2)
    if (marker === 0xe1 && file.readUInt32BE(at + 4) === exifTag) exif ??= file.subarray(at, end)
    at = end
  }
  return Buffer.concat([jpegStart, exif ?? new Uint8Array(), file.subarray(at, at + headerBytes)])
}

async function sizeOf(bytes: Uint8Array, type: string): Promise<{ width?: number; height?: number }> {
  const { disableTypes, imageSize, types } = await import('image-size')
  // A crafted file must not reach the parser of another format.
  disableTypes(types.filter((other) => other !== type))
  try {
    // PNG and WebP state their size first. The parser slices as it scans, and a Buffer slices without copying.
    const header = type === 'jpg' ? skipJpegMetadata(bytes) : Buffer.from(bytes.subarray(0, headerBytes))
    const { height, orientation = 1, width } = imageSize(header)
    // EXIF orientations 5 to 8 turn the picture by a quarter.
    return orientation > 4 ? { width: height, height: width } : { width, height }
  } catch {
    return {}
  }
}
