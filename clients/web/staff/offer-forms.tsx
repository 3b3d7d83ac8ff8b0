/** The forms that find a new buyer for a lot: the underbidder, anyone after the sale, or a new auction. */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type {
  BelowReserveLot,
  NoSecondChance,
  OfferRequest,
  SecondChanceBody,
} from '../../../protocol/office/billing/resale.ts'
import { callRoute } from '../../core/api/call.ts'
import { bidMoney } from '../base/bid-money.ts'
import { money, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { type Bound, Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { LotPriceField } from '../base/ui/lot-price-field.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import type { Catalogue, Lot } from './catalogue.ts'
import { useCreateOnce } from './edits.ts'
import { explainOfferFailure } from './offer-refusals.ts'
import { Contact, Name } from './parts.tsx'
import { Permitted } from './permissions.tsx'
import { isLive, type RecordedPurchase } from './results.ts'
import { SalePriceField } from './sale-price-field.tsx'
import { Figures, HolderField, requireAmount, requirePaddle } from './settlement-parts.tsx'
import { formatAmountField, readAmountField } from './typed-values.ts'

const hourMs = 3_600_000

/** Returns milliseconds. */
export function readHours(typed: Bound<string>): number {
  const text = typed.value.trim().replace(',', '.')
  if (!/^\d{1,4}(\.\d{1,2})?$/.test(text) || Number(text) === 0)
    throw new FieldError('hours', t`Enter a number of hours, such as 48 or 0.5.`)
  return Math.round(Number(text) * hourMs)
}

export interface UnsoldLot extends Lot {
  /** Present if the bidding is below the reserve. */
  readonly top?: BelowReserveLot | undefined
}

export function nameBidder({ bidderId, name, paddle }: BelowReserveLot): string {
  return name ?? (paddle === undefined ? (bidderId ?? t`A bidder without a paddle`) : t`Paddle ${paddle}`)
}

interface EachFieldProps {
  readonly total: Bound<string>
  readonly currency: string
  readonly quantity: number
}

/** An offer names the price of all units. This field fills that in from the price of one. */
function EachField({ total, currency, quantity }: EachFieldProps): JSX.Element | null {
  const typed = useSignal({ each: '', total: '' })
  if (quantity === 1) return null

  const each = {
    get value(): string {
      if (typed.value.total === total.value) return typed.value.each
      const all = typedAmount(total.value, currency)
      return all.ok && all.amount % quantity === 0 ? formatAmountField(all.amount / quantity, currency) : ''
    },
    set value(text: string) {
      const one = typedAmount(text, currency)
      total.value = one.ok
        ? formatAmountField(computeLotTotal({ multiplier: quantity }, one.amount), currency)
        : ''
      typed.value = { each: text, total: total.value }
    },
  }
  return (
    <TextField label={t`Price for each of the ${quantity}`} name="each" value={each} inputMode="decimal" />
  )
}

interface OfferFormProps {
  readonly auctionId: string
  /** Reads the buyer and the price. */
  readonly readOffer: () => OfferRequest
  readonly onDone: () => void
  readonly children: ComponentChildren
}

function OfferForm({ auctionId, readOffer, onDone, children }: OfferFormProps): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const hasAgreed = useSignal(false)
  const hours = useSignal('48')
  async function send(): Promise<void> {
    const request = {
      ...readOffer(),
      ...(hasAgreed.value ? { accepted: true } : { expiresInMs: readHours(hours) }),
    }
    const offer = await sendOnce(request, (key) =>
      callRoute(app.http, 'POST /auctions/:id/offers', { id: auctionId, body: request, idempotencyKey: key }),
    ).catch(explainOfferFailure)
    const name = offer.name ?? offer.bidderId
    const total = money(offer.total, offer.currency)
    app.say(
      offer.status === 'accepted'
        ? t`Sold to ${name} for ${total} with charges.`
        : t`${name} can now accept the offer in their account.`,
      'good',
    )
    onDone()
  }
  return (
    <Form submit={hasAgreed.value ? t`Record the sale` : t`Send offer`} onSubmit={send}>
      {children}
      <Permitted to="purchases.assign">
        <Checkbox label={t`The buyer has already agreed`} checked={hasAgreed} />
      </Permitted>
      {!hasAgreed.value && (
        <TextField label={t`Hours to accept`} name="hours" value={hours} inputMode="decimal" />
      )}
    </Form>
  )
}

const noSecondChanceWords: Readonly<Record<NoSecondChance, string>> = {
  no_other_bids: t`No other bidder is on record for this lot.`,
  nobody_eligible: t`None of the other bidders can be offered this lot.`,
  reserve_not_met: t`Without this buyer, the lot would not have reached its reserve.`,
  sold_again: t`This lot has been sold again.`,
  bids_removed: t`The bids on this lot are no longer stored.`,
}

interface SecondChanceProps {
  readonly purchase: Pick<RecordedPurchase, 'id' | 'status'>
  readonly onDone: () => void
}

type Underbid = Exclude<SecondChanceBody, { readonly none: unknown }>

export function SecondChanceForm(props: SecondChanceProps): JSX.Element {
  const { http } = useApp()
  const replay = useSnapshot(() =>
    callRoute(http, 'GET /purchases/:id/second-chance', { id: props.purchase.id }),
  )
  return (
    <Loaded from={replay}>
      {(found) =>
        'none' in found ? (
          <p>
            {noSecondChanceWords[found.none]}{' '}
            {found.none !== 'sold_again' &&
              t`You can relist it, or cancel the purchase and offer it to anyone.`}
          </p>
        ) : (
          <UnderbidderForm {...props} found={found} />
        )
      }
    </Loaded>
  )
}

function UnderbidderForm({
  found,
  purchase,
  onDone,
}: SecondChanceProps & { readonly found: Underbid }): JSX.Element {
  const price = useSignal(formatAmountField(found.price, found.currency))
  return (
    <OfferForm
      auctionId={found.auctionId}
      readOffer={() => ({
        bidderId: found.bidderId,
        price: requireAmount('price', price, found.currency),
        quantity: found.quantity,
        replaces: purchase.id,
      })}
      onDone={onDone}
    >
      <p>{t`Without this buyer’s bids, the lot would have gone to:`}</p>
      <Figures
        figures={[
          [
            found.paddle === undefined ? t`Name` : t`Paddle ${found.paddle}`,
            <Name key="name" name={found.name ?? found.bidderId} />,
          ],
          found.quantity > 1 && [t`Quantity`, found.quantity],
          [t`Hammer price`, money(found.price, found.currency)],
          [t`Total`, money(found.total, found.currency)],
        ]}
      />
      <EachField total={price} currency={found.currency} quantity={found.quantity} />
      <SalePriceField
        label={t`Price to offer`}
        means="all"
        auctionId={found.auctionId}
        currency={found.currency}
        quantity={found.quantity}
        name="price"
        value={price}
        hint={t`The sale’s charges, if it has any, are added.`}
      />
      {isLive(purchase) && (
        <p class="hint">{t`The first purchase is cancelled only when the offer is accepted.`}</p>
      )}
    </OfferForm>
  )
}

interface LotFormProps {
  readonly catalogue: Catalogue
  readonly lot: UnsoldLot
  readonly onDone: () => void
}

/** Whom to call about a lot that is below its reserve. */
export function TopBid({ lot: { terms, top } }: Pick<LotFormProps, 'lot'>): JSX.Element | undefined {
  if (top === undefined) return undefined

  const amount = bidMoney(top.price, { currency: terms.currency, multiplier: top.quantity })
  return (
    <div class="top-bid">
      <p>{t`Top bid: ${top.onBook ? t`${amount} on the book` : amount}`}</p>
      <Name name={nameBidder(top)} />
      <Contact {...top} />
    </div>
  )
}

/** Starts with the top bidder and their bid, if the lot ended below its reserve. */
export function AfterSaleForm({ catalogue: { sale }, lot, onDone }: LotFormProps): JSX.Element {
  const { terms, top } = lot
  const paddle = useSignal(String(top?.paddle ?? ''))
  const price = useSignal(formatAmountField(top && computeLotTotal(terms, top.price), sale.currency))

  function readOffer(): OfferRequest {
    const number = requirePaddle('paddle', paddle)
    // Two people can share a paddle, and only the one who gets the offer can answer it.
    const bidderId = number === top?.paddle ? top.bidderId : undefined
    return {
      ...(bidderId === undefined ? { paddle: number } : { bidderId }),
      price: requireAmount('price', price, sale.currency),
    }
  }

  return (
    <OfferForm auctionId={lot.view.id} readOffer={readOffer} onDone={onDone}>
      <HolderField saleId={sale.id} label={t`Paddle number`} name="paddle" value={paddle} />
      <EachField total={price} currency={sale.currency} quantity={terms.multiplier ?? 1} />
      <LotPriceField
        label={t`Hammer price`}
        name="price"
        value={price}
        means="all"
        lot={lot.terms}
        reserve={lot.terms.reserve}
        hint={t`The sale’s charges, if it has any, are added.`}
      />
    </OfferForm>
  )
}

/** `replaces` is the purchase of a winner who has not paid. */
export function RelistForm({
  catalogue,
  lot,
  replaces,
  onDone,
}: LotFormProps & { readonly replaces?: string }): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const { currency } = catalogue.sale
  const units = lot.terms.multiplier ?? 1
  const listedUnits = (lot.view.atClose ?? lot.view).multiplier ?? 1
  const openingBid = useSignal(formatAmountField(lot.terms.openingBid, currency))
  const reserve = useSignal(formatAmountField(lot.terms.reserve, currency))
  const hours = useSignal('24')
  async function relist(): Promise<void> {
    const request = {
      openingBid: requireAmount('openingBid', openingBid, currency, 0),
      ...(catalogue.showsReserves && { reserve: readAmountField('reserve', reserve.value, currency) }),
      durationMs: readHours(hours),
      ...(replaces !== undefined && { replaces }),
    }
    const relisted = await sendOnce(request, (key) =>
      callRoute(app.http, 'POST /auctions/:id/relist', {
        id: lot.view.id,
        body: request,
        idempotencyKey: key,
      }),
    )
    app.say(t`Relisted as lot ${relisted.lot ?? relisted.auctionId}.`, 'good')
    onDone()
  }
  return (
    <Form submit={t`Relist`} onSubmit={relist}>
      <p>
        {lot.view.live
          ? t`The lot gets a new number, and waits until you open it at the desk.`
          : t`The lot opens for bids again under a new number.`}{' '}
        {replaces !== undefined && t`This purchase is cancelled now.`} {t`This cannot be undone.`}
      </p>
      {units !== listedUnits && (
        <p class="office-warning">{t`The quantity was corrected from ${listedUnits} to ${units}. The title and description are copied as they are, so edit the new lot if they name it.`}</p>
      )}
      <LotPriceField
        label={t`Opening bid`}
        lot={lot.terms}
        means="each"
        name="openingBid"
        value={openingBid}
      />
      {catalogue.showsReserves && (
        <LotPriceField
          label={t`Reserve`}
          lot={lot.terms}
          means="each"
          name="reserve"
          value={reserve}
          optional
        />
      )}
      {!lot.view.live && (
        <TextField label={t`Hours of bidding`} name="hours" value={hours} inputMode="decimal" />
      )}
    </Form>
  )
}
