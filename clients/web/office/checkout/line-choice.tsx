/** The fields that say which line a credit or a discount belongs to, and which part of it. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type LinePart, lineParts } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { describeLine, formatSigned } from '../../invoices/words.ts'
import { SelectField } from '../../staff/parts.tsx'

const partWords: Readonly<Record<LinePart, string>> = {
  price: t`Hammer price`,
  premium: t`Buyer’s premium`,
  fee: t`Fee`,
}
const everyLine = '*'

interface LineChoice {
  readonly fields: JSX.Element
  readonly isOfEveryLine: boolean
  /** Throws `FieldError` until the user has chosen. */
  read(): { readonly lineId?: string; readonly part?: LinePart }
}

export function useLineChoice(lines: readonly InvoiceLineBody[], currency: string): LineChoice {
  const lineId = useSignal(lines.length > 1 ? '' : (lines[0]?.id ?? everyLine))
  const typedPart = useSignal('')
  const line = lines.find(({ id }) => id === lineId.value)
  const parts = lineParts.filter((one) => line !== undefined && (line.remaining ?? line)[one] > 0)
  const describe = (one: InvoiceLineBody) =>
    [one.id, `${describeLine(one)} (${formatSigned((one.remaining ?? one).total, currency)})`] as const
  return {
    fields: (
      <>
        <SelectField
          label={t`Applies to`}
          name="lineId"
          value={lineId}
          options={[['', ''], ...lines.map(describe), [everyLine, t`The whole invoice, from its first line`]]}
        />
        {parts.length > 1 && (
          <SelectField
            label={t`Taken off`}
            name="part"
            value={typedPart}
            options={[
              ['', t`Each part, in proportion`],
              ...parts.map((one) => [one, partWords[one]] as const),
            ]}
          />
        )}
      </>
    ),
    isOfEveryLine: lineId.value === everyLine,
    read() {
      if (lineId.value === everyLine) return {}
      if (line === undefined) throw new FieldError('lineId', t`Choose a line.`)
      const part = parts.find((one) => one === typedPart.value)
      return { lineId: line.id, ...(part && { part }) }
    },
  }
}
