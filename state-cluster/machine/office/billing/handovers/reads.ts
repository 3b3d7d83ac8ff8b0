/** The reads through which after-sale orders follow the books. They need no feature. */
import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import { type Position, sumPositions } from '../../../../../protocol/office/billing/position-terms.ts'
import { compact } from '../../../core/compact.ts'
import type { BookEvent, DomainState } from '../../../core/domain.ts'
import { allBookKeys, listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book, Purchase } from '../book.ts'
import { invoiceOf, listLotPayments, listPayers, spareOf } from '../cards/cover.ts'
import { attemptView, providerPaymentView } from '../cards/view.ts'
import { viewAttempt, viewProviderPayment } from '../cards/views.ts'
import { joinChanges, resolveChange } from '../changes.ts'
import { type BookChange, describeChange } from '../concerns.ts'
import { purchaseShape } from '../events.ts'
import { readFeed } from '../feed.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findBillPosition, findInvoicePosition, findPosition } from '../invoices/position.ts'
import { handover, lotHoldCodes, payerPosition, paymentHoldCodes } from '../invoices/view.ts'
import { resolveParty } from '../shared-bills.ts'
import { Clearances } from './clearance.ts'

const soldLotView = message('sold lot', {
  /** The purchases of its lineage, oldest first. The other fields describe the last. */
  purchases: list(message('purchase of a lineage', purchaseShape)),
  refusal: optional(word({ ...lotHoldCodes, void: 6, handed_over: 7 })),
  hold: optional(word(paymentHoldCodes)),
  due: count,
  isHandedOver: flag,
  isReleased: flag,
  handover: optional(handover),
  /** Whether `record_shipment` is switched on. */
  takesShipments: flag,
  invoiceId: optional(text()),
  position: optional(payerPosition),
  /** The lot is void or lost, and money that was paid for it has yet to go back. */
  isRefundDue: flag,
  /** The attempts to pay for its purchases or its invoice, oldest first. */
  attempts: list(attemptView),
  payments: list(providerPaymentView),
  /** The orders whose simulated delivery was undone. */
  undoneOrderIds: added(list(text())),
  /** What staff wrote, if `refusal` is their hold. */
  holdReason: added(text()),
})
export type SoldLotView = ValueOf<typeof soldLotView>

/** The supplier of a reverse auction must not learn what the other suppliers are owed. */
function findShownPosition(book: Book, { bidderId, id, payerId }: Purchase): Position {
  if (bidderId === payerId) return findBillPosition(book, resolveParty(book, payerId))
  const invoice = invoiceOf(book, id)
  if (invoice !== undefined) return sumPositions([findInvoicePosition(book, invoice)])
  return sumPositions(findPosition(book, payerId).uninvoiced.filter(({ payeeId }) => payeeId === bidderId))
}

function viewSoldLot(state: DomainState, book: Book, purchaseId: string, withPosition: boolean): SoldLotView {
  const invoices = invoicesOf(book)
  const { purchaseIds, undoneDeliveries } = invoices.lineages.get(purchaseId)
  const latest = book.purchase(invoices.lineages.findLatestId(purchaseId)) as Purchase
  const clearance = new Clearances(state, book).find(latest)
  const invoiceId = invoiceOf(book, latest.id)?.id

  const payments = listLotPayments(book, purchaseId)
  // The lot's next order must not take an earlier order's charge for its own.
  const undoneMs = undoneDeliveries?.at(-1)?.atMs ?? -1
  const attempts = listPayers(book, purchaseIds)
    .flatMap((payer) => payer.attempts)
    .filter(({ last }) =>
      last.purchaseId === undefined ? last.invoiceId === invoiceId : purchaseIds.includes(last.purchaseId),
    )
    .filter(({ begunAtMs, last }) => last.status !== 'succeeded' || begunAtMs > undoneMs)
    .sort((one, other) => one.begunAtMs - other.begunAtMs)
  const isGone = clearance.refusal === 'void' || clearance.hold === 'lost'
  const hasCredit = purchaseIds.some((one) => (invoiceOf(book, one)?.balance ?? 0) < 0)

  return compact({
    ...clearance,
    purchases: purchaseIds.map((one) => invoices.lines.get(one) as SoldLotView['purchases'][number]),
    isHandedOver: invoices.isHandedOver(purchaseId),
    handover: invoices.lineages.describe(purchaseId),
    takesShipments: state.group.has('lot_handovers'),
    invoiceId,
    position: withPosition ? findShownPosition(book, latest) : undefined,
    isRefundDue: isGone && (hasCredit || payments.some((one) => spareOf(book, one) > 0)),
    attempts: attempts.map((one) => viewAttempt(book, one)),
    payments: payments.map((one) => viewProviderPayment(book, one)),
    undoneOrderIds: undoneDeliveries?.map(({ orderId }) => orderId),
  })
}

/** `purchaseId` is any purchase of the lineage. */
const soldLot = readOfGroup({
  code: 832,
  args: record('sold lot', { bookId, purchaseId: recordId, withPosition: flag }),
  answer: optional(soldLotView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, purchaseId, withPosition }) {
    const book = state.books.get(bookId)
    return book?.purchase(purchaseId) && viewSoldLot(state, book, purchaseId, withPosition)
  },
})

const eventsPerPage = 500
const ofAnybody: readonly BookEvent['type'][] = ['problem_resolved', 'return_recorded']

/** A hammer changes no earlier lot, and an attempt that is still undecided releases nothing. */
function changesNothing(event: BookEvent): boolean {
  if (event.type === 'attempt_recorded') return ['begun', 'open', 'pending'].includes(event.status)
  return event.type === 'purchase_recorded' && event.replaces === undefined
}

/** Every order writes these events. Each concerns one lot, so that a dealer's orders do not all wake each other. */
function findOnlyPurchase(event: BookEvent): string | undefined {
  const isOfOrder =
    event.type === 'attempt_recorded' ||
    event.type === 'provider_payment_recorded' ||
    event.type === 'shipment_recorded'
  return isOfOrder ? event.purchaseId : undefined
}

/** The sold lots whose standing may have changed since a position of the billing feed. */
const changedLots = readOfGroup({
  code: 833,
  args: record('changed lots', { groupId: count as Codec<GroupId>, after: count }),
  answer: message('changed lots', {
    lotIds: list(id<AuctionId>()),
    /** Always empty. It keeps the later fields in their positions. */
    payerIds: list(id<SubjectId>()),
    /** A payment problem or a refund may have ended, which can release a lot of any payer. */
    isGeneral: flag,
    next: count,
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, { after }) {
    const { events, next } = readFeed(state, after, eventsPerPage)
    const purchases: Purchase[] = []
    const ofAccounts: BookChange[] = []
    for (const { event } of events) {
      if (changesNothing(event)) continue
      const purchase = state.books.getAny(event.bookId).purchase(findOnlyPurchase(event) ?? '')
      if (purchase === undefined) ofAccounts.push(describeChange(event))
      else purchases.push(purchase)
    }

    for (const change of joinChanges(ofAccounts))
      for (const personId of resolveChange(state, change).personIds)
        purchases.push(...state.books.getAny(change.bookId).purchasesOf(personId))

    return {
      lotIds: [...new Set(purchases.map(({ auctionId }) => auctionId))],
      payerIds: [],
      isGeneral: events.some(({ event }) => ofAnybody.includes(event.type)),
      next,
    }
  },
})

export const handoverReads = { changedLots, soldLot }
