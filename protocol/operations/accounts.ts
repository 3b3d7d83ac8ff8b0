/** Operations of the accounts export and a sale's totals. None changes anything. Source: docs/reference/billing.md, "Accounts". */
import { accountsMediaTypes, saleTotalsBody } from '../office/billing/accounts.ts'
import { clearingBody } from '../office/billing/clearing.ts'
import { taxReportBody } from '../office/billing/tax-report.ts'
import { byDispatcher, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const read = { method: 'GET', status: 200 } as const
const ofSale = {
  ...read,
  allow: ['seller', 'operator', 'auditor'],
  refusals: ['sale_not_found', 'limit_exceeded'],
} as const
const file = { mediaTypes: Object.values(accountsMediaTypes), isBinary: true } as const

const ofTax = {
  ...read,
  allow: ['operator', 'auditor'],
  resource: 'none',
  permission: 'accounts.read',
  refusals: ['not_found', 'limit_exceeded'],
} as const

export const accountsOperations = {
  exportSaleAccounts: {
    ...ofSale,
    ...file,
    path: '/sales/:id/accounts',
    summary: 'The double-entry accounts of a sale or a standalone auction',
    resource: 'book',
    permission: 'accounts.read',
    audit: byDispatcher('Downloaded the accounts', plain),
    query: 'saleAccounts',
  },
  exportMonthAccounts: {
    ...read,
    ...file,
    path: '/accounts-export',
    summary: "The double-entry accounts of all sales for one month in the organisation's time zone",
    allow: ['operator', 'auditor'],
    resource: 'none',
    permission: 'accounts.read',
    audit: byDispatcher(outsideSales, plain),
    query: 'monthAccounts',
    refusals: ['not_found', 'limit_exceeded'],
  },
  showClearingAccount: {
    ...ofTax,
    path: '/clearing-account',
    summary: 'The balance of the clearing account over all sales, which is zero when every set-off is whole',
    audit: 'none',
    answer: clearingBody,
    live: { urgency: 'low' },
  },
  showTaxReport: {
    ...ofTax,
    path: '/tax-report',
    summary: 'The tax and the taxable amounts of all sales in a period, by rate',
    audit: 'none',
    query: 'taxReport',
    answer: taxReportBody,
    live: { urgency: 'low' },
  },
  exportTaxReport: {
    ...ofTax,
    path: '/tax-report/file',
    summary: 'The tax report as CSV, or as a workbook that also lists each day of each sale',
    audit: byDispatcher(outsideSales, plain),
    query: 'taxReportFile',
    mediaTypes: [accountsMediaTypes.csv, accountsMediaTypes.xlsx],
    isBinary: true,
  },
  showSaleTotals: {
    ...ofSale,
    path: '/sales/:id/totals',
    summary: "A sale's totals and its sell-through rate",
    resource: 'book',
    permission: 'accounts.read',
    audit: 'none',
    answer: saleTotalsBody,
    live: { urgency: 'low' },
  },
  exportSaleWorkbook: {
    ...ofSale,
    path: '/sales/:id/workbook',
    summary: "A workbook of a sale's winners, donors and totals",
    resource: 'book',
    permission: 'results.export',
    audit: byDispatcher('Downloaded the results workbook', plain),
    mediaTypes: [accountsMediaTypes.xlsx],
    isBinary: true,
  },
} as const satisfies Readonly<Record<string, Operation>>
