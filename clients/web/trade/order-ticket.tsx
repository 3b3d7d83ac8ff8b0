/** The order form. It sends exactly what it shows, and an order in flight cannot be submitted again. */

import { type Signal, useSignal } from '@preact/signals'
import { Fragment, type JSX } from 'preact'
import type { Side, TimeInForce } from '../../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../../protocol/exchange/exchange-answers.ts'
import { ClientError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { locale } from '../base/text.ts'
import { Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { sentenceOf } from '../base/words.ts'
import { describeExecution } from './execution-words.ts'
import { costOf, figure, readOrder } from './trade-model.ts'
import { words } from './trade-words.ts'
import type { Trader } from './use-trader.ts'

interface OrderTicketProps {
  readonly book: BookBody
  readonly trader: Trader
  /** The text of the price field, which the ladder also fills. */
  readonly price: Signal<string>
}

const forces = (['gtc', 'day', 'ioc', 'fok'] as const).map((force) => [force, words[force]] as const)

export function OrderTicket({ book, trader, price }: OrderTicketProps): JSX.Element {
  const side = useSignal<Side>('buy')
  const lots = useSignal('')
  const stopPrice = useSignal('')
  const force = useSignal<TimeInForce>('gtc')
  const isPostOnly = useSignal(false)
  const isPending = useSignal(false)
  const readTyped = () =>
    readOrder(
      {
        side: side.value,
        price: price.value,
        lots: lots.value,
        stopPrice: stopPrice.value,
        force: force.value,
        isPostOnly: isPostOnly.value,
      },
      book,
      locale,
    )
  const shown = readTyped()
  const cost = shown.ok && shown.order.price ? costOf(shown.order.price, shown.order.quantity) : undefined

  async function send(): Promise<string> {
    const read = readTyped()
    if (!read.ok) {
      const invalid = read.field === 'lots' ? words.quantityFault : words.priceFault
      const offTick = words.tickFault(figure(book.tick, book.quote, locale))
      throw new FieldError(read.field, read.fault === 'off_tick' ? offTick : invalid)
    }
    if (!trader.isConnected.value) throw new InputError(words.disconnected)
    isPending.value = true
    try {
      const { execution, isInDoubt, refusal } = await trader.requests.place(read.order)
      if (refusal !== undefined) throw new InputError(sentenceOf(refusal))
      return isInDoubt ? words.decided : describeExecution(execution, book.quote)
    } catch (error) {
      if (error instanceof ClientError && error.code === 'outcome_unknown') return words.decided
      throw error instanceof InputError ? error : new InputError(words.failure(error))
    } finally {
      isPending.value = false
      trader.isRetrying.value = false
    }
  }

  const ready = trader.isConnected.value ? words.side(side.value) : words.disconnected
  return (
    <section class="panel ticket" aria-label={words.order} data-side={side.value}>
      <Form submit={isPending.value ? words.sending : ready} onSubmit={send}>
        <div class="ticket-head">
          <h2>{words.order}</h2>
          <SideSwitch side={side} />
        </div>
        <div class="ticket-pair">
          <TextField label={words.lots} name="lots" value={lots} inputMode="numeric" />
          <TextField label={words.price} name="price" value={price} inputMode="decimal" />
        </div>
        <p class="hint">{words.priceHint}</p>
        <details class="details">
          <summary>{words.more}</summary>
          <SelectField label={words.force} name="force" value={force} options={forces} />
          <TextField label={words.stopPrice} name="stopPrice" value={stopPrice} inputMode="decimal" />
          <Checkbox label={words.postOnly} checked={isPostOnly} />
        </details>
        {cost !== undefined && (
          <p class="hint">{words.costs(`${figure(cost, book.quote, locale)} ${book.quote}`)}</p>
        )}
        {trader.isRetrying.value && (
          <p class="fault" role="alert">
            {words.notKnown}
          </p>
        )}
      </Form>
    </section>
  )
}

function SideSwitch({ side }: { readonly side: Signal<Side> }): JSX.Element {
  return (
    <fieldset class="switch">
      {(['buy', 'sell'] as const).map((one) => (
        <Fragment key={one}>
          <input
            type="radio"
            name="side"
            id={`order-${one}`}
            checked={side.value === one}
            onChange={() => {
              side.value = one
            }}
          />
          <label for={`order-${one}`}>{words.side(one)}</label>
        </Fragment>
      ))}
    </fieldset>
  )
}
