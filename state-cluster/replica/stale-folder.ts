/**
 * Detects that a data folder has been replaced by an older copy of itself.
 *
 * The evidence is a leader's heartbeat that refers to an entry this node acknowledged but no longer has.
 * Messages can be late and reordered, so one from an earlier term proves nothing. An intact folder is never
 * reported. An old copy goes undetected if the leader that received the acknowledgement no longer leads.
 *
 * Source: docs/internals/spec.md IDENT5; Raft dissertation §3.8.
 */
import type { GroupId } from '../../protocol/ids.ts'
import type { Message } from '../raft/index.ts'

/** This node's data folder is an outdated copy. */
export class OldCopyError extends Error {
  override readonly name = 'OldCopyError'
  readonly code = 'old_copy'
  readonly retryable = false
}

/** This node's current term and last log index. */
export interface OwnLog {
  readonly nodeId: number
  readonly groupId: GroupId
  readonly term: number
  readonly lastIndex: number
}

/** A heartbeat's commit index was acknowledged by this node. Throws OldCopyError if that entry is missing. */
export function checkStaleFolder({ type, from, term, commit }: Message, own: OwnLog): void {
  if (type !== 'MsgHeartbeat' || term < own.term || commit <= own.lastIndex) return
  throw new OldCopyError(
    `node ${own.nodeId} has acknowledged entry ${commit} of group ${own.groupId} to node ${from}, and its folder ` +
      `ends at entry ${own.lastIndex}: it is an old copy`,
  )
}
