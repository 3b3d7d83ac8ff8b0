/**
 * Infrequent replica events that are worth a metric and a log line.
 *
 * A replica reports them through its `onRare` port. Metric labels come only from the fixed lists in this
 * file, never from client input.
 *
 * Source: docs/internals/spec.md RARE1.
 */

/** Why a member needs a snapshot: the log was compacted, the member is new, or the last transfer failed. */
export const snapshotReasons = ['compacted', 'new_member', 'broken'] as const
export type SnapshotReason = (typeof snapshotReasons)[number]

export type RareEvent =
  /** An entry threw, and the group paused for `ms`. A `transient` failure did not recur on a clean replay. */
  | {
      readonly type: 'incident'
      readonly kind: 'command' | 'transient'
      readonly incident: string
      readonly index: number
      readonly ms: number
      /** The type of the command that was set aside, or the name of the job that was parked. */
      readonly command?: string
      readonly error: unknown
    }
  /** An entry that failed in an earlier run has now been applied unchanged. */
  | { readonly type: 'entry_kept'; readonly index: number }
  /** This replica cannot get past an entry without an operator. It keeps replicating. */
  | {
      readonly type: 'entry_stalled'
      readonly index: number
      readonly term: number
      readonly advice: string
      readonly error: unknown
    }
  | {
      readonly type: 'snapshot_sent'
      readonly to: number
      readonly index: number
      readonly reason: SnapshotReason
    }
  | { readonly type: 'snapshot_broken'; readonly to: number; readonly index: number; readonly cause: string }
  | { readonly type: 'snapshot_installed'; readonly index: number; readonly reason: SnapshotReason }
  /** This replica started an election. */
  | { readonly type: 'campaign'; readonly term: number }
  | { readonly type: 'elected'; readonly term: number }
  /** This replica started a leadership transfer. */
  | { readonly type: 'handover'; readonly to: number }
  /** Log writes are delayed by `ms`, because checkpoints are falling behind. */
  | { readonly type: 'slowdown'; readonly ms: number }
  /** An entry proposed by this leader hit the work limit and was cut short. */
  | { readonly type: 'entry_cut'; readonly index: number }
  /** Commands whose callers cannot know whether they took effect. */
  | { readonly type: 'unknown_outcomes'; readonly count: number }
