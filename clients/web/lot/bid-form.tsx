/**
 * The bid form. Its one button sends exactly the amount that it shows, which is the next bid unless the reader
 * enters another.
 *
 * Updates never overwrite what the reader has typed. No message claims a lead that has been lost or may be out of date.
 */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { showsRanks } from '../../../protocol/auctions/formats.ts'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import type { BidOutcome } from '../../core/index.ts'
import {
  acceptedWords,
  type BidContext,
  bidAgainWords,
  hasSealedBid,
  hasTimeAgain,
  readBid,
  rejectedWords,
  submitWords,
} from '../auction/bid-words.ts'
import { isStale, type LotState } from '../auction/lot-model.ts'
import { bidMoney, labelBid, shortBidMoney } from '../base/bid-money.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { Button, SubmitButton } from '../base/ui/button.tsx'
import { isAwaited, isSecret, nameLot, unitsOf } from '../base/words.ts'
import { BidBar } from './bid-bar.tsx'
import { AmountEntry, Bill, KindSwitch, kindHelp } from './bid-fields.tsx'
import type { HeldBid } from './held-bid.ts'
import type { LotFeed } from './lot-feed.ts'
import { useBidDraft } from './use-bid-draft.ts'

interface BidFormProps {
  readonly feed: LotFeed
  readonly context: BidContext
  readonly sale: SaleBody | null | undefined
  readonly paddle: PaddleBody | null | undefined
  /** Present if the reader must register or get a paddle first. It is called instead of sending a bid. */
  readonly onJoin: ((bid?: HeldBid) => void) | undefined
  /** Whether the reader's paddle is still being loaded. */
  readonly isLoading: boolean
  /** Folds away everything but the button. */
  readonly isCompact: boolean
  /** The status line of the button's bar. */
  readonly summary: ComponentChildren
}

interface Message {
  readonly text: string
  readonly tone: 'good' | 'bad'
}

/** Describes the last bid's outcome. A confirmation holds only as long as the standing that it describes. */
function describeOutcome(state: LotState, { auction, you }: BidContext, nowMs: number): Message | undefined {
  const { outcome } = state
  if (outcome === undefined) return undefined
  if (outcome.type === 'bid_rejected' && outcome.code === 'auction_closed' && hasTimeAgain(auction, nowMs))
    return { text: bidAgainWords, tone: 'bad' }
  if (outcome.type === 'bid_rejected')
    return { text: rejectedWords(outcome.code, outcome.askingBid, auction), tone: 'bad' }
  if (isStale(state) || you.status !== outcome.you.status) return undefined
  return { text: acceptedWords(outcome.you, you, auction), tone: you.status === 'outbid' ? 'bad' : 'good' }
}

/** The form's state, and what a press of its button does. */
function useBidForm({ feed, context, sale, paddle, onJoin, isLoading, isCompact }: BidFormProps) {
  const { auction } = context
  const state = feed.state.value
  const draft = useBidDraft(context, state.outcome, isCompact)
  const chosenKind = useSignal<BidKind>('max')
  // The button's words, the bill and the request all follow this one value.
  const kind = hasKinds(auction) ? chosenKind.value : 'max'
  const fault = useSignal<string | undefined>(undefined)
  /** The outcome whose message the reader has moved on from. */
  const dismissed = useSignal<BidOutcome | undefined>(undefined)
  const input = useRef<HTMLInputElement>(null)
  const unitsInput = useRef<HTMLInputElement>(null)
  const isFree = feed.isConnected && state.pending === undefined && !isLoading

  function send(bid: Omit<HeldBid, 'version'>): void {
    const read = readBid(bid.text, context)
    fault.value = read.ok ? undefined : read.fault
    if (!read.ok) return
    draft.markSent()
    if (onJoin === undefined) void feed.requests.bid(read.amount, bid.kind, bid.quantity, sale)
    else onJoin({ ...bid, version: auction.version })
  }

  function submit(event: Event): void {
    event.preventDefault()
    if (!isFree || unitsInput.current?.reportValidity() === false) return
    if (draft.text !== '' || draft.isTyped)
      send({ text: draft.text, kind, quantity: unitsInput.current?.valueAsNumber })
    if (draft.text !== '' && fault.value === undefined) return
    input.current?.closest('details')?.setAttribute('open', '')
    input.current?.focus()
    input.current?.scrollIntoView({ block: 'center' })
  }

  function clearMessage(): void {
    fault.value = undefined
    dismissed.value = state.outcome
  }

  // A refusal may no longer be true under a new limit.
  useLayoutEffect(() => {
    if (state.outcome?.type === 'bid_rejected' && state.outcome.code === 'over_limit') clearMessage()
  }, [paddle?.limit])

  const outcome =
    state.outcome === dismissed.value
      ? undefined
      : describeOutcome(state, context, feed.app.session.serverNowMs())
  // Other faults wait for the tap, but the button must never show an amount that the server would round.
  const read = readBid(draft.text, context)
  const rounded = !read.ok && read.steps ? read : undefined
  const text = fault.value ?? rounded?.fault
  const message: Message | undefined = text === undefined ? outcome : { text, tone: 'bad' }
  return {
    draft,
    kind,
    chosenKind,
    input,
    unitsInput,
    isFree,
    isInvalid: text !== undefined,
    steps: rounded?.steps,
    message,
    submit,
    clearMessage,
  }
}

type PartProps = BidFormProps & { readonly form: ReturnType<typeof useBidForm> }

/** Automatic bidding up to a limit is no choice if the price follows a clock, bids are sealed or the lot is not open yet. */
const hasKinds = (auction: AuctionView): boolean =>
  auction.schedule === undefined && !isSecret(auction) && auction.status === 'open'

export function BidForm(props: BidFormProps): JSX.Element {
  const { feed, context, sale, paddle, isCompact } = props
  const { auction, you } = context
  const form = useBidForm(props)
  const { draft, kind, message } = form
  const isPending = feed.state.value.pending !== undefined
  const typed = typedAmount(form.steps ? '' : draft.text, auction.currency)
  // A price that falls with the clock can only be accepted.
  const fields = auction.schedule === undefined && <Fields {...props} form={form} />
  const help = hasKinds(auction) && (
    <p class="hint" id="bid-help">
      {kindHelp[kind]}
    </p>
  )
  return (
    <form
      class="bid-form"
      aria-label={nameLot(auction)}
      data-place="bid-form"
      noValidate
      onSubmit={form.submit}
    >
      {!isCompact && fields}
      <BidBar auction={auction} isTyped={draft.isTyped}>
        {props.summary}
        {/* The label says why the button waits. */}
        <SubmitButton
          class="button button-primary button-tall bid-button"
          isBusy={!form.isFree}
          stake={draft.stake}
          aria-describedby="bid-shown"
          data-place="bid-button"
          data-multiplier={auction.multiplier}
        >
          {feed.app.identity === undefined
            ? t`Register to bid`
            : submitWords(isPending, feed.isConnected, you, auction, kind)}
          <span id="bid-shown" class="money" translate={false} aria-hidden="true">
            {typed.ok && feed.isConnected && !isPending && shortBidMoney(typed.amount, auction)}
          </span>
        </SubmitButton>
        <p class="message" id="bid-message" role="alert" data-tone={message?.tone}>
          {message?.text}
        </p>
      </BidBar>
      {sale != null && typed.ok && (
        <Bill context={context} amount={typed.amount} kind={kind} sale={sale} paddle={paddle} />
      )}
      {isCompact && fields ? (
        <details class="bid-other">
          <summary>{t`Bid another amount`}</summary>
          <div class="bid-form">
            {fields}
            {help}
          </div>
        </details>
      ) : (
        help
      )}
      <OtherButtons {...props} form={form} />
    </form>
  )
}

function Fields({ context, form }: PartProps): JSX.Element {
  const { auction } = context
  const units = unitsOf(auction)
  return (
    <>
      {units !== undefined && (
        <label class="field-label bid-units">
          {t`Units`}
          <input type="number" required min={1} max={units} defaultValue="1" ref={form.unitsInput} />
        </label>
      )}
      <div class="bid-row">
        <label for="bid-amount" class="field-label">
          {units !== undefined
            ? t`Price per unit`
            : labelBid(auction.status === 'scheduled' ? t`Your maximum bid` : t`Your bid`, auction)}
        </label>
        {hasKinds(auction) && <KindSwitch auction={auction} kind={form.chosenKind} />}
      </div>
      <AmountEntry
        context={context}
        draft={form.draft}
        input={form.input}
        isInvalid={form.isInvalid}
        steps={form.steps}
        onChange={form.clearMessage}
      />
    </>
  )
}

/** The buttons for buying now, and for withdrawing a sealed or absentee bid. */
function OtherButtons({
  context: { auction, you },
  feed,
  form,
  isCompact,
  onJoin,
  sale,
}: PartProps): JSX.Element {
  const mayWithdraw = ((isSecret(auction) && !showsRanks(auction)) || isAwaited(auction)) && hasSealedBid(you)
  const whyDisabled = !feed.isConnected && t`Reconnecting…`
  return (
    <>
      {auction.buyNow !== null && auction.status === 'open' && (
        <Button
          class="button button-wide"
          whyDisabled={whyDisabled}
          isBusy={!form.isFree}
          stake={{
            subject: auction.id,
            amount: computeLotTotal(auction, auction.buyNow),
            isSudden: isCompact,
          }}
          onPress={() => (onJoin === undefined ? void feed.requests.buyNow(sale) : onJoin())}
        >
          {t`Buy now for ${bidMoney(auction.buyNow, auction)}`}
        </Button>
      )}
      {mayWithdraw && (
        <Button
          class="button button-quiet button-wide"
          whyDisabled={whyDisabled}
          isBusy={!form.isFree}
          stake={{ subject: form.draft.stake.subject, isSudden: true }}
          onPress={() => void feed.requests.withdraw()}
        >
          {t`Withdraw your bid`}
        </Button>
      )}
    </>
  )
}
