/**
 * enter_paper_result: records who bought a lot while the sale ran on paper.
 *
 * A lot that has not ended is sold now. In one that has, the new purchase replaces the one that the bidding gave.
 * Replies: auction · those of `manageLot` · amount_invalid · auction_closed (withdrawn) · bid_binding (not an English lot) ·
 * multiplier_mismatch · those of named-buyer.ts · reserve_not_met · bid_too_low · state_changed (paid for, or relisted).
 *
 * Invariant: the decision reads no maximum or absentee bid.
 * Source: docs/internals/spec.md LIVE9, TIMES6.
 */

import { added, count, mark, number, optional } from '../../../../lib/wire/codec.ts'
import { computeBidWithin, computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Amount, amountMax, isAmount } from '../../../../protocol/money.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected } from '../../core/domain.ts'
import { refuse, refuseByTime, refuseState } from '../../core/refuse.ts'
import { resent } from '../../core/requested.ts'
import { type Auction, isUnnamed } from '../../engine/auctions/auction.ts'
import { refuseOtherMultiplier } from '../../engine/auctions/binding.ts'
import { manageLot } from '../../engine/auctions/sales/auctioneer.ts'
import { refuseStranger } from '../../engine/auctions/sales/bidder-checks.ts'
import { managed } from '../../engine/auctions/sales/commands.ts'
import {
  findHolder,
  isBelowReserve,
  noteReserve,
  publishBelowReserve,
  refusePrice,
  sellToNamed,
} from '../../engine/auctions/sales/live/named-buyer.ts'
import { findBiddingId } from '../../engine/auctions/sales/party.ts'
import { declareStaffCommand } from '../../engine/auctions/sales/staff-command.ts'
import { reason } from '../../engine/house/acts.ts'
import type { Book } from '../billing/book.ts'
import { bookOf } from '../billing/follow-auctions.ts'
import { chargesFor, factsOfLot } from '../billing/purchases.ts'
import { countLotUnits } from '../billing/resale/lot-units.ts'
import { isWinHeld, sendWinNotice, setWinHeld } from '../billing/resale/notices.ts'
import { findWinningPurchase } from '../billing/resale/offers.ts'
import { findBookOfLot } from '../billing/resale/outcome.ts'
import { hasPayerConsent, refuseOverLimit, refuseUnits } from '../billing/resale/purchase-checks.ts'
import { resell, withdrawOvertaken } from '../billing/resale/resell.ts'
import { resolveParty } from '../billing/shared-bills.ts'

type EnterPaperResult = CommandOf<'enter_paper_result'>

export const enterPaperResultCommand = declareStaffCommand('enter_paper_result', 324, {
  ...managed,
  paddle: count,
  amount: number,
  belowReserve: optional(mark),
  overrides: optional(mark),
  ...resent,
  reason,
  /** A new buyer is told only when the same result is entered without this. */
  holdsWin: added(mark),
  multiplier: added(count),
  /** What the whole lot costs beyond `amount` for each unit. It is less than the number of units. */
  remainder: added(count),
}).as({
  identity: ['auctionId', 'paddle', 'amount', 'belowReserve', 'overrides'],
  run(context, command) {
    const { amount, belowReserve, paddle, remainder = 0 } = command
    return manageLot(context, command, (auction) => {
      if (!isAmount(amount)) return refuse('amount_invalid')
      if (auction.status === 'cancelled') return refuseByTime('auction_closed', auction)
      if (auction.format.name !== 'english') return refuse('bid_binding')
      const multiplier = countLotUnits(findBookOfLot(context.state, auction), auction)
      const unseen = refuseOtherMultiplier({ multiplier }, command.multiplier)
      if (unseen !== undefined) return unseen
      if (remainder >= multiplier || amount > computeBidWithin(command, amountMax - remainder))
        return refuse('amount_invalid')

      const buyerId = findHolder(context.state, auction, paddle)
      if (typeof buyerId !== 'string') return buyerId
      if (isBelowReserve(auction, amount) && !belowReserve) return refuse('reserve_not_met')
      if (auction.hasEnded) return replaceResult(context, auction, buyerId, command)
      return (remainder === 0 ? endOnPaper : endWithRemainder)(context, auction, buyerId, command)
    })
  },
})

const defaultReason = 'Entered from paper'

const computeTotal = (command: EnterPaperResult): Amount =>
  computeLotTotal(command, command.amount) + (command.remainder ?? 0)

/** Rejects a result that does not beat what Martillo has recorded. `holderId` is absent if the room leads without a paddle. */
function refuseLower(
  { amount, overrides }: EnterPaperResult,
  buyerId: SubjectId,
  price: Amount | undefined,
  holderId: SubjectId | undefined,
): Rejected | undefined {
  if (overrides || price === undefined || amount > price) return undefined
  return amount === price && (holderId ?? buyerId) === buyerId ? undefined : refuse('bid_too_low')
}

function endOnPaper(
  context: ApplyContext,
  auction: Auction,
  buyerId: SubjectId,
  command: EnterPaperResult,
): Rejected | undefined {
  const { highBidder, price } = auction
  const { amount } = command
  const refusal =
    refuseLower(command, buyerId, price, highBidder && !isUnnamed(highBidder) ? highBidder.id : undefined) ??
    refusePrice(context.state, auction, buyerId, amount)
  if (refusal !== undefined) return refusal
  const opensAtMs = auction.status === 'scheduled' ? auction.opensAtMs : undefined
  // Only a lot that has opened can be reopened, which is how a mistake is undone.
  auction.opensAtMs = Math.min(auction.opensAtMs, context.atMs)
  noteReserve(context, auction, amount, command)
  const holdsWin = command.holdsWin === true
  sellToNamed(context, auction, buyerId, amount, { holdsWin, onPaper: true, opensAtMs })
  const book =
    context.state.group.has('outside_checks') && context.state.books.isReady
      ? bookOf(context, auction)
      : undefined
  if (book !== undefined)
    setWinHeld(
      context,
      book,
      { auctionId: auction.id, bidderId: findBilledId(context.state, book, buyerId) },
      holdsWin,
    )
  return undefined
}

/** A lot closes at a price for one unit, so its purchase is replaced by the exact total before the buyer is notified. */
function endWithRemainder(
  context: ApplyContext,
  auction: Auction,
  buyerId: SubjectId,
  command: EnterPaperResult,
): Rejected | undefined {
  if (!context.state.books.isReady) return refuseState('not_ready')
  const { amount, holdsWin, multiplier: quantity, reason = defaultReason, subject: by } = command

  // The replacement must not fail once the lot has closed, so the checks use the unit price rounded up.
  const refusal =
    refusePrice(context.state, auction, buyerId, amount + 1) ??
    endOnPaper(context, auction, buyerId, { ...command, holdsWin: true })
  if (refusal !== undefined) return refusal

  const book = bookOf(context, auction)
  const lot = factsOfLot(auction)
  const bidderId = findBilledId(context.state, book, buyerId)
  const price = computeTotal(command)
  const purchase = resell(context, book, {
    lot,
    via: 'paper',
    bidderId,
    price,
    quantity,
    charges: chargesFor(book, lot, bidderId, price),
    hasConsent: hasPayerConsent(book, auction, { bidderId, price, by }),
    replaces: findWinningPurchase(book, auction.id)?.id,
    by,
    reason,
  })
  if (!holdsWin) sendWinNotice(context, book, auction, purchase)
  return undefined
}

/** A paddle may have bid under the id of a partner or of a merged record, but its purchases are its holder's. */
const findBilledId = (state: DomainState, book: Book, bidderId: SubjectId): SubjectId =>
  state.group.has('own_records') ? resolveParty(book, bidderId).billedId : bidderId

/** Rejects selling a lot that has ended. Without `bidderId`, it checks only that the lot can still be sold. */
function refuseReplacement(
  book: Book,
  auction: Auction,
  bidderId: SubjectId | undefined,
  price: Amount,
): Rejected | undefined {
  const old = findWinningPurchase(book, auction.id)
  const taken = refuseUnits(book, auction, 1, old?.id)
  if (taken !== undefined || bidderId === undefined) return taken

  if (chargesFor(book, factsOfLot(auction), bidderId, price) === undefined) return refuse('amount_invalid')
  return refuseOverLimit(book, bidderId, price - (old?.bidderId === bidderId ? old.price : 0), 'staff')
}

/**
 * How the command would refuse a new result that overrides the bidding and the reserve. `price` is for the whole lot.
 * A buyer without an approved paddle is not refused, because an import gives them one first.
 */
export function foreseeRefusal(
  state: DomainState,
  auction: Auction,
  personId: SubjectId | undefined,
  price: Amount,
): Rejected | undefined {
  const barred = personId && refuseStranger(state, auction, personId)
  if (barred && barred.code !== 'not_admitted') return barred

  const buyerId = personId && !barred ? findBiddingId(state, auction, personId) : undefined
  const book = findBookOfLot(state, auction)
  if (auction.hasEnded)
    return book && refuseReplacement(book, auction, buyerId && findBilledId(state, book, buyerId), price)

  const unitPrice = Math.ceil(price / countLotUnits(book, auction))
  return buyerId && refusePrice(state, auction, buyerId, unitPrice)
}

function replaceResult(
  context: ApplyContext,
  auction: Auction,
  buyerId: SubjectId,
  command: EnterPaperResult,
): Rejected | undefined {
  if (!context.state.books.isReady) return refuseState('not_ready')
  const { amount, multiplier: quantity, reason = defaultReason, subject: by } = command
  const price = computeTotal(command)
  const book = bookOf(context, auction)
  const bidderId = findBilledId(context.state, book, buyerId)
  const old = findWinningPurchase(book, auction.id)
  // This buyer and price are already recorded, so only a held notice is left to send.
  if (old?.bidderId === bidderId && old.price === price) {
    if (isWinHeld(book, old) && !command.holdsWin) sendWinNotice(context, book, auction, old)
    return undefined
  }
  const refusal =
    refuseLower({ ...command, amount: price }, bidderId, old?.price, old?.bidderId) ??
    refuseReplacement(book, auction, bidderId, price)
  if (refusal !== undefined) return refusal

  const lot = factsOfLot(auction)
  const charges = chargesFor(book, lot, bidderId, price)
  if (isBelowReserve(auction, amount)) publishBelowReserve(context, command)
  const hasConsent = hasPayerConsent(book, auction, { bidderId, price, by })
  resell(context, book, {
    lot,
    via: 'paper',
    bidderId,
    price,
    quantity,
    charges,
    hasConsent,
    replaces: old?.id,
    holdsWin: command.holdsWin === true,
    by,
    reason,
  })
  withdrawOvertaken(context, book, auction, by)
  return undefined
}
