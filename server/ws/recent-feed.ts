/**
 * The latest batches of the feeds, for followers that are reading pages.
 *
 * In a busy group the feed is further on by the time a page arrives. Without these, a follower would never reach it, and
 * would read one page after the other for ever. Nothing is kept while nobody reads.
 * Invariant: `after` gives all that the feed has brought after a position, or nothing. Source: docs/reference/spec.md STREAM7.
 */
import type { GroupId } from '../../protocol/ids.ts'
import type { FeedBatch } from '../../state-cluster/index.ts'

/** Of a group, besides its latest batch. */
export const recentEventsMax = 16_384

interface OfGroup {
  /** Position of the last event that is not kept, and of the last one at all. */
  floor: number
  end: number
  readonly batches: FeedBatch[]
}

const endOf = ({ events, firstPosition }: FeedBatch): number => firstPosition + events.length - 1

export class RecentFeed {
  readonly #groups = new Map<GroupId, OfGroup>()

  /** The next batch of its group; it has events. `isWanted`: somebody is reading. */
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
