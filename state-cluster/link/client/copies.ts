/**
 * Brings this process's copies of one group's state up to the index of a read barrier.
 *
 * Most copies follow the feed, which has no batch for an entry that changes nothing, such as a heartbeat. But a node sends its
 * feed before any reply, so every read from the feed's node shows how far the feed has come. That holds for nodes of every release.
 *
 * Source: docs/internals/spec.md LINK9, READ1.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { CatchUp } from '../../cluster.ts'
import type { Feeds } from './feeds.ts'

interface CopiesContext {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly groupId: GroupId
  readonly feeds: Pick<Feeds, 'hasReached' | 'isFollowed' | 'untilReached'>
  /** Makes any read from the feed's node, at the newest index that this process has seen. Rejects with `ClusterError`. */
  readonly probe: () => Promise<unknown>
}

/** When barriers follow each other more closely, few of them meet a new heartbeat, so a probe for each would be wasted. */
const quietMs = 50

export class Copies {
  readonly #context: CopiesContext
  /** The copies that need a read of their own after a batch. */
  readonly #joined = new Set<CatchUp>()
  #earlyProbe: Promise<void> | undefined
  #lastBarrierMs = Number.NEGATIVE_INFINITY

  constructor(context: CopiesContext) {
    this.#context = context
  }

  /** See `Cluster.joinBarrier`. */
  join(catchUp: CatchUp): () => void {
    this.#joined.add(catchUp)
    return () => this.#joined.delete(catchUp)
  }

  /** Call while asking the leader for its index. A lone reader then waits for both nodes together, instead of in turn. */
  prepare(): void {
    const { clock, feeds, groupId, probe } = this.#context
    const nowMs = clock.monotonicMs()
    const isLone = nowMs - this.#lastBarrierMs >= quietMs
    this.#lastBarrierMs = nowMs
    if (!isLone || !feeds.isFollowed(groupId)) return

    const end = (): void => {
      this.#earlyProbe = undefined
    }
    this.#earlyProbe ??= probe().then(end, end)
  }

  /** Resolves once the listeners have every batch up to `index`, from whichever node. Rejects with `ClusterError`. */
  async awaitFeed(index: number): Promise<void> {
    const { feeds, groupId, probe } = this.#context
    if (feeds.hasReached(groupId, index)) return

    // A response proves nothing if it is early, or if the feed has moved to another node meanwhile.
    const reached = feeds.untilReached(groupId, index)
    while (!feeds.hasReached(groupId, index)) await Promise.race([reached, this.#earlyProbe ?? probe()])
  }

  /** Resolves with whether the feed, and then every copy that has joined, has reached `index`. Rejects with `ClusterError`. */
  async catchUp(index: number): Promise<boolean> {
    await this.awaitFeed(index)
    const results = await Promise.all(Array.from(this.#joined, (catchUp) => catchUp()))
    return results.every(Boolean)
  }
}
