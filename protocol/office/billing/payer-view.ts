/**
 * The one view from which a payer is shown money: on pages and pay links, in mail and in PDFs.
 *
 * A write-off is the auction house's own affair and releases nobody, so in this view the debt is still due. Code that writes for a
 * payer takes `ForPayer` types, which only `toPayerView` returns. scripts/lint/imports.test.ts lists the files that may do without.
 * Source: docs/internals/spec.md INVOICE20.
 */
import { addCapped } from '../../money.ts'
import type { SaleOrderBody } from '../after-sale.ts'
import type { BillBody } from '../door.ts'
import type { CustomerEntry } from './customers.ts'
import type { InvoiceBody } from './invoices.ts'
import { netPosition, type Position } from './position-terms.ts'

declare const forPayer: unique symbol

export type ForPayer<Shown> = Shown & { readonly [forPayer]: true }
export type PayerInvoice = ForPayer<InvoiceBody>

type History = readonly CustomerEntry[]

/** Takes an invoice, a position, or the history of an account. Never charge a saved card with the result. */
export function toPayerView<Shown extends InvoiceBody | Position | History>(record: Shown): ForPayer<Shown>
export function toPayerView(record: InvoiceBody | Position | History): InvoiceBody | Position | History {
  if ('toAsk' in record) return restorePosition(record)
  return 'position' in record ? restoreInvoice(record) : restoreHistory(record)
}

/**
 * What a bill asks for, from its position in the books. It is negative if only a refund is due.
 * Credit pays no written-off debt, and a card page takes that debt whole, so the bill asks for all of it too.
 */
export function measureBill(inBooks: Position): number {
  const net = netPosition(inBooks)
  return inBooks.writtenOff > 0 ? addCapped(Math.max(0, net), inBooks.writtenOff) : net
}

/** The credit that goes back although the bill asks for money. */
export const measureSeparateRefund = ({ balance, position, unpaidCover }: BillBody): number =>
  balance + unpaidCover - netPosition(position)

/** An after-sale order whose debt is written off simply waits for its payment. */
export function toPayerOrder(order: SaleOrderBody): SaleOrderBody {
  const { hold, position } = order
  return {
    ...order,
    ...(position && { position: restorePosition(position) }),
    ...(hold === 'written_off' && { hold: 'unpaid', waitsFor: 'payment' }),
    ...(hold === 'written_off' &&
      position && { due: Math.min(order.total, addCapped(order.due ?? 0, position.writtenOff)) }),
  }
}

const restorePosition = <Given extends Position>(position: Given): Given => ({
  ...position,
  toAsk: addCapped(position.toAsk, position.writtenOff),
  writtenOff: 0,
})

/** The references that the after-sale services make from an order's id, so that the books count its payment and refund once. */
const orderReference =
  /^(?:(?:staff-|pay-|order )[\da-f]{24}|[\da-f]{24}\/refunding)$| \(order [\da-f]{24}\)$/

/** A payer sees a cheque's number or a provider's reference, but none that means something only to the books. */
function omitOrderId<Given extends { readonly reference?: string }>(given: Given): Given {
  const { reference = '', ...rest } = given
  const shown = reference.replace(orderReference, '')
  return (shown === '' ? rest : { ...given, reference: shown }) as Given
}

function restoreInvoice({ writeOff: _, writtenOff = 0, ...invoice }: InvoiceBody): InvoiceBody {
  const { balance, funds, paid, payments, position, refunded, status, undonePayments } = invoice
  const unpaidStatus = paid > refunded ? 'part_paid' : 'open'
  return {
    ...invoice,
    payments: payments.map(omitOrderId),
    ...(undonePayments && { undonePayments: undonePayments.map(omitOrderId) }),
    ...(funds && { funds: funds.map(omitOrderId) }),
    balance: balance + writtenOff,
    position: restorePosition(position),
    status: status === 'written_off' ? unpaidStatus : status,
  }
}

/** A consignor's statement names its own write-off, so only those of invoices are left out. */
function restoreHistory(entries: History): History {
  const writtenOff = new Map<string, number>()
  const shown: CustomerEntry[] = []
  for (const entry of entries) {
    const { amount, balance, currency, invoiceId, kind } = entry
    const soFar = writtenOff.get(currency) ?? 0
    if (kind === 'write_off' && invoiceId !== undefined) writtenOff.set(currency, soFar - amount)
    else shown.push({ ...omitOrderId(entry), balance: addCapped(balance, soFar) })
  }
  return shown
}
