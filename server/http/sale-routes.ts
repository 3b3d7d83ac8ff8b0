/**
 * The handlers of sales: their terms, lots and paddles.
 *
 * A lot is an auction, and read, bid on and managed as one. Leaves its creation to the route of auctions.
 *
 * Invariant: only the bidder sees an exposure that includes its hidden amounts; the staff get `staffPaddleBody`.
 * Source: docs/reference/protocol.md, "Sales"; docs/reference/spec.md SALE1 to SALE6, PADDLE1 to PADDLE10.
 */
import { billOf, chargesOn, noCharges } from '../../protocol/charges.ts'
import type { HttpBodyOf } from '../../protocol/http-bodies.ts'
import type { HttpQueryOf } from '../../protocol/http-queries.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/lots.ts'
import type {
  DepositsBody,
  PaddleBody,
  PaddlesBody,
  PurchasesBody,
  SaleBody,
  SalesBody,
} from '../../protocol/sale-answers.ts'
import {
  type Cluster,
  isLedBy,
  type LotTerms,
  lotFault,
  type PaddleView,
  reads,
  type SaleView,
  saleFault,
} from '../../state-cluster/index.ts'
import { hasRole } from '../auth/auth.ts'
import { saleIdOf } from '../derived-ids.ts'
import { wireView } from '../frames.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from './answers.ts'
import { identityOf, propose, requestOf } from './call-parts.ts'
import type { Call, Handlers } from './route.ts'

interface SaleContext {
  readonly cluster: Cluster
  readonly config: { readonly defaultCurrency: string }
}

/** Creates an auction under this id. */
type CreateAuction = (
  call: Call,
  body: HttpBodyOf<'createAuction'>,
  lot: { readonly auctionId: AuctionId; readonly lotTerms?: LotTerms },
) => Promise<HttpAnswer>

/** Lots in one answer: each has its description. */
const lotsPerPage = 100

export function saleHandlers(context: SaleContext, createAuction: CreateAuction) {
  return {
    createSale: (call, body) => createSale(context, call, body),
    listSales: (call) => listSales(call.cluster, call),
    showSale: (call) => withSale(call.cluster, call, (sale) => jsonAnswer(200, saleBody(sale))),
    removeSale: (call) => removeSale(call.cluster, call),
    createLot: (call, { lot, lotFee, related, ...body }) =>
      withSale(call.cluster, call, ({ id, terms }) => {
        const { currency = terms.currency, format = 'english' } = body
        const detail = lotFault({ ...body, currency, format }, terms)
        return detail === undefined
          ? createAuction(
              call,
              { ...body, currency },
              { auctionId: lotIdOf(id, lot), ...lotTermsOf(lotFee, related) },
            )
          : problemAnswer('terms_invalid', { detail })
      }),
    listLots: (call) => withSale(call.cluster, call, ({ id }) => listLots(call.cluster, call, id)),
    enterSale: (call) => enterSale(call.cluster, call),
    showPaddle: (call) =>
      withSale(call.cluster, call, ({ id }) =>
        showPaddle(call.cluster, id, identityOf(call).subject, ownPaddleBody),
      ),
    admitBidder: (call, body) => admitBidder(call.cluster, call, body),
    listPaddles: (call) => listPaddles(call.cluster, call),
    recordDeposit: (call, body) => recordDeposit(call.cluster, call, body),
    listDeposits: (call) => listDeposits(call.cluster, call),
    listPurchases: (call) => listPurchases(call.cluster, call),
  } satisfies Partial<Handlers>
}

/** In one order, so that a repeat that names them in another one is the same request. */
function lotTermsOf(
  fee: number | undefined,
  related: readonly SubjectId[] = [],
): { readonly lotTerms?: LotTerms } {
  if (fee === undefined && related.length === 0) return {}
  return { lotTerms: { related: [...new Set(related)].sort(), ...(fee !== undefined && { fee }) } }
}

async function createSale(
  { cluster, config }: SaleContext,
  call: Call,
  body: HttpBodyOf<'createSale'>,
): Promise<HttpAnswer> {
  const { subject } = identityOf(call)
  const saleId = saleIdOf(subject, call.requestId)
  const terms = { currency: config.defaultCurrency, charges: noCharges, ...body }
  const fault = saleFault(terms)
  if (fault !== undefined) return problemAnswer('terms_invalid', { detail: fault })
  const command = { type: 'create_sale', subject, ...requestOf(call), saleId, terms } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  const sale = await call.cluster.read(reads.sale, { saleId })
  // Its maker may have removed it since.
  if (sale === undefined) return problemAnswer('sale_not_found')
  return jsonAnswer(201, saleBody(sale), { Location: `/sales/${saleId}` })
}

/** Sales of all groups, one group after the other: `GROUP.PLACE` is the cursor. */
async function listSales(cluster: Cluster, call: Call<HttpQueryOf<'sales'>>): Promise<HttpAnswer> {
  const { after: cursor = '0.', limit, staffed } = call.query
  const isWanted = (sale: SaleView): boolean =>
    staffed === undefined || (call.identity !== undefined && holds(call, sale))
  const dot = cursor.indexOf('.')
  const group = cursor.slice(0, dot)
  const sales: SaleBody[] = []
  let after = cursor.slice(dot + 1)
  for (const groupId of cluster.groups.filter((one) => one >= Number(group))) {
    const left = limit - sales.length
    if (left === 0) return jsonAnswer(200, { sales, next: `${groupId}.` } satisfies SalesBody)
    const page = await cluster.read(reads.sales, { groupId, limit: left, ...(after !== '' && { after }) })
    sales.push(...page.sales.filter(isWanted).map(saleBody))
    if (page.next !== undefined)
      return jsonAnswer(200, { sales, next: `${groupId}.${page.next}` } satisfies SalesBody)
    after = ''
  }
  return jsonAnswer(200, { sales } satisfies SalesBody)
}

async function removeSale(cluster: Cluster, call: Call): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const reply = await propose(cluster, groupOf(cluster, saleId), {
    type: 'remove_sale',
    ...holderOf(call),
    saleId,
  })
  return reply.ok ? { status: 204, headers: {}, body: '' } : rejectionAnswer(reply)
}

async function listLots(
  cluster: Cluster,
  { query: { after, limit } }: Call<HttpQueryOf<'lots'>>,
  saleId: SaleId,
): Promise<HttpAnswer> {
  const page = await cluster.read(reads.lots, {
    saleId,
    limit: Math.min(limit, lotsPerPage),
    ...(after !== undefined && { after }),
  })
  if (page === undefined) return problemAnswer('sale_not_found')
  const { lots, next } = page
  return jsonAnswer(200, { lots: lots.map((view) => wireView(view)), ...(next !== undefined && { next }) })
}

async function enterSale(cluster: Cluster, call: Call): Promise<HttpAnswer> {
  const { subject } = identityOf(call)
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const command = { type: 'enter_sale', subject, ...requestOf(call), saleId } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  return reply.ok ? showPaddle(cluster, saleId, subject, ownPaddleBody, 201) : rejectionAnswer(reply)
}

async function admitBidder(
  cluster: Cluster,
  call: Call,
  body: HttpBodyOf<'admitBidder'>,
): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const command = { type: 'admit_bidder', ...holderOf(call), saleId, ...body } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  return reply.ok ? showPaddle(cluster, saleId, body.bidderId, staffPaddleBody) : rejectionAnswer(reply)
}

async function recordDeposit(
  cluster: Cluster,
  call: Call,
  body: HttpBodyOf<'recordDeposit'>,
): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const command = { type: 'record_deposit', ...holderOf(call), saleId, ...body } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  return reply.ok
    ? showPaddle(cluster, saleId, body.bidderId, staffPaddleBody)
    : rejectionAnswer(reply, { details: { over_limit: depositInUse } })
}

const depositInUse =
  "the deposit covers the bidder's open bids: wait until those lots are over, or first give the bidder a limit of its own"

function listDeposits(cluster: Cluster, call: Call<HttpQueryOf<'numbered'>>): Promise<HttpAnswer> {
  return withSale(cluster, call, async (sale) => {
    if (!holds(call, sale)) return problemAnswer('not_the_seller')
    const { after, limit } = call.query
    const page = await cluster.read(reads.deposits, { saleId: sale.id, after, limit })
    const found = page?.deposits ?? []
    const answer: DepositsBody = {
      deposits: found.map(({ atMs: at, disclosure: _, ...deposit }) => ({ ...deposit, at })),
      ...(found.length === limit && { next: after + limit }),
    }
    return jsonAnswer(200, answer)
  })
}

/** Whether the caller is an operator, or holds this sale. */
function holds(call: Call, sale: SaleView): boolean {
  const { operator, subject } = holderOf(call)
  return operator || isLedBy(sale, subject)
}

function listPaddles(cluster: Cluster, call: Call<HttpQueryOf<'paddles'>>): Promise<HttpAnswer> {
  return withSale(cluster, call, async (sale) => {
    if (!holds(call, sale)) return problemAnswer('not_the_seller')
    const { id } = sale
    const { after, limit, lot } = call.query
    const paddles =
      lot === undefined
        ? ((await cluster.read(reads.paddles, { saleId: id, after, limit })) ?? []).map((paddle) =>
            staffPaddleBody(id, paddle),
          )
        : (await cluster.read(reads.lotPaddles, { auctionId: lotIdOf(id, lot), after, limit })).map(
            ({ bidder, paddle }) => ({ ...staffPaddleBody(id, paddle), bidder }),
          )
    const last = paddles.at(-1)
    const answer: PaddlesBody = {
      paddles,
      ...(paddles.length === limit && last !== undefined && { next: last.paddle }),
    }
    return jsonAnswer(200, answer)
  })
}

/** All for those who hold the sale; a bidder gets what it has bought itself. */
function listPurchases(cluster: Cluster, call: Call<HttpQueryOf<'purchases'>>): Promise<HttpAnswer> {
  return withSale(cluster, call, async (sale) => {
    const { after, limit, paddle: asked } = call.query
    const isHolder = holds(call, sale)
    const own = isHolder
      ? undefined
      : await cluster.read(reads.paddle, { saleId: sale.id, bidderId: identityOf(call).subject })
    const paddle = isHolder ? asked : own?.paddle
    if (!isHolder && (paddle === undefined || (asked ?? paddle) !== paddle))
      return problemAnswer('not_the_seller')
    const page = await cluster.read(reads.purchases, {
      saleId: sale.id,
      limit: Math.min(limit, lotsPerPage),
      ...(paddle !== undefined && { paddle }),
      ...(after !== undefined && { after }),
    })
    if (page === undefined) return problemAnswer('sale_not_found')
    const purchases = page.purchases.map(({ disclosure: _, hammerPrice, lotFee, ...purchase }) => {
      // A bid whose total is no amount was refused (CHARGE2).
      const {
        fee = 0,
        premium = 0,
        tax = 0,
        total = 0,
      } = billOf(chargesOn(sale.terms.charges, lotFee), hammerPrice) ?? {}
      return { ...purchase, hammerPrice, premium, tax, fee, total }
    })
    const answer: PurchasesBody = { purchases, ...(page.next !== undefined && { next: page.next }) }
    return jsonAnswer(200, answer)
  })
}

async function showPaddle(
  cluster: Cluster,
  saleId: SaleId,
  bidderId: PaddleView['bidderId'],
  format: typeof ownPaddleBody,
  status = 200,
): Promise<HttpAnswer> {
  const paddle = await cluster.read(reads.paddle, { saleId, bidderId })
  return paddle === undefined
    ? problemAnswer('not_admitted', { detail: 'you have no paddle: request one with POST /sales/:id/paddle' })
    : jsonAnswer(status, format(saleId, paddle))
}

async function withSale(
  cluster: Cluster,
  call: Call,
  use: (sale: SaleView) => HttpAnswer | Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  const sale = isId(saleId) ? await cluster.read(reads.sale, { saleId }) : undefined
  return sale === undefined ? problemAnswer('sale_not_found') : use(sale)
}

/** Who does something that only those who hold a sale may do. */
function holderOf(call: Call) {
  const identity = identityOf(call)
  return { subject: identity.subject, ...requestOf(call), operator: hasRole(identity, 'operator') }
}

/** That of all its lots. */
const groupOf = (cluster: Cluster, saleId: SaleId): number => cluster.groupOf(saleId as string as AuctionId)

/** Field by field: who the auctioneers are is nobody's business. */
function saleBody({ id, lots, paddles, sellerId, terms }: SaleView): SaleBody {
  const { charges, closesEveryMs, currency, deposit, limit, needsApproval, place, title } = terms
  return {
    id,
    sellerId,
    title,
    ...(place !== undefined && { place }),
    currency,
    charges,
    needsApproval,
    ...(limit !== undefined && { limit }),
    ...(closesEveryMs !== undefined && { closesEveryMs }),
    ...(deposit !== undefined && { deposit }),
    lots,
    paddles,
  }
}

/** For sellers, auctioneers and operators: at public prices. An older state node reports none, so only what was won counts. */
function staffPaddleBody(saleId: SaleId, paddle: PaddleView): PaddleBody {
  const { publicExposure: exposure = paddle.won, publicLots: openLots = [] } = paddle
  return { ...ownPaddleBody(saleId, paddle), exposure, openLots }
}

function ownPaddleBody(saleId: SaleId, paddle: PaddleView): PaddleBody {
  const { bidderId, deposit, exposure, limit, openLots, paddle: number, status, won } = paddle
  return {
    saleId,
    bidderId,
    paddle: number,
    status,
    ...(limit !== undefined && { limit }),
    exposure,
    won,
    ...(deposit !== undefined && { deposit }),
    openLots,
  }
}
