/** Shows each slow or failed bid as sending, unconfirmed, accepted or not placed. */
import type { JSX } from 'preact'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { DismissButton } from './dismiss-button.tsx'
import type { SentBids } from './sent-bids.ts'

const looks = {
  sending: { kind: undefined, words: t`Your bid is still being sent` },
  unconfirmed: { kind: 'outbid', words: t`Your bid may not have arrived. Check the lot and bid again.` },
  accepted: { kind: 'won', words: t`Your bid was accepted` },
  not_placed: { kind: 'outbid', words: t`Your bid was not placed` },
}

export function SentBidList({ bids }: { readonly bids: SentBids }): JSX.Element {
  return (
    <>
      {bids.shown.value.map(({ auctionId: id, reason, status, title = t`An auction` }) => (
        <div class="notice" role="alert" key={id} data-kind={looks[status].kind}>
          <p class="notice-text">
            <strong>{looks[status].words}</strong> <a href={hashOf({ page: 'auction', id })}>{title}</a>{' '}
            {reason}
          </p>
          {status !== 'sending' && (
            <DismissButton about={looks[status].words} onPress={() => bids.dismiss(id)} />
          )}
        </div>
      ))}
    </>
  )
}
