/** What the clock of a sale, or of one of its sections, says in each of its states. */
import type { ComponentChildren, JSX } from 'preact'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { headline } from '../../auction/auction-card.ts'
import { numberOf } from '../../auction/sale-lots.ts'
import { shortBidMoney } from '../../base/bid-money.ts'
import { hashOf } from '../../base/route.ts'
import { plural, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Countdown } from '../../base/ui/countdown.tsx'
import { useWatchedLot } from '../../base/ui/use-watched-lot.ts'
import { describeTime } from '../../evening/section-list.tsx'
import type { ClockState } from './clock-state.ts'

interface FaceProps {
  readonly label: string
  readonly note: ComponentChildren
  readonly children: ComponentChildren
}

function Face({ label, note, children }: FaceProps): JSX.Element {
  return (
    <div class="run-face">
      <p class="run-label">{label}</p>
      <p class="run-figure">{children}</p>
      <p class="run-label">{note}</p>
    </div>
  )
}

const countLots = (count: number): string => plural(count, { one: t`1 lot`, other: t`${count} lots` })
const countToGo = (count: number): string =>
  plural(count, { one: t`1 lot to go`, other: t`${count} lots to go` })

function CalledFace({ id, toGo }: { readonly id: AuctionId; readonly toGo: number }): JSX.Element {
  const { auction: lot, isStale } = useWatchedLot(id)
  return (
    <Face
      label={isStale ? t`Out of date` : t`Being sold now`}
      note={lot && `${lot.title} · ${countToGo(toGo)}`}
    >
      {lot && `${t`Lot ${numberOf(lot)}`} · ${shortBidMoney(headline(lot, isStale).amount, lot)}`}
    </Face>
  )
}

interface ClockFaceProps {
  readonly sale: SaleBody
  readonly zone: string
  readonly state: ClockState
}

export function ClockFace({ sale, zone, state }: ClockFaceProps): JSX.Element {
  const nowMs = useApp().session.serverNowMs()
  const at = (atMs: number): string => t`At ${describeTime(atMs, nowMs, zone)}`
  switch (state.name) {
    case 'empty':
      return (
        <Face label={t`Bidding`} note={t`There are no lots yet.`}>
          {countLots(0)}
        </Face>
      )
    case 'ahead':
      return (
        <Face
          label={state.isLive ? t`The sale starts in` : t`Bidding opens in`}
          note={`${at(state.opensAt)} · ${countLots(state.count)}`}
        >
          <Countdown to={state.opensAt} over={t`Now`} calm />
        </Face>
      )
    case 'closing': {
      const { closesAt, isTogether, next, open } = state
      const left = plural(open, { one: t`1 lot open`, other: t`${open} lots open` })
      const address = `${hashOf({ page: 'sale', id: sale.id })}?show=coming&sort=closing`
      const note = (
        <>
          {`${isTogether || next === undefined ? at(closesAt) : t`Lot ${next}`} · `}
          <a href={address}>{left}</a>
        </>
      )
      return (
        <Face label={isTogether ? t`Bidding closes in` : t`Next lot closes in`} note={note}>
          <Countdown to={closesAt} calm />
        </Face>
      )
    }
    case 'called':
      return <CalledFace id={state.lotId} toGo={state.toGo} />
    case 'uncalled':
      return (
        <Face label={t`Live auction`} note={t`The auctioneer opens each lot at the desk`}>
          {countToGo(state.toGo)}
        </Face>
      )
    case 'paused':
      return <Face label={t`Bidding is`} note={t`Each lot keeps the time that it had left`}>{t`Paused`}</Face>
    case 'ended':
      return (
        <Face label={t`Bidding has ended`} note={state.sold !== undefined && t`Of ${countLots(state.count)}`}>
          {state.sold === undefined ? countLots(state.count) : t`${state.sold} sold`}
        </Face>
      )
  }
}
