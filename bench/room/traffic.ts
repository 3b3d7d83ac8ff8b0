/** The room's HTTP requests and sockets, counted. They cost the load generator less than Node's own `fetch` and `WebSocket`. */
import { Agent, type IncomingMessage, request } from 'node:http'
import { Agent as TlsAgent } from 'node:https'
import type { Socket } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { pickBy } from 'es-toolkit'
import WebSocket from 'ws'
import type { Fetch } from '../../clients/core/ports.ts'
import { type Spread, spreadOf } from '../report.ts'

export interface Traffic {
  readonly bytes: number
  /** The frames that the server received and sent. A batch counts once. */
  readonly framesIn: number
  readonly framesOut: number
  /** The server's writes, counted as they arrive. Two that arrive before the generator reads count once. */
  readonly socketWrites: number
  /** The frames of the guests who run the pages' code, as `nameFrames` calls them. */
  readonly frameKinds: Readonly<Record<string, number>>
  /** By kind of request. */
  readonly requests: Readonly<Record<string, number>>
  /** The number of `read` frames sent. One that fails counts in `failedReads`, like an HTTP request. */
  readonly socketReads: number
  readonly failedReads: number
  /** The failed reads, by status or error code and kind of request. */
  readonly failures: Readonly<Record<string, number>>
  /** Steps that failed or timed out, such as a bid or a page's recovery, among the guests who run the pages' code. */
  readonly failedSteps: number
  /** Requests that were sent again, as a browser does, because the server had closed their idle connection. */
  readonly staleConnections: number
  /** The replayed bids that got a response, and those of them that were rejected. */
  readonly bids: number
  readonly rejectedBids: number
  /** The replayed bids that fell due before their socket had `hello`. Their times include the rest of the connection. */
  readonly bidsBeforeHello: number
  /** From the time at which a replayed bid was due until its response. */
  readonly bidP50Ms: number
  readonly bidP99Ms: number
  /** From the leader's timestamp of a bid until the replayer whom it beat has `outbid`. */
  readonly outbidP99Ms: number
  /** How late the load generator sent what it replays. */
  readonly lateP99Ms: number
}

/** How the guests who run the pages' code came through a restart. Times count from when the server was listening again. */
export interface Recovery {
  /** Until a page's socket is live, its lots are current, and none of its requests is in flight. */
  readonly current: Spread
  /** From opening a lot until the response to the bid, including any wait for the connection. */
  readonly visits: Spread
}

/** Replaces the id in `/sales/ID/paddle`, and drops the query. */
export const nameRequest = (url: string): string =>
  new URL(url, 'http://server').pathname.replace(/^(\/(?:sales|auctions|buyers|invoices))\/[^/]+/, '$1/:id')

/** The type of a client's frame, or of each frame in a batch. A read is named like the same request over HTTP. */
export function nameFrames(text: string): string[] {
  const frame = JSON.parse(text)
  const frames: readonly { type: string; path?: string; wantsRecent?: boolean }[] = frame.frames ?? [frame]
  return frames.map(({ path, type, wantsRecent }) =>
    path ? nameRequest(path) : wantsRecent ? `${type} recent` : type,
  )
}

const newTally = () => ({
  framesIn: 0,
  framesOut: 0,
  socketWrites: 0,
  frameKinds: {} as Record<string, number>,
  bytes: 0,
  requests: {} as Record<string, number>,
  failures: {} as Record<string, number>,
  socketReads: 0,
  failedSteps: 0,
  staleConnections: 0,
  rejectedBids: 0,
  bidsBeforeHello: 0,
  bidsMs: [] as number[],
  outbidsMs: [] as number[],
  lateMs: [] as number[],
})

/** What has happened since the last `takeTraffic`. */
export const tally = newTally()

const pool = { keepAlive: true, maxSockets: 512, timeout: 4_000 }
const plainAgent = new Agent(pool)
const tlsAgent = new TlsAgent(pool)
/** With the bytes that have been reported. */
const sockets = new Map<Socket, number>()

const track = (socket: Socket): unknown => sockets.has(socket) || sockets.set(socket, 0)

function count(counts: Record<string, number>, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1
}

export function countWrite(): void {
  tally.socketWrites += 1
}

export class CountedSocket extends WebSocket {
  constructor(url: string, protocols: string[]) {
    super(url, protocols)
    this.once('upgrade', ({ socket }) => {
      track(socket)
      this.once('open', () => socket.on('data', countWrite))
    })
    this.on('message', () => {
      tally.framesOut += 1
    })
  }

  override send(frame: string): void {
    tally.framesIn += 1
    for (const kind of nameFrames(frame)) count(tally.frameKinds, kind)
    super.send(frame)
  }
}

/** Counts the `read` frames of one socket, and those that fail. */
export class SocketReadCounter {
  readonly #unanswered = new Set<string | undefined>()
  readonly #addPending: (step: number) => void

  constructor(addPending: (step: number) => void) {
    this.#addPending = addPending
  }

  get isWaiting(): boolean {
    return this.#unanswered.size > 0
  }

  noteSent(frame: string): void {
    if (!frame.includes('"read"')) return
    for (const [, id] of frame.matchAll(/"type":"read","id":(\d+)/g)) {
      tally.socketReads += 1
      this.#unanswered.add(id)
      this.#addPending(1)
    }
  }

  /** `head` is the start of a frame. */
  noteReceived(head: string): void {
    const [, id, status] = /^{"type":"(?:read_result|error)","replyTo":(\d+),"\w+":"?(\w+)/.exec(head) ?? []
    if (!this.#unanswered.delete(id)) return
    this.#addPending(-1)
    if (status !== '200') count(tally.failures, `${status} read frame`)
  }

  noteClosed(): void {
    for (const _ of this.#unanswered) count(tally.failures, 'closed read frame')
    this.#addPending(-this.#unanswered.size)
    this.#unanswered.clear()
  }
}

export type RequestInit = Pick<Parameters<Fetch>[1], 'body' | 'headers' | 'method'>

interface Response {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  /** Decompresses the body, which most callers do not need. */
  text(): string
}

export async function sendCounted(url: string, init: RequestInit): Promise<Response> {
  const kind = nameRequest(url)
  count(tally.requests, kind)
  const response = await send(url, init).catch((error: NodeJS.ErrnoException) => {
    count(tally.failures, `${error.code} ${kind}`)
    throw error
  })
  if (response.status >= 400) count(tally.failures, `${response.status} ${kind}`)
  return response
}

function send(url: string, init: RequestInit): Promise<Response> {
  const { body, headers, method } = init
  return new Promise((resolve, reject) => {
    const agent = url.startsWith('https:') ? tlsAgent : plainAgent
    const options = { agent, method, headers: { ...headers, 'accept-encoding': 'gzip' } }
    const sent = request(url, options, (response) => {
      const { headers: received, statusCode: status = 0 } = response
      const parts: Buffer[] = []
      const text = (): string =>
        String(received['content-encoding'] ? gunzipSync(Buffer.concat(parts)) : Buffer.concat(parts))
      response.on('data', (part: Buffer) => parts.push(part)).on('error', reject)
      response.on('end', () => resolve({ status, headers: received, text }))
    })
    sent.on('socket', track).on('error', (error: NodeJS.ErrnoException) => {
      if (!sent.reusedSocket || error.code !== 'ECONNRESET') return reject(error)
      tally.staleConnections += 1
      resolve(send(url, init))
    })
    sent.end(body)
  })
}

export const countedFetch: Fetch = async (url, init) => {
  const { headers, status, text } = await sendCounted(url, init)
  return {
    status,
    headers: { get: (name) => headers[name.toLowerCase()]?.toString() ?? null },
    text: async () => text(),
  }
}

const total = (counts: Record<string, number>): number =>
  Object.values(counts).reduce((sum, times) => sum + times, 0)

/** Forgets the requests that found no server. Call this when a stopped server is back; every response still counts. */
export function forgetUnreachable(): void {
  tally.failures = pickBy(tally.failures, (_, failure) => /^\d/.test(failure)) as Record<string, number>
}

export const countRequests = (): number => total(tally.requests) + tally.socketReads

/** The traffic since the last call. */
export function takeTraffic(): Traffic {
  for (const [socket, reported] of sockets) {
    tally.bytes += socket.bytesRead - reported
    sockets.set(socket, socket.bytesRead)
  }
  const { bidsMs, lateMs, outbidsMs, ...counts } = tally
  Object.assign(tally, newTally())
  return {
    ...counts,
    failedReads: total(counts.failures),
    bids: bidsMs.length,
    bidP50Ms: spreadOf(bidsMs).p50Ms,
    bidP99Ms: spreadOf(bidsMs).p99Ms,
    outbidP99Ms: spreadOf(outbidsMs).p99Ms,
    lateP99Ms: spreadOf(lateMs).p99Ms,
  }
}
