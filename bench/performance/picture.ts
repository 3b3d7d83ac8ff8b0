/**
 * Draws bar charts as SVG with ECharts, which needs no browser and is imported only here. The same figures
 * always give the same file.
 */
import { createRequire } from 'node:module'

/** The part of ECharts that this file uses. scripts/tool.mjs installs the package, so a checkout lacks its types. */
interface ECharts {
  init(
    element: null,
    theme: null,
    options: object,
  ): { setOption(option: object): void; renderToSVGString(): string; dispose(): void }
}

export interface Picture {
  /** The chart's title, with the unit. */
  readonly title: string
  /** The label of the x-axis. */
  readonly placeName: string
  readonly places: readonly string[]
  /** One value per category in `places`, or `null` if there is none. */
  readonly series: readonly { readonly name: string; readonly values: readonly (number | null)[] }[]
}

const size = { width: 760, height: 380 }
/** Distinguishable with red-green colour blindness. */
const colours = ['#0b6e99', '#e08a1e', '#7a5195', '#5aa9c4', '#8a8d91', '#b5473c']

export function svgOf({ title, placeName, places, series }: Picture): string {
  const echarts: ECharts = createRequire(import.meta.url)('echarts')
  const chart = echarts.init(null, null, { renderer: 'svg', ssr: true, ...size })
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
  // Remove the hover styles and generated names, which depend on how many charts this process has drawn.
  return svg
    .replace(/<style >[\s\S]*?<\/style>\s*/g, '')
    .replace(/ class="[^"]*"/g, '')
    .replace(/\bzr\d+-/g, '')
    .replace(/^<svg [^>]*>/, (begin) => `${begin}\n<title>${escaped(title)}</title>`)
}

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
