/**
 * The invoices domain: invoices, payments, credit notes and collection, as events in the books.
 *
 * Source: docs/internals/spec.md INVOICE1 to INVOICE17.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { refundDepositsCommand } from '../deposits/refund-deposits.ts'
import { noteSentCommand } from '../sent-documents.ts'
import { recordCollectionCommand } from './collect.ts'
import { invoiceRecord, invoicesIssued } from './commands.ts'
import { invoiceEvents } from './events.ts'
import { issueCommands } from './issue.ts'
import { payCommands } from './pay.ts'
import { Recipients, recipientKind } from './recipients.ts'
import { reissueInvoiceCommand } from './reissue.ts'
import { Series, seriesKind } from './series.ts'
import { payAccountCommand } from './tenders.ts'
import { undoPaymentCommand } from './undo.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly invoiceSeries: Series
    readonly recipients: Recipients
  }
}

const commands = [
  ...issueCommands,
  ...payCommands,
  recordCollectionCommand,
  payAccountCommand,
  undoPaymentCommand,
  reissueInvoiceCommand,
  noteSentCommand,
  refundDepositsCommand,
] as const

export const invoices: Domain = {
  name: 'invoices',
  firstCode: 256,
  commands,
  replies: [invoicesIssued, invoiceRecord],
  rejections: {
    invoice_not_found: { code: 256, mayTurn: true },
    balance_changed: { code: 257, mayTurn: true },
    over_balance: { code: 258, mayTurn: true },
    reference_used: { code: 259, mayTurn: true },
  },
  events: {
    billing: invoiceEvents,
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
