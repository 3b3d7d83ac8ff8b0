/**
 * Turns events into the rows of the export tables.
 *
 * Invariant: a row depends only on its event and on terms that never change, except for a consignor who is linked after the
 * hammer. No row holds a maximum bid or a reserve.
 * Source: protocol/operating/export-tables.ts; docs/internals/spec.md REPORT5.
 */

import type { HistoryTableName, TableRecord } from '../../../../protocol/operating/export-tables.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import type { DomainState, StreamEvent, StreamKinds } from '../../core/domain.ts'
import { countShownTax } from '../../engine/auctions/sales/charge-classes.ts'
import type { Purchase } from '../billing/book.ts'
import { bookIdOfAuction, bookIdOfRecord } from '../billing/ids.ts'
import { invoicesOf } from '../billing/invoices/invoice.ts'
import { addShares, noShare } from '../billing/invoices/shares.ts'

export interface Table<Name extends HistoryTableName> {
  readonly kind: keyof StreamKinds
  /** Streams that are scanned afterwards. The first kind then has one stream, whose key is empty. */
  readonly laterKind?: keyof StreamKinds
  /** Whether its rows need history that the house removes by age. */
  readonly expires: boolean
  /** `undefined`: the event is not in this table. */
  recordOf(
    event: StreamEvent,
    state: DomainState,
    group: number,
    position: number,
  ): TableRecord<Name> | readonly TableRecord<Name>[] | undefined
}

type Deal = Extract<StreamEvent, { type: 'sale_made' | 'sale_undone' }>

const isDeal = (event: StreamEvent): event is Deal =>
  event.type === 'sale_made' || event.type === 'sale_undone'

/** The purchase that a sale was recorded as, or that was derived from the sale of an earlier release. */
function findPurchase({ books }: DomainState, event: Deal): Purchase | undefined {
  const { auctionId, purchaseId, seq, type, winnerId } = event
  if (purchaseId !== undefined) return books.get(bookIdOfRecord(purchaseId) ?? '')?.purchase(purchaseId)
  if (!books.isReady) return undefined
  const book = books.get(bookIdOfAuction(auctionId)) ?? books.get(auctionId)
  return book
    ?.purchasesOfLot(auctionId)
    .findLast(
      (one) =>
        one.via === 'derived' &&
        one.bidderId === winnerId &&
        (type === 'sale_made' ? one.seq === seq : one.seq < seq),
    )
}

const dealOf = (
  event: Deal,
  parties: Partial<Pick<Purchase, 'id' | 'payerId' | 'payeeId'>> | undefined,
): Omit<TableRecord<'sales'>, 'title'> => ({
  time: event.atMs,
  what: event.type === 'sale_made' ? 'sold' : 'undone',
  auction: event.auctionId,
  seller: event.sellerId,
  buyer: event.winnerId,
  quantity: event.type === 'sale_made' ? (event.quantity ?? 1) : undefined,
  currency: event.currency,
  hammerPrice: event.hammerPrice,
  purchase: parties?.id,
  payer: parties?.payerId,
  payee: parties?.payeeId,
})

function saleOf(event: StreamEvent, state: DomainState): TableRecord<'sales'> | undefined {
  if (!isDeal(event)) return undefined
  const purchase = findPurchase(state, event)
  const { payeeId, payerId, purchaseId: id } = event
  const deal =
    id === undefined ? dealOf(event, purchase) : { ...dealOf(event, { id }), payer: payerId, payee: payeeId }
  return { ...deal, title: purchase?.title ?? state.auctions.get(event.auctionId)?.terms.title }
}

/** `undefined` if no single rate applies. A margin scheme is not a rate of zero. */
function formatTaxRate({ chargeClass, taxBasisPoints }: Purchase): string | undefined {
  const isMixed = chargeClass?.hammerTaxBasisPoints !== chargeClass?.premiumTaxBasisPoints
  return taxBasisPoints === undefined || isMixed || chargeClass?.marginScheme
    ? undefined
    : formatPercent(taxBasisPoints)
}

function billOf(event: StreamEvent, state: DomainState): TableRecord<'bills'> | undefined {
  if (!isDeal(event)) return undefined
  const purchase = findPurchase(state, event)
  const deal = dealOf(event, purchase)
  if (purchase !== undefined) {
    const { consignorId: consignor, payeeId: seller, payerId: buyer, title } = purchase
    const { fee, premium, tax }: Partial<Purchase> = purchase.hasUnknownCharges ? {} : purchase
    const commission =
      consignor === undefined ? undefined : purchase.commission + countShownTax(purchase.commissionTax)
    const taxPercent = formatTaxRate(purchase)
    return { ...deal, buyer, seller, title, premium, tax, fee, taxPercent, consignor, commission }
  }
  const auction = state.auctions.get(event.auctionId)
  const { fee, premium, tax } = event.charged ?? { premium: 0, tax: 0, fee: 0 }
  const bill = {
    ...deal,
    title: auction?.terms.title ?? '',
    premium,
    tax,
    fee,
    taxPercent: undefined,
    consignor: undefined,
    commission: undefined,
  }
  // The winner of a reverse auction supplies, and its owner pays.
  return auction?.format.direction === 'falling' ? { ...bill, buyer: bill.seller, seller: bill.buyer } : bill
}

/** A credit note that cancels a lot ends its allowances too, because the lot's `undone` row has its full amounts. */
function listAllowances(event: StreamEvent, { books }: DomainState): TableRecord<'charges'>[] {
  if (event.type !== 'line_reduced' && event.type !== 'credit_note_issued') return []
  const book = books.getAny(event.bookId)
  const earlier = invoicesOf(book).byId.get(event.invoiceId)?.reductions ?? []
  const isEnd = event.type === 'credit_note_issued'
  const reductions = isEnd ? earlier.filter(({ position }) => event.positions.includes(position)) : [event]
  return reductions.flatMap((reduction) => {
    const purchase = book.purchase(reduction.lineId)
    if (purchase === undefined) return []
    const { auctionId: auction, currency, id, payeeId, payerId, title } = purchase
    const { fee, premium, price, tax } = addShares(noShare, reduction, isEnd ? 1 : -1)
    return {
      time: event.atMs,
      what: 'allowance',
      auction,
      seller: payeeId,
      buyer: payerId,
      quantity: undefined,
      currency,
      hammerPrice: price,
      title,
      premium,
      tax,
      fee,
      taxPercent: formatTaxRate(purchase),
      purchase: id,
      payer: payerId,
      payee: payeeId,
      consignor: undefined,
      commission: undefined,
    }
  })
}

function bidOf(event: StreamEvent, { auctions }: DomainState): TableRecord<'bids'> | undefined {
  if (event.type !== 'bid_placed' && event.type !== 'bid_retracted') return undefined
  if (event.type === 'bid_retracted' && event.renamed) return undefined

  const secret = event.type === 'bid_placed' ? event.secret : undefined
  const terms = auctions.get(event.auctionId)?.terms
  return {
    time: event.atMs,
    what: secret === undefined ? 'retracted' : 'placed',
    auction: event.auctionId,
    seq: event.seq,
    bidder: secret?.bidderId,
    alias: event.bidder,
    currency: terms?.currency ?? '',
    price: event.price,
    request: secret?.requestId,
    multiplier: terms?.multiplier,
  }
}

function sealedBidOf(event: StreamEvent, { auctions }: DomainState): TableRecord<'sealed-bids'> | undefined {
  if (event.type !== 'bid_unsealed') return undefined
  const { amount, atMs: time, auctionId: auction, bidder: alias, bidderId: bidder, order } = event
  const offers = event.offers.map(({ price, quantity }) => `${quantity}@${price}`).join(' ') || undefined
  const terms = auctions.get(auction)?.terms
  return {
    time,
    auction,
    order,
    bidder,
    alias,
    currency: terms?.currency ?? '',
    amount,
    offers,
    multiplier: terms?.multiplier,
  }
}

function depositOf(event: StreamEvent): TableRecord<'deposits'> | undefined {
  if (event.type === 'deposit_recorded') {
    const { amount, atMs: time, bidderId: bidder, currency, kind: what, reference, saleId: sale } = event
    return { time, what, sale, auction: undefined, bidder, currency, amount, reference }
  }
  if (event.type !== 'deposit_forfeited') return undefined
  const { atMs: time, auctionId: auction, currency, deposit: amount, payerId: bidder } = event
  return { time, what: 'forfeited', sale: undefined, auction, bidder, currency, amount, reference: undefined }
}

const sideOf = ({ isBuy }: { readonly isBuy: boolean }): string => (isBuy ? 'buy' : 'sell')

function orderOf(event: StreamEvent, { exchange }: DomainState): TableRecord<'orders'> | undefined {
  if (!('session' in event)) return undefined
  const ending = event.type === 'order_ended' ? event.reason : undefined
  return {
    time: event.atMs,
    what: event.type.slice('order_'.length),
    book: event.bookId,
    trader: event.bidderId,
    session: event.session,
    number: event.number,
    order: 'orderId' in event ? event.orderId : undefined,
    side: 'isBuy' in event ? sideOf(event) : undefined,
    // A refused order may name a book that is created later.
    currency: 'price' in event ? exchange.books.get(event.bookId)?.terms.quote : undefined,
    price: 'price' in event ? event.price : undefined,
    quantity: 'quantity' in event ? event.quantity : undefined,
    left: 'left' in event ? event.left : undefined,
    fee: 'fee' in event ? event.fee : undefined,
    reason: event.type === 'order_refused' ? event.code : ending,
  }
}

function tradeOf(event: StreamEvent, { exchange }: DomainState): TableRecord<'trades'> | undefined {
  if (event.type !== 'trade_made') return undefined
  const { atMs: time, bookId: book, orderId: restingOrder, price, quantity, seq } = event
  const currency = exchange.books.get(book)?.terms.quote ?? ''
  return { time, book, seq, restingOrder, side: sideOf(event), currency, price, quantity }
}

function actOf(
  event: StreamEvent,
  _: DomainState,
  group: number,
  position: number,
): TableRecord<'acts'> | undefined {
  if (event.type !== 'act_done') return undefined
  const { act, actor, atMs: time, object, reason, request, role } = event
  return { time, act, object, role, actor, request, reason, group, position }
}

export const tables: { readonly [Name in HistoryTableName]: Table<Name> } = {
  sales: { kind: 'sales', expires: false, recordOf: saleOf },
  bills: { kind: 'sales', expires: true, recordOf: billOf },
  charges: {
    kind: 'sales',
    laterKind: 'billing',
    expires: true,
    recordOf: (event, state) => billOf(event, state) ?? listAllowances(event, state),
  },
  bids: { kind: 'auction', expires: true, recordOf: bidOf },
  'sealed-bids': { kind: 'dossier', expires: true, recordOf: sealedBidOf },
  deposits: { kind: 'sales', expires: false, recordOf: depositOf },
  orders: { kind: 'account', expires: true, recordOf: orderOf },
  trades: { kind: 'book', expires: false, recordOf: tradeOf },
  acts: { kind: 'house', expires: false, recordOf: actOf },
}
