/**
 * Tells the recipients of offers that ended before their time, whichever command caused that.
 *
 * Events: offer_ended. Outbox entries: OFFER. Source: docs/internals/spec.md RESALE5.
 */
import type { ApplyContext, BookEvent } from '../../../core/domain.ts'
import { queueMailEntry } from '../../../engine/buyers/mail.ts'
import { type Book, isLive } from '../book.ts'
import { type LotOffer, offerEnded, readResales } from './offers.ts'
import { findStatus } from './resell.ts'

/** Call this at the end of a log entry, with what it wrote to the book. */
export function tellWithdrawals(context: ApplyContext, book: Book, written: ReadonlySet<BookEvent>): void {
  const { offers } = readResales(book)
  if (offers.size === 0) return

  const withdrawn = endLapsedOffers(context, book, written)
  for (const event of written)
    if (event.type === 'offer_ended' && event.status === 'withdrawn')
      withdrawn.push(offers.get(event.offerId) as LotOffer)

  const through = context.state.servers.leastLoaded()?.id
  if (through === undefined) return
  for (const { auctionId, bidderId, offerId } of withdrawn) {
    // Somebody who got the lot in another way is told of that win instead.
    const hasLot = book.purchasesOfLot(auctionId).some((one) => isLive(one) && one.bidderId === bidderId)
    if (!hasLot) queueMailEntry(context, { kind: 'OFFER', recipient: bidderId, about: offerId, through })
  }
}

/** Records the end of offers that can no longer be accepted, in their sender's name, so that none comes back after the message. */
function endLapsedOffers(context: ApplyContext, book: Book, written: ReadonlySet<BookEvent>): LotOffer[] {
  const { atMs, state } = context
  const offers = [...readResales(book).offers.values()]
  context.searched(offers.length)

  // Finding a status may read the archive, so only these count: offers whose lot the entry names, and those that a payment can end.
  const lotIds = new Set([...written].flatMap((event) => ('auctionId' in event ? [event.auctionId] : [])))
  const affected = offers.filter(({ auctionId, replaces }) => replaces !== undefined || lotIds.has(auctionId))
  const lapsed = affected.filter(
    (offer) => offer.ended === undefined && findStatus(state, book, offer, atMs) === 'withdrawn',
  )
  for (const { by, offerId } of lapsed) book.write(context, offerEnded, { offerId, status: 'withdrawn', by })
  return lapsed
}
