/**
 * Bar charts of figures, as SVG.
 *
 * Only this file names ECharts, which draws without a browser. Invariant: the same figures give the same picture, in one run
 * of the program and in the next.
 */
import { BarChart } from 'echarts/charts'
import { GridComponent, LegendComponent, TitleComponent } from 'echarts/components'
import { init, use } from 'echarts/core'
import { SVGRenderer } from 'echarts/renderers'

export interface Picture {
  /** What is drawn, with its unit. */
  readonly title: string
  /** What the places on the lower axis are. */
  readonly placeName: string
  readonly places: readonly string[]
  /** A value for each place; `null` where there is none. */
  readonly series: readonly { readonly name: string; readonly values: readonly (number | null)[] }[]
}

use([BarChart, GridComponent, LegendComponent, TitleComponent, SVGRenderer])

const size = { width: 760, height: 380 }
/** They differ for those who do not see red and green, too. */
const colours = ['#0b6e99', '#e08a1e', '#7a5195', '#5aa9c4', '#8a8d91', '#b5473c']

export function svgOf({ title, placeName, places, series }: Picture): string {
  const chart = init(null, null, { renderer: 'svg', ssr: true, ...size })
  chart.setOption({
    animation: false,
    backgroundColor: '#ffffff',
    color: colours,
    title: { text: title, textStyle: { fontSize: 15 } },
    legend: { bottom: 0, itemWidth: 14, itemGap: 22, data: series.map(({ name }) => name) },
    grid: { left: 84, right: 24, top: 48, bottom: 64 },
    xAxis: { type: 'category', data: [...places], name: placeName, nameLocation: 'middle', nameGap: 26 },
    yAxis: { type: 'value' },
    series: series.map(({ name, values }) => ({
      type: 'bar',
      name,
      data: [...values],
      silent: true,
    })),
  })
  const svg = chart.renderToSVGString()
  chart.dispose()
  // What a mouse does in a page, by names that count the charts of the process.
  return svg
    .replace(/<style >[\s\S]*?<\/style>\s*/g, '')
    .replace(/ class="[^"]*"/g, '')
    .replace(/\bzr\d+-/g, '')
    .replace(/^<svg [^>]*>/, (begin) => `${begin}\n<title>${escaped(title)}</title>`)
}

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
