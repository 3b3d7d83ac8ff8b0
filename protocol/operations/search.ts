/** The office's search. It covers the sales in which the caller has a position. Source: docs/reference/spec.md SEARCH1. */
import { officeSearchBody } from '../office-search.ts'
import type { Operation } from './operation.ts'

export const searchOperations = {
  searchOffice: {
    method: 'GET',
    path: '/search',
    summary: 'Finds people, paddles, lots and invoices in all sales that the caller works on',
    allow: ['seller', 'operator'],
    resource: 'none',
    permission: 'sale.read',
    allowsOwn: true,
    audit: 'none',
    query: 'officeSearch',
    status: 200,
    answer: officeSearchBody,
  },
} as const satisfies Record<string, Operation>
