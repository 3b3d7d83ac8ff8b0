/** The button with which an outbid or watching guest bids the asking amount in one tap. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import { acceptedWords, rejectedWords } from '../auction/bid-words.ts'
import { sentenceFor } from '../base/app.ts'
import { bidMoney } from '../base/bid-money.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Button } from '../base/ui/button.tsx'
import { isFalling, nameLot } from '../base/words.ts'

interface BidAgainProps {
  readonly auction: AuctionView
  /** Called when the bid has taken the lead. */
  readonly onLead?: () => void
}

export function BidAgain({ auction, onLead }: BidAgainProps): JSX.Element {
  const { say, session } = useApp()
  const { askingBid: amount, id: auctionId, version } = auction
  const isSending = useSignal(false)

  async function bid(): Promise<void> {
    isSending.value = true
    try {
      const outcome = await session.placeBid({
        auctionId,
        amount,
        kind: 'max',
        ...pickMultiplier(auction),
        ...(version && { version }),
      })
      if (outcome.type === 'bid_rejected') say(rejectedWords(outcome.code, outcome.askingBid, auction), 'bad')
      else if (outcome.you.status === 'outbid') say(t`Another bidder is still ahead of you.`, 'bad')
      else {
        say(acceptedWords(outcome.you, outcome.you, auction), 'good')
        onLead?.()
      }

      // A watcher may have no paddle yet, and the lot's page is where to get one.
      if (outcome.type === 'bid_rejected' && outcome.code === 'not_admitted')
        location.hash = hashOf({ page: 'auction', id: auctionId })
    } catch (error) {
      say(sentenceFor(error), 'bad')
    } finally {
      isSending.value = false
    }
  }

  const label = isSending.value ? t`Sending your bid…` : t`Bid ${bidMoney(amount, auction)}`
  return (
    <Button
      aria-label={`${label}, ${nameLot(auction)}`}
      class="button button-primary notice-action"
      isBusy={isSending.value}
      stake={{
        subject: `${auctionId} ${version}`,
        amount: isFalling(auction) ? -amount : amount,
        isSudden: true,
      }}
      onPress={() => !isSending.value && void bid()}
    >
      {label}
    </Button>
  )
}
