/**
 * Auctions by id, for lists that know no more of them.
 * Invariant: each is asked for once; one that the house does not show any more is `undefined`.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type LotApp, sentenceFor } from './app.ts'

export type AuctionLookup = (id: AuctionId) => Promise<AuctionView | undefined>

export function auctionLookup({ http }: LotApp): AuctionLookup {
  const auctions = new Map<AuctionId, Promise<AuctionView | undefined>>()
  return (id) => {
    const known = auctions.get(id)
    if (known !== undefined) return known
    const asked = http.auction(id).catch((error: unknown) => {
      // The house may have removed it; the line stays without its name. Errors of our own are thrown.
      sentenceFor(error)
      return undefined
    })
    auctions.set(id, asked)
    return asked
  }
}
