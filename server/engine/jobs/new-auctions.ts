/**
 * Reports the NEW_AUCTION entries that a publisher has read to the office, in batches.
 *
 * The office may have to go through thousands of buyers, so the publisher does not wait for it. An entry stays
 * in the outbox until its batch is done, and is reported again after a crash.
 * Source: docs/internals/spec.md MATCH2.
 */
import { Backoff } from '../../../lib/runtime/backoff.ts'
import { sleep } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { ClusterError } from '../../../state-cluster/engine.ts'
import { type OutboxContext, type Publication, retryLimits } from './published-entries.ts'

export interface NewAuction {
  readonly id: AuctionId
  readonly tags: readonly string[]
  /** The position and the time of its outbox entry. */
  readonly position: number
  readonly atMs: number
}

/** May be called again for the same auctions. Rejects with `ClusterError`. */
export type NoteNewAuctions = (context: OutboxContext, auctions: readonly NewAuction[]) => Promise<void>

export class NewAuctionBatches {
  readonly #context: OutboxContext
  readonly #note: NoteNewAuctions
  readonly #stop: AbortSignal
  readonly #waiting: { readonly auction: NewAuction; readonly publication: Publication }[] = []
  #isRunning = false

  constructor(context: OutboxContext, note: NoteNewAuctions, stop: AbortSignal) {
    this.#context = context
    this.#note = note
    this.#stop = stop
  }

  add(auction: NewAuction, publication: Publication): void {
    publication.begin()
    this.#waiting.push({ auction, publication })
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    const { clock, fault, random } = this.#context
    const backoff = new Backoff(retryLimits, random)

    this.#isRunning = true
    while (this.#waiting.length > 0 && !this.#stop.aborted) {
      const batch = this.#waiting.map(({ auction }) => auction)
      try {
        await this.#note(this.#context, batch)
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
