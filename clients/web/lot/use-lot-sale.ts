/** What a lot's sale adds to the lot: the reader's paddle and the auctioneer's announcements. */
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { Announced } from '../auction/announcements.tsx'
import { type SaleEvent, type SaleVisit, shareVisit } from '../auction/sale-visit.ts'
import { useLotApp } from '../base/ui/app-context.ts'

export interface LotSale {
  /** Absent for a standalone auction. */
  readonly visit: SaleVisit | undefined
  /** The announcements for this lot since the page was opened, oldest first. */
  readonly said: readonly Announced[]
}

export function useLotSale(auctionId: AuctionId): LotSale {
  const app = useLotApp()
  const said = useSignal<readonly Announced[]>([])
  const shared = useMemo(() => {
    const lot = lotOfId(auctionId)
    const happened = (event: SaleEvent): void => {
      if (event.type === 'announced' && event.lot === lot?.number) said.value = [...said.value, event]
    }
    return lot && shareVisit(app, lot.saleId, happened)
  }, [auctionId])
  useLayoutEffect(() => () => shared?.release(), [shared])
  return { visit: shared?.value, said: said.value }
}
