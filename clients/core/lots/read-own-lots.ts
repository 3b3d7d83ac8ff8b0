/** Reads the server's list of the reader's lots, which states each standing and total. Source: docs/internals/spec.md LIST2, LIST4. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { HouseHttp, OwnBidsQuery } from '../http/http.ts'

/** Follows short pages until it has `limit` lots. Without a limit, it reads all. */
export async function readOwnLots(
  http: HouseHttp,
  { limit = Number.POSITIVE_INFINITY, ...query }: OwnBidsQuery = {},
): Promise<AuctionsBody> {
  const lots = new Map<string, AuctionView>()
  let next = query.after
  do {
    const part = { ...query, ...(next && { after: next }), limit: Math.min(pageLimitMax, limit - lots.size) }
    const page = await http.ownBids(part)
    for (const lot of page.auctions) if (!lots.has(lot.id)) lots.set(lot.id, lot)
    next = page.next
  } while (next !== undefined && lots.size < limit)
  return { auctions: [...lots.values()], ...(next && { next }) }
}
