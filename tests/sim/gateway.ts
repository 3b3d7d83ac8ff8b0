/**
 * The sockets of a simulated server, for the production client: just enough of the protocol to watch a lot and to bid.
 *
 * Frames and commands are built by production code. Tokens are plain subject ids, and a watch always starts from a snapshot.
 */
import type { SocketHandlers, Transport } from '../../clients/core/index.ts'
import { sleep } from '../../lib/runtime/clock.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import type { ClientFrame, ClientFrameOf } from '../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../protocol/socket/encode.ts'
import { protocolVersion, type ServerFrame } from '../../protocol/socket/server-frames.ts'
import { jsonSubprotocol, readOffer } from '../../protocol/socket/subprotocols.ts'
import { buildBidCommand } from '../../server/engine/frames/bid-commands.ts'
import {
  acceptedFrame,
  publicEventFrame,
  rejectedFrame,
  wireView,
} from '../../server/engine/frames/frames.ts'
import { faultOf } from '../../server/engine/http/answers.ts'
import type { BidderClaims, SocketProgress } from '../../server/engine/service-watch.ts'
import { joinBursts } from '../../server/engine/ws/join-bursts.ts'
import { isPublic, type PublicEvent, type StreamEvent } from '../../state-cluster/machine/index.ts'
import type { Process } from './process.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

/** The time that a packet takes between a bidder and a server. */
const latencyMs = 40
const drainGraceMs = 5_000
const withoutArrivals = { stamp: () => undefined }

/** The server's end of a socket. */
export interface SimSocket {
  readonly subject: SubjectId
  /** For each watched auction, the events that wait for its snapshot, or `undefined` once that is sent. */
  readonly watches: Map<string, PublicEvent[] | undefined>
  acceptsBursts?: boolean
  send(frame: ServerFrame): void
  close(code: number): void
}

/** Somebody who is connected. Default: their only role is `bidder`. */
export interface SimPerson {
  readonly subject: SubjectId
  readonly roles?: readonly string[]
}

export const identify = ({ roles = ['bidder'], subject }: SimPerson): BidderClaims => ({
  subject,
  roles,
  issuedAtMs: 0,
})

export class SimGateway {
  /** The time that each snapshot takes, one after another, as on a slow core. */
  snapshotMs = 0
  /** Bids are refused as `overloaded`. */
  isBusy = false
  readonly sockets = new Set<SimSocket>()
  readonly #server: SimServer
  #isCutOff = false
  #isDraining = false
  /** When the last waiting snapshot has its turn (monotonic ms). */
  #busyUntilMs = 0

  constructor(server: SimServer) {
    this.#server = server
  }

  open(socket: SimSocket): void {
    if (this.#isDraining) {
      socket.close(1012)
      return
    }

    this.sockets.add(socket)
    this.#server.service?.noteSocket(identify(socket), () => this.#readProgress(socket))
    socket.send({
      type: 'hello',
      version: protocolVersion,
      sessionId: socket.subject,
      serverTime: this.#server.clock.nowMs(),
      heartbeatMs: 15_000,
      hasBursts: true,
      you: { id: socket.subject, roles: ['bidder'] },
      ...(this.#isCutOff && { cutOff: true }),
    })
  }

  #readProgress(socket: SimSocket): SocketProgress {
    if (!this.sockets.has(socket)) return 'closed'
    if (socket.watches.size === 0) return 'silent'
    return [...socket.watches.values()].every((waiting) => waiting === undefined) ? 'served' : 'waiting'
  }

  /** Sends the clients away, and resolves when their time to leave is over. */
  async drain(process: Process): Promise<void> {
    this.#isDraining = true
    this.#server.service?.noteDrain([...this.sockets].map(identify), drainGraceMs)
    for (const socket of this.sockets) socket.send({ type: 'drain', graceMs: drainGraceMs })
    if (this.sockets.size > 0) await sleep(process.timing.clock, drainGraceMs)
  }

  /** The process has ended. */
  reset(): void {
    this.closeAll(1006)
    this.#isCutOff = false
    this.#isDraining = false
    this.#busyUntilMs = 0
  }

  closeAll(code: number): void {
    for (const socket of this.sockets) socket.close(code)
    this.sockets.clear()
  }

  setCutOff(isCutOff: boolean): void {
    this.#isCutOff = isCutOff
    for (const socket of this.sockets)
      socket.send({ type: 'server_status', otherUrls: [], ...(isCutOff && { cutOff: true }) })
  }

  receive(socket: SimSocket, frame: ClientFrame): void {
    if (!this.sockets.has(socket)) return
    const nowMs = this.#server.clock.nowMs()
    if (frame.type === 'sync_time')
      socket.send({ type: 'time', replyTo: frame.id, t0: frame.t0, t1: nowMs, t2: nowMs })
    else if (frame.type === 'subscribe') this.#subscribe(socket, frame)
    else if (frame.type === 'place_bid') this.#bid(socket, frame)
  }

  deliver(events: readonly StreamEvent[]): void {
    if (this.sockets.size === 0) return
    const published = events.filter(isPublic)
    for (const socket of this.sockets) {
      for (const event of published) socket.watches.get(event.auctionId)?.push(event)

      const messages = published
        .filter(
          ({ auctionId }) => socket.watches.has(auctionId) && socket.watches.get(auctionId) === undefined,
        )
        .map((event) => ({ topic: event.auctionId, frame: encodeServerFrame(publicEventFrame(event)) }))
      for (const { frame } of socket.acceptsBursts ? joinBursts(messages) : messages) socket.send(frame.frame)
    }
  }

  #subscribe(socket: SimSocket, frame: ClientFrameOf<'subscribe'>): void {
    const { clock, process } = this.#server
    socket.acceptsBursts ||= frame.acceptsBursts === true
    socket.watches.set(frame.auctionId, [])
    this.#busyUntilMs = Math.max(this.#busyUntilMs, clock.monotonicMs()) + this.snapshotMs
    process?.after(this.#busyUntilMs - clock.monotonicMs(), () => this.#sendSnapshot(socket, frame))
  }

  #sendSnapshot(socket: SimSocket, { auctionId, id: replyTo }: ClientFrameOf<'subscribe'>): void {
    const waiting: PublicEvent[] = []
    socket.watches.set(auctionId, waiting)
    this.#server.read(
      auctionId,
      (view) => {
        if (view === undefined)
          return socket.send({ type: 'error', replyTo, code: 'auction_not_found', message: '' })
        socket.send({
          type: 'subscribed',
          replyTo,
          auction: wireView(view),
          epoch: view.epoch,
          seq: view.seq,
        })
        socket.watches.set(auctionId, undefined)
        for (const event of waiting) if (event.seq > view.seq) socket.send(publicEventFrame(event))
      },
      () => socket.send({ type: 'error', replyTo, code: 'unavailable', message: '' }),
    )
  }

  #bid(socket: SimSocket, frame: ClientFrameOf<'place_bid'>): void {
    const { auctionId, id: replyTo, requestId } = frame
    const groupId = this.#server.cluster?.groupOf(auctionId)
    if (groupId === undefined) return
    if (this.isBusy) {
      this.#server.service?.noteRefusal(identify(socket))
      socket.send({ type: 'error', replyTo, code: 'overloaded', message: '' })
      return
    }

    this.#server.receive(groupId, buildBidCommand(frame, socket.subject, withoutArrivals), (outcome) => {
      if (typeof outcome === 'string')
        socket.send({ type: 'error', replyTo, code: faultOf(outcome), message: '' })
      else if (!outcome.ok && outcome.code === 'outcome_unknown')
        socket.send({ type: 'error', replyTo, code: outcome.code, message: '', final: true })
      else if (!outcome.ok) socket.send(rejectedFrame(replyTo, requestId, auctionId, outcome))
      else if (outcome.type === 'bid') socket.send(acceptedFrame(replyTo, requestId, outcome))
    })
  }
}

/**
 * Connects a client to the servers. `findServer` gets the host of the URL. Cuts between a server and the host `bidders` hold
 * packets back, and a frozen server leaves a new connection hanging.
 */
export function connectToServers(context: RunParts, findServer: (host: string) => SimServer): Transport {
  return {
    open(url, subprotocols, handlers) {
      const subject = readOffer(subprotocols.join(', ')).token as SubjectId
      return dial(context, findServer(new URL(url).hostname), subject, handlers)
    },
  }
}

function dial({ network, world }: RunParts, server: SimServer, subject: SubjectId, handlers: SocketHandlers) {
  const { gateway, host } = server
  const process: Process | undefined = server.cluster && server.process
  let isClosed = false
  const openLane = (from: string, to: string) => {
    const packets: (() => void)[] = []
    // A packet takes the place of the oldest one, so that they stay in order whatever the network does.
    return (arrive: () => void): void => {
      packets.push(arrive)
      world.schedule(latencyMs, () => network.carryStep({ from, to }, () => packets.shift()?.()))
    }
  }
  const toServer = openLane('bidders', host)
  const toClient = openLane(host, 'bidders')
  const end = (code: number): void => {
    if (!isClosed) handlers.onClose(code, '')
    isClosed = true
  }
  const socket: SimSocket = {
    subject,
    watches: new Map(),
    send: (frame) => toClient(() => isClosed || handlers.onMessage(JSON.stringify(frame))),
    close: (code) => toClient(() => end(code)),
  }

  toServer(() => {
    if (process?.isAlive !== true) return socket.close(1006)
    process.enter(() => {
      toClient(() => isClosed || handlers.onOpen(jsonSubprotocol))
      gateway.open(socket)
    })
  })
  return {
    send: (data: string | Uint8Array) =>
      toServer(() => process?.enter(() => gateway.receive(socket, JSON.parse(data as string)))),
    close(code: number): void {
      toServer(() => process?.enter(() => gateway.sockets.delete(socket)))
      world.schedule(0, () => end(code))
    },
  }
}
