/**
 * Decides whether a close that bidders rely on may come earlier, and keeps the former closes that this needs.
 *
 * Invariant: the decision reads no hidden bid.
 * Source: docs/internals/spec.md DATE4.
 */
import type { ApplyContext, Rejected } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import type { SaleTerms } from '../commands.ts'
import type { Sale } from '../sales.ts'
import { findSection, noSection, termsOfSection } from '../sections/terms.ts'
import { hasPublicBids } from './move-date.ts'
import type { MovedClose, Postponement } from './task.ts'

const noticeMsMax = 86_400_000
/** A sale remembers its first postponement, and this many of the latest. */
const latestPostponements = 4

/** The closes of the sale and of its sections, for those that have one both before and after. */
export function compareCloses(before: SaleTerms, after: SaleTerms): MovedClose[] {
  const kept = (before.sections ?? []).filter(({ id }) => findSection(after, id) !== undefined)
  return [noSection, ...kept.map(({ id }) => id)].flatMap((section) => {
    const [fromMs, toMs] = [before, after].map((terms) => termsOfSection(terms, section).closesAtMs)
    return fromMs === undefined || toMs === undefined ? [] : [{ section, fromMs, toMs }]
  })
}

/** Call once a published sale has its new terms. */
export function notePostponement(
  { atMs, state }: ApplyContext,
  sale: Sale,
  before: SaleTerms,
  cause: Pick<Postponement, 'isAutomatic'> = {},
): void {
  const closes = state.group.has('moved_dates') ? compareCloses(before, sale.terms) : []
  if (!closes.some(({ fromMs, toMs }) => toMs > fromMs)) return
  const all = [...(sale.postponements ?? []), { atMs, closes, ...cause }]
  sale.postponements = [...all.slice(0, 1), ...all.slice(1).slice(-latestPostponements)]
  state.changes.touch(sale)
}

/** The closes that would come earlier although there are bids. Any bid in the sale counts for the sale's own close. */
export function listAdvanced(
  closes: readonly MovedClose[],
  lots: readonly Auction[],
  hasBids: boolean,
): MovedClose[] {
  const isBidOn = (section: string): boolean =>
    section === noSection
      ? hasBids
      : lots.some((lot) => lot.terms.section === section && !lot.hasEnded && hasPublicBids(lot))
  return closes.filter(({ fromMs, section, toMs }) => toMs < fromMs && isBidOn(section))
}

export function refuseClose(code: Rejected['code'], { section }: MovedClose): Rejected {
  return { ok: false, code, field: section === noSection ? 'closesAt' : `sections.${section}.closesAt` }
}

/**
 * Returns the earliest time at which a lot with bids may close, or refuses the new closes. They may only undo a postponement,
 * and bidders get as much notice as the later date has stood, up to a day. Undoing only what an interruption did needs no notice.
 */
export function findNoticeEnd(sale: Sale, advanced: readonly MovedClose[], atMs: number): number | Rejected {
  const [first] = advanced
  const { postponed, postponements = [] } = sale
  if (first === undefined) return postponed && postponed.stage !== 'settled' ? atMs : atMs + noticeMsMax

  const undone = postponements.findLast(({ closes }) => {
    // A section that was added since then counts as having closed first.
    const earliestMs = Math.min(...closes.map(({ fromMs }) => fromMs))
    const formerMs = (id: string): number =>
      closes.find(({ section }) => section === id)?.fromMs ?? earliestMs
    return advanced.every(({ section, toMs }) => toMs >= formerMs(section))
  })
  if (undone === undefined) return refuseClose('terms_locked', first)

  const byStaff = postponements.slice(postponements.indexOf(undone)).find(({ isAutomatic }) => !isAutomatic)
  const untilMs = atMs + Math.min(noticeMsMax, Math.max(0, atMs - (byStaff?.atMs ?? atMs)))
  const sudden = advanced.find(({ toMs }) => toMs < untilMs)
  return sudden === undefined ? untilMs : refuseClose('terms_locked', sudden)
}
