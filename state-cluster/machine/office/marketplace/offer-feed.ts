/**
 * Describes the offers that end without a sale, for the lot feed.
 *
 * A book has no event for an expiry, because an offer's status follows from the time. So while a webhook asks for expiries,
 * the group lists those that are to come. Source: docs/internals/spec.md SELLER7.
 */
import { count, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import { bookId, recordId } from '../billing/ids.ts'
import { type LotOffer, readResales } from '../billing/resale/offers.ts'
import { findStatus } from '../billing/resale/resell.ts'

/** Each may load a book. Later entries report the rest. */
const expiriesPerEntry = 8

export const offerExpiry = record('offer expiry', { bookId, offerId: recordId, expiresAtMs: count })
export type OfferExpiry = ValueOf<typeof offerExpiry>

interface OfferReport extends Pick<LotOffer, 'auctionId' | 'bidderId' | 'offerId' | 'price' | 'quantity'> {
  readonly kind: 'offer_declined' | 'offer_expired'
  readonly currency: string
}

export function describeOffer(
  { books }: DomainState,
  { bookId, offerId }: Pick<OfferExpiry, 'bookId' | 'offerId'>,
  kind: OfferReport['kind'],
): OfferReport | undefined {
  const book = books.get(bookId)
  const offer = book && readResales(book).offers.get(offerId)
  if (book === undefined || offer === undefined) return undefined

  const { auctionId, bidderId, price, quantity } = offer
  return { kind, auctionId, bidderId, price, currency: book.header.currency, quantity, offerId }
}

/** Notes the offers that this entry has sent or ended, and describes those whose time has run out. */
export function followExpiries({ atMs, events, state }: ApplyContext): OfferReport[] {
  const before = state.siteWebhooks.expiries ?? []
  let expiries = before
  for (const event of events) {
    if (event.type === 'offer_ended') expiries = expiries.filter(({ offerId }) => offerId !== event.offerId)
    if (event.type !== 'offer_sent') continue
    const { bookId, expiresAtMs, offerId } = event
    expiries = [...expiries, { bookId, offerId, expiresAtMs }].sort((a, b) => a.expiresAtMs - b.expiresAtMs)
  }

  const due = expiries.slice(0, expiriesPerEntry).filter(({ expiresAtMs }) => expiresAtMs <= atMs)
  if (expiries === before && due.length === 0) return []
  state.siteWebhooks.expiries = expiries.length > due.length ? expiries.slice(due.length) : undefined
  state.changes.touch(state.siteWebhooks)

  return due
    .filter((one) => wasOpen(state, one))
    .flatMap((one) => describeOffer(state, one, 'offer_expired') ?? [])
}

/** An offer can lapse without an event, as when its lot is reopened. */
function wasOpen(state: DomainState, { bookId, expiresAtMs, offerId }: OfferExpiry): boolean {
  const book = state.books.get(bookId)
  const offer = book && readResales(book).offers.get(offerId)
  return (
    book !== undefined && offer !== undefined && findStatus(state, book, offer, expiresAtMs - 1) === 'open'
  )
}
