/**
 * release_server: stops assigning auctions to a server and moves those it has.
 *
 * Input: server and its epoch. Replies: reassigned · stale_epoch. Events: none of its own; receivers may extend their
 * auctions (see hand-over.ts). One command moves a batch. Without another live server the auctions stay and wait.
 *
 * Invariant: a planned stop extends no auction that moves, unless its owner had an outage that was not settled yet.
 * Source: docs/internals/spec.md OWNER6, OWNER7, FAIR4.
 */

import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { enlisted } from './commands.ts'
import { handOver } from './hand-over.ts'

/** A planned stop: the server's auctions and outbox entries go to live servers, a batch at a time. */
export const releaseServerCommand = declareCommand('release_server', 50, enlisted).as({
  mayRepeat: true,
  run(context, command) {
    const { changes, servers } = context.state
    const server = servers.get(command.serverId)
    if (server === undefined || server.epoch !== command.epoch) return refuse('stale_epoch')
    if (server.standing === 'live') servers.setStanding(server, 'left')
    // Clients move to a live server in good order. Without one, they are cut off until a server starts.
    if (servers.liveCount > 0 && server.contact !== undefined) {
      server.contact = undefined
      changes.touch(server)
    }
    return handOver(context, server, undefined)
  },
})
