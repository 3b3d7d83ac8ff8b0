/** Loads a sale's purchases, each with its invoice. */

import type { SaleId } from '../../../protocol/ids.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { PurchaseBody, PurchasesBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import { listAllInvoices } from '../../core/billing/invoices.ts'
import type { HouseHttp } from '../../core/index.ts'
import { allPages } from '../base/all-pages.ts'
import { t } from '../base/text.ts'

export type Purchase = PurchaseBody & { readonly invoice?: InvoiceBody | undefined }

/** A purchase that can be changed. */
export type RecordedPurchase = Purchase & { readonly id: string; readonly auctionId: string }

export const isRecorded = (purchase: Purchase): purchase is RecordedPurchase => purchase.id !== undefined

export const isLive = ({ status }: Pick<Purchase, 'status'>): boolean => status !== 'void'

/** Labels for the purchases that did not come from the bidding. */
export const viaWords: Readonly<Record<string, string>> = {
  correction: t`Corrected`,
  second_chance: t`Second chance`,
  after_sale: t`Sold after the sale`,
  second_one: t`Second one`,
  paper: t`From paper or a file`,
}

/** Includes the void purchases. An erased winner gets words in place of a name. */
export async function listPurchases(http: HouseHttp, id: SaleId): Promise<readonly PurchaseBody[]> {
  const pages = await allPages<string, PurchasesBody>((query) =>
    apiOf(http).listPurchases({ id, query: { ...query, include: 'void' } }),
  )
  return pages
    .flatMap((page) => page.purchases)
    .map((one) => (one.isErased ? { ...one, name: t`Details erased` } : one))
}

export async function loadPurchases(http: HouseHttp, id: SaleId): Promise<readonly Purchase[]> {
  const [purchases, invoices] = await Promise.all([listPurchases(http, id), listAllInvoices(http, id)])
  const byId = new Map(invoices.map((invoice) => [invoice.id, invoice]))
  return purchases.map((one) => ({ ...one, invoice: byId.get(one.invoiceId ?? '') }))
}
