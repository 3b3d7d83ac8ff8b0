/**
 * The present result of each lot. A lot's view keeps what happened at the hammer. A correction, an after-sale or a late
 * paper result changes only its purchases.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useReloaded } from '../base/ui/use-pushed.ts'
import { isLive, listPurchases, type Purchase } from '../staff/results.ts'
import type { DeskProps, Rostrum } from '../staff/rostrum.ts'

export type AmendedLot = AuctionView & { readonly purchase?: Purchase }

export interface Results {
  /** Returns the lot with its present buyer and price. For display only: actions depend on the real view. */
  amend(lot: AuctionView): AmendedLot
  /** The live purchases of second ones, which no lot's result includes. */
  readonly seconds: readonly Purchase[]
  reload(): Promise<void>
}

export interface ResultsProps extends DeskProps {
  readonly results: Results
}

function applyPurchase(lot: AuctionView, purchase: Purchase): AmendedLot {
  if (!isLive(purchase)) return { ...lot, status: 'passed', winner: null, hammerPrice: null }
  const { hammerPrice, paddle } = purchase
  const winner = `paddle-${paddle}` as AuctionView['highBidder']
  return { ...lot, status: 'sold', price: hammerPrice, hammerPrice, winner, highBidder: winner, purchase }
}

/** Loads again when `tab` changes. */
export function useResults(sale: SaleBody, rostrum: Rostrum, tab: string): Results {
  const app = useApp()
  async function load(): Promise<{ lots: ReadonlyMap<string, AmendedLot>; seconds: Purchase[] }> {
    // The lots are read first, so that the purchases are at least as new.
    const ended = rostrum.lots.all.filter(
      (lot) => isEnded(lot) && lot.status !== 'cancelled' && lot.format === 'english',
    )
    if (sale.mode === undefined || ended.length === 0) return { lots: new Map(), seconds: [] }
    const all = await listPurchases(app, sale.id, true)
    const purchases = all.filter(({ via }) => via !== 'second_one')
    // A live purchase takes the place of the cancelled ones.
    const byLot = new Map([...purchases, ...purchases.filter(isLive)].map((one) => [one.lot, one]))
    const lots = new Map(
      ended.map((lot) => {
        const purchase = byLot.get(numberOf(lot))
        return [lot.id, purchase ? applyPurchase(lot, purchase) : lot]
      }),
    )
    return { lots, seconds: all.filter((one) => one.via === 'second_one' && isLive(one)) }
  }
  const { data, reload } = useReloaded('office', sale.id, load, [tab, rostrum.all.value.length])
  function amend(lot: AuctionView): AmendedLot {
    const amended = data?.lots.get(lot.id)
    return amended?.seq === lot.seq ? amended : lot
  }
  return { amend, reload, seconds: data?.seconds ?? [] }
}
