/** Shows and speaks the news of the lots that a guest follows. It is loaded with their first bid or watched lot. */
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { RunningBids } from '../auction/running-bids.ts'
import type { Route } from '../base/route.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Announcer } from './announcer.tsx'
import type { BidNotices } from './bid-notices.ts'
import { NoticeList } from './notice-list.tsx'
import { announceWithdrawals } from './withdrawn-lots.ts'

interface LotNewsProps {
  readonly tracker: BidNotices
  readonly running: RunningBids
  /** The watch list, newest first. */
  readonly watched: readonly AuctionId[]
  readonly page: Route['page']
}

export function LotNews({ tracker, running, watched, page }: LotNewsProps): JSX.Element {
  const app = useApp()
  useLayoutEffect(() => announceWithdrawals(app, running), [running])
  return (
    <>
      <NoticeList tracker={tracker} page={page} />
      <Announcer notices={tracker.notices.value} running={running.auctions.value} watched={watched} />
    </>
  )
}
