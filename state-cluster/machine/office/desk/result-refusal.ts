/** The reads with which a preview foresees `enter_paper_result` for a buyer and a total. Source: docs/internals/spec.md LIVE9. */
import {
  count,
  id,
  integer,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { compact } from '../../core/compact.ts'
import { listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { limitOf, publicExposureOf } from '../../engine/auctions/sales/bidder-checks.ts'
import { ofSale } from '../../engine/auctions/sales/reads.ts'
import type { Paddle, Sale } from '../../engine/auctions/sales/sales.ts'
import type { Book } from '../billing/book.ts'
import { countLotUnits } from '../billing/resale/lot-units.ts'
import { findWinningPurchase } from '../billing/resale/offers.ts'
import { findBookOfLot } from '../billing/resale/outcome.ts'
import { foreseeRefusal } from './paper-results.ts'

const ofResult = record('refusal of a result', {
  saleId: id<SaleId>(),
  auctionId: id<AuctionId>(),
  personId: optional(id<SubjectId>()),
  price: count,
})

export const resultRefusal = readOfGroup({
  code: 323,
  args: ofResult,
  answer: optional(message('refusal of a result', { code: text(), field: optional(text()) })),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { auctionId, personId, price }) {
    const auction = state.auctions.get(auctionId)
    const refusal = auction && foreseeRefusal(state, auction, personId, price)
    return refusal && compact({ code: refusal.code, field: refusal.field })
  },
})

const weightCodec = message('weight of a result', {
  /** The holder of the buyer's paddle, whose limit a whole party shares. Absent if the buyer has no paddle yet. */
  holderId: optional(id<SubjectId>()),
  /** What the buyer's limit leaves at public prices. Absent if there is no limit. */
  left: optional(integer(Number.MIN_SAFE_INTEGER)),
  /** The price as the limit is checked against it. An open lot's price is rounded up for each unit. */
  checked: count,
  /** The paddle that has bought the lot or leads it, if it has a limit, and the amount that the result frees of that limit. */
  freed: optional(message('freed part of a limit', { holderId: id<SubjectId>(), amount: count })),
})
export type ResultWeight = ValueOf<typeof weightCodec>

function findFreed(sale: Sale, book: Book | undefined, auction: Auction): ResultWeight['freed'] {
  const purchase = book && findWinningPurchase(book, auction.id)
  const bidderId = auction.hasEnded ? purchase?.bidderId : auction.highBidder?.id
  const paddle = bidderId && sale.paddleOf(bidderId)?.main
  if (paddle === undefined || computeLeft(sale, paddle) === undefined) return undefined

  const amount = purchase?.price ?? computeLotTotal(auction.terms, auction.price ?? 0)
  return { holderId: paddle.bidderId, amount }
}

/** A buyer without a paddle gets one with no deposit and no limit of its own. */
function computeLeft(sale: Sale, paddle: Paddle | undefined): number | undefined {
  const limit = limitOf(paddle ?? ({ main: { deposit: 0 }, sale } as Paddle))
  if (limit === Number.MAX_SAFE_INTEGER) return undefined
  return limit - (paddle === undefined ? 0 : publicExposureOf(paddle))
}

/** How a result would count towards spending limits, so that a preview can add up several. It reads no hidden amount. */
export const resultWeight = readOfGroup({
  code: 324,
  args: ofResult,
  answer: optional(weightCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { auctionId, personId, price, saleId }) {
    const auction = state.auctions.get(auctionId)
    const sale = state.sales.get(saleId)
    if (auction === undefined || sale === undefined) return undefined

    const book = findBookOfLot(state, auction)
    const paddle = personId && sale.paddleOf(personId)?.main
    const units = auction.hasEnded ? 1 : countLotUnits(book, auction)
    return compact({
      holderId: paddle?.bidderId,
      left: computeLeft(sale, paddle),
      checked: Math.ceil(price / units) * units,
      freed: findFreed(sale, book, auction),
    })
  },
})
