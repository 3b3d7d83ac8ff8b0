/** Tells the desk which of a buyer's lots the carrier has been asked to deliver. */
import type { JSX } from 'preact'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { t } from '../../base/text.ts'
import { describeLine } from '../../invoices/words.ts'

export const isWithCarrier = ({ collectedAt, handover }: InvoiceLineBody): boolean =>
  handover === 'with_carrier' && collectedAt === undefined

export const warnOfCarrier = (lines: readonly InvoiceLineBody[]): string =>
  t`With the carrier: ${lines.map((line) => describeLine(line)).join(', ')}. Cancel the delivery with the carrier before you hand it over.`

export function CarrierWarning({
  lines,
}: {
  readonly lines: readonly InvoiceLineBody[]
}): JSX.Element | null {
  const sent = lines.filter(isWithCarrier)
  return sent.length === 0 ? null : <p class="office-warning">{warnOfCarrier(sent)}</p>
}
