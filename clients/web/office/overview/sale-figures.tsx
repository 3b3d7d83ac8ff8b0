/** A sale's live figures and its chart. Each figure leads to its list, and the server computes every amount. */

import type { ComponentChildren, JSX } from 'preact'
import type { SaleFiguresBody } from '../../../../protocol/office/billing/figures.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { shortMoney } from '../../base/money-text.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { hashOf, type SaleSection } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Countdown } from '../../base/ui/countdown.tsx'
import { Money } from '../../base/ui/money.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useModule } from '../../base/ui/use-module.ts'
import { nameTotal, tGuests } from '../../staff/house-words.ts'
import { permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { hasCheckIn } from '../door/has-check-in.ts'
import type { Stage } from '../frame/sale-frame.tsx'

interface SaleFiguresProps {
  readonly sale: SaleBody
  readonly stage: Stage
  readonly zone: string
  /** The number of lots, without the withdrawn ones. */
  readonly lots: number
  /** Absent while it loads. */
  readonly door: DoorBody | undefined
}

interface FigureListProps extends SaleFiguresProps {
  readonly progress: ProgressBody
  readonly figures: SaleFiguresBody | undefined
}

export function SaleFigures(props: SaleFiguresProps): JSX.Element | null {
  const { sale, stage, zone } = props
  const progress = useLive((http) => apiOf(http).showProgress({ id: sale.id }), [sale.id]).data
  const figures = useLive((http) => apiOf(http).showSaleFigures({ id: sale.id }), [sale.id]).data
  const trend = figures?.trend ?? []
  const chart = useModule(trend.length > 0, () => import('./trend-chart.tsx'))
  // An empty sale opens on its first step instead.
  if (progress === undefined || (sale.lots === 0 && progress.raised === 0)) return null

  const { currency, raised } = progress
  return (
    <section class="panel sale-figures" aria-label={t`Figures`}>
      <Total sale={sale} progress={progress} />
      <FigureList {...props} progress={progress} figures={figures} />
      {raised > 0 && (figures === undefined || figures.trend !== undefined) && (
        <div class="sale-trend">
          {chart && (
            <chart.TrendChart
              trend={trend}
              raised={raised}
              currency={currency}
              zone={zone}
              isRunning={stage === 'run'}
            />
          )}
        </div>
      )}
    </section>
  )
}

interface FigureProps {
  readonly sale: SaleBody
  readonly label: string
  readonly section: SaleSection
  /** The filter of that page's list. */
  readonly show?: string
  readonly note?: string | false | undefined
  readonly children: ComponentChildren
}

/** A link, unless the page behind it is not part of the reader's job. */
function Figure({ sale, label, section, show, note, children }: FigureProps): JSX.Element {
  const content = (
    <>
      <span class="sale-figure-label">{label}</span> <strong class="sale-figure-value">{children}</strong>{' '}
      {note && <span class="sale-figure-note">{note}</span>}
    </>
  )
  if (!useMay()(permissionOfSection(section))) return <div class="sale-figure">{content}</div>
  return (
    <a class="sale-figure" href={hashOf({ page: 'manage', id: sale.id, section, ...(show && { show }) })}>
      {content}
    </a>
  )
}

function Total({ sale, progress }: Pick<FigureListProps, 'sale' | 'progress'>): JSX.Element {
  const { bids, currency, donations, goal, items, raised } = progress
  const parts = [
    { label: t`Lots`, amount: bids },
    { label: t`Donations`, amount: donations },
    { label: t`Fixed-price items`, amount: items },
  ].filter(({ amount }) => amount > 0)
  const note = parts.map(({ amount, label }) => `${label} ${shortMoney(amount, currency)}`).join(' · ')

  return (
    <div class="sale-total">
      <Figure sale={sale} label={nameTotal(progress)} section="settlement" note={raised > bids && note}>
        <Money amount={raised} currency={currency} short flash />
      </Figure>
      {goal !== undefined && (
        <label class="sale-goal">
          <progress max={goal} value={Math.min(raised, goal)} />
          {`${t`Goal`} ${shortMoney(goal, currency)}`}
        </label>
      )}
    </div>
  )
}

function FigureList(props: FigureListProps): JSX.Element {
  const { sale, stage, lots, door, progress, figures } = props
  const { currency, lotCounts, withoutBids } = progress
  const { bidders, unsettled } = figures ?? {}
  const hasOpenLots = lotCounts === undefined ? stage === 'run' : lotCounts.open > 0

  return (
    <div class="sale-figure-list">
      <TimeFigure {...props} />
      {hasOpenLots && (
        <Figure sale={sale} label={t`Lots without a bid`} section="catalogue" show="unbid">
          {withoutBids}
        </Figure>
      )}
      {lotCounts !== undefined && lots > 0 && (lotCounts.sold > 0 || !hasOpenLots) && (
        <Figure sale={sale} label={t`Lots sold`} section="results">
          {t`${lotCounts.sold} of ${lots}`}
        </Figure>
      )}
      {door !== undefined && hasCheckIn(sale) && (
        <Figure sale={sale} label={tGuests`Guests arrived`} section="guests" show="arrived">
          {t`${door.arrived} of ${door.expected}`}
        </Figure>
      )}
      {bidders !== undefined && (
        <Figure
          sale={sale}
          label={isSaleroom() ? t`Active bidders` : t`Guests who have bid`}
          section="guests"
          show="bidding"
        >
          {bidders}
        </Figure>
      )}
      {unsettled !== undefined && (
        <Figure
          sale={sale}
          label={t`Still to collect`}
          section="checkout"
          note={unsettled.toRefund > 0 && `${t`Refund due`}: ${shortMoney(unsettled.toRefund, currency)}`}
        >
          <Money amount={unsettled.toAsk} currency={currency} short />
        </Figure>
      )}
    </div>
  )
}

/** Live lots have no closing time, so a live sale counts its lots instead. */
function TimeFigure({ sale, stage, progress: { closing, lotCounts } }: FigureListProps): JSX.Element | null {
  if (stage === 'settle' || sale.lots === 0) return null
  const show = (label: string, value: ComponentChildren): JSX.Element => (
    <Figure sale={sale} label={label} section="evening">
      {value}
    </Figure>
  )

  if (sale.pausedAt !== undefined) return show(t`Time left`, t`Paused`)
  if (stage === 'prepare' && sale.opensAt !== undefined)
    return show(t`Time until it opens`, <Countdown to={sale.opensAt} over={t`Now`} calm />)
  if (closing !== undefined) {
    const label = closing.firstAt === closing.lastAt ? t`Time left` : t`Last lot closes in`
    return show(label, <Countdown to={closing.lastAt} />)
  }
  return lotCounts ? show(t`Lots to go`, lotCounts.open + lotCounts.scheduled) : null
}
