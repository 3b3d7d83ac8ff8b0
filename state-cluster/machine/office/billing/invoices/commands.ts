/** The fields and replies that the commands on invoices share. */
import {
  added,
  count,
  id,
  integer,
  list,
  mark,
  optional,
  record,
  text,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { invoiceLinesMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { accepted, type CommandOf } from '../../../core/domain.ts'
import { recordId } from '../ids.ts'
import { received } from './events.ts'

/** Payers in one `issue_invoices`. */
export const payersPerIssue = 100

const linePart = word({ price: 1, premium: 2, fee: 3 })
/** The line that a credit or a discount belongs to. Without a part, it is divided in proportion. */
export const onLine = { lineId: added(recordId), part: added(linePart) }
export const positive = integer(1)
export const ids = optional(list(text(256), invoiceLinesMax))

export const tenderOptions = {
  received: added(received),
  /** An amount above the balance stays on the account. */
  keepsCredit: added(mark),
  /** The sender knows that the reference has been used before. */
  again: added(mark),
}

/** The first `payersDone` payers of the command have nothing left to invoice. */
export const invoicesIssued = accepted('invoices_issued', 256, {
  invoices: list(
    record('issued invoice', {
      id: recordId,
      payerId: id<SubjectId>(),
      /** Its e-mail is queued already, because it continues an invoice that the payer holds. */
      isMailed: added(mark),
    }),
  ),
  payersDone: count,
})
/** The id of the line, payment or credit note that the command created. */
export const invoiceRecord = accepted('invoice_record', 257, { id: recordId, isRepeat: added(mark) })

export type RecordPayment = CommandOf<'record_payment'>

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly invoices_issued: VariantOf<typeof invoicesIssued>
    readonly invoice_record: VariantOf<typeof invoiceRecord>
  }
  interface RejectionTypes {
    readonly invoice_not_found: true
    readonly balance_changed: true
    readonly over_balance: true
    readonly reference_used: true
  }
}
