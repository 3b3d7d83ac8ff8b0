/** Uploads the photos of an import, and puts their addresses into its lots. A lot goes without a photo that fails. */

import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import { ClientError, ProblemError } from '../../core/errors.ts'
import type { PlannedLot, Progress } from './compare-lots.ts'
import { readItem } from './lots.ts'
import { listDifferences } from './merge.ts'
import { hasSameName, type ImportedImage, type Photo, pendingUrl } from './photos.ts'

export interface UploadOptions<File extends Photo> {
  /** Uploads a photo. Required if the plan has any. */
  readonly upload?: ((photo: File) => Promise<LotImage>) | undefined
  /** Called for each photo that is left out. Without it, the first failure stops the import. */
  readonly onPhotoFailed?: ((photo: File, error: unknown) => void) | undefined
  /** Called before each request. It can throw to stop the import. */
  readonly onProgress?: ((progress: Progress) => void) | undefined
}

/** After this many failures of the connection or the server in a row, the remaining photos would fail too. */
const outagesMax = 5

const isOutage = (error: unknown): boolean =>
  error instanceof ClientError ||
  (error instanceof ProblemError && ![400, 413, 415].includes(error.problem.status))

export const listImages = ({ item }: { readonly item?: unknown } = {}): readonly ImportedImage[] =>
  (readItem(item)['images'] as ImportedImage[] | undefined) ?? []

/** Takes and returns the photos by their `source`. */
export async function uploadPhotos<File extends Photo>(
  photos: ReadonlyMap<string, File>,
  { onPhotoFailed, onProgress, upload }: UploadOptions<File>,
): Promise<Map<string | undefined, LotImage>> {
  const uploaded = new Map<string | undefined, LotImage>()
  let outages = 0
  for (const [done, [source, photo]] of [...photos].entries()) {
    if (upload === undefined) throw new Error('a plan with photos needs `upload`')
    onProgress?.({ step: 'photos', done, total: photos.size })
    try {
      uploaded.set(source, await upload(photo))
      outages = 0
    } catch (error) {
      if (isOutage(error)) outages += 1
      if (onPhotoFailed === undefined || outages === outagesMax) throw error
      onPhotoFailed(photo, error)
    }
  }
  return uploaded
}

/** Replaces a lot's placeholders. If a photo is missing from `uploaded`, the picture that it was to replace stays. */
export function placePhotos<File extends Photo>(
  lot: PlannedLot<File>,
  uploaded: ReadonlyMap<string | undefined, LotImage>,
): PlannedLot<File> {
  const planned = listImages(lot.terms)
  const pending = planned.filter(({ url }) => url === pendingUrl)
  if (pending.length === 0) return lot

  const replaced = listImages(lot.stored).filter((old) => !planned.some(({ url }) => url === old.url))
  const images = planned.flatMap((image) => {
    if (image.url !== pendingUrl) return image
    const { thumbnail: _placeholder, ...rest } = image
    const arrived = uploaded.get(image.source)
    return arrived ? { ...rest, ...arrived } : (replaced.find((old) => hasSameName(old, image)) ?? [])
  })

  const { images: _planned, ...details } = readItem(lot.terms.item)
  const terms = { ...lot.terms, item: images.length > 0 ? { ...details, images } : details }
  if (lot.stored === undefined || pending.every(({ source }) => uploaded.has(source)))
    return { ...lot, terms }

  const differences = listDifferences(lot.stored, terms)
  return { ...lot, terms, differences, outcome: differences.length > 0 ? lot.outcome : 'unchanged' }
}
