/** Asks whether the lots that use a consignor's code or name follow the consignor to a new one. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { ConsignedLotBody, ConsignorChange } from '../../../../protocol/office/billing/consignors.ts'
import { ProblemError } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { type Bound, Checkbox, FieldError } from '../../base/ui/form.tsx'
import { SelectField } from '../../staff/parts.tsx'

interface Question {
  /** The new code and name about which the server asked. */
  readonly about: string
  readonly lots: readonly ConsignedLotBody[]
}

interface FollowingLots {
  /** The question, once the server has asked it. */
  readonly field: JSX.Element | undefined
  /** Sends a change with the answer. Throws `FieldError` while an answer is missing. */
  send<Saved>(change: (answer: Pick<ConsignorChange, 'lotsFollow'>) => Promise<Saved>): Promise<Saved>
}

function describeLot({ isSold, lot, saleTitle, text }: ConsignedLotBody): string {
  const place = lot === undefined ? saleTitle : t`${saleTitle}, lot ${lot}`
  return isSold ? t`${place}: “${text}”, sold` : t`${place}: “${text}”`
}

/** `name` is the consignor's stored name. `typed` has the code and the name in the form, and an edit of them withdraws the question. */
export function useFollowingLots(name: string, typed: readonly string[]): FollowingLots {
  const question = useSignal<Question | undefined>(undefined)
  const choice = useSignal('')
  const tickedIds = useSignal<readonly string[]>([])
  const about = JSON.stringify(typed)
  const lots = question.value?.about === about ? question.value.lots : undefined
  const unanswered = (): FieldError => new FieldError('lotsFollow', t`Choose an answer, and save again.`)

  function readAnswer(): Pick<ConsignorChange, 'lotsFollow'> {
    if (lots === undefined) return {}
    if (choice.value === '') throw unanswered()
    return { lotsFollow: choice.value === 'some' ? tickedIds.value : choice.value === 'all' }
  }

  function showQuestion(error: unknown): never {
    if (!(error instanceof ProblemError) || error.problem.lots === undefined) throw error
    question.value = { about, lots: error.problem.lots }
    choice.value = ''
    tickedIds.value = []
    throw unanswered()
  }

  const bindTick = (id: string): Bound<boolean> => ({
    get value(): boolean {
      return tickedIds.value.includes(id)
    },
    set value(isTicked: boolean) {
      tickedIds.value = isTicked ? [...tickedIds.value, id] : tickedIds.value.filter((one) => one !== id)
    },
  })

  const field = lots && (
    <div class="stack">
      <SelectField
        label={t`These lots use the previous code or name. Do they belong to ${name}?`}
        name="lotsFollow"
        value={choice}
        hint={t`Lots that belong to this consignor get the new code or name. Any others keep the previous one, and their proceeds go to whoever has it, even if they are already sold.`}
        options={[
          ['', t`Choose an answer`],
          ['all', t`Yes, all of them`],
          ['none', t`No, none of them`],
          ['some', t`Only those that I tick`],
        ]}
      />
      <ul class="following-lots">
        {lots.map((lot) => (
          <li key={lot.auctionId}>
            {choice.value === 'some' ? (
              <Checkbox label={describeLot(lot)} checked={bindTick(lot.auctionId)} />
            ) : (
              describeLot(lot)
            )}
          </li>
        ))}
      </ul>
    </div>
  )
  return { field, send: async (change) => change(readAnswer()).catch(showQuestion) }
}
