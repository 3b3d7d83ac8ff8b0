/**
 * edit_sale: changes the terms of a sale, which gets a new version.
 *
 * Input: the sale; its seller, an auctioneer or an operator; a patch; optionally the expected version, a reason,
 * and a new date, which applies before the patch.
 * Replies: sale · sale_progress · sale_not_found · not_the_seller · state_changed · terms_invalid · limit_exceeded · terms_locked ·
 * reason_required · would_void. Events: act_done; unless the sale is a draft, sale_edited and the edits of the lots that are affected.
 *
 * Invariant: the decision reads no maximum, absentee bid or sealed bid, so it is the same with and without them.
 * Source: docs/internals/spec.md DRAFT4, DRAFT5, DATE1 to DATE6, LONG4, LONG5.
 */

import { added, type Codec, mark } from '../../../../../../lib/wire/codec.ts'
import { findVoidingSaleField } from '../../../../../../protocol/auctions/harmless-edits.ts'
import { defaultIncrements, flattenTable, type IncrementTable } from '../../../../../../protocol/money.ts'
import { chargesOn, mayCostMore } from '../../../../../../protocol/sales/charges.ts'
import { declareCommand } from '../../../../core/command.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { resent } from '../../../../core/requested.ts'
import { reason } from '../../../house/acts.ts'
import type { Auction } from '../../auction.ts'
import { bookGuard, refuseEmptiedBook } from '../../edits/book-guard.ts'
import { applyEdit } from '../../edits/edit-auction.ts'
import { type EditPlan, isLocked, mayHaveHiddenBids, planEdit } from '../../edits/plan-edit.ts'
import { isPastClose } from '../../lifecycle.ts'
import { recordConditions } from '../../versions.ts'
import { type SaleTerms, saleTermsShape } from '../commands.ts'
import { saleFault } from '../create-sale.ts'
import { guestTermsShape } from '../guest-terms.ts'
import { incrementsOfSale } from '../live/terms.ts'
import { mostLots } from '../lots.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule, postpones, reschedule } from '../schedule.ts'
import { refusePastSection, refuseSectionEdit } from '../sections/edit-sections.ts'
import { termsOfSection } from '../sections/terms.ts'
import { followEdit, isCorrectable } from '../whole-sale/follow-edit.ts'
import { compareCloses, findNoticeEnd, listAdvanced, refuseClose } from '../whole-sale/move-back.ts'
import {
  hasPublicBids,
  measureFromLots,
  moveDraftLots,
  moveTerms,
  refuseShifts,
  takeCloses,
} from '../whole-sale/move-date.ts'
import { advancePostponed } from '../whole-sale/postponed-lots.ts'
import { dateMove, type MovedClose, type SaleTask } from '../whole-sale/task.ts'
import { byStaff, type SalePatch, salePatch, version } from './commands.ts'

type EditSale = CommandOf<'edit_sale'>

/** The fields that concern no bid, so that changing them needs no reason. */
const harmless: readonly string[] = [
  'auctioneers',
  'coverPicture',
  'videoUrl',
  'showsDonors',
  'showsCollection',
  ...Object.keys(guestTermsShape),
]

/** The fields that may change after a bid. New increments reach only the lots that have no public bid. */
const descriptive: readonly string[] = [
  'title',
  'place',
  'description',
  'conditions',
  'timeZone',
  'increments',
  'allowsLowerMaximum',
  // Sections have their own rules.
  'sections',
  ...harmless,
]

const refuseField = (code: Rejected['code'], field: string): Rejected => ({ ok: false, code, field })

/** The result may be invalid: check it with `saleFault`. */
export function patchSale(terms: SaleTerms, patch: SalePatch): SaleTerms {
  return Object.fromEntries(
    Object.entries({ ...terms, ...patch }).filter(([, value]) => value !== null),
  ) as SaleTerms
}

/** The protocol's names of the fields in which two sets of terms differ. */
function listChanges(before: SaleTerms, after: SaleTerms): string[] {
  const encode = (terms: SaleTerms, name: keyof SaleTerms): string =>
    JSON.stringify((saleTermsShape[name] as Codec<unknown>).encode(terms[name]))
  return (Object.keys(saleTermsShape) as (keyof SaleTerms)[])
    .filter((name) => encode(before, name) !== encode(after, name))
    .map((name) => name.replace(/AtMs$/, 'At'))
    .sort()
}

export const editSaleCommand = declareCommand('edit_sale', 192, {
  ...byStaff,
  patch: salePatch,
  version,
  ...resent,
  reason,
  move: added(dateMove),
  /** Replaces the patch: ends the notice that a restore may have lost bids. */
  endsLostBids: added(mark),
  /** The sender acts for an independent seller, so only a harmless edit keeps the hidden bids. */
  isIndependent: added(mark),
  bookGuard: added(bookGuard),
}).as({
  feature: (command) => command.bookGuard && 'counted_book',
  request: {
    content: ({ endsLostBids, move, patch, saleId, version }) => [
      saleId,
      salePatch.encode(patch),
      version ?? null,
      ...(move?.request ? [move.request.act, move.request.wish] : []),
      ...(endsLostBids ? ['endsLostBids'] : []),
    ],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    // If the version has not moved, the edit was not applied. An old retry must not undo somebody else's later edit.
    wasNeverAccepted: ({ sales }, { saleId, version = 1 }) => sales.get(saleId)?.version === version,
  },
  run(context, command) {
    const { limits, sales } = context.state
    const { move, operator, patch, saleId, subject, version } = command
    const sale = sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!sale.hasStaff(command)) return refuse('not_the_seller')
    if (sale.stage === 'publishing') return refuseField('state_changed', 'draft')
    if (version !== undefined && version !== sale.version) return refuseField('state_changed', 'version')
    if (sale.isBusy || (move && move.seenVersion !== sale.version))
      return refuseField('state_changed', 'busy')
    if (move?.postponedToMs !== undefined) return closeSooner(context, sale, move.postponedToMs, command)
    if (command.endsLostBids) return endLostBids(context, sale, command)

    const unusable = move && refuseShifts(context, move.shifts)
    if (unusable !== undefined) return unusable
    const moved = move
      ? moveTerms(sale, move.shifts, listLots(context.state, sale), context.atMs)
      : sale.terms
    const terms = patchSale(moved, patch)
    const fault = saleFault(terms, limits)
    if (fault !== undefined) return refuseField('terms_invalid', /^\w+/.exec(fault)?.[0] ?? '')
    const fields = listChanges(sale.terms, terms)
    const done: Reply = { ok: true, type: 'sale', saleId }
    if (fields.length === 0 && move === undefined) return done
    if (fields.includes('auctioneers') && !operator && subject !== sale.sellerId)
      return refuseField('not_the_seller', 'auctioneers')
    if (sale.lots.size > mostLots(terms, limits)) return refuse('limit_exceeded')
    if (context.state.office.isLocked(context.state, sale, 'classes', terms))
      return refuseField('terms_locked', 'classes')
    if (sale.stage === undefined)
      return editPublished(context, sale, { moved, terms, fields }, command) ?? done
    const before = sale.terms
    replaceTerms(context.state, sale, terms)
    if (move !== undefined) moveDraftLots(context, sale, move.shifts)
    context.state.office.followSaleEdit(context, sale, { before, fields, by: subject })
    publishSaleAct(context, move?.request?.act ?? 'edit_draft', {
      subject,
      requestId: command.requestId,
      operator,
      saleId,
    })
    return done
  },
})

function closeSooner(context: ApplyContext, sale: Sale, toMs: number, command: EditSale): Reply {
  const reply = advancePostponed(context, sale, toMs)
  if (reply.ok) publishSaleAct(context, 'move_sale', command)
  return reply
}

/** The sale gets a new version, so that its open pages follow, and an old retry cannot end the notice of a later restore. */
function endLostBids(context: ApplyContext, sale: Sale, command: EditSale): Reply {
  const { atMs, state } = context
  const done: Reply = { ok: true, type: 'sale', saleId: sale.id }
  if (sale.lostBids === undefined) return done

  sale.lostBids = undefined
  replaceTerms(state, sale, sale.terms)
  const { conditionsVersion, id: saleId, version } = sale
  if (sale.stage === undefined)
    context.publish({
      type: 'sale_edited',
      saleId,
      atMs,
      version,
      conditionsVersion,
      fields: ['missingBids'],
    })
  publishSaleAct(context, sale.stage === undefined ? 'edit_sale' : 'edit_draft', command)
  return done
}

function replaceTerms({ changes, sales }: DomainState, sale: Sale, terms: SaleTerms): void {
  const changesLimits = terms.limit !== sale.terms.limit || terms.deposit !== sale.terms.deposit
  if (changesLimits) for (const paddle of sale.paddles) sales.measureAgain(paddle)

  sale.terms = terms
  sale.version++
  changes.touch(sale)
}

const listLots = ({ auctions }: DomainState, sale: Sale): Auction[] =>
  sale.lotsAfter(undefined, sale.lots.size).flatMap((id) => auctions.inMemory(id) ?? [])

interface NewTerms {
  /** On the new date, without the patch. */
  readonly moved: SaleTerms
  readonly terms: SaleTerms
  readonly fields: readonly string[]
}

function editPublished(
  context: ApplyContext,
  sale: Sale,
  { fields, moved, terms }: NewTerms,
  command: EditSale,
): Rejected | undefined {
  const { atMs, state } = context
  const { move, reason } = command
  const lots = listLots(state, sale)
  context.searched(sale.lots.size)
  const hasBids = hasPublicBid(sale, lots)
  const closes = compareCloses(sale.terms, terms)
  const advanced = state.group.has('moved_dates') ? listAdvanced(closes, lots, hasBids) : []
  const lotMove = planLotMove(context, move, closes, lots)
  // A close that is later than announced can still be earlier than a failure has made it.
  const undoesDelay = lotMove.closes.some(
    ({ fromMs, toMs }, at) => toMs < fromMs && toMs > (closes[at]?.fromMs ?? toMs),
  )
  const isMove = move !== undefined || advanced.length > 0 || undoesDelay
  const noticeEndMs = findNoticeEnd(sale, advanced, atMs)
  if (typeof noticeEndMs !== 'number') return noticeEndMs
  const past = isMove && closes.find(({ fromMs, toMs }) => toMs < fromMs && toMs <= atMs)
  if (past) return refuseClose('terms_invalid', past)
  // A move has its own rules for the times that it changes. The rules of an edit apply to the rest.
  const base = isMove ? takeCloses(moved, terms) : sale.terms
  const edited = listChanges(base, terms)
  const unfit = refuseSectionEdit(base, terms, lots) ?? refusePastSection(terms, atMs, base)
  if (unfit !== undefined) return unfit
  if (hasBids) {
    const locked = edited.find(
      (field) =>
        !descriptive.includes(field) && !isCorrectable(state, field) && !postpones(field, base, terms),
    )
    if (locked !== undefined) return refuseField('terms_locked', locked)
    const isHarmless = move?.request
      ? move.shifts.every(({ byMs }) => byMs >= 0)
      : state.group.has('sale_day') && fields.every((field) => harmless.includes(field))
    if (!reason && !isHarmless) return refuseField('reason_required', 'reason')
  }
  if (sale.lots.size > 0 && fields.includes('mode')) return refuseField('terms_locked', 'mode')
  // Bidders rely on it from the first lot on: a secret bid stays secret, and a public one binds.
  if (sale.lots.size > 0 && sale.terms.showsAdvanceBids !== terms.showsAdvanceBids)
    return refuseField('terms_locked', 'showsAdvanceBids')
  // Deposits were paid in the sale's currency, and refunding them needs the deposit terms.
  if (sale.deposits.length > 0 && fields.includes('currency')) return refuseField('terms_locked', 'currency')
  if (fields.includes('currency') && state.office.isLocked(state, sale, 'currency', terms))
    return refuseField('terms_locked', 'currency')
  if (sale.deposits.length > 0 && terms.deposit === undefined) return refuseField('terms_locked', 'deposit')
  if (fields.includes('closesAt') && move?.request === undefined) {
    const { closesAtMs } = terms
    const isNeeded = (lot: Auction): boolean =>
      followsSchedule(lot) && !lot.hasEnded && lot.terms.section === undefined
    if (closesAtMs === undefined ? lots.some(isNeeded) : closesAtMs <= atMs)
      return refuseField('terms_invalid', 'closesAt')
  }
  const plans = planLots(context, sale, terms, lots, command)
  if (!Array.isArray(plans)) return plans
  const before = sale.terms
  replaceTerms(state, sale, terms)
  reschedule(context, sale, base, !hasBids)
  if (fields.includes('conditions') || fields.includes('charges')) {
    sale.conditionsVersion++
    recordConditions(context, sale, reason)
  }
  publishSaleAct(context, move?.request?.act ?? command.type, command)
  // A sale may have no times but those of its lots.
  const shown = fields.length === 0 ? ['closesAt'] : fields.filter((field) => field !== 'auctioneers')
  const { conditionsVersion, id: saleId, version } = sale
  if (shown.length > 0)
    context.publish({
      type: 'sale_edited',
      saleId,
      atMs,
      version,
      conditionsVersion,
      fields: shown,
      ...(reason !== undefined && { reason }),
    })
  for (const [lot, plan] of plans) {
    applyEdit(context, lot, plan, reason)
    publishSaleAct(context, 'edit_auction', command, lot.id)
  }
  const moving = isMove ? { sinceMs: noticeEndMs, move: lotMove } : undefined
  followEdit(context, sale, { before, fields, lots, moving, sender: command })
  return undefined
}

function planLotMove(
  { atMs, state }: ApplyContext,
  move: EditSale['move'],
  closes: readonly MovedClose[],
  lots: readonly Auction[],
): NonNullable<SaleTask['move']> {
  const shifts = move?.shifts ?? []
  if (!state.group.has('interruptions') || move?.keepsDelays) return { shifts, closes }
  return { shifts, closes: measureFromLots(closes, lots, atMs), isExact: true }
}

/** `hadBids` covers archived lots, and `won` covers those that ended before the feature `catalogue` was on. */
function hasPublicBid({ hadBids, paddles }: Sale, lots: readonly Auction[]): boolean {
  return hadBids === true || paddles.some(({ won }) => won > 0) || lots.some(hasPublicBids)
}

/**
 * Plans the edits that new terms cause in lots: a new currency for all of them, new increments for those that have the sale's
 * and no public bid, and, until charges can be corrected, void hidden bids wherever a buyer could
 * pay more than it agreed to. Lots are chosen by format and status, whether or not they have a bid.
 */
function planLots(
  { atMs, state }: ApplyContext,
  sale: Sale,
  terms: SaleTerms,
  lots: readonly Auction[],
  { bookGuard: guard, isIndependent }: EditSale,
): (readonly [Auction, EditPlan])[] | Rejected {
  const harmful = isIndependent && findVoidingSaleField(listChanges(sale.terms, terms))
  const { charges, currency } = terms
  const plans: (readonly [Auction, EditPlan])[] = []
  const changesCurrency = currency !== sale.terms.currency
  const tables = new Map<string | undefined, TableChange>()
  for (const lot of lots) {
    const { section } = lot.terms
    const change =
      tables.get(section) ??
      compareTables(state, termsOfSection(sale.terms, section), termsOfSection(terms, section))
    tables.set(section, change)
    const { changesTable, newTable, oldTable } = change
    const fee = lot.terms.lotTerms?.fee
    const mayBeBidOn = sale.paddles.length > 0 && !lot.hasEnded && mayHaveHiddenBids(lot)
    const raisesCharges =
      mayBeBidOn &&
      !isCorrectable(state, 'charges') &&
      mayCostMore(chargesOn(sale.charges, fee), chargesOn(charges, fee))
    const isUnbid = !lot.hasEnded && !isPastClose(lot, atMs) && !isLocked(lot)
    const cause = raisesCharges ? 'charges' : mayBeBidOn && isUnbid ? harmful : undefined
    const voidsBids = cause !== undefined
    const takesTable = changesTable && isUnbid && isSameTable(lot.terms.increments, oldTable)
    if (!voidsBids && !changesCurrency && !takesTable) continue
    const field = changesCurrency ? 'currency' : (cause ?? 'increments')
    if (lot.hasEnded || isPastClose(lot, atMs)) return refuseField('terms_locked', field)
    const patch = { currency, ...(takesTable && { increments: newTable }) }
    const plan = planEdit(state, lot, { patch, saleTerms: terms, isIndependent }, atMs)
    if (!plan.ok) return refuseField('terms_locked', field)

    const decided = voidsBids ? { ...plan, fields: [...new Set([cause, ...plan.fields])], voidsBids } : plan
    const emptied = refuseEmptiedBook(state, lot, decided, guard)
    if (emptied !== undefined) return emptied
    plans.push([lot, decided])
  }
  return plans
}

interface TableChange {
  readonly oldTable: IncrementTable
  readonly newTable: IncrementTable
  readonly changesTable: boolean
}

function compareTables({ house }: DomainState, before: SaleTerms, after: SaleTerms): TableChange {
  const [oldTable, newTable] = [before, after].map(
    (one) =>
      incrementsOfSale(one) ?? house.settings.increments?.[one.currency] ?? defaultIncrements(one.currency),
  ) as [IncrementTable, IncrementTable]
  const hasTable = (incrementsOfSale(before) ?? incrementsOfSale(after)) !== undefined
  return { oldTable, newTable, changesTable: hasTable && !isSameTable(oldTable, newTable) }
}

const isSameTable = (one: IncrementTable, other: IncrementTable): boolean =>
  flattenTable(one).join() === flattenTable(other).join()
