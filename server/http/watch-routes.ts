/** HTTP handlers of a buyer's watch list, which only the buyer and operators see or change. */
import type { WatchListBody } from '../../protocol/buyers.ts'
import { type AuctionId, isId, type SubjectId } from '../../protocol/ids.ts'
import { type Cluster, limits, reads } from '../../state-cluster/index.ts'
import { hasRole } from '../auth/auth.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from './answers.ts'
import { identityOf, propose } from './call-parts.ts'
import { isPeopleOn, peopleOffAnswer } from './people-feature.ts'
import { noSuchBuyer } from './profile-routes.ts'
import { firstGroup } from './revoked.ts'
import type { Call, Handlers, Outcome } from './route.ts'

interface WatchContext {
  readonly cluster: Cluster
}

export function watchHandlers(context: WatchContext) {
  return {
    showWatchList: (call) =>
      withWatchList(call, (_, auctionIds) =>
        jsonAnswer(200, { auctionIds, limit: limits.watchedLotsMax } satisfies WatchListBody),
      ),
    watchAuction: (call) => withWatchList(call, (buyerId) => setWatching(context, call, buyerId, true)),
    unwatchAuction: (call) => withWatchList(call, (buyerId) => setWatching(context, call, buyerId, false)),
  } satisfies Partial<Handlers>
}

async function withWatchList(
  call: Call,
  respond: (buyerId: SubjectId, auctionIds: readonly AuctionId[]) => Outcome,
): Promise<HttpAnswer> {
  const identity = identityOf(call)
  const buyerId = call.params['id'] as SubjectId
  if (!hasRole(identity, 'operator') && identity.subject !== buyerId)
    return problemAnswer('role_missing', { detail: 'a watch list is only for the buyer and operators' })
  if (!(await isPeopleOn(call.cluster))) return peopleOffAnswer()
  const auctionIds = isId(buyerId) ? await call.cluster.read(reads.watchList, { buyerId }) : undefined
  return auctionIds === undefined ? noSuchBuyer() : await respond(buyerId, auctionIds)
}

async function setWatching(
  { cluster }: WatchContext,
  call: Call,
  buyerId: SubjectId,
  isWatching: boolean,
): Promise<HttpAnswer> {
  const auctionId = call.params['auctionId'] as AuctionId
  if (
    isWatching &&
    (!isId(auctionId) || (await call.cluster.read(reads.auction, { auctionId })) === undefined)
  )
    return problemAnswer('auction_not_found')
  if (isId(auctionId)) {
    const reply = await propose(cluster, firstGroup(cluster), {
      type: 'watch_lot',
      buyerId,
      auctionId,
      isWatching,
    })
    if (!reply.ok) return rejectionAnswer(reply)
  }
  return { status: 204, headers: {}, body: '' }
}
