/** Operations on all lots of a sale. Source: docs/reference/spec.md WHOLE1 to WHOLE5. */
import { saleChangeBody } from '../sale-answers.ts'
import { eveningOperations } from './evening.ts'
import { decided, type Operation } from './operation.ts'

const onSale = {
  method: 'POST',
  allow: ['seller', 'operator'],
  resource: 'sale',
  permission: 'lots.manage',
  audit: 'command',
  body: 'controlSale',
  status: 200,
  answer: saleChangeBody,
  refusals: [...decided, 'sale_not_found', 'not_the_seller', 'state_changed'],
} as const

export const wholeSaleOperations = {
  ...eveningOperations,
  extendSale: {
    ...onSale,
    path: '/sales/:id/extend',
    summary: 'Postpones the close of every timed lot that has not ended',
    body: 'extendSale',
  },
  pauseSale: { ...onSale, path: '/sales/:id/pause', summary: 'Stops the bidding and the clock of every lot' },
  resumeSale: {
    ...onSale,
    path: '/sales/:id/resume',
    summary: 'Resumes a paused sale. Each lot gets the time that it had left',
    refusals: [...onSale.refusals, 'not_paused'],
  },
  closeSale: {
    ...onSale,
    path: '/sales/:id/close',
    summary: 'Closes every open, paused or uncalled lot now',
    body: 'closeSale',
  },
  reopenSale: {
    ...onSale,
    path: '/sales/:id/reopen',
    summary: 'Reopens the unpaid timed lots that closed recently, with their bids',
    body: 'reopenSale',
  },
} as const satisfies Readonly<Record<string, Operation>>
