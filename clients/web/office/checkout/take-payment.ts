/** Takes a buyer's payment at the checkout desk, and hands over their lots. */

import type { RequestId } from '../../../../protocol/ids.ts'
import { awaitsCollection } from '../../../../protocol/office/billing/invoice-terms.ts'
import type {
  AccountPaymentRequest,
  CheckoutBuyerBody,
  InvoiceBody,
  PaymentRequest,
} from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'

export type Tender = Omit<PaymentRequest, 'balance' | 'again'>

export interface TakenPayment extends Tender {
  readonly change: number
  /** What the buyer still has to pay. */
  readonly left: number
  readonly invoices: readonly InvoiceBody[]
}

export function nameBuyer({ bidderId, name, paddle }: CheckoutBuyerBody): string {
  // The marks keep a right-to-left name from reordering the text around it.
  const isolated = `\u2068${name ?? bidderId}\u2069`
  return paddle === undefined ? isolated : `${t`Paddle ${paddle}`} · ${isolated}`
}

export const hasUninvoiced = ({ uninvoiced }: CheckoutBuyerBody): boolean =>
  uninvoiced.purchases.length + uninvoiced.lines.length > 0

/** A buyer's lines, invoiced or not. */
export const listLines = ({ invoices, uninvoiced }: CheckoutBuyerBody): InvoiceBody['lines'] => [
  ...invoices.flatMap(({ lines }) => lines),
  ...uninvoiced.purchases,
]

/** Lists the purchases that wait at the desk. */
export const listUncollected = ({ lines }: Pick<InvoiceBody, 'lines'>): string[] =>
  lines.filter(awaitsCollection).flatMap(({ purchaseId }) => purchaseId ?? [])

/** Returns the invoices that received money. The server refuses the payment if another desk has changed the invoices `seen`. */
export async function payInvoices(
  http: HouseHttp,
  saleId: string,
  seen: readonly InvoiceBody[],
  request: AccountPaymentRequest,
  key: RequestId,
): Promise<InvoiceBody[]> {
  const balance = seen.reduce((sum, one) => sum + one.balance, 0)
  const { invoices } = await apiOf(http).payAccount({
    id: saleId,
    body: { ...request, balance },
    idempotencyKey: key,
  })
  return invoices.filter(({ id, paid }) => paid > (seen.find((one) => one.id === id)?.paid ?? 0))
}

export async function collectAll(http: HouseHttp, invoices: readonly InvoiceBody[]): Promise<void> {
  for (const invoice of invoices) {
    const purchaseIds = listUncollected(invoice)
    if (purchaseIds.length > 0) await apiOf(http).recordCollection({ id: invoice.id, body: { purchaseIds } })
  }
}
