/** Makes the ACME library wait as long as an authority's `Retry-After` asks (RFC 8555, sections 6.6 and 7.5.1). */
import { setTimeout as delay } from 'node:timers/promises'
import acme from 'acme-client'

/** A longer wait ends the order, so that the operator is told why. */
const waitWithinOrderMs = 60_000
/** Guards against a wrong header. Let's Encrypt counts its limits over a week. */
const waitMaxMs = 7 * 86_400_000

/** The header has either seconds or a date. A date counts from the authority's own clock, if the response gives that. */
function readWaitMs({ date, 'retry-after': header }: Readonly<Record<string, unknown>>): number {
  const text = String(header ?? '').trim()
  const nowMs = Date.parse(String(date)) || Date.now()
  const waitMs = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - nowMs
  return Number.isNaN(waitMs) ? 0 : Math.min(Math.max(waitMs, 0), waitMaxMs)
}

/** Applies to the library's requests from its creation until `end`. */
export class RetryAfter {
  /** After an error the wait holds for every request, and otherwise for the polled resource. */
  readonly #untilMs = new Map<string, number>()
  #reason = 'too many requests: the authority asked to wait'
  readonly #ids: readonly [request: number, response: number]

  constructor() {
    const { request, response } = acme.axios.interceptors
    this.#ids = [
      request.use(async (config) => {
        const waitMs = Math.max(this.#measure('*'), this.#measure(config.url ?? ''))
        if (waitMs > waitWithinOrderMs) throw new Error(this.#reason)
        if (waitMs > 0) await delay(waitMs, undefined, { ref: false })
        return config
      }),
      response.use((answer) => {
        const { config, data, headers, status } = answer
        const waitMs = readWaitMs(headers)
        if (waitMs === 0) return answer
        const resource = status >= 400 ? '*' : String(headers['location'] ?? config.url)
        this.#untilMs.set(resource, performance.now() + waitMs)
        if (typeof data?.detail === 'string') this.#reason = data.detail
        return answer
      }),
    ]
  }

  #measure(resource: string): number {
    return Math.ceil(Math.max(0, (this.#untilMs.get(resource) ?? 0) - performance.now()))
  }

  /** How long the authority still wants to be left alone. */
  get remainingMs(): number {
    return Math.max(0, ...[...this.#untilMs.keys()].map((resource) => this.#measure(resource)))
  }

  end(): void {
    acme.axios.interceptors.request.eject(this.#ids[0])
    acme.axios.interceptors.response.eject(this.#ids[1])
  }
}
