/**
 * The row of group-wide state that the core needs: the last timestamp, the counters of events, requests and
 * outbox entries, and the features that are on. The settings are in engine/house.
 *
 * Invariant: the running numbers only rise, and `lastAtMs` falls by `shift_clock` alone.
 * Source: docs/internals/spec.md ENTRY2, ENTRY5, HOUSE2, OUTBOX1, REQUEST4.
 */
import { added, type Codec, count, integer, list, type Plain, record } from '../../../lib/wire/codec.ts'
import { Stored } from './changes.ts'
import { type FeatureName, featureNumberOf } from './features.ts'

/** Commands keep their order within a lane. The two lanes may overtake each other, so neither blocks. */
export type Lane = 0 | 1
export const laneCodec = integer(0, 1) as Codec<Lane>

export const groupKind = 0

/** key: group */
const row = record('group', {
  lastAtMs: count,
  eventsMade: count,
  requestsMade: count,
  requestsForgottenMs: count,
  refusalsMade: count,
  outboxEntriesMade: count,
  outboxEntriesDropped: count,
  shifts: count,
  features: list(count),
  cuts: added(list(count)),
  archiveBusyUntilMs: added(count),
  refusalsForgottenMs: added(count),
})

export class Group extends Stored {
  /** The timestamp of the last applied entry; 0 before the first. */
  lastAtMs = 0
  /** The position of the last event in the history of the group. */
  eventsMade = 0
  requestsMade = 0
  /** The timestamp of the newest accepted request that was evicted before its window was over. */
  requestsForgottenMs = 0
  refusalsMade = 0
  /** The same for refused requests. It stays 0 without the feature `final_refusals`. */
  refusalsForgottenMs = 0
  outboxEntriesMade = 0
  /** Entries that found the outbox full. */
  outboxEntriesDropped = 0
  /** Counts the shifts of cluster time. A shift invalidates earlier estimates of that time. */
  shifts = 0
  /** Switched on, in rising order. */
  features: readonly number[] = []
  /** The number of entries that were cut short, by lane. Empty before the first cut. */
  cuts: readonly number[] = []
  /** The cluster time until which the archive's rate limit is used up (archive-pace.ts); initially 0. */
  archiveBusyUntilMs = 0

  /** Whether a change of behaviour is switched on. */
  has(feature: FeatureName): boolean {
    const number = featureNumberOf(feature)
    return number !== undefined && this.features.includes(number)
  }

  cutsIn(lane: Lane): number {
    return this.cuts[lane] ?? 0
  }

  noteCut(lane: Lane): void {
    this.cuts = ([0, 1] as const).map((one) => this.cutsIn(one) + Number(one === lane))
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return groupKind
  }

  rowKey(): string {
    return 'group'
  }

  /** Every entry changes this row, so it is encoded by hand. */
  rowValue(): readonly Plain[] {
    const value = [
      this.lastAtMs,
      this.eventsMade,
      this.requestsMade,
      this.requestsForgottenMs,
      this.refusalsMade,
      this.outboxEntriesMade,
      this.outboxEntriesDropped,
      this.shifts,
      this.features,
    ]
    if (this.refusalsForgottenMs > 0) value.push(this.cuts, this.archiveBusyUntilMs, this.refusalsForgottenMs)
    else if (this.archiveBusyUntilMs > 0) value.push(this.cuts, this.archiveBusyUntilMs)
    else if (this.cuts.length > 0) value.push(this.cuts)
    return value
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
