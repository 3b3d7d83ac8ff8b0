/**
 * One computed response that stays live for all who share it: that of a GET request, or the value of a topic.
 *
 * It keeps a response only for a crowd. Each reader remembers only the version that it has, so an idle read costs little memory.
 * Invariant: runs never overlap, so no reader gets an older response after a newer one.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Dependencies } from '../dependencies.ts'
import type { ClientMemory } from '../limits/socket-memory.ts'
import type { ReadResponse } from '../ws/read-frames.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { ReadPlan } from './audience.ts'

export interface RunResult extends ReadResponse {
  /** Counts the runs of one read, from 1. */
  readonly run: number
}

/** One socket's subscription to a read. */
export interface Subscriber {
  readonly session: SocketSession
  /** Whether it would end up with another response, if it were not offered this one. */
  needs(result: RunResult): boolean
  offer(result: RunResult): void
}

export interface ReadDefinition {
  /** Equal for all who may share the read. */
  readonly key: string
  /** The operation or the kind of topic, for logs. */
  readonly name: string
  readonly plan: ReadPlan
  /** The client that opened the read. */
  readonly payer: ClientMemory
  /** Computes the response in the turns of `session`. */
  compute(session: SocketSession, dependencies: Dependencies): Promise<ReadResponse>
}

/** Whether the same request may soon get a better response, although nothing has changed. */
export const isFailure = ({ possiblyStale, status }: ReadResponse): boolean =>
  status >= 500 || status === 429 || possiblyStale

/** A crowd's response is kept if it has at most this many characters for each reader, which their memory budgets cover. */
const keptLengthPerReader = 256

/** Never rejects. */
type Execute = (read: LiveRead, session: SocketSession) => Promise<ReadResponse>

export class LiveRead {
  readonly definition: ReadDefinition
  readonly readers = new Set<Subscriber>()
  /** The number of the last run that has started. */
  runCount = 0
  /** The version of the last response, unless that was a failure. */
  version: string | undefined
  status = 0
  /** What its payer has been charged. */
  chargedBytes = 0
  /** An estimate of one run's time. */
  costMs = 0.25
  #kept: { readonly result: RunResult; readonly beganMs: number } | undefined
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #execute: Execute
  #running: Promise<RunResult> | undefined
  #next: Promise<RunResult> | undefined

  constructor(definition: ReadDefinition, clock: Pick<Clock, 'monotonicMs'>, execute: Execute) {
    this.definition = definition
    this.#clock = clock
    this.#execute = execute
  }

  get isRunning(): boolean {
    return (this.#running ?? this.#next) !== undefined
  }

  /** Resolves with the result of a run that starts after this call, in the turns of `session`. Concurrent callers share it. */
  run(session: SocketSession): Promise<RunResult> {
    if (this.#next !== undefined) return this.#next
    if (this.#running === undefined) return this.#start(session)

    this.#next = this.#running.then(() => this.#start(session))
    return this.#next
  }

  /** The last result, if its run began after `sinceMs` (monotonic). The frames of a crowd wait, so most of them find one. */
  findResultAfter(sinceMs: number): RunResult | undefined {
    return this.#kept !== undefined && this.#kept.beganMs > sinceMs ? this.#kept.result : undefined
  }

  #start(session: SocketSession): Promise<RunResult> {
    const beganMs = this.#clock.monotonicMs()
    const run = ++this.runCount
    this.#next = undefined
    this.#running = this.#execute(this, session).then((response) => {
      const result = { run, ...response }
      this.#running = undefined
      this.version = isFailure(response) ? undefined : response.version
      this.status = response.status
      this.#kept = this.#mayKeep(result) ? { result, beganMs } : undefined

      // The estimate rises in steps, so that one stall of the process does not make a cheap read wait long.
      this.costMs = Math.min(this.#clock.monotonicMs() - beganMs, 2 * this.costMs + 0.1)
      return result
    })
    return this.#running
  }

  #mayKeep(result: RunResult): boolean {
    const isShared = this.definition.plan.identity === undefined
    return isShared && !isFailure(result) && result.body.length <= this.readers.size * keptLengthPerReader
  }
}
