/** Matches photos to lots by their file names, and works out which pictures a lot has after an import. */
import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import { utf8Length, writeUtf8 } from '../../../protocol/socket/utf8.ts'
import { sha256 } from '../../../protocol/values/sha256.ts'
import { isFileName, readLotNumber } from './cell-values.ts'
import { foldHeading } from './private-data.ts'

/** A browser's `File` is one. */
export interface Photo {
  readonly name: string
  arrayBuffer(): Promise<ArrayBuffer>
}

export interface PhotoMatches {
  /** File names by lot number, in the order in which they are shown. */
  readonly byLot: ReadonlyMap<string, readonly string[]>
  /** Files that match no lot, or the titles of several. */
  readonly unmatched: readonly string[]
}

/** Lot numbers by file name, for photos that the user matched by eye. A photo with the number `''` is left out. */
export type ChosenLots = ReadonlyMap<string, string>

interface NamedLot {
  readonly lot: string
  readonly title?: string | undefined
  readonly pictures?: readonly LotImage[] | undefined
}

/** `source` identifies the file that an import uploaded, so that importing it again changes nothing. */
export interface ImportedImage extends LotImage {
  readonly source?: string
}

/** File systems differ in case and in Unicode normalization, and a cell may have a whole path. */
const photoKey = (name: string): string =>
  name
    .replace(/^.*[\\/]/, '')
    .normalize()
    .toLowerCase()

const withoutExtension = (name: string): string => name.replace(/\.[a-z]\w{2,3}$/i, '')

export const titleKey = (title: string): string =>
  foldHeading(title.replaceAll('&', ' and ')).replaceAll(' ', '') || title

/** Finds a photo by the name in a cell, which may lack the extension. */
export function indexPhotos(fileNames: readonly string[]): (name: string) => string | undefined {
  const names = new Map(fileNames.map((name) => [withoutExtension(photoKey(name)), name]))
  for (const name of fileNames) names.set(photoKey(name), name)
  return (name) => names.get(photoKey(name))
}

/**
 * A file belongs to the lots whose picture column names it. Otherwise it belongs to its `chosen` lot, or its name is a
 * lot's number or title, with an optional position:
 * `12.jpg`, `012-2.JPG`, `Lot 12A (3).png`, `12 Oak chest.jpg`, `Spa day.jpg`, `Spa day 2.jpg`.
 */
export function matchPhotos(
  fileNames: readonly string[],
  lots: readonly NamedLot[],
  chosen: ChosenLots = new Map(),
): PhotoMatches {
  const find = indexPhotos(fileNames)
  const byLot = new Map<string, string[]>()
  const titles = new Map<string, string | undefined>()
  for (const { lot, pictures = [], title } of lots) {
    byLot.set(
      lot,
      pictures.flatMap(({ url }) => (isFileName(url) && find(url)) || []),
    )
    if (title === undefined) continue
    const key = titleKey(title)
    titles.set(key, titles.has(key) ? undefined : lot).set(`${lot} ${key}`, lot)
  }
  const findLot = (text: string): string | undefined => {
    const number = readLotNumber(text.replaceAll('_', ' '))
    if (number !== undefined && byLot.has(number)) return number
    const [, head = '', rest = ''] = /^(\D{0,12}\d+[a-z]?)[\s_.-]+(.+)$/i.exec(text) ?? []
    return titles.get(titleKey(text)) ?? titles.get(`${readLotNumber(head)} ${titleKey(rest)}`)
  }
  const named = new Set([...byLot.values()].flat())
  const unmatched: string[] = []
  const found: { lot: string; name: string; position: number }[] = []
  for (const name of fileNames.filter((one) => !named.has(one) && !chosen.has(one))) {
    const stem = withoutExtension(name.replace(/^.*[\\/]/, '')).trim()
    const [, head = '', position = '0'] = /^(.+?)[\s_.(-]+(\d{1,3})\)?$/.exec(stem) ?? []
    const whole = findLot(stem)
    const lot = whole ?? (head === '' ? undefined : findLot(head))
    if (lot === undefined) unmatched.push(name)
    else found.push({ lot, name, position: whole === undefined ? Number(position) : -1 })
  }
  found.sort((a, b) => a.position - b.position || (a.name < b.name ? -1 : 1))
  for (const { lot, name } of found) byLot.get(lot)?.push(name)

  for (const name of fileNames.filter((one) => !named.has(one) && chosen.has(one))) {
    const names = byLot.get(chosen.get(name) ?? '') ?? unmatched
    names.push(name)
  }
  return { byLot: new Map([...byLot].filter(([, names]) => names.length > 0)), unmatched }
}

function hashName(name: string): string {
  const key = withoutExtension(photoKey(name))
  const bytes = new Uint8Array(utf8Length(key))
  writeUtf8(key, bytes, 0)
  return sha256(bytes).slice(0, 8)
}

/** A hash of the name and one of the content. The two ends and the length tell photos apart, and are quick to hash. */
export async function identifyPhoto(photo: Photo): Promise<string> {
  const bytes = new Uint8Array(await photo.arrayBuffer())
  const ends = [bytes.subarray(0, 32_768), bytes.subarray(-32_768)].map((part) => sha256(part).slice(0, 6))
  return `${hashName(photo.name)}-${ends.join('')}${bytes.length.toString(36)}`
}

/** Whether two pictures were imported from files of the same name. */
export const hasSameName = (one: ImportedImage, other: ImportedImage): boolean =>
  typeof one.source === 'string' && one.source.split('-')[0] === other.source?.split('-')[0]

/** Stands for a photo until it is uploaded. It is as long as a real address, because `item` has a size limit. */
export const pendingUrl = `/pictures/uploads/${'0'.repeat(40)}.jpg`

interface PictureChanges {
  /** From the lot's picture columns. */
  readonly listed: readonly LotImage[]
  /** The names of the photos that were matched to the lot. */
  readonly matched: readonly string[]
  /** These photos replace no picture, because cameras use the same names again. */
  readonly chosenLots?: ChosenLots | undefined
  /** The `source` of a photo that came with the import, by its name in a cell. */
  readonly findSource: (name: string) => string | undefined
}

/**
 * Pictures that were uploaded earlier are kept, unless the file lists uploads itself, as an export does. A photo replaces
 * the picture that was imported under the same name. `missing` are file names that are neither supplied nor imported already.
 */
export function mergePictures(
  stored: readonly ImportedImage[],
  { chosenLots, findSource, listed, matched }: PictureChanges,
): { images: ImportedImage[]; missing: string[] } {
  const findStored = (name: string): ImportedImage | undefined => {
    const hash = hashName(name)
    return stored.find(({ source }) => typeof source === 'string' && source.startsWith(hash))
  }
  const resolve = (name: string): ImportedImage | undefined => {
    const source = findSource(name)
    if (source === undefined) return findStored(name)
    return (
      stored.find((image) => image.source === source) ?? {
        url: pendingUrl,
        thumbnail: pendingUrl,
        width: 2_000,
        height: 2_000,
        source,
      }
    )
  }
  const missing: string[] = []
  let images = listed.flatMap((picture): ImportedImage[] => {
    const isFile = isFileName(picture.url)
    const image = isFile ? resolve(picture.url) : stored.find(({ url }) => url === picture.url)
    if (isFile && image === undefined) missing.push(picture.url)
    return [
      isFile ? { ...picture, ...image } : Object.keys(picture).length > 1 ? picture : (image ?? picture),
    ]
  })
  const isUpload = ({ url }: LotImage): boolean => url.startsWith('/pictures/uploads/')
  if (listed.length === 0) images = [...stored]
  else if (!listed.some(isUpload)) {
    const replaced = listed.flatMap(({ url }) => (isFileName(url) && findStored(url)) || [])
    images.push(...stored.filter((image) => isUpload(image) && !replaced.includes(image)))
    // The same pictures keep the order that they were dragged into.
    if (
      stored.some(isUpload) &&
      images.length === stored.length &&
      images.every((image) => stored.some(({ url }) => url === image.url))
    )
      images = stored.map((old) => images.find(({ url }) => url === old.url) ?? old)
  }
  const sources = matched.map(findSource)
  for (const [position, name] of matched.entries()) {
    const image = resolve(name)
    if (image === undefined || images.some(({ source }) => source === image.source)) continue
    const old = chosenLots?.has(name) ? undefined : findStored(name)
    const at = old === undefined || sources.includes(old.source) ? -1 : images.indexOf(old)
    // A photo that failed in an earlier run takes its place in front of those that arrived.
    const later = chosenLots?.has(name) ? [] : sources.slice(position + 1)
    const next = images.findIndex(({ source, url }) => url !== pendingUrl && later.includes(source ?? ''))
    if (at !== -1) images[at] = image
    else images.splice(next === -1 ? images.length : next, 0, image)
  }
  return { images, missing }
}
