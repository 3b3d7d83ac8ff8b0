/**
 * Finds the servers whose auctions got a new deadline in a log entry, so that a server can set its timer
 * without reading each auction's owner.
 *
 * Each server is listed once, with its earliest new deadline. Ownership is as of the end of the entry.
 *
 * Source: docs/internals/spec.md CONDUCT3.
 */
import type { ServerId } from '../../../../protocol/ids.ts'
import type { DomainState, StreamEvent } from '../../core/domain.ts'

/** An auction of this server closes at `atMs` (cluster time). */
export interface Deadline {
  readonly serverId: ServerId
  readonly atMs: number
}

/** A shared empty result, because nearly all entries move no deadline. */
const none: readonly Deadline[] = []

/** `events`: those of the entry that was applied last. */
export function deadlinesOf(state: DomainState, events: readonly StreamEvent[]): readonly Deadline[] {
  let earliest: Map<ServerId, number> | undefined
  for (const event of events) {
    if (!('closesAt' in event)) continue
    const serverId = state.auctions.get(event.auctionId)?.owner.id
    if (serverId === undefined) continue
    earliest ??= new Map()
    earliest.set(serverId, Math.min(event.closesAt, earliest.get(serverId) ?? event.closesAt))
  }
  return earliest === undefined ? none : [...earliest].map(([serverId, atMs]) => ({ serverId, atMs }))
}
