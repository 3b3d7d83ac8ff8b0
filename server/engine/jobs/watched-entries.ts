/**
 * Reports the outbox entries that the office watches, in batches.
 *
 * The office may have to go through thousands of buyers, so the publisher does not wait for it. An entry stays
 * in the outbox until its batch is done, and is reported again after a crash.
 * Source: docs/internals/spec.md MATCH2, MATCH9, NOTICE9.
 */
import { Backoff } from '../../../lib/runtime/backoff.ts'
import { sleep } from '../../../lib/runtime/clock.ts'
import { ClusterError, type OutboxEntry } from '../../../state-cluster/engine.ts'
import { type OutboxContext, type Publication, retryLimits } from './published-entries.ts'

export interface EntryWatcher {
  watches(entry: OutboxEntry): boolean
  /** May be called again for the same entries. Rejects with `ClusterError`. */
  note(context: OutboxContext, entries: readonly OutboxEntry[]): Promise<void>
}

export class WatchedEntries {
  readonly #context: OutboxContext
  readonly #watcher: EntryWatcher
  readonly #stop: AbortSignal
  readonly #waiting: { readonly entry: OutboxEntry; readonly publication: Publication }[] = []
  #isRunning = false

  constructor(context: OutboxContext, watcher: EntryWatcher, stop: AbortSignal) {
    this.#context = context
    this.#watcher = watcher
    this.#stop = stop
  }

  /** Takes the entry if the office watches it. */
  offer(entry: OutboxEntry, publication: Publication): void {
    if (!this.#watcher.watches(entry)) return
    publication.begin()
    this.#waiting.push({ entry, publication })
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    const { clock, fault, random } = this.#context
    const backoff = new Backoff(retryLimits, random)

    this.#isRunning = true
    while (this.#waiting.length > 0 && !this.#stop.aborted) {
      const batch = this.#waiting.map(({ entry }) => entry)
      try {
        await this.#watcher.note(this.#context, batch)
        for (const { publication } of this.#waiting.splice(0, batch.length)) publication.end()
        backoff.reset()
      } catch (error) {
        if (!(error instanceof ClusterError)) fault(error, 'publisher')
        await sleep(clock, backoff.nextMs(), this.#stop)
      }
    }
    this.#isRunning = false
  }
}
