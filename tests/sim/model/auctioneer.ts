/** Models an auctioneer's commands, including corrections of bids. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { adoptLog, placeAgain, withoutBidder } from '../bid-log.ts'
import { listCallNotices } from '../live-rule.ts'
import { alias, bidsOf, findClose, hasEnded, type ModelLot, putBack } from '../model-lot.ts'
import { countUnits, type ModelSale } from '../sale-book.ts'
import { placeBid } from './bids.ts'
import { applySoftClose } from './deadlines.ts'
import { emit, emitPrivate, emitSaleAct } from './events.ts'
import { mayManage, unexpectedState } from './management.ts'
import type { Model } from './model.ts'
import { bidForAbsent, startBidding } from './openings.ts'
import { notify } from './outbox.ts'
import { pickOwner } from './owners.ts'

type OfAuctioneer = Extract<
  Command,
  {
    type:
      | 'open_lot'
      | 'reopen_lot'
      | 'set_asking_bid'
      | 'place_floor_bid'
      | 'retract_bid'
      | 'remove_bids'
      | 'announce'
  }
>

/** Applies an auctioneer's command to a lot. */
export function runAuctioneerCommand(model: Model, command: OfAuctioneer): Reply {
  const lot = model.findLot(command.auctionId)
  if (lot === undefined) return model.refuseMissing(command.auctionId)
  if (!mayManage(model, lot, command)) return { ok: false, code: 'not_the_seller' }
  const unexpected = 'expected' in command ? unexpectedState(lot, command) : undefined
  if (unexpected !== undefined) return unexpected
  const sale = model.sales.ofLot(lot)
  // A sale is removed only after its lots have ended.
  if (sale === undefined && command.type === 'remove_bids')
    return { ok: false, code: 'auction_closed', closesAt: lot.closesAt, seq: lot.seq }
  if (sale === undefined) return { ok: false, code: 'not_a_lot' }
  const reply = leadLot(model, lot, sale, command)
  if (reply?.ok === false) return reply
  emitSaleAct(model, lot.id, command)
  return reply ?? { ok: true, type: 'auction', auctionId: lot.id as never, seq: lot.seq }
}

function leadLot(model: Model, lot: ModelLot, sale: ModelSale, command: OfAuctioneer): Reply | undefined {
  const over = { ok: false, code: 'auction_closed', closesAt: lot.closesAt, seq: lot.seq } as const
  switch (command.type) {
    case 'open_lot':
      if (lot.status !== 'scheduled') return { ok: false, code: 'state_changed' }
      lot.opensAt = model.atMs
      lot.closesAt = findClose(lot.terms, model.atMs)
      lot.status = 'open'
      startBidding(model, lot)
      if (lot.liveSale)
        for (const about of listCallNotices(
          sale,
          lot,
          model.sales.after(lot) as ModelLot[],
          model.hasWaitingBook,
        ))
          notify(model, (about ?? lot).owner, about)
      return undefined
    case 'reopen_lot':
      return reopenLot(model, lot, sale)
    case 'announce': {
      if (hasEnded(lot)) return over
      const { kind, text } = command
      const number = lot.id.split(':')[1]
      const warned = kind === 'fair_warning' && model.numbersWarnings ? { seq: lot.seq } : {}
      model.events.push({
        type: 'announced',
        saleId: sale.id,
        atMs: model.atMs,
        number,
        kind,
        text,
        ...warned,
      })
      return undefined
    }
    case 'place_floor_bid': {
      const subject = sale.paddles[command.paddle - 1]?.bidder as never
      if (subject === undefined) return { ok: false, code: 'not_admitted' }
      const reply = placeBid(
        model,
        {
          ...command,
          type: 'place_bid',
          subject,
          kind: 'exact',
          seen: { multiplier: command.multiplier ?? 1 },
        },
        true,
      )
      if (reply.ok) model.requests.leave(`bidder ${lot.id} ${subject}`)
      return reply
    }
    default:
      if (hasEnded(lot) || (lot.status === 'open' && model.atMs >= lot.closesAt)) return over
      if (command.type === 'remove_bids') return removeBids(model, lot, command.bidderId)
      if (command.type === 'retract_bid' && lot.status === 'paused' && model.correctsBids)
        return retractBid(model, lot, sale)
      if (lot.status !== 'open') return { ...over, code: 'auction_not_open' }
      return command.type === 'retract_bid'
        ? retractBid(model, lot, sale)
        : askFor(model, lot, command.amount)
  }
}

function askFor(model: Model, lot: ModelLot, amount: number): Reply | undefined {
  if (lot.twin.isSealed || lot.falling !== undefined) return { ok: false, code: 'bid_binding' }
  const leastFirst = lot.liveSale ? 0 : lot.terms.openingBid
  const least = lot.price === undefined ? leastFirst : lot.price + 1
  if (!Number.isSafeInteger(amount) || amount < least) return { ok: false, code: 'amount_invalid' }
  lot.askedFor = amount
  emit(model, lot, { type: 'asking_bid_set', askingBid: amount })
  return undefined
}

/** Restores the lot to its state before the hammer, and notifies the bidders that the result is void. */
function reopenLot(model: Model, lot: ModelLot, sale: ModelSale): Reply | undefined {
  const { hammerPrice, status, terms, twin, winner } = lot
  if (!hasEnded(lot)) return { ok: false, code: 'state_changed' }
  if (twin.isSealed || terms.format === 'dutch') return { ok: false, code: 'bid_binding' }
  if ((sale.lastOver !== lot.id && !model.correctsBids) || !model.archive.isKept(lot.id))
    return { ok: false, code: 'sale_moved_on' }
  const leader = twin.highBid(lot)
  lot.status = 'open'
  if (leader !== undefined && !model.sales.admitsStaffLead(lot, leader.bidder, lot.price ?? 0)) {
    lot.status = status
    return { ok: false, code: 'over_limit' }
  }
  model.archive.reopened(lot)
  const waits = model.hasWaitingBook && lot.opensAt > model.atMs
  if (waits) lot.status = 'scheduled'
  else if (model.correctsBids) lot.opensAt = Math.min(lot.opensAt, model.atMs)
  model.removal.reopened(lot.id)
  if (!waits) sale.lastOver = undefined
  Object.assign(lot, { endedAt: undefined, hammerPrice: undefined, winner: undefined })
  if (!waits) lot.closesAt = findClose(terms, model.atMs)
  lot.owner = pickOwner(model, lot.owner.id)
  lot.owner.lots.add(lot)
  const askingBid = twin.askingBid(lot)
  const buyNow = twin.offersBuyNow(lot) ? terms.buyNow : undefined
  emit(model, lot, {
    type: 'lot_reopened',
    closesAt: lot.closesAt,
    askingBid,
    buyNow,
    opensAt: waits ? lot.opensAt : undefined,
  })
  const base = { seq: lot.seq, atMs: model.atMs }
  const number = lot.id.split(':')[1]
  model.events.push({ type: 'lot_changed', saleId: sale.id, ...base, number, status: lot.status })
  const standing = lot.offers.filter(({ reachedAt }) => reachedAt > 0)
  for (const { bidder } of standing)
    emitPrivate(
      model,
      lot,
      bidder === leader?.bidder ? 'leading' : 'outbid',
      bidder,
      lot.price ?? 0,
      askingBid,
    )
  const of = { auctionId: lot.id, sellerId: lot.seller, winnerId: winner, currency: terms.currency }
  const total = (hammerPrice ?? 0) * countUnits(lot)
  if (status === 'sold')
    model.events.push({
      type: 'sale_undone',
      ...of,
      ...base,
      hammerPrice: total,
      ...model.sales.charged(lot, total),
    })
  // The notice of a void purchase picks its server anew, and the reopened lot may have tipped the balance.
  if (status === 'sold' && model.correctsBids && lot.isBooked)
    notify(model, pickOwner(model, lot.owner.id), lot)
  notify(model, lot.owner, lot)
  // End-of-auction notifications that are still pending no longer have to be published.
  model.outboxEntries = model.outboxEntries.filter((entry) => !entry.startsWith(`END_OF_AUCTION ${lot.id} `))
  for (const { bidder } of standing) model.outboxEntries.push(`REOPENED_AUCTION ${lot.id} ${bidder}`)
  if (lot.left.size > 0 && !waits) bidForAbsent(model, lot)
  return undefined
}

function retractBid(model: Model, lot: ModelLot, sale: ModelSale): Reply | undefined {
  const { log = [], twin, undo } = lot
  const by = undo?.by ?? (model.correctsBids ? log.at(-1)?.by : undefined)
  if (by === undefined) return { ok: false, code: 'no_last_bid' }
  if (undo?.opened !== sale.opened && !model.correctsBids) return { ok: false, code: 'sale_moved_on' }
  const before = twin.highBid(lot)?.bidder
  const asItIs = bidsOf(lot, by)
  if (undo === undefined) placeAgain(lot, log.slice(0, -1))
  else putBack(lot, undo)
  const leader = twin.highBid(lot)
  if (leader !== undefined && !model.sales.admitsStaffLead(lot, leader.bidder, lot.price ?? 0)) {
    putBack(lot, asItIs)
    return { ok: false, code: 'over_limit' }
  }
  twin.meetReserve?.(lot)
  adoptLog(lot, log.slice(0, -1))
  if (undo === undefined) lot.cuts?.delete(by)
  else lot.floorLeader = undo.floorLeader
  recordRetraction(model, lot, [by], before)
  softCloseAfterCorrection(model, lot, before, asItIs.price)
  return undefined
}

/** Models English lots with public bids, which are all that the workload corrects. */
function removeBids(model: Model, lot: ModelLot, bidderId: string): Reply | undefined {
  const { log = [], twin } = lot
  if (!log.some(({ by }) => by === bidderId)) return { ok: false, code: 'no_bid' }
  const before = twin.highBid(lot)?.bidder
  const { price } = lot
  const removed = [bidderId]
  for (const bidder of removed) {
    const kept = withoutBidder(lot.log ?? [], bidder)
    placeAgain(lot, kept)
    adoptLog(lot, kept)
    const next = twin.highBid(lot)?.bidder
    if (next === undefined || next === before) break
    if (model.sales.refuseStranger(lot, next) || !model.sales.admitsStaffLead(lot, next, lot.price ?? 0))
      removed.push(next)
  }
  recordRetraction(
    model,
    lot,
    removed,
    before,
    log.filter(({ by }) => removed.includes(by)).map(({ seq }) => seq),
  )
  softCloseAfterCorrection(model, lot, before, price)
  notify(model, lot.owner, lot, removed.length)
  return undefined
}

function softCloseAfterCorrection(
  model: Model,
  lot: ModelLot,
  leader: string | undefined,
  price: number | undefined,
): void {
  const isNews = lot.twin.highBid(lot)?.bidder !== leader || lot.price !== price
  if (model.recovery.isOn && isNews) applySoftClose(model, lot, true)
}

function recordRetraction(
  model: Model,
  lot: ModelLot,
  bidders: readonly string[],
  before: string | undefined,
  seqs?: number[],
): void {
  const leader = lot.twin.highBid(lot)
  if (model.followsStandings) notify(model, lot.owner, lot)
  lot.undo = undefined
  lot.askedFor = undefined
  for (const bidder of bidders) model.requests.leave(`bidder ${lot.id} ${bidder}`)
  emit(model, lot, {
    type: 'bid_retracted',
    price: lot.price,
    askingBid: lot.twin.askingBid(lot),
    bidCount: lot.bidCount,
    highBidder: leader && alias(lot, leader.bidder),
    bidder: alias(lot, bidders[0] as string),
    seqs,
    reserve: lot.terms.hidesReserve ? 'none' : lot.twin.reserveStatus(lot),
    buyNow: lot.twin.offersBuyNow(lot) ? lot.terms.buyNow : undefined,
  })
  if (!model.correctsBids || leader === undefined || leader.bidder === before) return
  const shown = [lot.price ?? 0, lot.twin.askingBid(lot)] as const
  emitPrivate(model, lot, 'leading', leader.bidder, ...shown)
  if (lot.log?.some(({ by }) => by === before)) emitPrivate(model, lot, 'outbid', before as string, ...shown)
}
