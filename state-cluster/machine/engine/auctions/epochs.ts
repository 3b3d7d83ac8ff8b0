/**
 * The row that remembers the highest epoch of any deleted server.
 *
 * A new server row starts above this value, so no epoch is issued twice.
 *
 * Source: docs/internals/spec.md OWNER10.
 */
import { count, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'

export const epochsKind = 50

/** key: epochs */
const row = record('epochs', { gone: count })

export class Epochs extends Stored {
  gone = 0

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return epochsKind
  }

  rowKey(): string {
    return 'epochs'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
