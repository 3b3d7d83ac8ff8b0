/** Reads the signed-in buyer's purchases, and tells them apart from the results of auctions, which corrections leave alone. */

import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { PurchaseRecord, PurchaseRecordsBody } from '../../../protocol/office/billing/purchases.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import type { StandingLine } from '../auction/standing.ts'
import { allPages } from '../base/all-pages.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { money } from '../base/money-text.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { t } from '../base/text.ts'

/** Returns the live and void purchases that the buyer won in one auction. */
export async function readOwnPurchases(
  http: HouseHttp,
  buyerId: string,
  auctionId: string,
): Promise<readonly PurchaseRecord[]> {
  try {
    const pages = await allPages<string, PurchaseRecordsBody>((page) =>
      callRoute(http, 'GET /auctions/:id/purchases', {
        id: auctionId,
        query: { ...page, include: 'void' },
      }),
    )
    return pages
      .flatMap(({ purchases }) => purchases.filter(({ id }) => isShownHere(id)))
      .filter(({ bidderId, sharedWith = [] }) => [bidderId, ...sharedWith].some((id) => id === buyerId))
  } catch (error) {
    // The reader bought nothing there.
    return ifMissing(error) ?? []
  }
}

type Bought = Pick<PurchaseRecord, 'auctionId' | 'lost' | 'price' | 'status' | 'via'>

/** Returns the price of what the buyer still holds of an auction: null if it was all cancelled, undefined if there was nothing. */
function findPurchasePrice(purchases: readonly Bought[], auctionId: string): number | null | undefined {
  const own = purchases.filter((one) => one.auctionId === auctionId)
  const live = own.filter(({ lost, status }) => status === 'live' && !lost)
  if (live.length > 0) return live.reduce((sum, { price }) => sum + price, 0)
  return own.length > 0 ? null : undefined
}

const isAsHammered = (purchases: readonly Bought[]): boolean =>
  purchases.every(
    ({ status, via }) => status === 'void' || ['hammer', 'buy_now', 'relisting', 'derived'].includes(via),
  )

/** Returns undefined where the auction's own result is still true. `purchases` are the reader's, of this auction. */
export function describePurchase(
  purchases: readonly Bought[],
  you: Pick<Standing, 'status'>,
  { currency, id, outcome }: Pick<AuctionView, 'currency' | 'id' | 'outcome'>,
): StandingLine | undefined {
  const price = findPurchasePrice(purchases, id)
  if (price === undefined) return undefined
  if (price === null)
    return {
      tone: 'plain',
      title: t`Purchase cancelled`,
      text: t`This lot is no longer yours. Ask the seller if you have questions.`,
    }
  if (isAsHammered(purchases) && you.status === 'won') return undefined

  const units =
    outcome?.type === 'won' && outcome.quantity > 1 ? ` · ${t`Quantity: ${outcome.quantity}`}` : ''
  // A second one, an offer or a correction has a price that need not be the winning bid.
  return {
    tone: 'good',
    title: t`You bought this lot`,
    text: `${t`Price`}: ${money(price, currency)}${units}`,
  }
}
