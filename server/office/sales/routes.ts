/**
 * HTTP handlers for sales: their terms, lots and paddles.
 *
 * A lot is an auction, so the auction routes create it, read it and take its bids. Only the bidder sees an
 * exposure that includes hidden amounts. Staff get `staffPaddleBody`.
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md SALE1 to SALE6, PADDLE1 to PADDLE10.
 */

import { type HttpBodyOf, paddleStatuses } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import {
  type AuctionId,
  type GroupId,
  isId,
  type SaleId,
  type ServerId,
  type SubjectId,
} from '../../../protocol/ids.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import type { DepositsBody, PaddlesBody } from '../../../protocol/sales/sale-answers.ts'
import {
  bySchedule,
  type Cluster,
  type Command,
  lotFault,
  patchSale,
  placeFault,
  reads,
  type SaleView,
  saleFault,
} from '../../../state-cluster/index.ts'
import { chooseListedAs } from '../../engine/access/listed-as.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { createInCurrency } from '../../engine/auctions/default-currency.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { wireView } from '../../engine/frames/frames.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, identityOf, propose, requestOf } from '../../engine/http/call-parts.ts'
import { saleIdOf } from '../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { addOtherDebts } from '../billing/customers/debtors.ts'
import { withTaxExemption } from '../billing/resale-routes.ts'
import {
  findErasedHolders,
  pickContact,
  readPaddleHolders,
  readPartnerNames,
  readPeople,
} from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'
import { maySeePerson } from '../directory/person-access.ts'
import {
  addCards,
  buildSalePatch,
  findTimeZoneFault,
  inferMode,
  narrowPermissions,
  ownPaddleBody,
  saleBody,
  staffPaddleBody,
} from './sale-bodies.ts'
import { listSales } from './sale-list.ts'

interface SaleContext extends DebtSources {
  readonly config: Pick<ServerConfig, 'defaultCurrency' | 'invoiceRecipientDays' | 'serverId' | 'smtpUrl'>
  readonly readAuctionTime: () => number
}

/** Creates an auction under this id. */
type CreateAuction = (
  call: Call,
  body: Omit<HttpBodyOf<'createLot'>, 'lot'> & { readonly currency: string },
  lotId: AuctionId,
  sale: SaleView,
) => Promise<HttpAnswer>

/** The maximum number of lots per response. It is small because each lot has its description. */
export const lotsPerPage = 100

export function saleHandlers(context: SaleContext, createAuction: CreateAuction) {
  const sourcesOf = ({ cluster }: Call): DebtSources => ({ cluster, orderDesk: context.orderDesk })
  return {
    createSale: (call, body) => createSale(context, call, body),
    listSales: (call) => listSales(call, context.readAuctionTime()),
    showSale: async (call, _, sale) =>
      jsonAnswer(200, await narrowPermissions(call, saleBody(sale, call.identity))),
    removeSale: (call) => removeSale(call.cluster, call),
    createLot: (call, { lot, ...body }, sale) => {
      const { id, terms } = sale
      const { currency = terms.currency, durationMs = bySchedule, format = 'english', opensAt = 0 } = body
      const timeFault = placeFault({ durationMs, format, opensAtMs: opensAt, section: body.section }, sale)
      if (timeFault !== undefined) return problemAnswer('field_invalid', { detail: timeFault })
      const detail = lotFault({ ...body, currency, format }, terms)
      return detail === undefined
        ? createAuction(call, { ...body, currency }, lotIdOf(id, lot), sale)
        : problemAnswer('terms_invalid', { detail })
    },
    listLots: (call, _, sale) => listLots(call.cluster, call, sale),
    enterSale: (call, body) => enterSale(call.cluster, call, body),
    showPaddle: (call, _, { id }) =>
      showOwnPaddle(call, id, 200, { isBrief: call.query.brief !== undefined }),
    admitBidder: (call, body) => admitBidder(sourcesOf(call), call, body, context.config),
    listPaddles: (call, _, sale) => listPaddles(sourcesOf(call), call, sale),
    recordDeposit: (call, body) => recordDeposit(sourcesOf(call), call, body),
    listDeposits: (call, _, sale) => listDeposits(sourcesOf(call), call, sale),
  } satisfies Partial<Handlers>
}

function createSale(context: SaleContext, call: Call, body: HttpBodyOf<'createSale'>): Promise<HttpAnswer> {
  const { cluster } = context
  const saleId = saleIdOf(subjectOf(identityOf(call)), call.requestId)
  return createInCurrency(context, {
    named: body.currency,
    readCreated: async () => (await cluster.read(reads.sale, { saleId }))?.terms.currency,
    create: (currency) => proposeSale(cluster, call, { ...body, currency }, saleId),
  })
}

async function proposeSale(
  cluster: Cluster,
  call: Call,
  body: HttpBodyOf<'createSale'> & { readonly currency: string },
  saleId: SaleId,
): Promise<HttpAnswer> {
  const subject = subjectOf(identityOf(call))
  const { auctioneers, currency, draft, needsApproval, title, ...others } = body
  const defaults = { title, currency, charges: noCharges, needsApproval, auctioneers }
  const terms = patchSale(defaults, buildSalePatch({ ...inferMode(others), ...others }))
  const fault = saleFault(terms) ?? findTimeZoneFault(others)
  if (fault !== undefined) return problemAnswer('terms_invalid', { detail: fault })
  const command = {
    type: 'create_sale',
    subject,
    ...requestOf(call),
    saleId,
    terms,
    ...(draft === true && { isDraft: true as const }),
    listedAs: chooseListedAs(identityOf(call)),
  } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  const sale = await call.cluster.read(reads.sale, { saleId })
  // The sale's creator may have removed it in the meantime.
  if (sale === undefined) return problemAnswer('sale_not_found')
  return jsonAnswer(201, saleBody(sale, call.identity), { Location: `/sales/${saleId}` })
}

async function removeSale(cluster: Cluster, call: Call): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const reply = await propose(cluster, groupOf(cluster, saleId), {
    type: 'remove_sale',
    ...actorOf(call),
    saleId,
  })
  return reply.ok ? { status: 204, headers: {}, body: '' } : rejectionAnswer(reply)
}

async function listLots(
  cluster: Cluster,
  { query: { after, limit } }: Call<HttpQueryOf<'lots'>>,
  { id: saleId, stage }: SaleView,
): Promise<HttpAnswer> {
  const isDraft = stage === 'draft'
  const page = await cluster.read(isDraft ? reads.previews : reads.lots, {
    saleId,
    limit: Math.min(limit, lotsPerPage),
    ...(after !== undefined && { after }),
  })
  if (page === undefined) return problemAnswer('sale_not_found')
  const { lots, next } = page
  return jsonAnswer(200, {
    lots: lots.map((view) => ({ ...wireView(view), ...(isDraft && { draft: true }) })),
    ...(next !== undefined && { next }),
  })
}

async function enterSale(
  cluster: Cluster,
  call: Call,
  { conditionsVersion }: HttpBodyOf<'enterSale'>,
): Promise<HttpAnswer> {
  const subject = subjectOf(identityOf(call))
  const saleId = call.params['id'] as SaleId
  if (!isId(saleId)) return problemAnswer('sale_not_found')
  const accepts = conditionsVersion !== undefined && { conditionsVersion }
  const command = { type: 'enter_sale', subject, ...requestOf(call), saleId, ...accepts } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  await keepPerson(cluster, subject)
  return showOwnPaddle(call, saleId, 201)
}

/** A person with a paddle is never displaced or forgotten. */
async function keepPerson(cluster: Cluster, buyerId: SubjectId): Promise<void> {
  const [person] = await readPeople(cluster, [buyerId])
  if (person?.isKept === false) await cluster.propose(firstGroup(cluster), { type: 'keep_buyer', buyerId })
}

async function admitBidder(
  sources: DebtSources,
  call: Call,
  { limit, reinvoice = false, status, taxExempt, ...body }: HttpBodyOf<'admitBidder'>,
  config: SaleContext['config'],
): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  const { bidderId, number, reason } = body
  if (status === undefined && (taxExempt === undefined || limit !== undefined || number !== undefined))
    return problemAnswer('field_invalid', { detail: `status must be one of ${paddleStatuses.join(', ')}` })

  const admit = async () =>
    status && (await proposeAdmission(call, { ...body, saleId, status }, limit, config))
  const show = () => showPaddleToStaff(sources, call, saleId, bidderId)
  if (taxExempt === undefined) return (await admit()) ?? show()
  return withTaxExemption(
    call,
    { config, reinvoice },
    { bidderId, isExempt: taxExempt, ...(reason !== undefined && { reason }) },
    admit,
    show,
  )
}

/** Resolves with the response if the decision is refused. */
async function proposeAdmission(
  call: Call,
  decision: Pick<Extract<Command, { readonly type: 'admit_bidder' }>, 'bidderId' | 'saleId' | 'status'>,
  limit: HttpBodyOf<'admitBidder'>['limit'],
  { serverId, smtpUrl }: SaleContext['config'],
): Promise<HttpAnswer | undefined> {
  const { cluster } = call
  const holder = actorOf(call)
  const isKnown = !holder.operator && (await maySeePerson(cluster, identityOf(call), decision.bidderId))
  const mail = smtpUrl !== undefined && { mailThrough: serverId as ServerId }
  const groupId = groupOf(cluster, decision.saleId)
  const command = {
    type: 'admit_bidder',
    ...holder,
    ...decision,
    ...(typeof limit === 'number' && { limit }),
    ...(limit === undefined && { keepsLimit: true as const }),
    ...(isKnown && { isKnown }),
    ...mail,
  } as const
  const reply = await propose(cluster, groupId, command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  await keepPerson(cluster, decision.bidderId)
  return undefined
}

async function recordDeposit(
  sources: DebtSources,
  call: Call,
  body: HttpBodyOf<'recordDeposit'>,
): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  const { cluster } = sources
  const command = { type: 'record_deposit', ...actorOf(call), saleId, ...body } as const
  const reply = await propose(cluster, groupOf(cluster, saleId), command, call.span)
  return reply.ok
    ? showPaddleToStaff(sources, call, saleId, body.bidderId)
    : rejectionAnswer(reply, { details: { over_limit: depositInUse } })
}

const depositInUse =
  "the deposit covers the bidder's open bids: wait until those lots are over, or first give the bidder a limit of its own"

async function listDeposits(
  sources: DebtSources,
  call: Call<HttpQueryOf<'numbered'>>,
  sale: SaleView,
): Promise<HttpAnswer> {
  const { cluster } = sources

  const { after, limit } = call.query
  const page = await cluster.read(reads.deposits, { saleId: sale.id, after, limit })
  const found = page?.deposits ?? []
  const holders = await readPaddleHolders(sources, identityOf(call), sale.id, found)
  const answer: DepositsBody = {
    deposits: found.map(({ atMs: at, disclosure: _, ...deposit }) => ({
      ...deposit,
      ...pickContact(holders.get(deposit.bidderId)),
      at,
    })),
    ...(found.length === limit && { next: after + limit }),
  }
  return jsonAnswer(200, answer)
}

async function listPaddles(
  sources: DebtSources,
  call: Call<HttpQueryOf<'paddles'>>,
  sale: SaleView,
): Promise<HttpAnswer> {
  const { cluster } = sources

  const { id } = sale
  const { after, limit, lot } = call.query
  const found =
    lot === undefined
      ? ((await cluster.read(reads.paddles, { saleId: id, after, limit })) ?? []).map((paddle) => ({
          paddle,
        }))
      : await cluster.read(reads.lotPaddles, { auctionId: lotIdOf(id, lot), after, limit })
  const views = found.map(({ paddle }) => paddle)
  const holders = await readPaddleHolders(sources, identityOf(call), id, views)
  const erased = await findErasedHolders(cluster, views, holders)
  const paddles = found.map(({ paddle, ...alias }) => ({
    ...staffPaddleBody(call.identity, sale, paddle),
    ...pickContact(holders.get(paddle.bidderId)),
    ...(erased.has(paddle.bidderId) && { isErased: true as const }),
    ...alias,
  }))
  const last = paddles.at(-1)
  const answer: PaddlesBody = {
    paddles: await addCards(cluster, lot === undefined ? await addOtherDebts(call, sale, paddles) : paddles),
    ...(paddles.length >= limit && last !== undefined && { next: last.paddle }),
  }
  return jsonAnswer(200, answer)
}

async function showOwnPaddle(
  call: Call,
  saleId: SaleId,
  status = 200,
  { isBrief = false } = {},
): Promise<HttpAnswer> {
  const paddle = await call.cluster.read(reads.paddle, { saleId, bidderId: subjectOf(identityOf(call)) })
  if (paddle === undefined)
    return problemAnswer('not_admitted', {
      detail: 'you have no paddle: request one with POST /sales/:id/paddle',
    })

  const bids = isBrief && paddle.limit === undefined ? { exposure: paddle.won, openLots: [] } : paddle
  const [body] = await addCards(call.cluster, [ownPaddleBody(saleId, paddle, bids)])
  const partnerNames = await readPartnerNames(call.cluster, paddle)
  return jsonAnswer(status, { ...body, ...(partnerNames.length > 0 && { partnerNames }) })
}

async function showPaddleToStaff(
  sources: DebtSources,
  call: Call,
  saleId: SaleId,
  bidderId: SubjectId,
): Promise<HttpAnswer> {
  const [sale, paddle] = await Promise.all([
    sources.cluster.read(reads.sale, { saleId }),
    sources.cluster.read(reads.paddle, { saleId, bidderId }),
  ])
  // A paddle disappears only with its sale.
  if (sale === undefined || paddle === undefined) return problemAnswer('sale_not_found')
  const holders = await readPaddleHolders(sources, identityOf(call), saleId, [paddle])
  const [body] = await addCards(call.cluster, [staffPaddleBody(call.identity, sale, paddle)])
  return jsonAnswer(200, { ...body, ...pickContact(holders.get(bidderId)) })
}

/** The Raft group of a sale and all its lots. */
export const groupOf = (cluster: Cluster, saleId: SaleId): GroupId =>
  cluster.groupOf(saleId as string as AuctionId)
