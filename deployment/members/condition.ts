/**
 * What a member's replica process finds wrong with its own machine. The others learn of it in the response to each
 * greeting, which needs neither a majority nor a working disk.
 */
import { z } from 'zod'
import { measureFreeSpace } from '../../lib/runtime/free-space.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import type { StateNode } from '../../state-cluster/index.ts'

/** A disk is slow if it lags behind the others, or if a write of the log takes this long, times `timeoutScale`. */
const slowWriteMs = 500
/** A member whose clock is further off does not lead. */
const clockOffMs = 2_000
/** A measurement must be bad for this long, so that a busy moment raises no alarm. */
const lastingMs = 3_000
/** Members call every second, so calls have ended after this much silence. */
const foreignCallLifeMs = 15_000

export const conditionSchema = z.object({ problems: z.array(z.string()), votes: z.boolean() })
export type Condition = z.infer<typeof conditionSchema>

export class OwnCondition {
  current: Condition = { problems: [], votes: false }
  readonly #dataDir: string
  readonly #timing: Timing
  /** When each measurement went beyond its limit, on the monotonic clock. */
  readonly #badSince = new Map<string, number>()
  #calledUntilMs = 0

  constructor(dataDir: string, timing: Timing) {
    this.#dataDir = dataDir
    this.#timing = timing
  }

  noteForeignCall(): void {
    this.#calledUntilMs = this.#timing.clock.monotonicMs() + foreignCallLifeMs
  }

  /** Call this often. `node` is absent while the disk is full. */
  measure(node: Pick<StateNode, 'groups' | 'isReady' | 'load' | 'nodeId'> | undefined): void {
    const timing = this.#timing
    const groups = node?.groups() ?? []
    const isSlow = groups.some(
      ({ isDiskLagging, writeMs }) => isDiskLagging || writeMs >= scaleTimeout(timing, slowWriteMs),
    )
    const found = {
      disk_full: node === undefined,
      disk_slow: this.#hasLasted('write', isSlow, lastingMs),
      replica_stopped: this.#hasLasted('leader', node?.isReady() === false, scaleTimeout(timing, lastingMs)),
      disk_low: node !== undefined && measureFreeSpace(this.#dataDir)?.isLow === true,
      clock_off: this.#hasLasted('clock', Math.abs(node?.load().clockOffsetMs ?? 0) > clockOffMs, lastingMs),
      foreign_calls: timing.clock.monotonicMs() < this.#calledUntilMs,
    }

    const problems = Object.entries(found).flatMap(([code, isFound]) => (isFound ? [code] : []))
    const votes = groups.every(({ members }) =>
      members.some(({ nodeId, role }) => nodeId === node?.nodeId && role === 'voter'),
    )
    this.current = { problems, votes: node === undefined ? this.current.votes : votes }
  }

  #hasLasted(measurement: string, isBad: boolean, forMs: number): boolean {
    const nowMs = this.#timing.clock.monotonicMs()
    const sinceMs = this.#badSince.get(measurement) ?? nowMs
    if (isBad) this.#badSince.set(measurement, sinceMs)
    else this.#badSince.delete(measurement)
    return isBad && nowMs - sinceMs >= forMs
  }
}
