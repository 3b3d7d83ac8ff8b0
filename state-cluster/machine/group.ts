/**
 * The row of facts about the whole group that the trunk itself needs.
 *
 * It has the last stamp, the running numbers of events, requests and outbox entries, and the features that are on. Leaves the
 * house's settings to domains/house.
 *
 * Invariant: the running numbers only rise, and `lastAtMs` falls by `shift_clock` alone.
 * Source: docs/reference/spec.md ENTRY2, ENTRY5, HOUSE2, OUTBOX1, REQUEST4.
 */
import { added, type Codec, count, integer, list, type Plain, record } from '../../lib/wire/codec.ts'
import { Stored } from './changes.ts'
import { type FeatureName, featureNumberOf } from './features.ts'

/** Commands of one lane keep their order. Those of the other may pass them, so neither waits behind the other's work. */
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
})

export class Group extends Stored {
  /** Stamp of the last applied entry; 0 before the first. */
  lastAtMs = 0
  /** The position of the last event in the history of the group. */
  eventsMade = 0
  requestsMade = 0
  /** Stamp of the newest accepted request that made room for another one, before its window was over. */
  requestsForgottenMs = 0
  refusalsMade = 0
  outboxEntriesMade = 0
  /** Entries that found the outbox full. */
  outboxEntriesDropped = 0
  /** How often house time was shifted: what was said of it before counts no more. */
  shifts = 0
  /** Switched on, in rising order. */
  features: readonly number[] = []
  /** By lane: how many entries stopped before their last command. Empty before the first. */
  cuts: readonly number[] = []
  /** When the commands on archived auctions so far are paid for, in house time (archive-pace.ts); 0 before the first. */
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

  rowKind(): number {
    return groupKind
  }

  rowKey(): string {
    return 'group'
  }

  /** Every entry changes it, so it is spelled out. */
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
    if (this.archiveBusyUntilMs > 0) value.push(this.cuts, this.archiveBusyUntilMs)
    else if (this.cuts.length > 0) value.push(this.cuts)
    return value
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
