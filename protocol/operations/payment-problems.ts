/** Operations on payment problems. Source: docs/reference/billing.md. */
import { paymentProblemsBody, unsentRefundsBody } from '../office/billing/payment-problems.ts'
import { byDispatcher, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const forStaff = { allow: ['seller', 'operator'], status: 200, answer: paymentProblemsBody } as const

export const paymentProblemOperations = {
  listPaymentProblems: {
    ...forStaff,
    method: 'GET',
    path: '/payment-problems',
    summary: 'Lists the payment problems of all sales and auctions that the caller runs',
    resource: 'none',
    permission: 'money.read',
    allowsOwn: true,
    audit: 'none',
    refusals: [],
  },
  listSalePaymentProblems: {
    ...forStaff,
    method: 'GET',
    path: '/sales/:id/payment-problems',
    summary: 'Lists the payment problems of a sale',
    resource: 'book',
    permission: 'money.read',
    audit: 'none',
    refusals: ['sale_not_found'],
  },
  listUnsentRefunds: {
    method: 'GET',
    path: '/unsent-refunds',
    summary: 'Searches all books for card refunds that an earlier release recorded and never sent to Stripe',
    allow: ['operator'],
    resource: 'none',
    permission: 'money.read',
    audit: 'none',
    status: 200,
    answer: unsentRefundsBody,
  },
  resolvePaymentProblem: {
    ...forStaff,
    method: 'POST',
    path: '/payment-problems/:id/resolution',
    summary: 'Settles a payment problem by hand, and lists those that are left in its sale',
    resource: 'payment-problem',
    permission: 'refunds.record',
    audit: byDispatcher('Resolved a payment problem', { ...plain, amounts: 'named-record' }),
    body: 'resolvePaymentProblem',
    refusals: [...decided, 'not_found', 'invoice_not_found', 'state_changed'],
  },
} as const satisfies Readonly<Record<string, Operation>>
