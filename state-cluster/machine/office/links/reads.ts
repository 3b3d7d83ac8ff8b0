/** The reads of links and swaps. A preview uses public bids only. */
import { count, flag, id, list, message, optional, record, text, word } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { listBookKeys, listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { listOpenLots } from '../../engine/auctions/sales/live/leader-name.ts'
import { paddleView, paddleViewCodec } from '../../engine/auctions/sales/view.ts'
import { listArrivals } from '../billing/guests/arrivals.ts'
import { bookId, ofBook } from '../billing/ids.ts'
import { invoicesOf } from '../billing/invoices/invoice.ts'
import { resolveParty } from '../billing/shared-bills.ts'
import { actPreview } from './act-preview.ts'
import { countPublicBidders } from './link-paddles.ts'
import { listCharges, movesWithLink } from './move-charges.ts'
import { listStaffEntries, type StaffEntry } from './staff-entries.ts'
import { findSwapped, swappedNumbers } from './swap-paddles.ts'

const linkPreview = readOfGroup({
  code: 544,
  args: record('link preview', {
    bookId,
    bidderId: id<SubjectId>(),
    intoId: id<SubjectId>(),
    isMerge: optional(flag),
  }),
  answer: message('link preview', {
    paddle: optional(count),
    intoPaddle: optional(count),
    openLots: count,
    /** The numbers of the open lots on which both have bid. */
    contestedLots: list(text()),
    purchases: count,
    pledges: count,
    /** The invoices of `bidderId` that would be credited. */
    invoices: count,
    amount: count,
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state }, { bidderId, bookId, intoId, isMerge }) {
    const book = state.books.get(bookId)
    const from = book?.paddleOf(bidderId)
    const into = book?.paddleOf(intoId)
    const joining = from === undefined || from.main === into?.main ? [] : from.party
    const lots = listOpenLots(joining).filter((lot) => countPublicBidders(lot, joining) > 0)
    const charges = joining.flatMap((one) =>
      book
        ? listCharges(book, one.bidderId).filter((charge) => movesWithLink(book, charge, isMerge === true))
        : [],
    )
    return {
      ...(from && { paddle: from.number }),
      ...(into && { intoPaddle: into.number }),
      openLots: lots.length,
      contestedLots: lots
        .filter((lot) => countPublicBidders(lot, into?.party ?? []) > 0)
        .map((lot) => lotOfId(lot.id)?.number ?? ''),
      purchases: charges.filter((one) => 'via' in one).length,
      pledges: charges.filter((one) => 'kind' in one && (one.kind === 'donation' || one.kind === 'item'))
        .length,
      invoices: new Set(
        charges.flatMap((one) => (book && invoicesOf(book).placements.get(one.id)?.invoice) ?? []),
      ).size,
      amount: Math.max(
        0,
        charges.reduce((sum, { total }) => addCapped(sum, total), 0),
      ),
    }
  },
})

/** What a link of these people could show. It depends on no amount. */
const linkStakes = readOfGroup({
  code: 547,
  args: record('stakes of a link', { bookId, personIds: list(id<SubjectId>(), 2) }),
  answer: message('stakes of a link', {
    /** These people, and everybody who shares a paddle with one of them. */
    memberIds: list(id<SubjectId>()),
    isLinked: flag,
    /** Ended lots count too, because a winner's maximum stays hidden. */
    hasBids: flag,
    /** The sale has sealed or archived lots, which `hasBids` leaves out. */
    hasUncheckedLots: flag,
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state: { auctions, sales } }, { bookId, personIds }) {
    const sale = sales.get(bookId as SaleId)
    const parties = personIds.map(
      (one) => sale?.paddleOf(one)?.party.map(({ bidderId }) => bidderId) ?? [one],
    )
    const memberIds = [...new Set(parties.flat())]
    const lots = (sale?.lotsAfter(undefined, sale.lots.size) ?? [])
      .filter((lotId) => sales.draftOf(lotId) === undefined)
      .map((lotId) => auctions.inMemory(lotId))
    const checked = lots.flatMap((lot) => (lot === undefined || lot.format.isSealed ? [] : [lot]))
    return {
      memberIds,
      isLinked: memberIds.length === parties[0]?.length,
      hasBids: checked.some((lot) => memberIds.some((one) => lot.bidderOf(one) !== undefined)),
      hasUncheckedLots: checked.length < lots.length,
    }
  },
})

/** The paddle that has this number as its own, even if it now shares another. */
const paddleHolder = readOfGroup({
  code: 545,
  args: record('holder of a paddle', { bookId, number: count }),
  answer: optional(paddleViewCodec),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state: { sales } }, { bookId, number }) {
    const paddle = sales
      .get(bookId as SaleId)
      ?.paddleNumbered(number)
      ?.party.find(({ ownNumber }) => ownNumber === number)
    return paddle && paddleView(sales, paddle)
  },
})

/** The accounts that a cashier settles for these people: each shared bill, and any balance that a partner still has. */
const billedPayers = readOfGroup({
  code: 546,
  args: record('billed payers', { bookId, personIds: list(id<SubjectId>(), 1_000) }),
  answer: list(id<SubjectId>()),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, personIds }) {
    const book = state.books.get(bookId)
    if (book === undefined) return personIds
    const hasOwnBill = (payerId: SubjectId): boolean =>
      listCharges(book, payerId).length > 0 ||
      invoicesOf(book)
        .byPayer.get(payerId)
        ?.invoices.some(({ balance }) => balance !== 0) === true
    return [
      ...new Set(
        personIds.flatMap((one) =>
          resolveParty(book, one).memberIds.filter((payerId, at) => at === 0 || hasOwnBill(payerId)),
        ),
      ),
    ]
  },
})

function nameEntry(entry: StaffEntry): { readonly title: string; readonly lot?: string } {
  if (entry.kind === 'pledge') {
    const { description, quantity = 1 } = entry.line
    return { title: quantity > 1 ? `${quantity} × ${description}` : description }
  }
  const { auctionId, title } =
    entry.kind === 'bid' ? { auctionId: entry.auction.id, title: entry.auction.terms.title } : entry.purchase
  return { title, lot: lotOfId(auctionId)?.number ?? '' }
}

/** The holders of two numbers, and what staff have entered under them. */
const swapPreview = readOfGroup({
  code: 548,
  args: record('swap preview', { bookId, ...swappedNumbers }),
  answer: optional(
    message('swap preview', {
      bidderId: id<SubjectId>(),
      withId: id<SubjectId>(),
      entries: list(
        message('entry of staff', {
          id: text(),
          kind: word({ purchase: 1, pledge: 2, bid: 3 }),
          paddle: count,
          title: text(),
          lot: optional(text()),
          amount: count,
          isSinceArrival: flag,
          obstacle: optional(word({ paid: 1, running: 2 })),
        }),
      ),
    }),
  ),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run({ state }, { bookId, ...numbers }) {
    const book = state.books.get(bookId)
    const pair = findSwapped(book, numbers)
    if (book === undefined || pair === undefined) return undefined
    const arrivals = listArrivals(book)
      .filter(({ guestId }) => pair.some((paddle) => book.paddleOf(guestId)?.main === paddle))
      .map(({ atMs }) => atMs)
    const sinceMs = arrivals.length === 0 ? 0 : Math.min(...arrivals)
    const entries = listStaffEntries(state, book, pair, state.group.lastAtMs).map((entry) => {
      const { amount, atMs = sinceMs, from, id, kind, obstacle } = entry
      const isSinceArrival = atMs >= sinceMs
      return {
        id,
        kind,
        paddle: from.number,
        ...nameEntry(entry),
        amount,
        isSinceArrival,
        ...(obstacle && { obstacle }),
      }
    })
    return { bidderId: pair[0].bidderId, withId: pair[1].bidderId, entries }
  },
})

export const linkReads = { actPreview, billedPayers, linkStakes, paddleHolder, linkPreview, swapPreview }
