/**
 * Tells connected bidders that a lot, or the conditions of its sale, were corrected after their bid.
 *
 * The state machine cannot publish one private event for each bidder: every event is a leaf of the ledger, whose public size
 * would count the sealed and absentee bids. So each server looks the bidders up when it sees a correction. A bidder who is not
 * connected finds `corrected` in its standing.
 *
 * Source: docs/internals/spec.md PROOF5.
 */
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { type Cluster, ClusterError, type FeedBatch, reads } from '../../../state-cluster/engine.ts'

const biddersPerRead = 256

interface Corrected {
  readonly id: AuctionId | SaleId
  readonly isSale: boolean
}

/** Yields each bidder whose bid is older than the latest correction, once. Rejects with `ClusterError`. */
export async function* listEarlierBidders(cluster: Pick<Cluster, 'read'>, { id, isSale }: Corrected) {
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.earlierBidders, { id, isSale, after, limit: biddersPerRead }),
  )
  for await (const page of pages) yield* page.bidders
}

interface Sockets {
  sendPrivate(bidderId: SubjectId, frame: PrivateEventFrame): void
}

export class Corrections {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #sockets: Sockets
  readonly #fault: (error: unknown, where: string) => void
  /** By id, so that a burst of edits to one lot needs one look-up. */
  readonly #waiting = new Map<string, Corrected & { readonly atMs: number }>()
  #isSending = false

  constructor(
    cluster: Pick<Cluster, 'read'>,
    sockets: Sockets,
    fault: (error: unknown, where: string) => void,
  ) {
    this.#cluster = cluster
    this.#sockets = sockets
    this.#fault = fault
  }

  deliver({ events }: Pick<FeedBatch, 'events'>): void {
    for (const event of events) {
      if (event.type === 'auction_edited' && event.correction !== undefined)
        this.#waiting.set(event.auctionId, { id: event.auctionId, isSale: false, atMs: event.atMs })
      else if (event.type === 'conditions_recorded' && event.version > 1)
        this.#waiting.set(event.saleId, { id: event.saleId, isSale: true, atMs: event.atMs })
    }
    if (this.#waiting.size > 0 && !this.#isSending) void this.#sendWaiting()
  }

  async #sendWaiting(): Promise<void> {
    this.#isSending = true
    for (const [key, corrected] of this.#waiting) {
      this.#waiting.delete(key)
      const what = corrected.isSale ? 'conditions' : 'lot'
      try {
        for await (const { auctionId, bidderId, epoch, seq } of listEarlierBidders(this.#cluster, corrected))
          this.#sockets.sendPrivate(bidderId, {
            type: 'terms_corrected',
            auctionId,
            seq,
            epoch,
            serverTime: corrected.atMs,
            what,
          })
      } catch (error) {
        if (!(error instanceof ClusterError)) this.#fault(error, 'corrections')
      }
    }
    this.#isSending = false
  }
}
