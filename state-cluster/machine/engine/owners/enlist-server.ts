/**
 * enlist_server: registers a server as live, under a new epoch that fences its earlier runs.
 *
 * Input: server, and whether it delivers only to webhooks. Replies: server (its epoch) · limit_exceeded.
 * Events: auction_extended (outage).
 * If the server still owns auctions, the time since its last heartbeat counts as an outage, however short.
 * The server's previous run counts as lost, and so does the last server if it stopped without a successor.
 *
 * Source: docs/internals/spec.md OWNER1, OWNER4, OUTAGE7, FAIR1.
 */

import { added, id, mark } from '../../../../lib/wire/codec.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { compact } from '../../core/compact.ts'
import { refuse } from '../../core/refuse.ts'
import { Batch, beginOutage, extendForOutage, setPulseTimeout } from './outage.ts'
import { continueRecovery } from './recovery.ts'
import { loseServer } from './silence.ts'

/**
 * Registers a server at each start. It gets a new epoch, and commands with an older one are rejected.
 * Auctions are assigned to it until it is released or declared dead.
 */
export const enlistServerCommand = declareCommand('enlist_server', 48, {
  serverId: id<ServerId>(),
  /**
   * Set if the server delivers only to webhooks and all buyers are in this group. NEW_BID, OUTBID and
   * MATCHING_AUCTIONS can then be skipped for buyers who cannot receive them (wanted.ts).
   */
  webhooksOnly: added(mark),
}).as({
  run(context, command) {
    const { servers } = context.state
    const server = servers.getOrAdd(command.serverId, context.atMs)
    if (server === undefined) return refuse('limit_exceeded')
    // A restart is a failure, however short it was, and never a stall.
    server.contact &&= compact({ ...server.contact, report: undefined })
    if (server.load > 0) beginOutage(context, server, context.atMs - server.lastConductedMs)
    server.lastConductedMs = context.atMs
    server.silentSinceMs = undefined
    server.webhooksOnly = command.webhooksOnly === true
    server.epoch++
    servers.setStanding(server, 'live')
    extendForOutage(context, server, new Batch(context))

    for (const other of servers.sorted()) if (other === server || !other.isLive) loseServer(context, other)
    continueRecovery(context)
    setPulseTimeout(context, server, 0)
    return { ok: true, type: 'server', epoch: server.epoch }
  },
})
