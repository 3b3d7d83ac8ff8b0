/**
 * Scales a photo in the browser and uploads it with a thumbnail.
 *
 * Invariant: only redrawn pixels leave the browser, so metadata such as the GPS position of a photo is never published.
 */
import { pictureBytesMax } from '../../../protocol/limits.ts'
import type { HouseHttp } from '../../core/index.ts'
import { isCutShort } from '../../spreadsheets/catalogue/cut-photos.ts'
import { InputError } from '../base/errors.ts'
import { loadUploads } from '../base/lazy-upload.ts'
import { t } from '../base/text.ts'

// The code that gets an upload past a dead connection must not wait on one itself. The upload reports a failure to load it.
loadUploads().catch(() => undefined)

/** The longer side, in pixels. */
const pictureSide = 2_000
const thumbnailSide = 480

export const pictureTypes = 'image/jpeg,image/png,image/webp,image/avif'

/** Two JPEG files. */
export interface ScaledPicture {
  readonly full: Uint8Array<ArrayBuffer>
  readonly thumbnail: Uint8Array<ArrayBuffer>
}

/** Resolves with an entry for `item.images`. */
export async function uploadScaled(http: HouseHttp, { full, thumbnail }: ScaledPicture) {
  const { height, url, width } = await http.uploadPicture(full, 'image/jpeg')
  return { url, width, height, thumbnail: (await http.uploadPicture(thumbnail, 'image/jpeg')).url }
}

export async function uploadPicture(http: HouseHttp, file: File) {
  return await uploadScaled(http, await scalePicture(file))
}

/** Throws `InputError` for a file that is incomplete, or that the browser cannot decode. */
export async function scalePicture(file: File): Promise<ScaledPicture> {
  // A file that cannot be read fails in the next step.
  if (await file.arrayBuffer().then(isCutShort, () => false))
    throw new InputError(t`${file.name} is cut short. Copy or export it again.`)

  const bitmap = await createImageBitmap(file).catch(() => {
    throw new InputError(t`${file.name} cannot be read as a picture. Save it as JPEG and try again.`)
  })
  try {
    return { full: await scaled(bitmap, pictureSide), thumbnail: await scaled(bitmap, thumbnailSide) }
  } finally {
    bitmap.close()
  }
}

async function scaled(bitmap: ImageBitmap, side: number): Promise<Uint8Array<ArrayBuffer>> {
  const scale = Math.min(1, side / Math.max(bitmap.width, bitmap.height))
  const pixels = (length: number): number => Math.max(1, Math.round(length * scale))
  const canvas = new OffscreenCanvas(pixels(bitmap.width), pixels(bitmap.height))
  const context = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D
  // JPEG, which every browser writes and every link preview reads, has no transparency.
  context.fillStyle = 'white'
  context.fillRect(0, 0, canvas.width, canvas.height)
  context.imageSmoothingQuality = 'high'
  context.drawImage(bitmap, 0, 0, canvas.width, canvas.height)
  const blob = await canvas.convertToBlob({ type: 'image/jpeg', quality: 0.82 })
  return blob.size <= pictureBytesMax
    ? new Uint8Array(await blob.arrayBuffer())
    : await scaled(bitmap, side * 0.75)
}
