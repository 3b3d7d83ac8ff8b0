/**
 * Reads streams without their removed events, and reports whether an auction was removed.
 *
 * Responses depend only on the state, not on whether this replica has deleted the data from disk yet.
 *
 * Source: docs/internals/spec.md ARCHIVE6, LINK1.
 */

import { count, id, optional, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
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
  const { auctions, retention } = source.state
  const { removed } = retention
  if (stream.kind === streamCodes.account && position < removed.position)
    return { events: source.eventsAfter(stream, removed.position, limit), removedUntilMs: removed.atMs }
  // The history of a removed auction leaves the disk block by block, and storage takes a missing block for corruption.
  // So the state is asked first. A removed auction has no events after the removed position.
  const isOfAuction = stream.kind === streamCodes.auction || stream.kind === streamCodes.dossier
  if (
    isOfAuction &&
    position < removed.position &&
    auctions.endOfRemoved(stream.key as AuctionId) !== undefined
  )
    return { events: [] }
  return { events: source.eventsAfter(stream, position, limit) }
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
