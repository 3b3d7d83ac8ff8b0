/**
 * Pauses clients' commands while this server may have missed a revocation, such as after it was cut off or paused.
 *
 * A read barrier brings the revocations up to date. The waiting commands then go on in their order, and each has its token checked
 * again. Owner heartbeats wait in the same queue, so the lots stay open for the waiting bids.
 * Source: docs/internals/spec.md AUTH21.
 */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'

export interface CommandGateOptions {
  readonly cluster: Pick<Cluster, 'confirmReads' | 'groups'>
  readonly clock: Clock
  /** A server that is cut off refuses commands instead, so that its clients try another. */
  readonly isCutOff: () => boolean
}

/** Gets whether the revocations were read. It must not throw. */
type Resume = (isCurrent: boolean) => void

/**
 * How old the last read barrier may be. `CutOffWatch` passes one twice a second, so a lower value would delay bids on a healthy
 * server. A higher one would give a revoked token more time.
 */
const currentMs = 1_000
const retryMs = 50

export class CommandGate {
  readonly #options: CommandGateOptions
  /** When the last successful barrier began, on the monotonic clock. */
  #confirmedMs = Number.NEGATIVE_INFINITY
  #waiting: Resume[] = []

  constructor(options: CommandGateOptions) {
    this.#options = options
  }

  /** Whether a command must wait. Never true where the replicas are in this process. */
  get isOn(): boolean {
    const { clock, cluster } = this.#options
    if (cluster.confirmReads === undefined) return false
    return this.#waiting.length > 0 || clock.monotonicMs() - this.#confirmedMs > currentMs
  }

  /** Call when a read barrier that began at this monotonic time has been passed. */
  confirm(startedMs: number): void {
    this.#confirmedMs = Math.max(this.#confirmedMs, startedMs)
  }

  /** Calls `resume` after those of all earlier commands. Use it only while `isOn`. */
  add(resume: Resume): void {
    this.#waiting.push(resume)
    if (this.#waiting.length === 1) void this.#release()
  }

  /** Like `add`, for a caller that awaits. */
  wait(): Promise<boolean> {
    return new Promise((resolve) => this.add(resolve))
  }

  async #release(): Promise<void> {
    const { clock, isCutOff } = this.#options
    let isCurrent = await this.#passBarrier()
    while (!isCurrent && !isCutOff()) {
      await sleep(clock, retryMs)
      isCurrent = await this.#passBarrier()
    }

    const waiting = this.#waiting
    this.#waiting = []
    for (const resume of waiting) resume(isCurrent)
  }

  /** Revocations are stored in the first group. */
  async #passBarrier(): Promise<boolean> {
    const { clock, cluster } = this.#options
    const startedMs = clock.monotonicMs()
    const isPassed = (await cluster.confirmReads?.(cluster.groups.slice(0, 1))) === true
    if (isPassed) this.confirm(startedMs)
    return isPassed
  }
}

export const notCurrentMessage = 'this server cannot reach the state nodes to check the token: try again'
