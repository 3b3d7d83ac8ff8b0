/** Operations that export a person's data, and that finish an erasure which waits for a payment. */
import { buyerExportBody, erasuresBody } from '../office/personal-data.ts'
import { byDispatcher, ofOwner, outsideSales } from './effects.ts'
import { decided, type Operation } from './operation.ts'

export const personalDataOperations = {
  exportBuyer: {
    method: 'GET',
    path: '/buyers/:id/export',
    summary: 'Returns everything that is stored about a person, to that person or an operator',
    allow: ['bidder', 'operator'],
    resource: 'person',
    permission: 'people.manage',
    allowsOwn: true,
    link: 'none',
    target: { field: 'id', among: 'buyers', ifUnmatched: 'refuse' },
    audit: byDispatcher(outsideSales, ofOwner),
    status: 200,
    answer: buyerExportBody,
    refusals: ['not_found'],
  },
  listErasures: {
    method: 'GET',
    path: '/erasures',
    summary: 'Lists erased people whose details remain because a purchase is unpaid',
    allow: ['operator'],
    resource: 'none',
    permission: 'people.manage',
    audit: 'none',
    query: 'blocks',
    status: 200,
    answer: erasuresBody,
  },
  finishErasure: {
    method: 'DELETE',
    path: '/buyers/:id/retained-details',
    summary: 'Erases the details that were kept to collect an unpaid purchase',
    allow: ['operator'],
    resource: 'person',
    permission: 'people.manage',
    target: { field: 'id', among: 'buyers', ifUnmatched: 'ignore' },
    audit: byDispatcher(outsideSales, ofOwner),
    status: 204,
    refusals: decided,
  },
} as const satisfies Readonly<Record<string, Operation>>
