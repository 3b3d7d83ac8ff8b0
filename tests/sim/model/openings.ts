/** Models creating and opening an auction. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { makeLive } from '../live-rule.ts'
import { areLawful, fallingPriceOf, findClose, hiddenIn, type ModelLot } from '../model-lot.ts'
import { sortAbsenteeBids, type Twin, twinOf } from '../twins.ts'
import { UnitSale } from '../unit-sale.ts'
import { placeBid } from './bids.ts'
import { alignGroup } from './deadlines.ts'
import { emit, emitCreation, emitPrivate, tellSale } from './events.ts'
import { capLeader } from './limit-cuts.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'
import { pickOwner } from './owners.ts'

export function createAuction(model: Model, command: Extract<Command, { type: 'create_auction' }>): Reply {
  const { auctionId } = command
  const sale = model.sales.get(auctionId.split(':')[0] as string)
  const liveSale = sale?.terms.mode === 'live' ? sale : undefined
  const { usesHouseIncrements, ...terms } = liveSale ? makeLive(command.terms) : command.terms
  const ofHouse = usesHouseIncrements === true ? model.settings.increments?.[terms.currency] : undefined
  if (!areLawful(terms)) return { ok: false, code: 'terms_invalid' }
  if (model.removal.removed.has(auctionId)) return { ok: false, code: 'auction_exists' }
  const known = model.lots.get(auctionId)
  // A request that names no increment table matches whichever table the auction was given.
  const asked = usesHouseIncrements === true ? { ...terms, increments: known?.terms.increments } : terms
  if (known !== undefined)
    return known.seller === command.subject && JSON.stringify(known.terms) === JSON.stringify(asked)
      ? { ok: true, type: 'auction', auctionId, seq: known.seq }
      : { ok: false, code: 'auction_exists' }
  const refusal = model.sales.refuseLot(command)
  if (refusal !== undefined) return refusal
  const owner = pickOwner(model, command.serverId)
  const opensAt = Math.max(terms.opensAtMs ?? 0, model.atMs)
  const lot: ModelLot = {
    id: auctionId,
    ordinal: model.lots.size + 1,
    endedAt: undefined,
    twin: twinOf(terms) as Twin,
    seller: command.subject,
    terms: ofHouse === undefined ? terms : { ...terms, increments: ofHouse },
    owner,
    offers: [],
    bidCount: 0,
    price: undefined,
    status: opensAt > model.atMs ? 'scheduled' : 'open',
    opensAt,
    closesAt: findClose(terms, opensAt),
    pausedAt: undefined,
    seq: 0,
    version: 1,
    reserveCuts: 0,
    bound: new Map(),
    softExtensions: 0,
    winner: undefined,
    hammerPrice: undefined,
    acceptedBids: new Map(),
    ...(twinOf(terms)?.hasUnits && { units: new UnitSale(terms) }),
    left: new Map(),
    ...(auctionId.includes(':') && { isLot: true as const }),
    ...(liveSale && { liveSale }),
    ...hiddenIn(terms),
  }
  model.lots.set(auctionId, lot)
  emitCreation(model, command, auctionId)
  model.sales.ofLot(lot)?.lots.push(lot)
  if (lot.status === 'scheduled') alignGroup(model, lot, 'operator')
  owner.lots.add(lot)
  if (lot.status === 'open') startBidding(model, lot)
  if (liveSale) {
    const listed = { saleId: liveSale.id, number: auctionId.split(':')[1], seq: 0, status: 'scheduled' }
    model.events.push({ type: 'lot_changed', atMs: model.atMs, ...listed })
  }
  notify(model, owner, lot)
  return { ok: true, type: 'auction', auctionId, seq: lot.seq }
}

export function startBidding(model: Model, lot: ModelLot): void {
  const falling = fallingPriceOf(lot, model.atMs)
  if (falling !== undefined) lot.falling = falling
  emit(model, lot, { type: 'auction_opened', closesAt: lot.closesAt, schedule: lot.falling?.schedule })
  tellSale(model, lot)
  bidForAbsent(model, lot)
}

/** At the call, the leader of the advance bids keeps only as much of their maximum as their limit leaves. */
function callLeader(model: Model, lot: ModelLot): void {
  const leader = lot.twin.highBid(lot)
  if (!model.hasWaitingBook || leader === undefined) return

  capLeader(model, lot)
  emitPrivate(model, lot, 'leading', leader.bidder, lot.price ?? 0, lot.twin.askingBid(lot))
}

/** Places the absentee bids when a lot opens, and tells each bidder where they stand. */
export function bidForAbsent(model: Model, lot: ModelLot): void {
  // The call places no advance bid again, so each bidder's row still answers a retry.
  if (lot.liveSale?.terms.showsAdvanceBids) {
    callLeader(model, lot)
    return
  }

  const capped = [...lot.left].map(([bidder, amount]): [string, number] => [
    bidder,
    Math.min(amount, model.sales.publicHeadroom(lot, bidder)),
  ])
  const left = sortAbsenteeBids(lot.terms, capped)
  const cut = capped.filter(([bidder, amount]) => amount !== lot.left.get(bidder)).map(([bidder]) => bidder)
  lot.isOpening = true
  lot.left.clear()
  for (const { bidder } of lot.offers) model.requests.leave(`bidder ${lot.id} ${bidder}`)
  for (const [bidder, amount] of left) {
    const requestId = `absentee-${lot.offers.findIndex((offer) => offer.bidder === bidder) + 1}`
    const command = { subject: bidder, requestId, auctionId: lot.id, amount, kind: 'max' }
    if (!placeBid(model, { type: 'place_bid', ...command } as Extract<Command, { type: 'place_bid' }>).ok)
      emitPrivate(model, lot, 'outbid', bidder, lot.price ?? lot.terms.openingBid, lot.twin.askingBid(lot))
    else if (model.holdsLimits && cut.includes(bidder)) notify(model, lot.owner, lot)
  }
  lot.isOpening = false
  const leader = lot.twin.highBid(lot)
  if (left.length > 0 && leader !== undefined)
    emitPrivate(model, lot, 'leading', leader.bidder, lot.price as number, lot.twin.askingBid(lot))
}
