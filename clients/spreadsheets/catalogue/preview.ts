/** What the page and the command both show before an import: which lots close together, and which multiply their bids. */
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import type { PlannedLot } from './compare-lots.ts'
import type { LotTerms, SaleLot } from './lots.ts'

/** The terms that are for one unit of a multiplied lot. */
export const unitPriceNames = ['openingBid', 'reserve', 'buyNow'] as const
export const isUnitPrice = (name: string): boolean => unitPriceNames.some((one) => one === name)

interface ImportPreview {
  /** The groups of the file's lots by name, with their members that the file does not have. */
  readonly groups: ReadonlyMap<string, readonly LotTerms[]>
  readonly multiplied: readonly LotTerms[]
}

export function previewLots(planned: readonly PlannedLot[], existing: readonly SaleLot[]): ImportPreview {
  const inFile = planned
    .filter(({ act, stored }) => act !== 'withdraw' && stored?.status !== 'cancelled')
    .flatMap(({ outcome, stored, terms }) => (outcome === 'refused' ? (stored ?? []) : terms))
  const numbers = new Set(planned.map(({ lot }) => lot))
  const others = existing.filter(({ lot, status }) => !numbers.has(lot) && status !== 'cancelled')

  const groups = new Map<string, LotTerms[]>()
  for (const { closingGroup } of inFile) if (closingGroup !== undefined) groups.set(closingGroup, [])
  for (const lot of [...inFile, ...others]) groups.get(lot.closingGroup ?? '')?.push(lot)
  for (const lots of groups.values()) lots.sort((x, y) => (placeOfLot(x.lot) < placeOfLot(y.lot) ? -1 : 1))

  // A new lot that lacks its opening bid is listed among the errors.
  const multiplied = inFile.filter(
    ({ multiplier = 1, openingBid }) => multiplier > 1 && openingBid !== undefined,
  )
  return { groups, multiplied }
}
