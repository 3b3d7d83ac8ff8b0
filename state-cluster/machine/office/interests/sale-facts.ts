/** Reads the facts of a sale that its notice states. Source: docs/internals/spec.md MATCH9. */
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleFacts } from '../../../../protocol/office/match-notices.ts'
import { listCloses } from '../../../../protocol/sales/sale-modes.ts'
import { compact } from '../../core/compact.ts'
import type { DomainState } from '../../core/domain.ts'
import { hashPlain } from '../../core/plain.ts'
import type { ReadSource } from '../../core/read.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'

export interface FoundSale {
  /** The state of the sale's group. */
  readonly state: DomainState
  readonly sale: Sale
}

export function findSale(sources: readonly ReadSource[], saleId: SaleId): FoundSale | undefined {
  for (const { state } of sources) {
    const sale = state.sales.get(saleId)
    if (sale !== undefined) return { state, sale }
  }
  return undefined
}

/** Staff withdrew the whole sale, or withdrew its lots one by one before any bid. */
function isCalledOff({ sale, state }: FoundSale): boolean {
  if (sale.task?.action === 'withdraw' && sale.task.section === undefined) return true
  const [firstId] = sale.lotsAfter(undefined, 1)
  return (
    sale.hadBids === undefined && firstId !== undefined && state.auctions.get(firstId)?.status === 'cancelled'
  )
}

/** A sale that has been removed counts as called off. */
export function readSaleFacts(found: FoundSale | undefined): SaleFacts {
  if (found === undefined) return { end: 'called_off' }
  const { sale, state } = found
  const isOver = sale.stage === undefined && state.auctions.byWord.findShelf(sale.id) === undefined
  if (isOver) return { end: isCalledOff(found) ? 'called_off' : 'ended' }

  const { mode, opensAtMs, place, sections = [] } = sale.terms
  const starts = mode === 'live' ? sections.flatMap((section) => section.opensAtMs ?? []) : []
  const [closesAtMs] = listCloses(sale.terms)
  return compact({
    opensAtMs: opensAtMs ?? (starts.length > 0 ? Math.min(...starts) : undefined),
    closesAtMs,
    nextCloseMs:
      closesAtMs === undefined && mode !== 'live' ? state.auctions.nextCloses.findMs(sale.id) : undefined,
    placeHash: place ? hashPlain(0, place).a >>> 0 : undefined,
  })
}
