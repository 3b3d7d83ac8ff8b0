/** HTTP handlers of a buyer's watch list, which only the buyer and operators see or change. */
import type { WatchListBody } from '../../../../protocol/auctions/buyers.ts'
import { type AuctionId, isId, type SubjectId } from '../../../../protocol/ids.ts'
import { type Cluster, limits, type Reply, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers, Outcome } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { noSuchBuyer } from './profile-routes.ts'

interface WatchContext {
  readonly cluster: Cluster
}

export function watchHandlers(context: WatchContext) {
  return {
    showWatchList: (call) =>
      withWatchList(call, (_, auctionIds) =>
        jsonAnswer(200, { auctionIds, limit: limits.watchedLotsMax } satisfies WatchListBody),
      ),
    watchAuction: (call) =>
      withWatchList(call, (buyerId, watched) => addToList(context, call, buyerId, watched)),
    unwatchAuction: (call) =>
      withWatchList(call, async (buyerId) => {
        const auctionId = call.params['auctionId'] as AuctionId
        return isId(auctionId) ? toAnswer(await setWatching(context, buyerId, auctionId, false)) : noContent
      }),
  } satisfies Partial<Handlers>
}

async function withWatchList(
  call: Call,
  respond: (buyerId: SubjectId, auctionIds: readonly AuctionId[]) => Outcome,
): Promise<HttpAnswer> {
  const buyerId = call.params['id'] as SubjectId
  const auctionIds = isId(buyerId) ? await call.cluster.read(reads.watchList, { buyerId }) : undefined
  return auctionIds === undefined ? noSuchBuyer() : await respond(buyerId, auctionIds)
}

/** A full list makes room by dropping its oldest lot that has ended. */
async function addToList(
  context: WatchContext,
  call: Call,
  buyerId: SubjectId,
  watched: readonly AuctionId[],
): Promise<HttpAnswer> {
  const auctionId = call.params['auctionId'] as AuctionId
  if (!isId(auctionId) || (await call.cluster.read(reads.auction, { auctionId })) === undefined)
    return problemAnswer('auction_not_found')
  let reply = await setWatching(context, buyerId, auctionId, true)
  // The loop continues if a concurrent request took the place.
  for (const oldest of watched) {
    if (reply.ok || reply.code !== 'limit_exceeded') break
    const auction = await call.cluster.read(reads.auction, { auctionId: oldest })
    if (auction !== undefined && !['sold', 'passed', 'cancelled'].includes(auction.status)) continue
    await setWatching(context, buyerId, oldest, false)
    reply = await setWatching(context, buyerId, auctionId, true)
  }
  return toAnswer(reply)
}

function setWatching(
  { cluster }: WatchContext,
  buyerId: SubjectId,
  auctionId: AuctionId,
  isWatching: boolean,
): Promise<Reply> {
  return propose(cluster, firstGroup(cluster), { type: 'watch_lot', buyerId, auctionId, isWatching })
}

const noContent: HttpAnswer = { status: 204, headers: {}, body: '' }

const toAnswer = (reply: Reply): HttpAnswer => (reply.ok ? noContent : rejectionAnswer(reply))
