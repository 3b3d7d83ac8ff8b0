/**
 * The servers that own auctions, with their epochs, heartbeats and outages.
 *
 * Each server has three heaps of its auctions, so the next due auction is found without a scan.
 *
 * Invariant: a scheduled auction is in its owner's `openings`, an open one in `running`, a paused one in `paused`, and an
 * ended one in none.
 * Source: docs/internals/spec.md OWNER1–OWNER6, OWNER10, DUE1.
 */

import {
  added,
  type Codec,
  count,
  flag,
  list,
  type Plain,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { WaitReason } from '../../../../protocol/auctions/recovery.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { DueHeap } from '../../core/due.ts'
import type { Limits } from '../../core/limits.ts'
import type { Auction, Owner } from './auction.ts'
import type { Epochs } from './epochs.ts'

/*
 * standing   left ──enlist──► live ──release──► left      an auction may name a server that never enlisted:
 *            dead ──enlist──► live ──reassign─► dead      it begins as `left`
 * The row of a server that is left or dead is deleted once it has no auctions and no outbox entries.
 */

export const serverKind = 48

/** `live`: auctions are assigned to it. `left`: released, or never registered. `dead`: the monitor fenced it. */
export type ServerStanding = 'live' | 'dead' | 'left'

export const serverStanding: Codec<ServerStanding> = word<ServerStanding>({ live: 1, dead: 2, left: 3 })

export const service = word<'serving' | WaitReason>({ serving: 1, returning: 2, busy: 3 })

const report = record('report', {
  service,
  /** Every bid that had reached the server by this time is in the log. It is the timestamp of the heartbeat before the last. */
  clearedMs: count,
})

/** What the group knows of a server that lots wait for before they close (owners/silence.ts). */
const contact = record('contact', {
  /** The timestamp of its last heartbeat. */
  heardMs: count,
  hasClients: flag,
  /** A longer silence just before a deadline makes it late. */
  timeoutMs: count,
  /** The longest silence of the whole log since `heardMs` that was short enough for an election. */
  excusedMs: count,
  /** Lots have been extended for its present silence. */
  isLate: flag,
  /** Absent if its heartbeat did not say whether it is serving. Needs the feature `served_closes`. */
  report: added(report),
  /** The hashes of some of its connected bidders. Needs the feature `unreachable`. */
  bidders: added(list(count)),
  /** The hashes of the lost bidders who are connected to it. Needs the feature `returning_bidders`. */
  returned: added(list(count)),
})
export type Contact = ValueOf<typeof contact>

/** key: server id */
const row = record('server', {
  epoch: count,
  lastConductedMs: count,
  outageGapMs: count,
  outageHorizonMs: count,
  standing: serverStanding,
  pulseTimeoutMs: count,
  webhooksOnly: flag,
  contact: added(contact),
  silentSinceMs: added(count),
})

export class Server extends Stored implements Owner {
  readonly id: ServerId
  /** Rises with each registration. A server that never registered has an epoch that no process holds. */
  epoch = 0
  standing: ServerStanding = 'left'
  /** Set each time the server registers. */
  webhooksOnly = false
  lastConductedMs: number
  /** A longer gap until the next heartbeat is an outage. Set at each heartbeat. */
  pulseTimeoutMs = 0
  /** The length of the outage whose extensions are still being applied; 0 if there is none. */
  outageGapMs = 0
  /** Open auctions that close before this are extended by the outage. */
  outageHorizonMs = 0
  /** Absent if lots do not wait for this server. Needs the feature `fair_closes`. */
  contact: Contact | undefined = undefined
  /** Its last heartbeat, if `lastConductedMs` has moved past it because the outage so far has been counted. */
  silentSinceMs: number | undefined = undefined
  readonly openings = new DueHeap<Auction>()
  readonly running = new DueHeap<Auction>()
  /** Paused auctions never fall due, but they count as load and move with the others. */
  readonly paused = new DueHeap<Auction>()

  constructor(id: ServerId, lastConductedMs: number) {
    super()
    this.id = id
    this.lastConductedMs = lastConductedMs
  }

  get isLive(): boolean {
    return this.standing === 'live'
  }

  /** The number of its auctions that have not ended. */
  get load(): number {
    return this.openings.size + this.running.size + this.paused.size
  }

  /** Puts an auction into the heap of its status; to be called after any change of status, deadline or price. */
  schedule(auction: Auction): void {
    const { openings, running, paused } = this
    const { status } = auction
    if (status !== 'scheduled' && openings.holds(auction)) openings.remove(auction)
    if (status !== 'open' && running.holds(auction)) running.remove(auction)
    if (status !== 'paused' && paused.holds(auction)) paused.remove(auction)
    if (status === 'scheduled') openings.set(auction, auction.opensAtMs)
    if (status === 'open') running.set(auction, auction.dueMs)
    if (status === 'paused') paused.set(auction, 0)
  }

  /** Removes an auction, so that another server can schedule it. */
  drop(auction: Auction): void {
    for (const heap of [this.openings, this.running, this.paused])
      if (heap.holds(auction)) heap.remove(auction)
  }

  /** The first auction to hand over: by due time, open ones before scheduled ones before paused ones. */
  peek(): Auction | undefined {
    return this.running.peek() ?? this.openings.peek() ?? this.paused.peek()
  }

  /** Epoch ms; `Infinity` when nothing is scheduled or open. */
  nextDueMs(): number {
    return Math.min(this.openings.peekDueMs(), this.running.peekDueMs())
  }

  /** Resets the server to its initial state. */
  reset(): void {
    this.epoch = 0
    this.standing = 'left'
    this.webhooksOnly = false
    this.pulseTimeoutMs = 0
    this.outageGapMs = 0
    this.outageHorizonMs = 0
    this.contact = undefined
    this.silentSinceMs = undefined
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return serverKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    // The codec writes an undefined field as absent.
    return row.encode(this as ValueOf<typeof row>) as readonly Plain[]
  }
}

/** The server of a saved row. Throws `CodecError`. */
export function serverOf(id: ServerId, value: readonly unknown[]): Server {
  const { lastConductedMs, ...rest } = row.decode(value)
  return Object.assign(new Server(id, lastConductedMs), rest)
}

/**
 * A new auction stays on the server that created it, unless that server's load exceeds the lowest load by
 * more than both this many auctions and 1/`localityPart` of the lowest load.
 */
const localitySlack = 16
const localityPart = 4

export class Servers {
  private readonly byId = new Map<ServerId, Server>()
  /** In order of id. */
  private live: Server[] = []
  /** The servers that are not live. */
  private readonly resting = new Set<Server>()
  /** Deleted rows whose deletion may not be saved yet. A server that returns must reuse its object. */
  private readonly gone = new Map<ServerId, Server>()
  private readonly changes: Changes
  private readonly epochs: Epochs
  private readonly limits: Limits

  constructor(changes: Changes, epochs: Epochs, limits: Limits) {
    this.changes = changes
    this.epochs = epochs
    this.limits = limits
  }

  get size(): number {
    return this.byId.size
  }

  get liveCount(): number {
    return this.live.length
  }

  get(id: ServerId): Server | undefined {
    return this.byId.get(id)
  }

  /** Finds or creates a server. Returns `undefined` if `serversMax` is reached. */
  getOrAdd(id: ServerId, atMs: number): Server | undefined {
    const known = this.byId.get(id)
    if (known !== undefined) return known
    if (this.byId.size >= this.limits.serversMax) return undefined
    const server = this.gone.get(id) ?? new Server(id, atMs)
    this.gone.delete(id)
    server.lastConductedMs = atMs
    const { gone } = this.epochs
    // Start above every deleted server's epoch, so that none is reused even before this server registers.
    server.epoch = gone === 0 ? 0 : gone + 1
    this.byId.set(id, server)
    this.resting.add(server)
    this.changes.touch(server)
    return server
  }

  /** Removes the rows of servers that are not live and have no work. O(servers that are not live). */
  dropIdle(outboxLengthOf: (id: ServerId) => number): void {
    for (const server of this.resting) {
      if (server.load > 0 || outboxLengthOf(server.id) > 0) continue
      if (server.epoch > this.epochs.gone) {
        this.epochs.gone = server.epoch
        this.changes.touch(this.epochs)
      }
      this.byId.delete(server.id)
      this.resting.delete(server)
      server.reset()
      for (const [id, one] of this.gone) if (!this.changes.isUnsaved(one)) this.gone.delete(id)
      this.gone.set(server.id, server)
      this.changes.drop(server)
    }
  }

  setStanding(server: Server, standing: ServerStanding): void {
    server.standing = standing
    if (server.isLive) this.resting.delete(server)
    else this.resting.add(server)
    this.changes.touch(server)
    this.listLive()
  }

  /** The live server with the least load, the first by id among equals; O(live servers). */
  leastLoaded(): Server | undefined {
    let least: Server | undefined
    for (const server of this.live) if (least === undefined || server.load < least.load) least = server
    return least
  }

  /**
   * The owner of a new auction: the server where it is created, unless that is not live or has a much higher load than
   * the least loaded one. Without any live server, the server where it is created owns it, and the auction waits.
   */
  ownerFor(createdAt: ServerId, atMs: number): Server | undefined {
    const least = this.leastLoaded()
    if (least === undefined) return this.getOrAdd(createdAt, atMs)
    const local = this.byId.get(createdAt)
    if (local === undefined || local.standing !== 'live') return least
    const slack = Math.max(localitySlack, Math.floor(least.load / localityPart))
    return local.load <= least.load + slack ? local : least
  }

  load(server: Server): void {
    this.byId.set(server.id, server)
    this.changes.load(server)
    if (server.isLive) this.listLive()
    else this.resting.add(server)
  }

  /** In an order that differs between replicas. Use `sorted` where the order has an effect. */
  all(): Iterable<Server> {
    return this.byId.values()
  }

  sorted(): Server[] {
    return [...this.byId.values()].sort((x, y) => (x.id < y.id ? -1 : 1))
  }

  private listLive(): void {
    this.live = this.sorted().filter((server) => server.standing === 'live')
  }
}
