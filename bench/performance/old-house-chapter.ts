/** The performance page's chapter on reads after years of sales. */
import { z } from 'zod'
import { count, defineChapter, distinct, format, formatTime } from './chapter.ts'

const cost = z.object({ firstMs: count, repeatedMs: count, rows: count })
const comparison = z.object({ name: z.string(), kind: z.enum(['sales', 'items']), young: cost, old: cost })
type Comparison = z.infer<typeof comparison>

const houses = { sales: 'Sales', items: 'Marketplace' }

/** A single read supports two digits at most. */
const formatCpu = (ms: number): string => formatTime(Math.round(Number(ms.toPrecision(2))))
const formatCost = ({ firstMs, repeatedMs }: z.infer<typeof cost>): string =>
  `${formatCpu(firstMs)}, then ${formatCpu(repeatedMs)}`

function describeGrowing(growing: readonly Comparison[]): string {
  if (growing.length === 0) return 'None is much slower in the older house.'
  const costs = distinct(growing.map(({ name }) => name)).map((name) => {
    const times = growing.flatMap((one) => (one.name === name ? [one.old.firstMs, one.old.repeatedMs] : []))
    return `\`${name}\` ${formatCpu(Math.max(...times))}`
  })
  return `These grow with the house, and take up to: ${costs.join(', ')}.`
}

export const oldHouse = defineChapter(
  z.object({
    weeks: z.object({ young: count, old: count }),
    lotsPerSale: count,
    itemsPerWeek: count,
    pages: z.array(comparison),
    operationCount: count,
    refused: z.array(z.string()),
    growing: z.array(comparison),
  }),
  ({ growing, itemsPerWeek, lotsPerSale, operationCount, pages, refused, weeks }) => ({
    title: 'An old house',
    text: `An auction house has held a sale of ${lotsPerSale} lots every week, and a marketplace has listed ${itemsPerWeek} single items a week. A regular bought something every week.
The table has the CPU time of the server's main thread for a page's requests: first after a restart, and then the median of three repeats.

The run also requests each of the ${operationCount} reads of the API, of which ${refused.length} have nothing to show in these houses.
${describeGrowing(growing)}`,
    comparison: {
      heads: ['Page', 'House', `After ${weeks.young} weeks`, `After ${weeks.old} weeks`, 'Rows'],
      rows: pages.map(({ kind, name, old, young }) => [
        name,
        houses[kind],
        formatCost(young),
        formatCost(old),
        `${format(young.rows)} and ${format(old.rows)}`,
      ]),
    },
  }),
)
