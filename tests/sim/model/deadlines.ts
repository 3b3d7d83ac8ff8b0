/** Models what moves a close: late bids, closing groups, pauses and outages. */

import type { FallingPrice } from '../falling-price.ts'
import { dueOf, hasEnded, type ModelLot, type ModelServer } from '../model-lot.ts'
import { emit } from './events.ts'
import { findLeastLoaded } from './live-servers.ts'
import type { Model } from './model.ts'
import { notify } from './outbox.ts'

/** A sale's readers may need a correction if it has its date from its lots, or if a lot now closes well before it. */
export function reportNewClose(model: Model, lot: ModelLot, fromMs: number): void {
  const sale = model.sales.ofLot(lot)
  const isMoved = lot.closesAt < fromMs || lot.closesAt >= fromMs + 3_600_000
  if (!model.reportsRewording || !isMoved || lot.liveSale || !sale) return

  const { closesAtMs: saleCloseMs } = sale.terms
  if (saleCloseMs !== undefined) {
    const isEarlier = lot.closesAt < fromMs && lot.closesAt <= saleCloseMs - 3_600_000
    if (!model.reportsEarlierLots || !isEarlier) return
  }

  const sender = findLeastLoaded(model)
  if (sender !== undefined) notify(model, sender, undefined)
}

export function extendLot(
  model: Model,
  lot: ModelLot,
  closesAt: number,
  reason: string,
  schedule?: object,
): void {
  const fromMs = lot.closesAt
  lot.closesAt = closesAt
  if (reason === 'operator') reportNewClose(model, lot, fromMs)
  emit(model, lot, { type: 'auction_extended', closesAt, reason, schedule })
}

export function pauseLot(model: Model, lot: ModelLot): void {
  lot.falling?.stoodStill(model.readClock(lot), model.atMs)
  lot.pausedAt = model.atMs
  lot.status = 'paused'
  emit(model, lot, { type: 'auction_paused', schedule: lot.falling?.schedule })
}

export function applySoftClose(model: Model, lot: ModelLot, isNews: boolean): void {
  const { softClose } = lot.terms
  if (!isNews && softClose?.anyBid !== true) return
  const atMs = lot.pausedAt ?? model.atMs
  if (softClose === undefined || lot.closesAt - atMs > softClose.windowMs) return
  if (softClose.limit !== undefined && lot.softExtensions >= softClose.limit) return
  const closesAt = atMs + softClose.extensionMs
  if (closesAt <= lot.closesAt) return
  lot.softExtensions += 1
  extendLot(model, lot, closesAt, 'soft_close')
  alignGroup(model, lot, 'soft_close')
  if (lot.terms.closingGroup !== undefined || model.sales.ofLot(lot)?.terms.extendsAlone) return
  const everyMs = model.sales.ofLot(lot)?.terms.closesEveryMs
  if (everyMs === undefined || lot.status === 'paused') return
  const closeOf = ({ closesAt, pausedAt = model.atMs }: ModelLot): number => closesAt + model.atMs - pausedAt
  const later = (model.sales.after(lot) as ModelLot[]).filter(
    (one) => !hasEnded(one) && closeOf(one) > model.atMs,
  )
  let movedMs = 0
  while (later[0] !== undefined && closeOf(later[0]) + movedMs < closesAt + everyMs) movedMs += everyMs
  if (movedMs > 0) for (const one of later) extendLot(model, one, one.closesAt + movedMs, 'soft_close')
}

/** The running lots of a closing group all get the latest close among them. */
export function alignGroup(model: Model, lot: ModelLot | undefined, reason: string): void {
  if (lot?.terms.closingGroup === undefined) return
  const running = ((model.sales.ofLot(lot)?.lots ?? []) as ModelLot[])
    .filter(({ terms }) => terms.closingGroup === lot.terms.closingGroup)
    .filter(({ closesAt, status }) => status === 'scheduled' || (status === 'open' && closesAt > model.atMs))
  const latest = Math.max(...running.map(({ closesAt }) => closesAt))
  for (const one of running) if (one.closesAt < latest) extendLot(model, one, latest, reason)
}

/** Extends the server's auctions if the gap since its last heartbeat was an outage. */
export function endSilence(model: Model, server: ModelServer): void {
  const gapMs = model.atMs - server.lastConductedMs
  if (gapMs > server.pulseTimeoutMs) server.outageGapMs += gapMs
  server.lastConductedMs = model.atMs
  extendForOutage(model, server)
}

/** Extends the open auctions that close soon by the time lost, once per outage. */
export function extendForOutage(model: Model, server: ModelServer): void {
  const gapMs = server.outageGapMs
  server.outageGapMs = 0
  if (gapMs === 0) return
  const isStall = model.recovery.isStall(server, gapMs)
  const isShort = isStall && gapMs <= Math.min(1_500, model.settings.outageThresholdMs)
  for (const lot of server.lots)
    if (!isShort || lot.falling !== undefined) giveBack(model, lot, gapMs, isStall)
}

export function giveBack(model: Model, lot: ModelLot, gapMs: number, isStall = false): void {
  const minMs = model.settings.outageExtensionMinMs
  const leastMs = model.atMs + minMs
  if (lot.status !== 'open') return
  if (lot.falling !== undefined) {
    if (dueOf(lot) < leastMs) freezePrice(model, lot, gapMs, minMs)
  } else if (lot.closesAt < leastMs) {
    if (model.recovery.leftMs(lot, isStall) === 0) return
    model.recovery.add(lot, leastMs - Math.max(lot.closesAt + gapMs, model.atMs), isStall)
    extendLot(model, lot, Math.max(lot.closesAt + gapMs, leastMs), 'outage')
  } else if (model.restoresLastMinutes && gapMs >= 5_000) {
    const lostMs = Math.min(gapMs, model.atMs - (lot.closesAt - 300_000))
    if (lostMs > 0 && lot.id.includes(':')) extendLot(model, lot, lot.closesAt + lostMs, 'outage')
  }
}

/** Takes a falling price back to what it was `gapMs` ago, and holds it for at least `holdMs`. */
export function freezePrice(model: Model, lot: ModelLot, gapMs: number, holdMs: number): void {
  const falling = lot.falling as FallingPrice
  const { fallsAt } = falling.at(model.atMs - gapMs)
  if (fallsAt !== undefined && fallsAt < model.atMs + holdMs) {
    falling.stoodStill(model.atMs - gapMs, model.atMs, holdMs)
    extendLot(model, lot, lot.closesAt + falling.fallsAt - fallsAt, 'outage', falling.schedule)
    return
  }
  falling.noteDue(model.atMs)
  if (fallsAt === undefined && lot.closesAt < model.atMs + holdMs)
    extendLot(model, lot, Math.max(lot.closesAt + gapMs, model.atMs + holdMs), 'outage')
}
