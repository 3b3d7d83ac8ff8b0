/** Reads the server's list of the reader's lots, which states each standing and total. Source: docs/internals/spec.md LIST2, LIST4. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsBody, StreamBody } from '../../../protocol/http/http-answers.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { ProblemError } from '../errors.ts'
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
    const page = await http.ownBids(part).catch(ifGone)
    if (page === undefined || page.status !== query.status) return readFromEarlierRelease(http, query, limit)

    for (const lot of page.auctions) if (!lots.has(lot.id)) lots.set(lot.id, lot)
    next = page.next
  } while (next !== undefined && lots.size < limit)
  return { auctions: [...lots.values()], ...(next && { next }) }
}

function ifGone(error: unknown): undefined {
  if (!(error instanceof ProblemError && [404, 410].includes(error.problem.status))) throw error
}

/** Up to release 0.9.0, a deployment lists no ended lots. The account's events then name them, and each is requested alone. */
async function readFromEarlierRelease(
  http: HouseHttp,
  { after: skipped = '0', status, ...scope }: OwnBidsQuery,
  limit: number,
): Promise<AuctionsBody> {
  const times = new Map<string, number>()
  const filter = { ...scope, ...(status === 'won' && { type: status }), limit: pageLimitMax }
  for (let after: string | undefined = '0'; after !== undefined; ) {
    const { events, isEnd, next }: StreamBody = await http.stream('account', { ...filter, after })
    for (const { event } of events)
      if (event.type === 'won' || event.type === 'lost') times.set(event.auctionId, event.serverTime)
    after = isEnd ? undefined : next
  }

  const end = Number(skipped) + limit
  const auctions: AuctionView[] = []
  for (const [id, at] of [...times].sort((one, other) => other[1] - one[1]).slice(Number(skipped), end)) {
    const lot = await http.auction(id).catch(ifGone)
    if (lot?.you?.status === 'won' || (lot?.you?.status === 'lost' && status === 'ended'))
      auctions.push({ ...lot, result: { at } })
  }
  return { auctions, ...(end < times.size && { next: String(end) }) }
}
