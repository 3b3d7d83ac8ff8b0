/**
 * The row of the group's latest recovery: the time for which lots stay open after a server has failed. It exists from the
 * first such failure on.
 *
 * Source: docs/internals/spec.md FAIR1, FAIR9 to FAIR12.
 */
import {
  added,
  count,
  flag,
  list,
  mark,
  type Plain,
  record,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const recoveryKind = 51

/** The hashes of bidders whom a stopping server has sent away, and who must arrive elsewhere by `untilMs`. */
const departure = record('departure', { sinceMs: count, untilMs: count, bidders: list(count) })

/** key: recovery */
const row = record('recovery', {
  untilMs: count,
  reconnectingUntilMs: count,
  lastOrdinal: count,
  isExtending: flag,
  // These need the feature `served_closes`.
  troubleAtMs: added(count),
  isWait: added(mark),
  departure: added(departure),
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
  /** When the failure or overload was noticed that `reconnectingUntilMs` is for. */
  troubleAtMs: number | undefined = undefined
  /** The latest extension is for a slow or busy server, not for a failure. */
  isWait: true | undefined = undefined
  departure: ValueOf<typeof departure> | undefined = undefined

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
    // The codec writes an undefined field as absent.
    return row.encode(this as ValueOf<typeof row>) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
