/** Operations on customers' accounts. Each covers the sales in which the caller holds its permission. See docs/guides/customers.md. */
import {
  customerAccountBody,
  customerHistoryBody,
  customerTransferBody,
  debtorsBody,
} from '../billing/customers.ts'
import { decided, type Operation } from './operation.ts'

const staff = ['seller', 'operator'] as const
const acrossSales = { resource: 'none', allowsOwn: true } as const
const read = {
  ...acrossSales,
  method: 'GET',
  allow: ['bidder', ...staff],
  permission: 'money.read',
  audit: 'none',
  status: 200,
  refusals: ['not_found'],
} as const
const change = {
  ...acrossSales,
  method: 'POST',
  allow: staff,
  permission: 'payments.record',
  audit: 'dispatcher',
  refusals: [...decided, 'not_the_seller', 'state_changed', 'balance_changed', 'over_balance'],
  status: 201,
  answer: customerTransferBody,
} as const

export const customerOperations = {
  listDebtors: {
    ...read,
    allow: staff,
    path: '/debtors',
    summary: 'Lists who owes money, by the age of the debt',
    answer: debtorsBody,
  },
  showCustomerAccount: {
    ...read,
    path: '/people/:id/account',
    summary: "A customer's balances and open items, as buyer and consignor",
    answer: customerAccountBody,
  },
  showCustomerHistory: {
    ...read,
    path: '/people/:id/account/history',
    summary: "A customer's invoices, proceeds and payments in all sales",
    answer: customerHistoryBody,
  },
  getCustomerStatement: {
    ...read,
    path: '/people/:id/account/pdf',
    summary: 'A statement of account as PDF',
    query: 'document',
    mediaTypes: ['application/pdf'],
    headers: ['Content-Disposition', 'Missing-Glyphs'],
  },
  payCustomerAccount: {
    ...change,
    path: '/people/:id/account/payments',
    summary: 'Records one payment for debts in several sales',
    body: 'payCustomerAccount',
  },
  setOff: {
    ...change,
    path: '/people/:id/account/set-offs',
    summary: "Pays a customer's debts with their credit and proceeds",
    body: 'setOff',
  },
  undoCustomerTransfer: {
    ...change,
    path: '/people/:id/account/transfers/:transferId/undo',
    summary: 'Takes back a payment or a set-off in all its sales',
    body: 'undoCustomerTransfer',
    status: 200,
  },
} as const satisfies Readonly<Record<string, Operation>>
