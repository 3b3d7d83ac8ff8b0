/**
 * Reads the auctions and buyers that a page of outbox entries refers to.
 *
 * Each is read once and all are read concurrently, so a page costs a few round trips instead of hundreds.
 * They are read after the entries, so they are never older than the entries. Source: docs/internals/spec.md
 * PUBLISH.
 */

import type { AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { BuyerView, Cluster, OutboxEntry, PersonView } from '../../../state-cluster/engine.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'

export class OutboxFacts {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #auctions = new Map<AuctionId, Promise<WireView | undefined>>()
  readonly #buyers = new Map<SubjectId, Promise<BuyerView | undefined>>()
  readonly #people = new Map<SubjectId, Promise<PersonView | undefined>>()

  /** Starts to read all auctions and buyers that the entries name. */
  constructor(cluster: Pick<Cluster, 'read'>, outboxEntries: readonly OutboxEntry[]) {
    this.#cluster = cluster
    for (const { auctionId, recipient } of outboxEntries) {
      if (auctionId !== undefined) void this.auction(auctionId)
      if (recipient !== undefined) void this.buyer(recipient)
    }
  }

  /** The public view, or `undefined` if there is no such auction. Rejects with `ClusterError`. */
  auction(id: AuctionId): Promise<WireView | undefined> {
    return once(this.#auctions, id, async () => {
      const view = await this.#cluster.read(reads.auction, { auctionId: id })
      return view === undefined ? undefined : wireView(view)
    })
  }

  /** The buyer with contact details. Rejects with `ClusterError`. */
  person(id: SubjectId): Promise<PersonView | undefined> {
    return once(this.#people, id, async () => {
      const [person] = await this.#cluster.read(reads.people, { ids: [id] })
      return person
    })
  }

  /** The buyer, or `undefined` if none is registered under this id. Rejects with `ClusterError`. */
  buyer(id: SubjectId): Promise<BuyerView | undefined> {
    return once(this.#buyers, id, () => this.#cluster.read(reads.buyer, { buyerId: id }))
  }
}

function once<Key, Value>(
  known: Map<Key, Promise<Value>>,
  key: Key,
  read: () => Promise<Value>,
): Promise<Value> {
  const before = known.get(key)
  if (before !== undefined) return before
  const reading = read()
  // Started ahead of its use: the caller that awaits it handles the failure.
  reading.catch(() => undefined)
  known.set(key, reading)
  return reading
}
