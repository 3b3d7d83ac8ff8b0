/** The office's domains and reads, and its side of the engine's `Office` interface. Rows load in the order of the domains. */

import type { Domain } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import type { Office } from '../engine/office.ts'
import { access } from './access/index.ts'
import { accessReads } from './access/reads.ts'
import { bookEvents } from './billing/book-events.ts'
import { cards } from './billing/cards/index.ts'
import { cardReads } from './billing/cards/reads.ts'
import { approveIfReady } from './billing/cards/saved-cards.ts'
import { consignors } from './billing/consignors/index.ts'
import { followConsignorEdit } from './billing/consignors/link.ts'
import { isRepairingTexts, startTextRepair } from './billing/consignors/lot-texts.ts'
import { findLotConsignor, isBarredConsignor } from './billing/consignors/own-lots.ts'
import { consignorReads } from './billing/consignors/reads.ts'
import { indexing, needsIndexing } from './billing/customers/follow.ts'
import { customers } from './billing/customers/index.ts'
import { isIndexingOffers } from './billing/customers/offer-index.ts'
import { customerReads } from './billing/customers/reads.ts'
import { deposits } from './billing/deposits/index.ts'
import { deriveSome, deriving } from './billing/derive.ts'
import { keepBookOf, recordHammer, voidReopened } from './billing/follow-auctions.ts'
import { giving } from './billing/giving/index.ts'
import { hasExtraLines } from './billing/giving/lines.ts'
import { givingReads } from './billing/giving/reads.ts'
import { trendReads } from './billing/giving/trend-reads.ts'
import { guests } from './billing/guests/index.ts'
import { guestReads } from './billing/guests/reads.ts'
import { handovers } from './billing/handovers/index.ts'
import { handoverReads } from './billing/handovers/reads.ts'
import { billing } from './billing/index.ts'
import { followEarlierErasures } from './billing/invoices/erased-recipients.ts'
import { invoices } from './billing/invoices/index.ts'
import { invoiceReads } from './billing/invoices/reads.ts'
import { letters } from './billing/letters/index.ts'
import { letterReads } from './billing/letters/reads.ts'
import { followDraft } from './billing/lot-moves.ts'
import { followSaleEdit } from './billing/rates/follow-sale-edit.ts'
import { rates } from './billing/rates/index.ts'
import { repriceSome } from './billing/rates/reprice.ts'
import { billingReads } from './billing/reads.ts'
import { resale } from './billing/resale/index.ts'
import { withCorrectedUnits } from './billing/resale/lot-units.ts'
import {
  findCancelledTotal,
  findChangedPrice,
  isSoldOutright,
  withOutcome,
  withPurchases,
} from './billing/resale/outcome.ts'
import { resaleReads } from './billing/resale/reads.ts'
import { refuseReopening } from './billing/resale/reopening.ts'
import { dropsUsedClass, withCorrectedClass } from './billing/tax/classes.ts'
import { tax } from './billing/tax/index.ts'
import { exemptionReads } from './billing/tax/standing-exemptions.ts'
import { copies } from './copies/index.ts'
import { copyReads } from './copies/reads.ts'
import { desk } from './desk/index.ts'
import { liveReads } from './desk/reads.ts'
import { resultRefusal, resultWeight } from './desk/result-refusal.ts'
import { evenings } from './evening/index.ts'
import { exportPage } from './exports/scan.ts'
import { identity } from './identity/index.ts'
import { identityReads } from './identity/reads.ts'
import { intents } from './intents/index.ts'
import { intentReads } from './intents/reads.ts'
import { interests } from './interests/index.ts'
import { interestReads } from './interests/reads.ts'
import { links } from './links/index.ts'
import { linkReads } from './links/reads.ts'
import { regroupReopened } from './links/regroup-bids.ts'
import { marketplace } from './marketplace/index.ts'
import { marketplaceReads } from './marketplace/reads.ts'
import { texts } from './texts/index.ts'
import { textReads } from './texts/reads.ts'

export const officeDomains: readonly Domain[] = [
  access,
  billing,
  invoices,
  resale,
  consignors,
  cards,
  giving,
  identity,
  links,
  marketplace,
  guests,
  evenings,
  letters,
  copies,
  intents,
  customers,
  tax,
  deposits,
  desk,
  rates,
  texts,
  handovers,
  interests,
]

export const officeReads = {
  exportPage,
  ...liveReads,
  resultRefusal,
  resultWeight,
  ...accessReads,
  ...consignorReads,
  ...billingReads,
  bookEvents,
  ...resaleReads,
  ...invoiceReads,
  ...cardReads,
  ...givingReads,
  ...trendReads,
  ...copyReads,
  ...letterReads,
  ...guestReads,
  ...intentReads,
  ...customerReads,
  ...identityReads,
  ...linkReads,
  ...marketplaceReads,
  ...textReads,
  ...exemptionReads,
  ...handoverReads,
  ...interestReads,
}

export const office: Office = {
  isErased: ({ erased }, personId) => erased.has(personId),
  isBarredConsignor,
  findLotConsignor,
  findStaffId: ({ access: { staff } }, email) => staff.findLast((member) => member.email === email)?.id,
  startsTaxExempt: ({ exemptions }, sale, personId) =>
    exemptions.find(personId, sale.sellerId)?.isExempt === true,
  followEntry(state, paddle, needsCard) {
    if (needsCard) state.cardPayers.set(paddle.sale.id, paddle.bidderId, { isAwaited: true })
    else approveIfReady(state, paddle)
  },

  recordHammer,
  correctView: withOutcome,
  correctStanding: withPurchases,
  correctTerms(state, lot, terms) {
    const sale = lot.hasEnded ? state.sales.ofLot(lot) : undefined
    const book = sale && state.books.get(sale.id)
    return withCorrectedUnits(book, lot, withCorrectedClass(book, lot.id, terms))
  },
  findChangedPrice,
  findCancelledTotal,
  isSoldOutright,

  refuseReopening,
  voidReopened,
  followReopening: regroupReopened,

  hasBook: ({ books, group }, saleId) => group.has('invoices') && books.has(saleId),
  isLocked: (state, sale, field, { charges }) =>
    field === 'classes' ? dropsUsedClass(state, sale, charges) : hasExtraLines(state, sale),
  followSaleEdit,
  repriceSome,
  followLotEdit: followConsignorEdit,
  followDraftLot: followDraft,
  followSaleRemoval: keepBookOf,

  // With few earlier sales, the books are ready as soon as they are switched on.
  followNewFeatures(context, previous) {
    const { state } = context
    deriveSome(context)
    followEarlierErasures(state)
    if (state.group.has('counted_book') && !previous.includes(featureNumbers.counted_book))
      startTextRepair(state)
  },
  isCatchingUp(state) {
    const { books, group, incidents } = state
    if (isIndexingOffers(state) || isRepairingTexts(state)) return true
    return books.isReady
      ? needsIndexing(state) && group.has('customer_accounts') && !incidents.isParked(group, indexing)
      : group.has('invoices') && !incidents.isParked(group, deriving)
  },
}
