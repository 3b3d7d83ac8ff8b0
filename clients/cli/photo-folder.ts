/** The photos in the folder of `martillo sale import --pictures`. They are uploaded without their metadata, and the server scales large ones. */
import { createHash } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { readFile, rm } from 'node:fs/promises'
import { basename, extname, join } from 'node:path'
import { removeMetadata } from '../../lib/photos/metadata.ts'
import type { LotImage } from '../../protocol/auctions/lot-details.ts'
import { pictureWidths } from '../../protocol/http/picture-widths.ts'
import { uploadBytesMax } from '../../protocol/limits.ts'
import { buildPath } from '../core/api/call.ts'
import { ClientError, type HouseHttp, type Keep, ProblemError } from '../core/index.ts'
import { isCutShort } from '../spreadsheets/catalogue/cut-photos.ts'
import type { Photo } from '../spreadsheets/catalogue/photos.ts'
import { usageFailure } from './failure.ts'
import { folderKeep, keepFolder } from './folder-keep.ts'
import type { Io } from './io.ts'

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

/** Rejects with the reason if the photo is incomplete, or the server would refuse its type or size. */
export async function readPhoto(photo: PhotoFile): Promise<Buffer> {
  if (types[extname(photo.name).toLowerCase()] === undefined)
    throw usageFailure('save it as JPEG, PNG or WebP')
  if (photo.size > uploadBytesMax)
    throw usageFailure(
      `larger than ${uploadBytesMax / 2 ** 20} MB: scale it down, or import in the office, which scales photos`,
    )

  const content = await photo.arrayBuffer()
  if (isCutShort(content)) throw usageFailure('the picture is cut short: copy or export it again')
  return Buffer.from(content)
}

export function explainFailure(error: unknown): string {
  if (error instanceof ProblemError) return error.problem.detail ?? error.problem.title
  return error instanceof ClientError && error.code === 'unreachable'
    ? 'the connection was lost'
    : explain(error)
}

/** Notes each upload in the user's configuration folder, so that an interrupted import does not send it again. */
export class PhotoUploader {
  readonly #http: HouseHttp
  readonly #folder: string
  readonly #keep: Keep

  constructor(http: HouseHttp, saleId: string, io: Io) {
    this.#http = http
    this.#folder = join(keepFolder(undefined, io), 'uploads', saleId)
    this.#keep = folderKeep(this.#folder)
  }

  async upload(photo: PhotoFile): Promise<LotImage> {
    const bytes = new Uint8Array(removeMetadata(await readPhoto(photo)))
    const key = createHash('sha256').update(bytes).digest('hex')
    const earlier = await this.#findEarlier(key)
    if (earlier !== undefined) return earlier

    const type = types[extname(photo.name).toLowerCase()] ?? ''
    const { height, url, width } = await this.#http.uploadPicture(bytes, type)
    try {
      this.#keep.setItem(key, JSON.stringify({ url, width, height }))
    } catch {
      // A command must also work where the configuration folder is read-only.
    }
    return { url, width, height }
  }

  /** Call once the lots have their pictures. */
  async forgetUploads(): Promise<void> {
    await rm(this.#folder, { recursive: true, force: true }).catch(() => undefined)
  }

  /** The server is asked for a small copy, because the picture may have been deleted since. */
  async #findEarlier(key: string): Promise<LotImage | undefined> {
    const noted = this.#keep.getItem(key)
    if (noted === null) return undefined
    try {
      const image = JSON.parse(noted) as LotImage
      const path = buildPath('/pictures/uploads/:name', { name: basename(image.url) })
      await this.#http.bytes(path, { width: pictureWidths[0] })
      return image
    } catch {
      return undefined
    }
  }
}
