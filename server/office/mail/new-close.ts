/** Finds what bidders are told about a close that a long interruption has moved. Source: docs/internals/spec.md LONG3. */
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, GroupId, SaleId } from '../../../protocol/ids.ts'
import type { NewClose } from '../../../protocol/office/mail.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

const lotsPerRead = 100

export async function readHouseZone(cluster: Cluster): Promise<string> {
  const { settings } = await cluster.read(reads.house, { groupId: 0 as GroupId })
  return settings.timeZone ?? 'UTC'
}

/** `about` is a sale or a single item. Returns `undefined` if no postponed lot is left. Rejects with `ClusterError`. */
export async function readNewClose(
  cluster: Cluster,
  about: string | undefined,
): Promise<NewClose | undefined> {
  if (about === undefined) return undefined
  const saleId = about as SaleId
  const sale = await cluster.read(reads.sale, { saleId })
  if (sale === undefined) return await readOfItem(cluster, about as AuctionId)
  if (sale.postponed === undefined) return undefined

  const pages = await readPages(async (after?: string) => {
    const page = { saleId, limit: lotsPerRead, ...(after !== undefined && { after }) }
    return (await cluster.read(reads.lots, page)) ?? { lots: [] }
  })
  const running = pages
    .flatMap(({ lots }) => lots)
    .filter(
      ({ live, schedule, status }) => !live && !schedule && ['scheduled', 'open', 'paused'].includes(status),
    )
  const moved = running.filter(({ extendedByOutage }) => extendedByOutage)
  if (moved.length === 0) return undefined

  const closesAtMs = Math.min(...moved.map(({ closesAt }) => closesAt))
  return {
    title: sale.terms.title,
    path: `/#/sale/${encodeURIComponent(saleId)}`,
    closesAtMs,
    isFirst: running.some(({ closesAt }) => closesAt > closesAtMs),
    timeZone: sale.terms.timeZone ?? (await readHouseZone(cluster)),
    ...(sale.lostBids && { bidsMissingFromMs: sale.lostBids.fromMs }),
  }
}

async function readOfItem(cluster: Cluster, auctionId: AuctionId): Promise<NewClose | undefined> {
  const item = await cluster.read(reads.auction, { auctionId })
  if (item?.status !== 'open') return undefined
  return {
    title: item.title,
    path: `/#/auction/${encodeURIComponent(auctionId)}`,
    closesAtMs: item.closesAt,
    isFirst: false,
    timeZone: await readHouseZone(cluster),
  }
}
