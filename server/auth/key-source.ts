/**
 * Fetches an outside authority's published keys, and again when they may have changed.
 *
 * Which key verifies a token is left to `auth.ts`. Invariant: what the authority owes is never said to be missing: keys
 * that cannot be fetched now, or were asked for before the token came, are an answer that says when to ask again. One
 * fetch runs at a time, bounded in bytes and time, and fetches that bring nothing new become rare, so that nobody makes
 * the house ask without end. Source: docs/reference/spec.md AUTH4, AUTH15; RFC 7517 §5.
 */
import { readSmallFile } from '../../lib/runtime/bounded-file.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'

/** The published keys, by which fetch they came, and when that began (monotonic). */
export interface Published<Keys> {
  readonly keys: Keys
  readonly fetch: number
  readonly askedMs: number
}

export type KeyAnswer<Keys> = Published<Keys> | { readonly retryAfterMs: number }

/** Fetches the text of the key set. Rejects when there is none, or when the signal ends it. */
export type LoadKeys = (signal: AbortSignal) => Promise<string>

export interface KeySourceOptions<Keys> {
  readonly load: LoadKeys
  /** Reads the text. Throws when it holds no keys. */
  readonly read: (text: string) => Keys
  /** Keys were published that were not known before, or known ones are gone. */
  readonly changed: () => void
  /** The authority did not give its keys, this once. */
  readonly failed: () => void
  readonly clock: Clock
  readonly logger: Logger
}

const keyBytesMax = 1024 * 1024
const loadMsMax = 5000
/** Keys older than this are fetched again in the background … */
const refreshMs = 600_000
/** … and those older than this no longer verify anything, however long the authority is away. */
const staleMs = 3_600_000
/** Between two fetches: at first, and at most, when they bring nothing new. */
const gapMsMin = 1000
const gapMsMax = 30_000
/** The most while it does not answer, so that its tokens count soon after it does. */
const failedGapMsMax = 5000
/** A token waits at most this long for the next fetch; beyond, its sender gets a time to ask again. */
const waitMsMax = 1500

export class KeySource<Keys> {
  readonly #options: KeySourceOptions<Keys>
  #known: Published<Keys> | undefined
  #text = ''
  #fetching: Promise<void> | undefined
  #fetches = 0
  #isFailing = false
  #gapMs = gapMsMin
  #askedMs = Number.NEGATIVE_INFINITY
  #nextMs = Number.NEGATIVE_INFINITY

  constructor(options: KeySourceOptions<Keys>) {
    this.#options = options
  }

  /** How many fetches have begun: only a later one shows what is published from now on. */
  get fetches(): number {
    return this.#fetches
  }

  /** The keys as they are known, fetched before if they are not. Never rejects. */
  async current(): Promise<KeyAnswer<Keys>> {
    const nowMs = this.#options.clock.monotonicMs()
    const known = this.#known
    if (known === undefined || nowMs - known.askedMs > staleMs)
      return await this.#once(({ askedMs }) => nowMs - askedMs <= staleMs)
    if (nowMs - known.askedMs > refreshMs && nowMs >= this.#nextMs) void this.#fetch()
    return known
  }

  /** The keys of a fetch that began after so many had. Never rejects. */
  async after(fetches: number): Promise<KeyAnswer<Keys>> {
    return await this.#once(({ fetch }) => fetch > fetches)
  }

  async #once(isEnough: (known: Published<Keys>) => boolean): Promise<KeyAnswer<Keys>> {
    const { clock } = this.#options
    for (;;) {
      if (this.#known !== undefined && isEnough(this.#known)) return this.#known
      const waitMs = this.#fetching === undefined ? this.#nextMs - clock.monotonicMs() : 0
      if (waitMs > waitMsMax) return { retryAfterMs: waitMs }
      if (waitMs > 0) {
        await sleep(clock, waitMs)
        continue
      }
      await this.#fetch()
      if (this.#isFailing) return { retryAfterMs: Math.max(gapMsMin, this.#nextMs - clock.monotonicMs()) }
    }
  }

  /** Joins the fetch that runs, or begins one. */
  #fetch(): Promise<void> {
    this.#fetching ??= this.#fetchOnce().finally(() => {
      this.#fetching = undefined
    })
    return this.#fetching
  }

  async #fetchOnce(): Promise<void> {
    const { clock, logger, load, read, changed, failed } = this.#options
    const askedMs = clock.monotonicMs()
    if (askedMs - this.#askedMs > 2 * gapMsMax) this.#gapMs = gapMsMin
    this.#askedMs = askedMs
    const fetch = ++this.#fetches
    const timeout = new AbortController()
    const cancel = clock.setTimer(loadMsMax, () =>
      timeout.abort(new Error('the identity provider did not respond in time')),
    )
    let isNew = false
    try {
      const text = await load(timeout.signal)
      isNew = text !== this.#text
      const keys = isNew || this.#known === undefined ? read(text) : this.#known.keys
      this.#known = { keys, fetch, askedMs }
      this.#text = text
      if (this.#isFailing) {
        logger.info('authority_keys_fetched')
        this.#gapMs = gapMsMin
      }
      this.#isFailing = false
    } catch (error) {
      failed()
      if (!this.#isFailing) logger.warn('authority_keys_unavailable', { error })
      this.#isFailing = true
      isNew = false
    } finally {
      cancel()
    }
    if (isNew) {
      this.#gapMs = gapMsMin
      changed()
    }
    this.#nextMs = clock.monotonicMs() + this.#gapMs
    this.#gapMs = Math.min(2 * this.#gapMs, this.#isFailing ? failedGapMsMax : gapMsMax)
  }
}

/** Loads from an address: 200, of at most 1 MiB, whatever type it declares. Redirects are not followed. */
export function fromUrl(url: string): LoadKeys {
  return async (signal) => {
    const headers = { accept: 'application/json, application/jwk-set+json' }
    const response = await fetch(url, { signal, redirect: 'manual', headers })
    try {
      if (response.status !== 200)
        throw new TypeError(`the key set request returned status ${response.status}`)
      const chunks: Uint8Array[] = []
      let bytes = 0
      for await (const chunk of response.body ?? []) {
        bytes += chunk.length
        if (bytes > keyBytesMax) throw new RangeError(`the key set has more than ${keyBytesMax} bytes`)
        chunks.push(chunk)
      }
      return Buffer.concat(chunks).toString('utf8')
    } finally {
      // What is left of a refused answer must not keep its connection.
      if (response.body?.locked === false) await response.body.cancel()
    }
  }
}

export function fromFile(path: string): LoadKeys {
  return async () => readSmallFile(path)
}
