/**
 * Reads of the register and of statements. The server decides who may see the results, none of which is public.
 *
 * Source: docs/internals/spec.md CONSIGN1 to CONSIGN7.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { compact } from '../../../core/compact.ts'
import type { DomainState } from '../../../core/domain.ts'
import { placedEvent } from '../../../core/events.ts'
import { keys, listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { chargedTax } from '../../../engine/auctions/sales/charge-classes.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { findPaymentState, hasTestPayment } from '../cards/cover.ts'
import { bookId, bookIdOfAuction, ofBook, recordId } from '../ids.ts'
import { received } from '../invoices/events.ts'
import { formatNumber } from '../invoices/series.ts'
import { paymentState } from '../invoices/view.ts'
import { findRelease } from '../lot-moves.ts'
import { readResales } from '../resale/offers.ts'
import {
  type ConsignorAccount,
  consignorId,
  expenseShape,
  findAccount,
  findOwnTerms,
  listAccounts,
  listSold,
  payoutShape,
  settlementShape,
  takeSnapshot,
} from './accounts.ts'
import { listLotsNaming } from './bind-lots.ts'
import { findConsignor, matchLot } from './commission.ts'
import { computeCommissionUnder, findLateConsignor, isConsignable, needsRepricing } from './link.ts'
import { commissionTerms, consignorRecord, isCurrentText } from './register.ts'
import { findRevision, revisionView } from './revisions.ts'
import { enteredBySeller } from './sellers-entries.ts'

/** A read returns after about this many lots or events, so that it does not delay bids. */
const itemsPerRead = 500
const signed = integer(Number.MIN_SAFE_INTEGER)
const ofLot = { auctionId: id<AuctionId>(), lot: optional(text()), title: text() }

const consignorPage = readOfGroup({
  code: 288,
  args: record('page of consignors', {
    groupId: count as Codec<GroupId>,
    after: optional(consignorId),
    limit: integer(0, 1_000),
  }),
  answer: message('page of consignors', {
    revision: count,
    consignors: list(consignorRecord),
    sellersRevision: added(count),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.consignors],
  run: ({ state: { consignors } }, { after, limit }) => ({
    revision: consignors.revision,
    consignors: consignors.after(after, limit),
    sellersRevision: consignors.sellersRevision,
  }),
})

/** Unknown ids are left out. */
const consignors = readOfGroup({
  code: 289,
  args: record('consignors', { ids: list(consignorId, 10_000) }),
  answer: list(consignorRecord),
  scope: () => 'first',
  dependsOn: () => [keys.consignors],
  run: ({ state }, { ids }) => ids.flatMap((one) => state.consignors.get(one) ?? []),
})

const lotInQuestion = message('lot that uses a code or a name', {
  auctionId: id<AuctionId>(),
  text: text(),
  isSold: flag,
})

/**
 * Previews a change of a consignor in one group: a page of their lots whose text is a code or a name that `changed` gives up,
 * and the field for which `set_consignor` would refuse it.
 */
const consignorChange = readOfGroup({
  code: 295,
  args: record('change of a consignor', {
    groupId: count as Codec<GroupId>,
    changed: consignorRecord,
    after: count,
  }),
  answer: message('change of a consignor', {
    lots: list(lotInQuestion),
    clash: optional(word({ code: 1, name: 2 })),
    next: optional(count),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.everything],
  run({ state }, { after, changed }) {
    const known = state.consignors.get(changed.id)
    const lotIds = listLotsNaming(state, changed)
    const next = after + itemsPerRead / 5

    const lots = lotIds.slice(after, next).flatMap((auctionId) => {
      const text = readConsignorText(state.privates.get(auctionId)) ?? ''
      if (known === undefined || !isCurrentText(known, text) || isCurrentText(changed, text)) return []
      const book = state.books.get(bookIdOfAuction(auctionId))
      if (book === undefined || findConsignor(state, book, auctionId)?.id !== known.id) return []
      return [{ auctionId, text, isSold: book.purchasesOfLot(auctionId).some(isLive) }]
    })
    const clash = state.consignors.findClash(changed)
    return { lots, ...(clash && { clash }), ...(next < lotIds.length && { next }) }
  },
})

const accountCodec = message('account of a consignor', {
  consignorId,
  terms: optional(commissionTerms),
  lots: list(
    message('sold lot', {
      ...ofLot,
      purchaseId: recordId,
      price: count,
      commission: count,
      isPaid: flag,
      tax: added(chargedTax),
      isMarginScheme: added(mark),
      payment: added(paymentState),
      quantity: added(count),
      terms: added(commissionTerms),
      /** What the lot's own terms give, if its commission differs from that. */
      commissionByTerms: added(count),
      /** The lot's private field now names another consignor. */
      namesOther: added(mark),
    }),
  ),
  expenses: list(message('expense', { ...expenseShape, atMs: count, tax: added(chargedTax) })),
  payouts: list(message('payout', { ...payoutShape, atMs: count, received: added(received) })),
  settlement: optional(message('settlement', { ...settlementShape, atMs: count })),
  sold: count,
  commission: count,
  expenseTotal: count,
  due: signed,
  paidOut: signed,
  balance: signed,
  tax: added(count),
  number: added(text()),
  revision: added(revisionView),
  writtenOff: added(count),
  /** The consignor's current terms, and the total commission under them, if they would change a sold lot. */
  repricing: added(message('repricing', { terms: commissionTerms, commission: count })),
})
export type ConsignorAccountView = ValueOf<typeof accountCodec>

/** A purchase's own terms, and the differences that releases before `kept_results` may have left. */
function viewTerms(
  state: DomainState,
  book: Book,
  purchase: Purchase,
): Pick<ConsignorAccountView['lots'][number], 'terms' | 'commissionByTerms' | 'namesOther'> {
  const terms = findOwnTerms(book, purchase.id)
  const commissionByTerms = terms && computeCommissionUnder(state, book, purchase, terms)
  const named = findConsignor(state, book, purchase.auctionId)
  return {
    ...(terms && { terms }),
    ...(commissionByTerms !== undefined &&
      commissionByTerms !== purchase.commission && { commissionByTerms }),
    ...(named !== undefined && named.id !== purchase.consignorId && { namesOther: true }),
  }
}

function previewRepricing(
  state: DomainState,
  book: Book,
  account: ConsignorAccount,
): ConsignorAccountView['repricing'] {
  const consignor = state.consignors.get(account.consignorId)
  const sold = listSold(book, account)
  if (consignor === undefined || !sold.some((one) => needsRepricing(state, book, one, consignor)))
    return undefined

  const { terms } = consignor
  return {
    terms,
    commission: sold.reduce((sum, one) => sum + computeCommissionUnder(state, book, one, terms), 0),
  }
}

function viewAccount(state: DomainState, book: Book, account: ConsignorAccount): ConsignorAccountView {
  const { balance, commission, consignorId, due, expenseTotal, paidOut, settlement, sold, terms } = account
  const lots = listSold(book, account).map((purchase) => {
    const { auctionId, commission, id: purchaseId, lot, price, title } = purchase
    const booked = findPaymentState(book, purchase)
    const payment = booked === 'paid' && hasTestPayment(book, purchase) ? 'unpaid' : booked
    return {
      auctionId,
      ...(lot && { lot }),
      title,
      purchaseId,
      price,
      commission,
      ...(purchase.commissionTax && !purchase.commissionTax.isIncluded && { tax: purchase.commissionTax }),
      ...(purchase.chargeClass?.marginScheme && { isMarginScheme: true as const }),
      ...(purchase.quantity > 1 && { quantity: purchase.quantity }),
      isPaid: payment === 'paid',
      payment,
      ...viewTerms(state, book, purchase),
    }
  })
  const repricing = previewRepricing(state, book, account)
  const revision = findRevision(book, [...account.snapshots, takeSnapshot(book, account)])
  return {
    consignorId,
    lots,
    sold,
    commission,
    expenseTotal,
    due,
    paidOut,
    balance,
    expenses: [...account.expenses.values()],
    payouts: [...account.payouts],
    ...(terms && { terms }),
    ...(settlement && { settlement }),
    ...(account.tax > 0 && { tax: account.tax }),
    ...(account.number && { number: formatNumber(account.number) }),
    ...(revision && { revision }),
    ...(repricing && { repricing }),
    ...(account.writtenOff > 0 && { writtenOff: account.writtenOff }),
  }
}

/** One consignor's account, even if it is empty, or a page of all accounts after the first `after`. */
const consignorAccounts = readOfGroup({
  code: 290,
  args: record('accounts of consignors', { bookId, consignorId: optional(consignorId), after: count }),
  answer: message('accounts of consignors', { accounts: list(accountCodec), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId, consignorId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { accounts: [] }
    if (consignorId !== undefined)
      return { accounts: [viewAccount(state, book, findAccount(book, consignorId))] }
    const accounts: ConsignorAccountView[] = []
    let items = 0
    for (const account of [...listAccounts(book)].slice(after)) {
      if (items >= itemsPerRead) return { accounts, next: after + accounts.length }
      accounts.push(viewAccount(state, book, account))
      items += 1 + account.purchaseIds.size + account.expenses.size + account.payouts.length
    }
    return { accounts }
  },
})

/** A lot that names a consignor, and is in no account. `matches` has at most two of those whom `text` could mean. */
const namingLot = message('lot that names a consignor', {
  ...ofLot,
  text: text(),
  matches: list(consignorId),
  isSold: flag,
  outcome: added(word({ withdrawn: 1, returned: 2, carried: 3 })),
  /** The lot is a draft, or its bidding has not ended. */
  isPending: added(mark),
})
export type NamingLot = ValueOf<typeof namingLot>

function describeLot(
  state: DomainState,
  book: Book,
  auctionId: AuctionId,
): Omit<NamingLot, 'title' | 'isSold'> | undefined {
  const text = readConsignorText(state.privates.get(auctionId))
  if (text === undefined) return undefined
  const lot = auctionId === book.id ? undefined : lotOfId(auctionId)?.number
  const matches = matchLot(state, book, auctionId)
    .slice(0, 2)
    .map((one) => one.id)
  return { auctionId, ...(lot && { lot }), text, matches }
}

/** The purchases without a consignor whose lots name one, after the first `after`. `canLink`: `link_consignors` has work. */
const unlinkedPurchases = readOfGroup({
  code: 291,
  args: record('unlinked purchases', { bookId, after: count }),
  answer: message('unlinked purchases', {
    lots: list(namingLot),
    canLink: flag,
    next: optional(count),
    /** The numbers of the sold lots that name no consignor at all. */
    unnamed: added(list(text())),
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { lots: [], canLink: false }
    const next = after + 4 * itemsPerRead
    const unlinked = book.purchases
      .slice(after, next)
      .filter((one) => one.consignorId === undefined && isConsignable(one))
    return {
      lots: unlinked.flatMap(({ auctionId, title }) => {
        const lot = describeLot(state, book, auctionId)
        return lot === undefined ? [] : [{ ...lot, title, isSold: true }]
      }),
      unnamed: unlinked.flatMap(({ auctionId, lot }) =>
        lot && readConsignorText(state.privates.get(auctionId)) === undefined ? lot : [],
      ),
      canLink: unlinked.some((one) => findLateConsignor(state, book, one) !== undefined),
      ...(next < book.purchases.length && { next }),
    }
  },
})

/** What became of a lot that was not sold, if it is no longer waiting in this sale. */
function findOutcome({ auctions }: DomainState, book: Book, auctionId: AuctionId): NamingLot['outcome'] {
  const auction = auctions.get(auctionId)
  const release = auction && findRelease(book, auction)
  if (release !== undefined) return release.to === undefined ? 'returned' : 'carried'
  return auction?.status === 'cancelled' ? 'withdrawn' : undefined
}

/** Among a page of a book's lots: those that name a consignor and were neither sold nor relisted, and how many have not ended. */
const unsoldLots = readOfGroup({
  code: 292,
  args: record('unsold lots', { bookId, consignorId: optional(id<SubjectId>()), after: optional(text(16)) }),
  answer: message('unsold lots', { lots: list(namingLot), open: count, next: optional(text()) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId, consignorId }) {
    const { auctions, books, sales } = state
    const book = books.get(bookId)
    if (book === undefined) return { lots: [], open: 0 }
    // An unsold lot may have to be read from the archive, so these pages are shorter.
    const limit = itemsPerRead / 5
    const ids =
      book.header.kind === 'auction' ? [bookId as AuctionId] : (book.sale?.lotsAfter(after, limit) ?? [])
    const pending = new Set(
      ids.filter((one) => sales.draftOf(one) !== undefined || auctions.inMemory(one)?.hasEnded === false),
    )
    const lots = ids.flatMap((auctionId) => {
      const lot =
        book.purchasesOfLot(auctionId).some(isLive) || readResales(book).relistings.has(auctionId)
          ? undefined
          : describeLot(state, book, auctionId)
      if (lot === undefined || (consignorId !== undefined && !lot.matches.includes(consignorId))) return []
      const title = (sales.draftOf(auctionId) ?? auctions.get(auctionId))?.terms.title ?? ''
      const outcome = findOutcome(state, book, auctionId)
      const isPending = pending.has(auctionId) || undefined
      return [compact({ ...lot, title, isSold: false, outcome, isPending })]
    })
    const next = ids.length === limit ? lotOfId(ids.at(-1) ?? '')?.number : undefined
    return { lots, open: pending.size, ...(next && { next }) }
  },
})

/** Among a page of a book's events after a position: a consignor's settlements and live purchases, for proofs. */
const statementEvents = readOfGroup({
  code: 293,
  args: record('events of a statement', { bookId, consignorId, after: count }),
  answer: message('events of a statement', { events: list(placedEvent), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state: { books, past } }, { after, bookId, consignorId }) {
    const book = books.get(bookId)
    if (book === undefined) return { events: [] }
    const { purchaseIds } = findAccount(book, consignorId)
    const page = past.eventsAfter('billing', bookId, after, itemsPerRead)
    const events = page.filter(
      ({ event }) =>
        (event.type === 'purchase_recorded' && purchaseIds.has(event.id)) ||
        (event.type === 'statement_settled' && event.consignorId === consignorId),
    )
    const next = page.length === itemsPerRead ? page.at(-1)?.position : undefined
    return { events, ...(next !== undefined && { next }) }
  },
})

export const consignorReads = {
  consignorAccounts,
  consignorChange,
  consignorPage,
  consignors,
  enteredBySeller,
  statementEvents,
  unlinkedPurchases,
  unsoldLots,
}
