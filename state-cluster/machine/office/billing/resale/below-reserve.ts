/**
 * The read of the lots whose bidding is below their reserve. It gives public prices and written bids, and never a maximum.
 *
 * Source: docs/internals/spec.md RESALE10.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  record,
} from '../../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount, UnitPrice } from '../../../../../protocol/money.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../core/domain.ts'
import { listWholeSaleKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type Auction, isUnnamed } from '../../../engine/auctions/auction.ts'
import { capToLimit, refuseStranger } from '../../../engine/auctions/sales/bidder-checks.ts'
import { takesAdvanceBids } from '../../../engine/auctions/sales/live/advance-bids.ts'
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
  /** The price and the bidder are those of an entry that waits in the book, above the public price. */
  isOnBook: added(mark),
})

interface BookBid {
  readonly bidderId: SubjectId
  readonly amount: Amount
  readonly order: number
}

/** The best entry that waits for the call and is above the price, counted as far as its bidder's limit allows at public prices. */
function findBookBid(state: DomainState, lot: Auction): BookBid | undefined {
  if (!takesAdvanceBids(state, lot)) return undefined

  const bids = lot.bidders.flatMap(({ id: bidderId, onLot }) => {
    const { amount, order = 0 } = onLot?.written ?? {}
    if (amount === undefined || refuseStranger(state, lot, bidderId) !== undefined) return []
    return { bidderId, amount: capToLimit(state, lot, bidderId, amount), order }
  })
  const [best] = bids.sort((x, y) => y.amount - x.amount || x.order - y.order)
  const least = lot.price === undefined ? lot.terms.openingBid : lot.price + 1
  return best !== undefined && best.amount >= least ? best : undefined
}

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
  args: record('below reserve', { saleId: id<SaleId>(), after: optional(id()), withBook: added(mark) }),
  answer: message('below reserve', { lots: list(topBid), next: optional(id()) }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { after, saleId, withBook }) {
    const book = state.books.get(saleId)
    if (book?.sale === undefined) return { lots: [] }

    const page = pageOf(state, book.sale, after, lotsPerPageMax)
    const lots = page.lots.flatMap((lot) => {
      if (!isBelowReserve(book, lot)) return []

      const { highBidder, terms } = lot
      const written = withBook && findBookBid(state, lot)
      if (written === undefined ? highBidder === undefined : written.amount >= (terms.reserve ?? 0)) return []

      const leaderId = highBidder === undefined || isUnnamed(highBidder) ? undefined : highBidder.id
      const bidderId = written?.bidderId ?? leaderId
      return {
        lot: lotOfId(lot.id)?.number ?? '',
        price: written?.amount ?? (lot.price as Amount),
        quantity: countLotUnits(book, lot),
        isSecret: terms.hidesReserve === true && !lot.hasEnded,
        ...(bidderId !== undefined && {
          bidder: { bidderId, ...holderIn(book, bidderId) },
          ...previewOffer(state, book, lot, bidderId),
        }),
        ...(written && { isOnBook: true as const }),
      }
    })
    return { lots, ...page.next }
  },
})
