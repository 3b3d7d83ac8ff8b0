/** Paying an invoice by card, as the buyer sees it. Nothing here says "paid": only the invoice's recorded balance does. */
import type { JSX } from 'preact'
import type { CardStatus } from '../../../protocol/office/billing/card-terms.ts'
import type { CardPageBody } from '../../../protocol/office/billing/cards.ts'
import type { PayerInvoice } from '../../../protocol/office/billing/payer-view.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { momentInWords } from '../base/words.ts'

interface InvoiceProps {
  readonly invoice: PayerInvoice
}

const cardAdvice: Readonly<Record<CardStatus, string>> = {
  pending: t`Your card payment is waiting for the bank. Please do not pay again.`,
  declined: t`Your card was declined, and nothing was charged.`,
  needs_buyer: t`Your bank wants you to confirm this payment. Nothing has been charged yet.`,
  no_card: t`You have no saved card, so nothing was charged.`,
  no_consent: t`Nothing was charged to a card.`,
}

const returnMark = '?from=stripe'

export const buildReturnAddress = (id: string): string => hashOf({ page: 'invoice', id }) + returnMark

export const isBackFromStripe = (): boolean => location.hash.endsWith(returnMark)

/** A second payment is not offered while the bank decides the first. */
export const canPayByCard = ({ card, payUrl, position }: PayerInvoice): boolean =>
  payUrl !== undefined && position.toAsk > 0 && card?.status !== 'pending'

/** Says why a card has not paid the invoice, and by when the buyer must pay. */
export function describeCard({ card, issuer, position }: PayerInvoice): string | undefined {
  if (card === undefined || position.toAsk === 0) return undefined
  const { payBy, status } = card
  if (payBy === undefined || status === 'pending') return cardAdvice[status]
  return `${cardAdvice[status]} ${t`Please pay by ${momentInWords(payBy, issuer?.timeZone)}.`}`
}

/** Stripe sends the buyer back to the same address whether or not they paid. */
function describeReturn({ payments, position, sharedWith }: PayerInvoice): string | undefined {
  if (position.toAsk > 0 && sharedWith && payments.some(({ provider }) => provider === 'stripe'))
    return t`Part of this bill is paid, and each payment is listed below. If you have just paid and yours is missing, do not pay again: it will appear shortly.`
  if (position.toAsk > 0)
    return t`This amount has not been recorded as paid. If you have just paid it, do not pay again: it will appear here shortly.`
  return payments.some(({ provider }) => provider === 'stripe')
    ? t`Thank you. Your card payment has been recorded.`
    : undefined
}

export function CardNotice({ invoice }: InvoiceProps): JSX.Element {
  return (
    <p class="invoice-notice" role="status" data-settled={invoice.balance <= 0}>
      {describeCard(invoice) ?? (isBackFromStripe() && describeReturn(invoice))}
    </p>
  )
}

export async function goToStripe(page: Promise<CardPageBody>): Promise<void> {
  try {
    location.assign((await page).url)
  } catch (error) {
    const isDown = error instanceof ProblemError && error.problem.code === 'stripe_unavailable'
    throw isDown ? new InputError(t`Stripe is not responding. Please try again shortly.`) : error
  }
}

export function PayByCardButton({
  invoice,
  size,
}: InvoiceProps & { readonly size: 'small' | 'wide' }): JSX.Element {
  const { http } = useApp()
  const { id, number } = invoice
  const returnTo = buildReturnAddress(id)
  return (
    <ActionButton
      class={`button button-primary button-${size}`}
      label={t`Pay by card`}
      about={number}
      onPress={() =>
        goToStripe(callRoute(http, 'POST /invoices/:id/card-checkout', { id, body: { returnTo } }))
      }
    />
  )
}
