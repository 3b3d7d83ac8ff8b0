/**
 * The invoices domain: invoices, payments, credit notes and collection, as events in the books.
 *
 * Source: docs/reference/spec.md INVOICE1 to INVOICE17.
 */

import type { Domain } from '../../../core/domain.ts'
import { defineBookCommand } from '../book-commands.ts'
import { noteSent } from '../sent-documents.ts'
import { recordCollection } from './collect.ts'
import * as commands from './commands.ts'
import * as events from './events.ts'
import { addInvoiceLine, issueInvoices, removeInvoiceLine } from './issue.ts'
import { issueCreditNote, recordPayment } from './pay.ts'
import { Recipients, recipientKind } from './recipients.ts'
import { reissueInvoice } from './reissue.ts'
import { Series, seriesKind } from './series.ts'
import { payAccount } from './tenders.ts'
import { undoPayment } from './undo.ts'

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly invoiceSeries: Series
    readonly recipients: Recipients
  }
}

const feature = () => 'corrections' as const
const findFeature = (laterField: unknown) => (laterField === undefined ? 'invoices' : 'corrections')

export const invoices: Domain = {
  name: 'invoices',
  firstCode: 256,
  commands: [
    { ...commands.issueInvoices, run: issueInvoices, feature: () => 'invoices', mayRepeat: true },
    {
      ...defineBookCommand(commands.addInvoiceLine, addInvoiceLine),
      feature: ({ lineId, part }: commands.AddInvoiceLine) => findFeature(lineId ?? part),
    },
    defineBookCommand(commands.removeInvoiceLine, removeInvoiceLine),
    {
      ...defineBookCommand(commands.recordPayment, recordPayment),
      feature: ({ again, keepsCredit, received }: commands.RecordPayment) =>
        findFeature(again ?? keepsCredit ?? received),
    },
    {
      ...defineBookCommand(commands.issueCreditNote, issueCreditNote),
      feature: ({ credited, lineId, part }: commands.IssueCreditNote) =>
        findFeature(lineId ?? part ?? credited),
    },
    defineBookCommand(commands.recordCollection, recordCollection),
    { ...defineBookCommand(commands.payAccount, payAccount), feature },
    { ...defineBookCommand(commands.undoPayment, undoPayment), feature },
    { ...defineBookCommand(commands.reissueInvoice, reissueInvoice, ['keepMs', 'issuer']), feature },
    { ...commands.noteSent, run: noteSent, feature, mayRepeat: true },
  ],
  replies: [commands.invoicesIssued, commands.invoiceRecord],
  rejections: {
    invoice_not_found: { code: 256, mayTurn: true },
    balance_changed: { code: 257, mayTurn: true },
    over_balance: { code: 258, mayTurn: true },
    reference_used: { code: 259, mayTurn: true },
  },
  events: {
    billing: [
      events.invoiceIssued,
      events.invoiceLineAdded,
      events.invoiceLineRemoved,
      events.paymentRecorded,
      events.creditNoteIssued,
      events.collectionRecorded,
      events.depositKept,
      events.accountsMerged,
      events.paymentUndone,
      events.lineReduced,
      events.documentSent,
    ],
  },
  parts: ({ changes }) => ({ invoiceSeries: new Series(), recipients: new Recipients(changes) }),
  rowKinds: [seriesKind, recipientKind],
  *rows({ invoiceSeries, recipients }) {
    if (invoiceSeries.flags !== 0) yield invoiceSeries
    yield* recipients.rows()
  },
  loader: ({ changes, invoiceSeries, recipients }) => ({
    load(row) {
      if (row.kind === recipientKind) recipients.load(row)
      else {
        invoiceSeries.load(row.value)
        changes.load(invoiceSeries)
      }
      return true
    },
    finish: () => [],
  }),
  endEntry: ({ atMs, state }) => state.recipients.deleteExpired(atMs),
}
