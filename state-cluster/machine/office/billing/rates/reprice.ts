/**
 * Brings a sale's purchases, taxed lines and invoices into line with its corrected charges, paddle by paddle.
 *
 * A purchase is replaced as in any other correction. A buyer who had an invoice gets a new one, to which their payments move.
 *
 * Source: docs/internals/spec.md RATES2.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Paddle, Sale } from '../../../engine/auctions/sales/sales.ts'
import type { SaleTask } from '../../../engine/auctions/sales/whole-sale/task.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { cancelLine, chargeTax, retaxOrders, writeLine } from '../giving/lines.ts'
import { asOneCorrection } from '../invoices/cancel.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { issueInvoices } from '../invoices/issue.ts'
import { chargesFor, factsOfPurchase, setCommission } from '../purchases.ts'
import { resell } from '../resale/resell.ts'
import { mailInvoices, noteSent } from '../sent-documents.ts'
import { isSameClass } from '../tax/classes.ts'
import { findNetCommission, taxCommission } from '../tax/commission-tax.ts'
import { retaxExpenses } from '../tax/expense-tax.ts'

interface Why {
  readonly by: SubjectId
  readonly reason: string
}

/** A step does not stop within one buyer's purchases before it has looked at this many, so that an invoice gets one credit note. */
const purchasesPerNote = 500

/** Takes one step, and returns the task's new progress. */
export function repriceSome(context: ApplyContext, sale: Sale, task: SaleTask): SaleTask {
  const { books, limits } = context.state
  const book = books.isReady ? books.get(sale.id) : undefined
  if (book === undefined) return task
  const why = { by: task.sender.subject, reason: task.sender.reason ?? 'The rates were corrected' }
  if (task.cursor === undefined && retaxExpenses(context, book, why.by, limits.publishedLotsPerStep))
    return task
  let { changed, cursor = { paddle: 0, purchase: 0 } } = task
  for (let left = limits.publishedLotsPerStep; left > 0;) {
    const paddle = sale.paddles[cursor.paddle]
    if (paddle === undefined) break
    const eventsBefore = book.events.length
    let next = cursor.purchase
    const until = next + (book.isTraced ? purchasesPerNote : 1)
    const isPaddleDone = asOneCorrection(context, book, () => {
      for (; next < until; next++) {
        left--
        const purchase = book.purchasesOf(paddle.bidderId)[next]
        if (purchase === undefined) {
          retaxLines(context, book, paddle, why)
          return true
        }
        if (replacePurchase(context, book, purchase, why)) changed++
      }
      return false
    })
    const note = book.events.slice(eventsBefore).findLast((event) => event.type === 'credit_note_issued')
    const invoiceId = note?.invoiceId ?? cursor.invoiceId
    if (!isPaddleDone) {
      cursor = { ...cursor, purchase: next, ...(invoiceId !== undefined && { invoiceId }) }
      continue
    }
    const credited = invoicesOf(book).byId.get(invoiceId ?? '')
    if (credited !== undefined) invoiceAgain(context, book, credited, why)
    cursor = { paddle: cursor.paddle + 1, purchase: 0 }
  }
  return { ...task, changed, cursor, isDone: cursor.paddle >= sale.paddles.length }
}

/** Returns `false` if the purchase is right as it is, or its charges cannot be computed. */
export function replacePurchase(context: ApplyContext, book: Book, old: Purchase, why: Why): boolean {
  if (!isLive(old) || old.hasUnknownCharges || invoicesOf(book).lost.has(old.id)) return false
  const { bidderId, hasConsent, id: replaces, price, quantity } = old
  const auction = context.state.auctions.get(old.auctionId)
  const lot = {
    ...factsOfPurchase(old),
    ...(auction && { seq: auction.seq, epoch: auction.epoch, fee: auction.terms.lotTerms?.fee }),
  }
  const charges = chargesFor(book, lot, bidderId, price)
  if (charges === undefined) return false
  const isSame = (['premium', 'tax', 'fee', 'premiumBasisPoints'] as const).every(
    (name) => charges[name] === old[name],
  )
  if (isSame && isSameClass(charges.chargeClass, old.chargeClass)) {
    retaxCommission(context, book, old)
    return false
  }
  resell(context, book, {
    lot,
    bidderId,
    price,
    quantity,
    charges,
    hasConsent,
    replaces,
    via: 'correction',
    ...why,
  })
  return true
}

function retaxCommission(context: ApplyContext, book: Book, purchase: Purchase): void {
  const { commissionTax, consignorId } = purchase
  const commission = findNetCommission(purchase)
  const rate = taxCommission(context.state, book, purchase, commission).commissionTax?.basisPoints
  if (consignorId !== undefined && rate !== commissionTax?.basisPoints)
    setCommission(context, book, purchase, { consignorId, commission })
}

/** An extra line does not record whether it is taxable, so only one that bears tax gets the new rate. */
function retaxLines(context: ApplyContext, book: Book, paddle: Paddle, why: Why): void {
  const account = invoicesOf(book).byPayer.get(paddle.bidderId)
  if (account === undefined) return
  retaxOrders(context, book, paddle, why)
  // Only the part that has not been credited is charged again.
  const invoiced = account.invoices.flatMap((invoice) =>
    invoice.lines.flatMap((line, at) => {
      if (line.type !== 'invoice_line_added' || line.tax <= 0 || invoice.cancelled.has(at)) return []
      const { price, tax } = invoice.leftOf(at)
      return [{ ...line, price, tax }]
    }),
  )
  for (const line of [...invoiced, ...account.lines.values()]) {
    if (line.kind === 'item' || line.tax <= 0) continue
    const taxed = chargeTax(paddle, true, line.price)
    if (taxed === undefined || taxed.taxBasisPoints === line.taxBasisPoints) continue
    cancelLine(context, book, line, why)
    writeLine(context, book, paddle, { ...line, ...taxed, replaces: line.id })
  }
}

/** The new invoice has the names of the credited one, which stay on record for as long as they would have. */
function invoiceAgain(context: ApplyContext, book: Book, { issued }: Invoice, { by }: Why): void {
  const { group, recipients } = context.state
  const { bookId, groupId, issuer, payerId } = issued
  const recipient = recipients.get(payerId, issued.recipient)
  const payers = [{ payerId, ...(recipient && { recipient }) }]
  for (let isDone = false; !isDone;) {
    const reply = issueInvoices(context, {
      type: 'issue_invoices',
      bookId,
      groupId,
      keepMs: 0,
      payers,
      by,
      ...(issuer && { issuer }),
    })
    if (!reply.ok || reply.type !== 'invoices_issued') return
    const invoiceIds = reply.invoices.flatMap(({ id, isMailed }) => (isMailed ? [] : id))
    mailInvoices(context, book, new Map(invoiceIds.map((id) => [id, payerId])))
    // Before this feature, `mailInvoices` leaves the mark to its caller.
    if (!group.has('traced_money')) noteSent(context, { type: 'note_sent', bookId, invoiceIds })
    isDone = reply.payersDone > 0
  }
}
