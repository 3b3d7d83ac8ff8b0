/**
 * Reads streams without what is removed, and tells what became of an auction.
 *
 * Invariant: an answer follows from the state, whether the replica has taken anything off its disk yet or not.
 * Source: docs/reference/spec.md ARCHIVE6, LINK1.
 */

import { count, id, optional, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { PlacedEvent, StreamId } from '../../../events.ts'
import { type ReadSource, readOfGroup } from '../../../read.ts'
import { streamCodes } from '../../../tables.ts'

interface Kept {
  readonly events: readonly PlacedEvent[]
  /** Events after the position that were no later than this (epoch ms) are removed. */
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

/** When an auction ended (epoch ms) whose history was removed; `undefined`: it is there, or never was. */
const removedAuction = readOfGroup({
  code: 80,
  args: record('removed auction', { auctionId: id<AuctionId>() }),
  answer: optional(count),
  scope: ({ auctionId }) => ({ auctionId }),
  run: ({ state }, { auctionId }) => state.auctions.endOfRemoved(auctionId),
})

export const retentionReads = { removedAuction }
