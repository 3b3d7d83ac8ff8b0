import { assert } from '../../../lib/runtime/assert.ts'
import { showsRanks } from '../../../protocol/auctions/formats.ts'
import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import { correctedEventsMax } from '../../../protocol/auctions/retractions.ts'
import type { BidsBody } from '../../../protocol/http/http-answers.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { type AuctionId, isId, type SaleId, type ServerId, type SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { AuctionView, Cluster, Command, Expected, SaleView } from '../../../state-cluster/engine.ts'
import { reads, termsFault } from '../../../state-cluster/engine.ts'
import { chooseListedAs } from '../access/listed-as.ts'
import { missingAnswer, missingAuction } from '../access/missing-auction.ts'
import { findPreview, pickStaffRole, readChanged } from '../access/sale-access.ts'
import { hasRole } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import type { ServerConfig } from '../config.ts'
import { wireView } from '../frames/frames.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../http/answers.ts'
import { actorOf, identityOf, propose, requestOf } from '../http/call-parts.ts'
import { auctionIdOf } from '../http/derived-ids.ts'
import type { Call, Handlers, Outcome } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { listAuctions } from './auction-lists.ts'
import { buildPrivate, buildTerms } from './auction-terms.ts'
import { BidList } from './bid-list.ts'
import { createInCurrency } from './default-currency.ts'
import { guardEnding } from './ending-guard.ts'

export interface AuctionContext {
  readonly config: ServerConfig
  readonly cluster: Cluster
  /** Tells the conductor of a deadline that may be earlier than the ones it knows. */
  readonly bidChanged: (subject: string, auctionId: AuctionId) => void
  readonly paddleBidChanged: (saleId: SaleId, paddle: number) => void
  readonly dueAt: (auctionId: AuctionId, atMs: number) => void
}

/** The auctioneer's actions on a lot. */
export function lotHandlers(context: AuctionContext) {
  return {
    openLot: (call, body) =>
      change(context, call, (base) => ({ type: 'open_lot', ...base, ...conditionsOf(body) })),
    reopenLot: (call, { override = [], ...body }) =>
      change(context, call, (base) => ({
        type: 'reopen_lot',
        ...base,
        ...conditionsOf(body),
        ...(override.length > 0 && { override }),
      })),
    retractBid: (call, body) =>
      change(context, call, (base) => ({ type: 'retract_bid', ...base, ...conditionsOf(body) })),
    restartLot: (call, body) =>
      change(context, call, (base) => ({ type: 'restart_lot', ...base, ...conditionsOf(body) })),
    async removeBids(call, { bidderId, ...body }) {
      const answer = await change(context, call, (base) => ({
        type: 'remove_bids',
        ...base,
        bidderId,
        ...conditionsOf(body),
      }))
      if (answer.status < 300) context.bidChanged(bidderId, call.params['id'] as AuctionId)
      return answer
    },
    async removeSaleBids(call, body, { id: saleId }) {
      const command: Command = { type: 'remove_sale_bids', ...actorOf(call), saleId, ...body }
      const reply = await propose(
        call.cluster,
        call.cluster.groupOf(saleId as string as AuctionId),
        command,
        call.span,
      )
      return reply.ok ? jsonAnswer(200, { accepted: true }) : rejectionAnswer(reply)
    },
    executeWrittenBid: (call, { expect, ...body }) =>
      change(context, call, (base) => ({
        type: 'execute_written_bid',
        ...base,
        ...body,
        ...(expect && conditionsOf({ expect })),
      })),
    setAskingBid: (call, { amount, ...body }) =>
      change(context, call, (base) => ({ type: 'set_asking_bid', ...base, amount, ...conditionsOf(body) })),
    async placeFloorBid(call, { amount, paddle = 0, source, ...body }) {
      const answer = await change(context, call, (base) => ({
        type: 'place_floor_bid',
        ...base,
        paddle,
        amount,
        ...pickMultiplier(body),
        ...(source === 'telephone' && { byTelephone: true }),
        ...conditionsOf(body),
      }))

      // Any other bid has an event, which names its bidder to the servers.
      const saleId = lotOfId(call.params['id'] as AuctionId)?.saleId
      const isHidden = answer.status < 300 && JSON.parse(answer.body as string).bidCount === 0
      if (saleId && paddle > 0 && isHidden) context.paddleBidChanged(saleId, paddle)
      return answer
    },
    hammerLot: async (call, { belowReserve, paddle, ...body }) =>
      (await guardLot(call, body.unlessReconnecting, { isHammer: true })) ??
      change(context, call, (base) => ({
        type: 'hammer_lot',
        ...base,
        ...(paddle !== undefined && { paddle }),
        ...(belowReserve && { belowReserve }),
        ...conditionsOf(body),
      })),
    passLot: async (call, body) =>
      (await guardLot(call, body.unlessReconnecting, { isHammer: true })) ??
      change(context, call, (base) => ({ type: 'pass_lot', ...base, ...conditionsOf(body) })),
    enterPaperResult: async (call, { belowReserve, overrides, unlessReconnecting, ...body }) =>
      (await guardLot(call, unlessReconnecting)) ??
      change(context, call, (base) => ({
        type: 'enter_paper_result',
        ...base,
        ...body,
        ...(belowReserve && { belowReserve }),
        ...(overrides && { overrides }),
      })),
    announce: (call, body) => change(context, call, (base) => ({ type: 'announce', ...base, ...body })),
  } satisfies Partial<Handlers>
}

export function auctionHandlers(context: AuctionContext) {
  const manage =
    (type: 'close_auction' | 'cancel_auction' | 'pause_auction' | 'resume_auction') =>
    (call: Call, terms: HttpBodyOf<'manageAuction'>): Outcome =>
      change(context, call, (base) => ({ type, ...base, ...conditionsOf(terms) }))
  const end =
    (type: 'close_auction' | 'cancel_auction') =>
    async (call: Call, terms: HttpBodyOf<'endAuction'>): Promise<HttpAnswer> =>
      (await guardLot(call, terms.unlessReconnecting)) ?? manage(type)(call, terms)
  return {
    listAuctions,
    createAuction: (call, body) => createSingleAuction(context, call, body),
    showAuction: (call) => withAuction(call, (id) => showAuction(call, id)),
    listBids: (call) => withAuction(call, (id) => listBids(call, id)),

    closeAuction: end('close_auction'),
    cancelAuction: end('cancel_auction'),
    cancelAuctionByOldPath: end('cancel_auction'),
    pauseAuction: manage('pause_auction'),
    resumeAuction: manage('resume_auction'),
    extendAuction: (call, { byMs, ...terms }) =>
      change(context, call, (base) => ({ type: 'extend_auction', ...base, byMs, ...conditionsOf(terms) })),
  } satisfies Partial<Handlers>
}

function createSingleAuction(
  context: AuctionContext,
  call: Call,
  body: HttpBodyOf<'createAuction'>,
): Promise<HttpAnswer> {
  const auctionId = auctionIdOf(subjectOf(identityOf(call)), call.requestId)
  return createInCurrency(context, {
    named: body.currency,
    readCreated: async () => (await context.cluster.read(reads.auction, { auctionId }))?.currency,
    create: (currency) => createAuction(context, call, { ...body, currency }, auctionId),
  })
}

export async function createAuction(
  context: AuctionContext,
  call: Call,
  body: Parameters<typeof buildTerms>[0] & { readonly currency: string },
  auctionId: AuctionId,
  sale?: SaleView,
): Promise<HttpAnswer> {
  const { config, cluster } = context
  const subject = subjectOf(identityOf(call))
  const terms = buildTerms(body, body.currency)
  // Reject invalid terms before they reach the log. The state machine would reject them in any state.
  const fault = termsFault(terms)
  if (fault !== undefined) return problemAnswer('terms_invalid', { detail: fault })
  const serverId = config.serverId as ServerId
  const owner = sale ? {} : { listedAs: chooseListedAs(identityOf(call)) }
  const command: Command = {
    type: 'create_auction',
    subject,
    ...requestOf(call),
    auctionId,
    serverId,
    terms: { ...terms, ...owner },
    ...buildPrivate(body),
    ...(sale && pickStaffRole(identityOf(call), sale)),
  }
  const reply = await propose(cluster, cluster.groupOf(auctionId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  const view = await readChanged(call, auctionId)
  if (view === undefined) return problemAnswer('auction_not_found')
  if (!view.draft) context.dueAt(auctionId, view.status === 'scheduled' ? view.opensAt : view.closesAt)
  return jsonAnswer(201, view, { Location: `/auctions/${auctionId}` })
}

async function showAuction({ cluster, identity }: Call, auctionId: AuctionId): Promise<HttpAnswer> {
  const view = await cluster.read(reads.auction, { auctionId })
  if (view === undefined) {
    const preview = await findPreview({ cluster, identity }, auctionId)
    return preview ? jsonAnswer(200, preview) : missingAnswer(await missingAuction(cluster, auctionId))
  }
  const isBidder = identity !== undefined && hasRole(identity, 'bidder')
  const you = isBidder
    ? await cluster.read(reads.standing, { auctionId, bidderId: subjectOf(identity) })
    : undefined
  const ranking = showsRanks(view)
    ? await cluster.read(reads.ranking, {
        auctionId,
        ...(identity !== undefined && { subject: subjectOf(identity) }),
        operator: hasRole(identity, 'operator'),
      })
    : undefined
  return jsonAnswer(200, wireView(view, you, ranking))
}

/** Pages over the auction's events, so a page may have fewer bids than its limit, or none. */
async function listBids(
  { cluster, identity, query: { after, limit } }: Call<HttpQueryOf<'bids'>>,
  auctionId: AuctionId,
): Promise<HttpAnswer> {
  const view = await cluster.read(reads.auction, { auctionId })
  if (view === undefined) return missingAnswer(await missingAuction(cluster, auctionId))
  const list = new BidList()
  const { bids } = list
  let from = Math.max(after, view.relistedSeq ?? 0)
  let isAtEnd = false
  // A correction may come long after the page's bids, unless every later event is a bid.
  const mayBeCorrected = (): boolean => {
    const { bidCount = 0, seq = 0 } = bids.at(-1) ?? {}
    return from <= correctedEventsMax && view.seq - seq > view.bidCount - bidCount
  }
  while ((bids.length <= limit || mayBeCorrected()) && !isAtEnd) {
    const events = await cluster.read(reads.events, { auctionId, afterSeq: from, limit: pageLimitMax })
    list.add(events)
    from = events.at(-1)?.seq ?? from
    isAtEnd = events.length < pageLimitMax
  }
  const shown = list.listEntries(identity, limit)
  const last = shown.at(-1)
  const answer: BidsBody = {
    bids: shown,
    ...(bids.length > limit && last !== undefined ? { next: last.seq } : {}),
  }
  return jsonAnswer(200, answer)
}

function conditionsOf({ expect, reason }: HttpBodyOf<'manageAuction'>): {
  expected?: Expected
  reason?: string
} {
  const given = reason === undefined ? {} : { reason }
  if (expect === undefined) return given
  const { seq, closesAt } = expect
  return {
    ...given,
    expected: {
      ...(seq === undefined ? {} : { seq }),
      ...(closesAt === undefined ? {} : { closesAtMs: closesAt }),
    },
  }
}

type ManagedFields = {
  readonly subject: SubjectId
  readonly requestId: Call['requestId']
  readonly ageMs?: number
  readonly auctionId: AuctionId
  readonly operator: boolean
}

async function change(
  context: AuctionContext,
  call: Call,
  commandOf: (base: ManagedFields) => Command,
): Promise<HttpAnswer> {
  const { cluster } = context
  const auctionId = call.params['id'] as AuctionId
  const reply = await propose(
    cluster,
    cluster.groupOf(auctionId),
    commandOf({ ...actorOf(call), auctionId }),
    call.span,
  )
  if (!reply.ok) return rejectionAnswer(reply)
  return jsonAnswer(200, wireView(await viewOf(call.cluster, auctionId)))
}

/** Guards a request that ends the auction of its path. */
function guardLot(
  { cluster, params }: Call,
  unlessReconnecting: boolean | undefined,
  { isHammer = false } = {},
): Promise<HttpAnswer | undefined> {
  const auctionId = params['id'] as AuctionId
  return guardEnding(cluster, { within: { auctionId }, isHammer }, unlessReconnecting)
}

async function viewOf(cluster: Cluster, auctionId: AuctionId): Promise<AuctionView> {
  const view = await cluster.read(reads.auction, { auctionId })
  assert(view !== undefined, 'an auction that a reply named can be read')
  return view
}

/** Calls `use` with the auction id from the path. A malformed id is reported as an unknown auction. */
export function withAuction<Answer>(call: Call, use: (auctionId: AuctionId) => Answer): Answer | HttpAnswer {
  const id = call.params['id']
  return isId(id) ? use(id as AuctionId) : problemAnswer('auction_not_found')
}
