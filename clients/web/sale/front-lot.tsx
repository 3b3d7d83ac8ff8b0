/**
 * The lot that is being sold now, with its picture, the sale's video and the bid button.
 *
 * An ended lot's result stays up for `restMs`, unless the auctioneer moves on sooner. A lot that replaces another
 * ignores taps for `coolMs`, so that a bid meant for the previous lot does not land on it.
 * Source: spec SALE5, SALE7.
 */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isEnded } from '../../core/index.ts'
import type { Announced } from '../auction/announcements.tsx'
import type { LotState } from '../auction/lot-model.ts'
import { numberOf } from '../auction/sale-lots.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Picture } from '../base/ui/picture.tsx'
import { CompactBid } from '../lot/compact-bid.tsx'
import { estimateOf } from '../lot/lot-description.ts'
import { Video } from '../video/video.tsx'
import type { ShownLots } from './shown-lots.ts'

const restMs = 5_000
const coolMs = 1_000

/** Chooses the lot to feature each time that the caller renders. */
export function useFrontLot(lots: ShownLots): AuctionView | undefined {
  const shown = useRef<AuctionId | undefined>(undefined)
  const [restedId, setRestedId] = useState<AuctionId | undefined>(undefined)
  const last = shown.current && lots.get(shown.current)
  const next = lots.front(shown.current)
  const isResting =
    last !== undefined &&
    isEnded(last) &&
    restedId !== last.id &&
    !(next !== undefined && lots.isLed(next.id))
  const front = isResting ? last : next
  shown.current = front?.id
  useLayoutEffect(() => {
    if (!isResting) return void setRestedId(undefined)
    const timer = window.setTimeout(() => setRestedId(front?.id), restMs)
    return () => window.clearTimeout(timer)
  }, [isResting, front?.id])
  return front
}

function describeTurn(lot: AuctionView, lots: ShownLots): string {
  if (isEnded(lot)) return t`Just now`
  if (lot.status === 'scheduled') return t`Next`
  const isAlone = (lots.summary?.open ?? 0) <= Number(lot.status === 'open')
  return lot.live || isAlone || lots.isLed(lot.id) ? t`Being sold now` : t`Closing next`
}

interface FrontLotProps {
  readonly lot: AuctionView
  readonly lots: ShownLots
  readonly visit: SaleVisit
  /** The auctioneer's latest announcements in the sale, oldest first. */
  readonly said: readonly Announced[]
  readonly onChange: (state: LotState) => void
  readonly children: ComponentChildren
}

export function FrontLot({ lot, lots, visit, said, onChange, children }: FrontLotProps): JSX.Element {
  const [readyId, setReadyId] = useState<AuctionId | undefined>(lot.id)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => setReadyId(lot.id), coolMs)
    return () => {
      window.clearTimeout(timer)
      setReadyId(undefined)
    }
  }, [lot.id])
  const number = numberOf(lot)
  const estimate = estimateOf(lot)
  const turn = describeTurn(lot, lots)
  return (
    <section class="front" aria-label={turn}>
      <div class="front-media">
        <Picture item={lot.item} large />
        <Video url={visit.sale?.videoUrl} isExpected={lot.status !== 'scheduled'} />
      </div>
      <div class="front-bidding">
        <div class="front-head">
          <p class="sale-kind">{`${turn} · ${t`Lot ${number}`}`}</p>
          <h2>
            <a href={hashOf({ page: 'auction', id: lot.id })} dir="auto">
              {lot.title}
            </a>
          </h2>
          {estimate !== undefined && <p class="hint">{t`Estimate ${estimate}`}</p>}
        </div>
        <div class="front-panel" inert={readyId !== lot.id}>
          <CompactBid
            key={lot.id}
            auctionId={lot.id}
            visit={visit}
            said={said.filter((one) => one.lot === number)}
            onChange={onChange}
          />
        </div>
        {children}
      </div>
    </section>
  )
}
