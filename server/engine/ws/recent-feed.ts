/**
 * Buffers the latest feed batches for stream followers that are catching up page by page.
 *
 * In a busy group the feed has moved on by the time a page arrives, so without this buffer a follower would
 * never catch up. Nothing is buffered while nobody is catching up.
 * Source: docs/internals/spec.md STREAM7.
 */
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch } from '../../../state-cluster/engine.ts'

/**
 * Events buffered per group, in addition to its latest batch. A stream's follower that is further behind reads another
 * page from the cluster.
 */
export const recentEventsMax = 16_384

interface OfGroup {
  /** The buffer holds the events with `floor` < position ≤ `end`. */
  floor: number
  end: number
  readonly batches: FeedBatch[]
}

const endOf = ({ events, firstPosition }: FeedBatch): number => firstPosition + events.length - 1

export class RecentFeed {
  readonly #groups = new Map<GroupId, OfGroup>()

  /** Adds a group's next batch, which must have events. `isWanted` means that a follower is catching up. */
  add(batch: FeedBatch, isWanted: boolean): void {
    const { firstPosition, groupId } = batch
    const group = this.#groups.get(groupId) ?? { floor: firstPosition - 1, end: 0, batches: [] }
    this.#groups.set(groupId, group)
    const { batches } = group
    group.end = endOf(batch)
    batches.push(batch)
    const keptFrom = isWanted ? firstPosition - recentEventsMax : Number.POSITIVE_INFINITY
    while (batches[0] !== undefined && batches[0].firstPosition < keptFrom)
      group.floor = endOf(batches.shift() as FeedBatch)
  }

  /** The batches that have events after a position; `undefined`: not all of them are kept. */
  after(groupId: GroupId, position: number): readonly FeedBatch[] | undefined {
    const group = this.#groups.get(groupId)
    if (group === undefined || position >= group.end) return []
    if (position < group.floor) return undefined
    return group.batches.slice(group.batches.findLastIndex((batch) => endOf(batch) <= position) + 1)
  }
}
