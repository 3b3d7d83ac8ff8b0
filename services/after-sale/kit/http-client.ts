/**
 * Calls another system over HTTP, with a timeout, a bulkhead and a circuit breaker.
 *
 * Each system gets its own client, so one that hangs cannot use up the connections of another. Redirects are not followed.
 * Invariant: at most `callsAtOnce` calls run and `waitingMax` wait. While the breaker is open, calls fail without being sent.
 * Source: docs/internals/spec.md AFTER17.
 */
import http from 'node:http'
import https from 'node:https'
import CircuitBreaker from 'opossum'

export interface HttpCall {
  readonly method: 'GET' | 'POST'
  /** Appended to the client's URL. */
  readonly path?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array
}

export interface HttpResult {
  readonly status: number
  readonly text: string
}

export interface HttpClientOptions {
  readonly url: string
  /** Sent as `Authorization: Bearer`. */
  readonly token?: string | undefined
  readonly timeoutMs?: number
  readonly answerBytesMax?: number
  /** How long the breaker stays open before one trial call. */
  readonly resetMs?: number
  readonly onBreaker?: (state: 'open' | 'closed') => void
}

/** The other side may or may not have acted on the call. */
export class CallError extends Error {
  override readonly name = 'CallError'
  readonly code = 'call_failed'
  readonly retryable = true
}

export const callsAtOnce = 50
const waitingMax = 10_000

export class HttpClient {
  readonly #options: HttpClientOptions
  readonly #url: URL
  readonly #transport: typeof http | typeof https
  readonly #agent: http.Agent
  readonly #breaker: CircuitBreaker<[HttpCall], HttpResult>
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(options: HttpClientOptions) {
    const { onBreaker, resetMs = 2_000, url } = options
    this.#options = options
    this.#url = new URL(url)
    this.#transport = this.#url.protocol === 'https:' ? https : http
    this.#agent = new this.#transport.Agent({ keepAlive: true, timeout: 4_000 })
    this.#breaker = new CircuitBreaker((call: HttpCall) => this.#send(call), {
      // `#send` has its own timeout, which also closes the socket.
      timeout: false,
      volumeThreshold: 10,
      errorThresholdPercentage: 50,
      resetTimeout: resetMs,
      rollingPercentilesEnabled: false,
      enableSnapshots: false,
    })
    let last = 'closed'
    const report = (state: 'open' | 'closed'): void => {
      if (state !== last) onBreaker?.(state)
      last = state
    }
    this.#breaker.on('open', () => report('open')).on('close', () => report('closed'))
  }

  /** Rejects with CallError on a timeout, a network error, an oversized answer, and status 401, 403, 429 or 5xx. */
  async call(call: HttpCall): Promise<HttpResult> {
    if (this.#running < callsAtOnce) this.#running++
    else if (this.#waiting.length < waitingMax) await new Promise<void>((go) => this.#waiting.push(go))
    else throw new CallError(`${this.#url.host}: too many calls are waiting`)
    try {
      return await this.#breaker.fire(call)
    } catch (error) {
      throw new CallError(`${this.#url.host}: ${(error as Error).message}`)
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }

  close(): void {
    this.#breaker.shutdown()
    this.#agent.destroy()
  }

  #send({ body, headers, method, path }: HttpCall): Promise<HttpResult> {
    const { answerBytesMax = 65_536, timeoutMs = 4_000, token } = this.#options
    const url = path === undefined ? this.#url : this.#url.href.replace(/\/$/, '') + path
    return new Promise((resolve, reject) => {
      const request = this.#transport.request(url, { method, headers, agent: this.#agent })
      const fail = (error: Error): void => {
        clearTimeout(timer)
        reject(error)
        request.destroy()
      }
      const timer = setTimeout(() => fail(new Error(`no response within ${timeoutMs} ms`)), timeoutMs)
      request.on('error', fail).on('response', (response) => {
        const chunks: Buffer[] = []
        let length = 0
        response.on('error', fail).on('data', (chunk: Buffer) => {
          length += chunk.length
          if (length > answerBytesMax) fail(new Error(`the response is longer than ${answerBytesMax} bytes`))
          else chunks.push(chunk)
        })
        response.on('end', () => {
          clearTimeout(timer)
          const status = response.statusCode ?? 500
          if (status === 401 || status === 403) reject(new Error(`status ${status}: check the token`))
          else if (status === 429 || status >= 500) reject(new Error(`status ${status}`))
          else resolve({ status, text: Buffer.concat(chunks).toString() })
        })
      })
      if (token !== undefined) request.setHeader('Authorization', `Bearer ${token}`)
      request.end(body)
    })
  }
}
