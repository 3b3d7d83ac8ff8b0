/** The photos in the folder of `martillo sale import --pictures`. They are uploaded without their metadata, and the server scales large ones. */
import { readdirSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { removeMetadata } from '../../lib/photos/metadata.ts'
import type { LotImage } from '../../protocol/auctions/lot-details.ts'
import { uploadBytesMax } from '../../protocol/limits.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import type { Photo } from '../spreadsheets/catalogue/photos.ts'
import { usageFailure } from './failure.ts'

export interface PhotoFile extends Photo {
  readonly path: string
  readonly size: number
}

const types: Readonly<Record<string, string>> = {
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
  '.png': 'image/png',
  '.webp': 'image/webp',
}

/** Photos in a format that the server does not take are listed too, so that they are reported. */
const photoName = /^[^.].*\.(jpe?g|png|webp|gif|avif|hei[cf]|tiff?|bmp)$/i

const explain = (error: unknown): string => (error instanceof Error ? error.message : String(error))

export function listPhotos(folder: string): PhotoFile[] {
  try {
    return readdirSync(folder)
      .filter((name) => photoName.test(name))
      .flatMap((name) => {
        const path = join(folder, name)
        const stats = statSync(path)
        const arrayBuffer = (): Promise<ArrayBuffer> =>
          readFile(path).then(
            (bytes) => new Uint8Array(bytes).buffer,
            (error: unknown) => Promise.reject(usageFailure(`cannot read ${path}: ${explain(error)}`)),
          )
        return stats.isFile() ? { name, path, size: stats.size, arrayBuffer } : []
      })
  } catch (error) {
    throw usageFailure(`cannot read ${folder}: ${explain(error)}`)
  }
}

/** Says why the server would refuse a photo, or returns `undefined`. */
export function checkPhoto({ name, path, size }: PhotoFile): string | undefined {
  if (types[extname(name).toLowerCase()] === undefined) return `${path}: save it as JPEG, PNG or WebP`
  if (size <= uploadBytesMax) return undefined
  return `${path}: larger than ${uploadBytesMax / 2 ** 20} MB: scale it down, or import in the office, which scales photos`
}

export async function uploadPhoto(http: HouseHttp, photo: PhotoFile): Promise<LotImage> {
  try {
    const { height, url, width } = await http.uploadPicture(
      new Uint8Array(removeMetadata(Buffer.from(await photo.arrayBuffer()))),
      types[extname(photo.name).toLowerCase()] ?? '',
    )
    return { url, width, height }
  } catch (error) {
    if (error instanceof RangeError) throw usageFailure(`${photo.path}: ${error.message}; no lot was changed`)
    if (!(error instanceof ProblemError && [400, 413, 415].includes(error.problem.status))) throw error
    throw usageFailure(`${photo.path}: ${error.problem.detail ?? error.problem.title}; no lot was changed`)
  }
}
