/**
 * The screen from which a clerk runs the sale.
 *
 *     picture, estimate, reserve   │   current bid, entry, keys   │   paddle requests, next lots
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import { callRoute } from '../../core/api/call.ts'
import { isEnded } from '../../core/index.ts'
import { Announcements } from '../auction/announcements.tsx'
import { statusInWords } from '../auction/auction-card.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { describeLotTotal, labelBid, unitMoney } from '../base/bid-money.ts'
import { shortMoney } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Countdown } from '../base/ui/countdown.tsx'
import { ActionButton } from '../base/ui/form.tsx'
import { LotPrice } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { isRunning } from '../staff/desk-model.ts'
import {
  describeEstimate,
  describePrice,
  explainRefusal,
  nameBidder,
  sourceWords,
  warnIfFinal,
} from '../staff/desk-words.ts'
import { endOrAsk } from '../staff/missing-bidders.ts'
import { Permitted } from '../staff/permissions.tsx'
import { RemoveBidsButton } from '../staff/remove-bids.tsx'
import { viaWords } from '../staff/results.ts'
import { useRostrumWatch } from '../staff/rostrum.ts'
import { type LotDetails, useLotDetails } from '../staff/use-lot-details.ts'
import { Video } from '../video/video.tsx'
import { BookButtons } from './book-buttons.tsx'
import type { Clerk } from './clerk.ts'
import { AnnounceForm, Controls } from './controls.tsx'
import { LotOrder } from './lot-order.tsx'
import { SecondOneButton } from './second-one.tsx'
import { Shortcuts } from './shortcuts.tsx'
import type { AmendedLot, ResultsProps } from './use-results.ts'
import { WaitingPaddles } from './waiting-paddles.tsx'

interface ConsoleProps extends ResultsProps {
  readonly clerk: Clerk
}

export function Console({ sale, rostrum, results, clerk }: ConsoleProps): JSX.Element {
  const lot = rostrum.lot.value
  const showsVideo = useSignal(false)
  if (lot === undefined)
    return <p class="hint">{rostrum.lots.isComplete ? t`This sale has no lots yet.` : t`Loading…`}</p>
  return (
    <div class="desk-grid">
      <CurrentLot sale={sale} rostrum={rostrum} results={results} clerk={clerk} lot={lot} />
      <div class="desk-side">
        <WaitingPaddles saleId={sale.id} />
        <LotOrder rostrum={rostrum} results={results} current={lot} />
        {sale.videoUrl !== undefined && (
          <details class="panel" onToggle={(event) => (showsVideo.value = event.currentTarget.open)}>
            <summary>{t`Check the video`}</summary>
            {showsVideo.value && <Video url={sale.videoUrl} />}
          </details>
        )}
      </div>
    </div>
  )
}

function CurrentLot({
  sale,
  rostrum,
  results,
  clerk,
  lot,
}: ConsoleProps & { readonly lot: AuctionView }): JSX.Element {
  const app = useApp()
  const isStale = useRostrumWatch(rostrum)
  const details = useLotDetails(sale.id, lot)
  const shown = results.amend(lot)
  const bidder = shown.winner ?? shown.highBidder
  const leader =
    bidder === null ? undefined : nameBidder(bidder, shown.purchase ?? details.holders.get(bidder))
  async function restart(): Promise<void> {
    const question = t`Start lot ${numberOf(lot)} again? Every bid since it opened is removed for good. Absentee bids stay.`
    if (!(await app.ask(question, t`Start the lot again`))) return
    try {
      rostrum.learn(
        await callRoute(app.http, 'POST /auctions/:id/restart', {
          id: lot.id,
          body: { expect: { seq: lot.seq } },
        }),
      )
    } catch (error) {
      app.say(explainRefusal(error), 'bad')
    }
  }
  async function withdraw(): Promise<void> {
    const question = warnIfFinal(t`Withdraw “${lot.title}”? It will not be sold.`, lot)
    if (!(await app.ask(question, t`Withdraw`))) return
    rostrum.choose(lot.id)
    const withdrawn = await endOrAsk(app.ask, (override) => app.http.manage(lot.id, 'cancel', override))
    if (withdrawn !== undefined) rostrum.learn(withdrawn)
  }
  return (
    <>
      <LotFacts rostrum={rostrum} lot={lot} details={details} />
      <section class="panel desk-main" aria-label={t`Bidding`}>
        <div class="desk-title">
          <h2>
            <span class="desk-number">{t`Lot ${numberOf(lot)}`}</span>{' '}
            <a href={hashOf({ page: 'auction', id: lot.id })}>{lot.title}</a>
          </h2>
          <span class="pill" data-status={isStale ? 'stale' : shown.status}>
            {isStale ? t`Out of date` : statusInWords(shown.status)}
          </span>
        </div>
        <Figures lot={shown} details={details} leader={leader} />
        <Controls
          saleId={sale.id}
          rostrum={rostrum}
          clerk={clerk}
          lot={lot}
          leader={leader}
          reserve={details.desk?.reserve}
        />
        <Announcements key={lot.id} said={rostrum.said.value} auction={lot} />
        <div class="desk-more">
          <AnnounceForm lot={lot} />
          {!isEnded(lot) && (
            <ActionButton
              class="button button-quiet button-danger"
              label={t`Withdraw the lot`}
              onPress={withdraw}
            />
          )}
        </div>
        <div class="desk-more">
          <RemoveBidsButton key={lot.id} class="button button-small" saleId={sale.id} lot={lot} />
          {shown.status === 'sold' && (
            <SecondOneButton key={`second ${lot.id}`} sale={sale} lot={numberOf(lot)} isOnStage />
          )}
          {isRunning(lot) && lot.price !== null && (
            <Permitted to="bids.enter">
              <ActionButton class="button button-small" label={t`Start the lot again`} onPress={restart} />
            </Permitted>
          )}
        </div>
        <Shortcuts clerk={clerk} isLive={lot.live === true} />
      </section>
    </>
  )
}

interface LotProps {
  readonly lot: AmendedLot
  readonly details: LotDetails
}

function LotFacts({
  rostrum,
  lot,
  details: { desk, error, history, holders },
}: LotProps & Pick<ConsoleProps, 'rostrum'>): JSX.Element {
  const short = (amount: number): string => unitMoney(amount, asBidOn(lot), shortMoney)
  const reserveWords = { none: t`None`, met: t`Reserve met`, not_met: t`Reserve not met` }[lot.reserve]
  return (
    <section class="panel desk-lot" aria-label={t`This lot`}>
      <Picture key={lot.id} item={lot.item} large />
      <dl class="desk-facts">
        <dt>{t`Estimate`}</dt>
        <dd>{describeEstimate(lot) ?? '–'}</dd>
        <dt>{t`Reserve`}</dt>
        <dd data-reserve={lot.reserve}>{desk?.reserve === undefined ? reserveWords : short(desk.reserve)}</dd>
      </dl>
      {error !== undefined && <p class="fault">{error}</p>}
      {desk !== undefined && desk.writtenBids.length > 0 && (
        <div>
          <h3>{t`On the book`}</h3>
          <ul class="desk-lines">
            {desk.writtenBids.map((bid) => (
              <li key={bid.paddle}>
                <span>
                  <bdi>{nameBidder(`paddle-${bid.paddle}`, bid)}</bdi>
                  {bid.kind === 'telephone' && <small>{`${t`Telephone bid`} ${bid.phone ?? ''}`}</small>}
                </span>
                {bid.amount !== undefined && <strong>{short(bid.amount)}</strong>}
                <Permitted to="bids.enter">
                  <BookButtons rostrum={rostrum} lot={lot} desk={desk} bid={bid} />
                </Permitted>
              </li>
            ))}
          </ul>
        </div>
      )}
      {history.length > 0 && (
        <div>
          <h3>{t`Latest bids`}</h3>
          <ol class="desk-lines">
            {history.slice(0, 6).map(({ amount, bidder, kind, retracted, seq }) => (
              <li key={`${seq} ${kind}`} data-retracted={retracted}>
                <bdi>{nameBidder(bidder, holders.get(bidder))}</bdi>
                {retracted && <small>{t`Retracted`}</small>}
                {amount === undefined ? (
                  <small>{kind === 'outbid' ? t`Outbid` : t`Raised a maximum`}</small>
                ) : (
                  <strong>{short(amount)}</strong>
                )}
              </li>
            ))}
          </ol>
        </div>
      )}
    </section>
  )
}

function Figures({
  lot,
  details: { desk },
  leader,
}: LotProps & { readonly leader?: string | undefined }): JSX.Element {
  const { highBidder, price, status } = lot
  const isNamed = highBidder !== 'room' && highBidder !== 'telephone'
  // The details arrive after the price, and must not label it with the source of an earlier bid.
  const isCurrent = desk?.auction.price === price && desk.auction.highBidder === highBidder
  const source = isNamed ? isCurrent && desk.current?.source : highBidder
  // A released cover bid has the source `absentee`, like the same bidder's own maximum.
  const hasLine = desk?.writtenBids.some(
    ({ kind, paddle }) => kind === 'telephone' && paddle === desk.current?.paddle,
  )
  const via = viaWords[lot.purchase?.via ?? (lot.onPaper ? 'paper' : '')]
  const { label, amount } = describePrice(lot)
  const isAsking = status === 'open' || (isBiddingOpen(lot) && price !== null)
  return (
    <div class="desk-figures">
      <div role="status">
        <p class="desk-label">
          {labelBid(price === null && status === 'open' ? t`Current bid` : label, lot)}
        </p>
        <p class="desk-price">
          {price === null && status === 'open' ? '–' : <LotPrice amount={amount} lot={lot} short flash />}
        </p>
        {lot.multiplier && price !== null && <p class="desk-label">{describeLotTotal(price, lot)}</p>}
        <p class="desk-leader">
          {source && !via && (
            <span class="desk-source" data-source={source}>
              {source === 'absentee' && hasLine ? t`Absentee or cover bid` : sourceWords[source]}
            </span>
          )}
          {via && <span class="desk-source">{via}</span>}
          {isNamed && <bdi>{leader}</bdi>}
        </p>
      </div>
      <div>
        {isAsking && (
          <>
            <p class="desk-label">{labelBid(t`Asking`, lot)}</p>
            <p class="desk-price desk-asking">
              <LotPrice amount={lot.askingBid} lot={lot} short />
            </p>
            {lot.multiplier && <p class="desk-label">{describeLotTotal(lot.askingBid, lot)}</p>}
          </>
        )}
        <p class="desk-leader">
          {isAsking && lot.reserve !== 'none' && (
            <span data-reserve={lot.reserve}>
              {lot.reserve === 'met' ? t`Reserve met` : t`Reserve not met`}
            </span>
          )}
          {status === 'sold' && desk?.soldBelowReserve && (
            <span data-reserve="not_met">{t`Sold below the reserve`}</span>
          )}
          {status === 'open' && !lot.live && <Countdown to={lot.closesAt} />}
        </p>
      </div>
    </div>
  )
}
