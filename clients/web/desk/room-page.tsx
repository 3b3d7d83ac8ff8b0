/**
 * The saleroom display: the current lot and its picture in large type, with no controls and no names.
 *
 * In a sale without a mode, paddle numbers are not public, so it shows them only if staff are signed in.
 * Source: docs/internals/spec.md SALE5, SALE7, PADDLE9.
 */

import type { JSX } from 'preact'
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { digitsOf } from '../../../protocol/money.ts'
import { countWithdrawn, isCalledOff } from '../../../protocol/sales/called-off.ts'
import { isEnded } from '../../core/index.ts'
import { Announcements } from '../auction/announcements.tsx'
import { statusInWords } from '../auction/auction-card.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { maySell } from '../base/identity.ts'
import { locale, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Countdown } from '../base/ui/countdown.tsx'
import { LotPrice } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { sentenceOf } from '../base/words.ts'
import { describeEstimate, describePrice, nameBidder } from '../staff/desk-words.ts'
import { type Rostrum, useRostrum, useRostrumWatch } from '../staff/rostrum.ts'
import { readHolders } from '../staff/use-lot-details.ts'
import './room.css'
import { describeLotTotal, labelBid, shortBidMoney } from '../base/bid-money.ts'
import { useLive } from '../base/ui/use-live.ts'

const resultMs = 5_000

export function RoomPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const rostrum = useRostrum(saleId, resultMs)
  const isStale = useRostrumWatch(rostrum)
  const sale = rostrum.sale
  const lot = rostrum.lot.value
  const all = rostrum.all.value
  const isOver = rostrum.lots.isComplete && all.length > 0 && all.every(isEnded)
  const ending = isCalledOff(sale, countWithdrawn(all))
    ? t`The sale is called off.`
    : t`The sale is over. Thank you.`
  useTitle(sale?.title ?? t`Saleroom display`)
  return (
    <section class="room">
      <header class="room-head">
        <p>{sale?.title}</p>
        <p role="status">{isStale ? t`Out of date` : isOver && ending}</p>
      </header>
      {lot === undefined ? (
        <h1 class="room-rest">{sale === null ? sentenceOf('sale_not_found') : t`The sale begins soon`}</h1>
      ) : (
        <RoomLot key={lot.id} saleId={saleId} rostrum={rostrum} lot={lot} />
      )}
    </section>
  )
}

/** Converts a price at the rates in the URL, such as `?EUR=0.92`. The results are rounded, and only a guide. */
function convert(amount: number, from: string): string {
  const units = amount / 10 ** digitsOf(from)
  return [...new URLSearchParams(location.hash.split('?')[1])]
    .filter(([currency, rate]) => /^[A-Z]{3}$/.test(currency) && /^\d{1,9}(\.\d+)?$/.test(rate))
    .map(
      ([currency, rate]) =>
        `≈\u00A0${(units * Number(rate)).toLocaleString(locale, { style: 'currency', currency, maximumFractionDigits: 0 })}`,
    )
    .join(' · ')
}

interface RoomLotProps {
  readonly saleId: SaleId
  readonly rostrum: Rostrum
  readonly lot: AuctionView
}

function RoomLot({ saleId, rostrum, lot }: RoomLotProps): JSX.Element {
  const { identity } = useApp()
  const { currency, status } = lot
  const isUnsold = status === 'passed' || status === 'cancelled'
  const bidder = isUnsold ? null : (lot.winner ?? lot.highBidder)
  const isAlias = bidder?.startsWith('bidder-') === true
  const holders = useLive(
    async (http) => (isAlias && maySell(identity) ? await readHolders(http, saleId, lot) : undefined),
    [bidder],
  ).data
  const paddle = holders?.get(bidder ?? '')?.paddle
  const { label, amount } = describePrice(lot)
  const estimate = describeEstimate(lot)
  return (
    <div class="room-lot">
      {detailsOf(lot.item).images?.[0] && <Picture class="room-picture" item={lot.item} large />}
      <div class="room-words">
        <p class="room-number">
          {lot.live && status === 'scheduled' && `${t`Next`} · `}
          {t`Lot ${numberOf(lot)}`}
        </p>
        <h1 class="room-title">{lot.title}</h1>
        {estimate !== undefined && <p class="room-label">{t`Estimate ${estimate}`}</p>}
        <div class="room-figures" data-status={status}>
          <p class="room-label">{isUnsold ? '\u00a0' : labelBid(label, lot)}</p>
          <p class="room-price">
            {isUnsold ? statusInWords(status) : <LotPrice amount={amount} lot={lot} short flash />}
          </p>
          <p class="room-label">{!isUnsold && convert(amount, currency)}</p>
          {lot.multiplier && !isUnsold && <p class="room-label">{describeLotTotal(amount, lot)}</p>}
          <p class="room-leader">
            {bidder !== null && (isAlias ? paddle !== undefined && t`Paddle ${paddle}` : nameBidder(bidder))}
          </p>
          <p class="room-label room-next">
            {isBiddingOpen(lot) && lot.price !== null && t`Next bid ${shortBidMoney(lot.askingBid, lot)}`}
            {status === 'paused' && statusInWords('paused')}
          </p>
          {!lot.live && status === 'open' && <Countdown class="room-label" to={lot.closesAt} />}
          {!lot.live && status === 'scheduled' && (
            <Countdown
              class="room-label"
              to={lot.opensAt}
              words={(left) => t`Opens in ${left}`}
              over={t`Opening`}
              calm
            />
          )}
        </div>
        <Announcements said={rostrum.said.value} auction={lot} />
      </div>
    </div>
  )
}
