/**
 * Fetches sources, with a time limit, a size limit, a circuit breaker and a cache.
 *
 *     source-cache/NAME-HASH.json       the latest document from one address, and its breaker
 *     source-cache/snapshots/SHA256     the documents that reports used
 *
 * The cached document is replaced only by one that parses. A source's failure is recorded rather than thrown.
 * The circuit breaker's state is on disk, so it lasts across runs.
 */
import { isUtf8 } from 'node:buffer'
import { createReadStream, existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { z } from 'zod'
import { boundedBytes } from '../../lib/runtime/bounded-text.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { parsed, readText, sha256Of, writeAtomically } from './files.ts'
import { ReportError } from './report.ts'
import { type Join, type Snapshot, type Source, snapshotSchema } from './source.ts'

export const sourceLimits = { timeoutMs: 30_000, bytesMax: 8 * 1024 * 1024, failuresMax: 3, openMs: 300_000 }

/** A source and where it is: an http(s) address or a file. */
export interface Feed {
  readonly source: Source
  readonly address: string
}

const entrySchema = z.object({
  cached: z
    .object({
      snapshot: snapshotSchema,
      text: z.string(),
      /** Set for a document that is not UTF-8, such as a workbook. */
      isBase64: z.boolean().optional(),
      etag: z.string().optional(),
      /** The first few things that the parser skipped or guessed. */
      warnings: z.array(z.string()).optional(),
    })
    .optional(),
  /** Consecutive failures, and the last one. */
  failures: z.int(),
  failedAt: z.number().optional(),
  error: z.string().optional(),
})
export type CacheEntry = z.infer<typeof entrySchema>

const warningsKept = 10

export const isLocal = ({ address }: Feed): boolean => !/^https?:\/\//.test(address)

const readCached = ({ isBase64, text }: NonNullable<CacheEntry['cached']>): Buffer =>
  Buffer.from(text, isBase64 ? 'base64' : 'utf8')

export class SourceCache {
  readonly #folder: string
  readonly #clock: Clock
  readonly #fetching = new Map<string, Promise<CacheEntry>>()

  constructor(reportsFolder: string, clock: Clock) {
    this.#folder = join(reportsFolder, 'source-cache')
    this.#clock = clock
  }

  /**
   * Fetches a feed, unless its breaker is open or the cache is fresh and from `sinceMs` or later. A local file is always
   * read, so that a correction counts immediately. Rejects if the disk fails.
   */
  refresh(feed: Feed, sinceMs: number, signal: AbortSignal): Promise<CacheEntry> {
    const path = this.#pathOf(feed)
    return this.#fetching.getOrInsertComputed(path, () =>
      this.#refresh(feed, sinceMs, signal).finally(() => this.#fetching.delete(path)),
    )
  }

  /** Waits for the fetches in flight. */
  async settled(): Promise<void> {
    await Promise.all(this.#fetching.values())
  }

  entryOf(feed: Feed): CacheEntry {
    return parsed(entrySchema, readText(this.#pathOf(feed))) ?? { failures: 0 }
  }

  /** Keeps the cached document permanently, if it was fetched at `sinceMs` or later. */
  pin(feed: Feed, sinceMs: number): Snapshot | undefined {
    const { cached } = this.entryOf(feed)
    if (cached === undefined || cached.snapshot.fetchedAt < sinceMs) return undefined
    writeAtomically(join(this.#folder, 'snapshots', cached.snapshot.sha256), readCached(cached))
    return cached.snapshot
  }

  /** Loads a pinned snapshot. Rejects with ReportError `damaged`. */
  async load({ snapshot, source }: Join): Promise<Join> {
    if (snapshot === undefined) return { source }
    const path = join(this.#folder, 'snapshots', snapshot.sha256)
    const bytes = existsSync(path) ? readFileSync(path) : undefined
    if (bytes === undefined || sha256Of(bytes) !== snapshot.sha256)
      throw new ReportError('damaged', `${path} is missing or changed: restore it, or use another folder`)
    return { source, snapshot, lookup: await source.parse(bytes, () => undefined) }
  }

  #pathOf({ address, source }: Feed): string {
    return join(this.#folder, `${source.name}-${sha256Of(address).slice(0, 12)}.json`)
  }

  async #refresh(feed: Feed, sinceMs: number, signal: AbortSignal): Promise<CacheEntry> {
    const { failuresMax, openMs, timeoutMs } = sourceLimits
    let entry = this.entryOf(feed)
    const { cached, failedAt = 0, failures } = entry
    const fetchedAt = this.#clock.nowMs()
    const isFresh =
      cached !== undefined &&
      cached.snapshot.fetchedAt >= Math.max(sinceMs, fetchedAt - feed.source.refreshMs)
    const isOpen = failures >= failuresMax && fetchedAt < failedAt + openMs
    if (!isLocal(feed) && (isFresh || isOpen)) return entry
    const limit = new AbortController()
    const cancel = this.#clock.setTimer(timeoutMs, () =>
      limit.abort(new Error(`timed out after ${timeoutMs / 1_000} s`)),
    )
    try {
      const { bytes, etag, origin } = await download(feed, cached, AbortSignal.any([signal, limit.signal]))
      const all: string[] = []
      await feed.source.parse(bytes, (message) => all.push(message))
      const warnings = all.slice(0, warningsKept)
      if (all.length > warningsKept) warnings.push(`${all.length - warningsKept} more warnings`)
      const isBase64 = !isUtf8(bytes)
      const text = bytes.toString(isBase64 ? 'base64' : 'utf8')
      const snapshot = { origin, fetchedAt, sha256: sha256Of(bytes) }
      entry = { cached: { snapshot, text, isBase64, etag, warnings }, failures: 0 }
    } catch (error) {
      if (signal.aborted) return entry
      const { cause, message } = error as Error
      const reason = (cause instanceof Error && cause.message) || message
      entry = { cached, failures: failures + 1, failedAt: this.#clock.nowMs(), error: reason.slice(0, 300) }
    } finally {
      cancel()
      limit.abort()
    }
    writeAtomically(this.#pathOf(feed), JSON.stringify(entry))
    return entry
  }
}

async function download(feed: Feed, cached: CacheEntry['cached'], signal: AbortSignal) {
  const { bytesMax } = sourceLimits
  const { address } = feed
  if (isLocal(feed))
    return {
      origin: resolve(address),
      bytes: await boundedBytes(createReadStream(address, { signal }), bytesMax),
    }
  const url = new URL(address)
  const origin = `${url.origin}${url.pathname}`
  const credentials = decodeURIComponent(`${url.username}:${url.password}`)
  const headers = {
    ...(credentials !== ':' && { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }),
    ...(cached?.etag !== undefined && { 'if-none-match': cached.etag }),
  }
  // A redirect would make the recorded origin untrue, and could lead into the internal network.
  const response = await fetch(`${origin}${url.search}`, { headers, signal, redirect: 'error' })
  if (response.status === 304 && cached !== undefined)
    return { origin, bytes: readCached(cached), etag: cached.etag }
  if (response.status !== 200) throw new Error(`status ${response.status}`)
  return {
    origin,
    bytes: await boundedBytes(response.body, bytesMax),
    etag: response.headers.get('etag') ?? undefined,
  }
}
