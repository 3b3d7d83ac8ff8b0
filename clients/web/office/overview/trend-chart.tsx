/** Draws a sale's total over time. Import it lazily, because uPlot is large. */
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import uPlot from 'uplot'
import type { SaleFiguresBody } from '../../../../protocol/office/billing/figures.ts'
import { shortMoney } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Chart } from '../../base/ui/chart.tsx'
import { momentInWords } from '../../base/words.ts'

/** The shortest stretch at zero before the first rise, so that a single rise shows as a step. */
const leadMsMin = 30_000

interface TrendChartProps {
  readonly trend: NonNullable<SaleFiguresBody['trend']>
  /** The live total, which may be a few seconds ahead of the trend. */
  readonly raised: number
  readonly currency: string
  readonly zone: string
  readonly isRunning: boolean
}

function plotTrend({ trend, raised, isRunning }: TrendChartProps, nowMs: number): uPlot.AlignedData {
  const firstMs = trend[0]?.at ?? nowMs
  const lastMs = trend.at(-1)?.at ?? nowMs
  const marginMs = Math.max(leadMsMin, (lastMs - firstMs) / 30)
  const endMs = isRunning ? Math.max(nowMs, lastMs + 1) : lastMs + marginMs

  const points = [{ at: firstMs - marginMs, raised: 0 }, ...trend, { at: endMs, raised }]
  return [points.map(({ at }) => at / 1_000), points.map((point) => point.raised)]
}

export function TrendChart(props: TrendChartProps): JSX.Element {
  const { trend, raised, currency, zone, isRunning } = props
  const { session } = useApp()
  const data = useMemo(() => plotTrend(props, session.serverNowMs()), [trend, raised, isRunning])
  const stepped = uPlot.paths.stepped?.({ align: 1 })
  const since = momentInWords(trend[0]?.at ?? 0, zone)

  return (
    <div
      role="img"
      aria-label={t`Chart: the total has risen to ${shortMoney(raised, currency)} since ${since}.`}
    >
      <Chart
        height={160}
        data={data}
        zone={zone}
        options={({ axis, colour, timeAxis }) => ({
          padding: [10, 26, 0, 0],
          legend: { show: false },
          cursor: { show: false },
          scales: { y: { range: (_, __, high) => [0, Math.max(1, high * 1.08)] } },
          axes: [timeAxis, axis((value) => shortMoney(Math.round(value), currency))],
          series: [
            {},
            {
              stroke: colour('--accent'),
              width: 2,
              fill: colour('--accent-wash'),
              points: { show: false },
              ...(stepped && { paths: stepped }),
            },
          ],
        })}
      />
    </div>
  )
}
