/**
 * One Raft group, as it is checked.
 *
 * It has a committed log, and the rules that look at it.
 * Groups share nodes, disks and connections, and nothing of what is decided in them (docs/reference/spec.md STORE15).
 * Invariant: every group is checked by itself, with the same rules; an auction is in one of them for ever.
 */
import type { GroupId } from '../../protocol/ids.ts'
import type { Auditor } from './auditor.ts'
import type { Ledger } from './ledger.ts'
import type { SnapshotRule } from './snapshot-rule.ts'
import type { TrueTime } from './true-time.ts'

export interface CheckedGroup {
  readonly groupId: GroupId
  readonly ledger: Ledger
  readonly auditor: Auditor
  readonly snapshots: SnapshotRule
  readonly trueTime: TrueTime
}
