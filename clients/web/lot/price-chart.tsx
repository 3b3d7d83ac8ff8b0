/** Draws the price over time as a stepped line, with uPlot. The list of bids shows the same data as text. */
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import uPlot from 'uplot'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { isEnded } from '../../core/index.ts'
import { type LotState, retractedBids } from '../auction/lot-model.ts'
import { shortMoney } from '../base/money-text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Chart, roomAround } from '../base/ui/chart.tsx'

/** The shortest span of the time axis, in seconds, so that its labels differ. */
const spanSMin = 60

interface PriceChartProps {
  readonly state: LotState
  readonly auction: AuctionView
  /** Skips updates while the chart is off the screen. */
  readonly isPaused: boolean
}

function plotPrices(state: LotState, untilMs: number): uPlot.AlignedData {
  const retracted = retractedBids(state)
  const bids = state.history.filter(({ seq }) => !retracted.has(seq))
  let last = bids.at(-1)
  const { format, price } = state.auction ?? {}
  // A link changes the price without a bid.
  if (last !== undefined && format === 'english' && price != null && price !== last.price) {
    last = { ...last, price, atMs: last.atMs + 1 }
    bids.push(last)
  }
  // Extends the line to the present, because a price holds until the next bid.
  if (last !== undefined && untilMs > last.atMs) bids.push({ ...last, atMs: untilMs })
  return [bids.map(({ atMs }) => atMs / 1_000), bids.map(({ price }) => price)]
}

export function PriceChart({ state, auction, isPaused }: PriceChartProps): JSX.Element {
  const { session } = useApp()
  const { currency } = auction
  const data = useMemo(
    () => plotPrices(state, isEnded(auction) ? 0 : session.serverNowMs()),
    isPaused ? [undefined, undefined] : [state.history, auction.bidCount],
  )
  const stepped = uPlot.paths.stepped?.({ align: 1 })
  return (
    <Chart
      height={200}
      data={data}
      options={({ axis, colour, timeAxis }) => ({
        padding: [12, 26, 0, 0],
        legend: { show: false },
        cursor: { show: false },
        scales: {
          x: { range: (_, from, to) => [Math.min(from, to - spanSMin), to] },
          y: { range: (_, low, high) => roomAround(low, high) },
        },
        axes: [timeAxis, axis((value) => shortMoney(Math.round(value), currency))],
        series: [
          {},
          {
            stroke: colour('--accent'),
            width: 2,
            fill: colour('--accent-wash'),
            points: { show: false },
            ...(stepped === undefined ? {} : { paths: stepped }),
          },
        ],
      })}
    />
  )
}
