/** Charging saved cards, and what staff see when a card has not paid an invoice or a payment is disputed. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { addCapped } from '../../../../protocol/money.ts'
import type { ChargesBody } from '../../../../protocol/office/billing/cards.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { listAllInvoices } from '../../../core/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Form } from '../../base/ui/form.tsx'
import type { Question } from '../../base/ui/question.ts'
import { momentInWords } from '../../base/words.ts'
import { Panel } from '../../staff/parts.tsx'
import { SetOffOffer } from '../customers/set-off-offer.tsx'
import { outcomeWords, problemWords } from './words.ts'

/** The sum is a limit, because the server skips buyers without a card. */
function askAboutAll(invoices: readonly InvoiceBody[]): Question {
  const text = warnOfCharge(t`Charge every unpaid invoice to its buyer’s saved card?`)
  const unpaid = invoices.filter(({ position }) => position.toAsk > 0)
  const currency = unpaid[0]?.currency
  if (currency === undefined) return text

  const total = unpaid.reduce((sum, { position }) => addCapped(sum, position.toAsk), 0)
  const buyers = new Set(unpaid.map(({ bidderId }) => bidderId))
  return {
    person: t`Buyers who owe: ${buyers.size}`,
    amount: t`up to ${money(total, currency)} in all`,
    text,
  }
}

export function ChargeAllPanel({ saleId }: { readonly saleId: string }): JSX.Element {
  const app = useApp()
  const result = useSignal<ChargesBody | undefined>(undefined)
  const { inCredit = [], withoutReceipt = [] } = result.value ?? {}
  async function chargeAll(): Promise<string | undefined> {
    if (!(await app.ask(askAboutAll(await listAllInvoices(app.http, saleId)), t`Charge`))) return undefined
    result.value = await apiOf(app.http).chargeInvoices({ id: saleId })
    const { charged, failed, pending, skipped } = result.value
    return t`Charged: ${charged}. Waiting for the bank: ${pending}. Failed: ${failed}. Skipped: ${skipped}.`
  }
  return (
    <Panel title={t`Saved cards`}>
      <p>{t`This charges the balance of each issued invoice. Buyers without a saved card are skipped. It is safe to repeat: nobody is charged twice.`}</p>
      <Form submit={t`Charge all saved cards`} stake={{ subject: saleId }} onSubmit={chargeAll} />
      <SetOffOffer customers={inCredit.map(({ bidderId: id, name }) => ({ id, name }))} />
      {withoutReceipt.length > 0 && (
        <p class="office-warning">
          {t`Charged, but without a working e-mail address for the receipt: ${withoutReceipt.map(({ bidderId, name }) => name ?? bidderId).join(', ')}.`}
        </p>
      )}
    </Panel>
  )
}

export function ChargeButton({ invoice }: { readonly invoice: InvoiceBody }): JSX.Element {
  const app = useApp()
  const { currency, id, number, position } = invoice
  const dueNow = useRef(0)
  dueNow.current = position.toAsk
  async function charge(): Promise<void> {
    const text = warnOfCharge(t`Charge ${money(position.toAsk, currency)} to this buyer’s saved card?`)
    if (
      !(await app.ask(
        { person: invoice.name ?? invoice.bidderId, amount: money(position.toAsk, currency), text },
        t`Charge`,
      ))
    )
      return
    // The invoice can change behind the open question.
    if (dueNow.current > position.toAsk)
      return app.say(t`The amount just changed, so nothing was sent. Check it and tap again.`, 'bad')
    const { outcome } = await apiOf(app.http).chargeInvoice({ id })
    app.say(outcomeWords[outcome], outcome === 'charged' ? 'good' : outcome === 'pending' ? 'plain' : 'bad')
  }
  return (
    <ActionButton
      label={t`Charge saved card`}
      about={number}
      stake={{ subject: id, amount: position.toAsk }}
      onPress={charge}
    />
  )
}

const disputeWords = { open: problemWords.dispute, won: t`Dispute won`, lost: t`Dispute lost` } as const

export function CardWarnings({ invoice }: { readonly invoice: InvoiceBody }): JSX.Element {
  const { card, currency, disputes = [], overpaid = 0 } = invoice
  const warn = (title: string, ...details: readonly (string | false | undefined)[]): JSX.Element => (
    <p class="office-warning invoice-text">
      <strong>{title}</strong>
      {details.filter(Boolean).join('\n')}
    </p>
  )
  const describeDeadline = (atMs: number | undefined): string | false =>
    atMs !== undefined && `${t`Deadline`}: ${momentInWords(atMs, invoice.issuer?.timeZone)}`
  return (
    <>
      {card &&
        warn(
          problemWords[card.status],
          card.reason,
          card.status === 'pending'
            ? t`A card payment may still succeed. If you take other money now, the buyer may pay twice.`
            : describeDeadline(card.payBy),
        )}
      {invoice.position.waiting > 0 && (
        <p class="office-warning">
          <a href={hashOf({ page: 'office', section: 'payments' })}>{t`Decide in Payment problems`}</a>
        </p>
      )}
      {overpaid > 0 && warn(`${problemWords.overpaid}: ${money(overpaid, currency)}`)}
      {disputes.map(({ amount, dueBy, reason, status }) =>
        warn(
          `${disputeWords[status]}: ${money(amount, currency)}`,
          reason,
          status === 'open' && describeDeadline(dueBy),
        ),
      )}
    </>
  )
}

function warnOfCharge(question: string): string {
  return `${question} ${t`Only a refund takes a charge back.`}`
}
