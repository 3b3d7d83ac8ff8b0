/** Says why a correction, an offer or a relisting was refused, and what to do about it. */
import { offersPerLotMax } from '../../../protocol/office/billing/resale-terms.ts'
import type { Rejected } from '../../../state-cluster/index.ts'
import { problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'

/** By the code of a rejection and its `field`, or by the code alone. */
const causes: Readonly<Record<string, string>> = {
  'state_changed leading':
    'this paddle leads an open lot: wait until the lot ends, or ask an operator to join the paddles',
  'state_changed void': 'this purchase is already void: read the purchases again',
  'state_changed sold': 'the lot is sold: name the unpaid purchase in `replaces`, or void it first',
  'state_changed relisted': 'the lot has been listed again',
  'state_changed released': 'the lot has moved to another sale or gone back to its owner: restore it first',
  'state_changed not_sold': 'the lot has no buyer yet: offer the first one instead',
  'state_changed no_underbidder': 'no other bidder can buy this lot: name the buyer with `paddle`',
  'state_changed has_lot': 'this person has already bought the lot',
  'state_changed paid': 'this purchase has been paid: void it first if the lot was returned',
  'state_changed not_ended': 'the lot has not ended',
  'state_changed cancelled': 'the lot was cancelled',
  'state_changed terms_lost': 'the sale was removed by an earlier release, so its charges are unknown',
  'state_changed accepted': 'the offer has been accepted',
  'state_changed declined': 'the offer has been declined',
  'state_changed withdrawn': 'the offer has been withdrawn, or the lot is no longer available',
  'state_changed expired': 'the offer has expired',
  'terms_invalid unchanged': 'the purchase already has this buyer and this price',
  'terms_invalid unknown_charges':
    'the charges of a purchase from an earlier release are unknown: correct it with `charges` {premium, tax, fee}',
  'terms_invalid charges': 'leave out `charges`: they follow from the terms of the sale',
  'terms_invalid chargeClass': "chargeClass must be one of the sale's charge classes",
  'terms_invalid quantity': 'quantity can be corrected only for a lot with a multiplier',
  'terms_invalid bidderId': 'name the buyer with `bidderId` or `paddle`',
  'terms_invalid paddle': '`bidderId` and `paddle` name different people: give only one',
  'terms_invalid into': '`from` and `into` must be different paddles',
  'terms_invalid replaces': '`replaces` must be a purchase of this lot',
  'terms_invalid lot': 'only a lot of a sale has a lot number',
  'not_admitted paddle': 'the sale has no paddle with this number',
  not_admitted: 'the buyer needs an approved paddle in this sale',
  over_limit: 'the price would take the buyer over their limit: it needs a higher limit, or a larger deposit',
  own_auction: 'the seller cannot buy their own lot',
  amount_invalid: 'the price with its charges would exceed the largest supported amount',
  quantity_invalid: 'the lot has fewer unsold units than that, or is sold only whole',
  auction_exists: 'this lot number is taken: choose another one with `lot`',
  limit_exceeded: `the lot has had ${offersPerLotMax} offers, or there is no capacity for another lot or auction`,
}

/** `isOfRecord`: the path names a purchase or an offer, so `sale_not_found` means that there is no such record. */
export function resaleRefusal(reply: Rejected, isOfRecord = false): HttpAnswer {
  const { code, field } = reply
  if (isOfRecord && code === 'sale_not_found') return problemAnswer('not_found')
  const ofTerm =
    code === 'terms_invalid' && field !== undefined
      ? `${field} does not fit the other terms of the lot`
      : undefined
  const detail = causes[`${code} ${field}`] ?? causes[code] ?? ofTerm
  return rejectionAnswer(reply, detail === undefined ? {} : { details: { [code]: detail } })
}
