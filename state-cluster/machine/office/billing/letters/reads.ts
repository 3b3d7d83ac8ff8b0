/** The reads from which servers list a letter's recipients, and write each message. */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  pair,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { compact } from '../../../core/compact.ts'
import type { BookEvent } from '../../../core/domain.ts'
import { listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type Book, isLive } from '../book.ts'
import { cardsOf } from '../cards/records.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import { disclosure } from '../events.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { settlementMethod } from '../invoices/events.ts'
import { divideWaitingDiscounts, divideWriteOff } from '../invoices/forgone.ts'
import { fundsOf } from '../invoices/funds.ts'
import { type Account, invoicesOf, type Line } from '../invoices/invoice.ts'
import { viewPaidBy } from '../invoices/paid-by.ts'
import { findNextPosition, findPosition } from '../invoices/position.ts'
import { resolveParty } from '../shared-bills.ts'
import { holderIn, purchaseView, purchaseViewCodec } from '../view.ts'
import { bookMessages } from './book-messages.ts'
import { findEarlierAmount, findLetter, wordedKind, wording } from './records.ts'
import { listReceiptHolders } from './send.ts'
import { timedReads } from './timed-reads.ts'

const accountsPerPage = 200

const letter = readOfGroup({
  code: 640,
  args: record('letter', { bookId, kind: wordedKind }),
  answer: message('letter', {
    wording: optional(wording),
    queuedAtMs: list(pair(id<SubjectId>(), count)),
    nowMs: count,
    queuedAmounts: added(list(pair(id<SubjectId>(), count))),
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, kind }) {
    const book = state.books.get(bookId)
    const { queuedAmounts, queuedAtMs = [], wording } = book === undefined ? {} : findLetter(book, kind)
    return {
      ...(wording && { wording }),
      queuedAtMs: [...queuedAtMs],
      nowMs: state.group.lastAtMs,
      ...(queuedAmounts?.size ? { queuedAmounts: [...queuedAmounts] } : {}),
    }
  },
})

const supporter = message('supporter', {
  bidderId: id<SubjectId>(),
  paddle: optional(count),
  disclosure,
  /** Lots, items and donations, at their prices after credits, discounts and write-offs. */
  gifts: list(message('gift', { title: text(), isDonation: flag, price: count })),
  /** The amount that the next invoice will ask for. */
  uninvoiced: count,
})

function viewSupporter(book: Book, account: Account): ValueOf<typeof supporter> {
  const { invoices, payerId } = account
  // The owner of a reverse auction pays a supplier, and not the organiser.
  const isOwn = (line: Line): boolean => line.type !== 'purchase_recorded' || line.bidderId === line.payerId
  const discounts = divideWaitingDiscounts(account)
  const waiting = account
    .waiting()
    .filter(isOwn)
    .map((line) => ({ line, price: line.price - (discounts.get(line.id)?.price ?? 0) }))
  const invoiced = invoices.flatMap((invoice) => {
    const forgone = divideWriteOff(invoice)
    return invoice.lines.flatMap((line, at) => {
      const price = invoice.leftOf(at).price - (forgone.get(line.id) ?? 0)
      return invoice.cancelled.has(at) || !isOwn(line) ? [] : [{ line, price }]
    })
  })
  const gifts = [...invoiced, ...waiting].flatMap(({ line, price }) => {
    if (price <= 0) return []
    if (line.type === 'purchase_recorded') return [{ title: line.title, isDonation: false, price }]
    const isDonation = line.kind === 'donation'
    return isDonation || line.kind === 'item' ? [{ title: line.description, isDonation, price }] : []
  })
  const uninvoiced = findNextPosition(findPosition(book, payerId)).toAsk
  return { bidderId: payerId, ...holderIn(book, payerId), gifts, uninvoiced }
}

/** The people who bought or gave something, or only `payerId`. */
const supporters = readOfGroup({
  code: 641,
  args: record('supporters', { bookId, payerId: optional(id<SubjectId>()), after: count }),
  answer: message('supporters', { supporters: list(supporter), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId, payerId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { supporters: [] }
    const { accounts, byPayer } = invoicesOf(book)
    const all = payerId === undefined ? accounts : [byPayer.get(payerId) ?? []].flat()
    const next = after + accountsPerPage
    return {
      supporters: all.slice(after, next).map((one) => viewSupporter(book, one)),
      ...(next < all.length && { next }),
    }
  },
})

/** The summary of a sale lists the wins of everybody on the recipient's paddle. */
function viewWins(
  book: Book,
  { isSale, purchaseIds, title }: Extract<BookEvent, { readonly type: 'wins_announced' }>,
  recipient: SubjectId,
) {
  const buyerIds = isSale ? resolveParty(book, recipient).memberIds : [recipient]
  // A purchase may have been corrected since, which gives it a new id.
  const lots = new Set(
    purchaseIds
      .flatMap((one) => book.purchase(one) ?? [])
      .filter(({ bidderId }) => buyerIds.includes(bidderId))
      .map(({ auctionId }) => auctionId),
  )
  const won = buyerIds
    .flatMap((one) => book.purchasesOf(one))
    .filter((one) => isLive(one) && lots.has(one.auctionId))
  return { title, purchases: won.map((one) => purchaseView(book, one)), ...(isSale && { isSale }) }
}

/** What is still true of the event that caused a message. */
const letterCause = readOfGroup({
  code: 642,
  args: record('cause of a letter', { bookId, seq: count, recipient: id<SubjectId>() }),
  answer: optional(
    message('cause of a letter', {
      wording: optional(wording),
      tender: optional(
        message('tender', {
          amount: count,
          isCorrection: flag,
          invoiceIds: list(recordId),
          transferId: added(text()),
          isDispute: added(mark),
          billedId: added(id<SubjectId>()),
          /** Whose money it is, unless it is that of `billedId`. */
          paidBy: added(id<SubjectId>()),
          isFailedRefund: added(mark),
          method: added(settlementMethod),
          /** Absent if the server recorded it by itself. */
          recordedBy: added(id<SubjectId>()),
        }),
      ),
      wins: optional(
        message('wins', { title: text(), purchases: list(purchaseViewCodec), isSale: added(mark) }),
      ),
      /** What the recipient's previous letter of this kind stated. */
      earlierAmount: added(count),
    }),
  ),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, recipient, seq }) {
    const book = state.books.get(bookId)
    const event = book?.events[seq]
    if (book === undefined || event === undefined) return undefined
    if (event.type === 'announcement_queued') return { wording: event.wording }
    if (event.type === 'letters_queued')
      return compact({ wording: event.wording, earlierAmount: findEarlierAmount(book, event, recipient) })
    if (event.type === 'wins_announced') return { wins: viewWins(book, event, recipient) }
    if (event.type !== 'payment_recorded' || !listReceiptHolders(book, event).includes(recipient))
      return undefined
    const { byId, tenders } = invoicesOf(book)
    const parts = (tenders.get(event.id) ?? [event]).filter(
      (part) => !byId.get(part.invoiceId)?.undone.has(part.id),
    )
    // The money may have moved on to other invoices since.
    const reached = parts.flatMap(({ id, invoiceId }) => {
      const funds = (fundsOf(book).parts.get(id) ?? []).flatMap(([origin]) => [...origin.funds.values()])
      const counting = funds.filter(({ held, returned }) => held + returned > 0)
      return counting.length === 0 ? [invoiceId] : counting.map((fund) => fund.invoiceId)
    })
    const transferId = findLegOfRecord(book, event.id)?.transferId
    const returned = cardsOf(book).returns.get(event.source ?? '')?.last
    const isDispute = returned?.kind === 'dispute'
    const isFailedRefund = returned?.kind === 'refund' && returned.status === 'failed'
    const tender = {
      ...(transferId && { transferId }),
      ...(isDispute && { isDispute }),
      ...(isFailedRefund && { isFailedRefund }),
      method: event.method,
      ...(event.by && { recordedBy: event.by }),
      billedId: event.payerId,
      ...viewPaidBy(book, event),
      amount: parts.reduce((sum, { amount }) => addCapped(sum, amount), 0),
      isCorrection: event.kind === 'refund' || event.undoes === true,
      // The payer gets a receipt even if all the money has gone on to a joined paddle's invoices.
      invoiceIds: [...new Set([...reached, ...parts.map(({ invoiceId }) => invoiceId)])],
    }
    return { tender }
  },
})

export const letterReads = { bookMessages, letter, letterCause, supporters, ...timedReads }
