/**
 * reassign: fences a dead server and gives a batch of its auctions to live ones.
 *
 * Input: monitor, its lease token, server, and the server's epoch as the monitor saw it. Replies: reassigned
 * · stale_epoch (the monitor does not hold the lease, or the server has another epoch). Events:
 * auction_extended (outage).
 *
 * One command both declares the server dead and fences it. A server that has registered again is not
 * affected.
 *
 * Source: docs/internals/spec.md MONITOR3, OWNER7, OWNER8, OUTAGE6, FAIR1.
 */

import { count, id } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { enlisted } from './commands.ts'
import { handOver } from './hand-over.ts'
import { continueRecovery } from './recovery.ts'
import { loseServer } from './silence.ts'

/**
 * Sent by the active monitor for a dead server. Fences the server and moves a batch of its auctions and
 * outbox entries to live servers. `epoch` is the one the monitor saw, so a server that has registered again
 * is not affected.
 */
export const reassignCommand = declareCommand('reassign', 53, {
  monitorId: id(),
  token: count,
  ...enlisted,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { lease, servers } = context.state
    if (!lease.isHeldBy(command.monitorId, command.token, context.atMs)) return refuse('stale_epoch')
    const server = servers.get(command.serverId)
    if (server === undefined) return refuse('stale_epoch')
    // One reassignment takes several commands. The first one raises the epoch; the others still name the old one.
    const isExpectedEpoch =
      server.epoch === command.epoch || (server.standing === 'dead' && server.epoch === command.epoch + 1)
    if (!isExpectedEpoch) return refuse('stale_epoch')
    if (server.standing === 'live') {
      server.epoch++
      servers.setStanding(server, 'dead')
      // Without a live server nobody can bid, and the recovery begins when one registers.
      if (servers.liveCount > 0) loseServer(context, server)
    }
    const reply = handOver(context, server, context.atMs - server.lastConductedMs)
    continueRecovery(context)
    return reply
  },
})
