/**
 * Keeps staff from ending a lot without its online bidders, whichever request would end it. It asks the group, so it also holds
 * if the caller's own server is the one that has failed.
 *
 * Source: docs/internals/spec.md FAIR9.
 */
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type AuctionView, type Cluster, reads } from '../../../state-cluster/engine.ts'
import { problemAnswer } from '../http/answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { readRecovery } from './read-recovery.ts'

const lotsPerPage = 100

/** The lots that a request would end. */
interface Ending {
  /** One auction, or the sale among whose lots `includes` chooses. */
  readonly within: { readonly auctionId: AuctionId } | { readonly saleId: SaleId }
  /** Default: all of them. */
  readonly includes?: (lot: AuctionView) => boolean
  /** An auctioneer may also call a timed lot, whose hammer is then as final as that of a live one. */
  readonly isHammer?: boolean
}

/**
 * Returns a refusal, or `undefined` if the request may go on. `unlessReconnecting: false` is the only override, and `true`
 * guards every lot. By default, a timed lot is not guarded: it waits for its bidders by itself, so staff who end it early mean to.
 */
export async function guardEnding(
  cluster: Cluster,
  { includes = () => true, isHammer = false, within }: Ending,
  unlessReconnecting: boolean | undefined,
): Promise<HttpAnswer | undefined> {
  if (unlessReconnecting === false) return undefined
  const id = 'saleId' in within ? within.saleId : within.auctionId
  if ((await readRecovery(cluster, id)) === null) return undefined

  // Ended lots do not count, so the retry of a request that has ended them gets its first response.
  const lots = await readLots(cluster, within)
  for (const lot of lots.filter(({ status }) => status === 'open' || status === 'paused').filter(includes)) {
    const isGuarded =
      unlessReconnecting ?? ((isHammer || lot.live === true) && !(await isRoomOnly(cluster, lot)))
    if (isGuarded) return problemAnswer('bidders_reconnecting')
  }
  return undefined
}

async function readLots(cluster: Cluster, within: Ending['within']): Promise<AuctionView[]> {
  if ('auctionId' in within) {
    const auction = await cluster.read(reads.auction, within)
    return auction === undefined ? [] : [auction]
  }

  const pages = await readPages(async (after?: string) => {
    const page = { ...within, limit: lotsPerPage, ...(after !== undefined && { after }) }
    return (await cluster.read(reads.lots, page)) ?? { lots: [] }
  })
  return pages.flatMap(({ lots }) => lots)
}

async function isRoomOnly(cluster: Cluster, { id, section }: AuctionView): Promise<boolean> {
  const saleId = lotOfId(id)?.saleId
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  return sale?.terms.sections?.find((one) => one.id === section)?.roomOnly === true
}
