/**
 * The bidding panel of an auction: price, clock, the reader's standing and the bid form. The lot's page, the sale's
 * page and the embedded element share it.
 */
import type { ComponentChildren, JSX } from 'preact'
import { type Announced, Announcements, useWarning } from '../auction/announcements.tsx'
import { Banner } from '../auction/banner.tsx'
import { contextOf, takesBids } from '../auction/bid-words.ts'
import { describeCallTime } from '../auction/call-time.ts'
import { isStale } from '../auction/lot-model.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { type StandingLine, standingOf } from '../auction/standing.ts'
import { t } from '../base/text.ts'
import { useModule } from '../base/ui/use-module.ts'
import { isHidden } from '../base/words.ts'
import { BidStatus } from './bid-bar.tsx'
import { BidForm } from './bid-form.tsx'
import { Clock, Price, PriceAnnouncer } from './figures.tsx'
import type { HeldBid } from './held-bid.ts'
import type { LotFeed } from './lot-feed.ts'

interface BidPanelProps {
  readonly feed: LotFeed
  /** Absent for a standalone auction. */
  readonly visit: SaleVisit | undefined
  /** The auctioneer's announcements for this lot, oldest first. */
  readonly said?: readonly Announced[] | undefined
  /** Replaces the standing, because the reader's purchase differs from the auction's result. */
  readonly standing?: StandingLine | undefined
  /** Offers the form to a reader who must register or get a paddle first, and receives their bid. */
  readonly onJoin?: ((bid?: HeldBid) => void) | undefined
  readonly isCompact?: boolean
  /** Shown in a live lot's status line, unless a fair warning needs the place. */
  readonly news?: ComponentChildren
  /** Shown after the price. */
  readonly besidePrice?: ComponentChildren
  /** Shown at the end of the panel. */
  readonly children?: ComponentChildren
}

export function BidPanel(props: BidPanelProps): JSX.Element | null {
  const { feed, visit, said = [], onJoin, isCompact = false } = props
  const { identity } = feed.app
  const state = feed.state.value
  const { auction } = state
  const warning = useWarning(said, auction)
  const hidden = useModule(auction?.status === 'open' && isHidden(auction), () => import('./hidden-bid.tsx'))
  if (auction === undefined) return null

  const stale = isStale(state)
  const isBidder = identity?.roles.includes('bidder') === true && identity.id !== auction.sellerId
  const isLoading = visit !== undefined && (visit.sale === undefined || (isBidder && !isKnown(visit)))
  const hasForm = onJoin !== undefined || (isBidder && (isLoading || visit?.isAdmitted !== false))
  const isRoomOnly = auction.live && visit?.sale?.sections?.find(({ id }) => id === auction.section)?.roomOnly
  // The usual line would invite a bid that only the room can make.
  const waitsForRoom = isRoomOnly && auction.status === 'scheduled' && state.you.status === 'none' && !stale
  const callTime = describeCallTime(visit?.sale, auction.section, feed.app.session.serverNowMs())
  const line = hidden && !stale ? hidden.hiddenLine(auction, state.you) : standingOf(state, callTime)
  const { askingBid, openingBid, schedule } = auction
  return (
    <section
      class="lot-panel"
      aria-label={t`Bidding`}
      data-stale={stale || undefined}
      data-won={state.you.status === 'won' || undefined}
      data-steady={isCompact || auction.live}
    >
      <div class="lot-figures">
        <Price auction={auction} isStale={stale} alias={state.alias} />
        {!auction.live && <Clock auction={auction} isStale={stale} timeZone={visit?.sale?.timeZone} />}
      </div>
      {props.besidePrice}
      {schedule !== undefined && auction.status === 'open' && (
        <progress
          class="fall"
          aria-label={t`Price falls`}
          max={openingBid - schedule.floor}
          value={askingBid - schedule.floor}
        />
      )}
      <Announcements said={said} auction={auction} />
      <Banner line={props.standing ?? (waitsForRoom ? undefined : line)} />
      {isRoomOnly && takesBids(auction) && <p>{t`Raise your paddle in the room to bid on this lot.`}</p>}
      {hasForm && !isRoomOnly && takesBids(auction) && (
        <BidForm
          feed={feed}
          context={contextOf(auction, state.you)}
          sale={visit?.sale}
          paddle={visit?.paddle}
          onJoin={onJoin}
          isLoading={isLoading}
          isCompact={isCompact}
          summary={
            <BidStatus state={state} auction={auction}>
              {warning ? <mark>{warning.text}</mark> : props.news}
            </BidStatus>
          }
        />
      )}
      {isBidder && hidden && <hidden.Reveal feed={feed} />}
      {props.children}
      <PriceAnnouncer auction={auction} isStale={stale} />
    </section>
  )
}

/** Whether the server has said if the reader has a paddle. The lots of a removed sale need none. */
const isKnown = (visit: SaleVisit): boolean => visit.sale === null || visit.paddle !== undefined
