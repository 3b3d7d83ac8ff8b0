/**
 * Posts one notification to one webhook, signed according to Standard Webhooks.
 *
 * The headers are `webhook-id` (the event's id, the same in every attempt), `webhook-timestamp` (the time of
 * this attempt) and `webhook-signature` (over the id, timestamp and body).
 *
 * Redirects are not followed. At most `responseBytesMax` of the response is read, for at most `drainMsMax`. A
 * 2xx response counts as soon as its headers arrive. A post never rejects: every outcome is a `PostResult`.
 * Source: standardwebhooks.com; docs/reference/protocol.md, "Notifications".
 */
import type { LookupAddress } from 'node:dns'
import {
  Agent as HttpAgent,
  request as httpRequest,
  type IncomingMessage,
  type RequestOptions,
} from 'node:http'
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https'
import { Webhook } from 'standardwebhooks'
import type { Clock } from '../../lib/runtime/clock.ts'
import { endpointFault, guardedLookup } from './address-guard.ts'
import type { HostAddresses, Resolve } from './addresses.ts'

/** Bytes of a webhook's response that are read before the connection is dropped. */
export const responseBytesMax = 65_536
/** How long the body of a webhook's response may take before the connection is dropped. */
const drainMsMax = 1_000

export type PostFailure =
  /** The address is malformed, or one that webhooks may not reach. No retry can help. */
  | 'endpoint_invalid'
  | 'address_refused'
  /** The receiver answered 410: it wants no more notifications. For e-mail: a 5xx reply, or no confirmation. */
  | 'gone'
  /** The receiver answered, but not with 2xx. */
  | 'status'
  | 'timeout'
  | 'network'
  /** The receiver had to echo the challenge and did not (gate.ts). */
  | 'unconfirmed'
  /** Not attempted, because the host is rate limited or too slow (gate.ts). */
  | 'deferred'
  /** Not sent, because e-mail is paused or has a backlog. The message waits for as long as that lasts. */
  | 'held'
  /** Not sent: the e-mail notice is no longer true, or its recipient gets no e-mail. */
  | 'obsolete'
  /** This process is stopping. */
  | 'stopped'

export type PostResult =
  | {
      readonly ok: true
      readonly status: number
      /** The first bytes of the response body, if the post set `answerBytes`. */
      readonly answer?: string
      /** The IP address that responded. */
      readonly address?: string
      readonly tookMs?: number
    }
  | {
      readonly ok: false
      readonly failure: PostFailure
      /** A description for the log. It never contains the body. */
      readonly detail: string
      readonly status?: number
      /** The receiver's Retry-After, or the retry delay of a deferred post. */
      readonly retryAfterMs?: number
      readonly tookMs?: number
    }

export interface Post {
  readonly endpoint: string
  /** The event's id. */
  readonly id: string
  /** The CloudEvent, byte for byte as it is signed. */
  readonly body: string
  /** The signing secrets (`whsec_…`). Each adds a signature, so that a receiver can rotate its secret. */
  readonly secrets: readonly string[]
  /** W3C Trace Context, for the receiver. */
  readonly traceparent?: string
  /** The IP addresses that the post may connect to. By default the host is resolved. */
  readonly addresses?: readonly LookupAddress[]
  /** How many bytes of the response body to return. Default: none. */
  readonly answerBytes?: number
  /** Sent instead of the signed `body` (push.ts). */
  readonly encrypted?: { readonly body: Uint8Array; readonly headers: Readonly<Record<string, string>> }
}

export interface WebhookOptions {
  /** From the first byte sent to the last one read. */
  readonly timeoutMs: number
  /** Whether loopback and private networks may be reached. */
  readonly privateAllowed: boolean
  readonly now: () => number
  /** The maximum number of sockets across all hosts. */
  readonly socketsMax: number
  readonly addresses: HostAddresses
}

export interface WebhookPoster {
  post(post: Post, stop: AbortSignal): Promise<PostResult>
  close(): void
}

/** Wraps a poster so that its results include `tookMs`. */
export function timed(poster: WebhookPoster, clock: Pick<Clock, 'monotonicMs'>): WebhookPoster {
  return {
    async post(post, stop) {
      const beganMs = clock.monotonicMs()
      const result = await poster.post(post, stop)
      return { ...result, tookMs: Math.round(clock.monotonicMs() - beganMs) }
    },
    close: () => poster.close(),
  }
}

/** A poster with its own connections, kept alive between posts. */
export function webhookPoster(options: WebhookOptions): WebhookPoster {
  const pool = { keepAlive: true, maxTotalSockets: options.socketsMax, maxFreeSockets: 16, timeout: 60_000 }
  const agents = { http: new HttpAgent(pool), https: new HttpsAgent(pool) }
  for (const agent of [agents.http, agents.https]) keepByAddress(agent)

  function start(post: Post): { url: URL; settings: RequestOptions } {
    const at = new Date(options.now())
    const url = new URL(post.endpoint)
    const { addresses } = post
    const resolve: Resolve =
      addresses === undefined ? options.addresses.resolve : (_, then) => then(null, [...addresses])
    const settings: RequestOptions & Pinned = {
      lookup: guardedLookup(resolve, options.privateAllowed),
      pinned: (addresses ?? []).map(({ address }) => address).join(),
      method: 'POST',
      agent: url.protocol === 'https:' ? agents.https : agents.http,
      headers: post.encrypted?.headers ?? {
        'content-type': 'application/cloudevents+json; charset=utf-8',
        'content-length': Buffer.byteLength(post.body),
        'user-agent': 'martillo-notifier/1',
        'webhook-id': post.id,
        'webhook-timestamp': String(Math.floor(at.getTime() / 1_000)),
        'webhook-signature': post.secrets
          .map((secret) => new Webhook(secret).sign(post.id, at, post.body))
          .join(' '),
        ...(post.traceparent === undefined ? {} : { traceparent: post.traceparent }),
      },
    }
    return { url, settings }
  }

  /**
   * Sends one request. `stale` means that the keep-alive connection was already closed, so the receiver never
   * got the post.
   */
  function once(post: Post, stop: AbortSignal): Promise<{ result: PostResult; stale: boolean }> {
    return new Promise((resolve) => {
      const { url, settings } = start(post)
      const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, settings)
      let status: number | undefined
      let settled = false
      const settle = (result: PostResult, stale = false): void => {
        if (settled) return
        settled = true
        clearTimeout(timer)
        stop.removeEventListener('abort', onStop)
        resolve({ result, stale })
      }
      const breakOff = (failure: 'timeout' | 'stopped', detail: string): void => {
        // A 2xx status means that the post was delivered, even if the response body never ends.
        settle(status !== undefined && taken(status) ? { ok: true, status } : { ok: false, failure, detail })
        request.destroy()
      }
      request.on('error', (error: NodeJS.ErrnoException) =>
        settle(
          postRefused(error),
          request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE'),
        ),
      )
      request.on('response', (response) => {
        status = response.statusCode ?? 0
        drain(response, post.answerBytes, (answer) => settle(resultOf(response, options.now(), answer)))
        // Report success without waiting for the response body.
        if (taken(status) && post.answerBytes === undefined) settle(resultOf(response, options.now()))
      })
      const timer = setTimeout(
        () => breakOff('timeout', `no answer within ${options.timeoutMs} ms`),
        options.timeoutMs,
      )
      const onStop = () => breakOff('stopped', 'the notifier is stopping')
      stop.addEventListener('abort', onStop, { once: true })
      if (stop.aborted) onStop()
      else request.end(post.encrypted?.body ?? post.body)
    })
  }

  return {
    async post(post, stop) {
      const fault = endpointFault(post.endpoint, options.privateAllowed)
      if (fault !== undefined) return { ok: false, failure: 'endpoint_invalid', detail: fault }
      const first = await once(post, stop)
      return first.stale ? (await once(post, stop)).result : first.result
    },
    close() {
      agents.http.destroy()
      agents.https.destroy()
    },
  }
}

interface Pinned {
  /** The IP addresses that the request may use, as text for the connection pool's key. */
  readonly pinned?: string
}

/**
 * Reuses a keep-alive connection only for requests with the same IP addresses, because the host's DNS records
 * may have changed.
 */
function keepByAddress(agent: HttpAgent): void {
  const nameOf = agent.getName.bind(agent)
  agent.getName = (options?: Parameters<HttpAgent['getName']>[0] & Pinned) =>
    `${nameOf(options)}:${options?.pinned ?? ''}`
}

interface Answer {
  readonly answer: string
  readonly address: string
}

/** Reads a response to its end, or closes the connection if the response is too long or too slow. */
function drain(
  response: IncomingMessage,
  answerBytes: number | undefined,
  done: (answer: Answer | undefined) => void,
): void {
  let bytes = 0
  // Read the address now, because a closed socket has none.
  const { remoteAddress: address = '' } = response.socket
  let answer: Buffer | undefined = answerBytes === undefined ? undefined : Buffer.alloc(0)
  response.on('data', (chunk: Buffer) => {
    if (answer !== undefined) answer = Buffer.concat([answer, chunk]).subarray(0, answerBytes)
    bytes += chunk.length
    if (bytes > responseBytesMax) response.destroy()
  })
  const late = setTimeout(() => response.destroy(), drainMsMax)
  const end = (): void => {
    clearTimeout(late)
    done(answer && { answer: answer.toString('utf8'), address })
  }
  response.on('error', end)
  response.on('close', end)
}

function taken(status: number): boolean {
  return status >= 200 && status < 300
}

function resultOf(response: IncomingMessage, nowMs: number, answer?: Answer): PostResult {
  const status = response.statusCode ?? 0
  if (taken(status)) return { ok: true, status, ...answer }
  if (status === 410) return { ok: false, failure: 'gone', detail: 'the receiver is gone (410)', status }
  const retryAfterMs = retryAfter(response.headers['retry-after'], nowMs)
  return {
    ok: false,
    failure: 'status',
    detail: `the receiver answered ${status}`,
    status,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  }
}

/** RFC 9110 §10.2.3: seconds or a date. */
function retryAfter(header: string | undefined, nowMs: number): number | undefined {
  if (header === undefined) return undefined
  if (/^\d{1,9}$/.test(header)) return Number(header) * 1_000
  const date = Date.parse(header)
  return Number.isNaN(date) ? undefined : Math.max(0, date - nowMs)
}

/** The result of a post whose address or connection failed. */
export function postRefused(error: NodeJS.ErrnoException): PostResult {
  if (error.code === 'address_refused')
    return { ok: false, failure: 'address_refused', detail: error.message }
  return { ok: false, failure: 'network', detail: error.code ?? error.message }
}
