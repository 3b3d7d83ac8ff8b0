/**
 * Tells a server what one book knows of the set-offs through which a dispute can hold lots in several sales.
 *
 * A lost dispute undoes its set-offs (CUSTOMER10). Its debt is then in one sale and the dispute in another, and it holds the
 * buyer's lots in both. Source: docs/internals/spec.md AFTER39.
 */
import { count, list, message, text, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Book } from '../book.ts'
import { listHolders } from '../cards/whereabouts.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import type { PaymentRecorded } from '../invoices/events.ts'
import { listFunds } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import type { setOffs } from '../invoices/view.ts'
import type { LotDebts } from './debts.ts'
import {
  farDispute,
  isAnyOwed,
  listBookDisputes,
  listBuyerIds,
  sumAmounts,
  sumDebts,
  toFarDispute,
} from './troubles.ts'

export type SetOff = ValueOf<typeof setOffs>[number]

/** A payment or a refund that a set-off wrote. */
interface SetOffRecord {
  readonly transferId: string
  readonly invoice: Invoice
  readonly record: PaymentRecorded
  readonly undoneAtMs: number | undefined
}

function listRecords(book: Book, payerId: SubjectId): SetOffRecord[] {
  const { byPayer } = invoicesOf(book)
  const found: SetOffRecord[] = []
  for (const invoice of listBuyerIds(book, payerId).flatMap((id) => byPayer.get(id)?.invoices ?? []))
    for (const record of invoice.acts) {
      if (record.type !== 'payment_recorded' || record.method !== 'set_off') continue
      const transferId = findLegOfRecord(book, record.id)?.transferId
      const undoneAtMs = invoice.undone.get(record.id)?.atMs
      if (transferId !== undefined) found.push({ transferId, invoice, record, undoneAtMs })
    }
  return found
}

/** The buyer's set-offs that have paid an invoice here, and those that are undone. */
export function listSetOffs(book: Book, payerId: SubjectId): SetOff[] {
  const byTransfer = new Map<string, SetOff>()
  for (const { record, transferId, undoneAtMs } of listRecords(book, payerId)) {
    const setOff = { payerId: record.payerId, transferId }
    const isPayment = record.kind === 'payment'
    if (isPayment)
      byTransfer.set(transferId, undoneAtMs === undefined ? setOff : { ...setOff, undone: 'paid' })
    else if (undoneAtMs !== undefined && !byTransfer.has(transferId))
      byTransfer.set(transferId, { ...setOff, undone: 'drawn' })
  }
  return [...byTransfer.values()]
}

export const undoneSetOffView = message('undone set-off', {
  /** How much of what it had paid here is unpaid. */
  owed: count,
  /** The disputes that were lost before it was undone, on the invoices that it had drawn on. */
  disputes: list(farDispute),
  /** The undone set-offs that had paid those invoices. */
  earlierIds: list(text()),
})

export function viewUndoneSetOff(
  debts: LotDebts,
  payerId: SubjectId,
  transferId: string,
): ValueOf<typeof undoneSetOffView> {
  const { book } = debts
  const all = listRecords(book, payerId)
  const own = all.filter((one) => one.transferId === transferId)
  const drawn = own.filter(({ record }) => record.kind === 'refund')
  const unpaid = own.filter(({ invoice, record }) => record.kind === 'payment' && isAnyOwed(debts, [invoice]))

  const disputes = listBookDisputes(book).filter(
    ({ last, payment }) =>
      last.status === 'lost' &&
      drawn.some(
        ({ invoice, undoneAtMs = last.atMs }) =>
          undoneAtMs >= last.atMs && listHolders(book, payment).some(([holder]) => holder === invoice),
      ),
  )
  const drawnFunds = drawn.flatMap(({ invoice }) => listFunds(book, invoice.id))
  const earlier = all.filter(
    ({ record, undoneAtMs }) =>
      undoneAtMs !== undefined && drawnFunds.some(({ origin }) => origin.first.id === record.id),
  )
  const debt = sumDebts(debts, listBuyerIds(book, payerId))
  return {
    owed: Math.min(debt, sumAmounts(unpaid.map(({ record }) => record.amount))),
    disputes: disputes.map(toFarDispute),
    earlierIds: earlier.map((one) => one.transferId),
  }
}
