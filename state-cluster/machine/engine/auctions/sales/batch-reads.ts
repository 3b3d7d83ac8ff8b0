/**
 * The reads with which a server checks a batch of lots before it changes anything.
 *
 * The server must check that its client is staff. No result depends on a sealed or absentee bid.
 * Source: docs/internals/spec.md BATCH1 to BATCH3.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../../protocol/ids.ts'
import {
  lotIdOf,
  lotOfId,
  lotsPerBatchMax,
  numberAtPlace,
  placeOfLot,
} from '../../../../../protocol/sales/lots.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import { keys, listPriceKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type AuctionTerms, bySchedule, privateFields } from '../commands.ts'
import { bookGuard, refuseEmptiedBook } from '../edits/book-guard.ts'
import { changedFields, patchTerms, termsPatch } from '../edits/patch.ts'
import { planEdit, resolveIncrements } from '../edits/plan-edit.ts'
import { isPastClose } from '../lifecycle.ts'
import { termsFault } from '../terms.ts'
import { draftTerms } from './drafts/draft-lots.ts'
import { hasPrivate, refusePrivate } from './drafts/private-fields.ts'
import { lotFault, mostLots } from './lots.ts'
import { ofSale } from './reads.ts'
import type { Sale } from './sales.ts'
import { placeFault } from './schedule.ts'

const lotClose = message('close of a lot', {
  lot: id(),
  closesAtMs: count,
  durationMs: count,
  /** The lot is open or paused, so it can be extended. */
  hasOpened: flag,
})
export type LotClose = ValueOf<typeof lotClose>

const useOfNumber = word({ free: 0, withdrawn: 1, taken: 2 })

const lotNumbersCodec = message('lot numbers', {
  /** One for each number that was asked for. */
  uses: list(useOfNumber),
  /** How many more lots fit. */
  room: count,
  hasCatalogue: flag,
  /** The server's time, or the group's if that is later. */
  atMs: count,
  /**
   * In a sale without a schedule: the unfinished lots in catalogue order, starting with the one before the first number that
   * is not taken.
   */
  closes: list(lotClose),
})
export type LotNumbers = ValueOf<typeof lotNumbersCodec>

function findUse({ auctions, sales }: DomainState, auctionId: AuctionId): ValueOf<typeof useOfNumber> {
  const auction = auctions.get(auctionId)
  if (auction !== undefined) return auction.status === 'cancelled' ? 'withdrawn' : 'taken'
  return (sales.draftOf(auctionId) ?? auctions.endOfRemoved(auctionId)) === undefined ? 'free' : 'taken'
}

/** A draft's close is the one that it would have if it were published at `atMs`. */
function readClose(
  { auctions, sales }: DomainState,
  auctionId: AuctionId,
  atMs: number,
): LotClose | undefined {
  const lot = lotOfId(auctionId)?.number ?? ''
  const { durationMs = bySchedule, opensAtMs = atMs } = sales.draftOf(auctionId)?.terms ?? {}
  if (durationMs !== bySchedule)
    return { lot, closesAtMs: Math.max(opensAtMs, atMs) + durationMs, durationMs, hasOpened: false }
  const auction = auctions.inMemory(auctionId)
  if (auction === undefined || auction.hasEnded || auction.terms.isLive || isPastClose(auction, atMs))
    return undefined
  const { closesAtMs, status, terms } = auction
  return { lot, closesAtMs, durationMs: terms.durationMs, hasOpened: status !== 'scheduled' }
}

function readCloses(state: DomainState, sale: Sale, first: string, atMs: number): LotClose[] {
  let before: LotClose | undefined
  for (let at = sale.lots.lastBefore(first); at !== undefined && !before; at = sale.lots.lastBefore(at))
    before = readClose(state, lotIdOf(sale.id, numberAtPlace(at)), atMs)
  const later = sale.lotsAfter(numberAtPlace(first), sale.lots.size).map((one) => readClose(state, one, atMs))
  return [before, ...later].filter((close) => close !== undefined)
}

const lotNumbers = readOfGroup({
  code: 124,
  args: record('lot numbers', { saleId: id<SaleId>(), lots: list(id(), lotsPerBatchMax), atMs: count }),
  answer: optional(lotNumbersCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => [...listPriceKeys(saleId), keys.moment],
  run({ state }, { atMs: serverMs, lots, saleId }) {
    const { auctions, group, limits, sales } = state
    const atMs = Math.max(serverMs, group.lastAtMs)
    const sale = sales.get(saleId)
    if (sale === undefined) return undefined
    const uses = lots.map((lot) => findUse(state, lotIdOf(saleId, lot)))
    const [first] = lots
      .filter((_, at) => uses[at] !== 'taken')
      .map(placeOfLot)
      .sort()
    const room = Math.min(
      mostLots(sale.terms, limits) - sale.lots.size,
      limits.saleRowsMax - sales.rowCount,
      limits.auctionsMax - auctions.size,
    )
    const needsCloses = first !== undefined && sale.terms.closesAtMs === undefined
    const closes = needsCloses ? readCloses(state, sale, first, atMs) : []
    return { uses, room: Math.max(0, room), hasCatalogue: group.has('catalogue'), atMs, closes }
  },
})

const edit = record('edit of a lot', {
  auctionId: id<AuctionId>(),
  patch: termsPatch,
  version: optional(count),
  reason: optional(text()),
  private: optional(privateFields),
  bookGuard: added(bookGuard),
})
type Edit = ValueOf<typeof edit>

const editCheck = message('check of an edit', {
  /** The fields that differ, also if the edit is refused. */
  fields: list(text()),
  /** The rejection that edit_auction would give, and its `field`. */
  code: optional(text()),
  field: optional(text()),
})
export type EditCheck = ValueOf<typeof editCheck>

function checkEdit(state: DomainState, sale: Sale, wanted: Edit, atMs: number): EditCheck {
  const { auctionId, patch, version } = wanted
  const draft = state.sales.draftOf(auctionId)
  const auction = state.auctions.get(auctionId)
  const before = draft ? draftTerms(sale, draft) : auction?.terms.asRequested()
  if (before === undefined) return { fields: [], code: 'history_removed' }
  const terms = patchTerms(before, patch)
  const fault =
    termsFault(terms, state.limits) ?? lotFault(terms, sale.terms) ?? (draft && placeFault(terms, sale))
  if (fault !== undefined) return { fields: [], code: 'terms_invalid', field: /^\w+/.exec(fault)?.[0] ?? '' }
  const plan = auction && planEdit(state, auction, wanted, atMs)
  const fields = [
    ...(plan?.ok ? plan.fields : listDifferences(state, before, terms)),
    ...(hasPrivate(state, auctionId, wanted.private) ? [] : ['private']),
  ]
  const ofPlan = plan?.ok && auction ? refuseEmptiedBook(state, auction, plan, wanted.bookGuard) : plan
  // A repeated entry names the version that its first run replaced, and has nothing left to change.
  const isStale = fields.length > 0 && version !== undefined && version !== (draft ?? auction?.terms)?.version
  const refusal: Rejected | undefined = isStale
    ? { ok: false, code: 'state_changed', field: 'version' }
    : (refusePrivate(state, auctionId, wanted.private) ?? (ofPlan?.ok === false ? ofPlan : undefined))
  return {
    fields,
    ...(refusal && { code: refusal.code }),
    ...(refusal?.field !== undefined && { field: refusal.field }),
  }
}

function listDifferences(state: DomainState, before: AuctionTerms, after: AuctionTerms): string[] {
  return changedFields(resolveIncrements(state, before), resolveIncrements(state, after))
}

/** What each of these edits would do now. */
const editChecks = readOfGroup({
  code: 125,
  args: record('edits', { saleId: id<SaleId>(), edits: list(edit, lotsPerBatchMax), atMs: count }),
  answer: optional(list(editCheck)),
  scope: ofSale,
  dependsOn: ({ saleId }) => [...listPriceKeys(saleId), keys.moment],
  run({ state }, { atMs, edits, saleId }) {
    const sale = state.sales.get(saleId)
    return sale && edits.map((one) => checkEdit(state, sale, one, atMs))
  },
})

export const batchReads = { editChecks, lotNumbers }
