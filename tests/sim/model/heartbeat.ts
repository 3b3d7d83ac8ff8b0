/** Models an owner's heartbeat, which opens and closes the auctions that are due. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { dueOf, fallingPriceOf } from '../model-lot.ts'
import { closeLot } from './endings.ts'
import { countPasses } from './house.ts'
import { type Model, stale } from './model.ts'
import { startBidding } from './openings.ts'
import { setPulseTimeout } from './owners.ts'

export function applyHeartbeat(model: Model, heartbeat: Extract<Command, { type: 'conduct' }>): Reply {
  const { epoch, serverId } = heartbeat
  const server = model.servers.get(serverId)
  if (server?.epoch !== epoch) return stale
  const { outageThresholdMs } = model.settings
  const gapMs = model.atMs - (model.recovery.awaitedOf(server)?.heardMs ?? server.lastConductedMs)
  if (heartbeat.hasStalled) model.lostRooms.lose(model.recovery.awaitedOf(server)?.bidders ?? [], model.atMs)
  model.recovery.heard(server, heartbeat, gapMs)
  model.lostRooms.heard(model, heartbeat)
  const lots = [...server.lots]
  // Order matters: it decides which lot of a sale opened last, and who is notified first.
  const byOpening = [...lots].sort((a, b) => a.opensAt - b.opensAt || a.ordinal - b.ordinal)
  for (const lot of byOpening) {
    if (lot.status !== 'scheduled' || lot.opensAt > model.atMs) continue
    const isTooShort =
      lot.closesAt <= model.atMs ||
      fallingPriceOf(lot, model.atMs)?.at(lot.closesAt - 1).fallsAt !== undefined
    if (model.atMs - lot.opensAt > outageThresholdMs || isTooShort)
      lot.closesAt = model.atMs + lot.terms.durationMs
    lot.status = 'open'
    startBidding(model, lot)
  }
  // Order matters when several lots are due: it decides which lot of a sale ended last.
  const byDue = [...lots].sort((a, b) => dueOf(a) - dueOf(b) || a.ordinal - b.ordinal)
  let isUnconfirmed = false
  for (const lot of byDue) {
    if (lot.status !== 'open') continue
    isUnconfirmed ||= lot.closesAt <= model.atMs && !model.recovery.isConfirmed(lot.closesAt)
    isUnconfirmed ||= lot.closesAt <= model.atMs && model.lostRooms.blocksCloses
    if (isUnconfirmed) break
    model.checks.hold(
      dueOf(lot) <= lot.closesAt,
      'the auditor agrees',
      () => `the price of ${lot.id} falls after its close`,
    )
    if (lot.closesAt <= model.atMs) closeLot(model, lot)
    else lot.falling?.noteDue(model.atMs)
  }
  setPulseTimeout(model, server, gapMs)
  const more = countPasses(model) > model.passesBeforeEntry
  const isAwaited = model.recovery.awaitedOf(server) !== undefined
  const reply = {
    ok: true,
    type: 'conducted',
    more,
    atMs: model.atMs,
    ...(isAwaited && { isAwaited }),
    ...model.recovery.ask(server),
    ...model.lostRooms.ask(model),
  } as const
  let nextDueMs = model.recovery.nextDueMs()
  for (const lot of lots) {
    if (lot.status === 'open' && !isUnconfirmed) nextDueMs = Math.min(nextDueMs, dueOf(lot))
    else if (lot.status === 'scheduled') nextDueMs = Math.min(nextDueMs, lot.opensAt)
  }
  return nextDueMs === Number.POSITIVE_INFINITY ? reply : { ...reply, nextDueMs }
}
