/** Shows what became of each slow or failed bid, withdrawal or reveal. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { DismissButton } from './dismiss-button.tsx'
import type { SentBids } from './sent-bids.ts'

const bidWords = {
  sending: t`Your bid is still being sent`,
  unconfirmed: t`Your bid may not have arrived. We are checking.`,
  accepted: t`Your bid was accepted`,
  not_placed: t`Your bid was not placed`,
  unknown: t`Your bid cannot be confirmed`,
}

const withdrawalWords = {
  sending: t`Your withdrawal is still being sent`,
  unconfirmed: t`Your withdrawal may not have arrived. We are checking.`,
  accepted: t`Your withdrawal was accepted`,
  not_placed: t`Your bid was not withdrawn`,
  unknown: t`Your withdrawal cannot be confirmed`,
}

const revealWords = {
  ...bidWords,
  sending: t`Your bid is still being revealed`,
  accepted: t`Your bid has been revealed`,
  not_placed: t`Your bid was not revealed`,
}

const wordsByFrame: Readonly<Record<string, typeof bidWords>> = {
  withdraw_bid: withdrawalWords,
  reveal_bid: revealWords,
}

interface SentBidListProps {
  readonly bids: SentBids
  /** Leaves out the notices of the lots that it rejects. */
  readonly includes?: (id: AuctionId) => boolean
  /** The main site's address with its last slash, for links from another site. */
  readonly site?: string
}

export function SentBidList({ bids, includes, site = '' }: SentBidListProps): JSX.Element {
  return (
    <>
      {bids.shown.value.map(({ bid, reason, status }) => {
        const { auctionId: id, frame, title = t`An auction` } = bid
        if (includes?.(id) === false) return null
        const words = (wordsByFrame[frame?.type ?? ''] ?? bidWords)[status]
        const isSending = status === 'sending'
        const kind = status === 'accepted' ? 'won' : 'outbid'
        return (
          <div
            class="notice"
            role="alert"
            key={frame?.requestId ?? id}
            data-kind={isSending ? undefined : kind}
          >
            <p class="notice-text">
              <strong>{words}</strong>{' '}
              <a href={site + hashOf({ page: 'auction', id })} target={site ? '_blank' : undefined}>
                {title}
              </a>{' '}
              {!bids.isLatest(bid) && t`This is about an earlier attempt.`} {reason}
            </p>
            {!isSending && <DismissButton about={words} onPress={() => bids.dismiss(bid)} />}
          </div>
        )
      })}
    </>
  )
}
