/** Adds shipping, a donation, a discount or another line to a buyer's next invoice. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SubjectId } from '../../../../protocol/ids.ts'
import {
  type ExtraLineKind,
  extraLineKinds,
  invoiceTextLengthMax,
} from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isCharity } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, Form, TextField } from '../../base/ui/form.tsx'
import { lineKindWords } from '../../invoices/words.ts'
import { SelectField } from '../../staff/parts.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { useLineChoice } from './line-choice.tsx'
import { readPositiveAmount } from './money-form.tsx'

interface ExtraLineProps {
  readonly saleId: string
  readonly bidderId: SubjectId
  readonly currency: string
  /** The buyer's uninvoiced lots. */
  readonly lots: readonly InvoiceLineBody[]
  readonly onClose: () => void
}

export function ExtraLineDialog({ saleId, bidderId, currency, lots, onClose }: ExtraLineProps): JSX.Element {
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const kind = useSignal(isCharity() ? 'donation' : 'shipping')
  const amount = useSignal('')
  const description = useSignal('')
  const taxable = useSignal(false)
  const choice = useLineChoice(lots, currency)
  const isDiscount = kind.value === 'discount'
  async function add(): Promise<void> {
    const text = description.value.trim()
    const request = {
      bidderId,
      kind: kind.value as ExtraLineKind,
      amount: readPositiveAmount(amount.value, currency),
      taxable: taxable.value,
      ...(isDiscount && choice.read()),
      ...(text && { description: text }),
    }
    await sendOnce(request, (key) =>
      apiOf(http).addInvoiceLine({ id: saleId, body: request, idempotencyKey: key }),
    )
    onClose()
  }
  return (
    <Dialog title={t`Add a line`} onClose={onClose}>
      <Form submit={t`Add line`} onSubmit={add}>
        <SelectField
          label={t`Type`}
          name="kind"
          value={kind}
          options={extraLineKinds.map((one) => [one, lineKindWords[one]])}
        />
        {isDiscount && choice.fields}
        <TextField label={t`Amount`} name="amount" value={amount} inputMode="decimal" />
        <TextField
          label={t`Description`}
          name="description"
          value={description}
          maxLength={invoiceTextLengthMax}
          optional
        />
        {isDiscount && !choice.isOfEveryLine ? (
          <p class="hint">{t`Enter the discount before tax. The lot’s tax falls with it.`}</p>
        ) : (
          <Checkbox label={t`Apply the sale’s tax rate`} checked={taxable} />
        )}
      </Form>
    </Dialog>
  )
}
