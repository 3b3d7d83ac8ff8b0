/** The words for a bidder's standing, which every command shares. They follow the lot's page. */
import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'

const words = { winning: 'in the lead', outbid: 'outbid', won: 'won', lost: 'lost' } as const

/** As `in the lead at 10.00 USD, reserve not met`. Pass the lot's view where it is known, because a lead below the reserve wins nothing. */
export function describeStanding(
  status: Exclude<Standing['status'], 'none'>,
  { reserve }: Partial<Pick<AuctionView, 'reserve'>>,
  price?: string,
): string {
  const at = price === undefined ? '' : ` at ${price}`
  const warning = status === 'winning' && reserve === 'not_met' ? ', reserve not met' : ''
  return words[status] + at + warning
}
