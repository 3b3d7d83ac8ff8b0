/**
 * Sends HTTP requests to a server, and retries them.
 *
 * A write keeps the same Idempotency-Key across retries, so it takes effect once. Responses with status 429
 * or 503 are retried a few times, honouring Retry-After. An error response throws `ProblemError`, and a
 * missing or unreadable response throws `ClientError`. Source: docs/reference/protocol.md, "HTTP".
 */
import type { RequestId } from '../../protocol/ids.ts'
import { ignoredFieldsHeader, readIgnoredFields } from '../../protocol/ignored-fields.ts'
import { readJson } from '../../protocol/json.ts'
import { answerDepthMax } from '../../protocol/limits.ts'
import type { Problem } from '../../protocol/problems.ts'
import { Backoff, defaultBackoff } from './backoff.ts'
import { ClientError, ProblemError } from './errors.ts'
import type { Clock, Fetch, HttpRequest, HttpResponse, NewId, Random } from './ports.ts'

export interface HouseHttpOptions {
  /** The server's base URL, such as `http://127.0.0.1:8080`. */
  readonly url: string
  readonly token?: () => string | undefined
  readonly fetch: Fetch
  readonly clock: Clock
  readonly random: Random
  readonly newId: NewId
  /** The maximum number of retries after status 429 or 503. Default: 5. */
  readonly repeatsMax?: number
  /** The maximum number of retries when no response arrives, for example during a restart. Default: 0. */
  readonly unreachableRepeatsMax?: number
  /** Called when the server did not know some fields of a write, with their dotted paths. */
  readonly onIgnoredFields?: (paths: readonly string[]) => void
}

const repeatsMaxDefault = 5
const retryAfterMsDefault = 500
const retryAfterMsMax = 10_000
/** A request that accepts any media type gets its response as bytes. */
const anyType = '*/*'
const json = 'application/json'

export function queryText(query: object): string {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`)
  return parts.length === 0 ? '' : `?${parts.join('&')}`
}

function isProblem(value: unknown): value is Problem {
  const candidate = value as Partial<Problem> | null
  return typeof candidate?.code === 'string' && typeof candidate.title === 'string'
}

export interface SendOptions {
  /** Further request headers, such as `If-Match`. */
  readonly headers?: Readonly<Record<string, string>>
  /** A 429 is reported instead of retried, for a rate limit that lasts minutes. */
  readonly reportsLimit?: true
  /** Sends no token. */
  readonly isAnonymous?: true
}

interface Content extends SendOptions {
  readonly body: NonNullable<HttpRequest['body']>
  readonly type?: string
  /** Default: a new key. */
  readonly key?: RequestId | undefined
}

interface Received {
  readonly response: HttpResponse
  readonly text: string
  readonly file?: ArrayBuffer | undefined
}

export class HttpRequester {
  readonly #options: HouseHttpOptions
  readonly #base: string

  constructor(options: HouseHttpOptions) {
    this.#options = options
    this.#base = options.url.replace(/\/+$/, '')
  }

  /** Calls any GET route that returns JSON. */
  get<Answer>(path: string, query: object = {}): Promise<Answer> {
    return this.call('GET', path + queryText(query))
  }

  /** Calls any GET route that returns text, such as a receipt or a checkpoint. */
  async text(path: string, query: object = {}): Promise<string> {
    return (await this.exchange('GET', path + queryText(query))).text
  }

  /** Calls any GET route that returns a file, such as a PDF or a workbook. */
  async bytes(
    path: string,
    query: object = {},
    onHeaders?: (headers: HttpResponse['headers']) => void,
  ): Promise<Uint8Array<ArrayBuffer>> {
    const { file, response } = await this.exchange('GET', path + queryText(query), undefined, anyType)
    if (file === undefined) throw new ClientError('unexpected_answer', 'the response is not a file')
    onHeaders?.(response.headers)
    return new Uint8Array(file)
  }

  /** Calls any operation that changes something. Retries use the same idempotency key, so the change counts once. */
  send<Answer>(
    method: 'POST' | 'PATCH' | 'PUT' | 'DELETE',
    path: string,
    body: unknown = {},
    key?: RequestId,
    options?: SendOptions,
  ): Promise<Answer> {
    return this.call(method, path, { ...options, body: JSON.stringify(body), type: json, key })
  }

  /** Sends any request, and parses its response as JSON. */
  async call<Answer>(method: string, path: string, content?: Content): Promise<Answer> {
    const { response, text } = await this.exchange(method, path, content)
    return answerOf<Answer>(response, text)
  }

  /** Sends any request, and returns its successful response unparsed. */
  async exchange(method: string, path: string, content?: Content, accept = json): Promise<Received> {
    const { repeatsMax = repeatsMaxDefault } = this.#options
    const token = content?.isAnonymous ? undefined : this.#options.token?.()
    const headers: Record<string, string> = { accept, ...content?.headers }
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`
    if (content !== undefined) {
      headers['content-type'] = content.type ?? json
      headers['idempotency-key'] = content.key ?? this.#options.newId()
    }
    const first = { method, headers, ...(content === undefined ? {} : { body: content.body }) }
    const request = this.#aging(first, content !== undefined)
    for (let repeats = 0; ; repeats += 1) {
      const heard = await this.#reach(path, request)
      const { response, text } = heard
      const ignored = response.headers.get(ignoredFieldsHeader)
      if (ignored) this.#options.onIgnoredFields?.(readIgnoredFields(ignored))
      if (response.status >= 200 && response.status < 300) return heard
      const isRepeatable =
        (response.status === 429 && content?.reportsLimit !== true) || response.status === 503
      if (!isRepeatable || repeats >= repeatsMax) throw failureOf(response, text)
      await this.#pause(response.headers.get('retry-after'))
    }
  }

  /**
   * Returns a function that builds each attempt's request. Retries carry `Idempotency-Age`, the ms since the
   * first attempt.
   */
  #aging(first: HttpRequest, hasKey: boolean): () => HttpRequest {
    const { clock } = this.#options
    const sentMs = clock.monotonicMs()
    let isFirst = true
    return () => {
      if (isFirst || !hasKey) {
        isFirst = false
        return first
      }
      const ageMs = Math.max(1, Math.ceil(clock.monotonicMs() - sentMs))
      return { ...first, headers: { ...first.headers, 'idempotency-age': String(ageMs) } }
    }
  }

  async #reach(path: string, request: () => HttpRequest): Promise<Received> {
    const backoff = new Backoff(defaultBackoff, this.#options.random)
    for (let left = this.#options.unreachableRepeatsMax ?? 0; left > 0; left -= 1) {
      try {
        return await this.#ask(path, request())
      } catch {
        await this.#wait(backoff.next())
      }
    }
    return await this.#ask(path, request())
  }

  async #ask(path: string, request: HttpRequest): Promise<Received> {
    try {
      const response = await this.#options.fetch(this.#base + path, request)
      if (request.headers['accept'] === anyType && response.status === 200)
        return { response, text: '', file: await response.arrayBuffer?.() }
      return { response, text: await response.text() }
    } catch (cause) {
      throw new ClientError('unreachable', `no response from ${this.#base}`, { cause })
    }
  }

  #pause(retryAfter: string | null): Promise<void> {
    const asked = retryAfter === null ? Number.NaN : Number(retryAfter) * 1000
    const ms = Number.isFinite(asked) ? Math.min(retryAfterMsMax, Math.max(0, asked)) : retryAfterMsDefault
    return this.#wait(Math.round(ms * (1 + this.#options.random() / 4)))
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#options.clock.setTimer(ms, resolve)
    })
  }
}

function answerOf<Answer>(response: HttpResponse, text: string): Answer {
  // Callers of routes that return 204 read no fields, so an empty object is enough.
  if (response.status === 204) return {} as Answer
  const read = readJson(text, answerDepthMax)
  if (!read.ok || typeof read.value !== 'object' || read.value === null)
    throw new ClientError(
      'unexpected_answer',
      `the server returned status ${response.status} without a JSON object`,
    )
  return read.value as Answer
}

function failureOf(response: HttpResponse, text: string): ProblemError | ClientError {
  const read = readJson(text, answerDepthMax)
  if (read.ok && isProblem(read.value)) return new ProblemError(read.value)
  return new ClientError(
    'unexpected_answer',
    `the server returned status ${response.status} without a readable error`,
  )
}
