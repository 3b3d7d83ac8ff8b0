/** Puts the books' answer to "may this lot leave?" into words for the desk. The lines carry that answer, so no page works it out. */
import type { JSX } from 'preact'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { type BookHold, bookHolds, isPaymentHold } from '../../../../protocol/office/order-marks.ts'
import { t } from '../../base/text.ts'
import { describeLine } from '../../invoices/words.ts'

const warnings: Readonly<Record<BookHold, (lots: string) => string>> = {
  unpaid: (lots) => t`Not paid in full: ${lots}.`,
  written_off: (lots) => t`Written off, not paid: ${lots}.`,
  credited: (lots) => t`Credited in full, not paid: ${lots}.`,
  lost: (lots) => t`Lost or broken: ${lots}.`,
  unmatched: (lots) => t`A payment may be unmatched: ${lots}.`,
  disputed: (lots) => t`The payment is disputed: ${lots}.`,
  shipping: (lots) => t`The shipping is not paid: ${lots}.`,
  staff: (lots) => t`On hold: ${lots}.`,
}

const nameLot = (line: InvoiceLineBody): string =>
  line.holdReason === undefined ? describeLine(line) : `${describeLine(line)} (${line.holdReason})`

/** One sentence for each hold among the lines. Empty if all of them may leave. */
export const warnOfHolds = (lines: readonly InvoiceLineBody[]): string =>
  bookHolds
    .flatMap((hold) => {
      const held = lines.filter((line) => line.hold === hold)
      return held.length === 0 ? [] : warnings[hold](held.map(nameLot).join(', '))
    })
    .join(' ')

/** Whether paying the bill would leave the lot held. */
export const staysHeld = ({ hold }: InvoiceLineBody): boolean => hold === 'staff' || hold === 'disputed'

/** Leaves out the holds that the balance beside it already shows. */
export function HoldWarning({ lines }: { readonly lines: readonly InvoiceLineBody[] }): JSX.Element | null {
  const text = warnOfHolds(lines.filter(({ hold }) => hold !== undefined && !isPaymentHold(hold)))
  return text === '' ? null : <p class="office-warning invoice-text">{text}</p>
}
