/**
 * Connections to Apache Pulsar's WebSocket API, and the one read from its admin API.
 *
 * A socket never reconnects. After an error it stays closed, and its owner opens another.
 * Source: Pulsar's documentation, "WebSocket API".
 */
import { once } from 'node:events'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { json } from 'node:stream/consumers'
import { WebSocket } from 'ws'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { withDeadline } from '../../../lib/runtime/services.ts'

export interface PulsarAccess {
  /** The broker's web address, optionally followed by `/TENANT/NAMESPACE`. Default: `/public/default`. */
  readonly url: string
  readonly token?: string | undefined
  /** The certificates to trust, in PEM. Default: those that Node.js trusts. */
  readonly ca?: string | undefined
  readonly clock: Clock
}

export interface PulsarMessage {
  readonly body: Buffer
  readonly properties: Readonly<Record<string, string>>
  readonly key?: string | undefined
}

export interface Received extends PulsarMessage {
  readonly messageId: string
}

export interface Subscription {
  readonly topic: string
  readonly name: string
  readonly type: 'Key_Shared' | 'Shared'
}

/** The fields that we read, from either a receipt or a delivered message. */
interface Frame extends Partial<Omit<Received, 'body'>> {
  readonly payload?: string
  readonly context?: string
  readonly result?: string
  readonly errorMsg?: string
}

/** By default the broker accepts frames of 1 MiB, and base64 adds a third. */
export const bodyBytesMax = 512 * 1_024
/** For opening a connection, and for silence on an open one. A broker answers pings even while it is slow to store. */
const timeoutMs = 15_000
/** The default `sendTimeoutMillis` of a producer, in the documentation of Pulsar's WebSocket API. */
const receiptMs = 30_000
const pingMs = 3_000
/** Unacknowledged messages per consumer. */
const prefetchCount = 200
const redirectsMax = 5

const advice: Readonly<Record<number, string>> = {
  401: 'check MARTILLO_PULSAR_TOKEN',
  403: "grant the token's role produce and consume on the namespace",
  404: 'check that the namespace exists, and that the broker has webSocketServiceEnabled=true',
  503: 'the broker is starting, or the backlog quota is used up',
}

class PulsarRefusal extends Error {
  override readonly name = 'PulsarRefusal'
  readonly status: number

  constructor({ pathname }: URL, status = 500) {
    super(`Pulsar answered ${status} for ${pathname}: ${advice[status] ?? "see the broker's log"}`)
    this.status = status
  }
}

function locate(access: PulsarAccess, api: string, path: string): URL {
  const { origin, pathname } = new URL(access.url)
  const namespace = pathname.replace(/\/$/, '') || '/public/default'
  return new URL(`${origin.replace(/^ws/, 'http')}/${api}/persistent${namespace}/${path}`)
}

const toRequestOptions = ({ ca, token }: PulsarAccess) => ({
  ca,
  headers: token === undefined ? {} : { Authorization: `Bearer ${token}` },
})

abstract class Socket {
  /** Rejects if the broker cannot be reached or refuses. */
  readonly opened: Promise<void>
  /** Why the socket is closed. */
  failure: Error | undefined
  protected readonly clock: Clock
  readonly #socket: WebSocket
  #unansweredPings = 0
  #cancelTimer: () => void

  constructor(access: PulsarAccess, url: URL) {
    this.clock = access.clock
    const options = { ...toRequestOptions(access), perMessageDeflate: false }
    this.#socket = new WebSocket(url, options)
      .on('unexpected-response', (_, { statusCode }) => this.close(new PulsarRefusal(url, statusCode)))
      .on('error', (error) => this.close(error))
      .on('close', (code, reason) => this.close(new Error(`Pulsar closed the connection: ${code} ${reason}`)))
      .on('open', () => this.#ping())
      .on('pong', () => {
        this.#unansweredPings = 0
      })
      .on('message', (data) => {
        this.#unansweredPings = 0
        try {
          this.onFrame(JSON.parse(String(data)) as Frame)
        } catch (cause) {
          this.close(new Error('Pulsar sent an invalid frame', { cause }))
        }
      })
    // The timeout of `ws` would begin again with every byte of the handshake.
    this.#cancelTimer = this.clock.setTimer(timeoutMs, () =>
      this.close(new Error(`Pulsar did not open the connection within ${timeoutMs} ms`)),
    )
    this.opened = new Promise((resolve, reject) => {
      this.#socket.on('open', resolve).on('close', () => reject(this.failure))
    })
  }

  close(failure = new Error('the connection to Pulsar was closed')): void {
    if (this.failure !== undefined) return
    this.failure = failure
    this.#cancelTimer()
    this.#socket.terminate()
    this.onClose(failure)
  }

  protected abstract onFrame(frame: Frame): void
  protected abstract onClose(failure: Error): void

  protected write(frame: Frame): void {
    if (this.failure !== undefined) throw this.failure
    this.#socket.send(JSON.stringify(frame))
  }

  /** Pings detect a silent broker, and keep the broker from closing an idle connection. */
  #ping(): void {
    this.#cancelTimer()
    this.#cancelTimer = this.clock.setTimer(pingMs, () => {
      if (this.#unansweredPings++ * pingMs >= timeoutMs)
        return this.close(new Error(`Pulsar was silent for ${timeoutMs} ms`))
      this.#socket.ping()
      this.#ping()
    })
  }
}

export class ProducerSocket extends Socket {
  readonly #receipts = new Map<string, { resolve(): void; reject(error: Error): void }>()
  #sent = 0

  constructor(access: PulsarAccess, topic: string) {
    // A batch of the broker's would go to one consumer, whatever keys it holds.
    super(access, locate(access, 'ws/v2/producer', `${topic}?batchingEnabled=false`))
  }

  /** Resolves once the broker has stored the message. Any failure closes the socket. */
  async send({ body, key, properties }: PulsarMessage): Promise<void> {
    const context = String(this.#sent++)
    this.write({ payload: body.toString('base64'), key, properties, context })
    const work = new Promise<void>((resolve, reject) => this.#receipts.set(context, { resolve, reject }))
    try {
      await withDeadline({ work, deadlineMs: receiptMs, what: "Pulsar's receipt", clock: this.clock })
    } catch (error) {
      this.close(error as Error)
      throw error
    } finally {
      this.#receipts.delete(context)
    }
  }

  protected onFrame({ context = '', errorMsg, result }: Frame): void {
    if (result === 'ok') this.#receipts.get(context)?.resolve()
    else this.close(new Error(`Pulsar did not store a message: ${errorMsg ?? result}`))
  }

  protected onClose(failure: Error): void {
    for (const { reject } of this.#receipts.values()) reject(failure)
  }
}

export class ConsumerSocket extends Socket {
  readonly #arrived: Received[] = []
  #wake: (() => void) | undefined

  /** A passive socket requests no messages. */
  constructor(access: PulsarAccess, { name, topic, type }: Subscription, isPassive = false) {
    const query = new URLSearchParams({
      subscriptionType: type,
      subscriptionInitialPosition: 'Earliest',
      receiverQueueSize: String(isPassive ? 1 : prefetchCount),
      pullMode: String(isPassive),
    })
    super(access, locate(access, 'ws/v2/consumer', `${topic}/${name}?${query}`))
  }

  /** Waits for messages, and removes as many as suit one transaction. Rejects once the socket is closed. */
  async take(): Promise<readonly Received[]> {
    if (this.#arrived.length === 0 && this.failure === undefined)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    if (this.failure !== undefined) throw this.failure
    let count = 0
    for (let bytes = 0; count < this.#arrived.length && bytes < bodyBytesMax; count++)
      bytes += this.#arrived[count]?.body.length ?? 0
    return this.#arrived.splice(0, count)
  }

  acknowledge({ messageId }: Received): void {
    this.write({ messageId })
  }

  protected onFrame({ key, messageId, payload, properties }: Frame): void {
    if (messageId === undefined) throw new Error('a message has no id')
    const body = Buffer.from(payload ?? '', 'base64')
    this.#arrived.push({ messageId, key, body, properties: properties ?? {} })
    this.#wake?.()
  }

  protected onClose(): void {
    this.#wake?.()
  }
}

/** Creates the subscription if it is missing. */
export async function declareSubscription(access: PulsarAccess, subscription: Subscription): Promise<void> {
  const socket = new ConsumerSocket(access, subscription, true)
  await socket.opened.catch((error: unknown) => {
    // A conflict means that the subscription exists, and has a consumer of another type.
    if (!(error instanceof PulsarRefusal && error.status === 409)) throw error
  })
  socket.close()
}

/** The number of messages that the subscription has not acknowledged. */
export async function readBacklog(access: PulsarAccess, { name, topic }: Subscription): Promise<number> {
  const read = (page: string) => getJson(access, locate(access, 'admin/v2', `${topic}/${page}`))
  const stats = (await read('stats').catch((error: unknown) => {
    if (error instanceof PulsarRefusal && error.status === 404) return read('partitioned-stats')
    throw error
  })) as { readonly subscriptions: Readonly<Record<string, { readonly msgBacklog: number }>> }
  return stats.subscriptions[name]?.msgBacklog ?? 0
}

/** In a cluster, a broker redirects to the topic's owner. The token follows, but never from TLS to plain HTTP. */
async function getJson(access: PulsarAccess, url: URL, redirects = 0): Promise<unknown> {
  const options = { ...toRequestOptions(access), agent: false, signal: AbortSignal.timeout(timeoutMs) }
  // An error after the headers also ends the response, which rejects below.
  const request = (url.protocol === 'https:' ? https : http).get(url, options).on('error', () => undefined)
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  if (response.statusCode === 200) return await json(response)
  response.destroy()
  const next = new URL(response.headers.location ?? '', url)
  if (response.statusCode !== 307 || next.protocol !== url.protocol || redirects === redirectsMax)
    throw new PulsarRefusal(url, response.statusCode)
  return await getJson(access, next, redirects + 1)
}
