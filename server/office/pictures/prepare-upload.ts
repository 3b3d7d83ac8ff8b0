/**
 * Turns an upload into the file that is published: without its metadata, and small enough to store.
 *
 * Source: docs/internals/spec.md PICTURE2, PICTURE6.
 */
import pLimit from 'p-limit'
import { removeMetadata } from '../../../lib/photos/metadata.ts'
import { pictureBytesMax } from '../../../protocol/limits.ts'
import type { PictureFile } from './picture.ts'
import { openPicture } from './scaled-copies.ts'

/** The longest sides to try, in pixels. The last one fits even if the picture is noise. */
const sides = [2_400, 1_600, 800]
/** One at a time, because scaling runs in the thread pool that also syncs the log. */
const scaling = pLimit(1)

/** A file that fits keeps its pixels exactly. Rejects if the file is damaged, or this machine cannot scale pictures. */
export async function prepareUpload(bytes: Uint8Array, { mediaType }: PictureFile): Promise<Uint8Array> {
  if (bytes.length <= pictureBytesMax) {
    const clean = removeMetadata(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
    if (clean.length <= pictureBytesMax) return clean
  }
  return await scaling(() => scaleToFit(bytes, mediaType === 'image/jpeg' ? 'jpeg' : 'webp'))
}

/** sharp writes no metadata unless it is asked to. */
async function scaleToFit(bytes: Uint8Array, format: 'jpeg' | 'webp'): Promise<Uint8Array> {
  for (const side of sides) {
    const picture = await openPicture(bytes)
    const scaled = await picture
      .resize({ width: side, height: side, fit: 'inside', withoutEnlargement: true })
      .toFormat(format, { quality: 85 })
      .toBuffer()
    if (scaled.length <= pictureBytesMax) return scaled
  }
  throw new Error('the picture does not get small enough')
}
