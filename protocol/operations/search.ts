/** The office's search. It covers the sales in which the caller has a position. Source: docs/internals/spec.md SEARCH1. */
import { officeSearchBody, singleItemsBody } from '../office/office-search.ts'
import type { Operation } from './operation.ts'

export const searchOperations = {
  searchOffice: {
    method: 'GET',
    path: '/search',
    summary: 'Finds people, paddles, lots, single items and invoices in all sales that the caller works on',
    allow: ['seller', 'operator'],
    resource: 'none',
    permission: 'sale.read',
    allowsOwn: true,
    audit: 'none',
    query: 'officeSearch',
    status: 200,
    answer: officeSearchBody,
  },
  listSingleItems: {
    method: 'GET',
    path: '/single-items',
    summary: "Lists the caller's auctions that belong to no sale. An operator gets those of every seller",
    allow: ['seller', 'operator'],
    resource: 'none',
    permission: 'sale.read',
    allowsOwn: true,
    audit: 'none',
    query: 'singleItems',
    status: 200,
    answer: singleItemsBody,
  },
} as const satisfies Record<string, Operation>
