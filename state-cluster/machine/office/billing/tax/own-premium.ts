/**
 * A flat premium that one buyer pays on one lot instead of the sale's, as after a bid through an outside platform.
 *
 * Source: docs/internals/spec.md TAX8.
 */
import { id, integer, optional, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { basisPointsMax } from '../../../../../protocol/sales/charges.ts'
import type { Book, BookPart } from '../book.ts'
import { bookEvent } from '../events.ts'

/** Without `basisPoints`, the sale's premium applies again. */
export const ownPremiumShape = {
  auctionId: id<AuctionId>(),
  bidderId: id<SubjectId>(),
  basisPoints: optional(integer(0, basisPointsMax)),
}

export const buyerPremiumSet = bookEvent('buyer_premium_set', 736, {
  ...ownPremiumShape,
  by: id<SubjectId>(),
}).concerns({ people: ['bidderId'] })

declare module '../../../core/domain.ts' {
  interface BookEventTypes {
    readonly buyer_premium_set: VariantOf<typeof buyerPremiumSet>
  }
}

const rates: BookPart<Map<string, number | undefined>> = {
  create: () => new Map(),
  fold(part, event) {
    if (event.type === 'buyer_premium_set')
      part.set(`${event.auctionId} ${event.bidderId}`, event.basisPoints)
  },
}

export function findOwnPremium(book: Book, auctionId: AuctionId, bidderId: SubjectId): number | undefined {
  const part = book.part(rates)
  return part.size === 0 ? undefined : part.get(`${auctionId} ${bidderId}`)
}
