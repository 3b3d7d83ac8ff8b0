/**
 * Scales uploaded pictures to WebP when they are first requested, and keeps the copies beside the originals.
 *
 * An original never changes, so its address and the ledger's hashes stay valid. Source: docs/internals/spec.md PICTURE5.
 */
import { LRUCache } from 'lru-cache'
import pLimit from 'p-limit'
import type { Sharp } from 'sharp'
import { pictureWidths } from '../../../protocol/http/picture-widths.ts'
import { picturePixelsMax } from '../../../protocol/limits.ts'
import type { PictureFile, PictureStore } from './picture.ts'

const cachedBytes = 32 * 1024 * 1024
/** Another server may delete a picture, so memory is trusted only for this long. */
const cachedMs = 60_000
/** Marks a picture that cannot be scaled, so that it is not decoded again for each reader. */
const unscalable = new Uint8Array()

/** Returns an upright picture to scale, within limits on pixels, threads and time. */
export async function openPicture(original: Uint8Array): Promise<Sharp> {
  const { default: sharp } = await import('sharp')
  sharp.cache(false)
  sharp.concurrency(1)
  return sharp(original, { limitInputPixels: picturePixelsMax, failOn: 'error', autoOrient: true }).timeout({
    seconds: 20,
  })
}

async function scale(original: Uint8Array, width: number): Promise<Uint8Array> {
  return (await openPicture(original))
    .resize({ width, height: 2 * width, fit: 'inside', withoutEnlargement: true })
    .webp({ quality: 72, effort: 2 })
    .toBuffer()
}

const nameCopy = (file: PictureFile, width: number): PictureFile => ({
  ...file,
  name: `${file.name}.${width}.webp`,
  mediaType: 'image/webp',
})

export class ScaledCopies {
  readonly #originals: PictureStore
  readonly #copies: PictureStore
  readonly #warn: (error: unknown) => undefined
  readonly #reading = pLimit(8)
  /** One at a time, because scaling runs in the thread pool that also syncs the log. */
  readonly #scaling = pLimit(1)
  readonly #inFlight = new Map<string, Promise<Uint8Array | undefined>>()
  readonly #cache = new LRUCache<string, Uint8Array>({
    maxSize: cachedBytes,
    sizeCalculation: ({ length }) => length + 1024,
    ttl: cachedMs,
  })

  constructor(originals: PictureStore, copies: PictureStore, warn: (error: unknown) => undefined) {
    this.#originals = originals
    this.#copies = copies
    this.#warn = warn
  }

  /** Resolves with `undefined` if the picture is missing or cannot be scaled. Rejects if the store fails. */
  async get(file: PictureFile, width: number): Promise<Uint8Array | undefined> {
    const { name } = nameCopy(file, width)
    const cached = this.#cache.get(name)
    if (cached === undefined && !this.#inFlight.has(name))
      this.#inFlight.set(
        name,
        this.#load(file, width).finally(() => this.#inFlight.delete(name)),
      )
    const bytes = cached ?? (await this.#inFlight.get(name))
    return bytes === unscalable ? undefined : bytes
  }

  /** Call this after deleting the original, so that no new copy can appear. */
  async remove(file: PictureFile): Promise<void> {
    for (const copy of pictureWidths.map((width) => nameCopy(file, width))) {
      await Promise.allSettled([this.#inFlight.get(copy.name)])
      await this.#copies.remove(copy)
      this.#cache.delete(copy.name)
    }
  }

  async #load(file: PictureFile, width: number): Promise<Uint8Array | undefined> {
    const copy = nameCopy(file, width)
    const stored = await this.#reading(() => this.#copies.get(copy))
    const bytes = stored ?? (await this.#scaling(() => this.#create(file, width)))
    // With a full or read-only store, the copy is served all the same.
    if (stored === undefined && bytes?.length) await this.#copies.put(copy, bytes).catch(this.#warn)
    this.#cache.set(copy.name, bytes)
    return bytes
  }

  async #create(file: PictureFile, width: number): Promise<Uint8Array | undefined> {
    const original = await this.#originals.get(file)
    return original && ((await scale(original, width).catch(this.#warn)) ?? unscalable)
  }
}
