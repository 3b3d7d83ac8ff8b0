/** Models a bidder's commands in every format. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { bind, cutMaximum, isReleased } from '../edit-rule.ts'
import { takesAdvanceBids } from '../live-rule.ts'
import { lowerMaximum } from '../lowering-rule.ts'
import { alias, bidsOf, hasEnded, type ModelLot, putBack, standingOf, takesAbsentee } from '../model-lot.ts'
import { countUnits } from '../sale-book.ts'
import type { Twin } from '../twins.ts'
import type { UnitSale } from '../unit-sale.ts'
import { applySoftClose } from './deadlines.ts'
import { endLot } from './endings.ts'
import { emit, emitAct, emitPrivate } from './events.ts'
import { capLeader, findCap, isRestorable } from './limit-cuts.ts'
import type { Model } from './model.ts'
import { notifyLatest } from './outbox.ts'

function refuseUnlessBiddable(
  model: Model,
  lot: ModelLot,
  subject: string,
  isMaximum = false,
): Reply | undefined {
  if (lot.seller === subject) return { ok: false, code: 'own_auction' }
  if (isMaximum && takesAdvanceBids(lot)) return model.sales.refuseStranger(lot, subject)
  if (lot.status === 'open' && model.atMs < lot.closesAt && lot.hidden?.isRevealing !== true)
    return model.sales.refuseStranger(lot, subject)
  const code = lot.status === 'scheduled' || lot.status === 'paused' ? 'auction_not_open' : 'auction_closed'
  return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
}

export function placeBid(
  model: Model,
  command: Extract<Command, { type: 'place_bid' }>,
  isFloor = false,
): Reply {
  const { amount, kind, subject } = command
  if (!Number.isSafeInteger(amount) || amount < 0) return { ok: false, code: 'amount_invalid' }
  const lot = model.findLot(command.auctionId)
  if (lot === undefined) return model.refuseMissing(command.auctionId)
  if (lot.endedAt === undefined && !lot.isOpening && (command.seen?.multiplier ?? 1) !== countUnits(lot))
    return { ok: false, code: 'multiplier_mismatch' }
  if (kind === 'max' && takesAbsentee(lot)) return leaveBid(model, lot, subject, amount)
  const shut = refuseUnlessBiddable(model, lot, subject, kind === 'max')
  if (shut !== undefined) return shut
  if (lot.hidden !== undefined) return { ok: false, code: 'commitment_needed' }
  if (lot.units !== undefined) return placeUnitBid(lot, lot.units, command)
  if (lot.twin.ranks !== undefined) return placeRankedBid(model, lot, lot.twin.ranks, subject, amount)
  if (lot.twin.isSealed) return placeSealedBid(model, lot, subject, amount, isFloor)
  if (lot.falling !== undefined) lot.clockPrice = lot.falling.at(model.readClock(lot)).price
  const before = lot.twin.highBid(lot)?.bidder
  const priceBefore = lot.price
  const bids = bidsOf(lot, subject)
  const mayHaveMaximum = isFloor && before === subject && lot.floorLeader !== subject
  const cap = model.holdsLimits && before !== subject ? findCap(model, lot) : undefined
  const restores = cap !== undefined && isRestorable(model, lot)
  const { askedFor } = lot
  // An auctioneer may take less than a full increment from the room.
  if (isFloor && lot.liveSale && priceBefore !== undefined) lot.askedFor = amount
  const refusal = mayHaveMaximum ? 'already_leading' : lot.twin.place(lot, subject, amount, kind)
  lot.askedFor = askedFor
  if (refusal !== undefined) {
    const askingBid = lot.twin.askingBid(lot)
    return { ok: false, code: refusal as 'bid_too_low', askingBid, seq: lot.seq }
  }
  const max = lot.offers.find(({ bidder }) => bidder === subject)?.max ?? 0
  if (!lot.isOpening && isBeyondLimit(model, lot, subject, max, isFloor)) {
    putBack(lot, bids)
    lot.offers.splice(bids.offers.length)
    return { ok: false, code: 'over_limit' }
  }
  // A price beyond the leader's limit cuts their maximum first, and a cut whose cause has gone ends first.
  if (cap !== undefined && (restores || (lot.price as number) > cap)) {
    putBack(lot, bids)
    lot.offers.splice(bids.offers.length)
    capLeader(model, lot)
    return placeBid(model, command, isFloor)
  }
  lot.undo = { ...bids, opened: model.sales.ofLot(lot)?.opened, floorLeader: lot.floorLeader }
  lot.floorLeader = isFloor && lot.twin.highBid(lot)?.bidder === subject ? subject : undefined
  const reply = recordBid(model, lot, command, amount, kind, isFloor)
  const highBidder = lot.twin.highBid(lot)?.bidder as string
  const outbid = highBidder === subject ? before : subject
  notifyLatest(model, lot.owner, lot, { kind: 'NEW_BID', recipient: subject })
  if (outbid !== undefined && outbid !== highBidder) {
    emitPrivate(model, lot, 'outbid', outbid, lot.price as number, lot.twin.askingBid(lot))
    notifyLatest(model, lot.owner, lot, { kind: 'OUTBID', recipient: outbid })
  }
  if (lot.twin.isTakenAtOnce) {
    endLot(model, lot, lot.twin.hammer(lot))
    return { ...reply, you: { status: 'won', maxBid: lot.price } } as Reply
  }
  applySoftClose(model, lot, highBidder !== before || lot.price !== priceBefore)
  return reply
}

/** Records an absentee bid on a lot that has not opened. */
function leaveBid(model: Model, lot: ModelLot, subject: string, amount: number): Reply {
  if (lot.seller === subject) return { ok: false, code: 'own_auction' }
  const stranger = model.sales.refuseStranger(lot, subject)
  if (stranger !== undefined) return stranger
  const { openingBid } = lot.terms
  if (amount < openingBid) return { ok: false, code: 'bid_too_low', askingBid: openingBid, seq: lot.seq }
  if (model.sales.isBeyondLimit(lot, subject, amount)) return { ok: false, code: 'over_limit' }
  // A changed amount moves to the end of the order; an unchanged one keeps its place.
  if (lot.left.get(subject) !== amount) lot.left.delete(subject)
  lot.left.set(subject, amount)
  bind(lot, subject)
  if (!lot.offers.some(({ bidder }) => bidder === subject))
    lot.offers.push({ bidder: subject, max: 0, reachedAt: 0 })
  return { ...buildSealedReply(lot, { status: 'none', maxBid: amount }), seq: 0 } as Reply
}

function isBeyondLimit(
  model: Model,
  lot: ModelLot,
  subject: string,
  amount: number,
  isFloor: boolean,
): boolean {
  return isFloor
    ? !model.sales.admitsStaffLead(lot, subject, amount)
    : model.sales.isBeyondLimit(lot, subject, amount)
}

/** Records a sealed bid, which has no effect that others can see. */
function placeSealedBid(
  model: Model,
  lot: ModelLot,
  subject: string,
  amount: number,
  isFloor: boolean,
): Reply {
  const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
  if (isFloor && own !== undefined) return { ok: false, code: 'bid_binding' }
  const askingBid = Math.max(lot.terms.openingBid, own === undefined ? 0 : own.max + 1)
  if (amount < askingBid) return { ok: false, code: 'bid_too_low', askingBid, seq: lot.seq }
  if (isBeyondLimit(model, lot, subject, amount, isFloor)) return { ok: false, code: 'over_limit' }
  lot.twin.place(lot, subject, amount, 'max')
  bind(lot, subject)
  return buildSealedReply(lot, { status: 'none', maxBid: amount })
}

/** The seller is told about the bid, and each bidder whose rank changes is told the new rank. */
function placeRankedBid(
  model: Model,
  lot: ModelLot,
  { leastOf, places }: NonNullable<Twin['ranks']>,
  subject: string,
  amount: number,
): Reply {
  const askingBid = leastOf(lot, subject)
  const own = lot.offers.find(({ bidder }) => bidder === subject)
  if (amount > askingBid || amount === own?.max)
    return { ok: false, code: 'bid_too_high', askingBid, seq: lot.seq }
  const before = places(lot).map(({ bidder }) => bidder)
  lot.twin.place(lot, subject, amount, 'max')
  bind(lot, subject)
  const after = places(lot).map(({ bidder }) => bidder)
  const base = { auctionId: lot.id, seq: lot.seq, atMs: model.atMs }
  const offer = { bidder: alias(lot, subject), price: amount, rank: after.indexOf(subject) + 1 }
  model.events.push({ type: 'offer_made', ...base, bidderId: lot.seller, ...offer })
  for (const [at, bidderId] of after.entries())
    if (before.indexOf(bidderId) !== at)
      model.events.push({ type: 'ranked', ...base, bidderId, rank: at + 1 })
  const [led] = before
  const isNews = led !== after[0]
  if (isNews && led !== undefined) notifyLatest(model, lot.owner, lot, { kind: 'OUTBID', recipient: led })
  const reply = buildSealedReply(lot, { status: 'none', maxBid: amount })
  applySoftClose(model, lot, isNews)
  return reply
}

export function commitOrReveal(
  model: Model,
  command: Extract<Command, { type: 'commit_bid' | 'reveal_bid' }>,
): Reply {
  const lot = model.findLot(command.auctionId)
  if (lot === undefined) return model.refuseMissing(command.auctionId)
  return command.type === 'commit_bid' ? commitBid(model, lot, command) : revealBid(model, lot, command)
}

function commitBid(
  model: Model,
  lot: ModelLot,
  { commitment, subject }: Extract<Command, { type: 'commit_bid' }>,
): Reply {
  const shut = refuseUnlessBiddable(model, lot, subject)
  if (shut !== undefined) return shut
  if (lot.hidden === undefined) return { ok: false, code: 'no_commitments' }
  lot.hidden.of.set(subject, commitment)
  lot.twin.place(lot, subject, 0, 'max')
  bind(lot, subject)
  return buildSealedReply(lot, { status: 'none', commitment })
}

function revealBid(model: Model, lot: ModelLot, command: Extract<Command, { type: 'reveal_bid' }>): Reply {
  const { amount, auctionId, nonce, subject } = command
  const { hidden } = lot
  if (hidden === undefined) return { ok: false, code: 'no_commitments' }
  const refused = (code: 'reveal_early' | 'reveal_late' | 'auction_not_open'): Reply => {
    return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
  }
  if (!hidden.isRevealing) return refused(hasEnded(lot) ? 'reveal_late' : 'reveal_early')
  if (hasEnded(lot) || (lot.status === 'open' && model.atMs >= lot.closesAt)) return refused('reveal_late')
  if (lot.status !== 'open') return refused('auction_not_open')
  const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
  if (own === undefined) return { ok: false, code: 'no_bid' }
  const commitment = hidden.of.get(subject)
  const isBound =
    commitment === undefined
      ? own.max === amount
      : model.committed.get(commitment) === JSON.stringify([auctionId, subject, amount, nonce])
  if (!isBound) return { ok: false, code: 'reveal_mismatch' }
  const { openingBid } = lot.terms
  if (amount < openingBid) return { ok: false, code: 'bid_too_low', askingBid: openingBid, seq: lot.seq }
  hidden.of.delete(subject)
  own.max = amount
  return buildSealedReply(lot, { status: 'none', maxBid: amount })
}

function placeUnitBid(
  lot: ModelLot,
  units: UnitSale,
  command: Extract<Command, { type: 'place_bid' }>,
): Reply {
  const { amount, quantity, subject } = command
  const code = units.place(subject, amount, quantity) as 'bid_too_low' | undefined
  if ((code as string) === 'limit_exceeded') return { ok: false, code: 'limit_exceeded' }
  if (code !== undefined) return { ok: false, code, askingBid: lot.terms.openingBid, seq: lot.seq }
  if (!lot.offers.some(({ bidder }) => bidder === subject))
    lot.offers.push({ bidder: subject, max: 0, reachedAt: 0 })
  bind(lot, `${subject} ${amount}`)
  return buildSealedReply(lot, standingOf(units, subject))
}

function buildSealedReply(
  lot: ModelLot,
  you: { readonly status: 'none'; readonly maxBid?: number; readonly commitment?: string },
): Reply {
  const { openingBid } = lot.terms
  const base = { auctionId: lot.id as never, seq: lot.seq, price: openingBid, askingBid: openingBid }
  return { ok: true, type: 'bid', ...base, you }
}

export function withdrawBid(
  model: Model,
  { amount, auctionId, subject }: Extract<Command, { type: 'withdraw_bid' }>,
): Reply {
  const lot = model.findLot(auctionId)
  if (lot === undefined) return model.refuseMissing(auctionId)
  if (takesAbsentee(lot)) {
    if (!lot.left.delete(subject)) return { ok: false, code: 'no_bid' }
    return { ...buildSealedReply(lot, { status: 'none' }), seq: 0 } as Reply
  }
  const mayWithdraw = isReleased(lot, subject, model.atMs)
  if (mayWithdraw && !lot.twin.isSealed) {
    cutMaximum(lot, subject)
    const { id, price } = lot
    const facts = {
      auctionId: id,
      seq: lot.bound.get(subject)?.seq,
      price,
      askingBid: lot.twin.askingBid(lot),
    }
    return { ok: true, type: 'bid', ...facts, you: { status: 'winning', maxBid: price } } as Reply
  }
  const shut = mayWithdraw ? undefined : refuseUnlessBiddable(model, lot, subject, true)
  if (shut !== undefined) return shut
  if (!lot.twin.isSealed || lot.twin.ranks !== undefined) return { ok: false, code: 'bid_binding' }
  if (lot.units !== undefined) {
    if (!lot.units.withdraw(subject, amount)) return { ok: false, code: 'no_bid' }
    return buildSealedReply(lot, standingOf(lot.units, subject))
  }
  const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
  if (own === undefined || (amount ?? own.max) !== own.max) return { ok: false, code: 'no_bid' }
  own.reachedAt = 0
  lot.hidden?.of.delete(subject)
  return buildSealedReply(lot, { status: 'none' })
}

export function lowerBid(model: Model, command: Extract<Command, { type: 'lower_maximum' }>): Reply {
  const { auctionId: object, requestId: request, subject, type: act } = command
  const lot = model.findLot(object)
  if (lot === undefined) return model.refuseMissing(object)
  const reply =
    refuseUnlessBiddable(model, lot, subject, true) ??
    lowerMaximum(lot, model.sales.ofLot(lot), command, model.atMs)
  if (reply.ok) emitAct(model, { act, object, role: 'bidder', request, actor: subject, person: subject })
  return reply
}

export function buyAtOnce(model: Model, command: Extract<Command, { type: 'buy_now' }>): Reply {
  const lot = model.findLot(command.auctionId)
  if (lot === undefined) return model.refuseMissing(command.auctionId)
  const shut = refuseUnlessBiddable(model, lot, command.subject)
  if (shut !== undefined) return shut
  if ((command.seen?.multiplier ?? 1) !== countUnits(lot)) return { ok: false, code: 'multiplier_mismatch' }
  if (lot.falling !== undefined) lot.clockPrice = lot.falling.at(model.readClock(lot)).price
  const price = lot.terms.buyNow
  if (price === undefined || !lot.twin.offersBuyNow(lot))
    return { ok: false, code: 'buy_now_gone', askingBid: lot.twin.askingBid(lot), seq: lot.seq }
  if (model.sales.isBeyondLimit(lot, command.subject, price)) return { ok: false, code: 'over_limit' }
  lot.undo = {
    ...bidsOf(lot, command.subject),
    opened: model.sales.ofLot(lot)?.opened,
    floorLeader: lot.floorLeader,
  }
  lot.floorLeader = undefined
  lot.bidCount += 1
  const own = lot.offers.find((offer) => offer.bidder === command.subject)
  if (own === undefined) lot.offers.push({ bidder: command.subject, max: price, reachedAt: lot.bidCount })
  else Object.assign(own, { max: price, reachedAt: lot.bidCount })
  lot.price = price
  const reply = recordBid(model, lot, command, price, 'exact')
  endLot(model, lot, { winner: command.subject, price })
  return { ...reply, you: { status: 'won', maxBid: price } } as Reply
}

function recordBid(
  model: Model,
  lot: ModelLot,
  { subject, requestId }: { readonly subject: string; readonly requestId: string },
  amount: number,
  kind: 'max' | 'exact',
  isFloor = false,
): Reply {
  const start = lot.log?.at(-1)?.start ?? lot.askedFor ?? lot.terms.openingBid
  lot.askedFor = undefined
  const highBidder = lot.twin.highBid(lot)?.bidder as string
  const askingBid = lot.twin.askingBid(lot)
  const version = requestId.startsWith('absentee-') ? (lot.bound.get(subject)?.version ?? 1) : lot.version
  lot.bound.set(subject, { version, seq: lot.seq + 1 })
  emit(model, lot, {
    type: 'bid_placed',
    ...(isFloor && model.correctsBids && { via: 'room' }),
    ...(version > 1 && { version }),
    price: lot.price,
    askingBid,
    bidCount: lot.bidCount,
    highBidder: alias(lot, highBidder),
    bidder: alias(lot, subject),
    reserve: lot.terms.hidesReserve ? 'none' : lot.twin.reserveStatus(lot),
    secret: { bidderId: subject, amount, kind, requestId },
  })
  lot.acceptedBids.set(`${subject} ${requestId}`, { seq: lot.seq, amount })
  const maxBid = lot.offers.find((offer) => offer.bidder === subject)?.max as number
  if (lot.isLot)
    lot.log = [
      ...(lot.log ?? []),
      { by: subject, seq: lot.seq, version, kind, isFloor, start, max: maxBid, price: lot.price },
    ]
  return {
    ok: true,
    type: 'bid',
    auctionId: lot.id,
    seq: lot.seq,
    price: lot.price as number,
    askingBid,
    you: { status: highBidder === subject ? 'winning' : 'outbid', maxBid },
  } as Reply
}
