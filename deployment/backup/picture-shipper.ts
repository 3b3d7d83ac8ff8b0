/**
 * Copies new pictures from a folder to the continuous backup.
 *
 * It never deletes a copy: a picture that is missing from the folder may be the very loss that the backup is for.
 * When the encryption key changes, it uploads every picture again, so that the new key alone restores them.
 */
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pauseAfterCheck } from './chain.ts'
import type { Destination } from './destination.ts'
import { picturesFolder, picturesKeyName } from './layout.ts'
import { listPictures } from './snapshot.ts'
import { streamOf, unlessAbsent } from './streams.ts'

const keyIdPath = `${picturesFolder}/${picturesKeyName}`
const concurrentUploads = 4
/** A folder's modification time is coarse, so one that changed this recently may have changed again. */
const settleMs = 3_000

export class PictureShipper {
  readonly #folder: string
  readonly #destination: Destination
  /** The pictures that were already shipped or are queued for shipping. */
  #known = new Set<string>()
  /** Taken from the end, so that a new picture does not wait behind a backlog. */
  #pending: string[] = []
  /** When the destination is listed again, in case copies were lost there. */
  #relistAtMs = Number.NEGATIVE_INFINITY
  #scannedVersion: number | undefined
  #coveredAtMs: number
  /** The id of the key that the pictures at the destination are encrypted with. */
  #storedKeyId: string | undefined

  constructor(folder: string, destination: Destination) {
    this.#folder = folder
    this.#destination = destination
    this.#coveredAtMs = destination.clock.monotonicMs()
  }

  /** Time since every picture was last known to be in the backup. */
  get lagMs(): number {
    return this.#destination.clock.monotonicMs() - this.#coveredAtMs
  }

  /** Resolves with whether more pictures are waiting. */
  async ship(): Promise<boolean> {
    const startedAtMs = this.#destination.clock.monotonicMs()
    await this.#scan(startedAtMs)
    const results = await Promise.allSettled(
      this.#pending.splice(-concurrentUploads).map((name) => this.#upload(name)),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
    if (this.#pending.length > 0) return true
    await this.#recordKey()
    this.#coveredAtMs = startedAtMs
    return false
  }

  get #hasOtherKey(): boolean {
    const { encrypt, keyId } = this.#destination
    return encrypt !== undefined && this.#storedKeyId !== undefined && this.#storedKeyId !== keyId
  }

  async #recordKey(): Promise<void> {
    const { encrypt, keyId, signal, store } = this.#destination
    if (encrypt === undefined || this.#known.size === 0 || this.#storedKeyId === keyId) return
    await store.put(keyIdPath, streamOf(Buffer.from(keyId)), signal)
    this.#storedKeyId = keyId
  }

  async #scan(monotonicMs: number): Promise<void> {
    const { clock, signal, store } = this.#destination
    // A listing cannot tell which pictures already have the new key.
    const isChangingKey = this.#hasOtherKey && this.#pending.length > 0
    if (monotonicMs >= this.#relistAtMs && !isChangingKey) {
      const names = await store.list(picturesFolder, signal)
      const stored = names.includes(picturesKeyName) ? await store.get(keyIdPath, signal) : undefined
      this.#storedKeyId = stored && (await text(stored))
      this.#known = new Set(this.#hasOtherKey ? [] : names.map((name) => name.replace(/\.age$/, '')))
      this.#pending = []
      this.#scannedVersion = undefined
      this.#relistAtMs = monotonicMs + pauseAfterCheck(this.#destination, clock.monotonicMs() - monotonicMs)
    }
    const version = (await stat(this.#folder).catch(unlessAbsent))?.mtimeMs
    if (version === undefined || version === this.#scannedVersion) return
    const isSettled = Math.abs(clock.nowMs() - version) > settleMs
    for (const name of await listPictures(this.#folder)) {
      if (!this.#known.has(name)) this.#pending.push(name)
      this.#known.add(name)
    }
    this.#scannedVersion = isSettled ? version : undefined
  }

  async #upload(name: string): Promise<void> {
    const { encrypt, signal, store } = this.#destination
    try {
      const bytes = await readFile(join(this.#folder, name)).catch(unlessAbsent)
      if (bytes === undefined) this.#known.delete(name)
      else if (encrypt === undefined) await store.put(`${picturesFolder}/${name}`, streamOf(bytes), signal)
      else await store.put(`${picturesFolder}/${name}.age`, encrypt(streamOf(bytes)), signal)
    } catch (error) {
      this.#pending.unshift(name)
      throw error
    }
  }
}
