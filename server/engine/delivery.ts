/** Assembles the parts that take the feed's events to sockets: watches, boards, streams and order books. */
import { sleep } from '../../lib/runtime/clock.ts'
import type { Scheduler } from '../../lib/runtime/scheduler.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { FrameId } from '../../protocol/socket/client-frames.ts'
import type { FeedBatch } from '../../state-cluster/engine.ts'
import { Boards } from './board/boards.ts'
import type { CutOffWatch } from './cut-off.ts'
import type { Faults } from './faults.ts'
import { clusterFault } from './http/answers.ts'
import type { HouseTime } from './jobs/house-time.ts'
import { countLocally, WatcherCounts } from './jobs/watcher-counts.ts'
import { clientOf, type Holder } from './limits/budget.ts'
import type { ReadQueue } from './limits/read-queue.ts'
import { reportMiss } from './live/read-audit.ts'
import type { ServerMetrics } from './metrics.ts'
import type { EngineOptions } from './server-options.ts'
import { BookFanOut } from './ws/books.ts'
import { FanOut, type FanOutContext } from './ws/fan-out.ts'
import { refuse } from './ws/refuse.ts'
import { sectionSockets } from './ws/sections.ts'
import type { SocketSession } from './ws/socket-session.ts'
import { StreamReaders } from './ws/stream-readers.ts'
import { TaskScheduler } from './ws/task-scheduler.ts'

interface ServerParts extends Pick<FanOutContext, 'publish'> {
  readonly houseTime: HouseTime
  readonly readQueue: ReadQueue
  readonly scheduler: Scheduler
  readonly cutOff: CutOffWatch
  readonly metrics: ServerMetrics
  readonly faults: Faults
}

export class Delivery {
  readonly fanOut: FanOut
  readonly boards: Boards
  readonly watchers: WatcherCounts
  readonly streams: StreamReaders
  readonly books: BookFanOut
  readonly sweeps: TaskScheduler
  readonly #options: EngineOptions
  readonly #parts: ServerParts

  constructor(options: EngineOptions, parts: ServerParts) {
    const { clock } = options
    this.#options = options
    this.#parts = parts

    const sweeps = this.#newSweeps()
    this.sweeps = sweeps
    const clusterFor = (holder: Holder) => ({ read: this.#parts.readQueue.readOf(clientOf(holder)) })
    this.fanOut = this.#newFanOut(clusterFor)
    this.boards = this.#newBoards(clusterFor)
    this.watchers = this.#newWatchers()
    this.streams = new StreamReaders({
      clusterFor,
      sweeps,
      pause: () => new Promise((resolve) => setImmediate(resolve)),
      sleep: (ms) => sleep(clock, ms),
      readFailed: this.#readFailed,
    })
    this.books = this.#newBooks(sweeps)
  }

  deliver(batch: FeedBatch): void {
    this.fanOut.deliver(batch)
    this.boards.deliver(batch)
    this.streams.deliver(batch)
    this.books.deliver(batch)
  }

  /** Call when events of these groups may have been missed. */
  reset(groups: readonly GroupId[]): void {
    this.boards.markAllOutdated()
    this.streams.forgetEnds()
    this.fanOut.recentBids.clear()
    for (const groupId of groups) this.books.missed(groupId)
  }

  #newFanOut(clusterFor: FanOutContext['clusterFor']): FanOut {
    const { config } = this.#options
    return new FanOut({
      cluster: this.#parts.readQueue.clusterOf(),
      clusterFor,
      clock: this.#parts.houseTime,
      subscriptionsMax: config.subscriptionsMax,
      publish: this.#parts.publish,
      sectionSockets,
      afterTurn: this.#parts.faults.deliverLater,
      // The transport flushes published messages at the end of each event-loop iteration, so after two more
      // iterations all earlier ones are sent.
      afterSweep: (work) => setImmediate(this.#parts.faults.deliverLater, work),
      readFailed: this.#readFailed,
      resynced: () => this.#parts.metrics.resyncs.add(1),
      findHeldView: (auctionId) => this.boards.lots.findView(auctionId),
      countWatchers: (auctionId) => this.watchers.of(auctionId),
      standingChanged: (subject, auctionId) => this.boards.doubt(subject, auctionId),
    })
  }

  #newBoards(clusterFor: FanOutContext['clusterFor']): Boards {
    const { logger } = this.#options
    return new Boards({
      cluster: this.#parts.readQueue.clusterOf('/boards'),
      clusterFor,
      clock: this.#parts.houseTime,
      // Ticks are the heartbeat, so they do not queue behind other sweeps.
      sweeps: this.#newSweeps(),
      isCutOff: () => this.#parts.cutOff.isCutOff,
      isBusy: () => !this.#parts.scheduler.mayRunNow(),
      missed: (name) => reportMiss(this.#parts.metrics, logger, name),
      fault: this.#parts.faults.report,
      findSessions: (subject) => this.fanOut.findSessions(subject),
      readFailed: this.#readFailed,
    })
  }

  #newWatchers(): WatcherCounts {
    const { clock, cluster } = this.#options
    return new WatcherCounts({
      ...countLocally(this.fanOut.topics, this.boards.lots.all),
      presence: cluster.presence,
      clock,
      fault: this.#parts.faults.report,
    })
  }

  #newSweeps(): TaskScheduler {
    const queue = this.#parts.scheduler.openQueue()
    return new TaskScheduler((task) => queue.add('sweeps', () => this.#parts.faults.deliver(task)))
  }

  #newBooks(sweeps: TaskScheduler): BookFanOut {
    const { clock } = this.#options
    return new BookFanOut({
      cluster: this.#parts.readQueue.clusterOf(),
      sweeps,
      afterTurn: this.#parts.faults.deliverLater,
      sleep: (ms) => sleep(clock, ms),
      nowMs: () => this.#parts.houseTime.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      readFailed: this.#readFailed,
    })
  }

  /**
   * Handles a subscription's failed read. The frame gets an error, or the session is closed if the frame was
   * already answered.
   */
  readonly #readFailed = (session: SocketSession, replyTo: FrameId | undefined, error: unknown): void => {
    const code = clusterFault(error)
    if (code === undefined) this.#parts.faults.report(error, 'subscribe')
    if (replyTo === undefined) session.close(1011)
    else {
      session.mustAskAgain = true
      const message = 'it could not be read; subscribe again'
      refuse(session, replyTo, { code: code ?? 'internal', message })
    }
  }
}
