/**
 * Turns the sales of earlier releases into purchases, a few at the start of each log entry. Owners send heartbeats without a
 * pause until that is done (conduct.ts).
 *
 * It reads the `sales` stream, whose events have a `purchaseId` since the books exist. Charges come from the event, or from the
 * sale's terms if those cannot have changed. Otherwise the purchase says that they are unknown.
 *
 * Source: docs/internals/spec.md PURCHASE6.
 */
import { billOf, chargesOn } from '../../../../protocol/sales/charges.ts'
import type { ApplyContext, DomainState, Job, StreamEvent } from '../../core/domain.ts'
import { rowCountOf } from '../../engine/auctions/archive.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { type Book, isLive, reopenedReason } from './book.ts'
import { type BookHeader, purchaseVoided } from './events.ts'
import { hasBidInPerson } from './follow-auctions.ts'
import { bookIdOfAuction } from './ids.ts'
import { factsOfLot, type LotFacts, type PurchaseCharges, writePurchase } from './purchases.ts'

type SaleEvent = Extract<StreamEvent, { type: 'sale_made' | 'sale_undone' }>

export const deriving: Job = { name: 'derive_purchases' }

/** One step reads at most this many events of the stream. */
const eventsPerStep = 128
/** It also stops once the auctions that it has looked at have this many rows, because they may come from the archive. */
const rowsPerStep = 2_000

function isUnbooked(event: StreamEvent): event is SaleEvent {
  return (event.type === 'sale_made' || event.type === 'sale_undone') && event.purchaseId === undefined
}

export function deriveSome(context: ApplyContext): void {
  const { books, group } = context.state
  if (!books.isReady && group.has('invoices')) context.runJob(deriving, () => takeStep(context))
}

function takeStep(context: ApplyContext): void {
  const { auctions, books, changes, past } = context.state
  const { row } = books
  changes.touch(row)
  const page = past.eventsAfter('sales', '', row.derivedTo, eventsPerStep)
  let rows = 0
  for (const { event, position } of page) {
    if (rows >= rowsPerStep) return
    row.derivedTo = position
    if (!isUnbooked(event)) continue
    const auction = auctions.get(event.auctionId)
    rows += auction === undefined ? 0 : rowCountOf(auction)
    derive(context, event, position, auction)
  }
  // The history lacks the events of this entry, which may have sold a lot before it switched the feature on.
  row.isDerived = page.length < eventsPerStep && !context.events.some(isUnbooked)
}

function derive(
  context: ApplyContext,
  event: SaleEvent,
  position: number,
  auction: Auction | undefined,
): void {
  const { atMs: soldAtMs, auctionId, epoch, hammerPrice: price, seq, winnerId: bidderId } = event
  const { state } = context
  // Before sales existed, an ordinary auction could have an id like a lot's.
  const bookId = auction !== undefined && auction.lot === undefined ? auctionId : bookIdOfAuction(auctionId)
  const book = state.books.open(bookId, () => describe(event, bookId === auctionId, auction))
  if (event.type === 'sale_undone') {
    for (const { id: purchaseId, via } of book.purchasesOfLot(auctionId).filter(isLive))
      if (via === 'derived') book.write(context, purchaseVoided, { purchaseId, seq, reason: reopenedReason })
    return
  }
  const winner = auction?.bidderOf(bidderId)
  const isStandalone = book.header.kind === 'auction'
  const lot: LotFacts = auction
    ? factsOfLot(auction)
    : { auctionId, title: '', value: undefined, fee: undefined, isReverse: false, seq, epoch }
  const hasConsent = isStandalone || (winner !== undefined && hasBidInPerson(winner))
  // Once a standalone auction is removed, nothing says whether it was a reverse auction, in which the seller pays.
  const charges = isStandalone && !auction ? undefined : findCharges(state, book, event, position, auction)
  const sold = {
    lot,
    via: 'derived',
    bidderId,
    price,
    quantity: event.quantity,
    hasConsent,
  } as const
  writePurchase(context, book, sold, { charges, seq, epoch, soldAtMs })
}

function describe({ currency, sellerId }: SaleEvent, isAuction: boolean, auction?: Auction): BookHeader {
  const title = isAuction ? (auction?.terms.title ?? '') : ''
  return { kind: isAuction ? 'auction' : 'sale', sellerId, auctioneers: [], currency, title }
}

function findCharges(
  { ledger }: DomainState,
  { header, sale }: Book,
  { charged, hammerPrice }: SaleEvent,
  position: number,
  auction: Auction | undefined,
): PurchaseCharges | undefined {
  const nothing = { premium: 0, tax: 0, fee: 0, taxBasisPoints: 0 }
  if (header.kind === 'auction') return nothing
  const terms = sale?.conditionsVersion === 1 ? sale.charges : undefined
  const rate = terms && { taxBasisPoints: terms.taxBasisPoints }
  if (charged !== undefined) {
    const { fee, premium, tax } = charged
    if (premium === undefined || tax === undefined || fee === undefined) return undefined
    return { premium, tax, fee, ...(rate ?? (tax === 0 && { taxBasisPoints: 0 })) }
  }
  // Since the ledger exists, an event without charges means that there were none.
  if (ledger.isOpen && position > ledger.base) return { ...nothing, ...rate }
  const bill = terms && auction && billOf(chargesOn(terms, auction.terms.lotTerms?.fee), hammerPrice)
  return bill && { premium: bill.premium, tax: bill.tax, fee: bill.fee, ...rate }
}
