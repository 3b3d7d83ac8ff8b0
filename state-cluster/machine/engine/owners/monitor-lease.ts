/**
 * The row that holds the lease of the group's active monitor. It exists once a monitor has acquired the
 * lease.
 *
 * Invariant: the token rises with every new holder, so a late command of a former holder is recognized.
 * Source: docs/internals/spec.md MONITOR1–MONITOR3; docs/internals/design.md "Owners, the monitor, and fencing".
 */
import { count, id, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'

export const leaseKind = 49

/** key: lease */
const row = record('lease', { monitorId: id(), token: count, untilMs: count })

export class MonitorLease extends Stored {
  monitorId = ''
  /** 0: no monitor has held it yet. */
  token = 0
  /** When the lease expires, in cluster time (epoch ms). */
  untilMs = 0

  /** Whether this monitor, by this token, may act now. */
  isHeldBy(monitorId: string, token: number, atMs: number): boolean {
    return this.token === token && this.monitorId === monitorId && atMs < this.untilMs
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return leaseKind
  }

  rowKey(): string {
    return 'lease'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
