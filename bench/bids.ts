/** The auctions for benchmarks of a whole replica. */
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../protocol/ids.ts'
import { defaultIncrements } from '../protocol/money.ts'
import type { Command } from '../state-cluster/index.ts'

export const groupId = 0 as GroupId
export const serverId = 'server-1' as ServerId

const dayMs = 86_400_000

export const auctionIdOf = (number: number): AuctionId => `auction-${number}` as AuctionId

/** The command that opens auction number `number`. */
export function createAuction(
  number: number,
  { seller = 'seller', days = 1, tags = ['bench'] }: { seller?: string; days?: number; tags?: string[] } = {},
): Command {
  return {
    type: 'create_auction',
    subject: seller as SubjectId,
    requestId: `create-${number}` as RequestId,
    auctionId: auctionIdOf(number),
    serverId,
    terms: {
      title: `Lot ${number}`,
      tags,
      format: 'english',
      currency: 'EUR',
      openingBid: 100,
      durationMs: days * dayMs,
      increments: defaultIncrements('EUR'),
    },
  }
}
