/** The reads behind a timed sale's reminder and summary. Source: docs/internals/spec.md SUMMARY1, SUMMARY3. */

import { count, flag, id, list, message, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { keys, listBookKeys, listWholeSaleKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { standingBidders } from '../../../engine/auctions/lifecycle.ts'
import { listPeopleOf } from '../../../engine/auctions/sales/party.ts'
import { toldCloseShape } from '../../../engine/buyers/mail-history.ts'
import { takesMailedAlerts } from '../../../engine/buyers/takes-alerts.ts'
import { isLive } from '../book.ts'
import { bookId, ofBook } from '../ids.ts'
import { resolveParty } from '../shared-bills.ts'
import { gathered, summarisesWins } from './sale-wins.ts'

const buyerId = id<SubjectId>()
const auctionId = id<AuctionId>()

/** Whether a summary takes the place of the notice of a win that was queued at `atMs`. */
const isWinSummarised = readOfGroup({
  code: 644,
  args: record('summarised win', { bookId, auctionId, buyerId, atMs: count }),
  answer: flag,
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, args) {
    const book = state.books.get(args.bookId)
    if (book === undefined) return false
    const { announcedAtMs, waiting } = book.part(gathered)
    const party = resolveParty(book, args.buyerId)
    const won = book.purchasesOfLot(args.auctionId).findLast((one) => isLive(one) && party.has(one.bidderId))
    return won !== undefined && (waiting.has(won.id) || (announcedAtMs.get(won.id) ?? -1) >= args.atMs)
  },
})

/** The people with a bid on these lots of a timed sale. Staff can see who is mailed, so sealed bids are left out. */
const closingBidders = readOfGroup({
  code: 645,
  args: record('closing bidders', { bookId, auctionIds: list(auctionId, 1_000) }),
  answer: list(message('closing bidder', { auctionId, buyerId })),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state }, args) {
    const sale = state.sales.get(args.bookId as SaleId)
    if (sale === undefined || !summarisesWins(sale)) return []
    return args.auctionIds.flatMap((lotId) => {
      const lot = state.auctions.inMemory(lotId)
      if (lot?.status !== 'open' || lot.format.isSealed) return []
      return standingBidders(lot)
        .flatMap((bidder) => listPeopleOf(state, lot, bidder.id))
        .map((personId) => ({ auctionId: lotId, buyerId: personId }))
    })
  },
})

/** The closing times in a sale that reminders have stated. It leaves out people who get no reminders. */
const toldCloses = readOfGroup({
  code: 646,
  args: record('told closes', { saleId: id<SaleId>(), buyerIds: list(buyerId, 1_000) }),
  answer: list(message('told closes', { buyerId, closes: list(message('told close', toldCloseShape)) })),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state }, { buyerIds, saleId }) =>
    buyerIds.flatMap((personId) => {
      const buyer = state.buyers.getPresent(personId)
      if (!takesMailedAlerts(buyer?.contact)) return []
      const closes = buyer?.mailHistory?.closes?.filter((told) => lotOfId(told.auctionId)?.saleId === saleId)
      return [{ buyerId: personId, closes: closes ?? [] }]
    }),
})

export const timedReads = { closingBidders, isWinSummarised, toldCloses }
