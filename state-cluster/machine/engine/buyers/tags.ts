/**
 * The tag index: for each tag, its auctions by status and its interested buyers.
 *
 * It is derived from auctions and buyers, and has no rows of its own. A tag is present only while an auction
 * or buyer uses it. Every set is sorted, so a page costs O(limit), however many auctions have ended.
 * Source: docs/internals/spec.md AUCTION5, BUYER1, LIMIT1.
 */

import type { AuctionStatus } from '../../../../protocol/auctions/auction-statuses.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Limits } from '../../core/limits.ts'
import { OrderedSet } from '../../core/ordered-set.ts'

/** Auction ordinals, in one set per status. A set is created on first use. */
export type OrdinalsByStatus = Partial<Record<AuctionStatus, OrderedSet<number>>>

export interface Tag {
  readonly name: string
  readonly auctions: OrdinalsByStatus
  buyers: OrderedSet<SubjectId> | undefined
  /** The number of auctions and buyers that have this tag. */
  uses: number
}

export class Tags {
  private readonly byName = new Map<string, Tag>()

  get size(): number {
    return this.byName.size
  }

  get(name: string): Tag | undefined {
    return this.byName.get(name)
  }

  /** Counts the names that are not in the index yet. */
  countNew(names: readonly string[]): number {
    let fresh = 0
    for (const name of names) if (!this.byName.has(name)) fresh++
    return fresh
  }

  addAuction(name: string, status: AuctionStatus, ordinal: number): void {
    const tag = this.getOrAdd(name)
    addOrdinal(tag.auctions, status, ordinal)
    tag.uses++
  }

  moveAuction(name: string, from: AuctionStatus, to: AuctionStatus, ordinal: number): void {
    const tag = this.getOrAdd(name)
    tag.auctions[from]?.delete(ordinal)
    addOrdinal(tag.auctions, to, ordinal)
  }

  removeAuction(name: string, status: AuctionStatus, ordinal: number): void {
    const tag = this.byName.get(name)
    if (tag?.auctions[status]?.delete(ordinal) === true) this.release(tag)
  }

  addBuyer(name: string, buyer: SubjectId): void {
    const tag = this.getOrAdd(name)
    tag.buyers ??= new OrderedSet()
    if (tag.buyers.add(buyer)) tag.uses++
  }

  removeBuyer(name: string, buyer: SubjectId): void {
    const tag = this.byName.get(name)
    if (tag?.buyers?.delete(buyer) === true) this.release(tag)
  }

  private release(tag: Tag): void {
    tag.uses--
    if (tag.uses === 0) this.byName.delete(tag.name)
  }

  private getOrAdd(name: string): Tag {
    return this.byName.getOrInsertComputed(name, () => ({ name, auctions: {}, buyers: undefined, uses: 0 }))
  }
}

export function addOrdinal(sets: OrdinalsByStatus, status: AuctionStatus, ordinal: number): void {
  let set = sets[status]
  if (set === undefined) {
    set = new OrderedSet()
    sets[status] = set
  }
  set.add(ordinal)
}

/** Whether a list of tags is sorted, without repeats, not too long, and each of 1 to `tagLengthMax` units. */
export function areTags(tags: readonly string[], countMax: number, limits: Limits): boolean {
  if (tags.length > countMax) return false
  let previous = ''
  for (const tag of tags) {
    if (tag.length > limits.tagLengthMax || tag <= previous) return false
    previous = tag
  }
  return true
}
