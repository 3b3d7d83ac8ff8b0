/** The checkout screen. The focus moves from the search to the payment and back, so a queue needs no mouse. */

import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { CheckoutBody } from '../../../../protocol/billing/invoices.ts'
import { buildPath } from '../../../core/api/call.ts'
import { searchCheckout } from '../../../core/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useReloaded } from '../../base/ui/use-pushed.ts'
import { DownloadButton } from '../../documents/download-button.tsx'
import { ReceiptButton } from '../../invoices/invoice-parts.tsx'
import { formatSigned, methodWords } from '../../invoices/words.ts'
import { Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { useIsFeatureOn } from '../../staff/upgrade-notice.tsx'
import { CheckoutSettings } from '../door/settings.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { readWantedText } from '../people/people-list.tsx'
import { BuyerDesk } from './buyer-desk.tsx'
import { CheckoutQueue } from './queue.ts'
import { nameBuyer, type TakenPayment } from './take-payment.ts'
import { TillPanel } from './till.tsx'
import './checkout.css'

const focusTargets = {
  search: '[name="buyer"]',
  matches: '.checkout-buyers button',
  payment: '.checkout-payment :is([name="method"], button)',
} as const

export function CheckoutPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const hasSelfCheckout = useIsFeatureOn('whole_gala')
  return (
    <SaleFrame
      saleId={saleId}
      current="checkout"
      actions={
        <DownloadButton
          label={t`Pick-up list (PDF)`}
          path={buildPath('/sales/:id/pick-up-list', { id: saleId })}
          query={{ language }}
        />
      }
    >
      <Checkout saleId={saleId} />
      <Permitted to="sale.edit">{hasSelfCheckout && <CheckoutSettings saleId={saleId} />}</Permitted>
    </SaleFrame>
  )
}

function Checkout({ saleId }: { readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const root = useRef<HTMLDivElement>(null)
  const queue = useMemo(() => new CheckoutQueue(http, saleId), [http, saleId])
  const [focus, matches, served] = [queue.focus.value, queue.matches.value, queue.served.value]
  useReloaded('office', saleId, () => queue.followCharges())
  const wanted = readWantedText()
  useEffect(() => {
    queue.query.value = wanted
    // The text stays in the field, where Enter repeats the search and shows its failure.
    queue.search().catch(() => undefined)
  }, [queue, wanted])
  function moveFocus(): void {
    const find = (selector: string): HTMLElement | null | undefined => root.current?.querySelector(selector)
    const target = find(focusTargets[queue.focus.value.on]) ?? find(focusTargets.search)
    target?.focus()
    if (target instanceof HTMLInputElement) target.select()
  }
  useLayoutEffect(moveFocus, [focus])
  // During the first layout the page is not in the document yet.
  useEffect(moveFocus, [])
  useLayoutEffect(() => {
    function onKey({ key, target, ctrlKey, metaKey, altKey }: KeyboardEvent): void {
      if (document.querySelector('dialog[open]') !== null) return
      if (key === 'Escape') queue.clear()
      // Typing on a button starts a search. Otherwise the Enter after a paddle number would press the button.
      if (
        target instanceof HTMLButtonElement &&
        /^[\p{L}\d]$/u.test(key) &&
        !(ctrlKey || metaKey || altKey)
      ) {
        const search = root.current?.querySelector<HTMLInputElement>(focusTargets.search)
        search?.focus()
        search?.select()
      }
    }
    document.addEventListener('keydown', onKey)
    return () => document.removeEventListener('keydown', onKey)
  }, [queue])
  const choose = (bidderId: string): Promise<void> => queue.choose(bidderId)

  return (
    <div class="stack" ref={root}>
      <div class="checkout-search">
        <Form
          submit={t`Find`}
          onSubmit={() => queue.search()}
          buttons={
            served && (
              <button type="button" class="button" onClick={() => queue.clear()}>{t`Next buyer`}</button>
            )
          }
        >
          <TextField label={t`Paddle number or name`} name="buyer" value={queue.query} maxLength={100} />
        </Form>
      </div>
      <div role="status" class="checkout-result">
        {served?.payment && <PaymentResult payment={served.payment} currency={served.currency} />}
      </div>
      {served && (
        <BuyerDesk
          key={served.visit}
          saleId={saleId}
          currency={served.currency}
          buyer={served.buyer}
          reload={() => queue.reload(served.buyer.bidderId)}
          onPaid={(payment) => queue.showPayment(served.buyer.bidderId, payment)}
        />
      )}
      {matches && (
        <Panel title={t`Choose the buyer`}>
          <Buyers found={matches} onChoose={choose} />
        </Panel>
      )}
      <p class="hint">{t`Keys: Enter finds the buyer. Space or the arrows choose the method, Tab goes to the amount, and Enter records the payment. Esc starts again.`}</p>
      {served === undefined && matches === undefined && (
        <>
          <TillPanel saleId={saleId} />
          <Waiting saleId={saleId} onChoose={choose} />
        </>
      )}
    </div>
  )
}

function PaymentResult({
  payment,
  currency,
}: {
  readonly payment: TakenPayment
  readonly currency: string
}): JSX.Element {
  const { amount, change, invoices, method } = payment
  return (
    <>
      <p>
        {t`Payment recorded: ${money(amount, currency)} (${methodWords[method]}).`}{' '}
        {change > 0 && <strong>{t`Change: ${money(change, currency)}`}</strong>}
      </p>
      <div class="actions">
        {invoices.slice(-1).map((invoice) => (
          <ReceiptButton key={invoice.id} invoice={invoice} />
        ))}
      </div>
    </>
  )
}

type Choose = (bidderId: string) => Promise<void>

function Waiting({ saleId, onChoose }: { readonly saleId: string; readonly onChoose: Choose }): JSX.Element {
  const { http } = useApp()
  const load = useReloaded('office', saleId, () => searchCheckout(http, saleId, ''))
  return (
    <Panel title={t`Still to pay`}>
      <Loaded from={load}>
        {(found) =>
          found.buyers.length === 0 ? (
            <p class="hint">{t`Nobody owes anything.`}</p>
          ) : (
            <Buyers found={found} onChoose={onChoose} />
          )
        }
      </Loaded>
    </Panel>
  )
}

function Buyers({
  found,
  onChoose,
}: {
  readonly found: CheckoutBody
  readonly onChoose: Choose
}): JSX.Element {
  function moveFocus(event: KeyboardEvent): void {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return
    event.preventDefault()
    const row = (event.target as HTMLElement).closest('li')
    row?.[event.key === 'ArrowDown' ? 'nextElementSibling' : 'previousElementSibling']
      ?.querySelector('button')
      ?.focus()
  }
  return (
    <>
      <ul class="invoice-rows checkout-buyers" onKeyDown={moveFocus}>
        {found.buyers.map((buyer) => (
          <li key={buyer.bidderId}>
            <div class="actions">
              <ActionButton
                class="button button-small"
                label={nameBuyer(buyer)}
                onPress={() => onChoose(buyer.bidderId)}
              />
              <span class="hint">{buyer.email}</span>
            </div>
            <span class="invoice-amount">
              {buyer.balance < 0 && `${t`Refund due`} `}
              {formatSigned(Math.abs(buyer.balance), found.currency)}
            </span>
          </li>
        ))}
      </ul>
      {found.hasMore && <p class="hint">{t`There are more people. Search by paddle number or full name.`}</p>}
    </>
  )
}
