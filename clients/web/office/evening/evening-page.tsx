/** One page to run a sale from a phone: its closing times, announcements, the projector, arrivals and lots without bids. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { numberOf } from '../../auction/sale-lots.ts'
import { findSection } from '../../auction/sale-words.ts'
import { shortBidMoney } from '../../base/bid-money.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Countdown } from '../../base/ui/countdown.tsx'
import { useWatchedLot } from '../../base/ui/use-watched-lot.ts'
import { nameSection, SectionTime } from '../../evening/section-list.tsx'
import { Link, Panel } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { RecoveryNotice } from '../../staff/recovery.tsx'
import { TimeControls } from '../catalogue/time-controls.tsx'
import { DoorSummary } from '../door/summary.tsx'
import { countLots } from '../overview/stage.ts'
import { UnreachedBidders } from '../unreached.tsx'
import { RoomControls } from './room-controls.tsx'
import './evening-page.css'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { getProgress } from '../../../core/billing/giving.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSectionSummaries } from '../../evening/section-list.tsx'
import { type CatalogueProps, WithCatalogue } from '../catalogue/with-catalogue.tsx'
import { routeToSalePage, SaleFrame } from '../frame/sale-frame.tsx'

const lotsShown = 5

export function EveningPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  return (
    <WithCatalogue saleId={saleId} omitsDraftLots>
      {(props) => <Evening {...props} />}
    </WithCatalogue>
  )
}

function Evening(props: CatalogueProps): JSX.Element {
  const { lots, sale } = props.catalogue
  const { id } = sale
  const { open, scheduled } = countLots(lots)
  const isOver = lots.length > 0 && open + scheduled === 0
  const next = lots
    .map(({ view }) => view)
    .filter(({ live, status }) => !live && status === 'open')
    .sort((one, other) => one.closesAt - other.closesAt)
  return (
    <SaleFrame
      saleId={id}
      sale={sale}
      current="evening"
      actions={
        !sale.draft &&
        !sale.sections?.some(hasAuctioneer) && <Link to={{ page: 'desk', id }} label={t`Desk`} />
      }
    >
      {sale.draft ? (
        <p class="empty">{t`Publish the sale to run it from this page.`}</p>
      ) : (
        <div class="evening">
          <div class="stack">
            {isOver && <ToCheckout id={id} />}
            <RecoveryNotice saleId={id} lots={lots} />
            <Panel title={t`Bidding`}>
              {sale.sections && <Sections {...props} />}
              <TimeControls {...props} />
            </Panel>
            <RoomControls saleId={id} />
          </div>
          <div class="stack">
            <DoorSummary saleId={id} />
            <UnreachedBidders saleId={id} />
            {next.length > 0 && (
              <Panel title={t`Closing next`}>
                <ul class="evening-lots">
                  {next.slice(0, lotsShown).map((lot) => (
                    <ClosingLot key={lot.id} lot={lot} />
                  ))}
                </ul>
              </Panel>
            )}
            <LotsWithoutBids {...props} />
          </div>
        </div>
      )}
    </SaleFrame>
  )
}

function ToCheckout({ id }: { readonly id: SaleId }): JSX.Element {
  const mayTakePayments = useMay()('payments.record')
  return (
    <Panel title={t`Time for checkout`}>
      <p>
        {mayTakePayments
          ? t`No lot is open any more. See who still has to pay, and hand over the lots.`
          : t`No lot is open any more. Send winners to a cashier.`}
      </p>
      {mayTakePayments && (
        <div class="actions">
          <a
            class="button button-primary"
            href={hashOf(routeToSalePage(id, 'checkout'))}
          >{t`Open the checkout`}</a>
        </div>
      )}
    </Panel>
  )
}

function Sections(props: CatalogueProps): JSX.Element {
  const { sale } = props.catalogue
  const summaries = useSectionSummaries(sale.id)
  return (
    <Loaded from={summaries}>
      {(sections) =>
        sections.map((summary) => (
          <section key={summary.id} class="evening-section" aria-label={nameSection(sale, summary.id)}>
            <h3 dir="auto">{nameSection(sale, summary.id)}</h3>
            <p>
              <SectionTime sale={sale} summary={summary} /> ·{' '}
              {t`${summary.over} of ${summary.count} lots closed`}
            </p>
            <TimeControls {...props} section={summary.id}>
              {hasAuctioneer(findSection(sale, summary.id) ?? sale) && (
                <Link to={{ page: 'desk', id: sale.id }} label={t`Desk`} />
              )}
            </TimeControls>
          </section>
        ))
      }
    </Loaded>
  )
}

function ClosingLot({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const shown = useWatchedLot(lot.id).auction ?? lot
  const { closesAt, id, price, title } = shown
  return (
    <li>
      <a href={hashOf({ page: 'auction', id })}>{`${numberOf(lot)}. ${title}`}</a>
      <span>
        {price !== null && `${shortBidMoney(price, shown)} · `}
        <Countdown to={closesAt} />
      </span>
    </li>
  )
}

function LotsWithoutBids({ catalogue }: CatalogueProps): JSX.Element | null {
  const saleId = catalogue.sale.id
  const progress = useLive((http) => getProgress(http, saleId), [saleId]).data
  if (progress === undefined) return null
  const { currency, lotsWithoutBids, withoutBids } = progress
  const views = new Map(catalogue.lots.map(({ view }) => [view.id, view]))
  return (
    <Panel title={t`Lots without a bid`}>
      {withoutBids === 0 && <p>{t`No open lot is waiting for a bid.`}</p>}
      <ul class="evening-lots">
        {lotsWithoutBids.slice(0, lotsShown).map(({ id, lot, openingBid, title }) => (
          <li key={id}>
            <a href={hashOf({ page: 'auction', id })}>{`${lot}. ${title}`}</a>
            <span>{shortBidMoney(openingBid, views.get(id) ?? { currency })}</span>
          </li>
        ))}
      </ul>
      {withoutBids > lotsShown && (
        <a
          class="button"
          href={`${hashOf({ page: 'sale', id: saleId })}?show=unbid`}
        >{t`See all ${withoutBids} lots`}</a>
      )}
    </Panel>
  )
}
