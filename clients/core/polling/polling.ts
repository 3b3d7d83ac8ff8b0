/**
 * Stands in for a WebSocket where a proxy blocks them. It answers a session's frames from the server's HTTP routes, so the
 * session treats both alike.
 *
 * A watched lot is polled, and arrives as snapshots without the events between them. Streams and private events are read in
 * order. Bids keep their request ids, so they count once across both transports. The exchange needs a real socket.
 *
 * Source: clients/core/README.md, "Without WebSockets"; spec CLIENT54.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import type { StreamBody } from '../../../protocol/http/http-answers.ts'
import { cutOffHeader, otherUrlsHeader, parseOtherUrls } from '../../../protocol/http/server-status.ts'
import type { ClientFrame, ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { jsonSubprotocol, readOffer } from '../../../protocol/socket/subprotocols.ts'
import type { BidFrame } from '../connection/pending-requests.ts'
import { ProblemError } from '../errors.ts'
import { type HouseHttpOptions, HttpRequester } from '../http/http-requester.ts'
import { isEnded } from '../lots/auction-state.ts'
import { isPrivate } from '../lots/private-events.ts'
import { unasked } from '../lots/subscriptions.ts'
import type { Socket, SocketHandlers, Transport } from '../ports.ts'
import { PollSchedule } from './poll-schedule.ts'
import { readBoard } from './polled-board.ts'
import { readTopic } from './polled-topics.ts'

type Platform = Pick<HouseHttpOptions, 'clock' | 'fetch' | 'newId' | 'random'>

type Greeting = Pick<ServerFrameOf<'hello'>, 'serverTime' | 'you' | 'cutOff' | 'otherUrls'>

const timeoutMs = 10_000
const heartbeatMs = 15_000
const runningLotMs = 1_000
const endedLotMs = 5_000
const streamMs = 2_000
const topicMs = 3_000

/** The session does the retrying, as it does for a socket. */
const createRequester = (options: HouseHttpOptions): HttpRequester =>
  new HttpRequester({ ...options, timeoutMs, repeatsMax: 0, unreachableRepeatsMax: 0 })

/** Returns the `fallback` option of a session. */
export function httpFallback(platform: Platform): (url: string) => Promise<Transport> {
  return async (url) => {
    await createRequester({ ...platform, url }).get('/readyz')
    return createPollingTransport(platform, url)
  }
}

export function createPollingTransport(platform: Platform, url: string): Transport {
  return {
    open(_, subprotocols, handlers) {
      const { token } = readOffer(subprotocols.join())
      return new PolledSocket({ ...platform, url, token: () => token }, handlers)
    },
  }
}

class PolledSocket implements Socket {
  readonly #options: HouseHttpOptions
  readonly #http: HttpRequester
  readonly #handlers: SocketHandlers
  readonly #polls: PollSchedule
  #isClosed = false

  constructor(options: HouseHttpOptions, handlers: SocketHandlers) {
    this.#options = options
    this.#http = createRequester(options)
    this.#handlers = handlers
    this.#polls = new PollSchedule(options.clock)
    this.#greet().catch((error: unknown) => this.#fail(error))
  }

  send(data: string | Uint8Array): void {
    const frame = JSON.parse(data as string) as ClientFrame
    this.#handle(frame).catch((error: unknown) => this.#fail(error, frame.id))
  }

  close(code: number): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#polls.stop()
    this.#options.clock.setTimer(0, () => this.#handlers.onClose(code, ''))
  }

  #emit(frame: ServerFrame): void {
    if (!this.#isClosed) this.#handlers.onMessage(JSON.stringify(frame))
  }

  /** Passes on the server's refusal of a frame. Any other failure is that of the connection. */
  #fail(error: unknown, replyTo?: ClientFrame['id']): void {
    const problem = error instanceof ProblemError ? error.problem : undefined
    if (problem?.code === 'token_invalid') this.close(4401)
    else if (problem === undefined || replyTo === undefined) this.close(1006)
    else {
      const { detail, status, title } = problem
      const code = (problem.code === 'token_missing' ? 'role_missing' : problem.code) as never
      const isFinal = code === 'outcome_unknown' && status === 409
      this.#emit({ type: 'error', replyTo, code, message: detail ?? title, ...(isFinal && { final: true }) })
    }
  }

  /** Reads what `hello` would say. The request also makes the server count this session as a client. */
  async #readServer(): Promise<Greeting> {
    const { headers } = (await this.#http.exchange('GET', '/readyz')).response
    const serverTime = Number(headers.get('server-time')) || this.#options.clock.nowMs()
    const id = headers.get('token-subject')
    const roles = headers.get('token-roles')?.split(',') ?? []
    const otherUrls = parseOtherUrls(headers.get(otherUrlsHeader))
    return {
      serverTime,
      ...(id && { you: { id, roles } as never }),
      ...(headers.get(cutOffHeader) && { cutOff: true }),
      ...(otherUrls.length > 0 && { otherUrls }),
    }
  }

  async #greet(): Promise<void> {
    const server = await this.#readServer()
    if (this.#isClosed) return

    this.#handlers.onOpen(jsonSubprotocol)
    this.#emit({ type: 'hello', version: 1, sessionId: 'http', heartbeatMs, hasBoards: true, ...server })
    if (this.#options.token?.() === undefined) return

    let after: string | undefined
    this.#polls.start('private', async () => {
      const query = after === undefined ? { from: server.serverTime } : { after }
      // The polls of the lots have the standing too, so these events can wait for a later attempt.
      const page = await this.#http.get<StreamBody>('/streams/account', query).catch(() => undefined)
      after = page?.next ?? after
      for (const { event } of page?.events ?? []) if (isPrivate(event)) this.#emit(event)
      return streamMs
    })
  }

  async #handle(frame: ClientFrame): Promise<void> {
    const replyTo = frame.id
    switch (frame.type) {
      case 'sync_time': {
        const server = await this.#readServer().catch(() => Promise.reject(new Error('not ready')))
        const { cutOff, otherUrls, serverTime } = server
        this.#emit({ type: 'server_status', cutOff, otherUrls } as ServerFrame)
        return this.#emit({ type: 'time', replyTo, t0: frame.t0, t1: serverTime, t2: serverTime })
      }
      case 'subscribe':
        return this.#pollLot(frame)
      case 'board':
        return this.#pollBoard(frame)
      case 'unsubscribe':
        return this.#polls.end(`lot ${frame.auctionId}`)
      case 'subscribe_stream':
        return this.#pollStream(frame)
      case 'unsubscribe_stream':
        return this.#polls.end(`stream ${frame.stream}`)
      case 'listen':
        return this.#pollTopic(frame)
      case 'unlisten':
        return this.#polls.end(`topic ${frame.topic}`)
      // The session requests its books again on the next socket.
      case 'subscribe_book':
      case 'unsubscribe_book':
        return
      default:
        if ('requestId' in frame) return await this.#bid(frame)
        // The session expects no response while it is still sending.
        await Promise.resolve()
        return this.#emit({
          type: 'error',
          replyTo,
          code: 'unknown_type',
          message: 'orders need a WebSocket',
        })
    }
  }

  async #bid({ ageMs, auctionId, id: replyTo, requestId, type, ...fields }: BidFrame): Promise<void> {
    const isPlain = type === 'place_bid'
    const path = isPlain ? '/bids' : `/auctions/${encodeURIComponent(auctionId)}/${type.replace('_', '-')}`
    const headers = ageMs === undefined ? {} : { 'idempotency-age': String(ageMs) }

    try {
      const body = isPlain ? { ...fields, auctionId } : fields
      const accepted = await this.#http.send<ServerFrameOf<'bid_accepted'>>('POST', path, body, requestId, {
        headers,
      })
      this.#emit({ ...accepted, replyTo })
    } catch (error) {
      // These are faults of the request or the server, and no decision on the bid.
      if (!(error instanceof ProblemError) || isRetried(error.code)) throw error
      if (error.code === 'field_invalid' || error.code === 'token_invalid') throw error

      const { askingBid, closesAt } = error.problem
      const code =
        error.code === 'token_missing' || error.code === 'role_missing' ? 'not_a_bidder' : error.code
      this.#emit({
        type: 'bid_rejected',
        replyTo,
        requestId,
        auctionId,
        code,
        message: error.problem.title,
        askingBid,
        closesAt,
      } as ServerFrame)
    }

    // Poll the lot immediately, because the bid may have changed it or met a newer price.
    this.#polls.hurry(`lot ${auctionId}`)
  }

  #pollLot({ auctionId, id }: ClientFrameOf<'subscribe'>): void {
    let last: ServerFrameOf<'subscribed'> | undefined
    this.#polls.start(`lot ${auctionId}`, async (isWanted) => {
      let next: ServerFrameOf<'subscribed'>
      try {
        const { response, text } = await this.#http.exchange(
          'GET',
          `/auctions/${encodeURIComponent(auctionId)}`,
        )
        const auction = JSON.parse(text) as AuctionView
        const stale = response.headers.get(staleHeader) && { possiblyStale: true as const }
        next = {
          type: 'subscribed',
          replyTo: unasked,
          auction,
          epoch: auction.epoch,
          seq: auction.seq,
          ...stale,
        }
      } catch (error) {
        if (!isWanted()) return undefined
        if (last === undefined || !(error instanceof ProblemError) || error.code === 'token_invalid')
          return void this.#fail(error, id)
        // The session marks the view as out of date, and subscribes again after a pause.
        next = { ...last, possiblyStale: true }
      }

      // Every `subscribe` gets its response, even if the session has asked again since.
      if (last === undefined) this.#emit({ ...next, replyTo: id })
      else if (isWanted() && JSON.stringify(next) !== JSON.stringify(last)) this.#emit(next)
      last = next
      return isEnded(next.auction) ? endedLotMs : runningLotMs
    })
  }

  /** A server without boards refuses the request, and the session then watches each lot. */
  #pollBoard({ id, lots }: ClientFrameOf<'board'>): void {
    let last: string | undefined
    this.#polls.start('board', async (isWanted) => {
      let board: Awaited<ReturnType<typeof readBoard>>
      try {
        board = await readBoard(this.#http, lots)
      } catch (error) {
        // A busy server only costs a tick.
        if (!(error instanceof ProblemError && isRetried(error.code)))
          return void (isWanted() && this.#fail(error, last === undefined ? id : undefined))
      }
      if (board === undefined || !isWanted()) return runningLotMs

      const text = JSON.stringify(board)
      const tick = { nextMs: 2 * runningLotMs, ...(text !== last && board) }
      this.#emit(last === undefined ? { type: 'board_set', replyTo: id, ...tick } : { type: 'tick', ...tick })
      last = text
      return runningLotMs
    })
  }

  #pollStream({ id, since, stream }: ClientFrameOf<'subscribe_stream'>): void {
    const path = `/streams/${stream.split('/').map(encodeURIComponent).join('/')}`
    let after = since
    let isAnswered = false

    this.#polls.start(`stream ${stream}`, async (isWanted) => {
      try {
        after ??= (
          await this.#http.get<StreamBody>(path, { from: (await this.#readServer()).serverTime + 1 })
        ).next
        const { events, isEnd, next, removedUntil } = await this.#http.get<StreamBody>(path, { after })
        if (!isWanted()) return undefined

        // As on a socket, the response to the subscription comes before its first event.
        if (!isAnswered)
          this.#emit({
            type: 'stream_subscribed',
            replyTo: id,
            stream,
            cursor: after,
            ...(removedUntil && { removedUntil }),
          })
        isAnswered = true

        for (const { cursor, event } of events) this.#emit({ type: 'stream_event', stream, cursor, event })
        after = next
        return isEnd ? streamMs : 0
      } catch (error) {
        return void this.#fail(error, isAnswered ? undefined : id)
      }
    })
  }

  #pollTopic({ topic }: ClientFrameOf<'listen'>): void {
    const startMs = this.#options.clock.monotonicMs()
    let last: string | undefined
    this.#polls.start(`topic ${topic}`, async (isWanted) => {
      const value = await readTopic(this.#http, topic, this.#options.clock.monotonicMs() - startMs)
      const text = JSON.stringify(value)
      if (value === undefined || text === last || !isWanted()) return topicMs

      last = text
      this.#emit({ type: 'pushed', topic, value })
      return topicMs
    })
  }
}
