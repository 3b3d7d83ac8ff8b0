/** What a guest paid towards a bill that they no longer share. Source: docs/internals/spec.md COUPLE8. */
import type { JSX } from 'preact'
import type { PayerInvoice } from '../../../protocol/office/billing/payer-view.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { AmountRow, ReceiptButton } from './invoice-parts.tsx'

export function OwnReceipts({ invoices }: { readonly invoices: readonly PayerInvoice[] }): JSX.Element {
  return (
    <section class="panel stack" aria-label={t`Your receipts`}>
      <h2>{t`Your receipts`}</h2>
      <p>{t`You paid this on a shared bill. You no longer share that bill, and owe none of it.`}</p>
      <ul class="invoice-rows">
        {invoices.map((invoice) => (
          <ReceiptRow key={invoice.id} invoice={invoice} />
        ))}
      </ul>
    </section>
  )
}

function ReceiptRow({ invoice }: { readonly invoice: PayerInvoice }): JSX.Element {
  const { currency, funds = [], number, paid, replacedBy, title } = invoice
  const own = funds.filter(({ paidBy }) => paidBy === invoice.receiptFor)
  const add = (field: 'amount' | 'returned'): number => own.reduce((sum, fund) => sum + fund[field], 0)
  return (
    <AmountRow
      label={t`Invoice ${number}`}
      notes={[
        title,
        replacedBy && `${t`Replaced by`} ${replacedBy.number}`,
        add('returned') > 0 && t`${money(add('returned'), currency)} was returned or moved to another sale.`,
      ]}
      amount={money(add('amount'), currency)}
    >
      {paid > 0 && <ReceiptButton invoice={invoice} />}
    </AmountRow>
  )
}
