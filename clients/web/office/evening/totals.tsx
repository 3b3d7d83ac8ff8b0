/** The total of a running sale, and how many guests have arrived, bid and given. Each count leads to its list. */
import type { JSX } from 'preact'
import type { SaleFiguresBody } from '../../../../protocol/office/billing/figures.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import { hashOf, type SaleSection } from '../../base/route.ts'
import { plural, t } from '../../base/text.ts'
import { Icon } from '../../base/ui/icon.tsx'
import { Money } from '../../base/ui/money.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { GoalBar } from '../../giving/goal-bar.tsx'
import { nameTotal } from '../../staff/house-words.ts'
import { permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { hasCheckIn } from '../door/has-check-in.ts'

/** Only the shape of the rise. The overview has the chart with its axes. */
function Sparkline({ trend = [] }: Pick<SaleFiguresBody, 'trend'>): JSX.Element | null {
  const [first] = trend
  const last = trend.at(-1)
  const highest = Math.max(0, ...trend.map(({ raised }) => raised))
  if (first === undefined || last === undefined || last.at === first.at || highest === 0) return null

  const points = trend
    .map(
      ({ at, raised }) =>
        `${(100 * (at - first.at)) / (last.at - first.at)},${100 - (95 * raised) / highest}`,
    )
    .join(' ')
  return (
    <svg class="run-trend" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <polygon points={`0,100 ${points} 100,100`} />
      <polyline points={points} />
    </svg>
  )
}

interface CountProps {
  readonly sale: SaleBody
  readonly count: number
  readonly words: string
  readonly section: SaleSection
  /** The filter of that page's list. */
  readonly show?: string
}

/** A link, unless the page behind it is not part of the reader's job. */
function Count({ sale, count, words, section, show }: CountProps): JSX.Element {
  const content = (
    <>
      <strong>{count}</strong> <span>{words}</span>
    </>
  )
  if (!useMay()(permissionOfSection(section))) return <div class="run-count">{content}</div>
  return (
    <a class="run-count" href={hashOf({ page: 'manage', id: sale.id, section, ...(show && { show }) })}>
      {content}
      <Icon name="next" />
    </a>
  )
}

interface TotalsProps {
  readonly sale: SaleBody
  readonly progress: ProgressBody
  readonly door: DoorBody | undefined
}

export function Totals({ sale, progress, door }: TotalsProps): JSX.Element {
  const { currency, donors, goal, raised } = progress
  const { bidders, trend = [] } =
    useLive((http) => apiOf(http).showSaleFigures({ id: sale.id }), [sale.id]).data ?? {}
  return (
    <>
      <section class="run-total" aria-label={nameTotal(progress)}>
        <p class="run-label">{nameTotal(progress)}</p>
        <Money class="run-figure" amount={raised} currency={currency} short flash />
        <Sparkline trend={trend} />
        <GoalBar raised={raised} goal={goal} currency={currency} />
      </section>
      <div class="run-counts">
        {door && hasCheckIn(sale) && (
          <Count sale={sale} count={door.arrived} words={t`of ${door.expected} arrived`} section="door" />
        )}
        {bidders !== undefined && (
          <Count
            sale={sale}
            count={bidders}
            words={plural(bidders, { one: t`has bid`, other: t`have bid` })}
            section="guests"
            show="bidding"
          />
        )}
        {(donors > 0 || findTraits(sale).isFundraiser) && (
          <Count
            sale={sale}
            count={donors}
            words={plural(donors, { one: t`has given`, other: t`have given` })}
            section="giving"
          />
        )}
      </div>
    </>
  )
}
