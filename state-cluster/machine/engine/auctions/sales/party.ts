/**
 * A party is the people who share a paddle in a sale (links/index.ts). On each lot, it bids under the id of one of them.
 *
 * Source: docs/internals/spec.md COUPLE2.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Auction, Bidder } from '../auction.ts'
import { hasBid } from '../last-bid.ts'
import type { Paddle } from './sales.ts'

/** `undefined` unless the person is linked to somebody in the lot's sale. */
export function findParty(
  { sales }: DomainState,
  auction: Auction,
  id: SubjectId,
): readonly Paddle[] | undefined {
  const sale = sales.ofLot(auction)
  const party = sale?.hasLinks ? sale.paddleOf(id)?.party : undefined
  return party?.length === 1 ? undefined : party
}

export const listPartyIds = (state: DomainState, auction: Auction, id: SubjectId): SubjectId[] =>
  findParty(state, auction, id)?.map(({ bidderId }) => bidderId) ?? [id]

/** Like `listPartyIds`, but a person with several records is listed once. */
export function listPeopleOf(state: DomainState, auction: Auction, id: SubjectId): SubjectId[] {
  const party = findParty(state, auction, id)
  return party ? [...new Set(party.map(({ person }) => person.bidderId))] : [id]
}

function rankRow(row: Bidder): number {
  if (row === row.auction.highBidder) return 3
  if (hasBid(row) || row.order > 0) return 2
  return row.onLot?.written === undefined ? 0 : 1
}

/** The id under which a person bids on this lot: that of the party's standing bid, or else their own. */
export function findBiddingId(state: DomainState, auction: Auction, id: SubjectId): SubjectId {
  const party = findParty(state, auction, id)
  if (party === undefined) return id
  const rows = party.flatMap(({ bidderId }) => auction.bidderOf(bidderId) ?? [])
  return rows.sort((one, other) => rankRow(other) - rankRow(one))[0]?.id ?? id
}

export const findOwnRow = (state: DomainState, auction: Auction, id: SubjectId): Bidder | undefined =>
  auction.bidderOf(findBiddingId(state, auction, id))

export const hasPartyLowered = (state: DomainState, auction: Auction, id: SubjectId): boolean =>
  listPartyIds(state, auction, id).some((one) => auction.bidderOf(one)?.lowered !== undefined)

/** The row with the party's written bid, which need not be the row with its maximum. */
export const findWrittenRow = (state: DomainState, auction: Auction, id: SubjectId): Bidder | undefined =>
  listPartyIds(state, auction, id)
    .map((one) => auction.bidderOf(one))
    .find((row) => row?.onLot?.written !== undefined)

/** Gives a bidder's command the id under which their party bids on the lot. */
export function sendAsParty<C extends { readonly auctionId: AuctionId; readonly subject: SubjectId }>(
  state: DomainState,
  command: C,
): C {
  const auction = state.sales.size === 0 ? undefined : state.auctions.inMemory(command.auctionId)
  const subject = auction ? findBiddingId(state, auction, command.subject) : command.subject
  return subject === command.subject ? command : { ...command, subject }
}
