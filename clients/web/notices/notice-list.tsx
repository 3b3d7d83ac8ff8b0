/** Shows the newest notice at the bottom of the screen, and the others on request. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { money } from '../base/money-text.ts'
import { hashOf, type Route, routeOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useModule } from '../base/ui/use-module.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { isSecret, nameLot, unitsOf, winInWords } from '../base/words.ts'
import { BidAgain } from './bid-again.tsx'
import type { BidNotice, BidNotices } from './bid-notices.ts'
import { DismissButton } from './dismiss-button.tsx'

export function describeNotice({ kind, auction }: BidNotice): string {
  if (kind === 'outbid') return t`You have been outbid`
  if (kind === 'corrected') return t`A lot was corrected after you bid`
  if (kind === 'conditions') return t`The conditions of sale changed after you bid.`
  const { currency, outcome } = auction
  if (outcome?.type !== 'won') return t`You won`
  return unitsOf(auction) === undefined
    ? t`You won at ${money(outcome.total, currency)}`
    : winInWords(outcome.quantity)
}

/** These pages list such lots themselves, and a notice would only cover the list. */
const shownByPage: Partial<Record<Route['page'], readonly BidNotice['kind'][]>> = {
  bids: ['outbid', 'won'],
  invoice: ['won'],
}

interface NoticeListProps {
  readonly tracker: BidNotices
  readonly page: Route['page']
}

export function NoticeList({ tracker, page }: NoticeListProps): JSX.Element {
  const isExpanded = useSignal(false)
  const notices = tracker.notices.value.filter(({ kind }) => !shownByPage[page]?.includes(kind))
  if (notices.length < 2 && isExpanded.peek()) isExpanded.value = false
  return (
    <>
      <div class="notice-list">
        {(isExpanded.value ? notices : notices.slice(0, 1)).map((notice) => (
          <Notice key={notice.key} notice={notice} tracker={tracker} />
        ))}
      </div>
      {notices.length > 1 && (
        <div class="notice notice-more">
          <button
            type="button"
            class="button button-quiet button-small"
            aria-expanded={isExpanded.value}
            onClick={() => {
              isExpanded.value = !isExpanded.value
            }}
          >
            {isExpanded.value ? t`Show fewer` : t`Show ${notices.length - 1} more`}
          </button>
          <button
            type="button"
            class="button button-quiet button-small"
            onClick={() => tracker.dismiss(notices)}
          >
            {t`Dismiss all`}
          </button>
        </div>
      )}
    </>
  )
}

/** The sale of a lot, if the page shows something else that takes bids. Each sale has its own lot 2. */
function findOtherSale(lotId: AuctionId): SaleId | undefined {
  const route = routeOf(location.hash)
  if (route.page !== 'sale' && route.page !== 'auction') return undefined

  const shown = route.page === 'sale' ? route.id : lotOfId(route.id as AuctionId)?.saleId
  const saleId = lotOfId(lotId)?.saleId
  return saleId === shown ? undefined : saleId
}

/** The line is there before the title arrives, so that the card does not grow. */
function SaleName({ id }: { readonly id: SaleId }): JSX.Element {
  const sale = useLive((http) => http.sale(id), [id]).data
  return (
    <span class="notice-sale" dir="auto">
      {sale?.title ?? '…'}
    </span>
  )
}

function Notice({
  notice,
  tracker,
}: {
  readonly notice: BidNotice
  readonly tracker: BidNotices
}): JSX.Element | null {
  const { auction, kind } = notice
  // The watch keeps the asking bid current, and brings the picture, which the list of a bidder's bids lacks.
  const watched = useWatchedLot(kind === 'won' ? undefined : auction.id).auction ?? auction
  const payment = useModule(kind === 'won', () => import('../invoices/next-step.tsx'))
  // A bid from another device reaches the watch first. The button must not offer to beat that bid.
  if (kind === 'outbid' && watched.seq > auction.seq && watched.you?.status === 'winning') return null

  const otherSale = findOtherSale(auction.id)
  return (
    <div class="notice notice-lot" data-kind={kind}>
      <Picture item={watched.item} />
      <p class="notice-text">
        <strong>{describeNotice(notice)}</strong>{' '}
        <a href={hashOf({ page: 'auction', id: auction.id })}>{nameLot(auction)}</a>{' '}
        {otherSale && <SaleName id={otherSale} />}
      </p>
      {kind === 'won' && (
        <div class="notice-pay">{payment && <payment.NextStepLink auctionId={auction.id} />}</div>
      )}
      <DismissButton about={nameLot(auction)} onPress={() => tracker.dismiss([notice])} />
      {kind === 'outbid' && !isSecret(auction) && (
        <BidAgain
          auction={watched.seq > auction.seq ? watched : auction}
          onLead={() => tracker.remove(auction.id)}
        />
      )}
    </div>
  )
}
