/** Picks a lot's consignor from a list, so that a typing mistake cannot create another one. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { ConsignorBody } from '../../../../protocol/office/billing/consignors.ts'
import { nameKey } from '../../../../protocol/office/same-guest.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import type { Bound } from '../../base/ui/form.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useIsIndependent } from '../../staff/permissions.tsx'
import { ConsignorDialog } from '../settlement/consignors-page.tsx'
import { lotLabels } from './lot-values.ts'

/** The consignors whom the reader may see. */
export interface Register {
  readonly consignors: readonly ConsignorBody[]
  /** Returns the one consignor whose code or name a lot's field holds. */
  find(text?: string): ConsignorBody | undefined
}

function indexConsignors(consignors: readonly ConsignorBody[]): Register {
  const byKey = new Map<string, ConsignorBody | undefined>()
  for (const one of consignors) {
    const key = nameKey(one.name)
    byKey.set(key, byKey.has(key) ? undefined : one)
  }
  const byCode = new Map(consignors.map((one) => [one.code?.toLowerCase(), one]))
  return { consignors, find: (text = '') => byCode.get(text.toLowerCase()) ?? byKey.get(nameKey(text)) }
}

/** Returns `fallback` until the server has responded. */
export function useRegister(fallback = indexConsignors([])): Register {
  const { data } = useLive(async (http) => indexConsignors((await apiOf(http).listConsignors()).consignors))
  return data ?? fallback
}

interface ConsignorFieldProps {
  readonly value: Bound<string>
  readonly register: Register
  /** The consignors that the sale's lots name. They come first, and need not be in the register. */
  readonly used: readonly string[]
  readonly currency: string
}

/** Stored texts are trimmed, so no consignor has this value. */
const addNew = ' new'

function listOptions({ register, used, value }: ConsignorFieldProps): (readonly [string, string])[] {
  const chosen = register.find(value.value)
  const listed = [...new Set([...used, value.value])]
    .filter(Boolean)
    .map((text) => register.find(text) ?? text)

  return [...new Set([...listed, ...register.consignors])].flatMap((one) => {
    if (typeof one === 'string') return [[one, one] as const]
    if (one.mergedInto !== undefined && one !== chosen) return []

    const { code, name } = one
    const text = register.find(name) === one ? name : (code ?? name)
    return [[one === chosen ? value.value : text, code ? `${name} (${code})` : name] as const]
  })
}

export function ConsignorField(props: ConsignorFieldProps): JSX.Element {
  const { value } = props
  const currency = useSignal(props.currency)
  const isAdding = useSignal(false)
  const adding = useIsIndependent() ? [] : [[addNew, t`Add a consignor…`] as const]
  const choice = {
    get value(): string {
      return value.value
    },
    set value(next: string) {
      if (next === addNew) isAdding.value = true
      else value.value = next
    },
  }

  return (
    // The consignor's form must not submit the lot's form around it.
    <div onSubmit={(event) => event.stopPropagation()}>
      <SelectField
        label={lotLabels.consignor}
        name="consignor"
        value={choice}
        options={[['', t`No consignor`], ...adding, ...new Map(listOptions(props))]}
      />
      {isAdding.value && (
        <ConsignorDialog
          consignor={{}}
          currency={currency}
          onChosen={(text) => {
            value.value = text
          }}
          onClose={() => {
            isAdding.value = false
          }}
        />
      )}
    </div>
  )
}
