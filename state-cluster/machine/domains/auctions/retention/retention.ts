/**
 * How far back a group's history goes, and marks of its age.
 *
 *   positions   1 ………… removed ………… mark ………… mark ………… now       about one mark a day
 *
 * Leaves to remove-due.ts when something is removed, and to the replica to take it off the disk.
 *
 * Invariant: all that has a position up to that of a mark happened at its moment or before. Marks rise, and what was
 * removed is never there again.
 * Source: docs/reference/spec.md ARCHIVE5.
 */
import { count, list, type Plain, record, type ValueOf } from '../../../../../lib/wire/codec.ts'
import { Stored } from '../../../changes.ts'
import type { Limits } from '../../../limits.ts'

export const retentionKind = 80

const mark = record('mark', {
  atMs: count,
  /** Of the last event before it. */
  position: count,
  /** How many auctions had ended. */
  auctions: count,
})
export type Mark = ValueOf<typeof mark>

/** key: retention */
const row = record('retention', { removed: mark, marks: list(mark) })

export class Retention extends Stored {
  /** Auctions that ended up to here are removed, and what was private to bidders by then. */
  removed: Mark = { atMs: 0, position: 0, auctions: 0 }
  /** After that, in order. */
  marks: readonly Mark[] = []

  /** Whether this moment becomes a mark: only one after which there is more to remove. */
  add(moment: Mark, { historyForMsMax, historyStepMs }: Limits): boolean {
    const last = this.marks.at(-1) ?? this.removed
    if (moment.auctions === last.auctions || moment.atMs < last.atMs + historyStepMs) return false
    // However long the house keeps its history, the latest of those that are older than that is as good as all of them.
    const old = this.marks.findLastIndex(({ atMs }) => atMs < moment.atMs - historyForMsMax)
    this.marks = [...this.marks.slice(Math.max(0, old)), moment]
    return true
  }

  /** An auction that ended at this position is open again. It is in memory, so no mark that counts it was removed. */
  reopened(endedPosition: number): void {
    const marks = this.marks.map((one) =>
      one.position < endedPosition ? one : { ...one, auctions: one.auctions - 1 },
    )
    // One after which there is nothing more to remove is none.
    this.marks = marks.filter(({ auctions }, at) => auctions !== (marks[at - 1] ?? this.removed).auctions)
  }

  remove(upTo: Mark): void {
    this.removed = upTo
    this.marks = this.marks.filter(({ position }) => position > upTo.position)
  }

  /** What happened later than house time is now counts as of now. */
  shiftTo(toMs: number): void {
    const shifted = (one: Mark): Mark => ({ ...one, atMs: Math.min(one.atMs, toMs) })
    this.removed = shifted(this.removed)
    this.marks = this.marks.map(shifted)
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
