/**
 * The sections of a sale. To its lots, a section looks like a sale with its own mode and times, so the rules of schedules and
 * of live lots apply unchanged. Lots without a section follow the sale itself.
 *
 * Source: docs/internals/spec.md SECTION1, SECTION2, SECTION6.
 */
import { sectionIdPattern, sectionsMax } from '../../../../../../protocol/sales/sale-modes.ts'
import type { DomainState } from '../../../../core/domain.ts'
import { isWithin, type Limits } from '../../../../core/limits.ts'
import type { Auction } from '../../auction.ts'
import type { SaleTerms, Section } from '../commands.ts'
import type { Sale } from '../sales.ts'

/** Stands for the lots without a section, wherever sections are listed or chosen. */
export const noSection = ''

export const findSection = (
  sale: Pick<SaleTerms, 'sections'> | undefined,
  id: string | undefined,
): Section | undefined => sale?.sections?.find((section) => section.id === id)

/** The sale's terms as they apply to the lots of a section. */
export function termsOfSection(sale: SaleTerms, id: string | undefined): SaleTerms {
  const section = findSection(sale, id)
  if (section === undefined) return sale
  const { closesAtMs: saleClosesAtMs, closesEveryMs, ...untimed } = sale
  const { closesAtMs = saleClosesAtMs, extendsTogether, mode, opensAtMs } = section
  return {
    ...untimed,
    mode,
    ...(opensAtMs !== undefined && { opensAtMs }),
    ...(mode === 'silent' && closesAtMs !== undefined && { closesAtMs }),
    ...(closesEveryMs !== undefined && !extendsTogether && { closesEveryMs }),
  }
}

/** The terms that a lot gets from its sale and its section. */
export function termsOfLot({ sales }: DomainState, lot: Auction): SaleTerms | undefined {
  const sale = sales.ofLot(lot)
  return sale && termsOfSection(sale.terms, lot.terms.section)
}

export const isRoomOnly = ({ sales }: DomainState, lot: Auction): boolean =>
  lot.terms.isLive === true && findSection(sales.ofLot(lot)?.terms, lot.terms.section)?.roomOnly === true

/** The published lots that have not ended. Costs O(the sale's lots). */
export function listUnfinishedLots({ auctions }: DomainState, sale: Sale): Auction[] {
  return sale.lotsAfter(undefined, sale.lots.size).flatMap((id) => {
    const lot = auctions.inMemory(id)
    return lot?.hasEnded === false ? [lot] : []
  })
}

/** Returns a validation error if the sale has no section with this id. */
export function unknownSectionFault(
  sale: Pick<SaleTerms, 'sections'> | undefined,
  id: string | undefined,
): string | undefined {
  if (id === undefined || findSection(sale, id) !== undefined) return undefined
  return sale?.sections === undefined
    ? 'section must be left out, unless the lot is in a sale that has sections'
    : `section must be one of ${sale.sections.map((section) => section.id).join(', ')}`
}

/** Returns a validation error if the sale's sections are not valid. */
export function sectionsFault(sale: SaleTerms, limits: Limits): string | undefined {
  const { sections } = sale
  if (sections === undefined) return undefined
  if (!isWithin(sections.length, 1, sectionsMax)) return `sections must be 1 to ${sectionsMax}`
  for (const name of ['id', 'title'] as const)
    if (new Set(sections.map((section) => section[name])).size < sections.length)
      return `sections must each have a different ${name}`
  for (const section of sections) {
    const fault = sectionFault(sale, section, limits)
    if (fault !== undefined) return `sections: "${section.title}" ${fault}`
  }
  return undefined
}

function sectionFault(sale: SaleTerms, section: Section, limits: Limits): string | undefined {
  const { extendsTogether, id, mode, roomOnly, title } = section
  if (!sectionIdPattern.test(id) || !isWithin(title.length, 1, limits.titleLengthMax))
    return 'needs a valid id and title'
  if (mode === 'live' && (section.closesAtMs ?? extendsTogether) !== undefined)
    return 'is live, so it has no closesAt or extendsTogether: the auctioneer closes each lot'
  if (mode === 'silent' && roomOnly) return 'is silent, so it cannot be roomOnly'
  if (extendsTogether && sale.softClose === undefined)
    return "extends its lots together, which needs the sale's softClose"
  const { closesAtMs, opensAtMs = 0 } = termsOfSection(sale, id)
  if (![opensAtMs, closesAtMs ?? 0].every((atMs) => isWithin(atMs, 0, limits.opensAtMsMax)))
    return `must have times from 0 to ${limits.opensAtMsMax}`
  return closesAtMs !== undefined && closesAtMs <= opensAtMs ? 'must close after it opens' : undefined
}
