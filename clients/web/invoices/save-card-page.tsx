/** Saving a card for a sale. The page states what the bidder agrees to before Stripe asks for the card. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../protocol/ids.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { ProblemError } from '../../core/index.ts'
import { paddleLine } from '../auction/paddle-words.ts'
import { InputError } from '../base/errors.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Checkbox, Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { goToStripe } from './card-payment.tsx'
import { describeSavedCard } from './words.ts'
import './invoices.css'
import { callRoute } from '../../core/api/call.ts'

export function SaveCardPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  useTitle(t`Your card`)
  return (
    <section class="page page-narrow stack">
      <h1>{t`Your card`}</h1>
      <SavedCard saleId={saleId} />
    </section>
  )
}

function SavedCard({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  // The bidder may just have come back from Stripe. If this fails, the server finds the card later by itself.
  const check = useSnapshot((http) =>
    Promise.allSettled([callRoute(http, 'POST /sales/:id/card-check', { id: saleId })]),
  )
  const load = useLive(async (http) => {
    const [sale, paddle, { cards, organisation }] = await Promise.all([
      http.sale(saleId),
      http.paddle(saleId).catch((error: unknown) => {
        if (error instanceof ProblemError && error.problem.code === 'not_admitted') return undefined
        throw error
      }),
      http.signInMethods(),
    ])
    return { sale, paddle, isOn: cards === true, payee: organisation.name ?? t`the organiser` }
  })
  return (
    <Loaded from={check.data ? load : { ...load, data: undefined }}>
      {({ isOn, paddle, payee, sale }) => (
        <>
          {paddle?.card && (
            <div class="panel stack" role="status">
              <h2>{t`Saved: ${describeSavedCard(paddle.card)}`}</h2>
              <p>{`${paddleLine(sale, paddle).title}.`}</p>
            </div>
          )}
          {isOn ? (
            <Consent sale={sale} paddle={paddle} payee={payee} />
          ) : (
            <p class="panel">{t`Cards cannot be saved at the moment. Ask the organiser to approve your paddle.`}</p>
          )}
          <a
            class={paddle?.card ? 'button button-primary' : 'button'}
            href={hashOf({ page: 'sale', id: saleId })}
          >{t`Back to the sale`}</a>
        </>
      )}
    </Loaded>
  )
}

interface ConsentProps {
  readonly sale: SaleBody
  readonly paddle: PaddleBody | undefined
  readonly payee: string
}

function Consent({ sale: { id, title }, paddle, payee }: ConsentProps): JSX.Element {
  const { http } = useApp()
  const agrees = useSignal(false)
  async function openStripe(): Promise<void> {
    if (!agrees.value) throw new InputError(t`Tick the box to agree first.`)
    await http.enterSale(id)
    await goToStripe(
      callRoute(http, 'POST /sales/:id/card-setup', { id, body: { returnTo: hashOf({ page: 'card', id }) } }),
    )
  }
  const form = (
    <Form submit={t`Continue to Stripe`} onSubmit={openStripe}>
      <p>{t`Nothing is charged now. If you buy in “${title}”, ${payee} may charge your invoices for this sale to this card without asking you again. They include any charges, tax, shipping and donations.`}</p>
      <p class="hint">{t`You enter the card on Stripe’s page. This site keeps only its brand and last four digits.`}</p>
      <Checkbox
        label={t`I agree that my invoices for this sale may be charged to this card`}
        checked={agrees}
      />
    </Form>
  )
  return paddle?.card ? (
    <details class="panel details">
      <summary>{t`Use another card`}</summary>
      {form}
    </details>
  ) : (
    <div class="panel">{form}</div>
  )
}
