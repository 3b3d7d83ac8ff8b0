/**
 * Collects what happens to all lots of a group in one stream, from which the site's webhooks are served.
 *
 * A group records only the kinds that a webhook has asked for, because `outbid` adds an event to most bids.
 * Events, at the end of any log entry: lot_reported. Source: docs/internals/spec.md SELLER7.
 */
import { added, count, id, optional, text, type VariantOf, word } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { ApplyContext, DomainState, StreamEvent } from '../../core/domain.ts'
import { eventOf } from '../../engine/auctions/archive-events.ts'
import { describeOffer, followExpiries } from './offer-feed.ts'

export const lotKind = word({ sold: 1, unsold: 2, outbid: 3, offer_declined: 4, offer_expired: 5 })

/** These kinds need the feature `site_backends`. */
export const isOfferKind = (kind: string): boolean => kind === 'offer_declined' || kind === 'offer_expired'

export const lotReported = eventOf<object>()('lot_reported', 560, {
  kind: lotKind,
  auctionId: id<AuctionId>(),
  bidderId: optional(id<SubjectId>()),
  price: optional(count),
  currency: optional(text(3)),
  quantity: optional(count),
  purchaseId: optional(text()),
  reason: optional(word({ passed: 1, cancelled: 2, undone: 3 })),
  offerId: added(text()),
})
export type LotReported = VariantOf<typeof lotReported>

type LotReport = Omit<LotReported, 'type' | 'atMs'>

declare module '../../core/domain.ts' {
  interface StreamKinds {
    readonly lotFeed: true
  }
  interface OperatorEventTypes {
    readonly lot_reported: LotReported
  }
}

export function reportLots(context: ApplyContext): void {
  const { lotKinds } = context.state.siteWebhooks
  if (lotKinds === undefined) return

  const reports = context.events.map((event) => describe(context.state, event))
  if (lotKinds.includes('offer_expired')) reports.push(...followExpiries(context))
  for (const report of reports) {
    if (report === undefined || !lotKinds.includes(report.kind) || isPractice(report.auctionId)) continue
    context.publish({ type: 'lot_reported', atMs: context.atMs, ...report })
  }
}

/** Sales are taken from the stream `sales`, which also has those that staff make or undo after the close. */
function describe(state: DomainState, event: StreamEvent): LotReport | undefined {
  switch (event.type) {
    case 'outbid': {
      const { auctionId, bidderId, price } = event
      const currency = state.auctions.inMemory(auctionId)?.terms.currency
      return { kind: 'outbid', auctionId, bidderId, price, ...(currency && { currency }) }
    }
    case 'auction_passed':
      return { kind: 'unsold', auctionId: event.auctionId, reason: 'passed' }
    case 'auction_cancelled':
      return { kind: 'unsold', auctionId: event.auctionId, reason: 'cancelled' }
    case 'offer_ended':
      return event.status === 'declined' ? describeOffer(state, event, 'offer_declined') : undefined
    case 'sale_made':
    case 'sale_undone': {
      const { auctionId, currency, hammerPrice, purchaseId, winnerId } = event
      const sale = {
        auctionId,
        bidderId: winnerId,
        price: hammerPrice,
        currency,
        ...(purchaseId && { purchaseId }),
      }
      return event.type === 'sale_made'
        ? { ...sale, kind: 'sold', quantity: event.quantity ?? 1 }
        : { ...sale, kind: 'unsold', reason: 'undone' }
    }
    default:
      return undefined
  }
}
