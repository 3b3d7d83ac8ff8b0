/** Gives a component the visit of a sale. */
import { useRef } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import { type SaleEvent, type SaleVisit, shareVisit } from '../auction/sale-visit.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useShared } from '../base/ui/use-shared.ts'

/** A component that reads `sale` or `paddle` from the visit renders again when they change. */
export function useSaleVisit(saleId: SaleId, happened?: (event: SaleEvent) => void): SaleVisit {
  const app = useApp()
  const latest = useRef(happened)
  latest.current = happened
  return useShared(() => shareVisit(app, saleId, (event) => latest.current?.(event)), [saleId])
}
