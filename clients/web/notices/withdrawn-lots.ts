/** A withdrawn lot leaves the bidder's list without a result, so the page tells its leader why. */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { RunningBids } from '../auction/running-bids.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { t } from '../base/text.ts'

/** Returns the function that stops it. */
export function announceWithdrawals(app: App, running: RunningBids): () => void {
  async function announce(id: AuctionId): Promise<void> {
    const auction = await findAuction(app.http, id)
    if (auction?.status === 'cancelled')
      app.say(t`“${auction.title}” is no longer for sale, so your bid does not count.`, 'bad')
  }

  let before = running.auctions.peek()
  return running.auctions.subscribe((auctions) => {
    // A lot that ends on time or is sold costs no request, because a whole room would make it together.
    for (const { closesAt, id, you } of before.values()) {
      const hasLeftEarly = !auctions.has(id) && closesAt > app.session.serverNowMs()
      if (hasLeftEarly && !running.store.isSelling && you?.status === 'winning')
        announce(id).catch(sentenceFor)
    }
    before = auctions
  })
}
