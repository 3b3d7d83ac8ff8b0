/**
 * The only two ways to change who has bought what: `recordPurchase` and `voidPurchase`.
 *
 * Neither refuses. A command checks admission and the lot's free units first. Both keep the paddle's `won` in step, and tell
 * the `sales` stream unless the sale is for practice.
 *
 * Source: docs/internals/spec.md PURCHASE1 to PURCHASE4.
 */

import { readFairValue, readLegacyFairValue } from '../../../../protocol/auctions/lot-value.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../protocol/money.ts'
import { chargesOn } from '../../../../protocol/sales/charges.ts'
import { fail } from '../../core/assert.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { disclosureOf } from '../../engine/auctions/sales/joining.ts'
import { capAfterWin } from '../../engine/auctions/sales/limit-cuts.ts'
import { type Book, isLive, type Purchase } from './book.ts'
import { type Commission, commissionOn } from './consignors/commission.ts'
import { commissionSet, type PurchaseFacts, purchaseRecorded, purchaseVoided } from './events.ts'
import { publishToSales } from './feed.ts'
import { creditVoided } from './invoices/follow.ts'
import { isExemptOn } from './invoices/inherit.ts'
import { type Agreement, capCharges } from './rates/agreed-rates.ts'
import { correctWinNotice } from './resale/notices.ts'
import { isSecondOne, isTaxExempt, readResales, taxExemptionSet } from './resale/offers.ts'
import { tellBuyer } from './resale/outcome.ts'
import { resolveParty } from './shared-bills.ts'
import { computeCharges, type PurchaseCharges } from './tax/classes.ts'
import { taxCommission } from './tax/commission-tax.ts'
import { findOwnPremium } from './tax/own-premium.ts'

/** The details of a lot that a purchase records. */
export interface LotFacts extends Pick<PurchaseFacts, 'auctionId' | 'title' | 'seq' | 'epoch'> {
  readonly value: Amount | undefined
  /** The lot's item, from which the value is read if `value` is absent. */
  readonly item?: string | undefined
  /** The lot's own fee, which replaces the sale's. */
  readonly fee: Amount | undefined
  readonly className?: string | undefined
  /** The owner pays the winner. */
  readonly isReverse: boolean
  /** Absent: the lot is sold under the current conditions. */
  readonly agreement?: Agreement
}

export type { PurchaseCharges }

export interface NewPurchase extends Pick<PurchaseFacts, 'via' | 'bidderId' | 'price' | 'hasConsent'> {
  readonly lot: LotFacts
  /** Default: 1. */
  readonly quantity?: number | undefined
  /** Default: `chargesFor`. With the price, they must not exceed the largest amount. */
  readonly charges?: PurchaseCharges | undefined
  readonly replaces?: string | undefined
  readonly by?: SubjectId | undefined
  readonly reason?: string | undefined
}

export function factsOfLot({ epoch, format, id: auctionId, seq, terms }: Auction): LotFacts {
  const { item, title } = terms
  const isReverse = format.direction === 'falling'
  return {
    auctionId,
    title,
    item,
    value: undefined,
    fee: terms.lotTerms?.fee,
    className: terms.chargeClass,
    isReverse,
    seq,
    epoch,
  }
}

/** An ended lot cannot be edited, so its last purchase has its corrected class. */
export function factsOfEndedLot(book: Book, auction: Auction): LotFacts {
  const last = book.purchasesOfLot(auction.id).at(-1)
  return { ...factsOfLot(auction), ...(last && { className: last.chargeClass?.name }) }
}

/** The lot as an earlier purchase describes it. This works after the lot's history has been removed. */
export function factsOfPurchase(purchase: Purchase): LotFacts {
  const { auctionId, bidderId, epoch, hasUnknownCharges, payerId, seq, title, value } = purchase
  const fee = hasUnknownCharges ? undefined : purchase.fee - (purchase.chargeClass?.levy?.amount ?? 0)
  return {
    auctionId,
    title,
    value,
    fee,
    className: purchase.chargeClass?.name,
    isReverse: payerId !== bidderId,
    agreement: { purchaseId: purchase.id },
    seq,
    epoch,
  }
}

/** What this buyer pays on top of a price. `undefined` if the total is too large, or the sale's terms are lost. */
export function chargesFor(
  book: Book,
  { agreement, auctionId, className, fee: lotFee }: LotFacts,
  bidderId: SubjectId,
  price: Amount,
): PurchaseCharges | undefined {
  const { charges: ofSale, kind } = book.header
  if (kind === 'auction') return { premium: 0, tax: 0, fee: 0, taxBasisPoints: 0 }
  if (ofSale === undefined) return undefined
  const agreed = chargesOn(capCharges(book, ofSale, agreement, price), lotFee, className)
  const ofLot = book.isTraced && agreed.lotClass?.marginScheme ? { ...agreed, taxesFee: true } : agreed
  const isExempt = isExemptOn(book, auctionId, bidderId)
  const basisPoints = findOwnPremium(book, auctionId, bidderId)
  if (basisPoints === undefined) return computeCharges(ofLot, price, isExempt)
  const charges = computeCharges({ ...ofLot, premium: [{ from: 0, basisPoints }] }, price, isExempt)
  return charges && { ...charges, premiumBasisPoints: basisPoints }
}

/** A corrected purchase stays with a partner who has it, because their payment is for it. */
function billToParty(book: Book, won: NewPurchase): NewPurchase {
  const bidderId = book.paddleOf(won.bidderId)?.main.bidderId ?? won.bidderId
  const stays = bidderId === won.bidderId || book.purchase(won.replaces ?? '')?.bidderId === won.bidderId
  return stays ? won : { ...won, bidderId }
}

export function recordPurchase(context: ApplyContext, book: Book, won: NewPurchase): Purchase {
  const sold = billToParty(book, won)
  const { bidderId, lot, price, via } = sold
  const isAtClose = via === 'hammer' || via === 'buy_now' || via === 'relisting'
  // Consumers of the `sales` stream identify a sale by its lot, buyer and `seq`, so each change needs a new one.
  const seq = Math.max(isAtClose ? lot.seq : lot.seq + 1, book.changedSeqOf(lot.auctionId) + 1)
  const epoch = isAtClose ? lot.epoch : Math.max(lot.epoch, context.state.house.timelineEpoch)
  noteStandingExemption(context, book, bidderId)
  const charges = sold.charges ?? chargesFor(book, lot, bidderId, price)
  const purchase = writePurchase(context, book, sold, { charges, seq, epoch, soldAtMs: context.atMs })
  addToWon(context, book, bidderId, price)
  // A correction may exchange several purchases, so `applyChanges` cuts maximums once all of them have moved.
  if (via !== 'correction') capAfterWin(context, book.paddleOf(bidderId))
  const event = saleEventOf('sale_made', context, book, purchase, purchase)
  const { quantity } = sold
  publishToSales(
    context,
    book.id,
    quantity !== undefined && (isAtClose || quantity > 1) ? Object.assign(event, { quantity }) : event,
  )
  return purchase
}

/** The book outlives the paddles, and must still know the exemption when a purchase is corrected. */
function noteStandingExemption(context: ApplyContext, book: Book, bidderId: SubjectId): void {
  const by = book.header.sellerId
  if (context.state.exemptions.find(bidderId, by) === undefined || book.purchasesOf(bidderId).some(isLive))
    return

  const isExempt = isTaxExempt(book, bidderId)
  if (readResales(book).taxExempt.has(bidderId) !== isExempt)
    book.write(context, taxExemptionSet, { bidderId, isExempt, by })
}

interface Settled extends Pick<PurchaseFacts, 'seq' | 'epoch' | 'soldAtMs'> {
  /** `undefined` records them as unknown. */
  readonly charges: PurchaseCharges | undefined
}

/** Writes a purchase and nothing else. For derive.ts. */
export function writePurchase(
  context: ApplyContext,
  book: Book,
  { bidderId, by, hasConsent, lot, price, quantity = 1, reason, replaces, via }: NewPurchase,
  { charges, epoch, seq, soldAtMs }: Settled,
): Purchase {
  const { auctionId, isReverse, title } = lot
  const { currency, sellerId } = book.header
  const readValue = context.state.group.has('working_lists') ? readFairValue : readLegacyFairValue
  const value = lot.value ?? readValue(lot.item, currency)
  const { chargeClass, fee = 0, premium = 0, premiumBasisPoints, tax = 0, taxBasisPoints } = charges ?? {}
  const paddle = book.paddleOf(bidderId)
  // The consent in a reverse auction is the owner's, who can name anybody as the supplier.
  const hasJoined = isReverse
    ? (by ?? bidderId) === bidderId || context.state.auctions.get(auctionId)?.bidderOf(bidderId) !== undefined
    : hasConsent
  const id = context.state.books.newId(book, 'p')
  const priced = replaces === undefined ? { auctionId, price } : { auctionId, price, replaces }
  const { commission: net = 0, consignorId } = commissionOn(context, book, priced) ?? {}
  const { commission, commissionTax } = taxCommission(context.state, book, { chargeClass, price }, net)
  // Every hammer comes here, and spreads would cost more than all the rest. The codec leaves out what is undefined.
  book.write(context, purchaseRecorded, {
    id,
    auctionId,
    title,
    quantity,
    via: isSecondOne(book, replaces) ? 'second_one' : via,
    bidderId,
    payerId: isReverse ? sellerId : bidderId,
    payeeId: isReverse ? bidderId : sellerId,
    paddle: paddle?.number,
    disclosure: paddle === undefined ? (hasJoined ? 'contact' : 'id') : disclosureOf(paddle),
    currency,
    price,
    premium,
    tax,
    taxBasisPoints,
    fee,
    total: price + premium + tax + fee,
    hasUnknownCharges: charges === undefined ? true : undefined,
    consignorId,
    commission,
    value,
    hasConsent,
    soldAtMs,
    seq,
    epoch,
    replaces,
    by,
    reason,
    chargeClass,
    commissionTax,
    premiumBasisPoints,
    taxesFee: charges?.taxesFee,
  } as PurchaseFacts)
  return book.purchase(id) as Purchase
}

export interface Voiding {
  /** The same buyer is about to get a corrected purchase, and so is not told that the lot is lost. */
  readonly keepsLot?: boolean
  /** The same person is about to get the lot under another id. */
  readonly isMerge?: boolean
  readonly by?: SubjectId
  readonly reason: string
}

/** The purchase must be live. */
export function voidPurchase(context: ApplyContext, book: Book, purchase: Purchase, why: Voiding): void {
  const { auctionId, bidderId, id: purchaseId, price } = purchase
  const { auctions, house } = context.state
  if (purchase.voided !== undefined) fail('a purchase is voided once', { purchaseId })
  const lot = auctions.inMemory(auctionId)
  const seq = Math.max(lot?.seq ?? 0, purchase.seq + 1, book.changedSeqOf(auctionId) + 1)
  const epoch = Math.max(lot?.epoch ?? 0, purchase.epoch, house.timelineEpoch)
  book.write(context, purchaseVoided, { ...why, purchaseId, seq })
  addToWon(context, book, bidderId, -price)
  publishToSales(context, book.id, saleEventOf('sale_undone', context, book, purchase, { seq, epoch }))
  if (why.keepsLot !== true && !(why.isMerge && resolveParty(book, bidderId).billedId !== bidderId))
    tellBuyer(context, book, purchase)
  if (!why.keepsLot && !why.isMerge) tellLoss(context, book, purchase)
  creditVoided(context, book, purchase)
}

/** A buyer who also has a second one of the lot is still a winner, and is told what remains. */
function tellLoss(context: ApplyContext, book: Book, lost: Purchase): void {
  correctWinNotice(context, book, 'WIN_UNDONE', lost)
  if (!context.state.group.has('timed_sales')) return

  const party = resolveParty(book, lost.bidderId)
  const kept = book.purchasesOfLot(lost.auctionId).find((one) => isLive(one) && party.has(one.bidderId))
  if (kept !== undefined) correctWinNotice(context, book, 'WIN_REPRICED', kept)
}

/** Changes a purchase's consignor and commission, which is given before tax. The buyer's side stays as it is. */
export function setCommission(context: ApplyContext, book: Book, purchase: Purchase, to: Commission): void {
  book.write(context, commissionSet, {
    ...to,
    ...taxCommission(context.state, book, purchase, to.commission),
    purchaseId: purchase.id,
  })
}

function addToWon({ state }: ApplyContext, book: Book, bidderId: SubjectId, amount: number): void {
  const paddle = book.paddleOf(bidderId)
  if (paddle === undefined) return
  paddle.won = amount < 0 ? Math.max(0, paddle.won + amount) : addCapped(paddle.won, amount)
  state.changes.touch(paddle)
}

function saleEventOf<Type extends 'sale_made' | 'sale_undone'>(
  type: Type,
  { atMs }: ApplyContext,
  book: Book,
  purchase: Purchase,
  { epoch, seq }: Pick<Purchase, 'seq' | 'epoch'>,
) {
  const { auctionId, currency, fee, hasConsent, payeeId, payerId, premium, price, tax, total } = purchase
  const event = {
    type,
    auctionId,
    seq,
    epoch,
    atMs,
    sellerId: book.header.sellerId,
    winnerId: purchase.bidderId,
    currency,
    hammerPrice: price,
    purchaseId: purchase.id,
    payerId,
    payeeId,
    hasConsent,
  }
  if (purchase.hasUnknownCharges) return Object.assign(event, { charged: {} })
  return total === price ? event : Object.assign(event, { charged: { premium, tax, fee } })
}
