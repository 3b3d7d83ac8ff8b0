/**
 * The handlers that edit and publish a sale, and show the full terms of lots to the staff.
 *
 * Invariant: a reserve goes only to the seller, managers and operators, and private fields only to the staff.
 * Source: docs/reference/protocol.md, "Drafts"; docs/internals/spec.md DRAFT1 to DRAFT6.
 */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { AuctionId, SaleId, ServerId } from '../../../protocol/ids.ts'
import type {
  CatalogueBody,
  CatalogueOutline,
  StaffTermsBody,
} from '../../../protocol/sales/catalogue-answers.ts'
import { outlineLots } from '../../../protocol/sales/catalogue-outline.ts'
import { isLotNumber, lotOfId } from '../../../protocol/sales/lots.ts'
import {
  bySchedule,
  type Command,
  keys,
  reads,
  type SaleView,
  type StaffTerms,
} from '../../../state-cluster/index.ts'
import { chooseBookGuard, guardBook } from '../../engine/access/book-guard.ts'
import { markEdit } from '../../engine/access/listed-as.ts'
import { missingAuction } from '../../engine/access/missing-auction.ts'
import { may } from '../../engine/access/policy.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { narrowKey } from '../../engine/dependencies.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, identityOf, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { eveningHandlers } from './evening-routes.ts'
import { readKeptConsignors } from './kept-consignors.ts'
import { planEditedDate } from './new-date.ts'
import { groupOf, lotsPerPage } from './routes.ts'
import { buildSalePatch, findTimeZoneFault, keepTaxRules, saleBody } from './sale-bodies.ts'
import { finishTask, wholeSaleHandlers } from './whole-sale-routes.ts'

export function draftHandlers({ config }: { readonly config: Pick<ServerConfig, 'serverId' | 'smtpUrl'> }) {
  return {
    editSale: (call, body, sale) => editSale(call, sale, body),
    publishSale: (call, body, { id }) => publishSale(call, id, body, config.serverId as ServerId),
    deleteLot: (call, _, { id }) => deleteLot(call, id),
    listCatalogue: (call, _, sale) => listCatalogue(call, sale),
    showTerms,
    ...wholeSaleHandlers,
    ...eveningHandlers(config),
  } satisfies Partial<Handlers>
}

/** Returns the problem if the command is rejected. */
async function run(
  { cluster, span }: Call,
  command: Command & { readonly saleId: SaleId },
): Promise<HttpAnswer | undefined> {
  const reply = await propose(cluster, groupOf(cluster, command.saleId), command, span)
  return reply.ok ? undefined : rejectionAnswer(reply)
}

async function editSale(call: Call, before: SaleView, body: HttpBodyOf<'editSale'>): Promise<HttpAnswer> {
  const { clearMissingBids, moveAll: _, reason, version, voidWrittenBids, ...changes } = body
  const saleId = before.id
  if (clearMissingBids && Object.keys(changes).length > 0)
    return problemAnswer('terms_invalid', { detail: 'send clearMissingBids without other changes' })

  const detail = findTimeZoneFault(changes)
  if (detail !== undefined) return problemAnswer('terms_invalid', { detail })
  const charges = changes.charges && keepTaxRules(changes.charges, before)
  const move = await planEditedDate(call.cluster, before, body)
  const problem = await run(call, {
    type: 'edit_sale',
    ...actorOf(call),
    saleId,
    patch: { ...buildSalePatch(changes), ...(charges && { charges }) },
    ...(version !== undefined && { version }),
    ...(reason !== undefined && { reason }),
    ...(move && { move }),
    ...(clearMissingBids && { endsLostBids: true }),
    ...markEdit(identityOf(call), before),
    ...guardBook(await chooseBookGuard(call, before), voidWrittenBids),
  })
  if (problem !== undefined) return problem
  const mayHaveTask = [move, changes.charges, changes.closesAt, changes.sections].some(
    (one) => one !== undefined,
  )
  if (mayHaveTask) {
    const reply = await finishTask(call, saleId)
    if (!reply.ok) return rejectionAnswer(reply)
  }
  const sale = await findSale(call, saleId)
  return sale === undefined ? problemAnswer('sale_not_found') : jsonAnswer(200, saleBody(sale, call.identity))
}

/** Responds when the last lot is public. Each step is a command of its own, so bids are applied between the steps. */
async function publishSale(
  call: Call,
  saleId: SaleId,
  body: HttpBodyOf<'publishSale'>,
  serverId: ServerId,
): Promise<HttpAnswer> {
  let problem = await run(call, { type: 'publish_sale', ...actorOf(call), saleId, serverId, ...body })
  while (problem === undefined) {
    const sale = await findSale(call, saleId)
    if (sale === undefined) return problemAnswer('sale_not_found')
    if (sale.stage !== 'publishing') return jsonAnswer(200, saleBody(sale, call.identity))
    problem = await run(call, { type: 'publish_lots', saleId, serverId })
  }
  return problem
}

async function deleteLot(call: Call, saleId: SaleId): Promise<HttpAnswer> {
  const lot = call.params['lot'] ?? ''
  if (!isLotNumber(lot)) return problemAnswer('auction_not_found')
  const problem = await run(call, { type: 'delete_lot', ...actorOf(call), saleId, lot })
  return problem ?? { status: 204, headers: {}, body: '' }
}

async function readOutline(call: Call, saleId: SaleId): Promise<CatalogueOutline> {
  const pages = await readPages((after?: string) =>
    call.cluster.read(reads.catalogue, { saleId, limit: lotsPerPage, ...(after !== undefined && { after }) }),
  )
  const lots = pages.flatMap((page) => page?.lots ?? [])

  // An outline shows no bids.
  for (const { id } of lots) narrowKey(call, keys.lot(id), keys.catalogue(saleId))
  return outlineLots(
    lots.map((lot) => ({ lot: lotOfId(lot.id)?.number ?? '', ...staffTermsBody(lot, false) })),
  )
}

async function listCatalogue(call: Call<HttpQueryOf<'catalogue'>>, sale: SaleView): Promise<HttpAnswer> {
  const { after, limit, outline } = call.query
  const showsReserves = may(call.identity, 'reserves.read', sale)
  if (outline !== undefined) {
    const body: CatalogueBody = { lots: [], outline: await readOutline(call, sale.id), showsReserves }
    return jsonAnswer(200, body)
  }

  const page = await call.cluster.read(reads.catalogue, {
    saleId: sale.id,
    limit: Math.min(limit, lotsPerPage),
    ...(after !== undefined && { after }),
  })
  if (page === undefined) return problemAnswer('sale_not_found')
  const describeKept = await readKeptConsignors(call, sale.id, page.lots)
  const lots = page.lots.map((lot) => ({
    lot: lotOfId(lot.id)?.number ?? '',
    ...staffTermsBody(lot, showsReserves),
    ...describeKept(lot),
  }))
  return jsonAnswer(200, { ...page, lots, showsReserves } satisfies CatalogueBody)
}

async function showTerms(call: Call): Promise<HttpAnswer> {
  const auctionId = call.params['id'] as AuctionId
  const lot = lotOfId(auctionId)
  const found = await call.cluster.read(reads.staffTerms, { auctionId })
  if (found !== undefined) {
    const sale = lot && (await findSale(call, lot.saleId))
    const showsReserve = may(call.identity, 'reserves.read', sale ?? found)
    const describeKept = await readKeptConsignors(call, lot?.saleId ?? auctionId, [found])
    return jsonAnswer(200, {
      ...(lot && { lot: lot.number }),
      ...staffTermsBody(found, showsReserve),
      ...describeKept(found),
    })
  }
  const { code, message } = await missingAuction(call.cluster, auctionId)
  return problemAnswer(code, { detail: message })
}

/** The inverse of `buildTerms`. */
function staffTermsBody(found: StaffTerms, showsReserve: boolean): StaffTermsBody {
  const { formerTexts, hasBids, status, version } = found
  const {
    durationMs,
    hidesReserve,
    increments,
    isLive,
    item,
    listedAs: _,
    lotTerms,
    opensAtMs,
    reserve,
    tags,
    usesHouseIncrements,
    ...same
  } = found.terms
  return {
    ...same,
    tags: [...tags],
    ...(durationMs !== bySchedule && { durationMs }),
    ...(opensAtMs !== undefined && !isLive && { opensAt: opensAtMs }),
    ...(showsReserve && reserve !== undefined && { reserve }),
    ...(formerTexts && { formerConsignorTexts: [...formerTexts] }),
    ...(showsReserve && hidesReserve && { reserveVisibility: 'hidden' as const }),
    ...(usesHouseIncrements === undefined && { increments }),
    ...(item !== undefined && { item: JSON.parse(item) }),
    ...(lotTerms?.fee !== undefined && { lotFee: lotTerms.fee }),
    ...(lotTerms !== undefined && lotTerms.related.length > 0 && { related: [...lotTerms.related] }),
    ...(found.private.length > 0 && { private: Object.fromEntries(found.private) }),
    version,
    status,
    hasBids,
  }
}
