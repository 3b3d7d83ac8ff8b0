/**
 * A uPlot chart that follows the page's width and colours. Import it lazily, because uPlot is large.
 *
 * It is hidden from screen readers, because the page also shows its data as text.
 */
import 'uplot/dist/uPlot.min.css'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import { t } from '../text.ts'
import { momentInWords } from '../words.ts'
import { blankRepeats, wholeSteps } from './chart-ticks.ts'
import './chart.css'

const dayS = 86_400

interface ChartProps {
  readonly height: number
  readonly data: uPlot.AlignedData
  /** The time zone of the time axis. Default: the reader's. */
  readonly zone?: string
  /** Builds the chart's options, again whenever the page's colours change. Later changes to this prop are ignored. */
  readonly options: (look: ChartLook) => Omit<uPlot.Options, 'height' | 'width'>
}

export function Chart({ height, data, zone, options }: ChartProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null)
  const shown = useRef<{ data: uPlot.AlignedData; plot?: uPlot }>({ data }).current
  useLayoutEffect(() => {
    if (shown.data !== data) shown.plot?.setData(data)
    shown.data = data
  }, [data])
  useLayoutEffect(() => {
    const element = box.current as HTMLElement
    function draw(): void {
      shown.plot?.destroy()
      const width = Math.max(240, element.clientWidth)
      shown.plot = new uPlot({ ...options(lookOf(element, zone)), width, height }, shown.data, element)
    }
    draw()
    const resized = new ResizeObserver(() => {
      if (element.clientWidth > 0) shown.plot?.setSize({ width: element.clientWidth, height })
    })
    resized.observe(element)
    const dark = matchMedia('(prefers-color-scheme: dark)')
    dark.addEventListener('change', draw)
    document.addEventListener('themechange', draw)
    return () => {
      resized.disconnect()
      dark.removeEventListener('change', draw)
      document.removeEventListener('themechange', draw)
      shown.plot?.destroy()
    }
  }, [height, zone])
  // Axes without data would have made-up values.
  const empty = data[0].length === 0 ? t`Nothing to show yet` : undefined
  return <div class="chart" aria-hidden="true" data-empty={empty} ref={box} />
}

interface ChartLook {
  /** Looks up a colour in tokens.css. */
  colour(name: string): string
  /** An axis of whole numbers, such as minor units, with these labels for its values. */
  axis(labelOf: (value: number) => string): uPlot.Axis
  /** The time axis at the bottom. */
  readonly timeAxis: uPlot.Axis
}

function lookOf(element: HTMLElement, zone: string | undefined): ChartLook {
  const style = getComputedStyle(element)
  const colour = (name: string): string => style.getPropertyValue(name).trim()
  const axis = {
    stroke: colour('--ink-soft'),
    font: `12px ${style.fontFamily}`,
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { show: false },
  }
  return {
    colour,
    axis: (labelOf) => ({
      ...axis,
      size: (_, labels) => 16 + 7 * Math.max(0, ...(labels ?? []).map((label) => label.length)),
      incrs: wholeSteps,
      values: (_, values) => blankRepeats(values.map(labelOf)),
    }),
    timeAxis: {
      ...axis,
      space: 90,
      size: 30,
      grid: { show: false },
      values: (plot, seconds) => blankRepeats(seconds.map(timeFormat(plot, zone).format)),
    },
  }
}

/**
 * Shows dates if the axis spans more than a day, and times otherwise. Seconds are added below ten minutes.
 */
function timeFormat(plot: uPlot, zone: string | undefined): { format: (seconds: number) => string } {
  const { min = 0, max = 0 } = plot.scales['x'] ?? {}
  const spanS = (max ?? 0) - (min ?? 0)
  const part = spanS > dayS ? 'monthDay' : spanS < 600 ? 'second' : 'minute'
  return { format: (seconds) => momentInWords(seconds * 1_000, zone, part) }
}

/** Returns a padded range for an axis of amounts. */
export function roomAround(low: number, high: number): [number, number] {
  const room = Math.max(1, (high - low) * 0.15)
  return [Math.max(0, low - room), high + room]
}
