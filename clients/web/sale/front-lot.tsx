/**
 * The lot that is being sold now, with its picture, the sale's video and the bid button. A live lot also has its latest
 * bids and the lots that follow it.
 *
 * An ended lot's result stays up for `restMs`, unless the auctioneer moves on sooner.
 * Source: spec SALE5, SALE7, LIVE16.
 */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import type { Announced } from '../auction/announcements.tsx'
import type { LotState } from '../auction/lot-model.ts'
import type { OwnMarks } from '../auction/own-mark.ts'
import { calledLot } from '../auction/running-bids.ts'
import { numberOf } from '../auction/sale-lots.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { closesByClock, findClosingTime, findSection, isSilent } from '../auction/sale-words.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { CompactBid } from '../lot/compact-bid.tsx'
import { estimateOf } from '../lot/lot-description.ts'
import { Video } from '../video/video.tsx'
import type { ShownLots } from './shown-lots.ts'

const restMs = 5_000
/** A timed sale features its next lot from this long before that lot closes. */
const closingMs = 30 * 60_000
const checkEveryMs = 10_000

/** Chooses the lot to feature each time that the caller renders. Without one, the page starts with the catalogue. */
export function useFrontLot(
  sale: SaleBody,
  lots: ShownLots,
  isBeforeRostrum: boolean,
): AuctionView | undefined {
  const lot = useNextLot(lots)
  const firstClose = findClosingTime(sale) ?? 0
  const { isClosing } = useTick(
    (nowMs) => {
      // A lot that is not on the screen may not know yet that the sale was brought forward.
      const closesAt = Math.min(lot?.closesAt ?? Infinity, firstClose > nowMs ? firstClose : Infinity)
      return { isClosing: closesAt - nowMs < closingMs, nextChangeMs: checkEveryMs }
    },
    (reading) => reading.isClosing,
    [firstClose, lot?.closesAt],
  )

  if (lot === undefined || sale.draft) return undefined
  // A call reaches the lot sooner than the summary, so the lot's own status counts too.
  if (lot.live && isBeforeRostrum && ['scheduled', 'cancelled'].includes(lot.status)) return undefined
  if (lot.live || !closesByClock(sale)) return lot
  return !isSilent(sale) && (isClosing || lots.isLed(lot.id)) ? lot : undefined
}

function useNextLot(lots: ShownLots): AuctionView | undefined {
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
  readonly marks: OwnMarks
  /** The auctioneer's latest announcements in the sale, oldest first. */
  readonly said: readonly Announced[]
  readonly onChange: (state: LotState) => void
  readonly children: ComponentChildren
}

/** The lot that was featured before this one. */
function usePreviousLot(lot: AuctionView): AuctionView | undefined {
  const shown = useRef<{ lot: AuctionView; previous?: AuctionView }>({ lot })
  if (shown.current.lot.id !== lot.id) shown.current = { lot, previous: shown.current.lot }
  return shown.current.previous
}

export function FrontLot({ lot, lots, visit, marks, said, onChange, children }: FrontLotProps): JSX.Element {
  const hasBegun = lot.status !== 'scheduled' || (lots.summary?.sold ?? 0) > 0
  const previous = usePreviousLot(lot)
  const mayBid = visit.isAdmitted && !findSection(visit.sale, lot.section)?.roomOnly
  const isPinned = lot.live === true && mayBid && (hasBegun || previous !== undefined)
  useLayoutEffect(() => {
    calledLot.value = isPinned ? lot.id : undefined
    return () => {
      calledLot.value = undefined
    }
  }, [isPinned, lot.id])

  // The styles keep the places of these parts, so that nothing moves when their code arrives.
  const live = useModule(lot.live === true, () => import('./live/live-parts.ts'))
  const renderBids = (state: LotState): ComponentChildren =>
    lot.live && <div class="front-bids">{live && <live.LatestBids state={state} />}</div>

  const number = numberOf(lot)
  const estimate = estimateOf(lot)
  const turn = describeTurn(lot, lots)
  return (
    <section class={isPinned ? 'front pins-bid' : 'front'} aria-label={turn} data-is-live={lot.live}>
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
        <div class="front-panel">
          <CompactBid
            key={lot.id}
            lot={lot}
            isPinned={isPinned}
            wonLot={previous && marks.get(previous.id)?.status === 'won' ? numberOf(previous) : undefined}
            visit={visit}
            said={said.filter((one) => one.lot === number)}
            renderBeside={renderBids}
            onChange={onChange}
          />
        </div>
        {children}
      </div>
      {lot.live && (
        <>
          <div class="front-next">{live && <live.NextLots front={lot} lots={lots} marks={marks} />}</div>
          <div class="front-turn">
            {live && <live.OwnTurn front={lot} lots={lots} marks={marks} sale={visit.sale} />}
          </div>
        </>
      )}
    </section>
  )
}
