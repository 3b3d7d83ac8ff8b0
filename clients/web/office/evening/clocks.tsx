/** The clock of a sale and those of its sections, each with the buttons that its state needs. */
import type { ComponentChildren, JSX } from 'preact'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { CatalogueSummary, SectionSummary } from '../../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { findSection } from '../../auction/sale-words.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useTick } from '../../base/ui/countdown.tsx'
import { nameSection } from '../../evening/section-list.tsx'
import type { Catalogue } from '../../staff/catalogue.ts'
import { Link } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { ChangeDateButton } from '../catalogue/change-date.tsx'
import { TimeControls } from '../catalogue/time-controls.tsx'
import { routeToSalePage } from '../frame/sale-frame.tsx'
import { ClockFace } from './clock-face.tsx'
import { type ClockState, findSaleClock, findSectionClock } from './clock-state.ts'

const checkEveryMs = 1_000

interface ClockProps {
  readonly sale: SaleBody
  readonly zone: string
  /** Undefined while the lots load. Only the buttons need them. */
  readonly catalogue: Catalogue | undefined
}

/** An opening time passes without any read changing. */
function useClockState(find: (nowMs: number) => ClockState, inputs: readonly unknown[]): ClockState {
  return useTick(
    (nowMs) => ({ state: find(nowMs), nextChangeMs: checkEveryMs }),
    ({ state }) => state.name,
    inputs,
  ).state
}

const OpenDesk = ({ sale }: Pick<ClockProps, 'sale'>): JSX.Element => (
  <Link to={{ page: 'desk', id: sale.id }} label={t`Open the desk`} />
)

interface SaleClockProps extends ClockProps {
  readonly summary: CatalogueSummary
  readonly closing: ProgressBody['closing']
}

export function SaleClock({ sale, zone, catalogue, summary, closing }: SaleClockProps): JSX.Element {
  const state = useClockState(
    (nowMs) => findSaleClock(sale, summary, closing, nowMs),
    [sale, summary, closing],
  )
  const mayTakePayments = useMay()('payments.record')
  const isAtDesk = state.name === 'called' || state.name === 'uncalled'

  function chooseMainAction(loaded: Catalogue): ComponentChildren {
    if (isAtDesk) return <OpenDesk sale={sale} />
    if (state.name === 'ahead') return <ChangeDateButton catalogue={loaded} zone={zone} />
    if (state.name !== 'ended') return undefined
    return mayTakePayments ? (
      <a class="button" href={hashOf(routeToSalePage(sale.id, 'checkout'))}>{t`Open the checkout`}</a>
    ) : (
      <p>{t`Send winners to a cashier.`}</p>
    )
  }

  const desk = !isAtDesk && <Link to={{ page: 'desk', id: sale.id }} label={t`Desk`} />
  return (
    <section class="run-clock" aria-label={t`Bidding`} aria-busy={catalogue === undefined}>
      <ClockFace sale={sale} zone={zone} state={state} />
      {catalogue && (
        <TimeControls catalogue={catalogue} zone={zone} more={desk}>
          {chooseMainAction(catalogue)}
        </TimeControls>
      )}
    </section>
  )
}

export function SectionClock(props: ClockProps & { readonly summary: SectionSummary }): JSX.Element {
  const { sale, zone, catalogue, summary } = props
  const state = useClockState((nowMs) => findSectionClock(sale, summary, nowMs), [sale, summary])
  const name = nameSection(sale, summary.id)
  return (
    <section class="panel run-section" aria-label={name}>
      <h2 dir="auto">{name}</h2>
      <ClockFace sale={sale} zone={zone} state={state} />
      <p class="run-label">{t`${summary.over} of ${summary.count} lots closed`}</p>
      {catalogue && (
        <TimeControls catalogue={catalogue} zone={zone} section={summary.id}>
          {hasAuctioneer(findSection(sale, summary.id) ?? sale) && <OpenDesk sale={sale} />}
        </TimeControls>
      )}
    </section>
  )
}
