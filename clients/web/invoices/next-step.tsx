/** Shows what the server has decided that a winner does next. Source: docs/internals/spec.md PAY1. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { NextStep } from '../../../protocol/office/billing/next-step.ts'
import { toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import type { BillBody } from '../../../protocol/office/door.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { listInvoices } from '../../core/billing/invoices.ts'
import type { HouseHttp } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { money } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, Checkbox } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { buildReturnAddress, canPayByCard, goToStripe } from './card-payment.tsx'
import { findCode } from './giving-words.ts'
import './invoices.css'
import { PayPart } from './pay-part.tsx'

function describeStep({
  hasDesk,
  hasFailedCharge,
  hasSavedCard,
  instructions,
  type,
}: NextStep): string | undefined {
  if (type === 'await_bank') return t`Your card payment is waiting for the bank. Please do not pay again.`
  if (type === 'await_invoice')
    return [t`An invoice will follow, with the total to pay.`, instructions].filter(Boolean).join('\n')
  if (type === 'pay_directly')
    return (
      instructions ??
      (hasDesk
        ? t`Pay at the checkout desk, or ask the organisers how to pay.`
        : t`Ask the seller how to pay.`)
    )
  if (hasFailedCharge) return t`We could not charge your card.`
  return hasSavedCard && t`If you do nothing, the organisers can charge the card that you saved.`
}

/** The reader's bill for a sale, a lot or a single item, while something is due. Only winners hold this read. */
function useOpenBill(about: string): BillBody | undefined {
  const id = useApp().identity?.id ?? ''
  const bookId = lotOfId(about)?.saleId ?? about
  const { data } = useLive(
    (http) => callRoute(http, 'GET /buyers/:id/bills', { id, query: { about: bookId } }),
    [bookId],
  )
  return data?.bills.find((bill) => bill.id === bookId && bill.balance > 0)
}

/** Resolves with the invoice to pay, if there is one. */
async function invoiceBill(
  http: HouseHttp,
  { balance, id }: BillBody,
  coverFee: boolean,
): Promise<string | undefined> {
  try {
    const body = { coverFee, ...(balance > 0 && { balance }) }
    return (await callRoute(http, 'POST /sales/:id/self-checkout', { id, body })).invoiceId
  } catch (error) {
    throw findCode(error) === 'balance_changed'
      ? new InputError(t`Your bill has just changed. Please check it again.`)
      : error
  }
}

/** Listing the invoices of a single item issues them. */
async function invoiceItem(
  http: HouseHttp,
  auctionId: string,
  payerId: string | undefined,
): Promise<string | undefined> {
  const { invoices } = await listInvoices(http, { auctionId })
  const open = invoices.filter((invoice) => canPayByCard(toPayerView(invoice)))
  return (open.find(({ bidderId }) => bidderId === payerId) ?? open[0])?.id
}

interface PaymentProps {
  readonly bill: BillBody
  readonly isSingleItem?: boolean
  /** Also offers an invoice to pay without a card. */
  readonly offersInvoice?: boolean
}

export function Payment({ bill, isSingleItem, offersInvoice }: PaymentProps): JSX.Element {
  const app = useApp()
  const { balance, currency, feeCover = 0, hasUninvoiced, id, unpaidCover } = bill
  const step = bill.next
  const advice = describeStep(step)
  const takesCard = step.type === 'pay_by_card'
  const coversFee = useSignal(unpaidCover > 0)

  /** Without `amount`, it pays everything. */
  async function pay(amount?: number): Promise<void> {
    const invoiceId = await (isSingleItem
      ? invoiceItem(app.http, id, app.identity?.id)
      : invoiceBill(app.http, bill, coversFee.value))
    if (invoiceId !== undefined)
      await goToStripe(
        callRoute(app.http, 'POST /invoices/:id/card-checkout', {
          id: invoiceId,
          body: {
            returnTo: buildReturnAddress(invoiceId),
            wholeBill: true,
            ...(amount && { amount }),
          },
        }),
      )
  }
  async function payOtherwise(): Promise<void> {
    coversFee.value = false
    const invoiceId = await invoiceBill(app.http, bill, false)
    if (invoiceId !== undefined) app.go(hashOf({ page: 'invoice', id: invoiceId }))
  }

  return (
    <>
      {takesCard && feeCover > 0 && (
        <Checkbox label={t`Donate ${money(feeCover, currency)} to cover the card fee`} checked={coversFee} />
      )}
      {takesCard && (
        <ActionButton
          class="button button-primary button-wide"
          label={t`Pay ${money(balance + (coversFee.value ? feeCover : 0), currency)}`}
          stake={{ subject: 'bill', amount: balance }}
          onPress={() => pay()}
        />
      )}
      {takesCard && bill.isShared && (
        <PayPart owed={balance + (coversFee.value ? feeCover : 0)} currency={currency} onPay={pay} />
      )}
      {advice && <p class="invoice-text">{advice}</p>}
      {offersInvoice && step.type !== 'await_bank' && (hasUninvoiced || unpaidCover > 0) && (
        <ActionButton label={takesCard ? t`Pay another way` : t`Get my invoice`} onPress={payOtherwise} />
      )}
    </>
  )
}

/** For the page of a lot or a sale. */
export function NextStepPanel({
  about,
  isSingleItem = false,
}: {
  readonly about: string
  readonly isSingleItem?: boolean
}): JSX.Element | null {
  const bill = useOpenBill(about)
  if (bill === undefined) return null
  return (
    <section class="panel next-step" aria-label={t`Your total`}>
      <p class="next-step-total">
        <strong>{`${t`Your total`}: ${money(bill.balance, bill.currency)}`}</strong>
        {!isSingleItem && <a href={hashOf({ page: 'bids' })}>{t`What it includes`}</a>}
      </p>
      <Payment bill={bill} isSingleItem={isSingleItem} />
    </section>
  )
}

/** For the notice of a win. It is a link, because a notice can appear under a finger. */
export function NextStepLink({ auctionId }: { readonly auctionId: string }): JSX.Element | null {
  const bill = useOpenBill(auctionId)
  const type = bill?.next.type
  if (type === undefined || type === 'await_bank') return null

  const href = hashOf(lotOfId(auctionId) ? { page: 'bids' } : { page: 'auction', id: auctionId })
  return type === 'pay_by_card' ? (
    <a class="button button-primary" href={href}>{t`Pay`}</a>
  ) : (
    <a class="button button-small" href={href}>{t`How to pay`}</a>
  )
}
