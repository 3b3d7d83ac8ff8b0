/**
 * The row of the group's latest recovery: the time for which lots stay open after a server has failed. It exists from the
 * first such failure on.
 *
 * Source: docs/reference/spec.md FAIR1, FAIR9.
 */
import { count, flag, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const recoveryKind = 51

/** key: recovery */
const row = record('recovery', {
  untilMs: count,
  reconnectingUntilMs: count,
  lastOrdinal: count,
  isExtending: flag,
})

export class Recovery extends Stored {
  /** Lots that existed at the failure close no earlier than this (epoch ms). */
  untilMs = 0
  /** The same, for the latest failure that disconnected clients. */
  reconnectingUntilMs = 0
  /** The latest auction at the failure. Later ones keep the times that their sellers give them. */
  lastOrdinal = 0
  /** Some lots may still need their extension, so nothing closes. */
  isExtending = false

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.recovery)
  }

  rowKind(): number {
    return recoveryKind
  }

  rowKey(): string {
    return 'recovery'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
