/**
 * Lets an open lot pass a reconnecting crowd. A server serves a waiting socket early once it sends a further frame, as it does
 * after a tap. A bidder who is already on her lot's page has nothing to tap until it is current.
 *
 * Source: docs/reference/spec.md LOAD7.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Session } from '../../core/index.ts'

/** The server needs a second between the frames, and may have read the first one late. */
const askAfterMs = 2_000

/** Asks once on each socket, until the returned function is called. */
export function askForEarlyTurn(session: Session, auctionId: AuctionId): () => void {
  const { readFrames } = session
  const ask = (): void => {
    if (readFrames.isAvailable && !session.lot(auctionId).getSnapshot().isLive) void readFrames.sync([])
  }

  let timer = setTimeout(ask, askAfterMs)
  const stop = session.on('hello', () => {
    clearTimeout(timer)
    timer = setTimeout(ask, askAfterMs)
  })
  return () => {
    clearTimeout(timer)
    stop()
  }
}
