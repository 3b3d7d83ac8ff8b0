/**
 * An index from each bidder to auctions in which it has bid, such as those that have not ended.
 *
 * The index is derived from the auctions and is not stored. Most bidders are in one auction, so their entry
 * is a single number. A bidder stays listed even if its bid was withdrawn or retracted.
 *
 * Source: docs/internals/spec.md LIST2.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import { mergeAfter, OrderedSet } from '../../core/ordered-set.ts'

export class ByBidder {
  private readonly ordinals = new Map<SubjectId, number | OrderedSet<number>>()

  /** The number of bidders who have an auction in the index. */
  get size(): number {
    return this.ordinals.size
  }

  add(bidderId: SubjectId, ordinal: number): void {
    const known = this.ordinals.get(bidderId)
    if (known instanceof OrderedSet) known.add(ordinal)
    else if (known === undefined) this.ordinals.set(bidderId, ordinal)
    else if (known !== ordinal) {
      const set = new OrderedSet<number>()
      set.add(known)
      set.add(ordinal)
      this.ordinals.set(bidderId, set)
    }
  }

  remove(bidderId: SubjectId, ordinal: number): void {
    const known = this.ordinals.get(bidderId)
    if (known instanceof OrderedSet) known.delete(ordinal)
    if (known === ordinal || (known instanceof OrderedSet && known.size === 0)) this.ordinals.delete(bidderId)
  }

  /** Returns up to `limit` ordinals of a bidder's auctions, in order, starting above `after`. */
  after(bidderId: SubjectId, after: number, limit: number): number[] {
    const known = this.ordinals.get(bidderId)
    if (known instanceof OrderedSet) return mergeAfter([known], after, limit)
    return known === undefined || known <= after || limit === 0 ? [] : [known]
  }
}
