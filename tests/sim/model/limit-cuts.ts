/** Models how a spending limit cuts maximums (PADDLE12). */

import { cutMaximum } from '../edit-rule.ts'
import { hasEnded, type ModelLot } from '../model-lot.ts'
import { lower } from '../twins.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

/** What the leader's maximum would be cut to, or `undefined` if their limit covers it. */
export function findCap(model: Model, lot: ModelLot): number | undefined {
  const { price = 0, terms, twin } = lot
  const leader = twin.isSealed ? undefined : twin.highBid(lot)
  if (leader === undefined || !lot.isLot) return undefined

  const headroom = model.sales.publicHeadroom(lot, leader.bidder)
  if (headroom >= leader.max || leader.max === price) return undefined
  return headroom > price ? Math.max(price, lower(terms, headroom)) : price
}

export function capLeader(model: Model, lot: ModelLot): void {
  const cap = findCap(model, lot)
  if (cap === undefined) return

  cutMaximum(lot, lot.twin.highBid(lot)?.bidder as string, cap)
  if (model.holdsLimits) notify(model, lot.owner, lot)
}

/** Raises the price to a lowered reserve, unless that would pass the leader's limit. */
export function meetReserveWithinLimit(model: Model, lot: ModelLot): void {
  const { price, twin } = lot
  const cap = model.holdsLimits ? findCap(model, lot) : undefined
  twin.meetReserve?.(lot)
  if (cap === undefined || (lot.price as number) <= cap) return

  lot.price = price
  capLeader(model, lot)
}

export function capAfterWin(model: Model, won: ModelLot): void {
  const sale = model.sales.ofLot(won)
  if (sale === undefined || !model.holdsLimits || !model.hasBooks) return

  for (const lot of model.lots.values()) {
    const isLed = !hasEnded(lot) && lot.twin.highBid(lot)?.bidder === won.winner
    if (isLed && model.sales.ofLot(lot) === sale) capLeader(model, lot)
  }
}

export function capSealedBids(model: Model, lot: ModelLot): void {
  if (!model.holdsLimits || !lot.twin.isSealed) return

  for (const offer of lot.offers.filter(({ reachedAt }) => reachedAt > 0)) {
    const headroom = Math.max(0, model.sales.publicHeadroom(lot, offer.bidder))
    if (headroom >= offer.max) continue
    offer.max = headroom
    notify(model, lot.owner, lot)
  }
}
