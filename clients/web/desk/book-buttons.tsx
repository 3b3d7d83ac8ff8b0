/** Bids for a paddle from the book, on the lot at the rostrum. Source: docs/internals/spec.md LIVE14. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { DeskBody, WrittenBid } from '../../../protocol/sales/live-sales.ts'
import { callRoute } from '../../core/api/call.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { explainRefusal } from '../staff/desk-words.ts'
import type { Rostrum } from '../staff/rostrum.ts'

interface BookProps {
  readonly lot: AuctionView
  readonly desk: DeskBody
  readonly bid: WrittenBid
}

type Choice = readonly [label: string, terms: { readonly amount?: number; readonly holdsBid?: boolean }]

function listChoices({
  lot,
  desk: { current, writtenBids, reserve: reserveAmount },
  bid: { amount = 0, kind, paddle },
}: BookProps): Choice[] {
  const { askingBid, highBidder, price, reserve, status } = lot
  if (status !== 'open' || (price === null ? amount < askingBid : amount <= price)) return []
  if (current?.paddle === paddle && current.source === 'absentee') {
    const most = Math.min(amount, reserveAmount ?? amount)
    const steps = reserve === 'not_met' ? new Set([Math.min(askingBid, most), most]) : []
    return [...steps].map((step) => [t`Bid up to ${shortBidMoney(step, lot)}`, { amount: step }])
  }
  if (kind === 'written') return [[t`Place the written bid`, {}]]
  if (highBidder !== 'telephone' || writtenBids.filter((one) => one.kind === 'telephone').length === 1)
    return [[t`Release the cover bid`, {}]]
  return [
    [t`Release: this line leads`, { holdsBid: true }],
    [t`Release: another line leads`, { holdsBid: false }],
  ]
}

export function BookButtons(props: BookProps & { readonly rostrum: Rostrum }): JSX.Element {
  const app = useApp()
  const { id, seq } = props.lot
  const { paddle } = props.bid
  return (
    <div class="actions desk-book-acts">
      {listChoices(props).map(([label, terms]) => (
        <ActionButton
          key={label}
          class="button button-small"
          label={label}
          about={t`paddle ${paddle}`}
          stake={{ subject: `${id} ${paddle}`, amount: terms.amount ?? props.bid.amount }}
          onPress={() =>
            callRoute(app.http, 'POST /auctions/:id/execute-written-bid', {
              id,
              body: { paddle, ...terms, expect: { seq } },
            }).then(
              (lot) => props.rostrum.learn(lot),
              (error: unknown) => app.say(explainRefusal(error), 'bad'),
            )
          }
        />
      ))}
    </div>
  )
}
