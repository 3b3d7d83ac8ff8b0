/**
 * Publishes what one group's replica applies.
 *
 * Subscribers receive event batches. Watchers also receive progress, gaps and leader changes. Both are called
 * in index order and without duplicates for as long as they are subscribed.
 *
 * Source: docs/internals/spec.md STORE13, LINK8.
 */
import type { FeedBatch } from '../cluster.ts'
import { NONE } from '../raft/index.ts'

export type FeedListener = (batch: FeedBatch) => void

/** The leader of a group, as one node sees it. */
export interface LeaderView {
  /** 0 if no leader is known. */
  readonly leaderId: number
  readonly term: number
}

/** Callbacks for what happens in one group. They are called synchronously and in order. */
export interface GroupWatcher {
  /** An applied entry that has events, keys or outbox entries. */
  batch(batch: FeedBatch): void
  /** Everything up to this index is applied; called after the batches of those entries. */
  applied(index: number): void
  /** A snapshot at `index` replaced the state, so the entries up to that index were not reported. */
  gap(index: number): void
  leader(view: LeaderView): void
}

export class Feed {
  readonly #listeners = new Set<FeedListener>()
  readonly #watchers = new Set<GroupWatcher>()
  #leader: LeaderView = { leaderId: NONE, term: 0 }

  get leader(): LeaderView {
    return this.#leader
  }

  /** Returns the function that unsubscribes. */
  subscribe(listener: FeedListener): () => void {
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
    }
  }

  /** Returns the function that ends the watch. */
  watch(watcher: GroupWatcher): () => void {
    this.#watchers.add(watcher)
    return () => {
      this.#watchers.delete(watcher)
    }
  }

  batch(batch: FeedBatch): void {
    for (const listener of this.#listeners) listener(batch)
    for (const watcher of this.#watchers) watcher.batch(batch)
  }

  applied(index: number): void {
    for (const watcher of this.#watchers) watcher.applied(index)
  }

  gap(toIndex: number): void {
    for (const watcher of this.#watchers) watcher.gap(toIndex)
  }

  /** Notifies the watchers if the leader or the term has changed. */
  leads(leaderId: number, term: number): void {
    if (leaderId === this.#leader.leaderId && term === this.#leader.term) return
    this.#leader = { leaderId, term }
    for (const watcher of this.#watchers) watcher.leader(this.#leader)
  }
}
