/** Adds up a sale's progress, for the projector and the office alike. Source: docs/internals/spec.md GIVE6. */
import { sumBy } from 'es-toolkit'
import { readPages } from '../../../../lib/runtime/read-pages.ts'
import { addCapped } from '../../../../protocol/money.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import { lotsWithoutBidsMax } from '../../../../protocol/office/billing/giving-terms.ts'
import { type Cluster, type LotCounts, reads } from '../../../../state-cluster/index.ts'

function describeLots(pages: readonly LotCounts[]): Pick<ProgressBody, 'lotCounts' | 'closing'> {
  const lotCounts = {
    scheduled: sumBy(pages, ({ scheduled }) => scheduled),
    open: sumBy(pages, ({ open }) => open),
    sold: sumBy(pages, ({ sold }) => sold),
  }
  const closes = pages.flatMap(({ closing }) => closing ?? [])
  if (closes.length === 0) return { lotCounts }

  const firstAt = Math.min(...closes.map(({ firstMs }) => firstMs))
  const lastAt = Math.max(...closes.map(({ lastMs }) => lastMs))
  return { lotCounts, closing: { firstAt, lastAt } }
}

/** Resolves with `undefined` if the sale has no book. Rejects with `ClusterError`. */
export async function readProgress(
  cluster: Cluster,
  bookId: string,
  currency: string,
): Promise<ProgressBody | undefined> {
  const giving = await cluster.read(reads.giving, { bookId })
  if (giving === undefined) return undefined
  const { appeals, donated: donations, donors, goal, ordered: items } = giving

  const pages = await readPages((after?: string) =>
    cluster.read(reads.lotProgress, { bookId, ...(after && { after }) }),
  )
  const bids = pages.reduce((sum, page) => addCapped(sum, page.bids), 0)
  const withoutBids = pages.flatMap((page) => page.withoutBids)

  return {
    currency,
    raised: addCapped(addCapped(bids, donations), items),
    bids,
    donations,
    items,
    ...(goal > 0 && { goal }),
    donors,
    lots: sumBy(pages, ({ lots }) => lots),
    withoutBids: withoutBids.length,
    appeals,
    lotsWithoutBids: withoutBids.slice(0, lotsWithoutBidsMax),
    ...describeLots(pages.map(({ counts }) => counts)),
  }
}
