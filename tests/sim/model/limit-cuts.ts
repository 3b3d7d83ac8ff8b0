/** Models how a spending limit cuts maximums and restores them (PADDLE12). */

import { cutMaximum } from '../edit-rule.ts'
import { hasEnded, type ModelLot } from '../model-lot.ts'
import type { SaleLot } from '../sale-book.ts'
import { lower, type TwinOffer } from '../twins.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

function findHeadroom(model: Model, lot: ModelLot, bidder: string): number {
  const isBeingCalled = (other: SaleLot): boolean => {
    const { liveSale, status } = other as ModelLot
    return model.holdsLimits && liveSale !== undefined && status === 'open'
  }
  return model.sales.publicHeadroom(lot, bidder, isBeingCalled)
}

const findLastSeq = ({ log }: ModelLot, bidder: string): number | undefined =>
  log?.findLast(({ by }) => by === bidder)?.seq

function findUncut(lot: ModelLot, { bidder, max }: TwinOffer): number {
  const cut = lot.cuts?.get(bidder)
  return cut?.max === max && cut.seq === findLastSeq(lot, bidder) ? cut.from : max
}

/** What the leader's limit would make of their maximum, or `undefined` if it would stay. */
export function findCap(model: Model, lot: ModelLot): number | undefined {
  const { price = 0, terms, twin } = lot
  const leader = twin.isSealed ? undefined : twin.highBid(lot)
  if (leader === undefined || !lot.isLot) return undefined

  const uncut = findUncut(lot, leader)
  const headroom = findHeadroom(model, lot, leader.bidder)
  const cut = headroom > price ? Math.max(price, lower(terms, headroom)) : price
  const cap = headroom >= uncut ? uncut : cut
  if (cap <= leader.max) return cap === leader.max ? undefined : cap

  const restored = { ...lot, offers: [{ ...leader, max: cap }] }
  twin.meetReserve?.(restored)
  return restored.price === price ? cap : undefined
}

/** Whether the leader's limit would give back some of their maximum. */
export function isRestorable(model: Model, lot: ModelLot): boolean {
  const leader = lot.cuts === undefined || hasEnded(lot) ? undefined : lot.twin.highBid(lot)
  return leader !== undefined && (findCap(model, lot) ?? 0) > leader.max
}

export function capLeader(model: Model, lot: ModelLot): void {
  const cap = findCap(model, lot)
  if (cap === undefined) return

  const leader = lot.twin.highBid(lot) as TwinOffer
  const { bidder } = leader
  const from = findUncut(lot, leader)
  if (cap < leader.max) cutMaximum(lot, bidder, cap)
  else restoreMaximum(lot, leader, cap)
  if (!model.holdsLimits) return

  lot.cuts ??= new Map()
  lot.cuts.set(bidder, { from, max: cap, seq: findLastSeq(lot, bidder) })
  notify(model, lot.owner, lot)
}

function restoreMaximum(lot: ModelLot, leader: TwinOffer, max: number): void {
  if (lot.undo?.by === leader.bidder) lot.undo = undefined

  const beforeLastBid = lot.undo?.offers.find(({ bidder }) => bidder === leader.bidder)
  const bid = lot.log?.findLast(({ by, placedMax = 0 }) => by === leader.bidder && placedMax >= max)
  for (const held of [leader, beforeLastBid, bid]) if (held !== undefined) held.max = max
}

/** Call at the end of every entry. */
export function restoreCutMaximums(model: Model): void {
  for (const lot of model.lots.values()) if (isRestorable(model, lot)) capLeader(model, lot)
}

/** Raises the price to a lowered reserve, unless that would pass the leader's limit. */
export function meetReserveWithinLimit(model: Model, lot: ModelLot): void {
  if (isRestorable(model, lot)) capLeader(model, lot)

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
    const headroom = Math.max(0, findHeadroom(model, lot, offer.bidder))
    if (headroom >= offer.max) continue
    offer.max = headroom
    notify(model, lot.owner, lot)
  }
}
