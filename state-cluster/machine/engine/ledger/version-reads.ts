/**
 * Reads the versions of lots and of conditions of sale, and the bidders whom a correction concerns.
 *
 * Only servers use these reads. A version includes the reserve, and the bidders include those with hidden bids.
 *
 * Source: docs/internals/spec.md PROOF3, PROOF5.
 */

import { count, flag, id, integer, list, message, optional, record } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { type PlacedEvent, placedEvent } from '../../core/events.ts'
import { bookIdOfAuction } from '../../core/home-ids.ts'
import { listCatalogueKeys, listWholeSaleKeys } from '../../core/keys.ts'
import { readLimit, readOfGroup } from '../../core/read.ts'
import { streamCodes } from '../../core/streams.ts'
import { type Bidder, isUnnamed } from '../auctions/auction.ts'
import { findCorrected } from '../auctions/binding.ts'
import { hasBid } from '../auctions/last-bid.ts'
import { keptAfter } from '../auctions/retention/reads.ts'
import { listPeopleOf } from '../auctions/sales/party.ts'
import type { Sale } from '../auctions/sales/sales.ts'
import { epochOf } from '../auctions/views.ts'

const eventsPerPage = 64

/** A sale and its lots are in the same group, which follows from either id. */
const subject = { id: id<AuctionId | SaleId>(), isSale: flag }
const groupOfSubject = (args: { readonly id: string }) => ({ auctionId: args.id as AuctionId })

/** The recorded versions of a lot, or of a sale's conditions, whose numbers are above `after` and at most `after + span`. */
const versions = readOfGroup({
  code: 182,
  args: record('versions', { ...subject, after: count, span: integer(1, 64) }),
  answer: list(placedEvent),
  scope: groupOfSubject,
  dependsOn: ({ id }) => listCatalogueKeys(bookIdOfAuction(id as AuctionId)),
  run(source, { after, id: key, isSale, span }) {
    const stream = { kind: isSale ? streamCodes.conditions : streamCodes.dossier, key }
    const found: PlacedEvent[] = []
    for (let position = 0; ;) {
      const { events } = keptAfter(source, stream, position, eventsPerPage)
      for (const placed of events) {
        const { event } = placed
        // Sealed bids can be many, and no version follows them.
        if (event.type === 'bid_unsealed') return found
        if (event.type !== 'terms_recorded' && event.type !== 'conditions_recorded') continue
        const { version = 1 } = event
        if (version > after && version <= after + span) found.push(placed)
        // The id of a removed sale can return, so its stream is read to the end.
        if (!isSale && version >= after + span) return found
      }
      const last = events[eventsPerPage - 1]
      if (last === undefined) return found
      position = last.position
    }
  },
})

/** The first lot of the sale on which this subject has a bid under earlier conditions. */
function findEarlierBid(state: DomainState, sale: Sale, bidderId: SubjectId): Bidder | undefined {
  const { auctions, sales } = state
  for (const ordinal of auctions.byBidder.after(bidderId, 0, Number.MAX_SAFE_INTEGER)) {
    const lot = auctions.at(ordinal)
    const bidder = lot && sales.ofLot(lot) === sale ? lot.bidderOf(bidderId) : undefined
    if (bidder && findCorrected(state, bidder)?.conditionsVersion !== undefined) return bidder
  }
  return undefined
}

const earlierBidder = message('earlier bidder', {
  bidderId: id<SubjectId>(),
  auctionId: id<AuctionId>(),
  seq: count,
  epoch: count,
})

/** Bidders whose bid is older than the latest correction. One page examines `limit` bidders of the lot, or paddles of the sale. */
const earlierBidders = readOfGroup({
  code: 183,
  args: record('earlier bidders', { ...subject, after: count, limit: readLimit }),
  answer: message('earlier bidders', { bidders: list(earlierBidder), next: optional(count) }),
  scope: groupOfSubject,
  dependsOn: ({ id }) => listWholeSaleKeys(bookIdOfAuction(id as AuctionId)),
  run({ state }, { after, id: key, isSale, limit }) {
    const sale = isSale ? state.sales.get(key as SaleId) : undefined
    const ofLot = isSale ? [] : (state.auctions.inMemory(key as AuctionId)?.bidders ?? [])
    const end = after + limit
    const found = sale
      ? sale.paddles.slice(after, end).flatMap(({ bidderId }) => findEarlierBid(state, sale, bidderId) ?? [])
      : ofLot.slice(after, end).filter((bidder) => findCorrected(state, bidder)?.version !== undefined)
    return {
      bidders: found.map(({ auction, id: bidderId }) => ({
        bidderId,
        auctionId: auction.id,
        seq: auction.seq,
        epoch: epochOf(state, auction),
      })),
      ...(end < (sale?.paddles ?? ofLot).length && { next: end }),
    }
  },
})

/** The people who have ever bid on a lot, with their partners. One page examines `limit` bidders. */
const concernedBidders = readOfGroup({
  code: 184,
  args: record('concerned bidders', { ...subject, after: count, limit: readLimit }),
  answer: message('concerned bidders', {
    /** `hasStake`: a public, sealed, absentee or written bid of theirs has not been removed. */
    people: list(message('concerned bidder', { id: id<SubjectId>(), hasStake: flag })),
    /** Bids may have been removed from the lot, or its end undone. */
    wasCorrected: flag,
    next: optional(count),
  }),
  scope: groupOfSubject,
  dependsOn: ({ id }) => listWholeSaleKeys(bookIdOfAuction(id as AuctionId)),
  run({ state }, { after, id: key, limit }) {
    const auction = state.auctions.get(key as AuctionId)
    if (auction === undefined) return { people: [], wasCorrected: false }
    const { bidders, lot } = auction
    const end = after + limit
    const people = bidders
      .slice(after, end)
      .filter((bidder) => !isUnnamed(bidder))
      .flatMap((bidder) => {
        const hasStake = hasBid(bidder) || bidder.order > 0 || bidder.onLot?.written !== undefined
        return listPeopleOf(state, auction, bidder.id).map((one) => ({ id: one, hasStake }))
      })
    const wasCorrected = lot ? lot.retractions > 0 : bidders.some((one) => one.withdrawals !== undefined)
    return { people, wasCorrected, ...(end < bidders.length && { next: end }) }
  },
})

export const versionReads = { versions, earlierBidders, concernedBidders }
