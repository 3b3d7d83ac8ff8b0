/**
 * Finds a buyer's disputes and unpaid shipping. Each holds all of the buyer's lots, so nothing here asks which lot it is for.
 *
 * Source: docs/internals/spec.md AFTER39.
 */
import { added, count, flag, mark, record, text, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { livePurchasesOf, lotOf } from '../cards/cover.ts'
import { cardsOf, type Payment, type Return } from '../cards/records.ts'
import { listHolders } from '../cards/whereabouts.ts'
import { fundsOf } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { resolveParty } from '../shared-bills.ts'
import type { LotDebts } from './debts.ts'

/** A dispute that reaches this sale and another through a set-off. Its `key` changes when it is lost. */
export const farDispute = record('far dispute', {
  key: text(),
  amount: count,
  isLost: flag,
  /** The set-off is undone, so the amount is part of the buyer's debt in this book. */
  isOwedHere: added(mark),
})
export type FarDispute = ValueOf<typeof farDispute>

export interface Trouble {
  /** The buyer's accounts, and those of any former partner whose bill the buyer paid with money that is disputed. */
  readonly payerIds: readonly SubjectId[]
  readonly shipping: Amount
  /** The sum of the open disputes. */
  readonly disputed: Amount
  /** The part of the buyer's debt that lost disputes may have caused. */
  readonly lost: Amount
  /** The disputes behind the last two. */
  readonly disputes: readonly Return[]
}

export const sumAmounts = (amounts: readonly Amount[]): Amount =>
  amounts.reduce((sum, one) => addCapped(sum, one), 0)

export const sumDisputes = (disputes: readonly Return[]): Amount =>
  sumAmounts(disputes.map(({ last }) => last.amount))

/** One buyer: the people who share a bill, and the accounts that were merged with theirs. */
export function listBuyerIds(book: Book, payerId: SubjectId): SubjectId[] {
  const { byPayer } = invoicesOf(book)
  const ids = new Set([payerId])
  // The loop also visits the people whom it adds.
  for (const id of ids) {
    for (const memberId of resolveParty(book, id).memberIds) ids.add(memberId)
    for (const account of byPayer.get(id)?.family ?? []) ids.add(account.payerId)
  }
  return [...ids]
}

export function listBookDisputes(book: Book): Return[] {
  const ids = invoicesOf(book).lineages.listDisputeIds()
  return ids.flatMap((id) => cardsOf(book).returns.get(id) ?? [])
}

export const toFarDispute = ({ last: { amount, id, status } }: Return): FarDispute => ({
  key: `${id} ${status}`,
  amount,
  isLost: status === 'lost',
})

/** Whether one of the invoices or of their lots is unpaid now, or one of the `prepaid` lots. */
export function isAnyOwed(
  debts: LotDebts,
  paidInvoices: readonly Invoice[],
  prepaid: readonly Purchase[] = [],
): boolean {
  const { book } = debts
  const { lineages } = invoicesOf(book)
  const invoices = paidInvoices.map((invoice) => invoice.findLatest())
  if (invoices.some(({ balance, writtenOff }) => balance > 0 || writtenOff > 0)) return true

  // A corrected lot has left its invoice.
  const invoiced = invoices.flatMap(({ lines }) =>
    lines.flatMap(({ id }) => book.purchase(lineages.findLatestId(id)) ?? []),
  )
  const isOwed = (purchase: Purchase): boolean => {
    const { due, isWrittenOff } = debts.measure(purchase)
    return due > 0 || isWrittenOff
  }
  return [...invoiced, ...prepaid].filter(isLive).some(isOwed)
}

/** Whether anything that the payment had paid is unpaid now. */
export function hasLeftDebt(debts: LotDebts, payment: Payment): boolean {
  const { book } = debts
  const { lots, recorded } = payment
  const invoices = listHolders(book, payment).map(([invoice]) => invoice)
  const named = livePurchasesOf(book, recorded.payerId).filter((one) => lots.has(lotOf(one)) || lots.has('*'))
  return isAnyOwed(debts, invoices, named)
}

/** All that these payers owe in the book, including what is written off. */
export function sumDebts(debts: LotDebts, payerIds: readonly SubjectId[]): Amount {
  const positions = payerIds.map((id) => debts.findPosition(id))
  return sumAmounts(positions.flatMap(({ toAsk, waiting, writtenOff }) => [toAsk, waiting, writtenOff]))
}

/** Whether the payment was for the bill of one of these payers, or has reached it since. */
export const isOnBill = (book: Book, payment: Payment, payerIds: readonly SubjectId[]): boolean =>
  payerIds.includes(payment.recorded.payerId) ||
  listHolders(book, payment).some(([{ issued }]) => payerIds.includes(issued.payerId))

/** Whether one of these people made the payment for a partner. That stays true after an unlink. */
function isPaidAsPartner(book: Book, { recorded }: Payment, personIds: readonly SubjectId[]): boolean {
  const paidBy = fundsOf(book).origins.get(recorded.id)?.first.paidBy
  return paidBy !== undefined && personIds.includes(paidBy)
}

/** Other money on the bill does not end an open dispute, because that money may be somebody else's. */
export function findTrouble(debts: LotDebts, payerId: SubjectId): Trouble {
  const { book } = debts
  const buyerIds = listBuyerIds(book, payerId)
  const shipping = sumAmounts(buyerIds.map((id) => debts.measureShipping(id)))

  const all = listBookDisputes(book).filter(
    ({ payment }) => isOnBill(book, payment, buyerIds) || isPaidAsPartner(book, payment, buyerIds),
  )
  const open = all.filter(({ last }) => last.status === 'open')
  const lost = all.filter(({ last, payment }) => last.status === 'lost' && hasLeftDebt(debts, payment))

  const formerPartnerIds = [...open, ...lost]
    .filter(({ payment }) => !isOnBill(book, payment, buyerIds))
    .flatMap(({ payment }) => listBuyerIds(book, payment.recorded.payerId))
  const payerIds = [...new Set([...buyerIds, ...formerPartnerIds])]
  // A position costs as much as the buyer's whole bill, and every order asks.
  const debt = lost.length === 0 ? 0 : sumDebts(debts, payerIds)
  return {
    payerIds,
    shipping,
    disputed: sumDisputes(open),
    lost: Math.min(debt, sumDisputes(lost)),
    disputes: [...open, ...(debt > 0 ? lost : [])],
  }
}
