/** The screen for the room: the sale's total, the appeals, the lots without a bid, and a code to scan. */
import { useSignal } from '@preact/signals'
import { clamp } from 'es-toolkit'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import type { ProgressBody } from '../../../protocol/office/billing/giving.ts'
import { isCalledOff } from '../../../protocol/sales/called-off.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { maySell } from '../base/identity.ts'
import { shortMoney } from '../base/money-text.ts'
import { organisation } from '../base/organisation.ts'
import { pictureAddress } from '../base/picture-address.ts'
import { hashOf, houseUrlOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded } from '../base/ui/load.tsx'
import { LotPrice, Money } from '../base/ui/money.tsx'
import { QrCode } from '../base/ui/qr-code.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { momentInWords } from '../base/words.ts'
import { NextClose } from '../evening/section-list.tsx'
import { GoalBar } from '../giving/goal-bar.tsx'
import { RoomPage } from './room-page.tsx'
import '../giving/projector.css'
import { apiOf } from '../../core/api/index.ts'
import { useLive } from '../base/ui/use-live.ts'
import { nameTotal } from '../staff/house-words.ts'
import { useLasting } from '../staff/use-lasting.ts'

const lotsPerTurn = 6
const appealsShown = 2
const turnMs = 8_000

/** Staff choose the screen under "Run the sale". */
export function ProjectorPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const evening = useLive((http) => apiOf(http).showEvening({ id: saleId }), [saleId]).data
  const Screen = evening?.projector === 'lot' ? RoomPage : TotalsScreen
  return <Screen saleId={saleId} />
}

function TotalsScreen({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const { identity } = useApp()
  const progress = useLive((http) => apiOf(http).showProgress({ id: saleId }), [saleId])
  const isStale = useLasting(!progress.isLive)
  const sale = useLive((http) => http.sale(saleId), [saleId]).data
  // The projector's laptop may use `localhost`. Staff can ask for the address that phones reach.
  const papers = useLive(
    async (http) => (maySell(identity) ? apiOf(http).showPapers({ id: saleId }) : undefined),
    [saleId],
  ).data
  const url = papers?.url ?? `${houseUrlOf(location.href)}/${hashOf({ page: 'sale', id: saleId })}`
  const logo = organisation.value?.logo
  useTitle(sale?.title)
  return (
    <Loaded from={progress}>
      {(data) => (
        <section class="projector">
          <header>
            {logo && <img class="projector-logo" src={pictureAddress(logo)} alt="" />}
            <p>{organisation.value?.name}</p>
            <h1 dir="auto">{sale?.title ?? t`Projector`}</h1>
            {isStale && (
              <p
                class="fault"
                role="status"
              >{t`The connection is lost. These figures may be out of date.`}</p>
            )}
          </header>
          <Totals progress={data} />
          <Invitation saleId={saleId} sale={sale} progress={data} url={url} />
          <LotsWithoutBids progress={data} />
        </section>
      )}
    </Loaded>
  )
}

interface InvitationProps {
  readonly saleId: SaleId
  readonly sale: SaleBody | undefined
  readonly progress: ProgressBody
  readonly url: string
}

const isBiddingOver = ({ lotCounts, lots }: ProgressBody): boolean =>
  lots > 0 && lotCounts !== undefined && lotCounts.open + lotCounts.scheduled === 0

function inviteToScan(takesBids: boolean, takesGifts: boolean): string {
  if (takesBids) return takesGifts ? t`Scan to bid or give` : t`Scan to bid`
  return takesGifts ? t`Scan to give` : t`Scan to see the sale`
}

/** The code to scan, with what guests can still do there. */
function Invitation({ saleId, sale, progress, url }: InvitationProps): JSX.Element {
  const giving = useLive((http) => apiOf(http).showGiving({ id: saleId }), [saleId]).data
  const summary = useLive(
    async (http) =>
      sale?.calledOff && (await callRoute(http, 'GET /sales/:id/index', { id: saleId })).summary,
    [saleId, sale?.calledOff],
  ).data

  const ending = isCalledOff(sale, summary)
    ? t`The sale is called off.`
    : isBiddingOver(progress) && t`Bidding is over`
  const takesGifts = giving?.donations === true || progress.appeals.some(({ open }) => open)
  const words = inviteToScan(!ending, takesGifts)
  return (
    <div class="projector-code">
      <QrCode text={url} label={words} />
      <strong>{words}</strong>
      {ending && <p>{ending}</p>}
      {!ending && sale?.sections && <NextClose sale={sale} />}
      {!ending && sale && !sale.sections && <SaleClose sale={sale} closing={progress.closing} />}
    </div>
  )
}

function SaleClose({
  sale,
  closing,
}: {
  readonly sale: SaleBody
  readonly closing: ProgressBody['closing']
}): JSX.Element | null {
  const announcedAt = sale.effectiveClosesAt ?? sale.closesAt
  if (announcedAt === undefined) return null
  if (sale.pausedAt) return <p>{t`Paused`}</p>

  // Lots that were extended or reopened can close later than the sale has announced.
  const closesAt = closing ? clamp(announcedAt, closing.firstAt, closing.lastAt) : announcedAt
  return <p>{t`Bidding closes ${momentInWords(closesAt, sale.timeZone)}`}</p>
}

function Totals({ progress }: { readonly progress: ProgressBody }): JSX.Element {
  const { appeals, bids, currency, donations, goal, items, raised } = progress
  const isLong = shortMoney(raised, currency).length > 11
  const parts = [
    [t`Bids`, bids],
    [t`Donations`, donations],
    [t`Fixed-price items`, items],
  ] as const
  return (
    <div class="projector-totals">
      <section aria-label={nameTotal(progress)}>
        <h2>{nameTotal(progress)}</h2>
        <Money
          class={`projector-raised ${isLong ? 'projector-long' : ''}`}
          amount={raised}
          currency={currency}
          short
          flash
        />
        <dl>
          {parts.map(
            ([label, amount]) =>
              amount > 0 &&
              amount < raised && (
                <div key={label}>
                  <dt>{label}</dt>
                  <dd>
                    <Money amount={amount} currency={currency} short />
                  </dd>
                </div>
              ),
          )}
        </dl>
        <GoalBar raised={raised} goal={goal} currency={currency} />
      </section>
      {appeals
        .filter(({ open }) => open)
        .slice(-appealsShown)
        .map((appeal) => (
          <section key={appeal.id} class="projector-appeal" aria-label={appeal.title}>
            <h3 dir="auto">{appeal.title}</h3>
            {appeal.goal === undefined && <Money amount={appeal.raised} currency={currency} short flash />}
            <GoalBar raised={appeal.raised} goal={appeal.goal} currency={currency} />
          </section>
        ))}
    </div>
  )
}

/** Nobody can scroll a projector, so a long list shows a few lots at a time. */
function LotsWithoutBids({ progress }: { readonly progress: ProgressBody }): JSX.Element | null {
  const { currency, lotsWithoutBids: lots, withoutBids } = progress
  const turn = useSignal(0)
  useEffect(() => {
    const timer = setInterval(() => turn.value++, turnMs)
    return () => clearInterval(timer)
  }, [])
  if (withoutBids === 0) return null
  const from = (turn.value % Math.ceil(lots.length / lotsPerTurn)) * lotsPerTurn
  return (
    <section class="projector-lots" aria-label={t`Lots without a bid`}>
      <h2>
        {t`Lots without a bid`} <span class="projector-count">{withoutBids}</span>
      </h2>
      <ul>
        {lots.slice(from, from + lotsPerTurn).map(({ id, lot, multiplier, openingBid, title }) => (
          <li key={id}>
            <span class="projector-number">{t`Lot ${lot}`}</span>
            <LotPrice amount={openingBid} lot={{ currency, multiplier }} short />
            <bdi>{title}</bdi>
          </li>
        ))}
      </ul>
    </section>
  )
}
