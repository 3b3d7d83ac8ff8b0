/** Models the notifications that wait for a server to publish them. */

import type { Reply } from '../../../state-cluster/machine/index.ts'
import type { ModelLot, ModelServer } from '../model-lot.ts'
import { simLimits } from '../remembered.ts'
import { type About, type Model, type ModelOutboxEntry, stale } from './model.ts'

/** The limit of OUTBOX7, with the simulator's lowered value. */
const waitingPerRecipientMax = simLimits.outboxPerSubjectMax

export function notify(model: Model, owner: ModelServer, lot: ModelLot | undefined, count = 1): void {
  model.outboxCount += count
  for (let i = 0; i < count; i++) {
    model.outboxEntriesMade += 1
    model.outbox.push({ position: model.outboxEntriesMade, atMs: model.atMs, owner, lot })
  }
}

/**
 * Queues a notification that replaces any pending one of the same kind, recipient and lot, within the
 * per-recipient limit.
 */
export function notifyLatest(
  model: Model,
  owner: ModelServer,
  lot: ModelLot | undefined,
  about: About,
): void {
  if (owner.webhooksOnly && !model.webhooks.has(about.recipient)) return
  const waiting = model.outbox.filter((entry) => entry.about?.recipient === about.recipient)
  const same = waiting.find((entry) => entry.about?.kind === about.kind && entry.lot === lot)
  const leaves = same ?? (waiting.length >= waitingPerRecipientMax ? waiting[0] : undefined)
  if (leaves !== undefined) model.outbox.splice(model.outbox.indexOf(leaves), 1)
  notify(model, owner, lot)
  const [last] = model.outbox.slice(-1)
  if (last !== undefined) last.about = about
}

export function acknowledge(
  model: Model,
  { serverId, epoch }: { readonly serverId: string; readonly epoch: number },
  isDone: (outboxEntry: ModelOutboxEntry) => boolean,
): Reply {
  const server = model.servers.get(serverId)
  if (server?.epoch !== epoch) return stale
  model.outbox = model.outbox.filter((outboxEntry) => outboxEntry.owner !== server || !isDone(outboxEntry))
  return { ok: true, type: 'done' }
}
