/**
 * Decides whether a lot may be reopened: only an untouched result may, unless staff have named all that happened to it since.
 *
 * Source: docs/internals/spec.md CLERK7, RESALE11.
 */

import { count, flag, list, message, text, type ValueOf } from '../../../../../lib/wire/codec.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { type LaterWork, laterWorkKinds } from '../../../../../protocol/sales/later-work.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import { refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { isLastToEnd } from '../../../engine/auctions/sales/reopen-lot.ts'
import type { Reopening } from '../../../engine/office.ts'
import { type Book, isLive, type Purchase, reopenedReason } from '../book.ts'
import { coverOf, invoiceOf } from '../cards/cover.ts'
import { findAccount } from '../consignors/accounts.ts'
import { findNetPrice } from '../invoices/follow.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findRelease } from '../lot-moves.ts'
import { resolveParty } from '../shared-bills.ts'
import { refuseEarlierReopening } from './earlier-reopening.ts'
import { listOffers, listRelistings } from './offers.ts'
import { findBookOfLot } from './outcome.ts'
import { isPaid } from './purchase-checks.ts'
import { findStatus } from './resell.ts'

/** This many names fit into the `field` of a rejection. */
const kindsPerRefusal = 6

/** The purchase that the lot's close recorded, if this one is that purchase or corrects it. */
function findPurchaseAtClose(book: Book, auction: Auction, purchase: Purchase): Purchase | undefined {
  let first = purchase
  while (first.via === 'correction') first = book.purchase(first.replaces as string) as Purchase

  // A paper result either ends its lot, or replaces the result of the bidding afterwards.
  if (first.via === 'paper')
    return auction.lot?.named?.onPaper && first.soldAtMs <= auction.endedAtMs ? first : undefined
  return ['hammer', 'buy_now', 'relisting', 'derived'].includes(first.via) ? first : undefined
}

/** New rates, a tax exemption and a link also replace a purchase, but the next close applies them again. */
function isSameDeal(book: Book, atClose: Purchase, now: Purchase): boolean {
  return (
    resolveParty(book, now.bidderId).has(atClose.bidderId) &&
    now.price === atClose.price &&
    now.quantity === atClose.quantity &&
    now.value === atClose.value &&
    now.chargeClass?.name === atClose.chargeClass?.name
  )
}

/** A deposit goes to an invoice by itself, so it counts only if it has paid the whole invoice. */
function hasPayment(book: Book, purchase: Purchase): boolean {
  if (isPaid(book, purchase) || coverOf(book, purchase.payerId).covered.get(purchase.id)) return true

  const invoice = invoiceOf(book, purchase.id)
  if (invoice === undefined || invoice.held <= 0) return false
  return invoice.acts.some(
    (act) => act.type === 'payment_recorded' && act.method !== 'deposit' && !invoice.undone.has(act.id),
  )
}

function isSettledWithConsignor(book: Book, { consignorId }: Purchase, sinceMs: number): boolean {
  if (consignorId === undefined) return false
  const { payouts, settlement } = findAccount(book, consignorId)
  return [...payouts, settlement].some((entry) => entry !== undefined && entry.atMs >= sinceMs)
}

function describePurchase(
  book: Book,
  auction: Auction,
  purchase: Purchase,
): Partial<Record<LaterWork, boolean>> {
  const { id: purchaseId, payerId, price } = purchase
  const invoices = invoicesOf(book)
  const { lineages } = invoices
  const isOnItsWay =
    lineages.describe(purchaseId) !== undefined ||
    lineages.isProviderAsked(purchaseId) ||
    lineages.get(purchaseId).packedFor !== undefined
  const isCollected = invoices.isHandedOver(purchaseId)
  const isLost = invoices.lost.has(purchaseId)
  const waitingDiscounts = invoices.byPayer.get(payerId)?.listDiscounts(purchaseId) ?? []
  const atClose = findPurchaseAtClose(book, auction, purchase)
  return {
    collected: isCollected,
    shipping: !isCollected && isOnItsWay,
    lost: isLost,
    paid: hasPayment(book, purchase),
    discounted: !isLost && (findNetPrice(book, purchase) < price || waitingDiscounts.length > 0),
    written_off: (invoiceOf(book, purchaseId)?.writtenOff ?? 0) > 0,
    corrected: atClose !== undefined && !isSameDeal(book, atClose, purchase),
    resold: atClose === undefined,
    settled: isSettledWithConsignor(book, purchase, auction.endedAtMs),
  }
}

/** Whether the lot has lost its buyer since it last ended. */
function isCancelled(book: Book, auction: Auction): boolean {
  const purchases = book.purchasesOfLot(auction.id)
  const voided = purchases.at(-1)?.voided
  if (voided === undefined || purchases.some(isLive)) return false
  return voided.reason !== reopenedReason && voided.atMs >= auction.endedAtMs
}

/** All that has happened to an ended lot's result, other than an invoice. `isLatest` is as in `Reopening`. */
function listLaterWork(state: DomainState, book: Book, auction: Auction, isLatest: boolean): LaterWork[] {
  const hasOpenOffer = listOffers(book, auction).some(
    (offer) => findStatus(state, book, offer, state.group.lastAtMs) === 'open',
  )
  const findings: Partial<Record<LaterWork, boolean>>[] = [
    { cancelled: isCancelled(book, auction), offered: hasOpenOffer },
    ...book
      .purchasesOfLot(auction.id)
      .filter(isLive)
      .map((purchase) => describePurchase(book, auction, purchase)),
  ]
  const found = laterWorkKinds.filter((kind) => findings.some((finding) => finding[kind]))

  // A saved card may be charged at the hammer, so a payment does not stop the clerk from undoing the latest one.
  return isLatest ? found.filter((kind) => kind !== 'paid') : found
}

/** The `field` of a refusal for later work lists the kinds that `override` lacks, separated by commas. */
export function refuseReopening(
  state: DomainState,
  auction: Auction,
  { isLatest, override }: Reopening,
): Rejected | undefined {
  const book = findBookOfLot(state, auction)
  if (book === undefined) return undefined
  if (findRelease(book, auction)) return refuseState('released')
  if (!state.group.has('kept_results')) return refuseEarlierReopening(book, auction, isLatest)

  // Nobody can override this, because two auctions would then sell one lot.
  if (listRelistings(book, auction).length > 0) return refuseState('relisted')

  const unnamed = listLaterWork(state, book, auction, isLatest).filter((kind) => !override.includes(kind))
  return unnamed.length === 0 ? undefined : refuseState(unnamed.slice(0, kindsPerRefusal).join())
}

export const reopeningView = message('what reopening would undo', {
  /** The hammer prices of the lot's live purchases. */
  hammerTotal: count,
  isInvoiced: flag,
  hasPayment: flag,
  /** What staff must override. */
  laterWork: list(text()),
})

/** What reopening this one lot would undo, for a question to staff. `undefined` while the lot has not ended. */
export function previewReopening(
  state: DomainState,
  auction: Auction,
): ValueOf<typeof reopeningView> | undefined {
  const book = auction.hasEnded ? findBookOfLot(state, auction) : undefined
  if (book?.sale === undefined) return undefined

  const purchases = book.purchasesOfLot(auction.id).filter(isLive)
  return {
    hammerTotal: purchases.reduce((sum, { price }) => addCapped(sum, price), 0),
    isInvoiced: purchases.some(({ id }) => invoiceOf(book, id) !== undefined),
    hasPayment: purchases.some((purchase) => hasPayment(book, purchase)),
    laterWork: listLaterWork(state, book, auction, isLastToEnd(book.sale, auction.id)),
  }
}
