/**
 * HTTP handlers of the ledger: checkpoints, tiles, receipts and audits.
 *
 * Only a bid's own bidder and auditors get its secret parts. An auditor gets maximum bids and the reserve
 * only after the auction has ended. Source: docs/guides/ledger.md; docs/internals/spec.md LEDGER7, LEDGER8,
 * AUDIT2.
 */

import { sha256 } from '../../../lib/runtime/signatures.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { type AuctionId, type GroupId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type {
  AuditBody,
  AuditNames,
  BuyerDataBody,
  LedgerBody,
  OutcomeBody,
} from '../../../protocol/ledger/answers.ts'
import { type EarlierSigners, writePolicy } from '../../../protocol/ledger/checkpoint.ts'
import { type Entry, openEntry, writeReceipt } from '../../../protocol/ledger/entry.ts'
import { tileWidth } from '../../../protocol/ledger/merkle.ts'
import { attachVersions } from '../../../protocol/ledger/promised.ts'
import { auditLines } from '../../../protocol/operations/audit-lines.ts'
import type { ledgerOperations } from '../../../protocol/operations/ledger.ts'
import { type Cluster, type PlacedEvent, reads } from '../../../state-cluster/engine.ts'
import { may } from '../access/policy.ts'
import { owns, subjectOf } from '../auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { FindOrderDesk, PastSigners } from '../server-options.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { type AuditQuery, auditPage, bidderOf, ledBy } from './audit-pages.ts'
import { type AuditDirectory, readNewestEvents } from './newest-events.ts'
import { notFound, type Prover } from './prover.ts'
import { findBoundVersions, readConditions, readLotVersions } from './version-pages.ts'

/** The fields of events whose ids get names. */
const namedFields = ['actor', 'auctionId', 'bidderId', 'home', 'object', 'person', 'saleId', 'sellerId']

export interface LedgerContext {
  readonly cluster: Cluster
  readonly orderDesk?: FindOrderDesk
  readonly listSigners?: () => readonly PastSigners[]
  readonly auditDirectory?: AuditDirectory | undefined
}

export function ledgerHandlers(
  context: LedgerContext,
  prover: Prover,
): Pick<Handlers, keyof typeof ledgerOperations> {
  const ledger = new LedgerRoutes(context, prover)
  const { admitted } = prover
  return {
    showLedger: admitted(() => ledger.overview()),
    showCheckpoint: admitted((call) => ledger.checkpoint(call)),
    showTile: admitted((call) => ledger.tile(call)),
    proveConsistency: admitted((call) => ledger.consistency(call)),
    readAudit: admitted((call) => ledger.audit(call)),
    showReceipt: admitted((call) => ledger.receipt(call)),
    showOutcome: admitted((call) => ledger.outcome(call)),
    listVersions: admitted((call) => ledger.versions(call)),
    listConditions: admitted((call) => ledger.conditions(call)),
    showBuyerData: admitted((call) => buyerData(call.cluster, call)),
  }
}

class LedgerRoutes {
  readonly #context: LedgerContext
  readonly #prover: Prover

  constructor(context: LedgerContext, prover: Prover) {
    this.#context = context
    this.#prover = prover
  }

  async overview(): Promise<HttpAnswer> {
    const all = await Promise.all(this.#context.cluster.groups.map((groupId) => this.#prover.signed(groupId)))
    const policy = writePolicy({
      origins: all.map(({ origin }) => origin),
      keys: [...new Set(all.flatMap(({ keys }) => keys))],
      quorum: Math.min(...all.map(({ quorum }) => quorum)),
      earlier: listEarlier(this.#context.listSigners?.() ?? [], all),
    })
    const groups = all.map(({ note: checkpoint, size }, group) => ({ group, size, checkpoint }))
    return jsonAnswer(200, { policy, groups, forks: all.flatMap(({ forks }) => forks) } satisfies LedgerBody)
  }

  async checkpoint(call: Call): Promise<HttpAnswer> {
    return plainAnswer((await this.#prover.signed(this.#groupOf(call))).note)
  }

  async tile(call: Call): Promise<HttpAnswer> {
    const path = /^(\d)\/((?!x000)(?:x\d{3}\/){0,3}\d{3})(?:\.p\/([1-9]\d{0,2}))?$/.exec(
      call.params['rest'] ?? '',
    )
    const [, level, digits = '', part] = path ?? []
    if (path === null || Number(part) >= tileWidth) notFound('this is not the path of a tile')
    const place = {
      level: Number(level),
      index: Number(digits.replace(/\D/g, '')),
      width: Number(part ?? tileWidth),
    }
    const tile = await this.#prover.cluster.read(reads.tile, { groupId: this.#groupOf(call), ...place })
    return plainAnswer(tile ?? notFound('the ledger has no such tile yet'))
  }

  async consistency(call: Call<HttpQueryOf<'consistency'>>): Promise<HttpAnswer> {
    const proof = await this.#prover.cluster.read(reads.consistencyProof, {
      groupId: this.#groupOf(call),
      ...call.query,
    })
    return jsonAnswer(200, {
      proof: proof ?? notFound('the ledger cannot prove growth between these two sizes'),
    })
  }

  async receipt(call: Call<HttpQueryOf<'receipt'>>): Promise<HttpAnswer> {
    const auctionId = idOf(call) as AuctionId
    const { disclose, seq, versions } = call.query
    const placed =
      (await this.#prover.cluster.read(reads.eventAt, { auctionId, seq })) ??
      notFound('there is no such auction, or no such event in it')
    const isOwn = owns(call.identity, bidderOf(placed.event))
    return plainAnswer(
      await this.#receiptOf(auctionId, placed, { disclose: isOwn ? disclose : 'none', versions }),
    )
  }

  async outcome(call: Call<HttpQueryOf<'outcome'>>): Promise<HttpAnswer> {
    const auctionId = idOf(call) as AuctionId
    const found = await this.#prover.cluster.read(reads.outcome, {
      auctionId,
      bidderId: subjectOf(identityOf(call)),
    })
    const {
      decidedBy,
      own,
      rule = '',
    } = found ??
    notFound(
      'the ledger has no bid of yours in this auction: an absentee bid enters it when the lot opens, and a sealed bid at the close',
    )
    const receipt = await this.#receiptOf(auctionId, own, call.query)
    const lost = decidedBy && {
      rule,
      receipt: await this.#receiptOf(auctionId, decidedBy, { ...call.query, disclose: 'none' }),
    }
    return jsonAnswer(200, { receipt, ...(lost && { lost }) } satisfies OutcomeBody)
  }

  async versions(call: Call<HttpQueryOf<'versions'>>): Promise<HttpAnswer> {
    const auctionId = idOf(call) as AuctionId
    const { version = 1 } =
      (await call.cluster.read(reads.auction, { auctionId })) ?? notFound('there is no such auction')
    return jsonAnswer(200, await readLotVersions(call.cluster, auctionId, call.query.after, version))
  }

  async conditions({ cluster, params: { id }, query }: Call<HttpQueryOf<'versions'>>): Promise<HttpAnswer> {
    const sale = isId(id) ? await cluster.read(reads.sale, { saleId: id as SaleId }) : undefined
    if (sale === undefined || sale.stage === 'draft') return problemAnswer('sale_not_found')
    return jsonAnswer(200, await readConditions(cluster, sale, query.after))
  }

  async audit(call: Call<HttpQueryOf<'audit'>>): Promise<HttpAnswer> {
    const groupId = this.#groupOf(call)
    const id = idOf(call)
    const { after, before, bidder, limit, size } = call.query
    const { base } = await this.#prover.ledgerOf(groupId)
    const auction = await this.#prover.cluster.read(reads.auction, { auctionId: id as AuctionId })
    const isAuction = auction !== undefined
    const range = { after: Math.max(after, base), upTo: base + size, limit }
    const query = { groupId, id, isAuction, bidder, ...range }
    const { events, next, related } =
      before === undefined
        ? await auditPage(this.#prover.cluster, query)
        : await this.#readBefore(call, query, { base, before })

    const ofAuditor = isOver(auction) ? 'all' : 'party'
    const entries = await this.#prover.prove(
      groupId,
      size,
      may(call.identity, 'people.manage') ? events : await this.#withoutOpenOffers(events),
      may(call.identity, 'secrets.read') ? ofAuditor : 'none',
    )

    const isFirstPage = groupId === 0 && (before === undefined ? after === 0 : before >= size)
    const more = !isAuction && isFirstPage ? await this.#auctionsOf(id) : []
    return jsonAnswer(200, {
      entries,
      related: [...related, ...more],
      ...(next !== undefined && { next }),
      ...(before !== undefined && { names: await this.#readNames(call, entries) }),
      ...(before !== undefined && isFirstPage && { lines: Object.fromEntries(auditLines) }),
    } satisfies AuditBody)
  }

  /** `before` and `next` are indexes of leaves, because a client does not know the ledger's first position. */
  async #readBefore(
    call: Call<HttpQueryOf<'audit'>>,
    query: AuditQuery,
    { base, before }: { readonly base: number; readonly before: number },
  ) {
    const { acts, person } = call.query
    const page = await readNewestEvents(this.#prover.cluster, {
      ...query,
      upTo: Math.min(query.upTo, base + before),
      signedUpTo: query.upTo,
      acts: acts?.split(','),
      personIds: person && ((await this.#context.auditDirectory?.listIds(call, person)) ?? [person]),
    })
    return { ...page, next: page.next === undefined ? undefined : page.next - base }
  }

  /** Only disclosed fields are read, so that a name reveals no secret. */
  async #readNames(call: Call, entries: readonly Entry[]): Promise<AuditNames> {
    const ids = entries.flatMap((entry) => {
      const { event } = openEntry(sha256, entry)
      return namedFields.map((name) => event[name]).filter((id) => typeof id === 'string')
    })
    return (await this.#context.auditDirectory?.readNames(call, ids)) ?? { people: [], sales: [] }
  }

  /** Leaves out the bids of ranked auctions that are not over. Their leaves hold the amount in the clear (RANK4). */
  async #withoutOpenOffers(events: readonly PlacedEvent[]): Promise<readonly PlacedEvent[]> {
    const ids = new Set(events.flatMap(({ event }) => (event.type === 'offer_made' ? [event.auctionId] : [])))
    const open = new Set<AuctionId>()
    for (const auctionId of ids) {
      const auction = await this.#prover.cluster.read(reads.auction, { auctionId })
      if (auction !== undefined && !isOver(auction)) open.add(auctionId)
    }
    return events.filter(({ event }) => event.type !== 'offer_made' || !open.has(event.auctionId))
  }

  /** Finds the auctions related to an order id or a bidder id that the id's own streams do not mention. */
  async #auctionsOf(id: string): Promise<AuditBody['related']> {
    // The audit must still work while the orders database is down.
    const order = await this.#context
      .orderDesk?.()
      ?.order(id)
      .catch((error: unknown) => {
        if (Object(error).retryable !== true) throw error
      })
    return order ? [{ id: order.auctionId }] : await ledBy(this.#prover.cluster, id as SubjectId)
  }

  #groupOf({ params }: Call): GroupId {
    return (
      this.#context.cluster.groups.find((groupId) => String(groupId) === params['group']) ??
      notFound('there is no such group')
    )
  }

  async #receiptOf(
    auctionId: AuctionId,
    placed: PlacedEvent,
    { disclose, versions }: HttpQueryOf<'outcome'>,
  ): Promise<string> {
    const groupId = this.#context.cluster.groupOf(auctionId)
    const { base } = await this.#prover.ledgerOf(groupId)
    const found = versions === 'omit' ? [] : await findBoundVersions(this.#prover.cluster, auctionId, placed)
    const bound = found.filter(({ position }) => position > base)
    // A lot's first version follows a bid that came in the same log entry.
    const { note, size } = await this.#prover.signed(
      groupId,
      Math.max(...[placed, ...bound].map(({ position }) => position)),
    )
    const [entry, ...attached] = await this.#prover.prove(groupId, size, [placed, ...bound], disclose)
    return attachVersions(writeReceipt(entry as Entry, note), attached)
  }
}

/** Leaves out the sets of signers whose checkpoints the present keys cover anyway. */
function listEarlier(past: readonly PastSigners[], present: readonly EarlierSigners[]): EarlierSigners[] {
  return past.flatMap(({ keys, origin, quorum, size }) => {
    const now = present.find((one) => one.origin === origin)
    const isCovered = now !== undefined && quorum >= now.quorum && keys.every((key) => now.keys.includes(key))
    if (isCovered || keys.length < quorum) return []
    // Nobody noted where a ledger ended that a recovery has left behind.
    return [{ origin, keys, quorum, size: size ?? now?.size ?? Number.MAX_SAFE_INTEGER }]
  })
}

async function buyerData(cluster: Cluster, call: Call): Promise<HttpAnswer> {
  const id = idOf(call)
  const buyer = await cluster.read(reads.buyer, { buyerId: id as SubjectId })
  const main = buyer?.endpoint ?? buyer?.pausedEndpoint
  const webhooks = [main ?? [], ...(buyer?.endpoints ?? []).map(({ url }) => url)].flat()
  return jsonAnswer(200, {
    id,
    ...(buyer && { name: buyer.name }),
    interests: buyer?.interests ?? [],
    webhooks,
  } satisfies BuyerDataBody)
}

const isOver = (auction: { readonly status: string } | undefined): boolean =>
  ['sold', 'passed', 'cancelled'].includes(auction?.status ?? '')

function idOf({ params: { id } }: Call): string {
  return isId(id) ? id : notFound('this is not an id')
}

/**
 * Nothing is cached, not even tiles, because a cluster restored from a backup serves different content at the
 * same URLs.
 */
function plainAnswer(body: string | Uint8Array): HttpAnswer {
  const type = typeof body === 'string' ? 'text/plain; charset=utf-8' : 'application/octet-stream'
  return {
    status: 200,
    headers: { 'Content-Type': type, 'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff' },
    body,
  }
}
