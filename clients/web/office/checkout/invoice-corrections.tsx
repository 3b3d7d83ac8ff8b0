/** The dialogs that correct an issued invoice: a credit note, and a reissue to another name. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { describeLine, formatSigned } from '../../invoices/words.ts'
import { requireReason } from '../../staff/settlement-parts.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { useLineChoice } from './line-choice.tsx'
import { readPositiveAmount } from './money-form.tsx'

interface DialogProps {
  readonly invoice: InvoiceBody
  readonly onClose: () => void
}

/** Without a `line`, the cashier enters an amount. */
export function CreditDialog({
  invoice,
  line,
  onClose,
}: DialogProps & { readonly line: InvoiceLineBody | undefined }): JSX.Element {
  const { currency, id, lines } = invoice
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const amount = useSignal('')
  const reason = useSignal('')
  const seen = useSignal(invoice.credited)
  const choice = useLineChoice(
    lines.filter((one) => !one.credited && (one.remaining ?? one).total > 0),
    currency,
  )
  async function credit(): Promise<void> {
    const what = line
      ? { lines: [line.id] }
      : { ...choice.read(), amount: readPositiveAmount(amount.value, currency) }
    const request = { ...what, credited: seen.value, reason: requireReason(reason) }
    await sendOnce(request, (key) => apiOf(http).issueCreditNote({ id, body: request, idempotencyKey: key }))
    onClose()
  }
  return (
    <Dialog title={t`Issue a credit note`} onClose={onClose}>
      {line && <p>{`${describeLine(line)}: ${formatSigned((line.remaining ?? line).total, currency)}`}</p>}
      <p class="hint">
        {line?.kind === 'lot'
          ? t`This cancels the purchase, and the lot counts as unsold. It cannot be undone.`
          : t`A credit note is final, and leaves what a consignor is due unchanged. To charge the sum again, add a line under Checkout.`}
      </p>
      <Form submit={t`Issue credit note`} onSubmit={credit}>
        {line === undefined && (
          <>
            {choice.fields}
            <TextField
              label={t`Amount`}
              name="amount"
              value={amount}
              inputMode="decimal"
              hint={t`Including any tax.`}
            />
          </>
        )}
        <TextField
          label={t`Reason`}
          name="reason"
          value={reason}
          maxLength={invoiceTextLengthMax}
          hint={t`The buyer sees this on the credit note.`}
        />
      </Form>
    </Dialog>
  )
}

export function LostLotDialog({
  invoice,
  line,
  onClose,
}: DialogProps & { readonly line: InvoiceLineBody }): JSX.Element {
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const reason = useSignal('')
  async function credit(): Promise<void> {
    const request = { lineId: line.id, lost: true, credited: invoice.credited, reason: requireReason(reason) }
    await sendOnce(request, (key) =>
      apiOf(http).issueCreditNote({ id: invoice.id, body: request, idempotencyKey: key }),
    )
    onClose()
  }
  return (
    <Dialog title={t`Lost or broken`} onClose={onClose}>
      <p>{`${describeLine(line)}: ${formatSigned((line.remaining ?? line).total, invoice.currency)}`}</p>
      <p class="hint">{t`The buyer is credited this amount, and the lot leaves the pick-up list. Its consignor is still owed the proceeds. It cannot be undone.`}</p>
      <Form submit={t`Issue credit note`} onSubmit={credit}>
        <TextField
          label={t`Reason`}
          name="reason"
          value={reason}
          maxLength={invoiceTextLengthMax}
          hint={t`The buyer sees this on the credit note.`}
        />
      </Form>
    </Dialog>
  )
}

export function ReissueDialog({ invoice, onClose }: DialogProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const name = useSignal(invoice.name ?? '')
  const address = useSignal(invoice.recipient?.postalAddress ?? '')
  const typedTaxId = useSignal(invoice.recipient?.taxId ?? '')
  async function reissue(): Promise<void> {
    if (name.value.trim() === '') throw new FieldError('name', t`Enter a name.`)
    const postalAddress = address.value.trim()
    const taxId = typedTaxId.value.trim()
    const request = {
      reason: t`Reissued with corrected details`,
      name: name.value.trim(),
      ...(postalAddress && { postalAddress }),
      ...(taxId && { taxId }),
    }
    const { id } = await sendOnce(request, (key) =>
      apiOf(app.http).reissueInvoice({ id: invoice.id, body: request, idempotencyKey: key }),
    )
    app.go(hashOf({ page: 'manage', id, section: 'invoice' }))
  }
  return (
    <Dialog title={t`Reissue to another name`} onClose={onClose}>
      <p>{t`A credit note cancels ${invoice.number}, and a new invoice takes over its lots and payments. This buyer’s later invoices in the sale get the same name.`}</p>
      <Form submit={t`Reissue invoice`} onSubmit={reissue}>
        <TextField label={t`Name or company`} name="name" value={name} maxLength={invoiceTextLengthMax} />
        <TextField label={t`Postal address`} name="postalAddress" value={address} rows={3} optional />
        <TextField
          label={t`Tax number`}
          name="taxId"
          value={typedTaxId}
          maxLength={invoiceTextLengthMax}
          optional
        />
      </Form>
    </Dialog>
  )
}
