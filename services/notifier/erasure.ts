/**
 * Erases the dead letters and delivery attempts of buyers and webhooks that no longer exist.
 *
 * A pass runs after each removal. One also runs shortly after startup and then hourly, which covers a crash during a
 * pass, buyers that expired, and removals handled by another process.
 */

import { type CancelTimer, type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { isId } from '../../protocol/ids.ts'
import { type Addressed, type BuyerSource, currentEndpoint } from './recipients.ts'

const firstPassMs = 10_000
const passEveryMs = 3_600_000
/**
 * How long a request that removes a buyer or a webhook waits for its delivery records to be erased. The erasure then
 * continues in the background.
 */
const waitMsMax = 3_000
/** The delay after a pass, as a multiple of its duration, so that many removals cannot keep the process busy. */
const restFactor = 4

export type IsRemoved = (record: Addressed) => Promise<boolean>
export type EraseStep = (isRemoved: IsRemoved) => Promise<void>

interface ErasureParts {
  /** A pass is skipped while there is no source. */
  readonly buyers?: () => BuyerSource | undefined
  /** A pass is skipped in drill mode, because the dead letters may be the original's. */
  readonly drill?: Drill
  readonly steps: readonly EraseStep[]
  readonly clock: Clock
  readonly logger: Logger
}

export class Erasure {
  readonly #parts: ErasureParts
  readonly #stopping = new AbortController()
  #cancelTimer: CancelTimer = () => undefined
  /** Resolves when the next pass may start. */
  #idle: Promise<void> = Promise.resolve()
  /** A pass that has not started yet. Requests share it. */
  #next: Promise<void> | undefined

  constructor(parts: ErasureParts) {
    this.#parts = parts
  }

  /** Starts the periodic passes. */
  start(delayMs = firstPassMs): void {
    if (this.#parts.buyers === undefined) return
    this.#cancelTimer = this.#parts.clock.setTimer(delayMs, () => {
      void this.#schedule()
      this.start(passEveryMs)
    })
  }

  /** Erases what was removed up to now. Never rejects. */
  async run(): Promise<void> {
    const done = new AbortController()
    void this.#schedule().then(() => done.abort())
    await sleep(this.#parts.clock, waitMsMax, done.signal)
  }

  async stop(): Promise<void> {
    this.#cancelTimer()
    this.#stopping.abort()
    await this.#idle
  }

  #schedule(): Promise<void> {
    if (this.#next !== undefined) return this.#next
    const { clock } = this.#parts
    let startedMs = 0
    const pass = this.#idle.then(() => {
      this.#next = undefined
      startedMs = clock.monotonicMs()
      return this.#pass()
    })
    this.#next = pass
    this.#idle = pass.then(() =>
      sleep(clock, restFactor * (clock.monotonicMs() - startedMs), this.#stopping.signal),
    )
    return pass
  }

  async #pass(): Promise<void> {
    const { logger, steps } = this.#parts
    const buyers = this.#parts.buyers?.()
    if (buyers === undefined || this.#parts.drill?.isOn === true) return
    const { signal } = this.#stopping
    const isRemoved = checkRemovals(buyers, signal)
    for (const step of steps) {
      if (signal.aborted) return
      await step(isRemoved).catch((error: unknown) => {
        if (!signal.aborted) logger.warn('erasure_incomplete', { error })
      })
    }
  }
}

/** Returns a check that looks each recipient up once. It rejects after `signal` has aborted. */
export function checkRemovals(buyers: BuyerSource | undefined, signal?: AbortSignal): IsRemoved {
  const known = new Map<string, boolean>()
  return async (record) => {
    signal?.throwIfAborted()
    const { recipient, signers } = record
    // A malformed queue message names no buyer, and is left for the operator.
    if (buyers === undefined || !isId((signers?.[0] ?? recipient).split('/')[0])) return false
    const removed = known.get(recipient) ?? (await currentEndpoint(buyers, record)) === undefined
    known.set(recipient, removed)
    return removed
  }
}

/** Adapts `isRemoved` to the JSON lines of the dead-letter and attempt files. */
export function isRemovedLine(isRemoved: IsRemoved): (line: string) => Promise<boolean> | boolean {
  return (line) => {
    let record: Partial<Addressed> | null
    try {
      record = JSON.parse(line) as Partial<Addressed> | null
    } catch {
      // A line that a crash cut short is of no use, and may still hold an address.
      return true
    }
    return typeof record?.recipient === 'string' && isRemoved(record as Addressed)
  }
}
