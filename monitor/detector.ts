/**
 * A failure detector that decides from heartbeats which servers are dead. It is pure: the caller reports each
 * event and its time.
 *
 *   up ──closed or silent──► down ──grace──► suspect ──opened or heartbeat──► up
 *    └──leaving──► left (nothing to do)
 *
 * A closed connection counts immediately, and silence after `silentTicksMax` ticks. Silence is measured in
 * the monitor's own ticks, so a monitor that was itself paused listens before it judges. Heartbeats are
 * irregular under load and during startup, so the timeout grows to twice the longest recent gap. A server
 * that announced a planned stop is never a suspect, and one that keeps flapping gets a growing grace period.
 *
 * The heartbeats come from heartbeats.ts on each server. For each suspect, monitor.ts proposes `reassign`,
 * which the state machine carries out in owners/hand-over.ts.
 *
 * Source: docs/internals/spec.md WATCH3 to WATCH6.
 */

import { assert } from '../lib/runtime/assert.ts'
import type { GroupId, ServerId } from '../protocol/ids.ts'
import type { Heartbeat } from './heartbeat-codec.ts'

export interface DetectorLimits {
  /** Ticks without a heartbeat before a server with regular heartbeats counts as silent. */
  readonly silentTicksMax: number
  /** The largest factor by which that timeout grows for irregular heartbeats. */
  readonly patienceMax: number
  /** The window within which a server's failures are counted as flapping. */
  readonly flapWindowMs: number
  /** Failures per window that get no grace period. Later ones get `flapGraceMs`, doubled each time. */
  readonly flapsFree: number
  readonly flapGraceMs: number
  /** The longest grace period. */
  readonly flapGraceMsMax: number
  /** The most servers that are tracked. Further ones are refused. */
  readonly serversMax: number
}

export const tickMs = 50
/** A tick that comes later than this after the previous one does not count towards silence. */
const lateMs = 80
/** A tick that comes later than this means that the monitor itself was paused. */
const asleepMs = 150
/** The decay per tick of the longest heartbeat gap, which gives a half-life of 14 s. */
const remembered = 0.9975

export const detectorLimits: DetectorLimits = {
  silentTicksMax: 7,
  patienceMax: 4,
  flapWindowMs: 60_000,
  flapsFree: 10,
  flapGraceMs: 500,
  flapGraceMsMax: 8_000,
  serversMax: 1_024,
}

export interface Suspect {
  readonly serverId: ServerId
  readonly reason: 'closed' | 'silent'
  /** The epochs of its last heartbeat. */
  readonly epochs: ReadonlyMap<GroupId, number>
}

export interface Watched {
  readonly serverId: ServerId
  readonly state: 'up' | 'closed' | 'silent' | 'left'
  readonly sockets: number
  /** How often the server went down within `flapWindowMs`. */
  readonly flaps: number
}

interface Followed {
  readonly serverId: ServerId
  connection: number | undefined
  epochs: Map<GroupId, number>
  sockets: number
  silentTicks: number
  /** The longest recent gap between heartbeats that was not a failure, after decay. */
  pauseTicks: number
  isLeaving: boolean
  isCutOff: boolean
  down: { readonly reason: Suspect['reason']; readonly untilMs: number } | undefined
  /** Whether its current failure has been handled. */
  isSettled: boolean
  /** The times at which the server went down within `flapWindowMs`. */
  downs: number[]
}

export class Detector {
  readonly #limits: DetectorLimits
  readonly #servers = new Map<ServerId, Followed>()
  readonly #byConnection = new Map<number, Followed>()

  constructor(limits: DetectorLimits = detectorLimits) {
    this.#limits = limits
  }

  /** Records a server's new connection. The caller must have checked `hasRoomFor`. */
  opened(serverId: ServerId, connection: number): void {
    let one = this.#servers.get(serverId)
    if (one === undefined) {
      assert(this.hasRoomFor(serverId), 'a server is followed within the bound')
      one = {
        serverId,
        connection,
        epochs: new Map(),
        sockets: 0,
        silentTicks: 0,
        pauseTicks: 0,
        isLeaving: false,
        isCutOff: false,
        down: undefined,
        isSettled: false,
        downs: [],
      }
      this.#servers.set(serverId, one)
    }

    // Only the newest connection counts. An older one is half-open or belongs to a process that is gone.
    if (one.connection !== undefined) this.#byConnection.delete(one.connection)
    one.connection = connection
    one.epochs = new Map()
    one.isLeaving = false
    // A process that has just started is slow, because it is still compiling its code.
    one.pauseTicks = this.#limits.silentTicksMax
    this.#byConnection.set(connection, one)
    this.#revive(one)
  }

  /** Whether this server is already tracked or there is capacity for it. */
  hasRoomFor(serverId: ServerId): boolean {
    return this.#servers.has(serverId) || this.#servers.size < this.#limits.serversMax
  }

  received(connection: number, heartbeat: Heartbeat): void {
    const one = this.#byConnection.get(connection)
    if (one === undefined) return

    one.sockets = heartbeat.sockets
    one.isCutOff = heartbeat.isCutOff === true
    for (const { groupId, epoch } of heartbeat.epochs) one.epochs.set(groupId, epoch)

    // A briefly starved server may be starved again, but a long hang does not raise its timeout.
    const { patienceMax, silentTicksMax } = this.#limits
    if (one.silentTicks <= patienceMax * silentTicksMax)
      one.pauseTicks = Math.max(one.pauseTicks, one.silentTicks)

    // This resets `silentTicks`, so it comes after the gap is recorded.
    this.#revive(one)
  }

  leaving(connection: number): void {
    const one = this.#byConnection.get(connection)
    if (one !== undefined) one.isLeaving = true
  }

  closed(connection: number, nowMs: number): void {
    const one = this.#byConnection.get(connection)
    if (one === undefined) return

    this.#byConnection.delete(connection)
    one.connection = undefined

    // If the server was already found silent and handled, its closing socket is not a second failure.
    if (!one.isLeaving && !one.isSettled) this.#fell(one, 'closed', nowMs)
  }

  /**
   * Call this every `tickMs`, with the time since the previous call. A late tick does not count as silence,
   * because whatever starved this process may have starved the servers too. A very late tick resets all
   * silence counters.
   */
  tick(nowMs: number, sinceMs: number = tickMs): void {
    for (const one of this.#servers.values()) {
      if (one.connection === undefined || one.isLeaving) continue

      if (sinceMs > asleepMs) one.silentTicks = 0
      else if (sinceMs <= lateMs) one.silentTicks += 1
      one.pauseTicks *= remembered

      if (one.silentTicks >= this.#silentTicksOf(one) && one.down === undefined)
        this.#fell(one, 'silent', nowMs)
    }
  }

  #silentTicksOf({ pauseTicks }: Followed): number {
    const { patienceMax, silentTicksMax } = this.#limits
    return Math.min(patienceMax * silentTicksMax, Math.max(silentTicksMax, 2 * pauseTicks))
  }

  /** The servers to treat as dead now. */
  suspects(nowMs: number): Suspect[] {
    const found: Suspect[] = []
    for (const { serverId, down, epochs, isSettled } of this.#servers.values())
      if (down !== undefined && !isSettled && nowMs >= down.untilMs)
        found.push({ serverId, reason: down.reason, epochs })
    return found
  }

  /** Whether another server is up. */
  hasOther(serverId: ServerId): boolean {
    for (const other of this.#servers.values())
      if (other.serverId !== serverId && !other.isLeaving && this.isUp(other.serverId)) return true
    return false
  }

  /** Whether this server is connected and its heartbeats arrive. */
  isUp(serverId: ServerId): boolean {
    const one = this.#servers.get(serverId)
    return one !== undefined && one.connection !== undefined && one.down === undefined
  }

  /** Whether this server's last heartbeat said that it cannot reach the state nodes. */
  isCutOff(serverId: ServerId): boolean {
    return this.#servers.get(serverId)?.isCutOff === true
  }

  /**
   * Marks a server's failure as handled. It is not a suspect until it fails again, but its flaps still count.
   */
  settled(serverId: ServerId, nowMs: number): void {
    const one = this.#servers.get(serverId)
    if (one === undefined) return
    if (one.down !== undefined) one.isSettled = true

    this.#prune(one, nowMs)
    if (one.connection === undefined && one.downs.length === 0) this.#servers.delete(serverId)
  }

  /** In order of id. */
  watched(nowMs: number): Watched[] {
    return [...this.#servers.values()]
      .map((one) => {
        this.#prune(one, nowMs)
        const state = one.down?.reason ?? (one.isLeaving || one.connection === undefined ? 'left' : 'up')
        return { serverId: one.serverId, state, sockets: one.sockets, flaps: one.downs.length } as const
      })
      .sort((x, y) => (x.serverId < y.serverId ? -1 : 1))
  }

  #fell(one: Followed, reason: Suspect['reason'], nowMs: number): void {
    this.#prune(one, nowMs)
    one.downs.push(nowMs)

    const { flapsFree, flapGraceMs, flapGraceMsMax } = this.#limits
    const further = one.downs.length - flapsFree
    const graceMs = further <= 0 ? 0 : Math.min(flapGraceMsMax, flapGraceMs * 2 ** (further - 1))

    one.down = { reason, untilMs: nowMs + graceMs }
    one.isSettled = false
  }

  #revive(one: Followed): void {
    one.silentTicks = 0
    one.down = undefined
    one.isSettled = false
  }

  #prune(one: Followed, nowMs: number): void {
    one.downs = one.downs.filter((atMs) => nowMs - atMs < this.#limits.flapWindowMs)
  }
}
