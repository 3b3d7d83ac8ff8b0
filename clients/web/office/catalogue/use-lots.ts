/** Follows as much of a catalogue as its list needs: the lots up to the shown page, or all for a search. */
import type { Load } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { type CatalogueStart, type Lot, loadCatalogueStart } from '../../staff/catalogue.ts'
import type { SaleProps } from './with-catalogue.tsx'

export interface CatalogueStartProps extends SaleProps {
  readonly catalogue: CatalogueStart
}

/** Has no data until there are `count` lots, or all of them. */
export function useLots(start: CatalogueStart, count: number): Load<readonly Lot[]> {
  const { id } = start.sale
  const isEnough = (one: CatalogueStart | undefined): boolean =>
    one?.sale.id === id && (one.isWhole || one.firstLots.length >= count)

  // Both loads share their reads. This one also runs while `start` is enough, so that the list stays when the sale outgrows it.
  const more = useLive((http) => loadCatalogueStart(http, id, count), [id, count])
  return { data: [start, more.data].find(isEnough)?.firstLots, error: more.error }
}
