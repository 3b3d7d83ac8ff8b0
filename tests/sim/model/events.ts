/** Records the events that the model expects of the current log entry. */

import type { Command } from '../../../state-cluster/machine/index.ts'
import { hasEnded, type ModelLot } from '../model-lot.ts'
import type { Model, RequestedCommand } from './model.ts'

/** The fields of a command that go into its audit event. */
interface Act {
  readonly type: string
  readonly operator: boolean
  readonly requestId: string
  readonly subject: string
  readonly reason?: string
}

export function emit(model: Model, lot: ModelLot, event: Record<string, unknown>): void {
  lot.seq += 1
  if (event['type'] === 'auction_extended') lot.wasExtended = true
  model.events.push({ ...event, auctionId: lot.id, seq: lot.seq, atMs: model.atMs })
}

export function emitPrivate(
  model: Model,
  lot: ModelLot,
  type: string,
  bidderId: string,
  price: number,
  askingBid?: number,
): void {
  model.events.push({ type, auctionId: lot.id, seq: lot.seq, atMs: model.atMs, bidderId, price, askingBid })
}

/** Emits the sale's event for a lot that has opened or ended. */
export function tellSale(model: Model, lot: ModelLot): void {
  const sale = model.sales.ofLot(lot)
  if (sale === undefined) return
  const { hammerPrice, id, seq, status } = lot
  const number = id.split(':')[1]
  const base = { type: 'lot_changed', saleId: sale.id, atMs: model.atMs }
  model.events.push({ ...base, number, seq, status, hammerPrice })
  if (!hasEnded(lot)) {
    sale.opened += 1
    sale.lastOver = undefined
  } else if (lot.opensAt <= model.atMs) sale.lastOver = id
}

export function emitAct(model: Model, act: Readonly<Record<string, unknown>>): void {
  model.events.push({ type: 'act_done', atMs: model.atMs, ...act })
}

export function emitCreation(
  model: Model,
  { requestId: request, subject: actor, type: act }: RequestedCommand,
  object: string,
): void {
  if (model.hasLedger) emitAct(model, { act, object, role: 'seller', request, actor })
}

export function emitSaleAct(model: Model, object: string, command: Act): void {
  const { operator, reason, requestId: request, subject: actor, type: act } = command
  emitAct(model, { act, object, role: operator ? 'operator' : 'seller', request, actor, reason })
}

/**
 * Emits the audit event of a deployment-wide change. Only one group gets `by`, so only that group emits it.
 */
export function emitOperatorAct(
  model: Model,
  act: Readonly<Record<string, unknown>>,
  by: Extract<Command, { type: 'configure_house' }>['by'],
): void {
  if (by === undefined) return
  const { subject: actor, ...rest } = by
  emitAct(model, { ...act, role: 'operator', actor, ...rest })
}
