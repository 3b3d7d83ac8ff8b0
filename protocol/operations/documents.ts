/** Operations for documents as PDF, and for sending them by e-mail. See docs/reference/billing.md. */

import { invitationQueued } from '../office/mail.ts'
import { byDispatcher, ofOwner, plain } from './effects.ts'
import { letterOperations } from './letters.ts'
import type { Operation } from './operation.ts'

const staff = ['seller', 'operator'] as const
const staffOrParty = ['bidder', ...staff] as const

const pdf = {
  method: 'GET',
  query: 'document',
  status: 200,
  mediaTypes: ['application/pdf'],
  headers: ['Content-Disposition', 'Missing-Glyphs'],
} as const
const mail = { method: 'POST', allow: staff, status: 200, answer: invitationQueued } as const

export const documentOperations = {
  getInvoicePdf: {
    ...pdf,
    path: '/invoices/:id/pdf',
    summary: 'An invoice as PDF',
    allow: staffOrParty,
    resource: 'invoice',
    permission: 'money.read',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    refusals: ['invoice_not_found'],
  },
  getReceiptPdf: {
    ...pdf,
    path: '/invoices/:id/receipt',
    summary: 'A receipt for the payments on an invoice and all that they paid, as PDF',
    query: 'invoiceReceipt',
    allow: staffOrParty,
    resource: 'invoice',
    permission: 'money.read',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    refusals: ['invoice_not_found', 'terms_invalid'],
  },
  getCreditNotePdf: {
    ...pdf,
    path: '/invoices/:id/credit-notes/:noteId/pdf',
    summary: 'A credit note as PDF',
    allow: staffOrParty,
    resource: 'invoice',
    permission: 'money.read',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    refusals: ['invoice_not_found'],
  },
  getPickUpList: {
    ...pdf,
    path: '/sales/:id/pick-up-list',
    summary: "The sold lots by buyer, which needs `money.read`, or one buyer's packing slip, as PDF",
    allow: staff,
    resource: 'book',
    permission: 'sale.read',
    query: 'pickUpList',
    audit: byDispatcher('Downloaded a document to print', plain),
    refusals: ['sale_not_found', 'state_changed', 'terms_invalid'],
  },
  getStatementPdf: {
    ...pdf,
    path: '/sales/:id/statements/:consignorId/pdf',
    summary: "A consignor's statement as PDF",
    allow: staffOrParty,
    resource: 'statement',
    permission: 'statements.read',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    refusals: ['sale_not_found'],
  },
  ...letterOperations,
  sendInvoice: {
    ...mail,
    path: '/invoices/:id/send',
    summary: 'Queues an invoice for e-mail to its payer',
    resource: 'invoice',
    permission: 'invoices.issue',
    audit: byDispatcher('Sent an invoice', ofOwner),
    refusals: ['invoice_not_found', 'terms_invalid'],
  },
  sendStatement: {
    ...mail,
    path: '/sales/:id/statements/:consignorId/send',
    summary: 'Queues a statement for e-mail to its consignor',
    resource: 'statement',
    permission: 'statements.edit',
    audit: byDispatcher('Sent a statement', ofOwner),
    refusals: ['sale_not_found', 'terms_invalid'],
  },
} as const satisfies Readonly<Record<string, Operation>>
