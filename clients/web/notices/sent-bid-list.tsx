/** Shows what became of each slow or failed bid or withdrawal. */
import type { JSX } from 'preact'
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

export function SentBidList({ bids }: { readonly bids: SentBids }): JSX.Element {
  return (
    <>
      {bids.shown.value.map(({ bid, reason, status }) => {
        const { auctionId: id, frame, title = t`An auction` } = bid
        const words = (frame?.type === 'withdraw_bid' ? withdrawalWords : bidWords)[status]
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
              <strong>{words}</strong> <a href={hashOf({ page: 'auction', id })}>{title}</a>{' '}
              {!bids.isLatest(bid) && t`This is about an earlier attempt.`} {reason}
            </p>
            {!isSending && <DismissButton about={words} onPress={() => bids.dismiss(bid)} />}
          </div>
        )
      })}
    </>
  )
}
