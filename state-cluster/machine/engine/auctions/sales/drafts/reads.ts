/**
 * Reads for the staff: previews of drafts, and the full terms of lots with their private fields.
 *
 * The server must check that its client is staff before it returns any of these.
 * Source: docs/internals/spec.md DRAFT1, DRAFT6.
 */

import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../../../protocol/ids.ts'
import { defaultIncrements } from '../../../../../../protocol/money.ts'
import { lotOfId } from '../../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../../core/domain.ts'
import { bookIdOfAuction } from '../../../../core/home-ids.ts'
import { keys, listCatalogueKeys, listPriceKeys } from '../../../../core/keys.ts'
import { hashPlain, hexOf } from '../../../../core/plain.ts'
import { readOfGroup } from '../../../../core/read.ts'
import { placeholderOwner } from '../../archive.ts'
import type { Auction } from '../../auction.ts'
import { type AuctionTerms, auctionTerms, bySchedule, listedAs, privateFields } from '../../commands.ts'
import { currentTerms, isLocked } from '../../edits/plan-edit.ts'
import { auctionStatus } from '../../events.ts'
import { buildAuction } from '../../new-auction.ts'
import { type AuctionView, auctionViewCodec } from '../../view.ts'
import { viewOf } from '../../views.ts'
import { visibleCount } from '../../visibility.ts'
import { incrementsOfSale } from '../live/terms.ts'
import { lotsPerPageMax, ofSale, pageOf } from '../reads.ts'
import type { Sale } from '../sales.ts'
import { closeAfter, followsSchedule, saleOfLotId, withSaleDefaults } from '../schedule.ts'
import { findSection, termsOfLot, termsOfSection } from '../sections/terms.ts'
import { lotPageCodec } from '../view.ts'
import { draftTerms, findDraftSale } from './draft-lots.ts'
import { formerTexts } from './private-fields.ts'

/** A draft lot with a duration closes that long after it is published, so its previewed times move on this often. */
const previewValidMs = 10 * 60_000

const staffTermsCodec = message('terms for staff', {
  id: id<AuctionId>(),
  sellerId: id<SubjectId>(),
  terms: auctionTerms,
  private: privateFields,
  version: count,
  status: auctionStatus,
  hasBids: flag,
  listedAs,
  consignor: added(message('consignor of a lot', { id: id<SubjectId>(), isKept: flag })),
  formerTexts: added(formerTexts),
})
export type StaffTerms = ValueOf<typeof staffTermsCodec>

/**
 * When a lot counts as opened that would open on being published. The present would make each read differ from the last.
 * So it is the sale's creation, unless the close depends on it. Then it follows the clock in steps, within the lot's duration.
 */
function findOpening(sale: Sale, terms: AuctionTerms, nowMs: number): number {
  const { durationMs, isLive, opensAtMs = 0 } = withSaleDefaults(terms, sale)
  if (isLive || durationMs === bySchedule) return Math.min(nowMs, Math.max(opensAtMs, sale.madeMs))
  return Math.max(opensAtMs, nowMs - (nowMs % Math.min(previewValidMs, durationMs)))
}

/** Builds the auction that a draft would become, without adding it to the state. */
function buildPreview(state: DomainState, auctionId: AuctionId) {
  const sale = findDraftSale(state, auctionId)
  const draft = state.sales.draftOf(auctionId)
  if (sale === undefined || draft === undefined) return undefined
  const terms = draftTerms(sale, draft)
  const owner = placeholderOwner('draft' as ServerId)
  const auction = buildAuction(
    state,
    { auctionId, subject: sale.sellerId, terms },
    owner,
    state.group.lastAtMs,
  )

  if (auction.status === 'open') {
    const opensAtMs = findOpening(sale, terms, state.group.lastAtMs)
    if (!auction.terms.isLive && !followsSchedule(auction))
      auction.closesAtMs += opensAtMs - auction.opensAtMs
    auction.opensAtMs = opensAtMs
  }
  return { auction, terms, version: draft.version }
}

/** When each lot of a draft's schedule would close: at its turn, or at the last turn of its closing group. */
function planCloses({ sales }: DomainState, sale: Sale): Map<AuctionId, number> {
  const slots = new Map<string | undefined, number>()
  const groups = new Map<string | undefined, number>()
  const lots = sale.firstDrafts(sale.drafts.size).flatMap((id) => {
    const terms = sales.draftOf(id)?.terms
    if (terms?.durationMs !== bySchedule) return []

    const { closingGroup } = terms
    const section = findSection(sale.terms, terms.section)?.id
    const turnMs = closeAfter(termsOfSection(sale.terms, section), slots.get(section) ?? 0)
    slots.set(section, turnMs)
    if (closingGroup !== undefined) groups.set(closingGroup, Math.max(turnMs, groups.get(closingGroup) ?? 0))
    return [{ id, closingGroup, turnMs }]
  })
  return new Map(lots.map(({ closingGroup, id, turnMs }) => [id, groups.get(closingGroup) ?? turnMs]))
}

/** Returns a function that previews lots of this sale. It walks the schedule only once. */
function startPreviews(sale: Sale): (state: DomainState, auctionId: AuctionId) => AuctionView | undefined {
  let closes: Map<AuctionId, number> | undefined
  return (state, auctionId) => {
    const preview = buildPreview(state, auctionId)
    if (preview === undefined) return undefined

    const { auction, version } = preview
    if (followsSchedule(auction) && sale.stage === 'draft') {
      closes ??= planCloses(state, sale)
      auction.closesAtMs = closes.get(auctionId) || auction.closesAtMs
    }
    return { ...viewOf(state, auction), version }
  }
}

function describe(state: DomainState, auction: Auction, terms: AuctionTerms, version: number): StaffTerms {
  const { id, status } = auction
  const hasBids = isLocked(auction) || visibleCount(auction) > 0
  const listing = saleOfLotId(state, id) ?? auction.terms
  const consignor = state.office.findLotConsignor(state, auction)
  const former = state.privates.findFormerTexts(id)
  return {
    id,
    sellerId: auction.terms.sellerId,
    terms,
    private: state.privates.get(id),
    version,
    status,
    hasBids,
    ...(listing.listedAs && { listedAs: listing.listedAs }),
    ...(consignor && { consignor }),
    ...(former && { formerTexts: former }),
  }
}

function describeDraft(state: DomainState, auctionId: AuctionId): StaffTerms | undefined {
  const preview = buildPreview(state, auctionId)
  return preview && describe(state, preview.auction, preview.terms, preview.version)
}

function describeAuction(state: DomainState, auction: Auction): StaffTerms {
  const terms = state.office.correctTerms(state, auction, currentTerms(auction))
  const usual =
    incrementsOfSale(termsOfLot(state, auction)) ??
    state.house.settings.increments?.[terms.currency] ??
    defaultIncrements(terms.currency)
  const isUsual = JSON.stringify(usual) === JSON.stringify(terms.increments)
  return describe(
    state,
    auction,
    isUsual ? { ...terms, usesHouseIncrements: true } : terms,
    auction.terms.version,
  )
}

const ofAuction = record('auction', { auctionId: id<AuctionId>() })
const ofPage = record('page of a sale', {
  saleId: id<SaleId>(),
  /** A lot's number. */
  after: optional(id()),
  limit: integer(1, lotsPerPageMax),
})

/** A page of lots in catalogue order. `fromDraft` returns `undefined` for a published lot. */
function readPage<Entry>(
  state: DomainState,
  sale: Sale,
  { after, limit }: ValueOf<typeof ofPage>,
  fromDraft: (state: DomainState, id: AuctionId) => Entry | undefined,
  fromAuction: (state: DomainState, auction: Auction) => Entry,
): { readonly lots: readonly Entry[]; readonly next?: string } {
  if (sale.stage === undefined) {
    const { lots, next } = pageOf(state, sale, after, limit)
    return { lots: lots.map((lot) => fromAuction(state, lot)), ...next }
  }
  const ids = sale.lotsAfter(after, limit)
  const lots = ids.flatMap((id): Entry[] => {
    const draft = fromDraft(state, id)
    if (draft !== undefined) return [draft]
    const auction = state.auctions.get(id)
    return auction === undefined ? [] : [fromAuction(state, auction)]
  })
  const last = ids.length === limit ? lotOfId(ids.at(-1) as AuctionId) : undefined
  return { lots, ...(last && { next: last.number }) }
}

/** The view that a draft lot will have. `undefined` if the lot is not a draft. */
const preview = readOfGroup({
  code: 192,
  args: ofAuction,
  answer: optional(auctionViewCodec),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }, view) => [
    ...listCatalogueKeys(bookIdOfAuction(auctionId)),
    ...(view ? [keys.moment] : []),
  ],
  validForMs: (_, view) => view && previewValidMs,
  run({ state }, { auctionId }) {
    const sale = findDraftSale(state, auctionId)
    return sale && startPreviews(sale)(state, auctionId)
  },
})

const previews = readOfGroup({
  code: 193,
  args: ofPage,
  answer: optional(lotPageCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => [...listPriceKeys(saleId), keys.moment],
  validForMs: () => previewValidMs,
  run({ state }, page) {
    const sale = state.sales.get(page.saleId)
    return sale && readPage(state, sale, page, startPreviews(sale), viewOf)
  },
})

const staffTerms = readOfGroup({
  code: 194,
  args: ofAuction,
  answer: optional(staffTermsCodec),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => [
    ...listCatalogueKeys(bookIdOfAuction(auctionId)),
    keys.lot(auctionId),
    keys.consignors,
  ],
  run({ state }, { auctionId }) {
    if (state.sales.draftOf(auctionId) !== undefined) return describeDraft(state, auctionId)
    const auction = state.auctions.get(auctionId)
    return auction && describeAuction(state, auction)
  },
})

const catalogue = readOfGroup({
  code: 195,
  args: ofPage,
  answer: optional(message('page of a catalogue', { lots: list(staffTermsCodec), next: optional(id()) })),
  scope: ofSale,
  dependsOn: ({ saleId }, page) => [
    ...listCatalogueKeys(saleId),
    keys.consignors,
    // Only the first bid on a lot shows here, and only an act takes the last one away.
    keys.acts(saleId),
    ...(page?.lots ?? []).flatMap(({ hasBids, id }) => (hasBids ? [] : keys.lot(id))),
  ],
  run({ state }, page) {
    const sale = state.sales.get(page.saleId)
    return sale && readPage(state, sale, page, describeDraft, describeAuction)
  },
})

/** An edit replaces a draft's terms, so each is hashed once. */
const hashesOfTerms = new WeakMap<AuctionTerms, string>()

function hashTerms(terms: AuctionTerms): string {
  return hashesOfTerms.getOrInsertComputed(terms, () => hexOf(hashPlain(0, auctionTerms.encode(terms))))
}

/** Changes whenever a draft lot of the sale is added, edited, renumbered or removed. All replicas agree on it. */
const draftsHash = readOfGroup({
  code: 196,
  args: record('drafts of a sale', { saleId: id<SaleId>() }),
  answer: text(),
  scope: ofSale,
  dependsOn: ({ saleId }) => listCatalogueKeys(saleId),
  run({ state: { sales } }, { saleId }) {
    const sale = sales.get(saleId)
    const drafts = (sale?.firstDrafts(sale.drafts.size) ?? []).map((lotId) => {
      const terms = sales.draftOf(lotId)?.terms
      return [lotId, terms === undefined ? null : hashTerms(terms)]
    })
    return hexOf(hashPlain(0, drafts))
  },
})

export const draftReads = { catalogue, draftsHash, preview, previews, staffTerms }
