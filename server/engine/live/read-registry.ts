/**
 * Holds a server's live reads, and runs each again when a write touches what it depends on.
 *
 *   current ── a key is touched, or it expires ──► marked ── its beat ──► queued ──► running ──► current
 *                                                    ▲                                 │
 *                                                    └── a key was touched meanwhile ──┘
 *
 * A guest's reads stay here for a while after the socket has closed. A change then drops them, so an unchanged account
 * resumes without a run. Source: docs/internals/spec.md FRESH2, FRESH6, FRESH11.
 */
import { clamp } from 'es-toolkit'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { WorkQueue } from '../../../lib/runtime/scheduler.ts'
import { readBodyLengthMax } from '../../../protocol/limits.ts'
import { type Key, keys } from '../../../state-cluster/engine.ts'
import { Dependencies } from '../dependencies.ts'
import { clusterFault, problemAnswer } from '../http/answers.ts'
import { clientOf } from '../limits/budget.ts'
import { memoryCosts } from '../limits/socket-memory.ts'
import type { ServerMetrics } from '../metrics.ts'
import { describeResponse, type ReadResponse } from '../ws/read-frames.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { type IncrementalTask, socketCost, type TaskScheduler } from '../ws/task-scheduler.ts'
import { KeyIndex } from './key-index.ts'
import { isFailure, LiveRead, type ReadDefinition, type RunResult, type Subscriber } from './live-read.ts'
import { countTicks, findDueTick, findRestMs } from './pace.ts'
import type { RunQueue } from './run-queue.ts'
import { Timetable, tickMs } from './timetable.ts'

const keptMs = 5 * 60_000
const keptCount = 50_000
const retryMs = 1_000
/** Each internal error is logged, so such a read is retried slowly. */
const faultRetryMs = 15_000
/** A response may expire a little before its tick. */
const expiryMarginMs = 15_000
const ticksPerTimer = 200
const checkValuesMs = 500
/** More readers than this are served in several tasks. */
const fewReaders = 8
/** Sending this many characters costs as much as one more frame. */
const lengthPerFrame = 500

export interface RegistryContext {
  readonly clock: Clock
  readonly runs: Pick<RunQueue, 'add'>
  readonly queue: WorkQueue
  readonly sweeps: Pick<TaskScheduler, 'add'>
  readonly metrics: Pick<ServerMetrics, 'liveReadRuns'>
  readonly fault: (error: unknown, where: string) => void
}

function* offerEach(readers: readonly Subscriber[], result: RunResult): IncrementalTask {
  for (const reader of readers) {
    reader.offer(result)
    yield socketCost + Math.min(result.body.length, readBodyLengthMax) / lengthPerFrame
  }
}

/** A read of a long list depends on a key for each item. */
const estimateBytes = ({ definition }: LiveRead, keyCount: number): number =>
  memoryCosts.sharedRead + 2 * definition.key.length + memoryCosts.key * keyCount

function setCharge(read: LiveRead, bytes: number): void {
  if (bytes === read.chargedBytes) return
  read.definition.payer.release(read.chargedBytes)
  read.definition.payer.charge(bytes)
  read.chargedBytes = bytes
}

export class ReadRegistry {
  readonly #context: RegistryContext
  readonly #reads = new Map<string, LiveRead>()
  readonly #index = new KeyIndex<LiveRead>()
  readonly #checks = new Map<LiveRead, Dependencies['checks']>()
  readonly #expiring = new Timetable<LiveRead>()
  readonly #marked = new Timetable<LiveRead>()
  readonly #queued = new Set<LiveRead>()
  /** The reads without a reader, until they are dropped. */
  readonly #kept = new Timetable<LiveRead>()
  readonly #restsUntil = new WeakMap<LiveRead, number>()
  readonly #periodic: { readonly ticks: number; readonly run: () => void }[] = []
  #cancelTick: CancelTimer | undefined
  /** Counts only while there are reads. */
  #tick = 0

  constructor(context: RegistryContext) {
    this.#context = context
    this.repeat(checkValuesMs, () => {
      for (const [read, checks] of this.#checks)
        if (checks.some((hasChanged) => hasChanged())) this.mark(read)
    })
  }

  get nowMs(): number {
    return this.#tick * tickMs
  }

  /** Calls `run` at this interval while there are reads. */
  repeat(everyMs: number, run: () => void): void {
    this.#periodic.push({ ticks: countTicks(everyMs), run })
  }

  iterateReads(): Iterator<LiveRead, undefined> {
    return this.#reads.values()
  }

  /** Finds or creates a read. Add its reader before the first run, so that no change can fall between the two. */
  open(definition: ReadDefinition): LiveRead {
    const { clock } = this.#context
    const read = this.#reads.getOrInsertComputed(
      definition.key,
      () => new LiveRead(definition, clock, this.#execute),
    )
    this.#kept.delete(read)
    if (read.chargedBytes === 0) setCharge(read, estimateBytes(read, 0))
    if (this.#cancelTick === undefined) this.#scheduleTick(clock.monotonicMs())
    return read
  }

  leave(read: LiveRead, reader: Subscriber, mayReturn = false): void {
    read.readers.delete(reader)
    if (read.readers.size > 0) return

    const hasRoom = this.#kept.size < keptCount && read.definition.payer.isPlentiful()
    if (mayReturn && hasRoom && this.isCurrent(read)) this.#kept.add(read, this.#tick + countTicks(keptMs))
    else this.#drop(read)
  }

  /** Whether nothing that the last response depends on has changed. */
  isCurrent(read: LiveRead): boolean {
    return read.version !== undefined && !read.isRunning && !this.#marked.has(read) && !this.#queued.has(read)
  }

  /** Whether the response can differ now although no entry has touched its keys. */
  isDrifting(read: LiveRead): boolean {
    const expiresSoon = this.#expiring.isDueBy(read, this.#tick + countTicks(expiryMarginMs))
    return expiresSoon || this.#index.has(read, keys.moment)
  }

  touch(touched: readonly Key[]): void {
    if (this.#reads.size > 0) this.#index.touch(touched, this.mark)
  }

  readonly mark = (read: LiveRead, key?: Key): void => {
    if (read.readers.size === 0) this.#drop(read)
    else if (!this.#queued.has(read))
      this.#marked.add(read, Math.max(findDueTick(read, this.#tick, key), this.#restsUntil.get(read) ?? 0))
  }

  /** Keeps changes from running the read for `ms`. */
  rest(read: LiveRead, ms: number): void {
    this.#restsUntil.set(read, Math.max(this.#tick + countTicks(ms), this.#restsUntil.get(read) ?? 0))
    if (!this.#marked.has(read)) return
    this.#marked.delete(read)
    this.mark(read)
  }

  retry(read: LiveRead, afterMs = retryMs): void {
    this.rest(read, afterMs)
    this.mark(read)
  }

  /** Runs the read now for one reader. The others wait for their beat, so that no client can make the server write to a crowd. */
  async refreshOne(read: LiveRead, reader: Subscriber): Promise<void> {
    const { queue } = this.#context
    if (read.readers.size === 1 && read.readers.has(reader)) this.#marked.delete(read)
    const result = await read.run(reader.session)

    // A crowd may have waited for the same run, and must not all be served in one task.
    if (read.readers.size > fewReaders && !queue.mayContinue())
      await queue.waitForTurn(clientOf(reader.session.holder))
    reader.offer(result)
  }

  /** Runs the read now for all its readers. */
  async refreshAll(read: LiveRead): Promise<void> {
    const [first] = read.readers
    if (first === undefined) return

    const result = await read.run(first.session)
    const behind = [...read.readers].filter((reader) => reader.needs(result))
    if (behind.length > 0) this.rest(read, findRestMs(behind.length, result.body.length))

    if (behind.length > fewReaders) this.#context.sweeps.add(offerEach(behind, result))
    else for (const reader of behind) reader.offer(result)
  }

  stop(): void {
    this.#cancelTick?.()
    this.#cancelTick = undefined
  }

  readonly #execute = async (read: LiveRead, session: SocketSession): Promise<ReadResponse> => {
    const { fault, metrics } = this.#context
    const { definition } = read
    const { place } = this.#index
    const dependencies = new Dependencies()

    metrics.liveReadRuns.add(1, { audience: definition.plan.audience })
    const response = await definition.compute(session, dependencies).catch((error: unknown) => {
      const code = clusterFault(error)
      if (code === undefined) fault(error, 'live read')
      return describeResponse(problemAnswer(code ?? 'internal'))
    })
    if (this.#reads.get(definition.key) !== read) return response

    this.#follow(read, dependencies)
    for (const key of this.#index.listTouchedSince(place, dependencies.keys)) this.mark(read, key)
    if (isFailure(response)) this.retry(read, response.status === 500 ? faultRetryMs : retryMs)
    return response
  }

  #follow(read: LiveRead, { checks, keys: used, validForMs }: Dependencies): void {
    this.#index.set(read, used)
    setCharge(read, estimateBytes(read, used.size))

    // A run may have served one reader only, so an earlier expiry or a changed value still counts for the others.
    if (Number.isFinite(validForMs)) this.#expiring.add(read, this.#tick + countTicks(validForMs))
    if (this.#checks.get(read)?.some((hasChanged) => hasChanged())) this.mark(read)

    if (checks.length > 0) this.#checks.set(read, checks)
    else this.#checks.delete(read)
  }

  #enqueue(read: LiveRead): void {
    const { key, plan } = read.definition
    const [first] = read.readers
    if (first === undefined) return

    // A shared read must not wait behind the other reads of one of its readers.
    const isShared = read.readers.size > fewReaders
    this.#queued.add(read)
    this.#context.runs.add(plan.lane, isShared ? key : clientOf(first.session.holder), () => {
      this.#queued.delete(read)
      return this.refreshAll(read)
    })
  }

  #drop(read: LiveRead): void {
    const { key } = read.definition
    if (this.#reads.get(key) !== read) return

    this.#reads.delete(key)
    setCharge(read, 0)
    for (const holder of [this.#index, this.#checks, this.#expiring, this.#marked, this.#kept])
      holder.delete(read)
    if (this.#reads.size === 0) this.stop()
  }

  /** A late timer makes up for the ticks that it has missed since `lastMs`, so that beats do not stretch under load. */
  #scheduleTick(lastMs: number): void {
    const { clock } = this.#context
    this.#cancelTick = clock.setTimer(tickMs, () => {
      const elapsed = Math.floor((clock.monotonicMs() - lastMs) / tickMs)
      this.#scheduleTick(elapsed === 0 ? clock.monotonicMs() : lastMs + elapsed * tickMs)
      for (let left = clamp(elapsed, 1, ticksPerTimer); left > 0; left--) this.#advance()
    })
  }

  #advance(): void {
    const tick = ++this.#tick
    for (const read of this.#marked.take(tick)) this.#enqueue(read)
    for (const read of this.#expiring.take(tick)) this.mark(read)
    for (const read of this.#kept.take(tick)) this.#drop(read)
    for (const { run, ticks } of this.#periodic) if (tick % ticks === 0) run()
  }
}
