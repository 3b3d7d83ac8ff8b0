/**
 * Indexes of buyers by e-mail address and by watched lot. They are derived from the buyers' rows and have none of their own.
 *
 * Source: docs/internals/spec.md BUYER8, BUYER12.
 */

import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { mergeAfter, OrderedSet } from '../../core/ordered-set.ts'
import type { Contact } from './contact.ts'

interface Claimant {
  readonly id: SubjectId
  readonly contact: Contact | undefined
}

export const claimOf = (buyer: Claimant | undefined): number => buyer?.contact?.claim ?? 0

/** The address that leads to this record. No address leads to a practice guest, whose own is a copy of a real person's. */
export const findClaimedAddress = ({ contact, id }: Claimant): string | undefined =>
  findRehearsalOf(id) === undefined ? contact?.email : undefined

export class AddressIndex<Buyer extends Claimant> {
  private readonly byEmail = new Map<string, Buyer[]>()

  /** The records that have this address, the oldest claim first. */
  claimants(email: string): readonly Buyer[] {
    return this.byEmail.get(email) ?? []
  }

  /** The number of the latest claim, or 0. */
  lastClaim(email: string): number {
    return claimOf(this.claimants(email).at(-1))
  }

  add(buyer: Buyer): void {
    const email = findClaimedAddress(buyer)
    if (email === undefined) return
    const claimants = this.byEmail.get(email)
    if (claimants === undefined) this.byEmail.set(email, [buyer])
    else claimants.splice(findPlace(claimants, claimOf(buyer)), 0, buyer)
  }

  delete(buyer: Buyer): void {
    const email = findClaimedAddress(buyer)
    const claimants = email === undefined ? undefined : this.byEmail.get(email)
    if (email === undefined || claimants === undefined) return
    claimants.splice(findPlace(claimants, claimOf(buyer)), 1)
    if (claimants.length === 0) this.byEmail.delete(email)
  }

  /** Costs O(addresses). */
  countClaims(): number {
    let claims = 0
    for (const claimants of this.byEmail.values()) claims += claimants.length
    return claims
  }
}

/** The index of the first claimant whose claim is not below `claim`. */
function findPlace(claimants: readonly Claimant[], claim: number): number {
  let low = 0
  let high = claimants.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (claimOf(claimants[middle]) < claim) low = middle + 1
    else high = middle
  }
  return low
}

export class WatchIndex {
  private readonly byLot = new Map<AuctionId, OrderedSet<SubjectId>>()
  private readonly lots = new OrderedSet<AuctionId>()
  /** Entries of all watch lists together. */
  size = 0

  add(auctionId: AuctionId, buyerId: SubjectId): void {
    let watchers = this.byLot.get(auctionId)
    if (watchers === undefined) {
      watchers = new OrderedSet<SubjectId>()
      this.byLot.set(auctionId, watchers)
      this.lots.add(auctionId)
    }
    if (watchers.add(buyerId)) this.size++
  }

  delete(auctionId: AuctionId, buyerId: SubjectId): void {
    const watchers = this.byLot.get(auctionId)
    if (watchers?.delete(buyerId) !== true) return
    this.size--
    if (watchers.size > 0) return
    this.byLot.delete(auctionId)
    this.lots.delete(auctionId)
  }

  has(auctionId: AuctionId, buyerId: SubjectId): boolean {
    return this.byLot.get(auctionId)?.has(buyerId) === true
  }

  watchersAfter(auctionId: AuctionId, after: SubjectId | undefined, limit: number): readonly SubjectId[] {
    const watchers = this.byLot.get(auctionId)
    return watchers === undefined ? [] : mergeAfter([watchers], after, limit)
  }

  lotsAfter(after: AuctionId | undefined, limit: number): readonly AuctionId[] {
    return mergeAfter([this.lots], after, limit)
  }
}

export const timeDigits = 16

/** A key in the index of buyers with ended tokens. It sorts by time, then by id. */
export const formatEndedKey = (untilMs: number, buyerId = ''): string =>
  `${String(untilMs).padStart(timeDigits, '0')}${buyerId}`
