/** HTTP handlers that export a person's data, and that list and finish erasures which wait for a payment. */

import { uniqBy } from 'es-toolkit'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import { isId, type SaleId, type SubjectId } from '../../../../protocol/ids.ts'
import { pageLimitMax } from '../../../../protocol/limits.ts'
import type { PledgeBody } from '../../../../protocol/office/billing/giving.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { toPayerOrder } from '../../../../protocol/office/billing/payer-view.ts'
import type { PurchaseRecord } from '../../../../protocol/office/billing/purchases.ts'
import type { BuyerExportBody, ErasuresBody } from '../../../../protocol/office/personal-data.ts'
import {
  type Cluster,
  type PaddleView,
  type PersonView,
  reads,
  type SaleView,
} from '../../../../state-cluster/index.ts'
import { theServer } from '../../../engine/access/policy.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { owns } from '../../../engine/auth/caller.ts'
import { wireStanding } from '../../../engine/frames/frames.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf, propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readBookIdsOf } from '../../billing/find-book.ts'
import { readPledges, toPledgeBody } from '../../billing/giving/pledges.ts'
import { readInvoices, readPaidForOthers } from '../../billing/invoice-reader.ts'
import { limitToReceipt } from '../../billing/paid-by.ts'
import { readCardsOf } from '../../billing/provider-payments.ts'
import { purchaseBody } from '../../billing/purchase-body.ts'
import { purchaseRecord, readPurchasesOf } from '../../billing/purchase-records.ts'
import { readOffersTo } from '../../billing/resale-routes.ts'
import { exportConsignor } from '../../billing/statements.ts'
import { readReadiness } from '../../billing-readiness.ts'
import { forgetConsignor } from '../../directory/consignor-register.ts'
import { pickDetails, readPeople } from '../../directory/contacts.ts'
import { type DebtSources, findDebts, hasUnpaid, readOrders, readPaddles } from '../../directory/debts.ts'
import { type ResolvedPerson, resolvePerson } from '../../directory/resolved-person.ts'
import { describeTexts } from '../../directory/text-details.ts'
import { ownPaddleBody, staffPaddleBody } from '../../sales/sale-bodies.ts'
import { endpointBody } from './endpoint-routes.ts'

/** An export reads at most this many pages of bids, and as many of purchases. */
const pagesPerList = 200
const entriesPerPage = 100

export function personalDataHandlers({
  clock,
  orderDesk,
}: Pick<DebtSources, 'orderDesk'> & { readonly clock: Clock }) {
  return {
    exportBuyer: (call, _, owner) =>
      exportBuyer({ cluster: call.cluster, orderDesk }, call, owner, clock.nowMs()),
    listErasures: (call) => listErasures({ cluster: call.cluster, orderDesk }, call),
    finishErasure,
  } satisfies Partial<Handlers>
}

async function exportBuyer(
  sources: DebtSources,
  call: Call,
  owner: ResolvedPerson,
  nowMs: number,
): Promise<HttpAnswer> {
  const { cluster } = sources
  const reader = identityOf(call)
  const { id } = owner
  const isOwn = owns(reader, id)
  if (!isId(id)) return problemAnswer('not_found', { detail: 'there is no such buyer' })
  const [[person], buyer, watching = [], block, paddles, bids, orders] = await Promise.all([
    readPeople(cluster, [id], true),
    cluster.read(reads.buyer, { buyerId: id }),
    cluster.read(reads.watchList, { buyerId: id }),
    cluster.read(reads.block, { groupId: firstGroup(cluster), bidderId: id }),
    readPaddles(cluster, owner).then((all) => uniqBy(all, ({ sale }) => sale.id)),
    readBids(cluster, id, isOwn),
    readOrders(sources, id).then((all) => all?.map(toPayerOrder)),
  ])
  if (orders === undefined)
    return problemAnswer('unavailable', { detail: 'orders cannot be read right now: try again shortly' })
  const { isReady } = await readReadiness(cluster)
  const cards = (await readCardsOf(cluster, owner)).map(([saleId, { brand, last4 }]) => ({
    saleId: saleId as SaleId,
    brand,
    last4,
  }))
  const consignor = isReady ? await exportConsignor(cluster, owner) : undefined
  const purchases = isReady ? await readFromBooks(cluster, owner) : await readFromLots(cluster, paddles)
  const offers = isReady ? await readOffersTo(cluster, owner, nowMs) : []
  const { invoices = [], pledges = [] } = isReady ? await readBillsOf(call, owner) : {}
  const warnings = await readWarnings(cluster, id, isOwn)
  const { endpoint, endpoints = [], interests = [], pausedEndpoint } = buyer ?? {}
  const answer: BuyerExportBody = {
    id,
    ...(person && (await describePerson(sources, person))),
    ...(warnings.length > 0 && { warnings }),
    ...(block && {
      blocked: {
        since: block.sinceMs,
        ...(!isOwn && block.reason !== undefined && { reason: block.reason }),
      },
    }),
    interests,
    webhooks: [endpoint ?? pausedEndpoint ?? [], endpoints.map(({ url }) => url)].flat(),
    endpoints: endpoints.map((one) => endpointBody(one)),
    watching,
    paddles: paddles.map(({ paddle, sale }) => ({
      ...(isOwn ? ownPaddleBody(sale.id, paddle) : staffPaddleBody(theServer, sale, paddle)),
      saleTitle: sale.terms.title,
    })),
    bids: bids.entries,
    purchases: purchases.entries,
    ...(offers.length > 0 && { offers }),
    ...(pledges.length > 0 && { pledges }),
    ...(invoices.length > 0 && { invoices }),
    ...(cards.length > 0 && { cards }),
    ...(consignor && { consignor }),
    orders,
    isComplete: bids.isComplete && purchases.isComplete && orders.length < pageLimitMax,
  }
  return jsonAnswer(200, answer)
}

async function describePerson(sources: DebtSources, person: PersonView): Promise<Partial<BuyerExportBody>> {
  if (person.isRetained) {
    const debts = await findDebts(sources, await resolvePerson(sources.cluster, person.id))
    return hasUnpaid(debts) ? { ...pickDetails(person), erasureWaitsFor: debts.unpaid } : {}
  }
  const { addedBy, emailStatus, interestNotices, language, mailOptOut } = person
  return {
    ...pickDetails(person),
    ...(emailStatus !== undefined && { emailStatus }),
    ...(language !== undefined && { language }),
    mailOptOut,
    ...(interestNotices && { interestNotices }),
    ...describeTexts(person),
    ...(addedBy !== undefined && { addedBy }),
    ...(person.seats !== undefined && { seats: person.seats }),
  }
}

/** Staff may have replaced a stranger's address, which the person must not learn. */
async function readWarnings(
  cluster: Cluster,
  buyerId: SubjectId,
  isOwnExport: boolean,
): Promise<NonNullable<BuyerExportBody['warnings']>> {
  const warnings = await cluster.read(reads.warnings, { buyerId })
  return warnings.map(({ atMs: at, change, email, isOwn }) => ({
    change,
    at,
    ...((isOwn || !isOwnExport) && { email }),
  }))
}

interface Collected<Entry> {
  readonly entries: readonly Entry[]
  readonly isComplete: boolean
}

/** An operator also runs sales, and so gets only auctions that have ended, without the bidder's maximum. */
async function readBids(
  cluster: Cluster,
  bidderId: SubjectId,
  isOwn: boolean,
): Promise<Collected<BuyerExportBody['bids'][number]>> {
  const entries: BuyerExportBody['bids'][number][] = []
  for (let pages = 0, from = {}; pages < pagesPerList; pages++) {
    const { auctions, next } = await cluster.read(reads.ownBids, { bidderId, limit: entriesPerPage, ...from })
    for (const { auction, writtenBid, you } of auctions) {
      const lot = { auctionId: auction.id, title: auction.title, currency: auction.currency }
      if (isOwn) entries.push({ ...lot, ...wireStanding({ ...you, writtenBid }) })
      else if (auction.status === 'sold' || auction.status === 'passed')
        entries.push({ ...lot, status: you.status })
    }
    if (next === undefined) return { entries, isComplete: true }
    from = { after: next }
  }
  return { entries, isComplete: false }
}

async function readFromBooks(cluster: Cluster, owner: ResolvedPerson): Promise<Collected<PurchaseRecord>> {
  const entries: PurchaseRecord[] = []
  for (let pages = 0, after: string | undefined; pages < pagesPerList; pages++) {
    const { next, purchases } = await readPurchasesOf(cluster, owner, after, entriesPerPage)
    entries.push(...purchases.map((one) => purchaseRecord(one, false)))
    if (next === undefined) return { entries, isComplete: true }
    after = next
  }
  return { entries, isComplete: false }
}

async function readBillsOf(
  call: Call,
  owner: ResolvedPerson,
): Promise<{ invoices: InvoiceBody[]; pledges: PledgeBody[] }> {
  const bidderId = owner.id
  const invoices: InvoiceBody[] = []
  const pledges: PledgeBody[] = []
  for (const bookId of await readBookIdsOf(call.cluster, owner)) {
    const { book } = await call.cluster.read(reads.billingBook, { bookId })
    if (book === undefined) continue
    invoices.push(...(await readInvoices(call, book, { bidderId })).invoices)
    for (const paid of await readPaidForOthers(call, book, owner))
      invoices.push(limitToReceipt(paid, owner.id))
    for (const pledge of await readPledges(call.cluster, { bookId, payerId: bidderId }))
      pledges.push(toPledgeBody(pledge, book.currency))
  }
  return { invoices, pledges }
}

async function readFromLots(
  cluster: Cluster,
  paddles: readonly { readonly sale: SaleView; readonly paddle: PaddleView }[],
): Promise<Collected<BuyerExportBody['purchases'][number]>> {
  const entries: BuyerExportBody['purchases'][number][] = []
  let pages = 0
  for (const { paddle, sale } of paddles.filter((one) => one.paddle.won > 0))
    for (let from = {}; ;) {
      if (++pages > pagesPerList) return { entries, isComplete: false }
      const query = { saleId: sale.id, paddle: paddle.paddle, limit: entriesPerPage, ...from }
      const { next, purchases = [] } = (await cluster.read(reads.purchases, query)) ?? {}
      for (const purchase of purchases)
        entries.push({ saleId: sale.id, currency: sale.terms.currency, ...purchaseBody(sale, purchase) })
      if (next === undefined) break
      from = { after: next }
    }
  return { entries, isComplete: true }
}

/** People who are retained only because of an open bid are left out, since the bid may be hidden. */
async function listErasures(
  sources: DebtSources,
  { query }: Call<HttpQueryOf<'blocks'>>,
): Promise<HttpAnswer> {
  const { cluster } = sources
  const limit = Math.min(query.limit, entriesPerPage)
  const erasures: ErasuresBody['erasures'][number][] = []
  for (let after = query.after as SubjectId | undefined; ;) {
    const ids = await cluster.read(reads.retainedBuyers, { limit, ...(after !== undefined && { after }) })
    for (const person of await readPeople(cluster, ids, true)) {
      const debts = await findDebts(sources, await resolvePerson(sources.cluster, person.id))
      if (hasUnpaid(debts)) erasures.push({ id: person.id, ...pickDetails(person), unpaid: debts.unpaid })
      if (erasures.length === limit)
        return jsonAnswer(200, { erasures, next: person.id } satisfies ErasuresBody)
    }
    if (ids.length < limit) return jsonAnswer(200, { erasures } satisfies ErasuresBody)
    after = ids.at(-1)
  }
}

/** The response is the same if nothing was retained. */
async function finishErasure(call: Call, _: unknown, owner: ResolvedPerson): Promise<HttpAnswer> {
  const { cluster } = call
  const buyerId = owner.id
  if (isId(buyerId)) {
    const groupId = firstGroup(cluster)
    const [person] = await readPeople(cluster, [buyerId], true)
    if (person?.isRetained) await forgetConsignor(cluster, owner)
    const reply = await propose(cluster, groupId, { type: 'finish_erasure', buyerId })
    if (!reply.ok) return rejectionAnswer(reply)
  }
  return { status: 204, headers: {}, body: '' }
}
