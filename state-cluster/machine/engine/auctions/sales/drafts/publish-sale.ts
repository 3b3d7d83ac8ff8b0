/**
 * publish_sale makes a draft sale public. publish_lots and the owners' heartbeats then turn its lots into auctions, a few
 * per command and in catalogue order, so a publication holds up no bid and finishes even if its server dies.
 *
 * Replies: sale · sale_not_found · not_the_seller · state_changed · terms_invalid (a closing time has passed) ·
 * limit_exceeded, checked in this order. Events: act_done; those of creating each lot; sale_edited after the last lot.
 *
 * Source: docs/internals/spec.md DRAFT3.
 */

import { id } from '../../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId } from '../../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../../protocol/sales/lots.ts'
import { declareCommand } from '../../../../core/command.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { resent } from '../../../../core/requested.ts'
import { publishAct, reason } from '../../../house/acts.ts'
import { type AuctionTerms, bySchedule } from '../../commands.ts'
import { addAuction, hasCapacity } from '../../new-auction.ts'
import { termsFault } from '../../terms.ts'
import { recordConditions } from '../../versions.ts'
import { alignSaleGroups, refuseLargeGroups } from '../closing-groups.ts'
import { isCalled } from '../live/terms.ts'
import type { Draft } from '../lot-row.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { placeFault } from '../schedule.ts'
import { refusePastSection } from '../sections/edit-sections.ts'
import { termsOfSection } from '../sections/terms.ts'
import { byStaff, serverId, version } from './commands.ts'
import { draftTerms } from './draft-lots.ts'

type PublishLots = CommandOf<'publish_lots'>

const publishSaleCommand = declareCommand('publish_sale', 193, {
  ...byStaff,
  serverId,
  version,
  ...resent,
  reason,
}).as({
  /** Publishing a published sale changes nothing, so a retry is harmless. */
  request: {
    content: ({ saleId, version }) => [saleId, version ?? null],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
    isMade: ({ sales }, { saleId }) => (sales.get(saleId) ?? { stage: 'draft' }).stage !== 'draft',
  },
  run(context, command) {
    const { saleId, serverId, version } = command
    const { sales } = context.state
    const sale = sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!sale.hasStaff(command)) return refuse('not_the_seller')
    if (sale.stage === 'draft') {
      if (version !== undefined && version !== sale.version) return refuse('state_changed')
      const refusal = refusePublication(context, sale)
      if (refusal !== undefined) return refusal
      sales.setStage(sale, 'publishing')
      publishSaleAct(context, command.type, command)
      recordConditions(context, sale)
    }
    return publishLots(context, { type: 'publish_lots', saleId, serverId })
  },
})

function readDrafts(
  { sales }: DomainState,
  sale: Sale,
  limit: number,
): (readonly [AuctionId, AuctionTerms])[] {
  return sale.firstDrafts(limit).map((id) => [id, draftTerms(sale, sales.draftOf(id) as Draft)])
}

/** `field` is `closesAt` if the sale's closing time has passed, `durationMs` if lots have none, or the number of a lot whose times do not fit. */
function refusePublication(context: ApplyContext, sale: Sale): Rejected | undefined {
  const { atMs, state } = context
  const { closesAtMs } = sale.terms
  if (closesAtMs !== undefined && closesAtMs <= atMs)
    return { ok: false, code: 'terms_invalid', field: 'closesAt' }
  const past = refusePastSection(sale.terms, atMs)
  if (past !== undefined) return past
  const defaultsOf = ({ section }: AuctionTerms): Sale['terms'] => termsOfSection(sale.terms, section)
  const drafts = readDrafts(state, sale, sale.drafts.size)
  context.searched(drafts.length)
  const timed = drafts.filter(([, terms]) => !isCalled(terms.format, defaultsOf(terms)))
  if (
    timed.some(([, terms]) => defaultsOf(terms).closesAtMs === undefined && terms.durationMs === bySchedule)
  )
    return { ok: false, code: 'terms_invalid', field: 'durationMs' }
  const isMistimed = (terms: AuctionTerms): boolean =>
    terms.durationMs === bySchedule
      ? placeFault(terms, sale) !== undefined
      : (terms.opensAtMs ?? atMs) + terms.durationMs <= atMs
  const [mistimed] = timed.find(([, terms]) => isMistimed(terms)) ?? []
  if (mistimed !== undefined)
    return { ok: false, code: 'terms_invalid', field: lotOfId(mistimed)?.number ?? '' }
  const tags = new Set(drafts.flatMap(([, terms]) => terms.tags))
  if (!hasCapacity(state, drafts.length, [...tags])) return refuse('limit_exceeded')
  return refuseLargeGroups(drafts.map(([, terms]) => terms))
}

/** Publishes the next lots of a sale that is being published. */
const publishLotsCommand = declareCommand('publish_lots', 194, { saleId: id<SaleId>(), serverId }).as({
  mayRepeat: true,
  run: publishLots,
})

/** Rejects with `limit_exceeded` if others have used up the capacity meanwhile. Heartbeats resume when there is room. */
export function publishLots(context: ApplyContext, { saleId, serverId }: PublishLots): Reply {
  const sale = context.state.sales.get(saleId)
  if (sale === undefined || sale.stage === 'draft') return refuse('sale_not_found')
  const isStuck = sale.stage === 'publishing' && !publishStep(context, sale, serverId)
  return isStuck ? refuse('limit_exceeded') : { ok: true, type: 'sale', saleId }
}

/** Takes one step of the oldest publication that can continue. Returns whether another heartbeat should follow at once. */
export function continuePublishing(context: ApplyContext, serverId: ServerId): boolean {
  const { sales } = context.state
  return sales
    .beingPublished()
    .some((sale) =>
      context.runJob({ name: 'publish_lots', scopeId: sale.id }, () => publishStep(context, sale, serverId)),
    )
}

/** A lot whose own opening time has passed opens with its sale, and still closes when it was planned to. */
function keepPlannedClose({ atMs, state }: ApplyContext, sale: Sale, terms: AuctionTerms): AuctionTerms {
  const { durationMs, format, opensAtMs: plannedMs = atMs } = terms
  if (plannedMs >= atMs || format !== 'english' || !state.group.has('working_lists')) return terms
  const opensAtMs = Math.max(atMs, termsOfSection(sale.terms, terms.section).opensAtMs ?? 0)
  const kept = { ...terms, opensAtMs, durationMs: plannedMs + durationMs - opensAtMs }
  return kept.durationMs > 0 && termsFault(kept, state.limits) === undefined ? kept : terms
}

/** Returns `false`, and changes nothing, if there is no capacity for the next lot. */
function publishStep(context: ApplyContext, sale: Sale, serverId: ServerId): boolean {
  const { atMs, state } = context
  const { limits, sales, servers } = state
  const { conditionsVersion, drafts, id: saleId, sellerId, version } = sale
  const leftBefore = drafts.size
  for (const [auctionId, terms] of readDrafts(state, sale, limits.publishedLotsPerStep)) {
    const owner = hasCapacity(state, 1, terms.tags) ? servers.ownerFor(serverId, atMs) : undefined
    if (owner === undefined) return drafts.size < leftBefore
    addAuction(
      context,
      { auctionId, subject: sellerId, terms: keepPlannedClose(context, sale, terms) },
      owner,
      () =>
        publishAct(context, { act: 'create_auction', object: auctionId, actor: sellerId, role: 'seller' }),
    )
    context.gain(owner.id)
  }
  if (drafts.size > 0) return true
  sales.setStage(sale, undefined)
  alignSaleGroups(context, sale)
  context.publish({ type: 'sale_edited', saleId, atMs, version, conditionsVersion, fields: ['draft'] })
  return true
}

export const publishSaleCommands = [publishSaleCommand, publishLotsCommand] as const
