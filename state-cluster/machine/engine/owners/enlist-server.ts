/**
 * enlist_server: registers a server as live, under a new epoch that fences its earlier runs.
 *
 * Input: server, and whether it delivers only to webhooks. Replies: server (its epoch) · limit_exceeded.
 * Events: auction_extended (outage).
 * If the server still owns auctions, the time since its last heartbeat counts as an outage, however short.
 *
 * Source: docs/reference/spec.md OWNER1, OWNER4, OUTAGE7.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { EnlistServer } from './commands.ts'
import { Batch, beginOutage, extendForOutage, setPulseTimeout } from './outage.ts'

export function enlistServer(context: ApplyContext, command: EnlistServer): Reply {
  const { servers } = context.state
  const server = servers.getOrAdd(command.serverId, context.atMs)
  if (server === undefined) return refuse('limit_exceeded')
  if (server.load > 0) beginOutage(context, server, context.atMs - server.lastConductedMs)
  server.lastConductedMs = context.atMs
  server.webhooksOnly = command.webhooksOnly === true
  server.epoch++
  servers.setStanding(server, 'live')
  extendForOutage(context, server, new Batch(context))
  setPulseTimeout(context, server, 0)
  return { ok: true, type: 'server', epoch: server.epoch }
}
