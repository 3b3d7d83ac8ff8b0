/**
 * Keeps clients that do not know `auction_edited` up to date.
 *
 * The clients of release 0.3.0 ignore an unknown event without counting its `seq`. They would show the old terms until the next
 * event, see a gap, and request the same event again for ever. So each edit is followed by a `resync` to its own `seq`. A client
 * that applied the edit has missed nothing and ignores that frame. An older client subscribes again and gets a snapshot.
 *
 * Source: docs/internals/spec.md EDIT9.
 */
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { PublicEvent } from '../../../state-cluster/engine.ts'

/** The frame to send after this event, if it needs one. */
export function buildPrompt(event: PublicEvent): EncodedFrame | undefined {
  if (event.type !== 'auction_edited') return undefined
  const { atMs: serverTime, auctionId, epoch, seq } = event
  return encodeServerFrame({ type: 'resync', auctionId, seq, epoch, serverTime, expected: seq, current: seq })
}
