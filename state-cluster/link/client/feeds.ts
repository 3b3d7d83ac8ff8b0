/**
 * Manages this process's feed subscriptions, which all use the preferred node (chosen in node-pool.ts).
 *
 * Every listener receives each batch exactly once and in index order, across reconnects and node changes. If
 * the new node no longer has the missed batches, listeners are told of the gap before the feed continues.
 *
 * Source: docs/internals/spec.md LINK8.
 */

import { count } from '../../../lib/wire/codec.ts'
import { TransportError } from '../../../lib/wire/errors.ts'
import { understood } from '../../../lib/wire/tuples.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch, FeedGap } from '../../cluster.ts'
import { encodeRequest, type GroupIndex } from '../wire.ts'
import type { NodeLink } from './node-link.ts'

interface Listener {
  readonly batch: (batch: FeedBatch) => void
  readonly gap: ((gap: FeedGap) => void) | undefined
}

interface Feed {
  readonly groupId: GroupId
  readonly listeners: Set<Listener>
  /** The listeners have everything up to this index. Unknown until a node has answered the first subscription. */
  index: number | undefined
  on: Subscription | undefined
  readonly waits: Set<{ readonly index: number; readonly end: () => void }>
}

/** A request for a feed. */
interface Subscription {
  readonly node: NodeLink
  /**
   * Whether the node has confirmed this subscription. Earlier frames belong to a previous subscription and
   * may follow ignored batches, so they are dropped.
   */
  hasBegun: boolean
}

/** Whether frames from this node belong to the current subscription. */
function isFrom({ on }: Feed, node: NodeLink): boolean {
  return on?.node === node && on.hasBegun
}

function hasReached(feed: Feed, index: number): boolean {
  return feed.index !== undefined && feed.index >= index
}

function endWaits(feed: Feed): void {
  for (const wait of feed.waits) {
    if (feed.listeners.size > 0 && !hasReached(feed, wait.index)) continue
    feed.waits.delete(wait)
    wait.end()
  }
}

export class Feeds {
  readonly #feeds = new Map<GroupId, Feed>()
  readonly #noteIndex: (groupId: GroupId, index: number) => void
  readonly #shownIndex: (groupId: GroupId) => number | undefined
  #preferred: NodeLink | undefined

  /** `shownIndex`: the index that this process has already seen of a group; a new feed begins after it. */
  constructor(
    noteIndex: (groupId: GroupId, index: number) => void,
    shownIndex: (groupId: GroupId) => number | undefined,
  ) {
    this.#noteIndex = noteIndex
    this.#shownIndex = shownIndex
  }

  subscribe(
    groupId: GroupId,
    batch: (batch: FeedBatch) => void,
    gap: ((gap: FeedGap) => void) | undefined,
  ): () => void {
    const listener: Listener = { batch, gap }
    let feed = this.#feeds.get(groupId)
    if (feed === undefined) {
      const index = this.#shownIndex(groupId)
      feed = { groupId, listeners: new Set(), index, on: undefined, waits: new Set() }
      this.#feeds.set(groupId, feed)
    }
    feed.listeners.add(listener)
    this.follow()
    return () => this.#end(feed, listener)
  }

  isFollowed(groupId: GroupId): boolean {
    return this.#feeds.has(groupId)
  }

  /** Whether the listeners, if there are any, have had every batch up to this index, or a gap in its place. */
  hasReached(groupId: GroupId, index: number): boolean {
    const feed = this.#feeds.get(groupId)
    return feed === undefined || hasReached(feed, index)
  }

  /** Call only while `hasReached` is false. Resolves once it is true, and has no timeout. */
  untilReached(groupId: GroupId, index: number): Promise<void> {
    return new Promise((end) => this.#feeds.get(groupId)?.waits.add({ index, end }))
  }

  /** From now on the feeds come from this node. */
  setPreferred(preferred: NodeLink | undefined): void {
    if (preferred === this.#preferred) return
    for (const feed of this.#feeds.values()) {
      if (feed.on?.node.isOpen === true) this.#leave(feed, feed.on.node)
      feed.on = undefined
    }
    this.#preferred = preferred
    this.follow()
  }

  /** Subscribes to every feed that was not yet requested from the preferred node. */
  follow(): void {
    const preferred = this.#preferred
    if (preferred === undefined) return
    for (const feed of this.#feeds.values()) {
      if (feed.on?.node === preferred || feed.listeners.size === 0) continue
      const subscription: Subscription = { node: preferred, hasBegun: false }
      const taken = preferred.request(
        (id) =>
          encodeRequest({
            type: 'subscribe',
            id,
            groupId: feed.groupId,
            ...(feed.index !== undefined && { after: feed.index }),
          }),
        (outcome) => {
          if (outcome instanceof TransportError || feed.on !== subscription) return
          if (outcome.type === 'failed') return
          subscription.hasBegun = true
          this.#begin(
            feed,
            understood(() => count.decode(outcome.answer)),
          )
        },
      )
      if (taken) feed.on = subscription
    }
  }

  batch(node: NodeLink, batch: FeedBatch): void {
    const feed = this.#feeds.get(batch.groupId)
    if (feed?.index === undefined || !isFrom(feed, node) || batch.index <= feed.index) return
    feed.index = batch.index
    this.#noteIndex(batch.groupId, batch.index)
    for (const listener of [...feed.listeners]) listener.batch(batch)
    endWaits(feed)
  }

  /** Call when a reply shows that a node has applied an index. The node has sent the batches up to there before it. */
  applied(node: NodeLink, { groupId, index }: GroupIndex): void {
    const feed = this.#feeds.get(groupId)
    if (feed?.index === undefined || !isFrom(feed, node) || index <= feed.index) return
    feed.index = index
    endWaits(feed)
  }

  gap(node: NodeLink, { groupId, index }: GroupIndex): void {
    const feed = this.#feeds.get(groupId)
    if (feed?.index === undefined || !isFrom(feed, node) || index <= feed.index) return
    const gap: FeedGap = { groupId, afterIndex: feed.index, toIndex: index }
    feed.index = index
    this.#noteIndex(groupId, index)
    for (const listener of [...feed.listeners]) listener.gap?.(gap)
    endWaits(feed)
  }

  close(): void {
    this.#feeds.clear()
    this.#preferred = undefined
  }

  #begin(feed: Feed, index: number): void {
    feed.index ??= index
    this.#noteIndex(feed.groupId, index)
    endWaits(feed)
  }

  #end(feed: Feed, listener: Listener): void {
    feed.listeners.delete(listener)
    if (feed.listeners.size > 0 || this.#feeds.get(feed.groupId) !== feed) return
    this.#feeds.delete(feed.groupId)
    endWaits(feed)
    if (feed.on !== undefined) this.#leave(feed, feed.on.node)
  }

  /** Unsubscribes. If the connection is too full for the request, the node's further batches are ignored. */
  #leave(feed: Feed, node: NodeLink): void {
    node.request(
      (id) => encodeRequest({ type: 'unsubscribe', id, groupId: feed.groupId }),
      () => undefined,
    )
  }
}
