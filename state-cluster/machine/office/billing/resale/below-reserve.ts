/**
 * The read of the lots whose bidding is below their reserve. It gives public prices, and never a maximum.
 *
 * Source: docs/internals/spec.md RESALE10.
 */
import { added, count, flag, id, list, message, optional, record } from '../../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { UnitPrice } from '../../../../../protocol/money.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../core/domain.ts'
import { listWholeSaleKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type Auction, isUnnamed } from '../../../engine/auctions/auction.ts'
import { lotsPerPageMax, ofSale, pageOf } from '../../../engine/auctions/sales/reads.ts'
import type { Book } from '../book.ts'
import { disclosure } from '../events.ts'
import { holderIn } from '../view.ts'
import { countLotUnits } from './lot-units.ts'
import { checkOffer } from './offer-lot.ts'
import { countFreeUnits } from './purchase-checks.ts'

const topBid = message('top bid', {
  lot: id(),
  /** For one unit. */
  price: count,
  quantity: count,
  /** The public cannot tell yet that the reserve is not met. */
  isSecret: flag,
  /** Absent for a bid from the room without a paddle. */
  bidder: optional(message('top bidder', { bidderId: id<SubjectId>(), paddle: optional(count), disclosure })),
  /** The code with which an offer to that bidder at the reserve would be refused, once the lot has ended. */
  offerRefusal: added(id()),
})

function isBelowReserve(book: Book, lot: Auction): boolean {
  if (lot.format.name !== 'english' || lot.format.reserveStatus(lot) !== 'not_met') return false
  return !lot.hasEnded || (lot.status === 'passed' && countFreeUnits(book, lot) > 0)
}

function previewOffer(
  state: DomainState,
  book: Book,
  lot: Auction,
  bidderId: SubjectId,
): { readonly offerRefusal?: string } {
  if (!lot.hasEnded) return {}
  const quantity = countLotUnits(book, lot)
  const price = computeLotTotal({ multiplier: quantity }, lot.terms.reserve as UnitPrice)
  const checked = checkOffer({ atMs: state.group.lastAtMs, state }, book, lot, { bidderId, price, quantity })
  return checked.ok ? {} : { offerRefusal: checked.code }
}

/** Among a page of a sale's lots, those that have a bid below the reserve and can still be sold. */
export const belowReserve = readOfGroup({
  code: 275,
  args: record('below reserve', { saleId: id<SaleId>(), after: optional(id()) }),
  answer: message('below reserve', { lots: list(topBid), next: optional(id()) }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { after, saleId }) {
    const book = state.books.get(saleId)
    if (book?.sale === undefined) return { lots: [] }

    const page = pageOf(state, book.sale, after, lotsPerPageMax)
    const lots = page.lots.flatMap((lot) => {
      const { highBidder, price } = lot
      if (highBidder === undefined || price === undefined || !isBelowReserve(book, lot)) return []
      return {
        lot: lotOfId(lot.id)?.number ?? '',
        price,
        quantity: countLotUnits(book, lot),
        isSecret: lot.terms.hidesReserve === true && !lot.hasEnded,
        ...(!isUnnamed(highBidder) && {
          bidder: { bidderId: highBidder.id, ...holderIn(book, highBidder.id) },
          ...previewOffer(state, book, lot, highBidder.id),
        }),
      }
    })
    return { lots, ...page.next }
  },
})
