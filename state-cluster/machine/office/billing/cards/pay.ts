/**
 * record_provider_payment: records money that a provider has taken, and puts it on its invoice if there is one.
 *
 * Reply: provider_payment_kept. It is never refused. Events: provider_payment_recorded, attempt_recorded, payment_recorded.
 * Source: docs/internals/spec.md CARD4, CARD5, CARD8.
 */

import { added, flag, optional, text } from '../../../../../lib/wire/codec.ts'
import { type SubjectId, timelineOf } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, CommandOf } from '../../../core/domain.ts'
import type { Book, Purchase } from '../book.ts'
import { withAnyBook } from '../book-commands.ts'
import { bookId, recordId, timelineOfRecord } from '../ids.ts'
import { paymentMethod, provider } from '../invoices/events.ts'
import { type Invoice, invoicesOf, listByReference } from '../invoices/invoice.ts'
import { payWrittenOff, settleAccount, writePayment } from '../invoices/settle.ts'
import { haveSharedBill, resolveParty } from '../shared-bills.ts'
import { updateAttempt } from './charge.ts'
import { person, positive, reference, target } from './commands.ts'
import { invoiceOf, isPrepayment, listLotPayments, livePurchasesOf, lotOf } from './cover.ts'
import { prepaymentMoved, providerPaymentRecorded } from './events.ts'
import { packedLotsLength, unpackLots } from './lots.ts'
import { type Attempt, cardsOf, isUndecided, type Payment } from './records.ts'
import { invoiceFor, packLotsFor, viewProviderPayment } from './views.ts'

type RecordProviderPayment = CommandOf<'record_provider_payment'>

export const recordProviderPaymentCommand = declareCommand('record_provider_payment', 306, {
  bookId,
  payerId: person,
  ...target,
  attemptId: optional(recordId),
  lots: text(packedLotsLength),
  provider,
  method: paymentMethod,
  reference,
  amount: positive,
  currency: text(3),
  by: optional(person),
  livemode: added(flag),
}).as({
  mayRepeat: true,
  run(context, command) {
    return withAnyBook(context, command, (book) => {
      const known = cardsOf(book)
        .byReference.get(command.reference)
        ?.find(({ recorded }) => recorded.provider === command.provider)
      const payment = viewProviderPayment(book, known ?? writeProviderPayment(context, book, command))
      return { ok: true, type: 'provider_payment_kept', isNew: known === undefined, payment }
    })
  },
})

interface Match {
  readonly invoiceId?: string
  readonly purchaseId?: string
  readonly lots: string
}

function findMatch({ state }: ApplyContext, book: Book, command: RecordProviderPayment): Match | undefined {
  const { attemptId = '', currency, lots, payerId } = command
  const fits = (owed: Pick<Purchase, 'payerId' | 'currency'> | undefined): boolean =>
    owed?.payerId === payerId && owed.currency === currency
  for (const { invoiceId, purchaseId } of [command, cardsOf(book).attempts.get(attemptId)?.last ?? command]) {
    if (purchaseId !== undefined && fits(book.purchase(purchaseId)))
      return { purchaseId, lots: packLotsFor(book, { purchaseId }) }
    if (invoiceId !== undefined && fits(invoicesOf(book).byId.get(invoiceId)?.issued))
      return { invoiceId, lots: packLotsFor(book, { invoiceId }) }
  }
  // A restore may have forgotten the invoice but not the sales. A lot sold again after the restore is a separate sale.
  const timeline = timelineOf(state.house.timelineEpoch)
  const earlier = livePurchasesOf(book, payerId).filter(
    (one) => fits(one) && (one.via === 'derived' || timelineOfRecord(one.id) !== timeline),
  )
  const byLot = new Map(earlier.map((one) => [lotOf(one), one]))
  const found = unpackLots(lots).map((lot) => byLot.get(lot))
  if (found.length === 0 || found.includes(undefined)) return undefined
  return compact({ lots, purchaseId: found.length === 1 ? found[0]?.id : undefined })
}

function writeProviderPayment(context: ApplyContext, book: Book, command: RecordProviderPayment): Payment {
  const { amount, by, currency, livemode, method, payerId, provider, reference } = command
  context.searched(book.purchasesOf(payerId).length)
  const match = findMatch(context, book, command)
  const byHand = context.state.group.has('corrections')
    ? listByReference(book, payerId, reference).findLast(
        (one) => one.kind === 'payment' && one.amount === amount,
      )
    : invoicesOf(book).byReference.get(reference)
  const isAdopted =
    byHand?.kind === 'payment' &&
    !cardsOf(book).payments.has(byHand.id) &&
    [byHand.amount === amount, byHand.currency === currency, byHand.payerId === payerId].every(Boolean)
  const id = context.state.books.newId(book, 'y')
  book.append(context, providerPaymentRecorded, {
    ...compact({ id, payerId, provider, method, reference, amount, currency, by, livemode }),
    ...(match ?? { lots: command.lots }),
    ...(isAdopted && { adopts: byHand.id, invoiceId: byHand.invoiceId }),
    isUnmatched: match === undefined,
  })
  const payment = cardsOf(book).payments.get(id) as Payment
  const attempt = findAttempt(book, command, payment)
  if (attempt !== undefined) updateAttempt(context, book, attempt, { status: 'succeeded', reference })
  const invoice = match && !isAdopted ? invoiceFor(book, match) : undefined
  if (invoice !== undefined) putOnInvoice(context, book, payment, invoice)
  // The payer may have been merged while the provider was deciding.
  if (match?.purchaseId !== undefined && movePrepayments(context, book, match.purchaseId))
    applyPrepayments(context, book, payment.recorded.payerId)
  applyPrepayments(context, book, payerId)
  if (invoice !== undefined && attempt?.last.isWholeBill && book.hasOnePosition)
    payWrittenOff(context, book, invoice)
  return payment
}

function findAttempt(book: Book, command: RecordProviderPayment, { recorded }: Payment): Attempt | undefined {
  const { attemptId, payerId, provider, reference } = command
  const attempts = cardsOf(book).byPayer.get(payerId)?.attempts ?? []
  const isFor = ({ last }: Attempt): boolean =>
    last.kind === 'charge' && last.invoiceId === recorded.invoiceId && last.purchaseId === recorded.purchaseId
  return attempts.findLast(
    (one) =>
      one.last.provider === provider &&
      one.last.status !== 'succeeded' &&
      (attemptId === undefined
        ? (one.last.reference ?? reference) === reference && isUndecided(one) && isFor(one)
        : one.last.id === attemptId),
  )
}

/** Does nothing if the invoice cannot count so much money. The payment then stays held. */
export function putOnInvoice(context: ApplyContext, book: Book, payment: Payment, invoice: Invoice): void {
  const { net: amount, recorded } = payment
  if (amount <= 0 || amount > amountMax - invoice.paid) return
  const { by, id: source, method, reference } = recorded
  const paidBy = context.state.group.has('one_answer') ? findPayingPartner(book, payment) : undefined
  writePayment(
    context,
    book,
    invoice,
    compact({ kind: 'payment', amount, method, reference, by, source, paidBy }),
  )
  cardsOf(book)
}

/** The payer's partner, if they opened the page on which this payment was made. */
function findPayingPartner(book: Book, { recorded: { payerId, reference } }: Payment): SubjectId | undefined {
  const { attempts = [] } = cardsOf(book).byPayer.get(payerId) ?? {}
  const { by, kind } = attempts.findLast(({ last }) => last.reference === reference)?.last ?? {}
  if (kind !== 'checkout' || by === undefined) return undefined

  // The link may have been undone while the page was open.
  const isPartner =
    resolveParty(book, payerId).hasPartner(by) || (book.hasOnePosition && haveSharedBill(book, payerId, by))
  return isPartner ? by : undefined
}

/** Gives the prepayments of a lot to the account that has the lot now. Returns whether any has moved. */
export function movePrepayments(context: ApplyContext, book: Book, purchaseId: string): boolean {
  if (!context.state.group.has('lot_handovers')) return false
  const { id, payerId } = book.purchase(invoicesOf(book).lineages.findLatestId(purchaseId)) as Purchase
  const leftBehind = listLotPayments(book, id).filter(
    (one) => isPrepayment(one) && one.recorded.payerId !== payerId,
  )

  for (const { recorded } of leftBehind)
    book.write(context, prepaymentMoved, { paymentId: recorded.id, fromId: recorded.payerId, payerId })
  cardsOf(book)
  return leftBehind.length > 0
}

/** Puts each prepayment on the invoice that has its lot, and then settles the payer's invoices with credit and deposit. */
export function applyPrepayments(context: ApplyContext, book: Book, payerId: SubjectId): void {
  const held = cardsOf(book).byPayer.get(payerId)?.payments.filter(isPrepayment) ?? []
  if (held.length > 0) {
    const invoices = new Map<string, Invoice>()
    for (const purchase of livePurchasesOf(book, payerId)) {
      const invoice = invoiceOf(book, purchase.id)
      if (invoice !== undefined) invoices.set(lotOf(purchase), invoice)
    }
    for (const payment of held) {
      const lot = [...payment.lots].find((one) => invoices.has(one))
      if (lot !== undefined) putOnInvoice(context, book, payment, invoices.get(lot) as Invoice)
    }
  }
  settleAccount(context, book, payerId)
}
