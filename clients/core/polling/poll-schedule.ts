/** Runs repeated reads, the most overdue first, at a limited rate. A page with many lots polls each of them less often. */
import type { Clock } from '../ports.ts'

const tickMs = 250
/** 16 requests per second. */
const readsPerTick = 4

/** Resolves with the delay before the next read, or `undefined` to end. `isWanted` turns false when the poll is ended or replaced. */
type Read = (isWanted: () => boolean) => Promise<number | undefined>

interface Poll {
  readonly read: Read
  /** By the monotonic clock. Infinite while a read is in flight. */
  dueMs: number
}

export class PollSchedule {
  readonly #clock: Clock
  readonly #polls = new Map<string, Poll>()
  #cancelTick: (() => void) | undefined
  #isStopped = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Reads now, and then as `read` says. Replaces any poll of that name. */
  start(name: string, read: Read): void {
    if (this.#isStopped) return
    const poll: Poll = { read, dueMs: 0 }
    this.#polls.set(name, poll)
    void this.#run(name, poll)
    if (this.#cancelTick === undefined) this.#tick()
  }

  /** Reads now, unless a read is in flight. */
  hurry(name: string): void {
    const poll = this.#polls.get(name)
    if (poll !== undefined && Number.isFinite(poll.dueMs)) void this.#run(name, poll)
  }

  end(name: string): void {
    this.#polls.delete(name)
  }

  stop(): void {
    this.#isStopped = true
    this.#polls.clear()
    this.#cancelTick?.()
  }

  #tick(): void {
    const nowMs = this.#clock.monotonicMs()
    const due = [...this.#polls]
      .filter(([, { dueMs }]) => dueMs <= nowMs)
      .sort(([, a], [, b]) => a.dueMs - b.dueMs)
    for (const [name, poll] of due.slice(0, readsPerTick)) void this.#run(name, poll)
    this.#cancelTick = this.#clock.setTimer(tickMs, () => this.#tick())
  }

  async #run(name: string, poll: Poll): Promise<void> {
    const isWanted = (): boolean => this.#polls.get(name) === poll
    poll.dueMs = Number.POSITIVE_INFINITY
    const delayMs = await poll.read(isWanted)
    if (delayMs !== undefined) poll.dueMs = this.#clock.monotonicMs() + delayMs
    else if (isWanted()) this.end(name)
  }
}
