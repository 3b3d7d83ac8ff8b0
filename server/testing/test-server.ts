/**
 * A real server on a free port for tests, with an in-memory cluster and clients.
 *
 * `close` closes everything that was opened and removes the temporary folder.
 */

import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import WebSocket from 'ws'
import { type AnyInput, type Arguments, fillPath, type Output } from '../../clients/core/api/call.ts'
import { queryText } from '../../clients/core/http/http-requester.ts'
import type { Mailer } from '../../lib/mail/mailer.ts'
import { type Clock, systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { ReadFreeBytes } from '../../lib/runtime/free-space.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { type OperationId, type OperationOf, operations } from '../../protocol/operations/index.ts'
import { type ClientFrameType, frameAnswers } from '../../protocol/socket/client-frames.ts'
import { readMsgpack, writeMsgpack } from '../../protocol/socket/msgpack.ts'
import { serverFrameFault } from '../../protocol/socket/server-frames.ts'
import { jsonSubprotocol, msgpackSubprotocol } from '../../protocol/socket/subprotocols.ts'
import type { Cluster } from '../../state-cluster/index.ts'
import type { Notifications } from '../engine/jobs/notification-routes.ts'
import { type NotificationSink, type RunningServer, serverSection, startServer } from '../index.ts'
import { answerFault } from './answer-check.ts'
import { MemoryCluster } from './memory-cluster.ts'
import { StandingClock } from './standing-clock.ts'

/** The server chooses, as in production. The project `node-carrier` in vitest.config.ts repeats tests on Node's transport. */
export const carrierOfTests = process.env['MARTILLO_TEST_CARRIER'] ?? 'auto'

/** A disk that always has 100 GiB free. */
export const readAmpleFreeBytes: ReadFreeBytes = () => 100 * 2 ** 30

import type { SitePoster } from '../office/marketplace/site-webhooks.ts'

export interface HouseOptions {
  /** Settings that differ from the defaults. */
  readonly settings?: Readonly<Record<string, unknown>>
  /**
   * Default: a `StandingClock` in `open`, and the cluster's clock in `openOn`. Pass `systemClock` if the test waits for time to
   * pass, or works with a mail server or an identity provider.
   */
  readonly clock?: Clock
  /** Default: `readAmpleFreeBytes`. */
  readonly readFreeBytes?: ReadFreeBytes
  readonly sink?: NotificationSink
  readonly notifications?: Notifications
  readonly mailer?: Mailer | undefined
  readonly webhookSecretOf?: (signer: string) => string
  readonly drill?: Drill
  readonly orderDesk?: Parameters<typeof startServer>[0]['orderDesk']
  readonly webDir?: string
  readonly sitePoster?: SitePoster
}

export interface Answer {
  readonly status: number
  readonly headers: Headers
  readonly body: Record<string, unknown>
  readonly text: string
}

export interface AskOptions {
  readonly method?: string
  readonly token?: string | undefined
  readonly key?: string
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
}

/** The operations that take no file, and return JSON or nothing. */
type JsonOperationId = {
  [Id in OperationId]: OperationOf<Id> extends { upload: unknown }
    ? never
    : OperationOf<Id> extends { answer: unknown } | { status: 204 }
      ? Id
      : never
}[OperationId]

export class TestHouse<Backend extends Cluster = MemoryCluster> {
  readonly server: RunningServer
  readonly cluster: Backend
  readonly dataDir: string
  /** Every log line so far. */
  readonly logLines: readonly string[]
  readonly operatorToken: string
  readonly #clock: Clock
  readonly #clients = new Set<TestClient>()

  private constructor(
    parts: Pick<TestHouse<Backend>, 'server' | 'cluster' | 'dataDir' | 'logLines' | 'operatorToken'>,
    clock: Clock,
  ) {
    this.#clock = clock
    this.server = parts.server
    this.cluster = parts.cluster
    this.dataDir = parts.dataDir
    this.logLines = parts.logLines
    this.operatorToken = parts.operatorToken
  }

  static open(options: HouseOptions = {}): Promise<TestHouse> {
    return TestHouse.openOn(new MemoryCluster(options.clock ?? new StandingClock()), options)
  }

  /** Opens a server on a cluster that the caller closes. */
  static async openOn<Backend extends Cluster>(
    cluster: Backend,
    options: HouseOptions = {},
  ): Promise<TestHouse<Backend>> {
    // The server must agree with its cluster, and a real node runs on the system clock by default.
    const clock = options.clock ?? (cluster instanceof MemoryCluster ? cluster.clock : systemClock)
    const dataDir = await mkdtemp(join(tmpdir(), 'martillo-server-'))
    const logLines: string[] = []
    const logger = createLogger({
      level: 'debug',
      role: 'server',
      destination: { write: (line) => logLines.push(line) },
    })
    const { server: config } = loadConfig(
      { server: serverSection },
      {
        env: {},
        overrides: { port: 0, dataDir, drainGraceMs: 0, carrier: carrierOfTests, ...options.settings },
      },
    )
    const server = await startServer({
      config,
      cluster,
      clock,
      random: Math.random,
      logger,
      metrics: createMetrics({ withProcess: false }),
      mailer: options.mailer,
      sitePoster: options.sitePoster,
      readFreeBytes: options.readFreeBytes ?? readAmpleFreeBytes,
      ...(options.sink === undefined ? {} : { sink: options.sink }),
      ...(options.webhookSecretOf === undefined ? {} : { webhookSecretOf: options.webhookSecretOf }),
      ...(options.notifications === undefined ? {} : { notifications: options.notifications }),
      ...(options.orderDesk && { orderDesk: options.orderDesk }),
      ...(options.drill && { drill: options.drill }),
      ...(options.webDir === undefined ? {} : { webDir: options.webDir }),
    })
    const operatorToken = (await readFile(join(config.dataDir, 'operator.token'), 'utf8')).trim()
    return new TestHouse({ server, cluster, dataDir, logLines, operatorToken }, clock)
  }

  async close(): Promise<void> {
    for (const client of this.#clients) client.terminate()
    await this.server.close()
    await rm(this.dataDir, { recursive: true, force: true })

    const miss = this.logLines.find((line) => line.includes('live_read_missed'))
    if (miss !== undefined) throw new Error(`no key announced a change to a live read: ${miss}`)
  }

  async ask(path: string, options: AskOptions = {}): Promise<Answer> {
    const { body, token, key, headers } = options
    const isRaw = typeof body === 'string' || body instanceof Uint8Array
    const response = await fetch(`${this.server.url}${path}`, {
      method: options.method ?? (body === undefined ? 'GET' : 'POST'),
      headers: {
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...(key === undefined ? {} : { 'idempotency-key': key }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: isRaw ? (body as string) : JSON.stringify(body) }),
    })
    const text = await response.text()
    const isJson = (response.headers.get('content-type') ?? '').includes('json')
    const parsed = isJson && text !== '' ? (JSON.parse(text) as Record<string, unknown>) : {}
    const method = options.method ?? (body === undefined ? 'GET' : 'POST')
    const fault = answerFault({ method, path, status: response.status, body: parsed })
    if (fault !== undefined) throw new Error(fault)
    return { status: response.status, headers: response.headers, body: parsed, text }
  }

  /**
   * Calls an operation by its id, as in `call(token, 'showSale', { id })`, and resolves to its typed response.
   * Rejects if the server refuses, so use `ask` to test a refusal. It never retries.
   */
  call<Id extends JsonOperationId>(
    token: string | undefined,
    id: Id,
    ...input: Arguments<Id>
  ): Promise<Output<Id>>
  async call(token: string | undefined, id: OperationId, given: unknown = {}): Promise<unknown> {
    const input = given as AnyInput
    const { body = {}, headers = {}, idempotencyKey: key, query = {} } = input
    const { method, path } = operations[id]

    const answer = await this.ask(fillPath(path, input) + queryText(query), {
      method,
      token,
      headers,
      ...(method !== 'GET' && { body }),
      ...(key !== undefined && { key }),
    })
    if (answer.status >= 300) throw new Error(`${id} was refused with ${answer.status}: ${answer.text}`)

    return answer.status === 204 ? undefined : answer.body
  }

  /**
   * Issues a token through the server's API, also for a member of staff. In a house without a fee, a plain seller stands for one
   * of its own people, so the operator vouches for them.
   */
  async tokenFor(subject: string, ...roles: readonly string[]): Promise<string> {
    const isPlainSeller =
      roles.includes('seller') && !roles.includes('operator') && !subject.startsWith('staff:')
    if (isPlainSeller && (await this.call(this.operatorToken, 'showPlatformFee')).fee === null)
      await this.call(this.operatorToken, 'saveSeller', { body: { subject, name: subject, vouched: true } })
    return await this.plainTokenFor(subject, ...roles)
  }

  /** Like `tokenFor`, but vouches for nobody. */
  async plainTokenFor(subject: string, ...roles: readonly string[]): Promise<string> {
    const answer = await this.ask('/tokens', {
      token: this.operatorToken,
      body: { subject, roles, houseId: true },
    })
    return String(answer.body['token'])
  }

  /** Creates an auction of one minute with the opening bid 1.00; `terms` replace the defaults. */
  async createAuction(terms: Readonly<Record<string, unknown>> = {}): Promise<string> {
    const body = { title: 'A clock', tags: ['clocks'], openingBid: 100, durationMs: 60_000, ...terms }
    const answer = await this.ask('/auctions', { token: this.operatorToken, body })
    if (answer.status !== 201) throw new Error(`no auction: ${answer.text}`)
    return String(answer.body['id'])
  }

  /** Opens a WebSocket and waits for `hello`. */
  async client(options: ClientOptions = {}): Promise<TestClient> {
    const client = this.socket(options)
    await client.next('hello')
    return client
  }

  /** Opens a WebSocket without waiting for `hello`. */
  socket(options: ClientOptions = {}): TestClient {
    const client = new TestClient(this.server.url, options)
    if (this.#clock instanceof StandingClock) client.keepAlive()
    this.#clients.add(client)
    return client
  }
}

export interface ClientOptions {
  readonly token?: string
  /** Send the token as a second offered subprotocol, not as a header. */
  readonly isTokenOffered?: boolean
  readonly binary?: boolean
  /** Replaces the subprotocols that follow from `binary` and `token`. */
  readonly subprotocols?: readonly string[]
  readonly headers?: Readonly<Record<string, string>>
}

export type Frame = Readonly<Record<string, unknown>> & { readonly type: string }

export class TestClient {
  readonly socket: WebSocket
  /** Every received frame, in order. */
  readonly frames: Frame[] = []
  /** Protocol violations in the received frames. */
  readonly faults: string[] = []
  closeCode: number | undefined
  readonly #binary: boolean
  readonly #waiters = new Set<() => void>()
  /** Types of the frames that were sent, by their id. */
  readonly #asked = new Map<unknown, string>()
  #read = 0
  #id = 0

  constructor(url: string, options: ClientOptions) {
    this.#binary = options.binary === true
    const { token, isTokenOffered = false } = options
    const offered = [this.#binary ? msgpackSubprotocol : jsonSubprotocol]
    if (token !== undefined && isTokenOffered) offered.push(`bearer.${token}`)
    this.socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, [...(options.subprotocols ?? offered)], {
      headers: {
        ...(token === undefined || isTokenOffered ? {} : { authorization: `Bearer ${token}` }),
        ...options.headers,
      },
    })
    this.socket.on('message', (data: Buffer, isBinary) => {
      const value = isBinary ? decoded(data) : JSON.parse(data.toString())
      const fault = serverFrameFault(value)
      if (fault !== undefined) this.faults.push(fault)
      const answered = this.#replyFault(value as Frame)
      if (answered !== undefined) this.faults.push(answered)
      this.frames.push(value as Frame)
      this.#wake()
    })
    this.socket.on('close', (code) => {
      this.closeCode = code
      this.#wake()
    })
    this.socket.on('error', () => this.#wake())
  }

  /** Describes the violation if a frame is not a valid reply to the frame that it answers. */
  #replyFault({ replyTo, type }: Frame): string | undefined {
    const asked = this.#asked.get(replyTo)
    if (asked === undefined || type === 'error' || !Object.hasOwn(frameAnswers, asked)) return undefined
    const answers: readonly string[] = frameAnswers[asked as ClientFrameType]
    return answers.includes(type) ? undefined : `${asked} was answered by ${type}`
  }

  send(frame: Readonly<Record<string, unknown>>): void {
    if (frame['id'] !== undefined) this.#asked.set(frame['id'], String(frame['type']))
    this.raw(this.#binary ? writeMsgpack(frame) : JSON.stringify(frame))
  }

  raw(data: string | Uint8Array): void {
    this.socket.send(data, { binary: typeof data !== 'string' })
  }

  /** Sends a frame with a new id and waits for its reply. */
  async ask(frame: Readonly<Record<string, unknown>>): Promise<Frame> {
    this.#id += 1
    const id = `q${this.#id}`
    this.send({ id, ...frame })
    return this.find((answer) => answer['replyTo'] === (frame['id'] ?? id))
  }

  /** The next frame of this type after those that `next` returned before. */
  async next(type: string): Promise<Frame> {
    let found: Frame | undefined
    await this.until(() => {
      while (this.#read < this.frames.length) {
        const frame = this.frames[this.#read] as Frame
        this.#read += 1
        if (frame.type === type) {
          found = frame
          return true
        }
      }
      return false
    }, `a ${type} frame`)
    return found as Frame
  }

  /** Returns the first matching frame, and waits for one if necessary. */
  async find(fits: (frame: Frame) => boolean): Promise<Frame> {
    await this.until(() => this.frames.some(fits), 'a frame that fits')
    return this.frames.find(fits) as Frame
  }

  all(type: string): readonly Frame[] {
    return this.frames.filter((frame) => frame.type === type)
  }

  async closed(): Promise<number> {
    while (this.closeCode === undefined) await this.#change()
    return this.closeCode
  }

  /** Resolves when the condition holds; rejects when the socket closes before. */
  async until(holds: () => boolean, what: string): Promise<void> {
    while (!holds()) {
      if (this.closeCode !== undefined)
        throw new Error(
          `closed with ${this.closeCode} before ${what}; frames: ${JSON.stringify(this.frames.slice(-5))}`,
        )
      await this.#change()
    }
  }

  /**
   * Sends a pong every few seconds. A server on a `StandingClock` never pings, but uWebSockets drops a silent socket by its own,
   * real clock.
   */
  keepAlive(): void {
    const timer = setInterval(() => {
      if (this.socket.readyState === WebSocket.OPEN) this.socket.pong()
    }, 5_000).unref()
    this.socket.once('close', () => clearInterval(timer))
  }

  terminate(): void {
    this.socket.terminate()
  }

  #wake(): void {
    for (const waiter of this.#waiters) waiter()
    this.#waiters.clear()
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiters.add(resolve))
  }
}

function decoded(data: Uint8Array): unknown {
  const read = readMsgpack(data)
  if (!read.ok) throw new Error(`not msgpack: ${read.message}`)
  return read.value
}

/** Polls until a condition holds that no event announces. */
export async function eventually(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 5))
}
