/**
 * Checks and follows changes to the sections of a published sale. Only a section's own lots and bids restrict it.
 *
 * A rejection's `field` is `sections.ID`, followed by the section's field unless the section was removed.
 * Source: docs/internals/spec.md SECTION3, SECTION5.
 */
import type { DomainState, Rejected } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { isLocked } from '../../edits/plan-edit.ts'
import { visibleCount } from '../../visibility.ts'
import type { SaleTerms, Section } from '../commands.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule } from '../schedule.ts'
import { findSection, listUnfinishedLots, noSection, termsOfSection } from './terms.ts'

const refuseSection = (code: Rejected['code'], ...path: readonly string[]): Rejected => ({
  ok: false,
  code,
  field: ['sections', ...path].join('.'),
})

/** Rejects a section whose close has passed, unless it had that close `before`. */
export function refusePastSection(terms: SaleTerms, atMs: number, before?: SaleTerms): Rejected | undefined {
  const past = terms.sections?.find(
    ({ closesAtMs, id }) =>
      closesAtMs !== undefined && closesAtMs <= atMs && closesAtMs !== findSection(before, id)?.closesAtMs,
  )
  return past && refuseSection('terms_invalid', past.id, 'closesAt')
}

export function refuseSectionEdit(
  before: SaleTerms,
  after: SaleTerms,
  lots: readonly Auction[],
): Rejected | undefined {
  for (const { extendsTogether, id, mode } of before.sections ?? []) {
    const own = lots.filter((lot) => lot.terms.section === id && !lot.hasEnded)
    if (own.length === 0) continue
    const next = findSection(after, id)
    if (next === undefined) return refuseSection('terms_locked', id)
    if (next.mode !== mode) return refuseSection('terms_locked', id, 'mode')
    const old = termsOfSection(before, id)
    const now = termsOfSection(after, id)
    if (now.closesAtMs === undefined && own.some(followsSchedule))
      return refuseSection('terms_invalid', id, 'closesAt')
    if (mode === 'live' || !own.some((lot) => isLocked(lot) || visibleCount(lot) > 0)) continue
    if ((now.closesAtMs ?? 0) < (old.closesAtMs ?? 0)) return refuseSection('terms_locked', id, 'closesAt')
    if (now.opensAtMs !== old.opensAtMs) return refuseSection('terms_locked', id, 'opensAt')
    if (next.extendsTogether !== extendsTogether) return refuseSection('terms_locked', id, 'extendsTogether')
  }
  return undefined
}

/**
 * Returns the sale's terms after the lots of one section, or of all, were postponed. A section that has ended or was not chosen
 * keeps its close, even one that it had from the sale.
 */
export function postponeSections(
  state: DomainState,
  sale: Sale,
  chosen: string | undefined,
  postpone: (closesAtMs: number) => number,
): SaleTerms {
  const { terms } = sale
  const { closesAtMs, sections } = terms
  const movesSale = closesAtMs !== undefined && (chosen ?? noSection) === noSection
  const moved = movesSale ? { ...terms, closesAtMs: postpone(closesAtMs) } : terms
  if (sections === undefined) return moved
  const running = new Set(listUnfinishedLots(state, sale).map((lot) => lot.terms.section))
  const follow = (section: Section): Section => {
    const fromMs = termsOfSection(terms, section.id).closesAtMs
    if (fromMs === undefined) return section
    const toMs = (chosen ?? section.id) === section.id && running.has(section.id) ? postpone(fromMs) : fromMs
    return toMs === (section.closesAtMs ?? moved.closesAtMs) ? section : { ...section, closesAtMs: toMs }
  }
  return { ...moved, sections: sections.map(follow) }
}
