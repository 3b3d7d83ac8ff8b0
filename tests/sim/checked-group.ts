/**
 * The checks for one Raft group: its committed log and the rules that inspect it.
 *
 * Groups share nodes, disks and connections but no state (docs/internals/spec.md STORE15), and an auction
 * never changes group. So each group is checked separately, with the same rules.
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
