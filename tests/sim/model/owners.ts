/** Models which server owns each auction, and the monitor's lease. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { byPressure, dueOf, type ModelServer } from '../model-lot.ts'
import { endSilence, extendForOutage, giveBack } from './deadlines.ts'
import { findLeastLoaded, listLive } from './live-servers.ts'
import { type Model, stale } from './model.ts'

/** When an auction is due within this time, its owner sends heartbeats more often … */
const nearMs = 5_000
/** … and a gap between heartbeats longer than this counts as an outage. */
const nearThresholdMs = 500

export function findOrAddServer(model: Model, id: string): ModelServer {
  let server = model.servers.get(id)
  if (server === undefined) {
    server = {
      id,
      epoch: model.epochsGone === 0 ? 0 : model.epochsGone + 1,
      standing: 'left',
      webhooksOnly: false,
      lastConductedMs: model.atMs,
      pulseTimeoutMs: 0,
      outageGapMs: 0,
      lots: new Set(),
    }
    model.servers.set(id, server)
  }
  return server
}

/** Forgets servers that have left or died and own nothing. Their epochs are never reused. */
export function dropIdle(model: Model): void {
  for (const server of model.servers.values()) {
    if (server.standing === 'live' || server.lots.size > 0) continue
    if (model.outbox.some(({ owner }) => owner === server)) continue
    model.epochsGone = Math.max(model.epochsGone, server.epoch)
    model.servers.delete(server.id)
    model.recovery.forget(server)
  }
}

/**
 * Picks a new auction's owner: the server that created it, unless that server is not live or owns many more
 * auctions than another.
 */
export function pickOwner(model: Model, id: string): ModelServer {
  const least = findLeastLoaded(model)
  if (least === undefined) return findOrAddServer(model, id)
  const local = model.servers.get(id)
  if (local?.standing !== 'live') return least
  const slack = Math.max(16, Math.floor(least.lots.size / 4))
  return local.lots.size <= least.lots.size + slack ? local : least
}

export function enlist(model: Model, id: string, webhooksOnly: boolean): Reply {
  const server = findOrAddServer(model, id)
  server.webhooksOnly = webhooksOnly
  model.recovery.returned(server)
  if (server.lots.size > 0) server.outageGapMs += model.atMs - server.lastConductedMs
  server.lastConductedMs = model.atMs
  server.epoch += 1
  server.standing = 'live'
  extendForOutage(model, server)
  for (const other of [...model.servers.values()].sort((a, b) => (a.id < b.id ? -1 : 1)))
    if (other === server || other.standing !== 'live') model.recovery.lose(other)
  model.recovery.extendLots()
  setPulseTimeout(model, server, 0)
  model.checks.hold(
    server.epoch > (model.epochs.get(id) ?? 0),
    'epochs rise',
    () => `${id} enlists under epoch ${server.epoch}, which it had before`,
  )
  model.epochs.set(id, server.epoch)
  return { ok: true, type: 'server', epoch: server.epoch }
}

/** Sets how long a heartbeat gap may be before it counts as an outage. `gapMs` is the latest gap. */
export function setPulseTimeout(model: Model, server: ModelServer, gapMs: number): void {
  const { outageThresholdMs } = model.settings
  const isNear = [...server.lots].some((lot) => lot.status === 'open' && dueOf(lot) <= model.atMs + nearMs)
  server.pulseTimeoutMs = isNear
    ? Math.min(outageThresholdMs, Math.max(nearThresholdMs, 2 * gapMs))
    : outageThresholdMs
}

export function acquireLease(model: Model, monitorId: string, ttlMs: number): Reply {
  const lease = model.lease
  const isFree = lease.token === 0 || model.atMs >= lease.untilMs
  if (isFree) {
    lease.monitorId = monitorId
    lease.token += 1
    lease.untilMs = model.atMs + ttlMs
  } else if (lease.monitorId === monitorId) lease.untilMs = Math.max(lease.untilMs, model.atMs + ttlMs)
  return { ok: true, type: 'lease', ...lease }
}

export function reassignLots(model: Model, command: Extract<Command, { type: 'reassign' }>): Reply {
  const { monitorId, token, untilMs } = model.lease
  if (monitorId !== command.monitorId || token !== command.token || model.atMs >= untilMs) return stale
  const server = model.servers.get(command.serverId)
  if (server === undefined) return stale
  const isLater = server.standing === 'dead' && server.epoch === command.epoch + 1
  if (server.epoch !== command.epoch && !isLater) return stale
  if (server.standing === 'live') {
    server.epoch += 1
    server.standing = 'dead'
    if (listLive(model).length > 0) model.recovery.lose(server)
  }
  const reply = handOver(model, server, model.atMs - server.lastConductedMs)
  model.recovery.extendLots()
  return reply
}

/**
 * Moves a server's auctions, most urgent first, to the servers that own the fewest. Its outbox entries move
 * with them.
 */
export function handOver(model: Model, from: ModelServer, gapMs: number | undefined): Reply {
  const has = (): boolean =>
    from.lots.size > 0 || model.outbox.some((outboxEntry) => outboxEntry.owner === from)
  if (listLive(model).length === 0)
    return { ok: true, type: 'reassigned', auctions: 0, outboxEntries: 0, more: false }
  const moving = [...from.lots].sort(byPressure)
  const receivers = new Set<ModelServer>()
  for (const lot of moving) {
    const to = findLeastLoaded(model) as ModelServer
    if (!receivers.has(to)) endSilence(model, to)
    receivers.add(to)
    from.lots.delete(lot)
    to.lots.add(lot)
    lot.owner = to
    if (gapMs !== undefined || from.outageGapMs > 0) giveBack(model, lot, (gapMs ?? 0) + from.outageGapMs)
  }
  from.outageGapMs = 0
  const receiver = findLeastLoaded(model) as ModelServer
  let outboxEntries = 0
  for (const outboxEntry of model.outbox) {
    if (outboxEntry.owner !== from) continue
    const { lot } = outboxEntry
    const owner = lot && model.servers.get(lot.owner.id)
    outboxEntry.owner = owner?.standing === 'live' ? owner : receiver
    outboxEntries += 1
  }
  model.outboxCount += outboxEntries
  return { ok: true, type: 'reassigned', auctions: moving.length, outboxEntries, more: has() }
}
