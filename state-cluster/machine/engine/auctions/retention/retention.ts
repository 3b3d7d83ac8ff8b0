/**
 * Tracks how much of a group's history was removed, and keeps marks that map times to event positions.
 *
 *   positions   1 ………… removed ………… mark ………… mark ………… now       about one mark a day
 *
 * Invariant: every event up to a mark's position happened at or before the mark's time. Marks only move
 * forward, and removed history never comes back.
 * Source: docs/internals/spec.md ARCHIVE5.
 */
import { count, list, type Plain, record, type ValueOf } from '../../../../../lib/wire/codec.ts'
import { Stored } from '../../../core/changes.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import type { Limits } from '../../../core/limits.ts'

export const retentionKind = 80

const mark = record('mark', {
  atMs: count,
  /** The position of the last event before the mark. */
  position: count,
  /** How many auctions had ended. */
  auctions: count,
})
export type Mark = ValueOf<typeof mark>

/** key: retention */
const row = record('retention', { removed: mark, marks: list(mark) })

export class Retention extends Stored {
  /** Auctions that ended up to this mark are removed, as are bidders' private events up to it. */
  removed: Mark = { atMs: 0, position: 0, auctions: 0 }
  /** The marks after `removed`, in order. */
  marks: readonly Mark[] = []

  /** Adds a mark if `historyStepMs` has passed and more auctions have ended. Returns whether it did. */
  add(moment: Mark, { historyForMsMax, historyStepMs }: Limits): boolean {
    const last = this.marks.at(-1) ?? this.removed
    if (moment.auctions === last.auctions || moment.atMs < last.atMs + historyStepMs) return false
    // Marks older than the longest allowed retention are always due together, so only the latest is kept.
    const old = this.marks.findLastIndex(({ atMs }) => atMs < moment.atMs - historyForMsMax)
    this.marks = [...this.marks.slice(Math.max(0, old)), moment]
    return true
  }

  /** Uncounts a reopened auction. It is still in memory, so no mark that counts it has been removed. */
  reopened(endedPosition: number): void {
    const marks = this.marks.map((one) =>
      one.position < endedPosition ? one : { ...one, auctions: one.auctions - 1 },
    )
    // Drop marks that no longer add any ended auction.
    this.marks = marks.filter(({ auctions }, at) => auctions !== (marks[at - 1] ?? this.removed).auctions)
  }

  remove(upTo: Mark): void {
    this.removed = upTo
    this.marks = this.marks.filter(({ position }) => position > upTo.position)
  }

  /** After cluster time moves back, clamps the times of all marks to the new time. */
  shiftTo(toMs: number): void {
    const shifted = (one: Mark): Mark => ({ ...one, atMs: Math.min(one.atMs, toMs) })
    this.removed = shifted(this.removed)
    this.marks = this.marks.map(shifted)
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.everything)
  }

  rowKind(): number {
    return retentionKind
  }

  rowKey(): string {
    return 'retention'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
