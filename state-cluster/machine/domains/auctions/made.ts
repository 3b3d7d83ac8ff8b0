/**
 * How many auctions the group has made, and how many have ended.
 *
 * Invariant: the first only rises, so an auction that has left memory gives its place to no other. The second falls where a
 * lot is opened again.
 * Source: docs/reference/spec.md AUCTION5, ARCHIVE4.
 */
import { count, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../changes.ts'

export const madeKind = 67

/** key: made */
const row = record('made', { auctions: count, ended: count })

export class Made extends Stored {
  auctions = 0
  ended = 0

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
