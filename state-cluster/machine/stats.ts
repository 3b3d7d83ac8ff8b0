/**
 * Counts of one group's state, for status pages and metrics.
 *
 * Invariant: a call costs O(1).
 * Source: docs/internals/design.md "What must never happen", bounded.
 */
import type { State } from './state.ts'

export interface MachineStats {
  /** The timestamp of the last applied entry; 0 before the first. */
  readonly lastAtMs: number
  /** The number of auctions in memory, whatever their status. */
  readonly auctions: number
  readonly scheduledAuctions: number
  readonly openAuctions: number
  readonly pausedAuctions: number
  readonly buyers: number
  readonly servers: number
  /** Distinct tags of auctions and interests. */
  readonly tags: number
  readonly requests: number
  readonly outboxLength: number
  /** The total number of entries that were dropped because the outbox was full. */
  readonly outboxEntriesDropped: number
}

export function stats(state: State): MachineStats {
  const { auctions, group } = state
  return {
    lastAtMs: group.lastAtMs,
    auctions: auctions.size,
    scheduledAuctions: auctions.countOf('scheduled'),
    openAuctions: auctions.countOf('open'),
    pausedAuctions: auctions.countOf('paused'),
    buyers: state.buyers.size,
    servers: state.servers.size,
    tags: state.tags.size,
    requests: state.requests.size,
    outboxLength: state.outbox.size,
    outboxEntriesDropped: group.outboxEntriesDropped,
  }
}
