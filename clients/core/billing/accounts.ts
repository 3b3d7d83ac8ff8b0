/** Calls for the accounts export, a sale's totals and its workbook. Source: docs/reference/billing.md, "Accounts". */
import type { AccountsFormat, SaleTotalsBody } from '../../../protocol/office/billing/accounts.ts'
import type { TaxReportBody } from '../../../protocol/office/billing/tax-report.ts'
import { buildPath, callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

type FileBytes = Promise<Uint8Array<ArrayBuffer>>

export const fetchSaleTotals = (http: HouseHttp, saleId: string): Promise<SaleTotalsBody> =>
  callRoute(http, 'GET /sales/:id/totals', { id: saleId })

/** The double-entry export of one sale or standalone auction. */
export const fetchSaleAccounts = (http: HouseHttp, saleId: string, format: AccountsFormat): FileBytes =>
  http.bytes(buildPath('/sales/:id/accounts', { id: saleId }), { format })

/** The double-entry export of all sales for a month such as `2026-12`, in the organisation's time zone. For operators and auditors. */
export const fetchMonthAccounts = (http: HouseHttp, month: string, format: AccountsFormat): FileBytes =>
  http.bytes(buildPath('/accounts-export', {}), { month, format })

/** An .xlsx workbook with the sheets Winners, Donors and Totals. */
export const fetchSaleWorkbook = (http: HouseHttp, saleId: string): FileBytes =>
  http.bytes(buildPath('/sales/:id/workbook', { id: saleId }))

/** The tax of all sales between two days such as `2026-12-31`, inclusive. For operators, bookkeepers and auditors. */
export const fetchTaxReport = (
  http: HouseHttp,
  period: { readonly from?: string; readonly to?: string },
): Promise<TaxReportBody> => callRoute(http, 'GET /tax-report', { query: period })
