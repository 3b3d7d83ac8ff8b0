/**
 * A simulated server process, with the production cluster link, conductor and publisher.
 *
 * All client requests go through it. It reads the feed as the fan-out does, compares every event with the
 * ledger, and checks that missing events are covered by a reported gap.
 */

import type { Random } from '../../lib/runtime/random.ts'
import { startHeartbeats } from '../../monitor/index.ts'
import type { NotificationMessage } from '../../protocol/auctions/notifications.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import type { Place } from '../../protocol/socket/streams.ts'
import { LotCache } from '../../server/engine/board/lot-cache.ts'
import { CutOffWatch } from '../../server/engine/cut-off.ts'
import { publicEventFrame } from '../../server/engine/frames/frames.ts'
import { GroupDuties } from '../../server/engine/jobs/group-duties.ts'
import type { RoomWatch } from '../../server/engine/jobs/room-watch.ts'
import { unlimitedMemory } from '../../server/engine/limits/socket-memory.ts'
import { ServiceWatch } from '../../server/engine/service-watch.ts'
import { readPage, type Stream, type StreamPage } from '../../server/engine/streams/stream-pages.ts'
import {
  ClusterError,
  type ClusterErrorCode,
  type FeedBatch,
  type FeedGap,
} from '../../state-cluster/cluster.ts'
import { findLotOfKey, keys } from '../../state-cluster/engine.ts'
import type { RemoteCluster } from '../../state-cluster/link/client/remote.ts'
import {
  type AuctionView,
  type Command,
  isPublic,
  type PublicEvent,
  type Reply,
  reads,
} from '../../state-cluster/machine/index.ts'
import { isSame } from './checks.ts'
import type { HostClock } from './clock.ts'
import { identify, SimGateway, type SimPerson } from './gateway.ts'
import { LinkedProcess } from './linked-process.ts'
import type { Process } from './process.ts'
import type { RunContext } from './run-context.ts'
import { noCount, noMeasure, silent } from './silent.ts'

/**
 * A proposal, a read and the barrier before a read each time out after 5 s. This adds slack for running late.
 */
const settlesWithinMs = 12_000

/** How far the feed has come in one auction. */
interface FeedPosition {
  seq: number
  epoch: number
  /** The feed reported a gap, and the events were not read again yet. */
  hasGap: boolean
}

interface ServerParts {
  readonly id: string
  readonly host: string
  readonly clock: HostClock
  readonly random: Random
  readonly published: Set<string>
}

export class SimServer extends LinkedProcess {
  protected readonly role = 'server'
  readonly id: ServerId
  cluster: RemoteCluster | undefined
  /** Messages that the queue accepted: kind, auction, recipient. */
  readonly published: Set<string>
  positions = new Map<string, FeedPosition>()
  readonly gateway: SimGateway = new SimGateway(this)
  service: ServiceWatch | undefined
  /** Bidders who count as connected without a socket. stand-ins.ts connects them, and watches their rooms. */
  standIns: SimPerson[] = []
  readonly roomWatches = new Map<GroupId, RoomWatch>()
  /** False for a server that behaves like release 0.8.0, from its next start. */
  reportsService = true
  /** Every lot that was read stays cached, as if it were on a board. */
  #lots = new LotCache()
  /** Shuts down the server's components in order. */
  #ending: (() => Promise<void>) | undefined

  constructor(context: RunContext, { id, host, clock, random, published }: ServerParts) {
    super(context, host, clock, random)
    this.id = id as ServerId
    this.published = published
  }

  override crash(): void {
    super.crash()
    this.gateway.reset()
    this.standIns = []
    this.roomWatches.clear()
    this.cluster = undefined
    this.#ending = undefined
    this.positions = new Map()
    this.#lots = new LotCache()
  }

  /**
   * A planned stop: announces it, releases its auctions, exits, then calls `stopped`, unless the process dies
   * first.
   */
  stop(stopped: () => void): void {
    const { process, cluster } = this
    const ending = this.#ending
    if (process === undefined || cluster === undefined || ending === undefined) return
    process.enter(() => {
      ending()
        .then(() => {
          if (process !== this.process) return
          this.crash()
          stopped()
        })
        .catch((error) => this.context.fail(error))
    })
  }

  /** Handles a client's command. `answer` is called in this process, unless the process dies first. */
  receive(groupId: GroupId, command: Command, answer: (outcome: Reply | ClusterErrorCode) => void): void {
    const { process } = this
    process?.enter(() => {
      const { cluster } = this
      if (cluster === undefined) return answer('unavailable')
      this.#mustSettle(process, cluster.propose(groupId, command), command).then(
        (reply) => process.isAlive && answer(reply),
        (error) => {
          if (error instanceof ClusterError) answer(error.code)
          else this.context.fail(error)
        },
      )
    })
  }

  /** Reads an auction linearizably, from its cached view if a snapshot would. `answer` gets `undefined` if it does not exist. */
  read(auctionId: AuctionId, answer: (view: AuctionView | undefined) => void, failed?: () => void): void {
    const read = async (cluster: RemoteCluster): Promise<AuctionView | undefined> => {
      const lots = this.#lots
      await cluster.readBarrier(cluster.groupOf(auctionId))
      const view = lots.findView(auctionId)
      if (view !== undefined) {
        this.context.counts.add('reads.cached')
        return view
      }

      const lot = lots.all.get(auctionId) ?? lots.retain(auctionId, unlimitedMemory)
      lot.markOutdated()
      await lot.update(cluster)
      return lot.view
    }
    this.#read(auctionId, read, answer, failed)
  }

  /**
   * Reads a page of a stream from one group. `answer` gets `undefined` if the group does not know the cursor.
   */
  readStream(
    stream: Stream,
    after: Place,
    limit: number,
    answer: (page: StreamPage | undefined) => void,
  ): void {
    this.#read(stream, (cluster) => readPage(cluster, stream, [after], limit), answer)
  }

  #read<Answer>(
    what: unknown,
    read: (cluster: RemoteCluster) => Promise<Answer>,
    answer: (found: Answer) => void,
    failed?: () => void,
  ): void {
    const { process, cluster } = this
    if (process === undefined || cluster === undefined) return
    process.enter(() => {
      this.#mustSettle(process, read(cluster), what).then(
        (found) => process.isAlive && answer(found),
        (error) => {
          if (!(error instanceof ClusterError)) this.context.fail(error)
          else if (process.isAlive) failed?.()
        },
      )
    })
  }

  /** Reports a violation if a cluster link promise does not settle in time while the process lives. */
  #mustSettle<T>(process: Process, promise: Promise<T>, what: unknown): Promise<T> {
    const cancel = process.after(settlesWithinMs, () => {
      this.context.checks.violate(
        'every promise settles',
        `${process.name} still waits for ${JSON.stringify(what)}`,
      )
    })
    return promise.finally(cancel)
  }

  protected begin(process: Process, cluster: RemoteCluster): void {
    const { context } = this
    this.cluster = cluster
    this.service = this.reportsService ? new ServiceWatch(process.timing.clock) : undefined
    const duties = cluster.groups.map((groupId) => this.#conduct(process, cluster, groupId))
    const changed = (isCutOff: boolean): void => this.gateway.setCutOff(isCutOff)
    const cutOff = new CutOffWatch({ cluster, clock: process.timing.clock, changed })
    cutOff.start()
    const heartbeats = startHeartbeats({
      monitors: context.monitorAddresses(),
      serverId: this.id,
      instance: process.name,
      dial: context.wires.dial(this.host),
      timing: process.timing,
      load: () => ({
        sockets: this.gateway.sockets.size,
        isCutOff: cutOff.isCutOff,
        epochs: duties.flatMap(({ group: { groupId, epoch } }) =>
          epoch === undefined ? [] : [{ groupId, epoch }],
        ),
      }),
    })
    this.#ending = async () => {
      heartbeats.leave()
      cutOff.stop()
      const drained = this.gateway.drain(process)
      await Promise.all(duties.map(({ group }) => group.release()))
      await drained
      for (const { unsubscribe } of duties) unsubscribe()
      this.cluster = undefined
      await cluster.close()
      heartbeats.close()
    }
  }

  /** Starts the server's background jobs for one group. */
  #conduct(process: Process, cluster: RemoteCluster, groupId: GroupId) {
    const { context } = this
    const { clock, random } = process.timing
    const group = new GroupDuties({
      cluster,
      clock,
      random,
      logger: silent,
      metrics: {
        conducted: noCount,
        conductLateSeconds: noMeasure,
        notifications: noCount,
        notificationFailures: noCount,
        notificationsDropped: noCount,
      },
      sink: { publish: (messages) => this.#publish(process, messages as NotificationMessage[]) },
      serverId: this.id,
      groupId,
      // One server acts as if it had no queue, so bidders without a webhook get no replaceable notifications
      // from it. Only the first group knows the buyers.
      webhooksOnly: this.id.endsWith('1') && groupId === cluster.groups[0],
      windowMax: 64,
      // The workload's requests count as clients, except on one server, whose loss then gives the shorter extension.
      hasClients: () => this.gateway.sockets.size > 0 || !this.id.endsWith('3'),
      service: this.service,
      // The simulator's sockets do not fall silent while they are open.
      listSockets: () =>
        [...this.gateway.sockets, ...this.standIns].map((person) => ({
          identity: identify(person),
          isOpen: true,
          heardMs: clock.monotonicMs(),
          isPinged: false,
          ping: () => undefined,
        })),
      hasStalledSince: (sinceMs) => this.roomWatches.get(groupId)?.hasStalledSince(sinceMs) === true,
      fault: (error) => context.fail(error),
    })
    const unsubscribe = cluster.subscribe(
      groupId,
      (batch) => {
        this.#fed(process, cluster, batch)
        this.#markHeld(cluster, batch.keys ?? [keys.everything])
        this.gateway.deliver(batch.events)
        group.observe(batch)
      },
      (gap) => {
        this.#missed(process, cluster, gap)
        this.#markHeld(cluster, [keys.everything])
        this.gateway.closeAll(1012)
        group.missed()
      },
    )
    group.start()
    return { group, unsubscribe }
  }

  /** Simulates a slow queue that sometimes fails. */
  #publish(process: Process, messages: readonly NotificationMessage[]): Promise<void> {
    const { random } = this
    return new Promise((resolve, reject) => {
      process.after(1 + random.below(20), () => {
        if (random.chance(0.02)) return reject(new Error('the queue does not answer'))
        for (const { event } of messages) {
          const { kind, auction, recipient } = event.data
          this.published.add(`${kind} ${auction?.id ?? ''} ${recipient}`)
        }
        resolve()
      })
    })
  }

  // ── The feed ─────────────────────────────────────────────────────────────────────────────────────────

  #fed(process: Process, cluster: RemoteCluster, batch: FeedBatch): void {
    for (const event of batch.events) {
      if (!isPublic(event)) continue
      const position = this.positions.get(event.auctionId)
      if (position !== undefined && event.seq > position.seq + 1) {
        if (!position.hasGap) {
          this.context.checks.violate(
            'the feed reports every gap',
            `${process.name} received ${JSON.stringify(event)} after seq ${position.seq}`,
          )
        }
        this.#readAgain(process, cluster, event.auctionId, position)
        continue
      }
      this.#take(process, event)
    }
  }

  /** Reads the running lots again, as the sweep of the boards does. */
  #markHeld(cluster: RemoteCluster, touched: readonly string[]): void {
    const ids = touched.includes(keys.everything) ? this.#lots.all.keys() : touched.map(findLotOfKey)
    for (const id of ids) {
      const lot = this.#lots.all.get(id as AuctionId)
      lot?.markOutdated()
      if (!lot?.isRunning) continue
      lot.update(cluster).catch((error) => error instanceof ClusterError || this.context.fail(error))
    }
  }

  #take(process: Process, event: PublicEvent): void {
    const { ledger } = this.context.groupOf(event.auctionId)
    const known = ledger.events.get(event.auctionId)?.[event.seq - 1]
    this.context.checks.hold(
      known !== undefined && isSame(publicEventFrame(known), publicEventFrame(event)),
      'one order',
      () => `${process.name} received ${JSON.stringify(event)}, committed is ${JSON.stringify(known)}`,
    )
    const position = this.positions.get(event.auctionId)
    if (position === undefined)
      this.positions.set(event.auctionId, { seq: event.seq, epoch: event.epoch, hasGap: false })
    else if (event.seq > position.seq) {
      position.seq = event.seq
      position.epoch = event.epoch
    }
  }

  #missed(process: Process, cluster: RemoteCluster, { groupId }: FeedGap): void {
    this.context.counts.add('feed.gaps')
    for (const [auctionId, position] of this.positions) {
      if (this.context.groupOf(auctionId).groupId !== groupId) continue
      position.hasGap = true
      this.#readAgain(process, cluster, auctionId as AuctionId, position)
    }
  }

  #readAgain(process: Process, cluster: RemoteCluster, auctionId: AuctionId, position: FeedPosition): void {
    const { seq, epoch } = position
    cluster.read(reads.eventsSince, { auctionId, since: { seq, epoch }, limit: 10_000 }).then(
      (events) => {
        if (!process.isAlive) return
        position.hasGap = false
        for (const event of events ?? []) if (event.seq > position.seq) this.#take(process, event)
      },
      (error) => {
        if (!(error instanceof ClusterError)) this.context.fail(error)
        else process.after(100, () => this.#readAgain(process, cluster, auctionId, position))
      },
    )
  }
}
