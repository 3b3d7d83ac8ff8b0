/**
 * An embedded auction: title, price, time and bid form.
 *
 * It shares the bidding panel with the lot's page, so that both show the same thing. Its links lead to the main site.
 */
import { type ReadonlySignal, signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isEnded } from '../../core/index.ts'
import { AcceptConditions, requireAcceptance } from '../auction/accept-conditions.tsx'
import { Banner } from '../auction/banner.tsx'
import { lacksAcceptance, lacksCard, paddleLine } from '../auction/paddle-words.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import type { LotApp, Tone } from '../base/app.ts'
import { hashOf, type Route } from '../base/route.ts'
import { share } from '../base/shared.ts'
import { t } from '../base/text.ts'
import { AppContext, useLotApp } from '../base/ui/app-context.ts'
import { Form } from '../base/ui/form.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { useShared } from '../base/ui/use-shared.ts'
import { sentenceOf } from '../base/words.ts'
import { BidPanel } from '../lot/bid-panel.tsx'
import { useLotFeed } from '../lot/lot-feed.ts'
import { useLotSale } from '../lot/use-lot-sale.ts'
// The element cannot ask its host page for a reload, so it loads this code before an outage and not during one.
import '../notices/bid-follow-ups.ts'
import { SentBidList } from '../notices/sent-bid-list.tsx'
import { shareSentBids } from '../notices/sent-bids.ts'

/** A passing message for the reader. */
export interface Said {
  readonly text: string
  readonly tone: Tone
}

interface EmbeddedLotProps {
  readonly app: LotApp
  readonly auctionId: AuctionId
  /** The base URL of the main site. */
  readonly houseUrl: string
  readonly said: ReadonlySignal<Said | undefined>
}

const linkTo = (houseUrl: string, route: Route) => ({
  href: `${houseUrl}/${hashOf(route)}`,
  target: '_blank',
  rel: 'noopener',
})

/** Returns the lots of this deployment that the host page embeds, in the order in which they appeared. */
function useEmbeddedLots({ session }: LotApp, auctionId: AuctionId): readonly AuctionId[] {
  const { ids } = useShared(() =>
    share(session, 'embedded', () => ({ ids: signal<readonly AuctionId[]>([]), leave: () => undefined })),
  )
  useLayoutEffect(() => {
    ids.value = [...ids.peek(), auctionId]
    return () => {
      ids.value = ids.peek().filter((id) => id !== auctionId)
    }
  }, [auctionId])
  return ids.value
}

export function EmbeddedLot({ app, auctionId, houseUrl, said }: EmbeddedLotProps): JSX.Element {
  const sentBids = useShared(() => shareSentBids(app, houseUrl))
  const embedded = useEmbeddedLots(app, auctionId)
  // The reader may have left a bid's page before its response, so the first element also tells of lots that have none.
  const includes = (id: AuctionId): boolean => (embedded.includes(id) ? id : embedded[0]) === auctionId
  return (
    <AppContext.Provider value={app}>
      <Lot auctionId={auctionId} houseUrl={houseUrl} />
      <SentBidList bids={sentBids} includes={includes} site={`${houseUrl}/`} />
      <p class="message embedded-said" role="status" data-tone={said.value?.tone}>
        {said.value && <Icon name={said.value.tone === 'bad' ? 'alert' : 'check'} />}
        {said.value?.text}
      </p>
    </AppContext.Provider>
  )
}

function Lot({ auctionId, houseUrl }: Pick<EmbeddedLotProps, 'auctionId' | 'houseUrl'>): JSX.Element {
  const feed = useLotFeed(useLotApp(), auctionId)
  const { said, visit } = useLotSale(auctionId)
  const { auction, refused } = feed.state.value
  if (auction === undefined)
    return (
      <p class="message" role="alert">
        {refused !== undefined && sentenceOf(refused)}
      </p>
    )
  return (
    <div class="embedded-lot panel">
      <a class="embedded-title" {...linkTo(houseUrl, { page: 'auction', id: auctionId })}>
        {auction.title}
      </a>
      <BidPanel feed={feed} visit={visit} said={said}>
        <NextStep auction={auction} visit={visit} houseUrl={houseUrl} />
      </BidPanel>
    </div>
  )
}

interface NextStepProps {
  readonly auction: AuctionView
  readonly visit: SaleVisit | undefined
  readonly houseUrl: string
}

/** The step that the reader must take before they can bid. Only the host page or the main site can sign them in. */
function NextStep({ auction, visit, houseUrl }: NextStepProps): JSX.Element | null {
  const { identity } = useLotApp()
  const accepted = useSignal<number | undefined>(undefined)
  const primary = 'button button-primary button-wide button-tall'
  if (isEnded(auction) || identity?.id === auction.sellerId) return null
  if (!identity?.roles.includes('bidder'))
    return (
      <a class={primary} {...linkTo(houseUrl, { page: 'account' })}>
        {identity === undefined ? t`Register to bid` : t`Change account`}
      </a>
    )
  const { paddle, sale } = visit ?? {}
  if (sale == null || paddle === undefined) return null
  const ask = sale.needsApproval ? t`Request a paddle` : t`Get a paddle`
  const enter = async (): Promise<void> => {
    requireAcceptance(sale, accepted.value)
    await visit?.enter()
  }
  return (
    <section class="join" aria-label={t`Your paddle`}>
      <Banner line={paddleLine(sale, paddle)} />
      {(paddle === null || lacksAcceptance(sale, paddle)) && (
        <Form submit={paddle === null ? ask : t`Continue`} onSubmit={enter}>
          <AcceptConditions sale={sale} accepted={accepted} />
        </Form>
      )}
      {paddle !== null && lacksCard(sale, paddle) && (
        <a class={primary} {...linkTo(houseUrl, { page: 'card', id: sale.id })}>{t`Save a card`}</a>
      )}
    </section>
  )
}
