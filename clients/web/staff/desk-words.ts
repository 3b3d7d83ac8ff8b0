/** The desk's labels and messages. The site's usual error texts address a bidder, so the desk has its own. */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { readBidderName } from '../../../protocol/auctions/bidder-names.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { BidSource } from '../../../protocol/sales/sale-modes.ts'
import { isEnded, ProblemError } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { messageOf } from '../base/errors.ts'
import { shortMoney } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { isSecret } from '../base/words.ts'
import { isRunning, keyOfAct, needsPaddle } from './desk-model.ts'
import { isOutcomeUnknown } from './failures.ts'

export const sourceWords: Readonly<Record<BidSource, string>> = {
  online: t`Online`,
  absentee: t`Absentee`,
  room: t`In the room`,
  telephone: t`On the telephone`,
}

export interface Holder {
  readonly paddle?: number
  readonly name?: string
}

/** Returns `Paddle 12 (Ann Lee)`, or as much of it as is known. `bidder` is the public name. */
export function nameBidder(bidder: string, holder: Holder = {}): string {
  const read = readBidderName(bidder)
  if (!('number' in read)) return sourceWords[read.kind]
  // A public name keeps the number that the paddle had at its last bid.
  const paddle = holder.paddle ?? (read.kind === 'paddle' ? read.number : undefined)
  if (paddle === undefined) return t`Bidder ${read.number}`
  return holder.name === undefined ? t`Paddle ${paddle}` : `${t`Paddle ${paddle}`} (${holder.name})`
}

/** Says what the hammer would do now. `leader` names the high bidder. */
export function describeHammer(lot: AuctionView, leader: string | undefined): string {
  const { live, price, reserve, status } = lot
  if (live ? !isRunning(lot) || price === null : status !== 'open') return t`Hammer`
  if (isSecret(lot)) return t`Close and open the bids`
  if (price === null || leader === undefined) return t`Pass: no bids`
  if (reserve === 'not_met' && !live) return t`Pass: reserve not met`
  const amount = shortBidMoney(price, lot)
  return needsPaddle(lot) ? t`Hammer at ${amount}` : t`Sell to ${leader} for ${amount}`
}

/** The amount that a screen shows largest, and what it is. */
export function describePrice(lot: AuctionView): { readonly label: string; readonly amount: UnitPrice } {
  const { askingBid, price, schedule, status } = lot
  if (price === null)
    return { label: schedule === undefined ? t`Opening bid` : t`Price now`, amount: askingBid }
  if (status === 'sold') return { label: t`Sold for`, amount: price }
  return { label: isEnded(lot) ? t`Best bid` : t`Current bid`, amount: price }
}

export function describeEstimate({ currency, item }: AuctionView): string | undefined {
  const { estimate } = detailsOf(item)
  return typeof estimate === 'object'
    ? `${shortMoney(estimate.low, currency)} – ${shortMoney(estimate.high, currency)}`
    : estimate
}

/** Says why a key does nothing in the lot's state. */
export function explainUnavailable(key: string, lot: AuctionView): string {
  const number = numberOf(lot)
  if (key === keyOfAct.open)
    return isEnded(lot)
      ? t`There are no more lots to open.`
      : t`Lot ${number} is still open. Sell or pass it first.`
  // After a reload, the desk cannot tell that it paused this lot to ask for the buyer's paddle.
  if (lot.status === 'paused' && lot.live && needsPaddle(lot))
    return t`Lot ${number} is paused. To sell it, type the buyer’s paddle and press H.`
  if (lot.status !== 'open') return t`Lot ${number} is not open.`
  if (key === keyOfAct.hammer && lot.live) return t`There are no bids. Press P to pass the lot.`
  if (key === keyOfAct.undo) return t`There is no bid to retract.`
  if (key === keyOfAct.less && lot.live) return t`Type an amount and press A to ask for less.`
  return t`This key does nothing for this lot.`
}

const refusals: Readonly<Record<string, string>> = {
  bid_too_low: t`This bid is below the asking bid. Another bid may have come first.`,
  no_bid: t`There is no bid to retract.`,
  sale_moved_on: t`The sale has moved on. Ask a manager to correct this lot under Money, in Results.`,
  already_leading: t`This paddle already has the highest bid.`,
  not_admitted: t`There is no approved paddle with this number.`,
  related_account: t`This paddle is linked to the lot’s consignor, so it cannot buy the lot.`,
  over_limit: t`This would take the paddle over its limit. You can raise the limit in the office.`,
}

export function explainRefusal(error: unknown): string {
  if (isOutcomeUnknown(error))
    return t`The server did not confirm this, but it may have counted. Check the lot before you repeat it.`
  return (error instanceof ProblemError && refusals[error.problem.code]) || messageOf(error)
}

/** Adds a warning to a question about ending an auction, unless that end can be undone. */
export function warnIfFinal(question: string, { format, id }: AuctionView): string {
  return lotOfId(id) !== undefined && format === 'english'
    ? question
    : `${question} ${t`This is final: it cannot be reopened.`}`
}
