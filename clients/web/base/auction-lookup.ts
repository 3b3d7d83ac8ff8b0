import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type HouseHttp, ProblemError } from '../../core/index.ts'

/** Reads an auction for a list that has only its id. Resolves with null if it has been removed. */
export async function findAuction(http: HouseHttp, id: string): Promise<AuctionView | null> {
  try {
    return await http.auction(id as AuctionId)
  } catch (error) {
    if (error instanceof ProblemError && [404, 410].includes(error.problem.status)) return null
    throw error
  }
}
