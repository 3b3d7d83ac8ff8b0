/** Models a seller's commands: closing, cancelling, pausing, extending and editing an auction. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { editLot } from '../edit-rule.ts'
import { hasEnded, type ModelLot } from '../model-lot.ts'
import { mayLead } from '../sale-book.ts'
import { extendLot, pauseLot, reportNewClose } from './deadlines.ts'
import { closeLot, retireLot } from './endings.ts'
import { emit, emitAct, tellSale } from './events.ts'
import { meetReserveWithinLimit } from './limit-cuts.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

export function manageAuction(
  model: Model,
  command: Extract<
    Command,
    {
      type: 'close_auction' | 'cancel_auction' | 'pause_auction' | 'resume_auction' | 'extend_auction'
    }
  >,
): Reply {
  const lot = model.findLot(command.auctionId)
  if (lot === undefined) return model.refuseMissing(command.auctionId)
  if (!mayManage(model, lot, command)) return { ok: false, code: 'not_the_seller' }
  const refused = (code: 'auction_closed' | 'auction_not_open' | 'not_paused'): Reply => {
    return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
  }
  const unexpected = unexpectedState(lot, command)
  if (unexpected !== undefined) return unexpected
  const { closesAt: fromMs, status } = lot
  const isPastClose = status === 'open' && model.atMs >= lot.closesAt
  if (hasEnded(lot)) return refused('auction_closed')
  if (command.type === 'close_auction') {
    if (lot.hidden?.isRevealing) return refused('auction_closed')
    if (status === 'scheduled') return refused('auction_not_open')
    closeLot(model, lot)
  } else if (command.type === 'resume_auction') {
    if (status !== 'paused') return refused('not_paused')
    if (!lot.liveSale) lot.closesAt += model.atMs - (lot.pausedAt as number)
    reportNewClose(model, lot, fromMs)
    lot.falling?.stoodStill(lot.pausedAt as number, model.atMs)
    lot.pausedAt = undefined
    lot.status = 'open'
    emit(model, lot, {
      type: 'auction_resumed',
      closesAt: lot.closesAt,
      schedule: lot.falling?.schedule,
    })
  } else if (isPastClose) {
    return refused('auction_closed')
  } else if (command.type === 'cancel_auction') {
    lot.status = 'cancelled'
    retireLot(model, lot)
    emit(model, lot, { type: 'auction_cancelled' })
    tellSale(model, lot)
    notify(model, lot.owner, lot)
  } else if (command.type === 'pause_auction') {
    if (status !== 'open') return refused('auction_not_open')
    pauseLot(model, lot)
  } else {
    if (status === 'scheduled') return refused('auction_not_open')
    if (lot.liveSale) return { ok: false, code: 'terms_invalid', field: 'live' }
    extendLot(model, lot, lot.closesAt + command.byMs, 'operator')
  }
  const { reason, requestId: request, subject: actor, type: act } = command
  emitAct(model, {
    act,
    object: lot.id,
    role: command.operator ? 'operator' : 'seller',
    request,
    actor,
    reason,
  })
  return { ok: true, type: 'auction', auctionId: lot.id as never, seq: lot.seq }
}

export function editAuction(model: Model, command: Extract<Command, { type: 'edit_auction' }>): Reply {
  const { auctionId, operator, reason, requestId: request, subject: actor, type: act } = command
  const lot = model.findLot(auctionId)
  if (lot === undefined) return model.refuseMissing(auctionId)
  if (!mayManage(model, lot, command)) return { ok: false, code: 'not_the_seller' }
  const fromMs = lot.closesAt
  const edited = editLot(lot, command, model.atMs, () => meetReserveWithinLimit(model, lot))
  if (!edited.ok) return edited
  const { fields, voidsBids } = edited
  if (voidsBids) for (const { bidder } of lot.offers) model.requests.leave(`bidder ${lot.id} ${bidder}`)
  const { closesAt, price, status, version } = lot
  const { hidesReserve, openingBid, title } = lot.terms
  const reserve = hidesReserve ? 'none' : lot.twin.reserveStatus(lot)
  emit(model, lot, {
    type: 'auction_edited',
    fields,
    voidsBids,
    closesAt,
    openingBid,
    price,
    reserve,
    title,
    version,
  })
  if (edited.isCorrection) notify(model, lot.owner, lot)
  const isReworded = fields.includes('title') || fields.includes('tags')
  if (isReworded && model.reportsRewording) notify(model, lot.owner, lot)
  reportNewClose(model, lot, fromMs)
  const [saleId, number] = lot.id.split(':')
  const { seq } = lot
  if (lot.isLot)
    model.events.push({
      type: 'lot_edited',
      saleId,
      atMs: model.atMs,
      number,
      seq,
      status,
      version,
      fields,
    })
  emitAct(model, { act, object: lot.id, role: operator ? 'operator' : 'seller', request, actor, reason })
  return { ok: true, type: 'auction', auctionId, seq }
}

export function mayManage(
  model: Model,
  lot: ModelLot,
  { operator, subject }: { readonly operator: boolean; readonly subject: string },
): boolean {
  const sale = model.sales.ofLot(lot)
  return operator || lot.seller === subject || (sale !== undefined && mayLead(sale, subject))
}

/** Returns a refusal if the command expects a different state than the lot is in. */
export function unexpectedState(
  { closesAt, seq }: ModelLot,
  { expected = {} }: { readonly expected?: { readonly seq?: number; readonly closesAtMs?: number } },
): Reply | undefined {
  const isAs = (expected.seq ?? seq) === seq && (expected.closesAtMs ?? closesAt) === closesAt
  return isAs ? undefined : { ok: false, code: 'state_changed', closesAt, seq }
}
