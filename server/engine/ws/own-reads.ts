/**
 * Reads what resuming bidders have missed: their standing and their private events.
 *
 * A client resumes all its lots together, so the requests that a session makes in one task share one
 * read for each group. A lot that the shared read cannot answer is read on its own.
 *
 * Source: docs/internals/spec.md FLOW12, SESSION13.
 */
import type { AuctionId, GroupId, SubjectId } from '../../../protocol/ids.ts'
import { resumedAuctionsMax, resumedEventsMax } from '../../../protocol/limits.ts'
import { type Cluster, type OwnSince, reads } from '../../../state-cluster/engine.ts'
import type { Holder } from '../limits/budget.ts'

/** Lots in one shared read. Clients resume this many at a time. */
const lotsPerRead = resumedAuctionsMax

export interface OwnReadsContext {
  readonly cluster: Pick<Cluster, 'groupOf'>
  readonly clusterFor: (holder: Holder) => Pick<Cluster, 'read'>
}

interface Lot {
  readonly auctionId: AuctionId
  readonly fromSeq: number
}

interface Batch {
  readonly lots: Lot[]
  readonly results: Promise<readonly (OwnSince | undefined)[]>
}

export class OwnReads {
  readonly #context: OwnReadsContext
  /** The batches of this task, by group and bidder. */
  readonly #batches = new Map<string, Batch>()
  #gathered: Promise<void> | undefined

  constructor(context: OwnReadsContext) {
    this.#context = context
  }

  /** Resolves with `undefined` if the auction has no event `fromSeq`. Rejects as `Cluster.read` does. */
  async read(holder: Holder, bidderId: SubjectId, lot: Lot): Promise<OwnSince | undefined> {
    const { cluster, clusterFor } = this.#context
    const groupId = cluster.groupOf(lot.auctionId)
    const key = `${groupId} ${bidderId}`
    let batch = this.#batches.get(key)
    if (batch === undefined || batch.lots.length === lotsPerRead) {
      const lots: Lot[] = []
      batch = { lots, results: this.#readTogether(holder, { groupId, bidderId, lots }) }
      this.#batches.set(key, batch)
    }
    const at = batch.lots.push(lot) - 1
    return (
      (await batch.results)[at] ??
      (await clusterFor(holder).read(reads.ownSince, { ...lot, bidderId, limit: resumedEventsMax }))
    )
  }

  async #readTogether(
    holder: Holder,
    query: { readonly groupId: GroupId; readonly bidderId: SubjectId; readonly lots: readonly Lot[] },
  ): Promise<readonly (OwnSince | undefined)[]> {
    this.#gathered ??= Promise.resolve().then(() => {
      this.#gathered = undefined
      this.#batches.clear()
    })
    await this.#gathered
    if (query.lots.length === 1) return []
    return await this.#context.clusterFor(holder).read(reads.ownSinceEach, query)
  }
}
