import { callRoute } from '../../core/api/call.ts'
import { followLive } from '../base/follow-live.ts'
import type { LotFeed } from './lot-feed.ts'

/** The count from a lot's snapshot is good for this long, so a short visit needs no read. */
const freshMs = 5_000

/** Keeps the feed's count of watchers current, until the returned function is called. */
export function followWatchers({ app, auctionId: id, watchers }: LotFeed): () => void {
  let stop: (() => void) | undefined
  const follow = (): void => {
    stop = followLive(
      app,
      (http) => callRoute(http, 'GET /auctions/:id/watchers', { id }),
      (body) => {
        watchers.value = body.watchers
      },
    )
  }

  const timer = setTimeout(follow, watchers.peek() === undefined ? 0 : freshMs)
  return () => {
    clearTimeout(timer)
    stop?.()
  }
}
