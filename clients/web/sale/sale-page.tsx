/**
 * The page of one sale: its cover, the reader's paddle, the lot being sold or the ways to give, and the catalogue.
 *
 * Staff see a draft on the same page. A page that was opened before the sale was published comes alive by itself.
 * Source: docs/reference/protocol.md, "Sales".
 */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { JoinSale, useJoinDialog } from '../account/join-sale.tsx'
import { shareMarks } from '../account/own-marks.ts'
import { ReachPrompt } from '../account/reach-prompt.tsx'
import type { Announced } from '../auction/announcements.tsx'
import type { LotState } from '../auction/lot-model.ts'
import { isRoomOnly } from '../auction/sale-date.tsx'
import { numberOf } from '../auction/sale-lots.ts'
import type { SaleEvent, SaleVisit } from '../auction/sale-visit.ts'
import { closesByClock, hasLiveLots, isSilent } from '../auction/sale-words.ts'
import { maySell } from '../base/identity.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { Later } from '../base/ui/later.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { useShared } from '../base/ui/use-shared.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { Steps, StepsInBrief, useIsBeforeRostrum, useSteadyCatalogue } from './ahead.tsx'
import { Catalogue } from './catalogue.tsx'
import { FrontLot, useFrontLot } from './front-lot.tsx'
import { SaleAbout, SaleCover, stageOf } from './sale-cover.tsx'
import { type ShownLots, shareLots } from './shown-lots.ts'
import { useSaleVisit } from './use-sale-visit.ts'
import './sale.css'

const announcementsKept = 20

/**
 * Forgets a lot's fair warnings when it ends or is no longer featured. The page stops following its bids then,
 * and could not tell later whether a warning still applies.
 */
function dropWarnings(said: Signal<readonly Announced[]>, number: string | undefined): void {
  const kept = said.peek().filter(({ kind, lot }) => kind === 'note' || lot !== number)
  if (kept.length < said.peek().length) said.value = kept
}

export function SalePage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const app = useApp()
  const said = useSignal<readonly Announced[]>([])
  const visit = useSaleVisit(saleId, happened)
  const { sale } = visit
  const phase = sale === null ? 'missing' : sale?.draft || sale?.unpublishedLots ? 'draft' : 'public'
  // Only a silent auction has no featured lot, which would be out of date when the guest comes back.
  const isKept = (): boolean =>
    phase === 'public' && visit.sale?.draft === false && isSilent(visit.sale) && !hasLiveLots(visit.sale)
  const lots = useShared(() => shareLots(app, saleId, phase, isKept), [phase])
  const revision = lots.revision.value
  useTitle(sale?.title ?? t`Sale`)

  function happened(event: SaleEvent): void {
    lots.happened(event)
    if (event.type === 'announced') said.value = [...said.value, event].slice(-announcementsKept)
    if (event.type === 'lot_changed' && event.status !== 'open') dropWarnings(said, event.lot)
  }

  if (sale === null) return <Missing />
  // The terms and the first lots appear together, so that nothing moves under the reader.
  if (sale === undefined || !lots.isComplete)
    return (
      <section class="page" aria-busy="true">
        <div class="sale-waiting placeholder" />
      </section>
    )
  return <Sale sale={sale} visit={visit} lots={lots} revision={revision} said={said} />
}

function Missing(): JSX.Element {
  return (
    <section class="page">
      <div class="empty" role="status">
        <h1 class="empty-title">{t`This sale is not available yet`}</h1>
        <p>{t`If it has not been published, it will appear here by itself. Otherwise, please check the address.`}</p>
        <a class="button" href={hashOf({ page: 'sales' })}>{t`Browse sales`}</a>
      </div>
    </section>
  )
}

interface SaleProps {
  readonly sale: SaleBody
  readonly visit: SaleVisit
  readonly lots: ShownLots
  /** Rises when lots are added or change their status. */
  readonly revision: number
  readonly said: Signal<readonly Announced[]>
}

function Sale({ sale, visit, lots, revision, said }: SaleProps): JSX.Element {
  const app = useApp()
  const marks = useShared(() => shareMarks(app, sale.id)).marks.value
  const isBeforeRostrum = useIsBeforeRostrum(sale, lots)
  const front = useFrontLot(sale, lots, isBeforeRostrum)
  const frontNumber = front && numberOf(front)
  useLayoutEffect(() => () => dropWarnings(said, frontNumber), [frontNumber])
  const isOver = stageOf(sale, lots) === 'over'
  // A timed section may run, and paper results may be in, before any lot is called.
  const hasBegun = front !== undefined || isOver || Boolean(lots.summary?.open || lots.summary?.sold)
  const isAhead = hasAuctioneer(sale) && isBeforeRostrum && !hasBegun
  const takesOnlineBids = isAhead && !isRoomOnly(sale, lots.summary)
  const hasSteps = takesOnlineBids && (app.identity === undefined || visit.paddle === null)
  const page = useSteadyCatalogue(isAhead)
  const giving = useRef<HTMLDivElement>(null)
  const hasWon = [...marks.values()].some(({ status }) => status === 'won')
  const payment = useModule(hasWon, () => import('../invoices/next-step.tsx'))

  function noteFront({ auction }: LotState): void {
    if (auction === undefined) return
    const before = lots.get(auction.id)
    lots.add([auction])
    if (before?.status !== auction.status || before.closesAt !== auction.closesAt) lots.revise()
  }
  function showGiving(): void {
    giving.current?.scrollIntoView()
    giving.current?.focus({ preventScroll: true })
  }

  const whenReady = takesOnlineBids ? t`Bid in advance, or come back on the day.` : undefined
  const join = !sale.draft && !isOver && <JoinSale visit={visit} whenReady={whenReady} />
  const actions = (
    <>
      {hasSteps && <StepsInBrief />}
      {front === undefined && join}
      <button type="button" class="button button-tall sale-give" onClick={showGiving}>
        <Icon name="heart" />
        {t`Give`}
      </button>
      {!sale.draft && <StaffLinks sale={sale} />}
    </>
  )
  return (
    <section
      class="page sale-page"
      ref={page}
      data-ahead={isAhead}
      data-has-front={front !== undefined}
      data-lots-first={front === undefined && !findTraits(sale).hasVenue}
    >
      {sale.draft && <DraftNotice id={sale.id} />}
      <SaleCover sale={sale} lots={lots} revision={revision} isBrief={front !== undefined} isAhead={isAhead}>
        {actions}
      </SaleCover>
      {hasSteps && <Steps />}
      {front !== undefined && (
        <FrontLot lot={front} lots={lots} visit={visit} marks={marks} said={said.value} onChange={noteFront}>
          {join}
        </FrontLot>
      )}
      {front !== undefined && marks.size > 0 && <ReachPrompt place={sale.id} />}
      {payment && <payment.NextStepPanel about={sale.id} />}
      <Later>{front !== undefined && <SaleAbout sale={sale}>{actions}</SaleAbout>}</Later>
      <Later>
        <Catalogue sale={sale} lots={lots} revision={revision} marks={marks} isAhead={isAhead} />
      </Later>
      <div class="sale-giving" tabIndex={-1} ref={giving}>
        <Later>{!sale.draft && <LaterGiving visit={visit} />}</Later>
      </div>
    </section>
  )
}

/** Leads back to where the preview was opened. */
function DraftNotice({ id }: { readonly id: SaleId }): JSX.Element {
  const { lastOfficePage } = useApp()
  const back = lastOfficePage?.split('/').includes(id) ? lastOfficePage : hashOf({ page: 'manage', id })
  return (
    <p class="sale-draft" role="status">
      {t`This is a preview of a draft. Only staff can see it, and nobody can bid until the sale is published.`}{' '}
      <a href={back}>{t`Back to the sale`}</a>
    </p>
  )
}

/** Bidding works without this part, so its code loads later and a failure to load it is not reported. */
function LaterGiving({ visit }: { readonly visit: SaleVisit }): JSX.Element | null {
  const code = useModule(true, () => import('../giving/giving.tsx'))
  const { dialog, join } = useJoinDialog(visit)
  if (code === undefined) return null
  return (
    <>
      <code.Giving saleId={visit.saleId} canPledge={visit.isAdmitted} onJoin={() => void join()} />
      {dialog}
    </>
  )
}

/** Only the sale's staff are told who its auctioneers are. */
function StaffLinks({ sale }: { readonly sale: SaleBody }): JSX.Element | null {
  const { identity } = useApp()
  if (!maySell(identity) || sale.auctioneers === undefined) return null
  return closesByClock(sale) || !sale.permissions?.includes('lots.call') ? (
    <a class="button button-tall" href={hashOf({ page: 'manage', id: sale.id })}>{t`Manage this sale`}</a>
  ) : (
    <a class="button button-tall" href={hashOf({ page: 'desk', id: sale.id })}>{t`Run this sale`}</a>
  )
}
