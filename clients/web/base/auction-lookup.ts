/**
 * Fetches auctions for lists that have only their ids. Each is fetched once, and a removed auction gives
 * `undefined`.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type LotApp, sentenceFor } from './app.ts'

export type AuctionLookup = (id: AuctionId) => Promise<AuctionView | undefined>

export function auctionLookup({ http }: LotApp): AuctionLookup {
  const auctions = new Map<AuctionId, Promise<AuctionView | undefined>>()
  return (id) => {
    const known = auctions.get(id)
    if (known !== undefined) return known
    const asked = http.auction(id).catch((error: unknown) => {
      // The auction may have been removed, so its row stays untitled. `sentenceFor` rethrows programming
      // errors.
      sentenceFor(error)
      return undefined
    })
    auctions.set(id, asked)
    return asked
  }
}
