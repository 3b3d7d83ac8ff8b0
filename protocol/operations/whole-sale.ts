/** Operations on all lots of a sale. Source: docs/internals/spec.md WHOLE1 to WHOLE5, DATE1 to DATE5. */
import { saleChangeBody } from '../sales/sale-answers.ts'
import { byCommand, plain } from './effects.ts'
import { eveningOperations } from './evening.ts'
import { decided, type Operation } from './operation.ts'

const onSale = {
  method: 'POST',
  allow: ['seller', 'operator'],
  resource: 'sale',
  permission: 'lots.manage',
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
    audit: byCommand({ extend_sale: 'Extended the sale' }, plain),
  },
  moveSale: {
    ...onSale,
    path: '/sales/:id/move',
    summary: 'Moves a sale with its sections and lots to a new date, or back',
    permission: 'sale.edit',
    body: 'moveSale',
    refusals: [...onSale.refusals, 'terms_locked', 'reason_required'],
    audit: byCommand({ move_sale: 'Changed the date' }, plain),
  },
  pauseSale: {
    ...onSale,
    path: '/sales/:id/pause',
    summary: 'Stops the bidding and the clock of every lot',
    audit: byCommand({ pause_sale: 'Paused the sale' }, plain),
  },
  resumeSale: {
    ...onSale,
    path: '/sales/:id/resume',
    summary: 'Resumes a paused sale. Each lot gets the time that it had left',
    refusals: [...onSale.refusals, 'not_paused'],
    audit: byCommand({ resume_sale: 'Resumed the sale' }, plain),
  },
  closeSale: {
    ...onSale,
    path: '/sales/:id/close',
    summary: 'Closes every open, paused or uncalled lot now, or withdraws them all',
    body: 'closeSale',
    refusals: [...onSale.refusals, 'bidders_reconnecting'],
    audit: byCommand(
      { close_sale: 'Closed the sale', withdraw_sale: 'Called the sale off' },
      { ...plain, sellsAnyLot: true },
    ),
  },
  reopenSale: {
    ...onSale,
    path: '/sales/:id/reopen',
    summary: 'Reopens the timed lots that closed recently and whose results are untouched',
    body: 'reopenSale',
    audit: byCommand({ reopen_sale: 'Reopened the sale' }, { ...plain, voids: 'purchases-of-sale' }),
    permission: 'bids.enter',
  },
} as const satisfies Readonly<Record<string, Operation>>
