/**
 * Adds, edits and deletes the lots of a draft sale. create_auction and edit_auction call this module.
 *
 * Replies: auction (for delete_lot: sale) · sale_not_found or auction_not_found, also for anybody but the staff ·
 * state_changed · terms_invalid · auction_exists · limit_exceeded. Events: an audit event that names only the sale.
 *
 * Invariant: a draft is not an auction, so no list, search, stream or export can show it.
 * Source: docs/internals/spec.md DRAFT1, DRAFT2.
 */

import { text } from '../../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { defaultIncrements } from '../../../../../../protocol/money.ts'
import { isLotNumber, lotIdOf } from '../../../../../../protocol/sales/lots.ts'
import { declareCommand, runOnce } from '../../../../core/command.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { resent } from '../../../../core/requested.ts'
import { type AuctionTerms, bySchedule, type CreateAuction } from '../../commands.ts'
import { changedFields, patchTerms } from '../../edits/patch.ts'
import { formatOf } from '../../formats/registry.ts'
import { termsFault } from '../../terms.ts'
import type { Draft } from '../lot-row.ts'
import { lotFault, refuseLot } from '../lots.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { placeFault, saleOfLotId } from '../schedule.ts'
import { termsOfSection, unknownSectionFault } from '../sections/terms.ts'
import { byStaff } from './commands.ts'
import { editPrivate, hasPrivate, refusePrivate } from './private-fields.ts'

type EditAuction = CommandOf<'edit_auction'>

/** The sale of an id whose lot is a draft, or would be one if it were created now. */
export function findDraftSale(state: DomainState, id: AuctionId): Sale | undefined {
  const sale = saleOfLotId(state, id)
  return sale?.stage === 'draft' || state.sales.draftOf(id) !== undefined ? sale : undefined
}

/** A draft's terms in the sale's currency, which may have changed since the lot was added. Amounts keep their numbers. */
export function draftTerms(sale: Sale, draft: Draft): AuctionTerms {
  const { section, ...unsectioned } = draft.terms
  const { closesAtMs, currency } = termsOfSection(sale.terms, section)
  // The lots of a removed section follow the sale.
  const own = unknownSectionFault(sale.terms, section) ? unsectioned : draft.terms
  // A price that falls by the clock needs a duration of its own.
  const isClocked = formatOf(draft.terms.format)?.schedule !== undefined
  const joinsSchedule = draft.hasDefaultTimes === true && closesAtMs !== undefined && !isClocked
  const terms = joinsSchedule ? patchTerms(own, { durationMs: bySchedule, opensAtMs: null }) : own
  if (terms.currency === currency) return terms
  return { ...terms, currency, ...(terms.usesHouseIncrements && { increments: defaultIncrements(currency) }) }
}

const replyWith = (auctionId: AuctionId): Reply => ({ ok: true, type: 'auction', auctionId, seq: 0 })
const refuseField = (code: Rejected['code'], field: string): Rejected => ({ ok: false, code, field })

/** The caller has checked the terms. */
export function addDraftLot(context: ApplyContext, sale: Sale, command: CreateAuction): Reply {
  const { state } = context
  const { auctionId, subject, terms } = command
  const known = state.sales.draftOf(auctionId)
  if (known !== undefined) {
    const isSame = sale.sellerId === subject && changedFields(draftTerms(sale, known), terms).length === 0
    return isSame && hasPrivate(state, auctionId, command.private)
      ? replyWith(auctionId)
      : refuse('auction_exists')
  }
  const refusal =
    refuseLot(state, command) ??
    refuseTakenId(state, auctionId) ??
    refusePrivate(state, auctionId, command.private)
  if (refusal !== undefined) return refusal
  state.sales.setLot(sale, auctionId, {
    terms,
    version: 1,
    ...(command.closesAtMs !== undefined && { hasDefaultTimes: true }),
  })
  state.privates.set(auctionId, command.private ?? [])
  const operator = command.staffRole === 'operator'
  publishSaleAct(context, 'add_draft_lot', {
    subject,
    requestId: command.requestId,
    operator,
    saleId: sale.id,
  })
  return replyWith(auctionId)
}

/** The lots of a removed sale remain as auctions, and a new sale can get the removed sale's id. */
function refuseTakenId({ auctions, sales }: DomainState, id: AuctionId): Rejected | undefined {
  const isTaken = (sales.draftOf(id) ?? auctions.get(id) ?? auctions.endOfRemoved(id)) !== undefined
  return isTaken ? refuse('auction_exists') : undefined
}

export function editDraftLot(context: ApplyContext, sale: Sale, command: EditAuction): Reply {
  const { state } = context
  const { limits, privates, sales } = state
  const { auctionId, lot, operator, patch, requestId, subject, version } = command
  const draft = sales.draftOf(auctionId)
  if (draft === undefined || !sale.hasStaff(command)) return refuse('auction_not_found')
  if (sale.stage !== 'draft') return refuseField('state_changed', 'draft')
  if (version !== undefined && version !== draft.version) return refuseField('state_changed', 'version')
  const before = draftTerms(sale, draft)
  const terms = patchTerms(before, patch)
  const fault = termsFault(terms, limits) ?? lotFault(terms, sale.terms) ?? placeFault(terms, sale)
  if (fault !== undefined) return refuseField('terms_invalid', /^\w+/.exec(fault)?.[0] ?? '')
  if (lot !== undefined && !isLotNumber(lot)) return refuseField('terms_invalid', 'lot')
  const newId = lot === undefined ? auctionId : lotIdOf(sale.id, lot)
  const isMoved = newId !== auctionId
  const refusal =
    (isMoved ? refuseTakenId(state, newId) : undefined) ?? refusePrivate(state, auctionId, command.private)
  if (refusal !== undefined) return refusal
  if (!isMoved && changedFields(before, terms).length === 0 && hasPrivate(state, auctionId, command.private))
    return replyWith(auctionId)
  editPrivate(state, auctionId, command.private)
  if (isMoved) {
    privates.copy(auctionId, newId)
    dropDraft(state, sale, auctionId)
    state.office.followDraftLot(context, auctionId, newId)
  }
  const keepsTimes =
    command.makesRoom ?? (terms.durationMs === before.durationMs && terms.opensAtMs === before.opensAtMs)
  sales.setLot(sale, newId, {
    terms,
    version: draft.version + 1,
    ...(draft.hasDefaultTimes && keepsTimes && { hasDefaultTimes: true }),
  })
  // The reason is left out, because it may quote the lot.
  publishSaleAct(context, 'edit_draft_lot', { subject, requestId, operator, saleId: sale.id })
  return replyWith(newId)
}

export const deleteLotCommand = declareCommand('delete_lot', 195, {
  ...byStaff,
  lot: text(16),
  ...resent,
}).as({
  /** An old retry is never run again, because the number may belong to another lot by then. */
  request: runOnce(({ lot, saleId }) => [saleId, lot]),
  run(context, command) {
    const { state } = context
    const { lot, saleId } = command
    const sale = state.sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!sale.hasStaff(command)) return refuse('not_the_seller')
    if (sale.stage !== 'draft') return refuse('state_changed')
    const id = lotIdOf(saleId, lot)
    if (state.sales.draftOf(id) === undefined) return refuse('auction_not_found')
    dropDraft(state, sale, id)
    state.office.followDraftLot(context, id)
    publishSaleAct(context, 'delete_draft_lot', command)
    return { ok: true, type: 'sale', saleId }
  },
})

function dropDraft({ privates, sales }: DomainState, sale: Sale, id: AuctionId): void {
  sales.deleteLot(sale, id)
  privates.set(id, [])
}
