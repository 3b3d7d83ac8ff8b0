/** Models the end of an auction, and what its bidders are told. */

import { alias, committedTo, type ModelLot, openedReserve } from '../model-lot.ts'
import { countUnits } from '../sale-book.ts'
import type { UnitSale } from '../unit-sale.ts'
import { emit, emitPrivate, tellSale } from './events.ts'
import { capAfterWin, capSealedBids } from './limit-cuts.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

/** Closes an auction, at its deadline or at its seller's request. */
export function closeLot(model: Model, lot: ModelLot): void {
  const { hidden } = lot
  if (hidden === undefined || (!hidden.isRevealing && hidden.of.size === 0)) {
    capSealedBids(model, lot)
    endLot(model, lot, lot.twin.hammer(lot))
    return
  }
  if (!hidden.isRevealing) {
    hidden.isRevealing = true
    lot.status = 'open'
    lot.pausedAt = undefined
    lot.closesAt = model.atMs + hidden.revealForMs
    const { closesAt } = lot
    emit(model, lot, { type: 'reveal_started', closesAt })
    const base = { auctionId: lot.id, seq: lot.seq, atMs: model.atMs }
    for (const bidderId of committedTo(lot))
      model.events.push({ type: 'reveal_due', ...base, bidderId, closesAt })
    notify(model, lot.owner, lot)
    return
  }
  for (const offer of lot.offers) if (hidden.of.has(offer.bidder)) offer.reachedAt = 0
  endLot(model, lot, lot.twin.hammer(lot))
  const { currency } = lot.terms
  for (const payerId of committedTo(lot)) {
    emitPrivate(model, lot, 'lost', payerId, lot.hammerPrice ?? 0)
    const base = { type: 'deposit_forfeited', auctionId: lot.id, seq: lot.seq, atMs: model.atMs }
    if (hidden.deposit > 0)
      model.events.push({ ...base, sellerId: lot.seller, payerId, currency, deposit: hidden.deposit })
  }
}

export function endLot(
  model: Model,
  lot: ModelLot,
  hammer: { readonly winner: string; readonly price: number } | undefined,
): void {
  if (lot.units !== undefined) {
    endUnits(model, lot, lot.units)
    return
  }
  const { isSealed } = lot.twin
  const standing = lot.offers.filter(({ reachedAt }) => reachedAt > 0)
  const bidders = standing.map((offer) => offer.bidder)
  if (isSealed) {
    const reserve = openedReserve(lot.terms, hammer !== undefined)
    const lost = lot.hidden?.of.size ?? 0
    const more = lost === 0 ? {} : { unrevealed: lost, forfeited: lost * (lot.hidden?.deposit ?? 0) }
    emit(model, lot, { type: 'bids_opened', bidCount: bidders.length, reserve, ...more })
  }
  retireLot(model, lot)
  if (hammer === undefined) {
    lot.status = 'passed'
    emit(model, lot, { type: 'auction_passed' })
    tellSale(model, lot)
    for (const bidder of bidders) emitPrivate(model, lot, 'lost', bidder, lot.price ?? 0)
    notify(model, lot.owner, lot)
    return
  }
  lot.status = 'sold'
  lot.winner = hammer.winner
  lot.hammerPrice = hammer.price
  emit(model, lot, { type: 'auction_sold', hammerPrice: hammer.price, winner: alias(lot, hammer.winner) })
  tellSale(model, lot)
  const { multiplier: quantity } = lot.terms
  const total = hammer.price * countUnits(lot)
  for (const bidder of bidders) {
    const hasWon = bidder === hammer.winner
    emitPrivate(model, lot, hasWon ? 'won' : 'lost', bidder, hammer.price)
    if (hasWon && quantity) Object.assign(model.events.at(-1) as object, { quantity, total })
  }
  model.events.push({
    type: 'sale_made',
    auctionId: lot.id,
    seq: lot.seq,
    atMs: model.atMs,
    sellerId: lot.seller,
    winnerId: hammer.winner,
    currency: lot.terms.currency,
    hammerPrice: total,
    ...(quantity && { quantity }),
    ...model.sales.charged(lot, total),
  })
  capAfterWin(model, lot)
  notify(model, lot.owner, lot, 2)
  model.outboxEntries.push(`WON_AUCTION ${lot.id} ${hammer.winner}`)
  lot.isBooked = model.hasBooks
  for (const bidder of bidders)
    if (bidder !== hammer.winner) model.outboxEntries.push(`END_OF_AUCTION ${lot.id} ${bidder}`)
}

/** Ends a multi-unit auction: each winner is told their allocation, and all others that they lost. */
function endUnits(model: Model, lot: ModelLot, units: UnitSale): void {
  const bidders = lot.offers.map(({ bidder }) => bidder)
  const standing = bidders.filter((bidder) => units.bidsOf(bidder).length > 0)
  const result = units.result()
  const reserve = openedReserve(lot.terms, result !== undefined)
  emit(model, lot, { type: 'bids_opened', bidCount: units.count, reserve })
  retireLot(model, lot)
  lot.status = result === undefined ? 'passed' : 'sold'
  const { allocations = [], price = 0, winner = '' } = result ?? {}
  if (result === undefined) emit(model, lot, { type: 'auction_passed' })
  else {
    lot.winner = winner
    lot.hammerPrice = price
    const shown = allocations.map(({ bidder, ...rest }) => ({ bidder: alias(lot, bidder), ...rest }))
    emit(model, lot, {
      type: 'auction_sold',
      hammerPrice: price,
      winner: alias(lot, winner),
      allocations: shown,
    })
  }
  for (const { bidder, quantity, total } of allocations) {
    const base = { auctionId: lot.id, seq: lot.seq, atMs: model.atMs }
    model.events.push({ type: 'won', ...base, bidderId: bidder, price, quantity, total })
    const sale = { sellerId: lot.seller, winnerId: bidder, currency: lot.terms.currency }
    model.events.push({
      type: 'sale_made',
      ...base,
      ...sale,
      hammerPrice: total,
      quantity,
      ...model.sales.charged(lot, total),
    })
    model.outboxEntries.push(`WON_AUCTION ${lot.id} ${bidder}`)
  }
  const isWinner = (one: string): boolean => allocations.some(({ bidder }) => bidder === one)
  for (const bidder of standing) if (!isWinner(bidder)) emitPrivate(model, lot, 'lost', bidder, price)
  notify(model, lot.owner, lot, allocations.length + 1)
  if (result === undefined) return
  for (const bidder of bidders)
    if (!isWinner(bidder)) model.outboxEntries.push(`END_OF_AUCTION ${lot.id} ${bidder}`)
}

export function retireLot(model: Model, lot: ModelLot): void {
  lot.owner.lots.delete(lot)
  lot.pausedAt = undefined
  lot.endedAt = model.atMs
  model.archive.ended(lot)
}
