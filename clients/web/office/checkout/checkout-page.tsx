/** The checkout screen. The focus moves from the search to the payment and back, so a queue needs no mouse. */

import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { CheckoutBody, CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { buildPath } from '../../../core/api/call.ts'
import { messageOf } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { DownloadButton } from '../../documents/download-button.tsx'
import { ListBar } from '../../staff/list-bar.tsx'
import { Contact, Name, Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import { CheckoutSettingsButton } from '../door/settings.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { readWantedText } from '../people/people-list.tsx'
import { ServedBuyer } from './buyer-desk.tsx'
import { CheckoutQueue } from './queue.ts'
import { TillPanel } from './till.tsx'
import './checkout.css'
import { apiOf } from '../../../core/api/index.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { DueDepositsPanel } from './deposit-refund.tsx'

const focusTargets = {
  search: '[name="search"]',
  matches: '.checkout-buyers button',
  payment: '.checkout-payment :is([name="method"], button)',
} as const

export function CheckoutPage({ saleId }: { readonly saleId: string }): JSX.Element {
  return (
    <SaleFrame
      saleId={saleId}
      current="checkout"
      more={
        <Permitted to="sale.edit">
          <CheckoutSettingsButton saleId={saleId} />
        </Permitted>
      }
      beside={
        <DownloadButton
          label={t`Pick-up list (PDF)`}
          path={buildPath('/sales/:id/pick-up-list', { id: saleId })}
          query={{ language }}
        />
      }
    >
      <Checkout saleId={saleId} />
    </SaleFrame>
  )
}

function Checkout({ saleId }: { readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const root = useRef<HTMLDivElement>(null)
  const queue = useMemo(() => new CheckoutQueue(http, saleId), [http, saleId])
  const focus = queue.focus.value
  const matches = queue.matches.value
  const served = queue.served.value
  const wanted = readWantedText()
  // This fills the search field before it is shown. `useEffect` runs later, and could erase what the cashier has typed.
  useLayoutEffect(() => {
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
  useEffect(() => {
    if (!root.current?.contains(document.activeElement)) moveFocus()
  }, [])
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
          <ListBar label={t`Paddle number or name`} search={queue.query} />
        </Form>
      </div>
      <ServedBuyer saleId={saleId} queue={queue} />
      {matches && (
        <Panel title={t`Choose the buyer`}>
          <Buyers found={matches} onChoose={choose} />
        </Panel>
      )}
      {served === undefined && matches === undefined && (
        <>
          <Waiting saleId={saleId} onChoose={choose} />
          <TillPanel saleId={saleId} />
        </>
      )}
      <p class="hint checkout-keys">{t`Keys: Enter finds the buyer. Space or the arrows choose the method, Tab goes to the amount, and Enter records the payment. Esc starts again.`}</p>
    </div>
  )
}

type Choose = (bidderId: string) => Promise<void>

function Waiting({ saleId, onChoose }: { readonly saleId: string; readonly onChoose: Choose }): JSX.Element {
  const load = useLive((http) => apiOf(http).searchCheckout({ id: saleId, query: { q: '' } }), [saleId])
  return (
    <>
      <Panel title={t`Still to pay`}>
        <Loaded from={load}>{(found) => <Buyers found={found} onChoose={onChoose} />}</Loaded>
      </Panel>
      {load.data?.deposits && <DueDepositsPanel deposits={load.data.deposits} />}
    </>
  )
}

function Buyers({
  found,
  onChoose,
}: {
  readonly found: CheckoutBody
  readonly onChoose: Choose
}): JSX.Element {
  const app = useApp()

  function choose({ bidderId }: CheckoutBuyerBody): void {
    onChoose(bidderId).catch((error: unknown) => app.say(messageOf(error), 'bad'))
  }

  function moveFocus(event: KeyboardEvent): void {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return
    event.preventDefault()
    const row = (event.target as HTMLElement).closest('tr')
    row?.[event.key === 'ArrowDown' ? 'nextElementSibling' : 'previousElementSibling']
      ?.querySelector('button')
      ?.focus()
  }
  return (
    <>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the keys come from the buttons in the rows */}
      <div class="checkout-buyers" onKeyDown={moveFocus}>
        <Table
          rows={found.buyers}
          keyOf={({ bidderId }) => bidderId}
          empty={t`Nobody owes anything.`}
          onOpen={choose}
          columns={[
            [t`Paddle`, ({ paddle }) => paddle, 'lead'],
            [t`Name`, ({ bidderId, name }) => <Name name={name ?? bidderId} />, 'title'],
            [t`E-mail`, ({ email }) => email && <Contact email={email} />],
            [
              t`Status`,
              ({ balance, position }) =>
                balance < 0 ? t`Refund due` : position.withheld !== undefined && t`Waiting for the bank`,
              'status',
            ],
            [t`Amount`, ({ balance }) => money(Math.abs(balance), found.currency), 'figure'],
          ]}
        />
      </div>
      {found.hasMore && <p class="hint">{t`There are more people. Search by paddle number or full name.`}</p>}
    </>
  )
}
