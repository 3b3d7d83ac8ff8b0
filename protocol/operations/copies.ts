/** Operations that copy and hide a sale, and dispose of its unsold lots. Source: docs/internals/spec/copies.md. */
import { lotsChangedBody, unsoldLotsBody } from '../office/copies.ts'
import { saleBody } from '../sales/sale-answers.ts'
import { byCommand, plain } from './effects.ts'
import { decided, type Operation } from './operation.ts'

const onSale = {
  method: 'POST',
  allow: ['seller', 'operator'],
  resource: 'sale',
  status: 200,
  refusals: [...decided, 'sale_not_found', 'not_the_seller'],
} as const
const onLots = { ...onSale, permission: 'sale.edit', body: 'chooseLots', answer: lotsChangedBody } as const

export const copyOperations = {
  copySale: {
    ...onSale,
    path: '/sales/:id/copy',
    summary: 'Creates a draft with the settings of a sale, and optionally its lots and guests',
    permission: 'sale.edit',
    fieldPermissions: { guests: 'paddles.admit' },
    body: 'copySale',
    status: 201,
    answer: saleBody.extend(lotsChangedBody.omit({ changed: true }).shape),
    headers: ['Location'],
    audit: byCommand({ copy_sale: 'Created the sale as a copy' }, plain),
  },
  hideSale: {
    ...onSale,
    method: 'PUT',
    path: '/sales/:id/hidden',
    summary: 'Takes an ended sale and its lots out of the public lists, or puts them back',
    permission: 'sale.edit',
    body: 'hideSale',
    answer: saleBody,
    refusals: [...onSale.refusals, 'sale_not_over'],
    audit: byCommand({ hide_sale: 'Hid the sale', list_sale: 'Listed the sale again' }, plain),
  },
  listUnsoldLots: {
    ...onSale,
    method: 'GET',
    path: '/sales/:id/unsold',
    summary: 'Lists the lots that ended without a buyer, and where they went',
    permission: 'catalogue.read',
    audit: 'none',
    answer: unsoldLotsBody,
    refusals: ['sale_not_found', 'not_the_seller'],
  },
  moveLots: {
    ...onLots,
    path: '/sales/:id/unsold/move',
    summary: 'Moves unsold lots to another sale, so that this one can no longer sell them',
    body: 'moveLots',
    audit: byCommand({ move_lot: 'Moved a lot to another sale' }, plain),
  },
  returnLots: {
    ...onLots,
    path: '/sales/:id/unsold/return',
    summary: 'Marks unsold lots as returned to their owners',
    audit: byCommand({ return_lot: 'Returned a lot to its owner' }, plain),
  },
  restoreLots: {
    ...onLots,
    path: '/sales/:id/unsold/restore',
    summary: 'Brings moved or returned lots back into this sale',
    audit: byCommand({ restore_lot: 'Brought a lot back' }, plain),
  },
} as const satisfies Readonly<Record<string, Operation>>
