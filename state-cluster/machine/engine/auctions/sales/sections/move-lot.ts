/** The terms that a published lot takes from its new section. Source: docs/internals/spec.md SECTION4. */
import { defaultIncrements, flattenTable } from '../../../../../../protocol/money.ts'
import { uncalledAtMs } from '../../../../../../protocol/sales/sale-modes.ts'
import { type AuctionTerms, bySchedule } from '../../commands.ts'
import type { TermsPatch } from '../../edits/patch.ts'
import type { SaleTerms } from '../commands.ts'
import { fitPatch } from '../live/fit-patch.ts'
import { incrementsOfSale, isCalled } from '../live/terms.ts'
import { termsOfSection } from './terms.ts'

/** Completes a patch that changes the section of a lot without a public bid. Terms that the patch names are kept. */
export function completeMove(lot: AuctionTerms, patch: TermsPatch, sale: SaleTerms): TermsPatch {
  const to = termsOfSection(sale, patch.section ?? undefined)
  const { format = lot.format } = patch
  const isLive = isCalled(format, to)
  if (isLive && lot.isLive) return fitPatch(patch, true)
  const usual = incrementsOfSale(termsOfSection(sale, lot.section)) ?? defaultIncrements(lot.currency)
  const takesTable =
    isLive !== (lot.isLive === true) &&
    (patch.increments === undefined
      ? flattenTable(usual).join() === flattenTable(lot.increments).join()
      : patch.usesHouseIncrements === true)
  const table: TermsPatch = takesTable
    ? { increments: defaultIncrements(lot.currency), usesHouseIncrements: true, bidsOnLadder: isLive || null }
    : {}
  if (isLive)
    return { ...table, ...patch, isLive, durationMs: bySchedule, opensAtMs: uncalledAtMs, softClose: null }
  return {
    ...table,
    opensAtMs: to.opensAtMs ?? null,
    ...(format === 'english' && to.closesAtMs !== undefined && { durationMs: bySchedule }),
    ...(format === 'english' && lot.isLive && to.softClose && { softClose: to.softClose }),
    ...patch,
    isLive: null,
  }
}
