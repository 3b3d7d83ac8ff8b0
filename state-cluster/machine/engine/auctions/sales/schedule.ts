/**
 * The schedule of a sale: which lots follow it, and when each of them closes.
 *
 * A lot follows the schedule if it has no duration of its own. The first such lot closes at the sale's `closesAtMs`, and
 * each later one `closesEveryMs` after the one before it. This file gives one lot its place, and notes when later lots have
 * to make room. arrange-lots.ts moves them. Each section has a schedule of its own.
 *
 * Source: docs/internals/spec.md SCHEDULE1 to SCHEDULE6.
 */

import { lotIdOf, lotOfId, numberAtPlace, placeOfLot } from '../../../../../protocol/sales/lots.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { isWithin, type Limits } from '../../../core/limits.ts'
import type { Auction } from '../auction.ts'
import { type AuctionTerms, bySchedule } from '../commands.ts'
import { Terms } from '../stored-terms.ts'
import type { Work } from './arrangement.ts'
import type { SaleTerms } from './commands.ts'
import { isCalled, withMode } from './live/terms.ts'
import type { Sale } from './sales.ts'
import {
  listUnfinishedLots,
  noSection,
  termsOfLot,
  termsOfSection,
  unknownSectionFault,
} from './sections/terms.ts'
import { findTurn, setTurn } from './turns.ts'

/** The least time for bids on a lot whose place in the schedule has passed. */
const graceMs = 60_000
/** How long a lot stays open that is added after all the others have closed. */
const afterSaleMs = 3_600_000
/** How many neighbours are examined to place one lot. If that is not enough, the whole sale is arranged. */
const nearLots = 64
/** Schedule changes that are less than this apart share one limit on how many lots are moved. */
export const quietMs = 2_000
/** That limit is one move for each lot of the sale, plus this many. */
const spareMoves = 1_000

export const followsSchedule = ({ terms }: Auction): boolean =>
  terms.durationMs === bySchedule && !terms.isLive

/** Returns a validation error if the times in a sale's terms are out of range or contradict each other. */
export function scheduleFault({ closesAtMs, opensAtMs }: SaleTerms, limits: Limits): string | undefined {
  for (const [name, atMs] of Object.entries({ opensAt: opensAtMs, closesAt: closesAtMs }))
    if (atMs !== undefined && !isWithin(atMs, 0, limits.opensAtMsMax))
      return `${name} must be an integer from 0 to ${limits.opensAtMsMax}`
  return (closesAtMs ?? Number.POSITIVE_INFINITY) <= (opensAtMs ?? -1)
    ? 'closesAt must be after opensAt'
    : undefined
}

/** Returns a validation error if a lot with these terms wants a place in the schedule and cannot have one. */
export function placeFault(
  {
    durationMs,
    format = '',
    opensAtMs = 0,
    section,
  }: Pick<AuctionTerms, 'durationMs' | 'opensAtMs'> & {
    readonly format?: string
    readonly section?: string | undefined
  },
  sale: (Pick<Sale, 'terms'> & { readonly stage?: Sale['stage'] }) | undefined,
): string | undefined {
  const unknown = unknownSectionFault(sale?.terms, section)
  const terms = sale && termsOfSection(sale.terms, section)
  if (unknown !== undefined || durationMs !== bySchedule || isCalled(format, terms)) return unknown
  const closesAtMs = terms?.closesAtMs
  // A draft can get its closing time later.
  if (closesAtMs === undefined)
    return sale?.stage === 'draft'
      ? undefined
      : `durationMs is required, unless the lot is in a ${terms?.sections ? 'section' : 'sale'} that has a closesAt`
  return opensAtMs < closesAtMs
    ? undefined
    : "opensAt must be before the sale's closesAt, unless the lot has a durationMs"
}

/** Adds the sale's opening time, soft close and increments to the terms of a new lot that names none. */
export function withSaleDefaults(given: AuctionTerms, sale: Pick<Sale, 'terms'> | undefined): AuctionTerms {
  const defaults = sale && termsOfSection(sale.terms, given.section)
  const terms = withMode(given, defaults)
  const { opensAtMs, softClose } = defaults ?? {}
  if ((opensAtMs ?? softClose) === undefined || terms.isLive) return terms
  // Sealed formats have no soft close.
  const takesSoftClose = softClose !== undefined && terms.format === 'english'
  return { ...(opensAtMs !== undefined && { opensAtMs }), ...(takesSoftClose && { softClose }), ...terms }
}

/** The close of the lot that follows one closing at `previousMs`, which is 0 for the first lot. */
export function closeAfter({ closesAtMs = 0, closesEveryMs }: SaleTerms, previousMs: number): number {
  return closesEveryMs === undefined || previousMs === 0
    ? closesAtMs
    : Math.max(closesAtMs, previousMs + closesEveryMs)
}

/** The time that later lots must keep their distance from; 0 if the lot has no place in the schedule. */
export function slotOf(lot: Auction | undefined): number {
  if (lot === undefined || !followsSchedule(lot) || lot.status === 'cancelled') return 0
  return lot.hasEnded ? Math.min(findTurn(lot), lot.endedAtMs) : findTurn(lot)
}

const placeOf = (id: string): string => placeOfLot(lotOfId(id)?.number ?? '')

/** The section's latest slot before this place: 0 if there is none, `undefined` if none is near. */
export function findSlotBefore(
  { auctions }: DomainState,
  sale: Sale,
  place: string,
  section: string | undefined,
): number | undefined {
  let slotMs = 0
  let at: string | undefined = place
  for (let seen = 0; seen < nearLots;) {
    at = sale.lots.lastBefore(at)
    if (at === undefined) return slotMs
    const lot = auctions.inMemory(lotIdOf(sale.id, numberAtPlace(at)))
    if (sale.terms.sections !== undefined && (lot?.terms.section !== section || slotOf(lot) === 0)) continue
    seen++
    slotMs = Math.max(slotMs, slotOf(lot))
    if (lot !== undefined && followsSchedule(lot) && !lot.hasEnded) return slotMs
  }
  return slotMs === 0 ? undefined : slotMs
}

const graceOf = ({ terms }: Sale): number => Math.max(graceMs, terms.closesEveryMs ?? 0)

/** The sale of the lot with this id, which need not exist yet. */
export function saleOfLotId({ sales }: DomainState, id: string): Sale | undefined {
  const lot = sales.size === 0 ? undefined : lotOfId(id)
  return lot && sales.get(lot.saleId)
}

/** When an auction closes that opens at `atMs`: after its duration, or at its place. Call `makeRoom` once it has that time. */
export function findClose(
  state: DomainState,
  id: string,
  { durationMs, section }: AuctionTerms,
  atMs: number,
): number {
  const sale = durationMs === bySchedule ? saleOfLotId(state, id) : undefined
  if (sale === undefined) return atMs + durationMs
  const previousMs = findSlotBefore(state, sale, placeOf(id), section) ?? 0
  const closesAtMs = closeAfter(termsOfSection(sale.terms, section), previousMs)
  if (closesAtMs > atMs) return Math.min(closesAtMs, state.limits.closesAtMsMax)
  const last = sale.lots.lastBefore(undefined)
  const lastLot =
    last === undefined ? undefined : state.auctions.inMemory(lotIdOf(sale.id, numberAtPlace(last)))
  const isOver =
    sale.terms.sections === undefined
      ? lastLot === undefined || lastLot.hasEnded
      : !listUnfinishedLots(state, sale).some((lot) => lot.id !== id && lot.terms.section === section)
  return atMs + Math.max(graceOf(sale), isOver ? afterSaleMs : 0)
}

/**
 * When a lot of the schedule closes that opens late, resumes or is reopened. It keeps its place if that leaves time for
 * bids. `leftMs` is the most time that the lot can claim.
 */
export function keepPlace(
  { atMs, state }: ApplyContext,
  lot: Auction,
  leftMs = Number.POSITIVE_INFINITY,
): number {
  const sale = state.sales.ofLot(lot)
  return Math.max(lot.closesAtMs, atMs + Math.min(leftMs, sale === undefined ? graceMs : graceOf(sale)))
}

/** When a lot without bids closes after it has left its closing group: at its own turn, if that leaves time for bids. */
export function findCloseOnLeaving(lot: Auction, atMs: number): number {
  return findTurn(lot) >= atMs + graceMs ? findTurn(lot) : lot.closesAtMs
}

/** When an auction closes that starts over: after its whole duration, or at its place in the schedule. */
export function closeAfterRestart(context: ApplyContext, auction: Auction): number {
  if (auction.terms.isLive) return auction.closesAtMs
  return followsSchedule(auction) ? keepPlace(context, auction) : context.atMs + auction.terms.durationMs
}

/** Gives a lot its current times as its own, so that it no longer moves or is moved by the schedule. */
export function leaveSchedule({ state }: ApplyContext, lot: Auction): void {
  if (!followsSchedule(lot)) return
  const { ordinal, revision, sellerId } = lot.terms
  // Setting the clock back moves a lot's close, but not the time at which it opened.
  const openMs = lot.closesAtMs > lot.opensAtMs ? lot.closesAtMs - lot.opensAtMs : graceMs
  const durationMs = Math.min(openMs, state.limits.durationMsMax)
  const terms = { ...lot.terms.asRequested(), durationMs }
  state.auctions.replaceTerms(
    lot,
    Terms.of(state.interned, lot.id, terms, { ordinal, sellerId, ...(revision && { revision }) }),
  )
  setTurn(state, lot, lot.closesAtMs)
}

/** Notes that this lot has a new close, so that the lots of the schedule from here on must be checked. */
export function makeRoom(context: ApplyContext, lot: Auction): void {
  const sale = followsSchedule(lot) ? context.state.sales.ofLot(lot) : undefined
  const terms = sale && termsOfLot(context.state, lot)
  if (sale === undefined || terms?.closesEveryMs === undefined) return
  const place = placeOf(lot.id)
  const previousMs = findSlotBefore(context.state, sale, place, lot.terms.section)
  const isLast = sale.lots.firstAfter(place) === undefined
  if (isLast && previousMs !== undefined && findTurn(lot) >= closeAfter(terms, previousMs)) return
  const after = previousMs === undefined ? '' : (sale.lots.lastBefore(place) ?? '')
  noteChange(context, sale, { after, previousMs: previousMs ?? 0, dueMs: findTurn(lot) })
}

/** Whether the change of this field, by its name in the protocol, can only make the lots of a schedule close later. */
export function postpones(field: string, before: SaleTerms, after: SaleTerms): boolean {
  if (before.closesAtMs === undefined) return false
  if (field === 'closesAt') return (after.closesAtMs ?? 0) > before.closesAtMs
  return field === 'closesEveryMs' && (after.closesEveryMs ?? 0) > (before.closesEveryMs ?? 0)
}

/** Notes that the sale's times have changed from `before`. `mayAdvance` lets lots close earlier. */
export function reschedule(context: ApplyContext, sale: Sale, before: SaleTerms, mayAdvance: boolean): void {
  const { closesAtMs, closesEveryMs, opensAtMs, softClose } = sale.terms
  const movesClose = closesAtMs !== before.closesAtMs || closesEveryMs !== before.closesEveryMs
  const movesOpening = opensAtMs !== before.opensAtMs
  const hasNewSoftClose = JSON.stringify(softClose) !== JSON.stringify(before.softClose)
  const bySection = listSectionMoves(sale, before)
  if (!movesClose && !movesOpening && !hasNewSoftClose && bySection === undefined) return
  noteChange(context, sale, {
    after: '',
    previousMs: 0,
    dueMs: context.atMs,
    ...(bySection ?? {
      ...(movesClose && mayAdvance && { mayAdvance: true }),
      ...(movesOpening && { movesOpening: true }),
    }),
    ...(hasNewSoftClose && {
      oldSoftCloses: [...(sale.arrangement?.work?.oldSoftCloses ?? []), before.softClose],
    }),
  })
}

/** Starts unfinished work again from the first lot, because the lots that it has placed are about to move. */
export function restartArrangement(context: ApplyContext, sale: Sale): void {
  if (sale.arrangement?.work !== undefined)
    noteChange(context, sale, { after: '', previousMs: 0, dueMs: context.atMs })
}

/** The sections whose times differ from `before`, or `undefined` if none do. Bids have already ruled out an earlier close. */
function listSectionMoves({ arrangement, terms }: Sale, before: SaleTerms): Partial<Work> | undefined {
  if (terms.sections === undefined) return undefined
  const advancing = new Set(arrangement?.work?.advancing)
  const opening = new Set(arrangement?.work?.opening)
  let hasMoved = false
  for (const id of [noSection, ...terms.sections.map((section) => section.id)]) {
    const old = termsOfSection(before, id)
    const now = termsOfSection(terms, id)
    const changes = (['closesAtMs', 'closesEveryMs'] as const).map(
      (name) => (now[name] ?? 0) - (old[name] ?? 0),
    )
    if (changes.some((ms) => ms < 0)) advancing.add(id)
    if (now.opensAtMs !== old.opensAtMs) opening.add(id)
    hasMoved ||= opening.has(id) || changes.some((ms) => ms !== 0)
  }
  return hasMoved ? { advancing: [...advancing], opening: [...opening] } : undefined
}

/** Merges new work with unfinished work: it continues from whichever place comes first. */
function noteChange({ atMs, state }: ApplyContext, sale: Sale, added: Work): void {
  const { allowance = 0, changedMs = 0, work = added } = sale.arrangement ?? {}
  const { after, previousMs } = work.after < added.after ? work : added
  state.sales.setArrangement(sale, {
    changedMs: atMs,
    allowance: atMs - changedMs < quietMs ? allowance : sale.lots.size + spareMoves,
    work: { ...work, ...added, after, previousMs, dueMs: Math.min(work.dueMs, added.dueMs) },
  })
}
