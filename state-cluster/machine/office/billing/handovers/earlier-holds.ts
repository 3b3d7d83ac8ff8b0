/**
 * The rules of `held_lots`, which give each dispute and each shipping line to certain lots. They apply until `lasting_holds` is on,
 * and old logs replay by them, so do not change them.
 */
import type { Book, Purchase } from '../book.ts'
import { listLotPayments, lotOf } from '../cards/cover.ts'
import { cardsOf, type Payment, type Return } from '../cards/records.ts'
import { findProviderPayment } from '../cards/whereabouts.ts'
import { listFunds } from '../invoices/funds.ts'
import { type Invoice, invoicesOf, type Line } from '../invoices/invoice.ts'
import { findNextPosition } from '../invoices/position.ts'
import { sumGross } from '../invoices/shares.ts'
import { findEarlierInvoice, isShipping, type LotDebts } from './debts.ts'
import { listMoneyHolds, type Verdict } from './hold-rules.ts'

export function judgeByEarlierRules(debts: LotDebts, purchase: Purchase, hasHeldLots: boolean): Verdict {
  const { lineages } = invoicesOf(debts.book)
  const debt = debts.measure(purchase)
  const disputes = hasHeldLots ? listLotDisputes(debts, purchase, debt.cost) : []
  const holds = listMoneyHolds({
    ...debt,
    book: debts.book,
    purchase,
    isDisputed: isAtStake(debts, purchase, disputes),
    hasUnpaidShipping: hasHeldLots && debt.due === 0 && owesShipping(debts, purchase),
  })

  const { staffHold, isReleased: wasReleased, isReleasedForShipping } = lineages.get(purchase.id)
  const isOvertaken =
    disputes.some(({ last }) => !lineages.isReleasedAfter(purchase.id, last.id)) ||
    (isReleasedForShipping === true && holds.some((hold) => hold !== 'shipping'))
  const isReleased = wasReleased && !isOvertaken
  return { due: debt.due, holds, unreleased: isReleased ? [] : holds, isReleased, staffHold }
}

const listDisputes = ({ net, returns }: Payment): Return[] =>
  returns.filter(({ last: { status } }) => status === 'lost' || (status === 'open' && net > 0))

const isDisputed = (payment: Payment): boolean => listDisputes(payment).length > 0

const sumNet = (payments: readonly Payment[]): number =>
  payments.reduce((sum, { net }) => sum + Math.max(0, net), 0)

/** The disputes that are open or lost. `cost` is what the lot costs now. */
function listLotDisputes(debts: LotDebts, purchase: Purchase, cost: number): Return[] {
  const { book } = debts
  if (!invoicesOf(book).lineages.hasDisputes) return []

  // Money that was paid for this lot alone comes first, and the invoice's other money pays only for the rest.
  const own = listLotPayments(book, purchase.id)
  if (sumNet(own.filter((payment) => !isDisputed(payment))) >= cost) return []
  const others =
    sumNet(own) >= cost ? [] : [...listPrepayments(book, purchase), ...listShared(debts, purchase)]
  return [...new Set([...own, ...others])].flatMap(listDisputes)
}

/** A payment for an earlier purchase of the same lot covers this one too. */
function listPrepayments(book: Book, purchase: Purchase): Payment[] {
  const { payments = [] } = cardsOf(book).byPayer.get(purchase.payerId) ?? {}
  return payments.filter(
    ({ invoiceId, isUnmatched, lots }) =>
      invoiceId === undefined && !isUnmatched && lots.has(lotOf(purchase)),
  )
}

/** The disputed payments on the lot's invoice. Until a corrected lot is invoiced again, its money is on the earlier one. */
function listShared(debts: LotDebts, purchase: Purchase): Payment[] {
  const { book } = debts
  const { lines, placements } = invoicesOf(book)
  const placed = placements.get(purchase.id)
  const earlier = findEarlierInvoice(book, lines.get(purchase.id) as Line)
  const invoice = placed?.invoice ?? earlier
  if (invoice === undefined) return []
  const cameWithMoney = placed !== undefined && (debts.measureCarried(invoice, placed.position) ?? 1) <= 0

  return listFunds(book, invoice.id).flatMap(({ held, origin }) => {
    const payment = findProviderPayment(book, origin)
    if (payment === undefined || !isDisputed(payment)) return []
    if (cameWithMoney && !origin.funds.has(earlier?.id ?? '')) return []

    const isNamed = payment.lots.has(lotOf(purchase)) || payment.lots.has('*')
    if (!isNamed) return held > sumNamedLots(book, invoice, payment) ? payment : []
    const isLost = payment.returns.some(({ last }) => last.status === 'lost')
    return held > 0 || isLost ? payment : []
  })
}

/** What the payment's own lots on this invoice cost. Only money beyond that pays for other lots. */
function sumNamedLots(book: Book, invoice: Invoice, { lots }: Payment): number {
  let cost = 0
  for (const at of invoice.listLiveLots()) {
    const purchase = book.purchase((invoice.lines[at] as Line).id) as Purchase
    if (lots.has(lotOf(purchase))) cost += sumGross(invoice.leftOf(at))
  }
  return cost
}

/** Whether losing an open dispute would leave a debt. Merged accounts share their credit. */
function isAtStake(debts: LotDebts, purchase: Purchase, disputes: readonly Return[]): boolean {
  if (!disputes.some(({ last }) => last.status === 'open')) return false
  const family = invoicesOf(debts.book).byPayer.get(purchase.payerId)?.family ?? []
  return family.some(({ payerId }) => (debts.findPosition(payerId).disputed ?? 0) > 0)
}

/** A payment on an invoice names no line, so shipping is paid only with the whole invoice, or on an earlier one. */
function listUnpaidShipping(debts: LotDebts, invoice: Invoice): Line[] {
  const { balance, cancelled, issued, lines, writtenOff } = invoice
  if (balance <= 0 && writtenOff === 0) return []

  return lines.slice(issued.purchaseCount).filter((line, offset) => {
    const at = issued.purchaseCount + offset
    if (!isShipping(line) || cancelled.has(at)) return false
    const cost = sumGross(invoice.leftOf(at))
    return Math.min(cost, debts.measureCarried(invoice, at) ?? cost) > 0
  })
}

/**
 * Shipping belongs to the lots of its invoice, or of the next one if it is not invoiced yet. Without such lots, it was added
 * for those that the payer had already bought.
 */
function owesShipping(debts: LotDebts, { id, payerId, soldAtMs }: Purchase): boolean {
  const { byPayer, placements } = invoicesOf(debts.book)
  const account = byPayer.get(payerId)
  const own = placements.get(id)?.invoice
  const isAddedFor = (line: Line, hasLots: boolean): boolean => !hasLots && line.atMs >= soldAtMs

  for (const invoice of account?.invoices ?? []) {
    const hasLots = invoice.issued.purchaseCount > 0
    if (hasLots && invoice !== own) continue
    if (listUnpaidShipping(debts, invoice).some((line) => invoice === own || isAddedFor(line, hasLots)))
      return true
  }

  const hasLots = account?.purchases.has(undefined) === true
  const waiting = [...(account?.lines.values() ?? [])].filter(isShipping)
  if (!waiting.some((line) => line.total > 0 && (own === undefined || isAddedFor(line, hasLots))))
    return false
  const next = findNextPosition(debts.findPosition(payerId))
  return next.toAsk + next.waiting + next.writtenOff > 0
}
