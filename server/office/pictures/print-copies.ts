/**
 * Reads logos and photos for PDFs and e-mail, which cannot show WebP or SVG.
 *
 * Only this deployment's own pictures are read: the server never fetches an address that a seller has typed.
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { LRUCache } from 'lru-cache'
import pLimit from 'p-limit'
import type { Picture } from '../../../lib/pdf/index.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { picturePixelsMax } from '../../../protocol/limits.ts'
import { openStore, type PictureStores, type StoreConfig } from './open-store.ts'
import { fileNamed, type PictureStore } from './picture.ts'

export interface PicturePlaces {
  readonly config?: StoreConfig
  /** Used instead of the store that `config` names. */
  readonly pictureStores?: PictureStores | undefined
  /** The built pages, which have the sample pictures. */
  readonly webDir?: string | undefined
  readonly outside?: OutsideCalls | undefined
}

type Use = 'logo' | 'photo'

const uploads = '/pictures/uploads/'
/** One at a time, because scaling runs in the thread pool that also syncs the log. A logo never waits for photos. */
const scaling = { logo: pLimit(1), photo: pLimit(1) }
const stores = new LRUCache<string, Promise<PictureStore>>({ max: 4 })
const copies = new LRUCache<string, Promise<Picture | undefined>>({ max: 300, ttl: 60_000 })

async function readOriginal(
  { config, outside, pictureStores, webDir }: PicturePlaces,
  address: string,
): Promise<Uint8Array | undefined> {
  if (!address.startsWith(uploads)) return webDir === undefined ? undefined : readFile(join(webDir, address))
  const file = fileNamed(address.slice(uploads.length))
  if (file === undefined || config?.pictures === undefined) return undefined
  if (pictureStores !== undefined) return pictureStores.originals.get(file)

  const store = stores.get(config.pictures) ?? openStore(config.pictures, config, undefined, outside)
  stores.set(config.pictures, store)
  return (await store).get(file)
}

async function convert(original: Uint8Array | undefined, use: Use): Promise<Picture | undefined> {
  if (original === undefined) return undefined
  const { default: sharp } = await import('sharp')
  const side = use === 'logo' ? 320 : 520
  // The white ground keeps a dark logo visible in a mail program's dark theme.
  const scaled = sharp(original, { limitInputPixels: picturePixelsMax, autoOrient: true })
    .resize({ width: side, height: side, fit: 'inside', withoutEnlargement: true })
    .flatten({ background: '#fff' })
    .timeout({ seconds: 20 })
  const { data, info } = await (use === 'logo' ? scaled.png() : scaled.jpeg()).toBuffer({
    resolveWithObject: true,
  })
  return { bytes: data, width: info.width, height: info.height }
}

/** Resolves with `undefined` if the picture is on another site or cannot be read, because a document is useful without it. */
export function readPrintCopy(
  places: PicturePlaces,
  address: string | undefined,
  use: Use,
): Promise<Picture | undefined> {
  if (address === undefined || !/^\/pictures(\/[\w-]+)+\.\w+$/.test(address))
    return Promise.resolve(undefined)
  const key = [places.config?.pictures, places.webDir, use, address].join('\n')
  const known = copies.get(key)
  if (known !== undefined) return known
  const copy = scaling[use](async () => convert(await readOriginal(places, address), use)).catch(
    () => undefined,
  )
  copies.set(key, copy)
  return copy
}
