/**
 * One time budget for all of a process's work other than bids and heartbeats.
 *
 *   bids, heartbeats ──────────────────────────────────────────────► immediately
 *   other work ─► a queue for its kind ─► a line for its client ─► one slice in each event-loop iteration
 *
 * Kinds share the slice equally, and so do the clients within a kind. The slice grows while no bid waits. The
 * process idles between slices only while a bid is late, to leave the CPU to the replicas.
 *
 * Invariant: a client's tasks of one kind run in order, and every task runs in the end. Callers limit how many wait.
 * Source: docs/internals/load.md; docs/internals/spec.md LOAD5, LOAD9.
 */
import { clamp } from 'es-toolkit'
import { BidWaits } from './bid-waits.ts'
import { type CancelTimer, type Clock, systemClock } from './clock.ts'
import { FairQueue } from './fair-queue.ts'
import { TimeShares } from './time-shares.ts'

const sliceMsMin = 1
const sliceMsMax = 8
/** The slice has one millisecond for every so many in which no bid has waited. */
const quietMsPerSliceMs = 10
/** Bids or a pause may take this many times as long as a slice, which leaves other work a fifth of the time. */
const bidMsPerSliceMs = 4
const pauseMsMax = 100
/**
 * For this long, a task goes on with its own further steps, such as the reads of a replica in the same process. Queueing each
 * step would cost more than the step, and a crowd's requests would all finish last, each with many writes to its socket.
 */
const taskMs = 4
/** The time of a kind that is held back counts this many times. Starting a request costs far less than finishing it. */
const heldBackFactor = 32

export interface SchedulerPorts {
  readonly clock: Clock
  /** Calls `run` after this event-loop iteration. Default: `setImmediate`. */
  readonly afterTurn?: (run: () => void) => void
}

/** The waiting work of one kind. */
export interface WorkQueue {
  /** Runs `task` in the client's turn, never within this call. An exception ends the process, as in a timer. */
  add(client: string, task: () => void): void
  /** Resolves in the client's turn. The code that follows counts as its task, until it waits for I/O or a timer. */
  waitForTurn(client: string): Promise<void>
  /** Whether the caller is part of a task that has time for a further step, which then needs no turn of its own. */
  mayContinue(): boolean
  /**
   * Like `waitForTurn`, but the steps for which one task had no time share a turn, so their responses still share a write.
   * The steps before the caller's may have used that turn up, so check `mayContinue` again before a long step.
   */
  waitToContinue(client: string): Promise<void>
}

interface Kind {
  readonly isHeldBack: (() => boolean) | undefined
  readonly clients: TimeShares<string>
  readonly tasks: FairQueue<string, () => void>
}

/**
 * Lets a task's time include all the promise callbacks that it causes. Node runs a tick that a microtask has queued
 * only when no microtask is left.
 */
function afterMicrotasks(run: () => void): void {
  void Promise.resolve().then(() => process.nextTick(run))
}

/** All times are monotonic ms. */
export class Scheduler {
  readonly bids: BidWaits
  /**
   * Whether bids wait for other processes, to which a pause leaves the CPU. A single server has none, so it pauses only
   * after a task that overran its slice.
   */
  needsReplicas = true
  readonly #clock: Clock
  readonly #afterTurn: (run: () => void) => void
  /** The kinds with a task that waits or runs. */
  readonly #kinds = new TimeShares<Kind>()
  /** The end of this iteration's slice. Absent until the iteration has work. */
  #untilMs: number | undefined
  /** The time that work has taken in this iteration. */
  #spentMs = 0
  #isRunning = false
  /** Until when the running task may take further steps. */
  #taskUntilMs = Number.NEGATIVE_INFINITY
  /** The turn in which the running task's remaining steps go on. */
  #sequel: Promise<void> | undefined
  /** Set during a pause. */
  #cancelPause: CancelTimer | undefined

  constructor({ afterTurn = (run) => setImmediate(run), clock }: SchedulerPorts) {
    this.#clock = clock
    this.#afterTurn = afterTurn
    this.bids = new BidWaits(clock, () => {
      if (this.#cancelPause !== undefined && !this.bids.isLate) this.#endPause()
    })
  }

  /**
   * Opens the queue for a kind of work. While `isHeldBack` returns true, the kind gets a much smaller share. Use it for work
   * that can wait, or that starts further work, which would otherwise pile up until it times out.
   */
  openQueue(isHeldBack?: () => boolean): WorkQueue {
    const kind: Kind = { isHeldBack, clients: new TimeShares(), tasks: new FairQueue() }

    const add = (client: string, task: () => void): void => {
      kind.tasks.add(client, task)
      kind.clients.add(client)
      this.#kinds.add(kind)
      this.#wake()
    }
    const waitForTurn = (client: string): Promise<void> => new Promise((resolve) => add(client, resolve))
    return {
      add,
      waitForTurn,
      waitToContinue: (client) => {
        if (this.#taskUntilMs === Number.NEGATIVE_INFINITY) return waitForTurn(client)
        this.#sequel ??= waitForTurn(client)
        return this.#sequel
      },
      mayContinue: () => this.#clock.monotonicMs() < this.#taskUntilMs,
    }
  }

  /** Whether new work may skip its queue, because nothing waits and this iteration has time left. */
  mayRunNow(): boolean {
    return this.#kinds.isEmpty && this.#hasTime()
  }

  /** Counts the time since `sinceMs`, for work that could not wait, such as parsing or refusing a frame. */
  chargeSince(sinceMs: number): void {
    if (this.#isRunning) return
    this.#spentMs += this.#clock.monotonicMs() - sinceMs
    if (this.#cancelPause === undefined) this.#untilMs ??= this.#openSlice(sinceMs)
  }

  #wake(): void {
    if (this.#isRunning || this.#kinds.isEmpty || !this.#hasTime()) return
    this.#isRunning = true
    afterMicrotasks(() => this.#runNext())
  }

  #runNext(): void {
    const kind = this.#kinds.next()
    const client = kind?.clients.next()
    if (kind === undefined || client === undefined) {
      this.#isRunning = false
      return
    }

    const sinceMs = this.#clock.monotonicMs()
    this.#taskUntilMs = sinceMs + taskMs
    afterMicrotasks(() => this.#endTask(kind, client, sinceMs))
    kind.tasks.take(client)?.()
  }

  #endTask(kind: Kind, client: string, sinceMs: number): void {
    const tookMs = this.#clock.monotonicMs() - sinceMs
    this.#taskUntilMs = Number.NEGATIVE_INFINITY
    this.#sequel = undefined
    this.#spentMs += tookMs
    kind.clients.charge(client, tookMs)
    this.#kinds.charge(kind, kind.isHeldBack?.() ? heldBackFactor * tookMs : tookMs)

    if (kind.tasks.peek(client) === undefined) kind.clients.delete(client)
    if (kind.clients.isEmpty) this.#kinds.delete(kind)

    if (this.#hasTime()) this.#runNext()
    else this.#isRunning = false
  }

  #hasTime(): boolean {
    if (this.#cancelPause !== undefined) return false
    const nowMs = this.#clock.monotonicMs()
    this.#untilMs ??= this.#openSlice(nowMs)
    return nowMs < this.#untilMs
  }

  /** Returns the end of the slice. `bidMs` is how long bids kept work waiting in the last iteration. */
  #openSlice(fromMs: number, bidMs = 0): number {
    const earnedMs = Math.max(this.bids.quietMs / quietMsPerSliceMs, bidMs / bidMsPerSliceMs)
    this.#afterTurn(() => this.#endIteration(fromMs))
    return fromMs + clamp(earnedMs, sliceMsMin, sliceMsMax)
  }

  #endIteration(fromMs: number): void {
    const nowMs = this.#clock.monotonicMs()
    const bidMs = nowMs - fromMs - this.#spentMs
    const pauseMs = Math.min(bidMsPerSliceMs * this.#spentMs - bidMs, pauseMsMax)
    const wouldHelp = this.needsReplicas || this.#spentMs > sliceMsMax
    this.#untilMs = undefined
    this.#spentMs = 0

    if (wouldHelp && pauseMs >= 1 && this.bids.isLate) {
      this.#cancelPause = this.#clock.setTimer(Math.round(pauseMs), () => this.#endPause())
    } else if (!this.#kinds.isEmpty) {
      this.#untilMs = this.#openSlice(nowMs, bidMs)
      this.#wake()
    }
  }

  #endPause(): void {
    this.#cancelPause?.()
    this.#cancelPause = undefined
    this.#wake()
  }
}

let ofProcess: Scheduler | undefined

/** A server and a replica in one process share its scheduler. Code on a simulated clock gets its own. */
export function findScheduler(ports: SchedulerPorts): Scheduler {
  if (ports.clock !== systemClock) return new Scheduler(ports)
  ofProcess ??= new Scheduler({ clock: systemClock })
  return ofProcess
}
