/**
 * Fetches and caches an identity provider's published keys.
 *
 * A key is never reported as missing on stale information. If the keys cannot be fetched now, or were fetched
 * before the token arrived, the caller is told when to retry. One fetch runs at a time, with size and time
 * limits. Fetches that bring nothing new are backed off, so that clients cannot make the server flood the
 * provider.
 * Source: docs/internals/spec.md AUTH4, AUTH15; RFC 7517 §5.
 */
import { readSmallFile } from '../../../lib/runtime/bounded-file.ts'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'

/**
 * The published keys, the number of the fetch that returned them, and when that fetch started (monotonic ms).
 */
export interface Published<Keys> {
  readonly keys: Keys
  readonly fetch: number
  readonly askedMs: number
}

export type KeyAnswer<Keys> = Published<Keys> | { readonly retryAfterMs: number }

/** Fetches the key set as text. Rejects on failure or when the signal aborts. */
export type LoadKeys = (signal: AbortSignal) => Promise<string>

export interface KeySourceOptions<Keys> {
  readonly load: LoadKeys
  /** Parses the key set. Throws if it has no keys. */
  readonly read: (text: string) => Keys
  /** Called when keys were added or removed. */
  readonly changed: () => void
  /** Called each time a fetch fails. */
  readonly failed: () => void
  readonly clock: Clock
  readonly logger: Logger
}

/** Bytes of the identity provider's key set. A larger one is not read. */
const keyBytesMax = 1024 * 1024
/** Timeout for fetching the identity provider's keys, as in the library jose. Its tokens get 503 until it responds. */
const loadMsMax = 5000
/** Keys older than this are refreshed in the background. */
const refreshMs = 600_000
/** Keys older than this are no longer used, even if the provider is still down. */
const staleMs = 3_600_000
/** The interval between fetches. It grows from the minimum to the maximum while fetches bring nothing new. */
const gapMsMin = 1000
/** The longest backoff between key fetches that tokens with unknown keys cause. */
const gapMsMax = 30_000
/**
 * The longest backoff between key fetches while the provider is down, so that its tokens work soon after it returns.
 */
const failedGapMsMax = 5000
/** How long a token waits for the next key fetch. After that, the client gets 503 or close code 1013 and can retry. */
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

  /** The number of fetches started so far. Pass it to `after` to get keys that are newer than this moment. */
  get fetches(): number {
    return this.#fetches
  }

  /** Returns the cached keys, and fetches them first if they are missing or stale. Never rejects. */
  async current(): Promise<KeyAnswer<Keys>> {
    const nowMs = this.#options.clock.monotonicMs()
    const known = this.#known
    if (known === undefined || nowMs - known.askedMs > staleMs)
      return await this.#once(({ askedMs }) => nowMs - askedMs <= staleMs)
    if (nowMs - known.askedMs > refreshMs && nowMs >= this.#nextMs) void this.#fetch()
    return known
  }

  /** Returns the keys from a fetch whose number is greater than `fetches`. Never rejects. */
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

  /** Joins the fetch in flight, or starts one. */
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

/**
 * Loads keys from a URL. The response must be a 200 of at most 1 MiB, with any content type. Redirects are
 * not followed.
 */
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
      // Cancel the unread body of a refused response, so that it does not hold the connection.
      if (response.body?.locked === false) await response.body.cancel()
    }
  }
}

export function fromFile(path: string): LoadKeys {
  return async () => readSmallFile(path)
}
