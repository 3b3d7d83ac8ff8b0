/** The fields that written bids and paper results share: a lot, a paddle and an amount, typed one after another. */
import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { ProblemError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'
import { FieldError, Form, TextField } from '../base/ui/form.tsx'
import { findLot } from './desk-model.ts'
import { explainRefusal } from './desk-words.ts'
import type { DeskProps } from './rostrum.ts'
import { SalePriceField } from './sale-price-field.tsx'
import { HolderField, requirePaddle } from './settlement-parts.tsx'
import { readAmountField } from './typed-values.ts'

export interface LotEntry {
  readonly lot: AuctionView
  readonly paddle: number
  /** `null` if the field is empty. */
  readonly amount: number | null
}

interface LotEntryFormProps extends DeskProps {
  readonly submit: string
  readonly amountLabel: string
  readonly amountHint?: string | undefined
  /** The amount is a hammer price, and is compared with the reserve. */
  readonly sells?: boolean
  /** One bidder's form lists several lots, so its paddle stays for the next entry. */
  readonly keepsPaddle?: boolean
  /** Resolves with a confirmation, or with nothing if the clerk went back. */
  readonly onEntry: (entry: LotEntry) => Promise<string | undefined>
  readonly children?: ComponentChildren
}

export const isRefusal = (error: unknown, code: string): error is ProblemError =>
  error instanceof ProblemError && error.problem.code === code

export function LotEntryForm(props: LotEntryFormProps): JSX.Element {
  const { sale, rostrum } = props
  const box = useRef<HTMLDivElement>(null)
  const number = useSignal('')
  const paddle = useSignal('')
  const amount = useSignal('')
  const lot = findLot(rostrum.all.value, number.value)

  async function submit(): Promise<string | undefined> {
    if (lot === undefined) throw new FieldError('lot', t`Enter the number of a lot in this sale.`)
    const entry = {
      lot,
      paddle: requirePaddle('paddle', paddle),
      amount: readAmountField('amount', amount.value, sale.currency),
    }
    const cleared: readonly Signal<string>[] = props.keepsPaddle ? [number, amount] : [number, paddle, amount]
    const sent = cleared.map((field) => field.value)
    const confirmation = await props.onEntry(entry).catch((error: unknown) => {
      if (isRefusal(error, 'not_admitted')) throw new FieldError('paddle', explainRefusal(error))
      if (isRefusal(error, 'over_limit')) throw new InputError(explainRefusal(error))
      throw error
    })
    // Whatever the clerk has typed since is the next entry, and stays.
    if (confirmation !== undefined && cleared.every((field, at) => field.value === sent[at])) {
      for (const field of cleared) field.value = ''
      box.current?.querySelector('input')?.focus()
    }
    return confirmation
  }

  return (
    <Form submit={props.submit} onSubmit={submit}>
      {props.children}
      <div class="stack" ref={box}>
        <TextField label={t`Lot number`} name="lot" value={number} hint={lot?.title ?? '\u00a0'} />
        <HolderField saleId={sale.id} label={t`Paddle number`} name="paddle" value={paddle} />
        <SalePriceField
          label={props.amountLabel}
          name="amount"
          value={amount}
          means="each"
          auctionId={props.sells ? lot?.id : undefined}
          currency={sale.currency}
          quantity={lot?.multiplier ?? 1}
          hint={props.amountHint}
        />
      </div>
    </Form>
  )
}
