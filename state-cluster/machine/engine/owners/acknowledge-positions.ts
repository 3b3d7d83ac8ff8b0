/**
 * acknowledge_positions: removes the outbox entries that their owner has published.
 *
 * Input: server, its epoch, and positions in rising order. Replies: done · stale_epoch. Events: none.
 *
 * Only the listed positions are removed; entries between them stay. Unknown positions are ignored, so the
 * command is safe to repeat.
 *
 * Source: docs/reference/spec.md OWNER1, OUTBOX3, OUTBOX5.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { AcknowledgePositions } from './commands.ts'

export function acknowledgePositions(context: ApplyContext, command: AcknowledgePositions): Reply {
  const { outbox, servers } = context.state
  const server = servers.get(command.serverId)
  if (server === undefined || server.epoch !== command.epoch) return refuse('stale_epoch')
  outbox.acknowledge(server.id, command.positions)
  return { ok: true, type: 'done' }
}
