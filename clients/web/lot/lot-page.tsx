/**
 * The live page of one auction. For a lot, it also shows the sale and the reader's paddle.
 *
 * The state comes from `lot-model.ts` through `lot-feed.ts`.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isEnded } from '../../core/index.ts'
import { JoinSale } from '../account/join-sale.tsx'
import type { SaleVisit } from '../auction/sale-visit.ts'
import type { StandingLine } from '../auction/standing.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useModule } from '../base/ui/use-module.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { sentenceOf } from '../base/words.ts'
import { Video } from '../video/video.tsx'
import { BidHistory } from './bid-history.tsx'
import { BidPanel } from './bid-panel.tsx'
import { LotActions } from './lot-actions.tsx'
import { type LotFeed, useLotFeed } from './lot-feed.ts'
import { LotLayout } from './lot-layout.tsx'
import { useJoin } from './use-join.ts'
import { type LotSale, useLotSale } from './use-lot-sale.ts'

export function LotPage({ auctionId }: { readonly auctionId: AuctionId }): JSX.Element {
  const feed = useLotFeed(useApp(), auctionId)
  const { visit, said } = useLotSale(auctionId)
  const { auction, refused } = feed.state.value
  useTitle(auction === undefined ? t`Auction` : undefined)

  // The sale decides what the page offers. Waiting for it keeps the page from shifting.
  if (auction !== undefined && (visit === undefined || visit.sale !== undefined))
    return <Lot feed={feed} auction={auction} visit={visit} said={said} />

  return (
    <section class="page">
      {refused === undefined ? (
        <div class="lot-waiting placeholder" aria-hidden="true" />
      ) : (
        <div class="empty" role="alert">
          <p class="empty-title">{sentenceOf(refused)}</p>
          <a class="button" href="#/">{t`Browse auctions`}</a>
        </div>
      )}
    </section>
  )
}

function Lot({
  feed,
  auction,
  visit,
  said,
}: LotSale & { readonly feed: LotFeed; readonly auction: AuctionView }): JSX.Element {
  const { identity } = feed.app
  const { you } = feed.state.value
  const sale = visit?.sale ?? undefined
  const conditionsVersion = sale?.conditionsVersion ?? 1
  const join = useJoin(feed, auction, visit)
  const standing = useSignal<StandingLine | undefined>(undefined)

  // A single item has no sale that could list the reader's permissions.
  const isSellerOrOperator =
    identity?.roles.includes('operator') === true || identity?.id === auction.sellerId

  // Most visitors need none of these parts, so each is loaded only when it applies.
  const isStaff = sale?.permissions !== undefined || isSellerOrOperator
  const isCorrected = Boolean(auction.corrections?.length) || conditionsVersion > 1
  const hasResult = auction.status === 'sold' || auction.status === 'passed'
  const hasMaximum = you.status === 'winning' && you.maxBid !== auction.price
  const lowering = useModule(
    hasMaximum && sale?.allowsLowerMaximum === true,
    () => import('./lower-maximum.tsx'),
  )
  const corrections = useModule(isCorrected, () => import('./corrections.tsx'))
  const isInterrupted = !isEnded(auction) && Boolean(sale?.postponed ?? sale?.missingBids)
  const interruption = useModule(isInterrupted, () => import('../auction/interruption-note.tsx'))
  const lists = useModule(auction.formatTerms !== undefined, () => import('./bid-lists.tsx'))
  const reach = useModule(
    you.status !== 'none' && !isEnded(auction),
    () => import('../account/reach-prompt.tsx'),
  )
  const controls = useModule(isStaff, () => import('./seller-controls.tsx'))
  const purchase = useModule(hasResult && identity !== undefined, () => import('./lot-purchase.tsx'))

  // A winner's way to pay comes before the paddle.
  const paddle = join.start === undefined && <NextStep auction={auction} visit={visit} />
  const side = (
    <>
      {!isEnded(auction) && <Video url={sale?.videoUrl} isExpected={auction.status !== 'scheduled'} />}
      {corrections && identity?.roles.includes('bidder') && <corrections.EarlierBid feed={feed} />}
      {interruption && sale && <interruption.InterruptionNote sale={sale} lot={auction} />}
      <BidPanel
        feed={feed}
        visit={visit}
        said={said}
        standing={hasResult ? standing.value : undefined}
        onJoin={join.start}
      >
        {you.status !== 'won' && paddle}
      </BidPanel>
      {join.dialog}
      {lowering && <lowering.LowerMaximum auction={auction} you={you} />}
      {reach && <reach.ReachPrompt place={auction.id} />}
      {purchase && identity && (
        <purchase.LotPurchase
          key={`${auction.status} ${you.status}`}
          auction={auction}
          you={you}
          identity={identity}
          isStaff={isStaff}
          onStanding={(line) => {
            standing.value = line
          }}
        />
      )}
      {you.status === 'won' && paddle}
      <LotActions auction={auction} feed={feed} />
      {controls && <controls.SellerControls auction={auction} permissions={sale?.permissions} />}
    </>
  )
  return (
    <LotLayout
      auction={auction}
      sale={sale}
      side={side}
      notes={corrections && <corrections.CorrectionList auction={auction} timeZone={sale?.timeZone} />}
    >
      {lists && <lists.BidLists feed={feed} auction={auction} />}
      <BidHistory feed={feed} auction={auction} />
      {you.status !== 'none' && (
        <a class="lot-receipt" href={hashOf({ page: 'receipt', id: auction.id })}>{t`Your receipt`}</a>
      )}
    </LotLayout>
  )
}

/** The reader's paddle, or the step that they must take before they can bid. */
function NextStep({
  auction,
  visit,
}: {
  readonly auction: AuctionView
  readonly visit: SaleVisit | undefined
}): JSX.Element | null {
  const { identity } = useApp()
  if (identity?.id === auction.sellerId || (isEnded(auction) && visit?.paddle == null)) return null
  if (identity === undefined || identity.roles.includes('bidder')) return <JoinSale visit={visit} />
  return (
    <p class="hint">
      {t`You are signed in, but not as a bidder.`}{' '}
      <a href={hashOf({ page: 'account' })}>{t`Change account`}</a>
    </p>
  )
}
