/**
 * The auctions of a group, indexed by id, creation order (ordinal), status, tag, word, deadline and bidder.
 *
 * `get` also finds archived auctions (archive.ts). The sets per tag are in tags.ts, and each owning server
 * keeps the timers of its auctions (servers.ts).
 *
 * To keep the indexes correct, change a status only with `setStatus`, move the deadline of an open auction
 * only with `moveClose`, and add a bidder only with `addBidder`.
 *
 * Source: docs/internals/spec.md AUCTION5, ARCHIVE3.
 */

import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { Changes } from '../../core/changes.ts'
import type { DomainState } from '../../core/domain.ts'
import { DueHeap } from '../../core/due.ts'
import type { Group } from '../../core/group.ts'
import { reportListing } from '../../core/keys.ts'
import type { Limits } from '../../core/limits.ts'
import { OrderedSet } from '../../core/ordered-set.ts'
import { addOrdinal, type OrdinalsByStatus, type Tags } from '../buyers/tags.ts'
import { Archive, rowCountOf } from './archive.ts'
import { type Auction, type Bidder, isFinal } from './auction.ts'
import { ByBidder } from './by-bidder.ts'
import { ByClosingGroup } from './by-closing-group.ts'
import { ByOrdinal, pageOf } from './by-ordinal.ts'
import { ByWord } from './by-word.ts'
import { ArchiveCatalogue } from './catalogue.ts'
import type { AuctionStatus } from './events.ts'
import { Made } from './made.ts'
import { NextCloses } from './next-closes.ts'
import type { Terms } from './stored-terms.ts'

/** The sort key of an open auction. */
export type Closing = Pick<Auction, 'closesAtMs' | 'ordinal'>

export const closesBefore = (one: Closing, other: Closing): boolean =>
  one.closesAtMs < other.closesAtMs || (one.closesAtMs === other.closesAtMs && one.ordinal < other.ordinal)

export class Auctions {
  private readonly byId = new Map<AuctionId, Auction>()
  readonly byOrdinal = new ByOrdinal()
  readonly byStatus: OrdinalsByStatus = {}
  /** Open auctions, by deadline. */
  readonly closing = new OrderedSet<Closing>(closesBefore)
  /** Auctions that have not ended, by bidder. */
  readonly byBidder = new ByBidder()
  /** Cancelled auctions in memory, by bidder. No event in a bidder's stream names them. */
  readonly cancelledByBidder = new ByBidder()
  readonly byClosingGroup = new ByClosingGroup()
  readonly byWord = new ByWord()
  readonly nextCloses = new NextCloses()
  /** How many auctions of each seller have not ended. */
  readonly unfinishedBySeller = new Map<string, number>()
  /** Ended auctions, by end time. */
  readonly ended = new DueHeap<Auction>()
  readonly made = new Made()
  private readonly changes: Changes
  private readonly tags: Tags
  /** Auctions that the current log entry has ended, in order. */
  readonly justEnded: Auction[] = []
  /** Lots that the current log entry has extended, with the closes that they had before it (sales/keep-order.ts). */
  readonly justExtended = new Map<Auction, number>()
  /** Archived at the end of the latest entry. The ledger records that entry afterwards, and may need them. */
  readonly justArchived = new Map<AuctionId, Auction>()
  /** Archived lots that were withdrawn. If one returns before its deletion is saved, `Changes` needs the same objects. */
  private readonly withdrawn = new Map<AuctionId, Auction>()
  private withdrawnMax = 64
  /** By sale: its lots in memory. */
  private readonly lotCounts = new Map<SaleId, number>()
  readonly catalogue: ArchiveCatalogue
  private readonly archived: Archive
  private readonly group: Group
  private readonly limits: Limits

  constructor(state: DomainState) {
    this.changes = state.changes
    this.tags = state.tags
    this.archived = new Archive(state)
    this.catalogue = new ArchiveCatalogue(state)
    this.group = state.group
    this.limits = state.limits
  }

  /** The number of auctions in memory. */
  get size(): number {
    return this.byId.size
  }

  /** Finds an auction in memory or in the archive. Returns `undefined` if its history was removed. */
  get(id: AuctionId): Auction | undefined {
    return this.byId.get(id) ?? this.archived.get(id)
  }

  /** Finds an auction without reading the archive. An auction that has left memory has ended. */
  inMemory(id: AuctionId): Auction | undefined {
    return this.byId.get(id)
  }

  /**
   * Loads the auctions for one page, skipping ids that are not found. Stops after reading
   * `archivedRowsPerPage` archived rows; `count` is the number of ids that were examined.
   */
  page(ids: readonly AuctionId[]): { readonly found: readonly Auction[]; readonly count: number } {
    const found: Auction[] = []
    let count = 0
    for (let rows = 0; count < ids.length && rows < this.limits.archivedRowsPerPage; count++) {
      const auction = this.get(ids[count] as AuctionId)
      if (auction === undefined) continue
      found.push(auction)
      if (!this.byId.has(auction.id)) rows += rowCountOf(auction)
    }
    return { found, count }
  }

  /** The end time (epoch ms) of an auction whose history has been removed. */
  endOfRemoved(id: AuctionId): number | undefined {
    return this.byId.has(id) ? undefined : this.archived.endOfRemoved(id)
  }

  /** Finds an auction in memory by its ordinal. */
  at(ordinal: number): Auction | undefined {
    return this.byOrdinal.at(ordinal)
  }

  /** The auctions in memory, in order of creation. */
  all(): Iterable<Auction> {
    return this.byOrdinal.all()
  }

  /** Adds the auction with the next ordinal. */
  add(auction: Auction): void {
    this.made.auctions = auction.ordinal
    this.changes.touch(this.made)
    this.index(auction)
    this.changes.touch(auction.terms)
    this.changes.touch(auction)
    auction.owner.schedule(auction)
  }

  /** Adds a saved auction; the caller has loaded its bidders. */
  load(auction: Auction): void {
    this.index(auction)
    this.changes.load(auction.terms)
    this.changes.load(auction)
    auction.owner.schedule(auction)
    if (auction.hasEnded) this.ended.set(auction, auction.endedAtMs)
  }

  setStatus(auction: Auction, status: AuctionStatus): void {
    const from = auction.status
    const { bidders, ordinal } = auction
    if (from === 'open') this.closing.delete(auction)
    this.byStatus[from]?.delete(ordinal)
    addOrdinal(this.byStatus, status, ordinal)
    for (const tag of auction.terms.tags) this.tags.moveAuction(tag, from, status, ordinal)
    auction.status = status
    if (status === 'open') this.closing.add(auction)
    this.nextCloses.noteChange(auction)
    if (isFinal(from) && !isFinal(status)) this.byWord.add(auction)
    if (!isFinal(from) && isFinal(status)) this.byWord.remove(auction)
    if (isFinal(from) !== isFinal(status)) this.countUnfinished(auction, isFinal(status) ? -1 : 1)
    if (isFinal(from) !== isFinal(status))
      for (const { id } of bidders)
        if (isFinal(status)) this.byBidder.remove(id, ordinal)
        else this.byBidder.add(id, ordinal)
    if (from === 'cancelled') for (const { id } of bidders) this.cancelledByBidder.remove(id, ordinal)
    if (status === 'cancelled') for (const { id } of bidders) this.cancelledByBidder.add(id, ordinal)
    auction.owner.schedule(auction)
    this.changes.touch(auction)

    reportListing(this.changes.keys, auction.id)
    for (const bidder of bidders) bidder.reportKeys(this.changes.keys)
  }

  /** Changes the terms in place, so that they remain the same row. */
  replaceTerms(auction: Auction, next: Terms): void {
    const { ordinal, status, terms } = auction
    for (const tag of terms.tags) this.tags.removeAuction(tag, status, ordinal)
    for (const tag of next.tags) this.tags.addAuction(tag, status, ordinal)
    const movesWords = !isFinal(status) && (terms.title !== next.title || terms.tags !== next.tags)
    if (movesWords) this.byWord.remove(auction)
    this.byClosingGroup.remove(auction)
    this.changes.touch(terms.refill(next))
    this.byClosingGroup.add(auction)
    if (movesWords) this.byWord.add(auction)
    this.nextCloses.noteChange(auction)
  }

  moveClose(auction: Auction, closesAtMs: number): void {
    const isOpen = auction.status === 'open'
    if (isOpen) this.closing.delete(auction)
    auction.closesAtMs = closesAtMs
    if (isOpen) this.closing.add(auction)
    this.nextCloses.noteChange(auction)
    auction.owner.schedule(auction)
    this.changes.touch(auction)
  }

  /** Adds a bidder on its first bid in this auction. */
  addBidder(auction: Auction, bidder: Bidder): void {
    auction.addBidder(bidder)
    this.byBidder.add(bidder.id, auction.ordinal)
  }

  /** Ends the auction with a final status. */
  end(auction: Auction, status: AuctionStatus, atMs: number): void {
    this.setStatus(auction, status)
    auction.endedPosition = this.group.eventsMade + 1
    this.noteEnd(auction, atMs)
    this.justEnded.push(auction)
    this.made.ended++
    this.changes.touch(this.made)
  }

  /** Undoes the end of an auction that is still in memory, and opens it again. */
  reopen(auction: Auction): void {
    this.ended.remove(auction)
    const at = this.justEnded.indexOf(auction)
    if (at !== -1) this.justEnded.splice(at, 1)
    this.made.ended--
    this.changes.touch(this.made)
    auction.endedAtMs = 0
    auction.endedPosition = 0
    this.setStatus(auction, 'open')
  }

  noteEnd(auction: Auction, atMs: number): void {
    auction.endedAtMs = atMs
    this.ended.set(auction, atMs)
    this.changes.touch(auction)
  }

  /** Removes an ended auction from memory. The caller has published its rows as archive events. */
  archive(auction: Auction): void {
    const { bidders, id, ordinal, status, terms } = auction
    this.ended.remove(auction)
    this.byId.delete(id)
    this.countLot(id, -1)
    this.byOrdinal.remove(auction)
    this.byClosingGroup.remove(auction)
    this.byStatus[status]?.delete(ordinal)
    for (const tag of terms.tags) this.tags.removeAuction(tag, status, ordinal)
    this.changes.drop(terms)
    this.changes.drop(auction)
    for (const bidder of bidders) this.changes.drop(bidder)
    if (status === 'cancelled')
      for (const bidder of bidders) this.cancelledByBidder.remove(bidder.id, ordinal)
    this.archived.forget(id)
    this.catalogue.forget(pageOf(ordinal))
    if (status === 'cancelled' && auction.lot !== undefined) this.noteWithdrawn(auction)
  }

  /** Pruned when the map doubles, for amortised O(1). */
  private noteWithdrawn(auction: Auction): void {
    this.withdrawn.set(auction.id, auction)
    if (this.withdrawn.size < this.withdrawnMax) return
    for (const [id, one] of this.withdrawn)
      if (![one.terms, one, ...one.bidders].some((row) => row.isUnsaved)) this.withdrawn.delete(id)
    this.withdrawnMax = Math.max(64, 2 * this.withdrawn.size)
  }

  /** Returns a withdrawn lot as an ended auction in memory, bringing it back from the archive if necessary. */
  unarchive(found: Auction): Auction {
    const { id } = found
    if (this.byId.has(id)) return found
    const auction = this.withdrawn.get(id) ?? found
    this.withdrawn.delete(id)
    this.archived.forget(id)
    this.index(auction)
    for (const row of [auction.terms, auction, ...auction.bidders]) this.changes.touch(row)
    this.ended.set(auction, auction.endedAtMs)
    return auction
  }

  countOf(status: AuctionStatus): number {
    return this.byStatus[status]?.size ?? 0
  }

  /** Whether any lot of a sale is in memory. */
  hasLotsOf(saleId: SaleId): boolean {
    return this.lotCounts.has(saleId)
  }

  private countLot(id: AuctionId, change: 1 | -1): void {
    const saleId = lotOfId(id)?.saleId
    if (saleId === undefined) return
    const count = (this.lotCounts.get(saleId) ?? 0) + change
    if (count === 0) this.lotCounts.delete(saleId)
    else this.lotCounts.set(saleId, count)
  }

  private countUnfinished({ terms: { sellerId } }: Auction, change: 1 | -1): void {
    const count = (this.unfinishedBySeller.get(sellerId) ?? 0) + change
    if (count === 0) this.unfinishedBySeller.delete(sellerId)
    else this.unfinishedBySeller.set(sellerId, count)
  }

  private index(auction: Auction): void {
    if (!isFinal(auction.status)) this.countUnfinished(auction, 1)
    const { ordinal, status } = auction
    if (!this.byId.has(auction.id)) this.countLot(auction.id, 1)
    this.byId.set(auction.id, auction)
    this.byOrdinal.add(auction)
    this.byClosingGroup.add(auction)
    addOrdinal(this.byStatus, status, ordinal)
    for (const tag of auction.terms.tags) this.tags.addAuction(tag, status, ordinal)
    if (status === 'open') this.closing.add(auction)
    if (status === 'cancelled') for (const { id } of auction.bidders) this.cancelledByBidder.add(id, ordinal)
    if (isFinal(status)) return
    this.byWord.add(auction)
    this.nextCloses.noteChange(auction)
    for (const { id } of auction.bidders) this.byBidder.add(id, ordinal)
  }
}
