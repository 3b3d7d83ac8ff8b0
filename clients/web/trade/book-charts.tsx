/**
 * The charts of an order book: one-minute candles and market depth. The ladder and the trade list show the
 * data as text.
 */
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import uPlot from 'uplot'
import type { Candle } from '../../../protocol/exchange/candles.ts'
import { locale } from '../base/text.ts'
import { Chart, roomAround } from '../base/ui/chart.tsx'
import type { BookLevels } from './book-feed.ts'
import { figure, withTotals } from './trade-model.ts'

const minuteS = 60
/** The axis has room for at least this many candles, so that a single one does not fill the chart. */
const candlesMin = 30
const quiet = { legend: { show: false }, cursor: { show: false } }

export function CandleChart({
  candles,
  quote,
}: {
  readonly candles: readonly Candle[]
  readonly quote: string
}): JSX.Element {
  const priceLabel = (price: number): string => figure(Math.round(price), quote, locale)
  const data = useMemo((): uPlot.AlignedData => {
    const column = (at: number): number[] => candles.map((candle) => candle[at] as number)
    return [column(0).map((atMs) => atMs / 1_000), column(1), column(2), column(3), column(4)]
  }, [candles])
  return (
    <Chart
      height={240}
      data={data}
      options={({ axis, colour, timeAxis }) => ({
        ...quiet,
        padding: [12, 12, 0, 0],
        scales: {
          x: {
            // uPlot's own range spans years if there is only one candle.
            range: ({ data: [times] }) => {
              const to = times[times.length - 1] ?? 0
              return [Math.min(times[0] ?? 0, to - candlesMin * minuteS) - minuteS / 2, to + minuteS]
            },
          },
          y: { range: (_, low, high) => roomAround(low, high) },
        },
        axes: [timeAxis, axis(priceLabel)],
        // These series draw nothing themselves, but they set the range of the axis. The candles are drawn from
        // all four.
        series: [
          {},
          ...['open', 'high', 'low', 'close'].map((label) => ({
            label,
            paths: () => null,
            points: { show: false },
          })),
        ],
        hooks: { draw: [(plot) => drawCandles(plot, colour('--accent'), colour('--alert'))] },
      })}
    />
  )
}

export function DepthChart({
  levels: { asks, bids },
  quote,
}: {
  readonly levels: BookLevels
  readonly quote: string
}): JSX.Element {
  const priceLabel = (price: number): string => figure(Math.round(price), quote, locale)
  const buyers = withTotals(bids, bids.length).toReversed()
  const sellers = withTotals(asks, asks.length)
  const prices = [...buyers, ...sellers].map(({ price }) => price)
  const none = (levels: readonly unknown[]): null[] => levels.map(() => null)
  const totals = (levels: typeof sellers): number[] => levels.map(({ total }) => total)
  return (
    <Chart
      height={180}
      data={[prices, [...totals(buyers), ...none(sellers)], [...none(buyers), ...totals(sellers)]]}
      options={({ axis, colour }) => ({
        ...quiet,
        padding: [12, 12, 0, 0],
        scales: {
          x: { time: false, range: (_, low, high) => roomAround(low, high) },
          y: { range: (_, _low, high) => [0, Math.max(1, high * 1.1)] },
        },
        axes: [{ ...axis(priceLabel), size: 30, space: 80 }, axis((lots) => String(Math.round(lots)))],
        series: [
          {},
          { ...stepped(-1), stroke: colour('--accent'), fill: colour('--accent-wash') },
          { ...stepped(1), stroke: colour('--alert'), fill: colour('--alert-wash') },
        ],
      })}
    />
  )
}

function stepped(align: -1 | 1): Partial<uPlot.Series> {
  const paths = uPlot.paths.stepped?.({ align })
  return { width: 2, points: { show: false }, ...(paths === undefined ? {} : { paths }) }
}

function drawCandles(plot: uPlot, rising: string, falling: string): void {
  const { ctx } = plot
  const [times, opens, highs, lows, closes] = plot.data as unknown as readonly (readonly number[])[]
  if (times === undefined) return
  const x = (seconds: number): number => Math.round(plot.valToPos(seconds, 'x', true))
  const y = (price: number | undefined): number => Math.round(plot.valToPos(price ?? 0, 'y', true))
  const width = Math.max(1, Math.round(0.7 * (x(minuteS) - x(0))))
  ctx.save()
  for (const [at, time] of times.entries()) {
    const open = y(opens?.[at])
    const close = y(closes?.[at])
    const middle = x(time + minuteS / 2)
    ctx.fillStyle = close <= open ? rising : falling
    const high = y(highs?.[at])
    const low = y(lows?.[at])
    ctx.fillRect(middle - 1, high, 2, Math.max(1, low - high))
    ctx.fillRect(
      middle - Math.floor(width / 2),
      Math.min(open, close),
      width,
      Math.max(2, Math.abs(close - open)),
    )
  }
  ctx.restore()
}
