/**
 * Counters of the auctions that the group has created and ended.
 *
 * `auctions` only rises, so the ordinal of an archived auction is never reused. `ended` falls when a lot is
 * reopened.
 *
 * Source: docs/internals/spec.md AUCTION5, ARCHIVE4.
 */
import { count, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'

export const madeKind = 67

/** key: made */
const row = record('made', { auctions: count, ended: count })

export class Made extends Stored {
  auctions = 0
  ended = 0

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return madeKind
  }

  rowKey(): string {
    return 'made'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
