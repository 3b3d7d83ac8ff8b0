/** The reads through which after-sale orders follow the books. Only `releasePlan`, `fundDisputes` and `undoneSetOff` need a feature. */
import {
  added,
  type Codec,
  count,
  flag,
  id,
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
import { type Position, sumPositions } from '../../../../../protocol/office/billing/position-terms.ts'
import { compact } from '../../../core/compact.ts'
import type { BookEvent, DomainState } from '../../../core/domain.ts'
import { allBookKeys, listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book, Purchase } from '../book.ts'
import { invoiceOf, listLotPayments, listPayers, spareOf } from '../cards/cover.ts'
import type { Payment } from '../cards/records.ts'
import { attemptView, providerPaymentView } from '../cards/view.ts'
import { viewAttemptOfLot, viewProviderPayment } from '../cards/views.ts'
import { joinChanges, resolveChange } from '../changes.ts'
import { type BookChange, describeChange } from '../concerns.ts'
import { purchaseShape } from '../events.ts'
import { readFeed } from '../feed.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { fundsOf, type Origin } from '../invoices/funds.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findBillPosition, findInvoicePosition, findPosition } from '../invoices/position.ts'
import { handover, lotHoldCodes, payerPosition, paymentHoldCodes, setOffs } from '../invoices/view.ts'
import { resolveParty } from '../shared-bills.ts'
import { Clearances } from './clearance.ts'
import { LotDebts } from './debts.ts'
import { releasePlan } from './release.ts'
import { listSetOffs, undoneSetOffView, viewUndoneSetOff } from './set-offs.ts'
import { farDispute, listBookDisputes, toFarDispute } from './troubles.ts'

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
  /** The attempts to pay for its purchases or its invoice, oldest first. Those for its invoice have empty `lots`. */
  attempts: list(attemptView),
  payments: list(providerPaymentView),
  /** The orders whose simulated delivery was undone. */
  undoneOrderIds: added(list(text())),
  /** What staff wrote, if `refusal` is their hold. */
  holdReason: added(text()),
  /** Whether the feature `lasting_holds` is on. The later fields need it. */
  hasLastingHolds: added(mark),
  lateDebt: added(word({ unpaid: 1, disputed: 2 })),
  /** If there are any, the clearance is complete only if the read was given their `farDisputes`. */
  setOffs: added(setOffs),
  isPickUpAsked: added(mark),
  /** The version of the address for which the lot was packed. */
  packedFor: added(text()),
  /** The orders whose delivery failed, and that a new order replaces. */
  repeatedOrderIds: added(list(text())),
})
export type SoldLotView = ValueOf<typeof soldLotView>

/** The supplier of a reverse auction must not learn what the other suppliers are owed. */
function findShownPosition(book: Book, { bidderId, id, payerId }: Purchase): Position {
  if (bidderId === payerId) return findBillPosition(book, resolveParty(book, payerId))
  const invoice = invoiceOf(book, id)
  if (invoice !== undefined) return sumPositions([findInvoicePosition(book, invoice)])
  return sumPositions(findPosition(book, payerId).uninvoiced.filter(({ payeeId }) => payeeId === bidderId))
}

const soldLotArgs = record('sold lot', {
  bookId,
  /** Any purchase of the lineage. */
  purchaseId: recordId,
  withPosition: flag,
  farDisputes: added(list(farDispute)),
})

function viewSoldLot(state: DomainState, book: Book, wanted: ValueOf<typeof soldLotArgs>): SoldLotView {
  const { farDisputes, purchaseId, withPosition } = wanted
  const invoices = invoicesOf(book)
  const { packedFor, purchaseIds, repeats, shipment, undoneDeliveries } = invoices.lineages.get(purchaseId)
  const latest = book.purchase(invoices.lineages.findLatestId(purchaseId)) as Purchase
  const clearances = new Clearances(state, book, farDisputes)
  const clearance = clearances.find(latest)
  const invoiceId = invoiceOf(book, latest.id)?.id

  const payments = listLotPayments(book, purchaseId)
  // The lot's next order must not take an earlier order's charge for its own.
  const undoneMs = Math.max(undoneDeliveries?.at(-1)?.atMs ?? -1, repeats?.at(-1)?.atMs ?? -1)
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
    attempts: attempts.map((one) => viewAttemptOfLot(book, one)),
    payments: payments.map((one) => viewProviderPayment(book, one)),
    undoneOrderIds: undoneDeliveries?.map(({ orderId }) => orderId),
    hasLastingHolds: clearances.hasLastingHolds || undefined,
    ...clearances.viewSetOffs(latest.payerId),
    isPickUpAsked: shipment?.status === 'pick_up_asked' || undefined,
    packedFor,
    repeatedOrderIds: repeats?.map(({ orderId }) => orderId),
  })
}

const soldLot = readOfGroup({
  code: 832,
  args: soldLotArgs,
  answer: optional(soldLotView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, wanted) {
    const book = state.books.get(wanted.bookId)
    return book?.purchase(wanted.purchaseId) && viewSoldLot(state, book, wanted)
  },
})

/** The disputes of one payment that still hold lots. `paymentId` is that of a fund that a set-off drew from `payerId`. */
const fundDisputes = readOfGroup({
  code: 835,
  args: record('disputes of a fund', { bookId, payerId: id<SubjectId>(), paymentId: recordId }),
  answer: list(farDispute),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, payerId, paymentId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const { providerPaymentId } = fundsOf(book).origins.get(paymentId) ?? {}
    return new Clearances(state, book)
      .findTrouble(payerId)
      .disputes.filter(({ payment }) => payment.recorded.id === providerPaymentId)
      .map(toFarDispute)
  },
})

const undoneSetOff = readOfGroup({
  code: 836,
  args: record('undone set-off of a book', { bookId, payerId: id<SubjectId>(), transferId: text() }),
  answer: optional(undoneSetOffView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, payerId, transferId }) {
    const book = state.books.get(bookId)
    return book && viewUndoneSetOff(new LotDebts(book), payerId, transferId)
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
    event.type === 'packing_recorded' ||
    event.type === 'shipment_recorded'
  return isOfOrder ? event.purchaseId : undefined
}

/** Everybody who made a payment, or whose bill its money has been on. */
function listPeopleOfPayment(book: Book, { recorded }: Payment): SubjectId[] {
  const origin = fundsOf(book).origins.get(recorded.id)
  const paidBy = origin?.first.paidBy
  return [recorded.payerId, ...(paidBy ? [paidBy] : []), ...(origin ? listBilledPayers(book, origin) : [])]
}

const listBilledPayers = (book: Book, { funds }: Origin): SubjectId[] =>
  [...funds.keys()].flatMap((invoiceId) => invoicesOf(book).byId.get(invoiceId)?.issued.payerId ?? [])

/**
 * A buyer's purchase or payment can change whether a dispute that they lost has left a debt. An open dispute holds their lots
 * either way, and other buyers' disputes do not concern them.
 */
function mayChangeDispute(state: DomainState, book: Book, event: BookEvent): boolean {
  if (event.type !== 'purchase_recorded' && event.type !== 'provider_payment_recorded') return false
  const lost = listBookDisputes(book).filter(({ last }) => last.status === 'lost')
  if (lost.length === 0) return false

  const { personIds } = resolveChange(state, describeChange(event))
  return lost.some(({ payment }) => listPeopleOfPayment(book, payment).some((id) => personIds.includes(id)))
}

/** The people whose disputed money a set-off has taken to another sale. */
function listFarDisputers(book: Book): SubjectId[] {
  return listBookDisputes(book).flatMap(({ payment }) => {
    const origin = fundsOf(book).origins.get(payment.recorded.id)
    return origin === undefined || origin.away <= 0 ? [] : listBilledPayers(book, origin)
  })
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
    /** The lots of these people in other sales may have changed too. */
    disputerIds: added(list(id<SubjectId>())),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, { after }) {
    const { events, next } = readFeed(state, after, eventsPerPage)
    const hasLastingHolds = state.group.has('lasting_holds')
    const purchases: Purchase[] = []
    const ofAccounts: BookChange[] = []
    for (const { event } of events) {
      const book = state.books.getAny(event.bookId)
      if (hasLastingHolds && mayChangeDispute(state, book, event)) ofAccounts.push(describeChange(event))
      if (changesNothing(event)) continue
      const purchase = book.purchase(findOnlyPurchase(event) ?? '')
      if (purchase === undefined) ofAccounts.push(describeChange(event))
      else purchases.push(purchase)
    }

    const disputerIds = new Set<SubjectId>()
    for (const change of joinChanges(ofAccounts)) {
      const book = state.books.getAny(change.bookId)
      const { personIds } = resolveChange(state, change)
      for (const personId of personIds) purchases.push(...book.purchasesOf(personId))
      if (!hasLastingHolds) continue
      const farDisputers = listFarDisputers(book)
      for (const personId of personIds)
        if (farDisputers.includes(personId) || listSetOffs(book, personId).some(({ undone }) => undone))
          disputerIds.add(personId)
    }

    return {
      lotIds: [...new Set(purchases.map(({ auctionId }) => auctionId))],
      payerIds: [],
      isGeneral: events.some(({ event }) => ofAnybody.includes(event.type)),
      next,
      ...(disputerIds.size > 0 && { disputerIds: [...disputerIds] }),
    }
  },
})

export const handoverReads = { changedLots, fundDisputes, releasePlan, soldLot, undoneSetOff }
