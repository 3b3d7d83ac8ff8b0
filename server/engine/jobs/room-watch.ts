/**
 * Watches the bidders of a group's sales near a close, and reports a room that has been cut off from this server.
 *
 * It works from a timer and a read, so it adds nothing to a bid or a connection. room-sample.ts decides what a loss is, and the
 * state machine's lost-room.ts what follows. Source: docs/internals/spec.md FAIR17, FAIR19.
 */
import { clamp, sumBy } from 'es-toolkit'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { GroupId, SaleId, ServerId } from '../../../protocol/ids.ts'
import {
  type ClosingRoom,
  type Cluster,
  ClusterError,
  type Command,
  hashBidder,
  reads,
} from '../../../state-cluster/engine.ts'
import { checkMs, type PingedSocket, RoomSample, togetherChecks } from './room-sample.ts'

/** A sale is watched from this long before its next close. */
const watchedMs = 120_000
/** The smallest part of a room that a server reports. Five servers with this many make `lostBiddersMin`. */
const reportedMin = 4
/** The bidders are read again after a millisecond for each bidder and lot, within this range. */
const refreshMs = { least: 1_000, most: 10_000 }
/** After a stall of this length, bidders may have left because of this server. The heartbeat reports the stall instead. */
const stalledMs = 2_000

export interface RoomWatchContext {
  readonly cluster: Pick<Cluster, 'propose' | 'read'>
  /** Tells the cluster's time. */
  readonly clock: Clock
  readonly logger: Pick<Logger, 'warn'>
  readonly serverId: ServerId
  readonly groupId: GroupId
  readonly findSockets: (bidderId: string) => Iterable<PingedSocket>
  readonly countSockets: () => number
  /** The group's next deadline, as of the last heartbeat. */
  readonly readNextDueMs: () => number
  /** Whether this server is stopping or cut off, so that its bidders are meant to leave. */
  readonly isSendingAway: () => boolean
  /** Rejects with `ClusterError`. Default: no seller is independent. */
  readonly isIndependentSale?: ((saleId: SaleId) => Promise<boolean>) | undefined
  readonly fault: (error: unknown, where: string) => void
}

type Report = Omit<Extract<Command, { type: 'report_lost_bidders' }>, 'serverId' | 'type'>

interface Loss {
  readonly noticedMs: number
  readonly noticedCheck: number
  /** The bidders who have been reported. */
  readonly bidders: Set<string>
}

interface WatchedRoom {
  readonly sale: ClosingRoom
  readonly sample: RoomSample
  /** A loss of this room holds only its own sale. */
  isIndependent?: boolean
  loss?: Loss
}

export class RoomWatch {
  readonly #context: RoomWatchContext
  #rooms = new Map<SaleId, WatchedRoom>()
  #checkCount = 0
  #refreshAtCheck = 0
  #cancel: CancelTimer | undefined
  /** When this server was last seen to run, and when its latest stall began. Both are on the monotonic clock. */
  #runningMs = Number.POSITIVE_INFINITY
  #stalledFromMs = Number.NEGATIVE_INFINITY

  constructor(context: RoomWatchContext) {
    this.#context = context
  }

  start(): void {
    const { clock, isSendingAway } = this.#context
    const sinceMs = clock.monotonicMs()
    this.#noteRunning()
    this.#cancel = clock.setTimer(checkMs, () => {
      this.start()
      if (isSendingAway() || this.hasStalledSince(sinceMs)) this.#forgetRooms()
      else this.#check()
    })
  }

  stop(): void {
    this.#cancel?.()
  }

  /** Whether a stall has begun since `sinceMs` (monotonic). The answer does not depend on which timer runs first after it. */
  hasStalledSince(sinceMs: number): boolean {
    this.#noteRunning()
    return this.#stalledFromMs >= sinceMs
  }

  #noteRunning(): void {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#runningMs > stalledMs) this.#stalledFromMs = this.#runningMs
    this.#runningMs = nowMs
  }

  #forgetRooms(): void {
    if (this.#rooms.size > 0) this.#refreshAtCheck = 0
    this.#rooms.clear()
  }

  #check(): void {
    const { clock, countSockets, readNextDueMs } = this.#context
    this.#checkCount += 1
    for (const room of this.#rooms.values()) {
      room.sample.check()
      this.#noticeLoss(room)
    }

    const mayHaveRoom = countSockets() >= reportedMin && readNextDueMs() < clock.nowMs() + watchedMs
    if (this.#checkCount >= this.#refreshAtCheck && (mayHaveRoom || this.#rooms.size > 0))
      void this.#refresh()
  }

  async #refresh(): Promise<void> {
    const { cluster, fault, findSockets, groupId } = this.#context
    this.#refreshAtCheck = Number.POSITIVE_INFINITY
    try {
      const sales = await cluster.read(reads.closingRooms, { groupId, withinMs: watchedMs })
      const known = this.#rooms
      this.#rooms = new Map()
      for (const sale of sales) {
        const room = known.get(sale.saleId) ?? { sample: new RoomSample(findSockets) }
        room.sample.chooseFrom(sale.bidders)
        this.#rooms.set(sale.saleId, { ...room, sale })
      }
      await Promise.all([...this.#rooms.values()].map((room) => this.#readSeller(room)))
    } catch (error) {
      if (!(error instanceof ClusterError)) fault(error, 'room watch')
    }

    const size = sumBy([...this.#rooms.values()], ({ sale }) => sale.bidders.length + sale.lotCount)
    this.#refreshAtCheck = this.#checkCount + clamp(size, refreshMs.least, refreshMs.most) / checkMs
  }

  async #readSeller(room: WatchedRoom): Promise<void> {
    const { sellerId } = room.sale
    const { isIndependentSale } = this.#context
    if (sellerId !== undefined && isIndependentSale)
      room.isIndependent = await isIndependentSale(room.sale.saleId)
  }

  #noticeLoss(room: WatchedRoom): void {
    const lost = room.sample.listLost()
    if (lost.length < reportedMin) return

    if (room.loss === undefined || this.#checkCount - room.loss.noticedCheck > togetherChecks)
      room.loss = this.#beginLoss()
    const { loss, sale } = room
    if (lost.every((id) => loss.bidders.has(id))) return

    // Sockets fail over a second or two, and the first to fail must not stand for the room.
    for (const id of lost) loss.bidders.add(id)
    void this.#report({
      saleId: sale.saleId,
      bidders: lost.length,
      noticedMs: loss.noticedMs,
      hashes: lost.map(hashBidder),
      ...(!room.isIndependent && { holdsAll: true }),
    })
  }

  #beginLoss(): Loss {
    const noticedMs = Math.floor(this.#context.clock.nowMs())
    return { noticedMs, noticedCheck: this.#checkCount, bidders: new Set() }
  }

  async #report(fields: Report): Promise<void> {
    const { cluster, fault, groupId, logger, serverId } = this.#context
    const { bidders, saleId } = fields
    const report = { type: 'report_lost_bidders', serverId, ...fields } as const
    logger.warn('bidders_lost', { saleId, bidders })
    try {
      for (let hasMore = true; hasMore;) {
        const reply = await cluster.propose(groupId, report)
        hasMore = reply.ok && reply.type === 'conducted' && reply.more
      }
    } catch (error) {
      // Heartbeats take the same way, so the group then holds its lots for this server.
      if (!(error instanceof ClusterError)) fault(error, 'room watch')
    }
  }
}
