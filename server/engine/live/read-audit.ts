/**
 * Runs unchanged live reads again, slowly and in turn, to find a change that no key announced. Such a change is a bug in
 * the keys. Its readers get the new response, late. Source: docs/internals/spec.md FRESH11.
 */

import type { ServerMetrics } from '../metrics.ts'
import type { EngineOptions } from '../server-options.ts'
import type { LiveRead } from './live-read.ts'
import type { ReadRegistry } from './read-registry.ts'
import type { RunQueue } from './run-queue.ts'

const auditEveryMs = 500
/** Reads that one step may pass over, because bids wait for it. */
const searchedPerStep = 200

interface AuditContext {
  readonly registry: ReadRegistry
  readonly runs: Pick<RunQueue, 'add'>
  readonly missed: (name: string) => void
}

/** Counts and logs a miss of this audit or of the boards'. Tests fail on this line of the log. */
export function reportMiss(metrics: ServerMetrics, logger: EngineOptions['logger'], read: string): void {
  metrics.liveReadMisses.add(1)
  logger.warn('live_read_missed', { read })
}

export class ReadAudit {
  readonly #context: AuditContext
  #remaining: Iterator<LiveRead, undefined> | undefined
  #isBusy = false

  constructor(context: AuditContext) {
    this.#context = context
  }

  start(): void {
    this.#context.registry.repeat(auditEveryMs, () => {
      if (this.#isBusy) return
      this.#isBusy = true
      this.#context.runs.add('polled', 'audit', async () => {
        await this.#checkNext()
        this.#isBusy = false
      })
    })
  }

  async #checkNext(): Promise<void> {
    const { missed, registry } = this.#context
    const read = this.#findNext()
    if (read === undefined) return

    const { runCount, version } = read
    await registry.refreshAll(read)

    // A write during the run has marked the read, or has had it run once more.
    const isUndisturbed = registry.isCurrent(read) && read.runCount === runCount + 1 && read.readers.size > 0
    if (isUndisturbed && read.version !== version) missed(read.definition.name)
  }

  #findNext(): LiveRead | undefined {
    const { registry } = this.#context
    this.#remaining ??= registry.iterateReads()

    for (let count = 0; count < searchedPerStep && this.#remaining !== undefined; count++) {
      const { value: read } = this.#remaining.next()
      if (read === undefined) this.#remaining = undefined
      else if (read.readers.size > 0 && registry.isCurrent(read) && !registry.isDrifting(read)) return read
    }
    return undefined
  }
}
