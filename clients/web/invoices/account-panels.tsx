/** The invoices and the open offers on a buyer's account page. Each panel is hidden while it is empty. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { InvoicesBody } from '../../../protocol/office/billing/invoices.ts'
import { type PayerInvoice, toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import type { PurchaseOffer } from '../../../protocol/office/billing/resale.ts'
import { callRoute } from '../../core/api/call.ts'
import { allPages } from '../base/all-pages.ts'
import { money } from '../base/money-text.ts'
import { organisation } from '../base/organisation.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { canPayByCard, describeCard, PayByCardButton } from './card-payment.tsx'
import { AmountRow, StatusPill } from './invoice-parts.tsx'
import { OwnReceipts } from './own-receipts.tsx'

/** Settled sales whose invoices appear at first, and with each "Show more". Unpaid invoices always appear. */
const salesStep = 5

export function InvoicesAndOffers({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const recent = useSignal(salesStep)
  const load = useLive(
    async (http) => {
      const [{ offers }, pages] = await Promise.all([
        callRoute(http, 'GET /buyers/:id/offers', { id: buyerId }),
        allPages<string, InvoicesBody>(({ after }) =>
          callRoute(http, 'GET /buyers/:id/invoices', {
            id: buyerId,
            query: after ? { after } : { recent: recent.value },
          }),
        ),
      ])
      const invoices = pages
        .flatMap((page) => page.invoices.filter(({ id }) => isShownHere(id)))
        .map(toPayerView)
        .sort((a, b) => Number(b.balance !== 0) - Number(a.balance !== 0) || b.issuedAt - a.issuedAt)
      const paidForOthers = pages
        .flatMap((page) => page.paidForOthers ?? [])
        .filter(({ id }) => isShownHere(id))
        .map(toPayerView)
      return {
        offers: offers.filter(({ id, status }) => status === 'open' && isShownHere(id)),
        invoices,
        paidForOthers,
        hasEarlier: pages[0]?.hasEarlier,
      }
    },
    [recent.value],
  )

  function showMore(): void {
    recent.value += salesStep
  }

  return (
    <Loaded from={load}>
      {({ hasEarlier, invoices, offers, paidForOthers }) => (
        <>
          {offers.map((offer) => (
            <OfferPanel key={offer.id} offer={offer} />
          ))}
          {(invoices.length > 0 || hasEarlier) && (
            <InvoicesPanel invoices={invoices} onMore={hasEarlier && showMore} />
          )}
          {paidForOthers.length > 0 && <OwnReceipts invoices={paidForOthers} />}
        </>
      )}
    </Loaded>
  )
}

interface InvoicesProps {
  readonly invoices: readonly PayerInvoice[]
  readonly onMore: (() => void) | undefined
}

function InvoicesPanel({ invoices, onMore }: InvoicesProps): JSX.Element {
  return (
    <section class="panel stack" aria-label={t`Your invoices`}>
      <h2>{t`Your invoices`}</h2>
      <ul class="invoice-rows">
        {invoices.map((invoice) => {
          const { currency, id, number, position, status, title, total } = invoice
          return (
            <AmountRow
              key={id}
              label={<a href={hashOf({ page: 'invoice', id })}>{t`Invoice ${number}`}</a>}
              notes={[
                title,
                describeCard(invoice),
                position.toAsk > 0 &&
                  (status !== 'open' || position.toAsk !== total) &&
                  `${t`Still to pay`}: ${money(position.toAsk, currency)}`,
                position.toRefund > 0 && `${t`Refund due`}: ${money(position.toRefund, currency)}`,
              ]}
              amount={money(total, currency)}
            >
              <StatusPill invoice={invoice} />
              {canPayByCard(invoice) && <PayByCardButton invoice={invoice} size="small" />}
            </AmountRow>
          )
        })}
      </ul>
      {onMore && <button type="button" class="button button-wide" onClick={onMore}>{t`Show more`}</button>}
    </section>
  )
}

export function OfferPanel({ offer }: { readonly offer: PurchaseOffer }): JSX.Element {
  const { http } = useApp()
  const { currency, id, kind, price, quantity, total } = offer
  return (
    <OfferView
      heading={
        {
          second_chance: t`Second-chance offer`,
          after_sale: t`Offer after the sale`,
          second_one: t`A second one is available`,
        }[kind]
      }
      offer={offer}
      quantity={quantity}
      note={total !== price && t`The price is ${money(price, currency)} before charges and tax.`}
      confirmation={t`Purchase confirmed. Your invoice will appear on your account page.`}
      send={async (accept) =>
        (await callRoute(http, 'POST /offers/:id/answer', { id, body: { accept } })).status
      }
    />
  )
}

interface OfferViewProps {
  readonly heading: string
  readonly offer: Pick<PurchaseOffer, 'currency' | 'expiresAt' | 'title' | 'total'> & {
    readonly auctionId: string
  }
  readonly quantity?: number
  readonly note: string | false
  /** Shown when the offer has been accepted. */
  readonly confirmation: string
  /** Answers the offer, and resolves with its new status. */
  readonly send: (accept: boolean) => Promise<string>
}

export function OfferView({
  heading,
  offer,
  quantity = 1,
  note,
  confirmation,
  send,
}: OfferViewProps): JSX.Element {
  const app = useApp()
  const { auctionId, currency, expiresAt, title, total } = offer
  async function answer(accept: boolean): Promise<void> {
    const text = t`Buy “${title}” for a total of ${money(total, currency)}?`
    const isSure = accept
      ? await app.ask({ isOwn: true, text }, t`Accept`)
      : await app.ask(t`Decline “${title}”? It will not be offered to you again.`, t`Decline`)
    if (!isSure) return
    const status = await send(accept)
    if (status === 'accepted') app.say(confirmation, 'good')
    else if (status === 'declined') app.say(t`You declined the offer.`, 'plain')
    else app.say(t`The offer has expired.`, 'bad')
  }
  return (
    <section class="panel stack" aria-label={`${heading}: ${title}`}>
      <h2>{heading}</h2>
      <p>
        <a href={hashOf({ page: 'auction', id: auctionId })}>
          {quantity > 1 ? `${quantity} × ${title}` : title}
        </a>
        <br />
        {t`${money(total, currency)} in total, if you accept by ${momentInWords(expiresAt, organisation.value?.timeZone)}`}
      </p>
      {note && <p class="hint">{note}</p>}
      <div class="actions">
        <ActionButton
          class="button button-primary"
          label={t`Accept`}
          about={title}
          stake={{ subject: auctionId, amount: total }}
          onPress={() => answer(true)}
        />
        <ActionButton label={t`Decline`} about={title} onPress={() => answer(false)} />
      </div>
    </section>
  )
}
