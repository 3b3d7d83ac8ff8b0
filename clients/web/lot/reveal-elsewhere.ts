/**
 * Reveals a hidden bid while its bidder is on another page. On the auction's own page, `bid-panel.tsx` does
 * this.
 *
 * Nothing is revealed until the server reports that bidding has closed.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { ClientError, SealedBids, Session } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { t } from '../base/text.ts'

interface Elsewhere {
  readonly session: Pick<Session, 'on'>
  readonly sealedBids: Pick<SealedBids, 'hasBid' | 'reveal'>
  /** Whether the page of this auction is open here. */
  readonly isShown: (auctionId: AuctionId) => boolean
  readonly say: App['say']
}

/** Returns a function that stops listening. */
export function revealElsewhere({ isShown, sealedBids, say, session }: Elsewhere): () => void {
  async function reveal(auctionId: AuctionId): Promise<void> {
    const outcome = await sealedBids.reveal(auctionId).catch(({ code }: ClientError) => ({ type: code }))
    // Another tab has already revealed the bid, or `SentBids` is finding out whether this one has.
    if (outcome.type === 'nothing_hidden' || outcome.type === 'outcome_unknown') return
    if (outcome.type === 'bid_accepted')
      say(t`Bidding has closed, and your hidden bid has been revealed.`, 'good')
    else say(t`One of your bids is still hidden. Open the auction to reveal it before the deadline.`, 'bad')
  }
  return session.on('private', ({ auctionId, type }) => {
    if (type !== 'reveal_due' || isShown(auctionId)) return
    if (sealedBids.hasBid(auctionId)) void reveal(auctionId)
    else say(t`Bidding has closed. Reveal your bid from the browser you used to place it.`, 'bad')
  })
}
