/**
 * Tells a screen reader, on every page, about the lots that the reader has bid on or watches: each notice, a change of
 * standing, a pause, the last minute and an extension. Other bidders' prices are not news. Source: docs/internals/spec.md TAP13.
 */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { openPageBoard } from '../auction/page-board.ts'
import { countdown } from '../base/countdown.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { nameLot } from '../base/words.ts'
import { type BidNotice, shownLot } from './bid-notices.ts'
import { ClosingNews } from './closing-news.ts'
import { describeNotice } from './notice-list.tsx'
import { speak } from './speech.ts'

/** Leaves most of the board to the page. */
const watchedMax = 20
const checkEveryMs = 1_000

interface AnnouncerProps {
  readonly notices: readonly BidNotice[]
  readonly running: ReadonlyMap<AuctionId, AuctionView>
  /** The watch list, newest first. */
  readonly watched: readonly AuctionId[]
}

const speakOf = (lot: AuctionView, news: string): void =>
  speak(`${nameLot(lot)}: ${news.replace(/\.?$/, '.')}`)

export function Announcer({ notices, running, watched }: AnnouncerProps): JSX.Element {
  useNoticeNews(notices)
  useStandingNews(running)
  useReopeningNews(notices, running)

  const ids = new Set([...running.keys(), ...watched.filter(isShownHere).slice(0, watchedMax)])
  return (
    <>
      {[...ids].map((id) => (
        <FollowedClock key={id} id={id} own={running.get(id)} />
      ))}
    </>
  )
}

function useNoticeNews(notices: readonly BidNotice[]): void {
  const before = useRef<readonly BidNotice[]>([])
  useLayoutEffect(() => {
    for (const notice of notices)
      if (!before.current.some(({ key }) => key === notice.key))
        speakOf(notice.auction, describeNotice(notice))
    before.current = notices
  }, [notices])
}

/** Covers the changes that have no notice. The open lot's banner and the reply to a bid speak for themselves. */
function useStandingNews(running: AnnouncerProps['running']): void {
  const { session } = useApp()
  const known = useRef(new Map<AuctionId, AuctionView>()).current

  useLayoutEffect(() => {
    for (const [id, lot] of running) {
      const before = known.get(id)?.you
      const isBackInLead =
        before?.status === 'outbid' && lot.you?.status === 'winning' && lot.you.maxBid === before.maxBid
      if (isBackInLead && id !== shownLot()) speakOf(lot, t`You are in the lead`)
      known.set(id, lot)
    }
  }, [running])

  useLayoutEffect(
    () =>
      session.on('private', (event) => {
        const lot = event.type === 'lost' && known.get(event.auctionId)
        // A resumed watch replays old events.
        if (!lot || event.seq < lot.seq) return
        known.delete(lot.id)
        if (lot.id !== shownLot()) speakOf(lot, t`Bidding has ended, and you did not win.`)
      }),
    [session],
  )
}

/** A lot that runs again after its result has been reopened. A late list can still have it, but with an earlier `seq`. */
function useReopeningNews(notices: readonly BidNotice[], running: AnnouncerProps['running']): void {
  const { session } = useApp()
  const endSeqs = useRef(new Map<AuctionId, number>()).current
  const before = useRef(running)

  useLayoutEffect(
    () =>
      session.on('private', (event) => {
        if (event.type === 'won' || event.type === 'lost') endSeqs.set(event.auctionId, event.seq)
      }),
    [session],
  )

  useLayoutEffect(() => {
    for (const { auction, kind } of notices) if (kind === 'won') endSeqs.set(auction.id, auction.seq)
    for (const [id, lot] of running) {
      const isReopened = !before.current.has(id) && lot.seq > (endSeqs.get(id) ?? lot.seq)
      if (isReopened && id !== shownLot()) speakOf(lot, t`Reopened, so its result no longer counts.`)
    }
    before.current = running
  }, [notices, running])
}

function usePauseNews(lot: AuctionView | undefined): void {
  const before = useRef(lot?.status)
  useLayoutEffect(() => {
    if (lot === undefined) return
    const was = before.current
    before.current = lot.status
    if (lot.id === shownLot()) return

    if (was === 'open' && lot.status === 'paused') speakOf(lot, t`Paused`)
    if (was === 'paused' && lot.status === 'open') speakOf(lot, t`The auction has resumed.`)
  }, [lot?.status])
}

function FollowedClock({ id, own }: { readonly id: AuctionId; readonly own: AuctionView | undefined }): null {
  const app = useApp()
  const { session, ticker } = app
  const [news] = useState(() => new ClosingNews())
  const { auction } = useWatchedLot(own ? undefined : id, undefined, own ? undefined : openPageBoard(app))
  const lot = own ?? auction
  usePauseNews(lot)

  useLayoutEffect(() => {
    // An auctioneer's lot has no clock.
    if (lot?.status !== 'open' || lot.live) return
    return ticker.add((nowMs) => {
      const kind = session.isLive && news.take(lot, nowMs)
      const left = countdown(lot.closesAt - nowMs).words
      if (kind)
        speakOf(
          lot,
          kind === 'extended' ? t`Extended, with ${left} left.` : t`Last minute, with ${left} left.`,
        )
      return checkEveryMs
    })
  }, [lot?.status, lot?.closesAt, lot?.title])
  return null
}
