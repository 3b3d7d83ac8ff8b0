/** Serves a whole board in one response, for clients that have no socket. Source: docs/internals/spec.md BOARD6. */
import type { BoardChanges } from '../../../protocol/auctions/board.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { hasRole } from '../auth/auth.ts'
import { reaches } from '../auth/link-scope.ts'
import { jsonAnswer } from '../http/answers.ts'
import type { Handlers } from '../http/route.ts'
import { buildCard } from './cards.ts'
import { inferStanding, readBidderStanding, readOwnLots } from './standings.ts'

export const boardHandlers = {
  async showBoard({ cluster, identity, query }) {
    const bidder = hasRole(identity, 'bidder') ? identity : undefined
    const own = bidder === undefined ? null : await readOwnLots(cluster, bidder)
    const ownIds = own && [...own.keys()]
    const ids = [...new Set([...(query.lots?.split(',') ?? []), ...(ownIds ?? [])])] as AuctionId[]

    const views = await Promise.all(ids.map((auctionId) => cluster.read(reads.auction, { auctionId })))
    const found = views.filter((view) => view !== undefined)
    const board: BoardChanges = {
      cards: found.map(buildCard),
      missing: ids.filter((_, at) => views[at] === undefined),
    }
    if (bidder === undefined) return jsonAnswer(200, board)

    const standings = await Promise.all(
      found
        .filter(({ id }) => reaches(bidder, id))
        .map((view) => inferStanding(own, view) ?? readBidderStanding(cluster, bidder, view)),
    )
    return jsonAnswer(200, { ...board, standings, own: ownIds } satisfies BoardChanges)
  },
} satisfies Partial<Handlers>
