/**
 * Keeps what bidders read of an ended lot in step with its purchases.
 *
 * The auction's rows and public events stay the record of the bidding, which the ledger's audit replays. Views, standings and
 * the buyer's own events follow the purchases.
 *
 * Source: docs/internals/spec.md RESALE7.
 */

import type { Holding } from '../../../../../protocol/auctions/lot-outcome.ts'
import {
  computeLotTotal,
  pickMultiplier,
  splitLotTotal,
} from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import {
  aliasFrom,
  codeOfPaddle,
  type PublicAllocation,
  type Standing,
} from '../../../engine/auctions/events.ts'
import { hasBid } from '../../../engine/auctions/last-bid.ts'
import { findOwnRow } from '../../../engine/auctions/sales/party.ts'
import type { AuctionView } from '../../../engine/auctions/view.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { bookIdOfAuction } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { resolveParty } from '../shared-bills.ts'
import { countLotUnits } from './lot-units.ts'
import { findWinningPurchase, listRelistings } from './offers.ts'

export function findBookOfLot({ books }: DomainState, { id, lot }: Auction): Book | undefined {
  return books.isReady ? books.get(lot === undefined ? id : bookIdOfAuction(id)) : undefined
}

/** What each buyer holds, under the buyer's alias. Buyers who did not bid get the next free aliases, unless paddles are the public names. */
function listHoldings(book: Book, auction: Auction): PublicAllocation[] {
  const hasPaddleNames = book.sale?.terms.mode !== undefined || auction.terms.isLive === true
  const others = new Map<SubjectId, number>()
  const holdings = new Map<number, PublicAllocation>()
  for (const purchase of book.purchasesOfLot(auction.id)) {
    const { bidderId, paddle, price, quantity } = purchase
    const known = auction.bidderOf(bidderId)?.alias ?? others.get(bidderId)
    const alias = known ?? auction.bidders.length + others.size + 1
    if (known === undefined) others.set(bidderId, alias)
    if (!isLive(purchase) || purchase.via === 'second_one') continue
    const before = holdings.get(alias) ?? { quantity: 0, total: 0 }
    holdings.set(alias, {
      bidder: aliasFrom(
        auction.bidderOf(bidderId)?.onLot?.name ??
          (hasPaddleNames && paddle !== undefined ? codeOfPaddle(paddle) : alias),
      ),
      quantity: before.quantity + quantity,
      total: addCapped(before.total, price),
    })
  }
  return [...holdings.values()]
}

const describe = (holdings: readonly PublicAllocation[]): string =>
  holdings
    .map(({ bidder, quantity, total }) => `${bidder} ${quantity} ${total}`)
    .sort()
    .join()

/** The view of an ended auction, with the buyer and price that count now. */
export function withOutcome(state: DomainState, auction: Auction, view: AuctionView): AuctionView {
  const book = findBookOfLot(state, auction)
  if (book === undefined || !book.hasHeader) return view
  const shown = withBuyers(book, auction, view)
  const hammerTotal = sumPrices(book.purchasesOfLot(auction.id).filter(isLive))
  const isMore = book.isTraced && hammerTotal > computeLotTotal(shown, shown.hammerPrice ?? 0)
  return isMore ? { ...shown, hammerTotal } : shown
}

function withBuyers(book: Book, auction: Auction, view: AuctionView): AuctionView {
  const relistedAs = listRelistings(book, auction).at(-1)?.newId
  const relisted = relistedAs && { relistedAs }
  const { allocations, hammerPrice, multiplier = 1, onPaper: _, winner, ...rest } = view
  if (book.changedSeqOf(auction.id) === 0) return { ...view, ...relisted }
  const holdings = listHoldings(book, auction)
  const won =
    winner === undefined
      ? []
      : [{ bidder: winner, quantity: multiplier, total: computeLotTotal(view, hammerPrice ?? 0) }]
  if (describe(holdings) === describe(allocations ?? won)) return { ...view, ...relisted }
  const atClose = {
    ...(winner !== undefined && hammerPrice !== undefined && { winner, hammerPrice }),
    ...pickMultiplier(view),
  }
  const [first] = holdings
  if (first === undefined)
    return {
      ...rest,
      ...relisted,
      ...pickMultiplier({ multiplier: countLotUnits(book, auction) }),
      atClose,
      status: 'passed',
    }
  const hasUnits = auction.format.hasUnits === true
  const priced =
    multiplier > 1
      ? splitLotTotal(first.total, first.quantity)
      : { price: (hasUnits ? hammerPrice : undefined) ?? Math.floor(first.total / first.quantity) }
  const sold = { ...priced, hammerPrice: priced.price, highBidder: first.bidder, winner: first.bidder }
  return {
    ...rest,
    ...relisted,
    atClose,
    status: 'sold',
    ...sold,
    ...(findWinningPurchase(book, auction.id)?.via === 'paper' && { onPaper: true }),
    ...(hasUnits && { allocations: holdings }),
  }
}

/** A person's standing in an ended auction: `won` exactly if they have a live purchase of it. */
export function withPurchases(
  state: DomainState,
  auction: Auction,
  personId: SubjectId,
  standing: Standing,
): Standing {
  const held = auction.hasEnded ? findChanged(state, auction, personId) : undefined
  if (held === undefined) return standing

  const { held: _, ...rest } = standing
  if (held.length === 0) return rest.status === 'won' ? { ...rest, status: 'lost' } : rest
  return { ...rest, status: 'won', ...(state.group.has('one_answer') && { held: sumPurchases(held) }) }
}

/** Each price is an amount, but staff can correct several so that their sum is none. */
const sumPrices = (purchases: readonly Purchase[]): number =>
  purchases.reduce((sum, { price }) => addCapped(sum, price), 0)

const sumPurchases = (purchases: readonly Purchase[]): Holding => ({
  quantity: purchases.reduce((sum, { quantity }) => sum + quantity, 0),
  total: sumPrices(purchases),
})

/** What a person owes for a lot in hammer prices, or `undefined` if the result of the bidding still says that. */
export function findChangedPrice(
  state: DomainState,
  auction: Auction,
  personId: SubjectId,
): number | undefined {
  const held = findChanged(state, auction, personId)
  return held && sumPrices(held)
}

function findChanged(state: DomainState, auction: Auction, personId: SubjectId): Purchase[] | undefined {
  const book = findBookOfLot(state, auction)
  return book === undefined || book.changedSeqOf(auction.id) === 0
    ? undefined
    : listHeld(book, auction.id, personId)
}

const listHeld = (book: Book, auctionId: Auction['id'], personId: SubjectId): Purchase[] =>
  book
    .purchasesOfLot(auctionId)
    .filter((one) => resolveParty(book, personId).has(one.bidderId) && isLive(one))

/** A lot that was lost or broken stays sold, but counts as cancelled for its buyer. */
export function findCancelledTotal(
  state: DomainState,
  auction: Auction,
  personIds: readonly SubjectId[],
): number | undefined {
  const book = findBookOfLot(state, auction)
  if (book === undefined) return undefined

  const parties = personIds.map((id) => resolveParty(book, id))
  const own = book
    .purchasesOfLot(auction.id)
    .filter(({ bidderId }) => parties.some((party) => party.has(bidderId)))
  return own.some((one) => isLive(one) && !invoicesOf(book).lost.has(one.id)) ? undefined : own.at(-1)?.price
}

/** Tells a buyer what they hold of a lot now that one of their purchases has changed: `won`, or else `lost`. */
export function tellBuyer(context: ApplyContext, book: Book, purchase: Purchase): void {
  for (const id of resolveParty(book, purchase.bidderId).memberIds) tellPerson(context, book, purchase, id)
}

function tellPerson(
  context: ApplyContext,
  book: Book,
  { auctionId, price, quantity: units }: Purchase,
  bidderId: SubjectId,
): void {
  const { atMs, state } = context
  const auction = state.auctions.get(auctionId)
  if (auction === undefined) return
  const bidder = findOwnRow(state, auction, bidderId)
  // The bidders of a reopened lot have just been told where they stand.
  if (!auction.hasEnded && bidder !== undefined && hasBid(bidder)) return
  const at = {
    auctionId,
    bidderId,
    atMs,
    seq: auction.seq,
    epoch: Math.max(auction.epoch, state.house.timelineEpoch),
  }
  const held = listHeld(book, auctionId, bidderId)
  const { quantity, total } = sumPurchases(held)
  const isMultiplied = auction.terms.multiplier !== undefined
  if (held.length === 0)
    context.publish({ type: 'lost', ...at, price: isMultiplied ? Math.floor(price / units) : price })
  else if (isMultiplied)
    context.publish({ type: 'won', ...at, price: Math.floor(total / quantity), quantity, total })
  else if (auction.format.hasUnits !== true) context.publish({ type: 'won', ...at, price: total })
  else {
    context.publish({
      type: 'won',
      ...at,
      price: auction.hammerPrice ?? Math.floor(total / quantity),
      quantity,
      total,
    })
  }
}

export function isSoldOutright(state: DomainState, lot: Auction): boolean {
  const purchases = findBookOfLot(state, lot)?.purchasesOfLot(lot.id) ?? []
  const via = purchases.findLast((one) => one.via !== 'correction')?.via
  return purchases.some(isLive) && via !== 'hammer' && via !== 'relisting' && via !== 'derived'
}
