/**
 * The present result of each lot. A lot's view keeps what happened at the hammer. A correction, an after-sale or a late
 * paper result changes only its purchases.
 */

import { useMemo } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { splitLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { useLive } from '../base/ui/use-live.ts'
import { isLive, listPurchases, type Purchase } from '../staff/results.ts'
import type { DeskProps, Rostrum } from '../staff/rostrum.ts'

export type AmendedLot = AuctionView & { readonly purchase?: Purchase }

export interface Results {
  /** Returns the lot with its present buyer and price. For display only: actions depend on the real view. */
  amend(lot: AuctionView): AmendedLot
  /** The live purchases of second ones, which no lot's result includes. */
  readonly seconds: readonly Purchase[]
}

export interface ResultsProps extends DeskProps {
  readonly results: Results
}

function applyPurchase(lot: AuctionView, purchase: Purchase): AmendedLot {
  if (!isLive(purchase)) return { ...lot, status: 'passed', winner: null, hammerPrice: null }
  const { hammerPrice: total, paddle, quantity } = purchase
  const { multiplier: _, ...rest } = lot
  const priced = splitLotTotal(total, quantity)
  const winner = `paddle-${paddle}` as AuctionView['highBidder']
  return {
    ...rest,
    ...priced,
    status: 'sold',
    hammerPrice: priced.price,
    winner,
    highBidder: winner,
    purchase,
  }
}

export function useResults(sale: SaleBody, rostrum: Rostrum): Results {
  const { data } = useLive(
    async (http) => (sale.mode === undefined ? [] : listPurchases(http, sale.id)),
    [sale.id, sale.mode],
  )

  const { byLot, seconds } = useMemo(() => {
    const all = data ?? []
    const firsts = all.filter(({ via }) => via !== 'second_one')
    return {
      // A live purchase takes the place of the cancelled ones.
      byLot: new Map([...firsts, ...firsts.filter(isLive)].map((one) => [one.lot, one])),
      seconds: all.filter((one) => one.via === 'second_one' && isLive(one)),
    }
  }, [data])

  function amend(lot: AuctionView): AmendedLot {
    const purchase = byLot.get(numberOf(lot))
    if (!purchase || !isEnded(lot) || lot.status === 'cancelled' || lot.format !== 'english') return lot

    // A reopened lot that is sold again must not look unsold while its new purchase is on the way.
    const isOvertaken =
      purchase.voidedAt !== undefined && rostrum.lots.hasChangedSince(lot.id, purchase.voidedAt)
    return isOvertaken ? lot : applyPurchase(lot, purchase)
  }

  return { amend, seconds }
}
