/** The words for a bidder's standing, which every command shares. They follow the lot's page. */
import { takesAdvanceBids } from '../../protocol/auctions/advance-bids.ts'
import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'

const words = { winning: 'in the lead', outbid: 'outbid', won: 'won', lost: 'lost' } as const

/** As `in the lead at 10.00 USD, reserve not met`. Pass the lot's view where it is known, because a lead below the reserve or before the call wins nothing. */
export function describeStanding(
  status: Exclude<Standing['status'], 'none'>,
  lot: Pick<AuctionView, 'reserve' | 'showsAdvanceBids' | 'status'> | undefined,
  price?: string,
): string {
  const at = price === undefined ? '' : ` at ${price}`
  if (status !== 'winning' || lot === undefined) return words[status] + at

  const soFar = takesAdvanceBids(lot) ? ' so far' : ''
  const warning = lot.reserve === 'not_met' ? ', reserve not met' : ''
  return words[status] + soFar + at + warning
}
