/**
 * The reads of invoices, of payers' accounts and of the till.
 *
 * A page stops after a limited number of lines, so that no read holds up bids.
 */

import { count, flag, id, integer, list, message, optional, record } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { keys, listAccountKeys, listBookKeys, listCatalogueKeys, listShareKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book } from '../book.ts'
import { listUnapplied } from '../cards/cover.ts'
import { cardsOf, movesNoMoney } from '../cards/records.ts'
import { viewOrigin } from '../cards/views.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import { listDueDeposits } from '../deposits/due.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { resolveParty } from '../shared-bills.ts'
import { payersPerIssue } from './commands.ts'
import { draftOf } from './draft.ts'
import { fundsOf } from './funds.ts'
import { type Account, invoicesOf } from './invoice.ts'
import {
  accountView,
  fundView,
  type InvoiceView,
  invoiceStatus,
  invoiceView,
  lineView,
  payerView,
  takingView,
} from './view.ts'
import { viewAccount, viewInvoice, viewLine, viewPayer } from './views.ts'

const person = id<SubjectId>()
const pageLimit = integer(1, 1_000)
/** A page of invoices ends once it has this many lines and payments. */
const linesPerPage = 1_000
/** Invoices, accounts or payments that one read looks at. */
const itemsPerScan = 10_000

/** `upTo` is the id of a payment or a credit note, and gives the invoice as it was just after that. */
const invoice = readOfGroup({
  code: 256,
  args: record('invoice', { bookId, invoiceId: recordId, upTo: optional(recordId) }),
  answer: optional(invoiceView),
  scope: ofBook,
  dependsOn: ({ bookId }, found) => listShareKeys(bookId, found?.payeeId ? undefined : found?.bidderId),
  run({ state }, { bookId, invoiceId, upTo }) {
    const book = state.books.get(bookId)
    const found = book && invoicesOf(book).byId.get(invoiceId)
    return book && found && viewInvoice(state, book, found, upTo)
  },
})

/** In order of issue. `party` keeps the invoices that this person pays or is paid by. */
const invoices = readOfGroup({
  code: 257,
  args: record('invoices', {
    bookId,
    payerId: optional(person),
    party: optional(person),
    status: optional(invoiceStatus),
    after: count,
    limit: pageLimit,
  }),
  answer: message('invoices', { invoices: list(invoiceView), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId, party, payerId }) => listShareKeys(bookId, payerId ?? party),
  run({ state }, { after, bookId, limit, party, payerId, status }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { invoices: [] }
    const { all, byPayer } = invoicesOf(book)
    const candidates =
      payerId === undefined
        ? all.slice(after, after + itemsPerScan + 1)
        : resolveParty(book, payerId)
            .memberIds.flatMap((one) => byPayer.get(one)?.invoices ?? [])
            .filter(({ place }) => place > after)
            .sort((x, y) => x.place - y.place)
    const page: InvoiceView[] = []
    let size = 0
    for (const [at, one] of candidates.entries()) {
      if (at === itemsPerScan) return { invoices: page, next: one.place - 1 }
      const isParty =
        party === undefined ||
        resolveParty(book, party).has(one.issued.payerId) ||
        party === one.issued.payeeId
      if (!isParty || (status !== undefined && one.status !== status)) continue
      if (page.length === limit || size >= linesPerPage) return { invoices: page, next: one.place - 1 }
      page.push(viewInvoice(state, book, one))
      size += 2 + one.lines.length + one.acts.length
    }
    return { invoices: page }
  },
})

/** The invoices that one person has paid towards as a partner. `personIds` has all of that person's ids. */
const invoicesPaidBy = readOfGroup({
  code: 268,
  args: record('invoices paid by', { bookId, personIds: list(person) }),
  answer: list(invoiceView),
  scope: ofBook,
  dependsOn: ({ bookId, personIds }, found) =>
    [...personIds, ...found.map(({ bidderId }) => bidderId)].flatMap((one) => listShareKeys(bookId, one)),
  run({ state }, { bookId, personIds }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const ids = new Set(personIds.flatMap((one) => [...(fundsOf(book).byPartner.get(one) ?? [])]))
    return [...ids]
      .flatMap((one) => invoicesOf(book).byId.get(one) ?? [])
      .map((one) => viewInvoice(state, book, one))
  },
})

const canInvoice = (account: Account): boolean => account.hasUninvoiced && draftOf(account) !== undefined
const isUnsettled = (book: Book, account: Account): boolean =>
  account.invoices.some(({ balance }) => balance !== 0) ||
  canInvoice(account) ||
  listUnapplied(book, account.payerId).length > 0

/** The payers who have something to invoice. `withOpen` adds those with a balance or an unapplied payment. `payerId` asks about one payer. */
const waitingPayers = readOfGroup({
  code: 258,
  args: record('waiting payers', {
    bookId,
    payerId: optional(person),
    withOpen: flag,
    after: count,
    limit: pageLimit,
  }),
  answer: message('waiting payers', { payerIds: list(person), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId, payerId }) => listShareKeys(bookId, payerId),
  run({ state }, { after, bookId, limit, payerId, withOpen }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { payerIds: [] }
    const { accounts, byPayer } = invoicesOf(book)
    const candidates =
      payerId === undefined
        ? accounts.slice(after, after + itemsPerScan + 1)
        : resolveParty(book, payerId).memberIds.map((one) => byPayer.get(one))
    const payerIds: SubjectId[] = []
    for (const [at, account] of candidates.entries()) {
      if (payerIds.length === limit || at === itemsPerScan) return { payerIds, next: after + at }
      if (account && (withOpen ? isUnsettled(book, account) : canInvoice(account)))
        payerIds.push(account.payerId)
    }
    return { payerIds }
  },
})

/** People who have neither a paddle nor an account in the book are left out. */
const payerAccounts = readOfGroup({
  code: 259,
  args: record('accounts of payers', { bookId, payerIds: list(person, 100) }),
  answer: list(accountView),
  scope: ofBook,
  dependsOn: ({ bookId, payerIds }) => [
    ...listCatalogueKeys(bookId),
    ...payerIds.flatMap((one) => [...listAccountKeys(one), keys.bidsOf(one)]),
  ],
  run({ state }, { bookId, payerIds }) {
    const book = state.books.get(bookId)
    return book === undefined ? [] : payerIds.flatMap((payerId) => viewAccount(state, book, payerId) ?? [])
  },
})

/** The suppliers of reverse auctions whom the book's seller owes something that is not invoiced. */
const waitingSuppliers = readOfGroup({
  code: 263,
  args: record('waiting suppliers', { bookId }),
  answer: list(person),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId }) {
    const book = state.books.get(bookId)
    const account = book && invoicesOf(book).byPayer.get(book.header.sellerId)
    return [...(account?.purchases.keys() ?? [])].filter((id) => id !== undefined).slice(0, payersPerIssue)
  },
})

const invoiceLine = readOfGroup({
  code: 260,
  args: record('invoice line', { bookId, lineId: recordId }),
  answer: optional(lineView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, lineId }) {
    const book = state.books.get(bookId)
    const line = book && invoicesOf(book).lines.get(lineId)
    return line && viewLine(line)
  },
})

/** Payments and refunds that still count, with fromMs <= time of receipt < toMs. A page may be empty without being the last. */
const takings = readOfGroup({
  code: 261,
  args: record('takings', { bookId, fromMs: count, toMs: count, after: count }),
  answer: message('takings', { takings: list(takingView), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId, fromMs, toMs }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { takings: [] }
    const { byId, payments } = invoicesOf(book)
    const { movements } = cardsOf(book)
    const next = after + itemsPerScan
    // A provider's money counts when it moves, which may be before its invoice exists.
    const byHand = payments
      .slice(after, next)
      .filter(({ id, invoiceId, source }) => source === undefined && !byId.get(invoiceId)?.undone.has(id))
      .map((one) => (one.received ? { ...one, atMs: one.received.atMs } : one))
    const reported = movements
      .slice(after, next)
      .filter(({ id }) => cardsOf(book).payments.get(id)?.isUndone !== true)
      .filter((one) => !movesNoMoney(one) && one.currency === book.header.currency)
      .map((one) => ({
        ...one,
        kind: 'moved' in one && one.moved > 0 ? ('refund' as const) : ('payment' as const),
      }))
    return {
      takings: [...byHand, ...reported]
        .filter(({ atMs }) => atMs >= fromMs && atMs < toMs)
        .map(({ amount, by, kind, method }) => ({ amount, kind, method, ...(by && { by }) })),
      ...(next < Math.max(payments.length, movements.length) && { next }),
    }
  },
})

/** Every payer of a book with their paddle number, for a search that must work after the sale was removed. */
const bookPayers = readOfGroup({
  code: 262,
  args: record('payers of a book', { bookId, after: count }),
  answer: message('payers of a book', { payers: list(payerView), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { payers: [] }
    const { accounts } = invoicesOf(book)
    const next = after + linesPerPage
    return {
      payers: accounts.slice(after, next).map(({ payerId }) => viewPayer(book, payerId)),
      ...(next < accounts.length && { next }),
    }
  },
})

/**
 * The payments whose money left this book with a refund or a set-off. `id` is that of the refund or of the transfer.
 * `amount` is what it took of each, and `returned` is how much of each is in other sales now.
 */
const drawnFunds = readOfGroup({
  code: 264,
  args: record('drawn funds', { bookId, id: recordId }),
  answer: list(message('drawn fund', { payerId: person, invoiceId: recordId, fund: fundView })),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, id }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const { byId, payments } = invoicesOf(book)
    return payments
      .filter(
        (one) => one.kind === 'refund' && (one.id === id || findLegOfRecord(book, one.id)?.transferId === id),
      )
      .filter((one) => !byId.get(one.invoiceId)?.undone.has(one.id))
      .flatMap(({ id: recordId, invoiceId, payerId }) =>
        (fundsOf(book).parts.get(recordId) ?? []).map(([origin, amount]) => ({
          payerId,
          invoiceId,
          fund: { ...viewOrigin(book, origin), amount, returned: origin.away },
        })),
      )
  },
})

const dueDeposits = readOfGroup({
  code: 269,
  args: record('due deposits', { bookId }),
  answer: list(message('due deposit', { payer: payerView, amount: count })),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    return listDueDeposits(state, book).map(({ amount, bidderId }) => ({
      payer: viewPayer(book, bidderId),
      amount,
    }))
  },
})

export const invoiceReads = {
  drawnFunds,
  dueDeposits,
  bookPayers,
  invoice,
  invoiceLine,
  invoices,
  invoicesPaidBy,
  payerAccounts,
  takings,
  waitingPayers,
  waitingSuppliers,
}
