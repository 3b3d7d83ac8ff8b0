/**
 * Holds a server's live reads, and passes each change on to the reads that it concerns.
 *
 * A guest's reads stay here for a while after her socket has closed. They do not run, but a change to her account still
 * reaches them, so she can resume an unchanged account without a read. Source: docs/reference/spec.md FRESH2, FRESH6.
 */
import type { CancelTimer } from '../../../lib/runtime/clock.ts'
import { type FeedBatch, isPublic } from '../../../state-cluster/engine.ts'
import type { Topics } from '../topics/topics.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { type Audience, bidsCue, lotCue, staffActCue } from './audience.ts'
import type { LiveRead, Reader } from './live-read.ts'
import { Pacer, type PacerContext, tickMs } from './pacer.ts'

const keptMs = 5 * 60_000
const keptCount = 50_000
const keptPathLength = 256
/** A bid's events reach the server within this time of its response. */
const ownBidMs = 1_000

interface RegistryContext extends PacerContext {
  readonly topics: Pick<Topics, 'followKeys'>
  readonly isCrowded: () => boolean
}

export class ReadRegistry {
  readonly #context: RegistryContext
  readonly #pacers: Readonly<Record<Audience, Pacer>>
  readonly #reads = new Map<string, LiveRead>()
  readonly #byCue = new Map<string, Set<LiveRead>>()
  /** The reads without a reader, oldest first, and when each is dropped. */
  readonly #kept = new Map<LiveRead, number>()
  /** When each socket last had a bid accepted. */
  readonly #bidMs = new WeakMap<SocketSession, number>()
  #cancelTick: CancelTimer | undefined
  #unfollow: (() => void) | undefined
  /** Counted in ticks, while there are reads. */
  nowMs = 0

  constructor(context: RegistryContext) {
    this.#context = context
    this.#pacers = {
      staff: new Pacer('staff', context),
      public: new Pacer('public', context),
      account: new Pacer('account', context),
    }
  }

  pacerOf({ plan }: LiveRead): Pacer {
    return this.#pacers[plan.audience]
  }

  /** Finds or creates the read for a new reader. */
  open(key: string, create: () => LiveRead): LiveRead {
    const known = this.#reads.get(key)
    if (known !== undefined) {
      this.#kept.delete(known)
      return known
    }

    if (this.#reads.size === 0) this.#start()
    const read = create()
    this.#reads.set(key, read)
    this.pacerOf(read).add(read)
    for (const cue of read.plan.cues)
      this.#byCue.set(cue, (this.#byCue.get(cue) ?? new Set<LiveRead>()).add(read))
    return read
  }

  /** Call when the last reader has left. */
  release(read: LiveRead, mayReturn: boolean): void {
    const hasSpace = this.#kept.size < keptCount && read.path.length <= keptPathLength
    if (mayReturn && hasSpace && read.plan.audience === 'account') this.#kept.set(read, this.nowMs + keptMs)
    else this.#drop(read)
  }

  cue(cue: string): void {
    for (const read of this.#byCue.get(cue) ?? []) this.#cueRead(read)
  }

  /** Call for a bid of this subject. `from` is the socket that sent it, if that is known. */
  noteBid(subject: string, from?: SocketSession): void {
    if (from !== undefined) this.#bidMs.set(from, this.nowMs)
    this.#cueBids(subject, ({ session }) => !this.#isBidding(session))
  }

  /** Call when changes may have been missed. */
  cueAll(): void {
    for (const read of this.#reads.values()) this.#cueRead(read)
  }

  deliver({ events }: FeedBatch): void {
    if (this.#byCue.size === 0) return
    for (const event of events) {
      if (isPublic(event)) this.cue(lotCue(event.auctionId))
      else if (event.type === 'act_done') this.cue(staffActCue)
      else if (event.type === 'outbid')
        this.#cueBids(event.bidderId, ({ session }) => !session.subscriptions.has(event.auctionId))
      else if (event.type === 'leading') this.noteBid(event.bidderId)
      else if ('bidderId' in event && event.bidderId !== undefined) this.cue(event.bidderId)
    }
  }

  stop(): void {
    this.#cancelTick?.()
    this.#unfollow?.()
  }

  #start(): void {
    const { clock, topics } = this.#context
    this.#cancelTick = clock.setTimer(tickMs, () => this.#tick())
    this.#unfollow = topics.followKeys((key) => {
      const [kind, id] = key.split(' ')
      if (id === undefined) return
      if (kind === 'bids') this.noteBid(id)
      else this.cue(id)
    })
  }

  /**
   * A run of each of a bidder's reads would cost more than the bid. So in a crowd, only her limit is read promptly, and
   * her list of bids if the change is news to a reader: a socket that sent the bid or watches the lot has been told.
   */
  #cueBids(subject: string, isNews: (reader: Reader) => boolean): void {
    for (const read of this.#byCue.get(bidsCue(subject)) ?? []) {
      const isUrgent =
        read.showsLimit || (read.match.route.id === 'listOwnBids' && [...read.readers].some(isNews))
      if (isUrgent || this.#kept.has(read) || !this.#context.isCrowded()) this.#cueRead(read)
      else this.pacerOf(read).cueLater(read)
    }
  }

  #isBidding(session: SocketSession): boolean {
    return session.commandCount > 0 || this.nowMs - (this.#bidMs.get(session) ?? -ownBidMs) < ownBidMs
  }

  #cueRead(read: LiveRead): void {
    if (this.#kept.has(read)) this.#drop(read)
    else this.pacerOf(read).cue(read)
  }

  #drop(read: LiveRead): void {
    this.#reads.delete(read.key)
    this.#kept.delete(read)
    this.pacerOf(read).delete(read)

    for (const cue of read.plan.cues) {
      this.#byCue.get(cue)?.delete(read)
      if (this.#byCue.get(cue)?.size === 0) this.#byCue.delete(cue)
    }
    if (this.#reads.size === 0) this.stop()
  }

  #tick(): void {
    const { clock, isCrowded } = this.#context
    this.nowMs += tickMs
    this.#cancelTick = clock.setTimer(tickMs, () => this.#tick())
    for (const pacer of Object.values(this.#pacers)) pacer.tick(isCrowded())

    for (const [read, untilMs] of this.#kept) {
      if (untilMs > this.nowMs) return
      this.#drop(read)
    }
  }
}
