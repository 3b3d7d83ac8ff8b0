/**
 * Reads streams without their removed events, and reports whether an auction was removed.
 *
 * Responses depend only on the state, not on whether this replica has deleted the data from disk yet.
 *
 * Source: docs/internals/spec.md ARCHIVE6, LINK1.
 */

import { count, id, optional, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { StreamKinds } from '../../../core/domain.ts'
import type { PlacedEvent, StreamId } from '../../../core/events.ts'
import { keys } from '../../../core/keys.ts'
import { type ReadSource, readOfGroup } from '../../../core/read.ts'
import { streamCodes } from '../../../core/streams.ts'

interface Kept {
  readonly events: readonly PlacedEvent[]
  /** Set if part of the requested range was removed: the time (epoch ms) up to which events are gone. */
  readonly removedUntilMs?: number
}

/** Events of a stream that clients read, after a position, in order, at most `limit`. */
export function keptAfter(source: ReadSource, stream: StreamId, position: number, limit: number): Kept {
  const { removed } = source.state.retention
  if (stream.kind === streamCodes.account && position < removed.position)
    return { events: source.eventsAfter(stream, removed.position, limit), removedUntilMs: removed.atMs }
  if (position < removed.position && isOfRemovedAuction(source, stream)) return { events: [] }
  return { events: source.eventsAfter(stream, position, limit) }
}

/** The last `limit` events of a stream up to a position, in order. */
export function keptUpTo(
  source: ReadSource,
  { key, kind }: { readonly kind: keyof StreamKinds; readonly key: string },
  upTo: number,
  limit: number,
): readonly PlacedEvent[] {
  const { past, retention } = source.state
  if (isOfRemovedAuction(source, { kind: streamCodes[kind], key })) return []
  return past
    .lastEvents(kind, key, limit, upTo)
    .filter(({ position }) => kind !== 'account' || position > retention.removed.position)
}

/**
 * The history of a removed auction leaves the disk block by block, and storage takes a missing block for corruption.
 * So the state is asked first. A removed auction has no events after the removed position.
 */
function isOfRemovedAuction({ state }: ReadSource, { key, kind }: StreamId): boolean {
  const isOfAuction = kind === streamCodes.auction || kind === streamCodes.dossier
  return isOfAuction && state.auctions.endOfRemoved(key as AuctionId) !== undefined
}

/** The end time (epoch ms) of a removed auction, or `undefined` if it still exists or never did. */
const removedAuction = readOfGroup({
  code: 80,
  args: record('removed auction', { auctionId: id<AuctionId>() }),
  answer: optional(count),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => [keys.lot(auctionId)],
  run: ({ state }, { auctionId }) => state.auctions.endOfRemoved(auctionId),
})

export const retentionReads = { removedAuction }
