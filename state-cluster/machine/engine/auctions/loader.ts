/**
 * Rebuilds the auctions from their saved rows, which arrive in any order.
 *
 * An auction is added to the state once its terms, its owner and all its bidders are loaded.
 *
 * Source: docs/internals/spec.md HASH1, HASH4, SNAP4.
 */

import { corrupt } from '../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId } from '../../../../protocol/ids.ts'
import type { Row } from '../../core/changes.ts'
import type { DomainState, RowLoader } from '../../core/domain.ts'
import { type Auction, auctionKind, type Bidder, isFinal } from './auction.ts'
import { ByOrdinal } from './by-ordinal.ts'
import { hasBid } from './last-bid.ts'
import { madeKind } from './made.ts'
import { auctionOf, auctionRow, bidderAt, bidderOf, termsOf } from './rows.ts'
import { Server } from './servers.ts'
import { Terms, termsKind } from './stored-terms.ts'

/** Stops a corrupt key from allocating a huge list of bidders. */
const aliasMax = 1_000_000
const misplaced = 'rows: an auction in a place that is not its own'

/** For auctions with bids only: aliases of high bidder and winner, and the bidders in order of alias. */
interface Bids {
  readonly highBidder: number | undefined
  readonly winner: number | undefined
  readonly bidders: Bidder[]
}

/**
 * Partly loaded auctions by id: first only the terms, then the auction without its bidders. A checkpoint lists each
 * kind of row by key, so a sorted list with a cursor finds them much faster than a map of a million ids.
 */
class PartlyLoaded {
  private readonly ids: string[] = []
  private readonly values: (Auction | Terms)[] = []
  private readonly outOfOrder = new Map<string, Auction | Terms>()
  private cursor = 0

  get size(): number {
    return this.ids.length + this.outOfOrder.size
  }

  get(id: string): Auction | Terms | undefined {
    return this.seek(id) ? this.values[this.cursor] : this.outOfOrder.get(id)
  }

  set(id: string, value: Auction | Terms): void {
    if (id > (this.ids.at(-1) ?? '')) {
      this.ids.push(id)
      this.values.push(value)
    } else if (this.seek(id)) this.values[this.cursor] = value
    else this.outOfOrder.set(id, value)
  }

  /** Moves the cursor to an id, and returns whether the list has it. */
  private seek(id: string): boolean {
    const { ids } = this
    if (ids[this.cursor] === id || ids[++this.cursor] === id) return true
    let low = 0
    for (let high = ids.length; low < high;) {
      const middle = (low + high) >>> 1
      if ((ids[middle] as string) < id) low = middle + 1
      else high = middle
    }
    this.cursor = low
    return ids[low] === id
  }
}

export class AuctionLoader implements RowLoader {
  private readonly state: DomainState
  private readonly read = new PartlyLoaded()
  private readonly byOrdinal = new ByOrdinal()
  private readonly bids = new Map<Auction, Bids>()
  /** Placeholders for owners that have no row. They are created only after all server rows were read. */
  private readonly departed = new Map<ServerId, Server>()

  constructor(state: DomainState) {
    this.state = state
  }

  load({ key, kind, value }: Row, isLast: boolean): boolean {
    if (kind === madeKind) return this.loadMade(value)
    if (kind === auctionKind) return this.loadAuction(key, value, isLast)
    if (kind !== termsKind) return this.loadBidder(key, value)
    this.read.set(key, termsOf(this.state.interned, key as AuctionId, value))
    return true
  }

  /** Links bidders, high bidders and winners, and adds the auctions in order of creation, which indexes them fastest. */
  *finish(): Generator<void> {
    const { auctions } = this.state
    for (const auction of this.byOrdinal.all()) {
      if (auction.ordinal > auctions.made.auctions) corrupt(misplaced)
      const bids = this.bids.get(auction)
      if (bids !== undefined) yield* this.link(auction, bids)
      auctions.load(auction)
      yield
    }
    if (auctions.size < this.read.size) corrupt('rows: terms without an auction')
  }

  private loadMade(value: readonly unknown[]): true {
    const { auctions, changes } = this.state
    auctions.made.load(value)
    changes.load(auctions.made)
    return true
  }

  private *link(auction: Auction, { bidders, highBidder, winner }: Bids): Generator<void> {
    // By index, because `for … of` and `forEach` would not show a gap as an error.
    for (let at = 0; at < bidders.length; at++) {
      const bidder = bidders[at] ?? corrupt('rows: aliases have a gap')
      auction.addBidder(bidder)
      this.state.changes.load(bidder)
      yield
    }
    auction.highBidder = bidderAt(auction, highBidder)
    auction.winner = bidderAt(auction, winner)
  }

  private loadAuction(key: string, value: readonly unknown[], isLast: boolean): boolean {
    const row = auctionRow.decode(value)
    const { highBidder, ownerId, winner } = row
    const terms = this.read.get(key)
    const owner =
      this.state.servers.get(ownerId) ??
      (isLast && isFinal(row.status) ? this.departedOwner(ownerId) : undefined)
    if (!(terms instanceof Terms) || owner === undefined) return false
    const auction = auctionOf(terms, owner, row)
    if (highBidder !== undefined || winner !== undefined)
      this.bids.set(auction, { highBidder, winner, bidders: [] })
    if (terms.ordinal < 1 || this.byOrdinal.at(terms.ordinal) !== undefined) corrupt(misplaced)
    this.byOrdinal.add(auction)
    this.read.set(key, auction)
    return true
  }

  /** An auction has bidders but no leader if their bids are sealed, or were all retracted, voided or removed. */
  private withoutLeader(auction: Auction): Bids {
    const bids = { highBidder: undefined, winner: undefined, bidders: [] }
    this.bids.set(auction, bids)
    return bids
  }

  /** Only an auction that has ended may name a server that has no row any more. */
  private departedOwner(id: ServerId): Server {
    const known = this.departed.get(id) ?? new Server(id, 0)
    this.departed.set(id, known)
    return known
  }

  private loadBidder(key: string, value: readonly unknown[]): boolean {
    const slash = key.lastIndexOf('/')
    const alias = Number(key.slice(slash + 1))
    if (!Number.isSafeInteger(alias) || alias < 1 || alias > aliasMax)
      corrupt('rows: a bidder without an alias')
    const auction = this.read.get(key.slice(0, slash))
    if (auction === undefined || auction instanceof Terms) return false
    const bids = this.bids.get(auction) ?? this.withoutLeader(auction)
    const bidder = bidderOf(this.state.interned, auction, alias, value)
    const isPlain = !auction.format.isSealed && auction.lot === undefined && auction.terms.version === 1
    if (isPlain && bids.highBidder === undefined && hasBid(bidder))
      corrupt('rows: a bidder of an auction without a high bidder')
    bids.bidders[alias - 1] = bidder
    return true
  }
}
