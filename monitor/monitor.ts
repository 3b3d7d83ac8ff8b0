/**
 * The monitor, which reassigns the auctions of dead servers to live ones.
 *
 * It holds each group's lease or waits for it as a standby, and proposes reassignments only while it holds
 * the lease. It has no authority and no durable state. The state machine decides, by timestamps, what a
 * server owns, whether the lease is still valid and what happens to an auction. After a restart, the monitor
 * recovers everything from the state and the next heartbeats.
 *
 * Source: docs/internals/design.md, "Owners, the monitor, and fencing"; rules WATCH7–WATCH10.
 */

import type { CancelTimer, Clock } from '../lib/runtime/clock.ts'
import type { Logger } from '../lib/runtime/logger.ts'
import { scaleTimeout } from '../lib/wire/timing.ts'
import type { GroupId, ServerId } from '../protocol/ids.ts'
import type { ClusterView } from '../protocol/operating/cluster-view.ts'
import {
  type Cluster,
  ClusterError,
  findMonitorName,
  heirsMax,
  type OwnersView,
  type RecordedFailover,
  reads,
} from '../state-cluster/index.ts'
import { type Detector, tickMs, type Watched } from './detector.ts'

export interface MonitorContext {
  readonly cluster: Pick<Cluster, 'groups' | 'propose' | 'read' | 'status'>
  readonly clock: Clock
  readonly logger: Logger
  readonly detector: Detector
  /** Identifies this run of the process. */
  readonly monitorId: string
  readonly leaseMs: number
  /** Stretches the timeouts of owner heartbeats. Default 1. */
  readonly timeoutScale?: number
  /** A server's auctions were handed over. */
  readonly reassigned?: ((what: Reassignment) => void) | undefined
  /** This monitor replaced another one, or moved a dead server's auctions. */
  readonly failedOver?: ((failover: RecordedFailover) => void) | undefined
  /** Reports an unforeseen error to the process. */
  readonly fault: (error: unknown, where: string) => void
}

/** How often the owners are read, to find work that belongs to no live server. */
const sweepMs = 500
/** A server that is not connected here counts as dead when its last owner heartbeat is older than this. */
const pulseLostMs = 2_500
/** A monitor that has just become active gives servers this long to connect. */
const settleMs = 2_500
/**
 * A server that says that it is cut off keeps its work until another has been doing better for this long. After an outage
 * of the state nodes, servers reconnect up to a second apart.
 */
const cutOffAloneMs = 1_500
const recentMax = 100

export interface Reassignment {
  readonly atMs: number
  readonly groupId: GroupId
  readonly serverId: ServerId
  readonly reason: 'closed' | 'silent' | 'no_pulse' | 'left_behind'
  readonly auctions: number
  readonly outboxEntries: number
  /** From the decision to the last committed command. */
  readonly tookMs: number
}

interface Group {
  readonly groupId: GroupId
  token: number | undefined
  /** The other monitor that held the lease when this one last asked. */
  predecessor: string | undefined
  /** The monotonic time until which this process can assume that it holds the lease. */
  untilMs: number
  actingSinceMs: number
  /** Servers that are being handed over. */
  readonly busy: Set<ServerId>
  owners: OwnersView | undefined
  /** For each server without owner heartbeats, the monotonic time since which another server has had them. */
  quietAloneSinceMs: ReadonlyMap<ServerId, number>
}

export interface MonitorStatus {
  readonly monitorId: string
  /** Holds the lease of every group. */
  readonly isActing: boolean
  readonly watched: readonly Watched[]
  readonly groups: readonly {
    readonly groupId: GroupId
    readonly isActing: boolean
    readonly owners?: OwnersView
  }[]
  readonly cluster: ReturnType<Cluster['status']>
  /** Newest first. */
  readonly recent: readonly Reassignment[]
  /** The whole cluster, as the state nodes report it. The health port adds it. */
  readonly view?: ClusterView
}

export class Monitor {
  readonly #context: MonitorContext
  readonly #groups: readonly Group[]
  readonly #recent: Reassignment[] = []
  readonly #timers = new Set<CancelTimer>()
  readonly #inFlight = new Set<Promise<void>>()
  #lastTickMs: number
  #isStopped = false

  constructor(context: MonitorContext) {
    this.#context = context
    this.#lastTickMs = context.clock.monotonicMs()
    this.#groups = context.cluster.groups.map((groupId) => ({
      groupId,
      token: undefined,
      predecessor: undefined,
      untilMs: 0,
      actingSinceMs: 0,
      busy: new Set(),
      owners: undefined,
      quietAloneSinceMs: new Map(),
    }))
  }

  start(): void {
    this.#lastTickMs = this.#context.clock.monotonicMs()
    this.#tickLater()
    for (const group of this.#groups) {
      this.#repeat(this.#context.leaseMs / 3, () => this.#lease(group))
      this.#repeat(sweepMs, () => this.#sweep(group))
    }
  }

  /** Resolves when no work is in flight. The lease is left to expire. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const cancel of this.#timers) cancel()
    await Promise.all(this.#inFlight)
  }

  /** Reassigns the work of all current suspects. Called at every tick and when a connection closes. */
  look(): void {
    const nowMs = this.#context.clock.monotonicMs()
    for (const { serverId, epochs, reason } of this.#context.detector.suspects(nowMs)) {
      // The only server keeps its auctions, because fencing it would only lengthen the outage.
      if (!this.#context.detector.hasOther(serverId)) continue
      for (const group of this.#groups) {
        const known = epochs.get(group.groupId) ?? this.#epochOf(group, serverId)
        if (known !== undefined) this.#handOver(group, serverId, known, reason)
      }
    }
  }

  status(): MonitorStatus {
    const { cluster, clock, detector, monitorId } = this.#context
    const groups = this.#groups.map((group) => ({
      groupId: group.groupId,
      isActing: this.#isActing(group),
      ...(group.owners === undefined ? {} : { owners: group.owners }),
    }))
    return {
      monitorId,
      isActing: groups.every(({ isActing }) => isActing),
      watched: detector.watched(clock.monotonicMs()),
      groups,
      cluster: cluster.status(),
      recent: this.#recent,
    }
  }

  #epochOf(group: Group, serverId: ServerId): number | undefined {
    return group.owners?.servers.find((server) => server.serverId === serverId)?.epoch
  }

  #isActing({ token, untilMs }: Group): boolean {
    return token !== undefined && this.#context.clock.monotonicMs() < untilMs
  }

  #tickLater(): void {
    this.#timer(tickMs, () => {
      const nowMs = this.#context.clock.monotonicMs()
      this.#context.detector.tick(nowMs, nowMs - this.#lastTickMs)
      this.#lastTickMs = nowMs
      this.look()
      this.#tickLater()
    })
  }

  /** Runs `work` now, and again `pauseMs` after each run has finished. */
  #repeat(pauseMs: number, work: () => Promise<void>): void {
    this.#run(work).then(() => {
      this.#timer(pauseMs, () => this.#repeat(pauseMs, work))
    }, undefined)
  }

  #timer(delayMs: number, fire: () => void): void {
    if (this.#isStopped) return
    const cancel = this.#context.clock.setTimer(delayMs, () => {
      this.#timers.delete(cancel)
      fire()
    })
    this.#timers.add(cancel)
  }

  async #run(work: () => Promise<void>): Promise<void> {
    const done = work().catch((error: unknown) => {
      // A ClusterError means that the cluster did not respond. The work is retried in the next round.
      if (!(error instanceof ClusterError)) this.#context.fault(error, 'monitor')
    })
    this.#inFlight.add(done)
    await done
    this.#inFlight.delete(done)
  }

  /** Acquires or renews the group's lease, or learns which monitor holds it. */
  async #lease(group: Group): Promise<void> {
    const { cluster, clock, logger, monitorId, leaseMs } = this.#context
    const askedMs = clock.monotonicMs()
    const reply = await cluster.propose(group.groupId, {
      type: 'acquire_monitor_lease',
      monitorId,
      ttlMs: leaseMs,
    })
    if (!reply.ok || reply.type !== 'lease') return

    if (reply.monitorId !== monitorId) {
      if (group.token !== undefined) logger.warn('monitor_replaced', { groupId: group.groupId })
      group.token = undefined
      group.predecessor = reply.monitorId
      return
    }

    if (group.token !== reply.token) {
      group.actingSinceMs = clock.monotonicMs()
      logger.info('monitor_acting', { groupId: group.groupId, lease: reply.token })
    }
    if (group.predecessor !== undefined)
      this.#context.failedOver?.({
        at: clock.nowMs(),
        kind: 'monitor',
        group: group.groupId,
        serial: reply.token,
        from: findMonitorName(group.predecessor),
        to: [findMonitorName(monitorId)],
      })

    group.predecessor = undefined
    group.token = reply.token
    // The lease may have begun long before the reply arrived, so it counts from the request.
    group.untilMs = askedMs + leaseMs
    this.look()
  }

  /** Finds and reassigns work that is held by servers that cannot do it, whatever the cause. */
  async #sweep(group: Group): Promise<void> {
    const { cluster, clock, detector } = this.#context
    const owners = await cluster.read(reads.owners, { groupId: group.groupId })
    group.owners = owners

    const nowMs = clock.monotonicMs()
    const hasSettled =
      this.#isActing(group) && nowMs - group.actingSinceMs >= scaleTimeout(this.#context, settleMs)

    const quietAloneSinceMs = new Map<ServerId, number>()
    const hasLive = owners.servers.some(({ standing }) => standing === 'live')
    for (const { serverId, standing, epoch, auctions, outboxEntries, lastConductedMs } of owners.servers) {
      if (standing === 'dead' || standing === 'left') detector.settled(serverId, nowMs)

      const hasWork = auctions + outboxEntries > 0
      const isQuiet = owners.atMs - lastConductedMs > scaleTimeout(this.#context, pulseLostMs)
      if (standing === 'live') {
        // If no server has owner heartbeats, the cause is probably the state nodes, and moving work is no help.
        if (!hasSettled || !isQuiet || !this.#hasOtherWorkingServer(owners, serverId)) continue

        const sinceMs = group.quietAloneSinceMs.get(serverId) ?? nowMs
        quietAloneSinceMs.set(serverId, sinceMs)
        const isCutOffAlone =
          detector.isCutOff(serverId) && nowMs - sinceMs >= scaleTimeout(this.#context, cutOffAloneMs)
        if (isCutOffAlone || !detector.isUp(serverId)) this.#handOver(group, serverId, epoch, 'no_pulse')
      } else {
        const isGone = standing === 'dead' || (standing === 'left' && isQuiet)
        if (isGone && hasWork && hasLive) this.#handOver(group, serverId, epoch, 'left_behind')
      }
    }
    group.quietAloneSinceMs = quietAloneSinceMs
  }

  /** Whether another live server has a recent owner heartbeat. */
  #hasOtherWorkingServer({ atMs, servers }: OwnersView, serverId: ServerId): boolean {
    return servers.some(
      (other) =>
        other.serverId !== serverId &&
        other.standing === 'live' &&
        atMs - other.lastConductedMs <= scaleTimeout(this.#context, pulseLostMs),
    )
  }

  /** Starts to reassign a server's work, if this monitor holds the lease and is not doing that already. */
  #handOver(group: Group, serverId: ServerId, epoch: number, reason: Reassignment['reason']): void {
    if (this.#isStopped || group.busy.has(serverId) || !this.#isActing(group)) return

    group.busy.add(serverId)
    void this.#run(() => this.#reassign(group, serverId, epoch, reason)).then(() => {
      group.busy.delete(serverId)
    })
  }

  async #reassign(
    group: Group,
    serverId: ServerId,
    epoch: number,
    reason: Reassignment['reason'],
  ): Promise<void> {
    const { cluster, clock, logger, monitorId } = this.#context
    const { groupId, token } = group
    const sinceMs = clock.monotonicMs()

    // One command moves a limited amount of work, so repeat it until none is left.
    let auctions = 0
    let outboxEntries = 0
    for (let more = true; more && token !== undefined && !this.#isStopped;) {
      const reply = await cluster.propose(groupId, { type: 'reassign', monitorId, token, serverId, epoch })
      if (!reply.ok || reply.type !== 'reassigned') {
        // Another monitor has taken over, or the server has come back. The next sweep finds out which.
        logger.warn('reassign_refused', { groupId, serverId, epoch, lease: token })
        this.#settle(serverId)
        return
      }
      auctions += reply.auctions
      outboxEntries += reply.outboxEntries
      more = reply.more
    }

    const tookMs = Math.round(clock.monotonicMs() - sinceMs)
    logger.warn('server_reassigned', { groupId, serverId, epoch, reason, auctions, outboxEntries, tookMs })
    const reassignment = { atMs: clock.nowMs(), groupId, serverId, reason, auctions, outboxEntries, tookMs }
    this.#recent.unshift(reassignment)
    this.#context.reassigned?.(reassignment)
    this.#announce(group, epoch, reassignment)
    this.#recent.length = Math.min(this.#recent.length, recentMax)

    this.#settle(serverId)
  }

  /** Reports a failover, unless the server had left by a planned stop. */
  #announce({ owners }: Group, epoch: number, { atMs, auctions, groupId, serverId }: Reassignment): void {
    const servers = owners?.servers ?? []
    if (servers.some((one) => one.serverId === serverId && one.standing === 'left')) return

    const heirs = servers.filter((one) => one.standing === 'live' && one.serverId !== serverId)
    this.#context.failedOver?.({
      at: atMs,
      kind: 'server',
      group: groupId,
      serial: epoch,
      from: serverId,
      to: heirs.slice(0, heirsMax).map((one) => one.serverId),
      auctions,
    })
  }

  #settle(serverId: ServerId): void {
    this.#context.detector.settled(serverId, this.#context.clock.monotonicMs())
  }
}
