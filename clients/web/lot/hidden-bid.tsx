/** The parts of the bidding panel for an auction whose bids are hidden from the server. Other auctions never load them. */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { StandingLine } from '../auction/standing.ts'
import { bidMoney } from '../base/bid-money.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { Button } from '../base/ui/button.tsx'
import type { LotFeed } from './lot-feed.ts'

/** The reader's standing while the auction is open. */
export function hiddenLine(auction: AuctionView, { commitment, maxBid }: Standing): StandingLine | undefined {
  const isRevealing = auction.revealing === true
  if (commitment !== undefined)
    return isRevealing
      ? {
          tone: 'bad',
          title: t`Your bid has not been revealed yet`,
          text: t`Your bid only counts if you reveal it before the deadline.${depositText(auction)}`,
        }
      : {
          tone: 'plain',
          title: t`Your bid is hidden`,
          text: t`Not even the auction house can see it. To reveal it, open this page in this browser after bidding closes.${depositText(auction)}`,
        }
  if (!isRevealing) return undefined
  return maxBid === undefined
    ? { tone: 'plain', title: t`Bidding has closed`, text: t`Bidders are now revealing their hidden bids.` }
    : {
        tone: 'good',
        title: t`Your bid has been revealed`,
        text: t`You bid ${bidMoney(maxBid, auction)}. All bids are opened together after the reveal deadline.`,
      }
}

function depositText({ currency, formatTerms }: AuctionView): string {
  const deposit = formatTerms?.['deposit']
  return typeof deposit === 'number' ? t` Otherwise you forfeit ${money(deposit, currency)}.` : ''
}

/** Reveals a hidden bid once the server reports that bidding has closed: automatically, or with a button. */
export function Reveal({ feed }: { readonly feed: LotFeed }): JSX.Element | null {
  const { isConnected, requests } = feed
  const { auction, pending, you } = feed.state.value
  const isTime = auction?.status === 'open' && auction.revealing === true
  const hasTried = useRef(false)
  useLayoutEffect(() => {
    // The response may have been lost with the connection, so try again after reconnecting.
    if (!isConnected) hasTried.current = false
    // The bid may come from another tab. Readers without a bid send nothing, to avoid a burst of requests.
    else if (isTime && !hasTried.current && (you.commitment !== undefined || requests.hasHiddenBid)) {
      hasTried.current = true
      void requests.reveal()
    }
  })
  if (!isTime || you.commitment === undefined) return null
  return (
    <Button
      class="button button-primary button-wide button-tall"
      whyDisabled={!isConnected && t`Reconnecting…`}
      isBusy={pending !== undefined}
      onPress={() => void requests.reveal()}
    >
      {t`Reveal your bid`}
    </Button>
  )
}
