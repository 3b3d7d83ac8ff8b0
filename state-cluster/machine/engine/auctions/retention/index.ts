/**
 * The retention domain, which removes the history of ended auctions after a configured time.
 *
 * The `sales` stream and audit events are never removed.
 *
 * Source: docs/internals/spec.md ARCHIVE5 to ARCHIVE8.
 */
import type { Domain } from '../../../core/domain.ts'
import { auctionEnded, auctionRemoved, historyRemoved } from './events.ts'
import { removeDue } from './remove-due.ts'
import { Retention, retentionKind } from './retention.ts'

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly retention: Retention
  }
  interface StreamKinds {
    /** Auctions in the order in which they ended, until their history is deleted from disk. */
    readonly ended: true
  }
}

export const retention: Domain = {
  name: 'retention',
  firstCode: 80,
  streams: { ended: { code: 80, audience: 'house' } },
  events: { house: [historyRemoved], ended: [auctionEnded], archive: [auctionRemoved] },
  parts: () => ({ retention: new Retention() }),
  rowKinds: [retentionKind],
  *rows({ retention }) {
    if (retention.flags !== 0) yield retention
  },
  loader: ({ changes, retention }) => ({
    load({ value }) {
      retention.load(value)
      changes.load(retention)
      return true
    },
    finish: () => [],
  }),
  // This runs before archiving, because internal events must come last in an entry.
  endEntry: removeDue,
  shiftClock({ atMs, state: { changes, retention } }) {
    if (retention.flags === 0) return
    retention.shiftTo(atMs)
    changes.touch(retention)
  },
}
