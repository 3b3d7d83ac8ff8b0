/** The parts of the bid form: the amount, the suggested amounts, the kind of bid, and what it would cost. */
import type { Signal } from '@preact/signals'
import type { JSX, RefObject } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../protocol/money.ts'
import { chargesOn } from '../../../protocol/sales/charges.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import type { BidContext } from '../auction/bid-words.ts'
import { billWords } from '../auction/bill-words.ts'
import { roomFor } from '../auction/paddle-words.ts'
import { raises } from '../auction/raises.ts'
import { bidMoney } from '../base/bid-money.ts'
import { currencySymbol, plainAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { LotPrice } from '../base/ui/money.tsx'
import { isFalling, wayInWords } from '../base/words.ts'
import type { BidDraft } from './use-bid-draft.ts'

interface AmountProps {
  readonly context: BidContext
  readonly draft: BidDraft
  readonly input: RefObject<HTMLInputElement | null>
  readonly isInvalid: boolean
  /** Replace the usual suggestions while the typed amount lies between two steps. */
  readonly steps: readonly Amount[] | undefined
  readonly onChange: () => void
}

export function AmountEntry({ context, draft, input, isInvalid, steps, onChange }: AmountProps): JSX.Element {
  const { auction, least } = context
  const { currency } = auction
  useLayoutEffect(() => {
    // The next key must replace an amount that changed under the cursor, not extend it.
    if (!draft.isTyped && input.current?.matches(':focus')) input.current.select()
  }, [draft.text, draft.isTyped])
  return (
    <>
      <div class="amount-field">
        <span class="amount-symbol" translate={false} aria-hidden="true">
          {currencySymbol(currency)}
        </span>
        <input
          id="bid-amount"
          class="amount-input"
          inputMode="decimal"
          autocomplete="off"
          aria-describedby="bid-message bid-bill bid-help"
          aria-invalid={isInvalid || undefined}
          placeholder={`${plainAmount(least, currency)} ${wayInWords(auction).orBetter}`}
          ref={input}
          value={draft.text}
          onFocus={(event) => event.currentTarget.select()}
          onInput={(event) => {
            draft.type(event.currentTarget.value)
            onChange()
          }}
        />
      </div>
      <fieldset class="quick" aria-label={t`Suggested amounts`}>
        {(steps ?? raises(auction, least)).map((amount) => (
          <button
            key={amount}
            type="button"
            class="button button-chip"
            aria-pressed={draft.text === plainAmount(amount, currency)}
            onClick={() => {
              draft.pick(amount)
              onChange()
            }}
          >
            <LotPrice amount={amount} lot={auction} short />
          </button>
        ))}
      </fieldset>
    </>
  )
}

export const kindHelp: Readonly<Record<BidKind, string>> = {
  max: t`We bid for you, only as much as needed to keep you in the lead. This amount stays secret.`,
  exact: t`You bid exactly this amount, even if a smaller step would put you in the lead.`,
}

/** Chooses between a hidden maximum and an exact bid. */
export function KindSwitch({
  auction,
  kind,
}: {
  readonly auction: AuctionView
  readonly kind: Signal<BidKind>
}): JSX.Element {
  const labels = { max: isFalling(auction) ? t`Down to` : t`Up to`, exact: t`Exactly` }
  return (
    <fieldset class="switch">
      <legend class="visually-hidden">{t`Kind of bid`}</legend>
      {(['max', 'exact'] as const).map((one) => [
        <input
          key="input"
          type="radio"
          name="bid-kind"
          id={`bid-kind-${one}`}
          checked={kind.value === one}
          onChange={() => {
            kind.value = one
          }}
        />,
        <label key="label" for={`bid-kind-${one}`}>
          {labels[one]}
        </label>,
      ])}
    </fieldset>
  )
}

interface BillProps {
  readonly context: BidContext
  readonly amount: Amount
  readonly kind: BidKind
  readonly sale: SaleBody
  readonly paddle: PaddleBody | null | undefined
}

/** The total cost of a bid on a sale's lot. Source: spec SALE8. */
export function Bill({ context: { auction, you }, amount, kind, sale, paddle }: BillProps): JSX.Element {
  const { currency } = auction
  const room = paddle == null ? undefined : roomFor(paddle, auction, you)
  // A first-price sealed bid pays its full amount. Any other maximum may win for less.
  const isLimit = kind === 'max' && auction.format !== 'sealed'
  const words = billWords(
    chargesOn(sale.charges, auction.lotFee, auction.chargeClass),
    computeLotTotal(auction, amount),
    currency,
    isLimit,
  )
  const isBeyond = words === undefined || (room !== undefined && amount > room)
  return (
    <p class="bill" id="bid-bill" data-tone={isBeyond ? 'bad' : undefined}>
      <strong>{words?.total ?? t`This amount is too large`}</strong>
      <span>
        {isBeyond && room !== undefined
          ? t`Your limit for this sale lets you bid up to ${bidMoney(room, auction)} on this lot.`
          : words?.parts}
      </span>
    </p>
  )
}
