/**
 * acknowledge_positions: removes the outbox entries that their owner has published.
 *
 * Input: server, its epoch, and positions in rising order. Replies: done · stale_epoch. Events: none.
 *
 * Only the listed positions are removed; entries between them stay. Unknown positions are ignored, so the
 * command is safe to repeat.
 *
 * Source: docs/internals/spec.md OWNER1, OUTBOX3, OUTBOX5, OUTBOX12.
 */

import { added, count, list, mark } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { enlisted } from './commands.ts'

/** The owner has published exactly these outbox entries of its own. */
export const acknowledgePositionsCommand = declareCommand('acknowledge_positions', 51, {
  ...enlisted,
  /** Rising; at most 1,000. */
  positions: list(count),
  /** The server is the member that delivers, so the entries may be those of any server. */
  ofAll: added(mark),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { outbox, servers } = context.state
    const server = servers.get(command.serverId)
    if (server === undefined || server.epoch !== command.epoch) return refuse('stale_epoch')
    for (const owner of command.ofAll ? outbox.listOwners() : [server.id])
      outbox.acknowledge(owner, command.positions)
    return { ok: true, type: 'done' }
  },
})
