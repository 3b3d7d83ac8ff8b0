/** A buyer's invoice: what is still owed, how to pay, and the documents. */

import type { JSX } from 'preact'
import { type PayerInvoice, toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import { callRoute } from '../../core/api/call.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { useTitle } from '../base/ui/use-title.ts'
import {
  buildReturnAddress,
  CardNotice,
  canPayByCard,
  goToStripe,
  isBackFromStripe,
  PayByCardButton,
} from './card-payment.tsx'
import {
  Balance,
  Collection,
  InvoiceDocuments,
  InvoiceParties,
  InvoiceRows,
  StatusPill,
} from './invoice-parts.tsx'
import { OwnReceipts } from './own-receipts.tsx'
import { PayPart } from './pay-part.tsx'

export function InvoicePage({ id }: { readonly id: string }): JSX.Element {
  useTitle(t`Invoice`)
  return (
    <section class="page page-narrow stack">
      <OwnInvoice id={id} />
    </section>
  )
}

function Unavailable(): JSX.Element {
  return (
    <div class="empty">
      <h1 class="empty-title">{t`This invoice does not exist, or belongs to another account.`}</h1>
      <a class="button button-primary" href={hashOf({ page: 'account' })}>{t`Your account`}</a>
    </div>
  )
}

function OwnInvoice({ id }: { readonly id: string }): JSX.Element {
  const load = useLive(
    async (http) => (await callRoute(http, 'GET /invoices/:id', { id }).catch(ifMissing)) ?? null,
    [id],
  )
  // A buyer who has just paid must not see the old balance while Stripe is being asked.
  const check = useSnapshot(async (http) => {
    // If Stripe does not respond, the server finds the payment later by itself.
    if (isBackFromStripe())
      await callRoute(http, 'POST /invoices/:id/card-check', { id }).catch(() => undefined)
    return true
  })
  return (
    <Loaded from={check.data ? load : { ...load, data: undefined }}>
      {(invoice) => (invoice === null ? <Unavailable /> : <Invoice invoice={toPayerView(invoice)} />)}
    </Loaded>
  )
}

function Invoice({ invoice }: { readonly invoice: PayerInvoice }): JSX.Element {
  if (invoice.receiptFor !== undefined)
    return (
      <>
        <h1>{t`Invoice ${invoice.number}`}</h1>
        <OwnReceipts invoices={[invoice]} />
      </>
    )

  return (
    <>
      <div class="page-head">
        <div>
          <h1>{t`Invoice ${invoice.number}`}</h1>
          <p>{invoice.title}</p>
        </div>
        <StatusPill invoice={invoice} />
      </div>
      <div class="panel stack">
        <Balance {...invoice} />
        <CardNotice invoice={invoice} />
        {invoice.position.toAsk > 0 && invoice.card?.status !== 'pending' && <HowToPay invoice={invoice} />}
        <Collection text={invoice.collection} lines={invoice.lines} />
        {invoice.position.toRefund > 0 && (
          <p>{t`You have paid more than you owe. Ask the organiser for your refund.`}</p>
        )}
      </div>
      <div class="panel stack">
        <InvoiceRows invoice={invoice} />
        <div class="actions">
          <InvoiceDocuments invoice={invoice} />
        </div>
      </div>
      <div class="panel">
        <InvoiceParties invoice={invoice} />
      </div>
    </>
  )
}

/** Every way to pay an open invoice belongs in this section, online payment first. */
function HowToPay({ invoice }: { readonly invoice: PayerInvoice }): JSX.Element {
  const { http } = useApp()
  const { currency, id, issuer, number, position, saleId, sharedWith } = invoice
  const hasDesk = saleId !== undefined && issuer?.kind !== 'saleroom'
  const advice = hasDesk
    ? t`Pay at the checkout desk, or ask the organisers how to pay.`
    : t`Ask the seller how to pay.`
  const payPart = (amount: number) =>
    goToStripe(
      callRoute(http, 'POST /invoices/:id/card-checkout', {
        id,
        body: { amount, returnTo: buildReturnAddress(id) },
      }),
    )
  return (
    <section class="stack" aria-label={t`How to pay`}>
      <h2>{t`How to pay`}</h2>
      {canPayByCard(invoice) && <PayByCardButton invoice={invoice} size="wide" />}
      {canPayByCard(invoice) && sharedWith && (
        <PayPart owed={position.toAsk} currency={currency} onPay={payPart} />
      )}
      <p class="invoice-text">{issuer?.paymentInstructions ?? advice}</p>
      <p class="hint">{t`Quote ${number} when you pay. This page shows your payment once it has been recorded.`}</p>
    </section>
  )
}
