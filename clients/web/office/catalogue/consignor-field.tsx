/** Picks a lot's consignor from a list, so that a typing mistake cannot create another one. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { ConsignorBody, ConsignorsBody } from '../../../../protocol/office/billing/consignors.ts'
import { nameKey } from '../../../../protocol/office/same-guest.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import type { Bound } from '../../base/ui/form.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useIsIndependent } from '../../staff/permissions.tsx'
import { ConsignorDialog } from '../settlement/consignors-page.tsx'
import { lotLabels } from './lot-values.ts'

/** The consignors whom the reader may see. */
export interface Register extends ConsignorsBody {
  /** Returns the one consignor whose code or name a lot's field holds. */
  find(text?: string): ConsignorBody | undefined
}

function indexConsignors(listed: ConsignorsBody): Register {
  const { consignors } = listed
  const byKey = new Map<string, ConsignorBody | undefined>()
  for (const one of consignors) {
    const key = nameKey(one.name)
    byKey.set(key, byKey.has(key) ? undefined : one)
  }
  const byCode = new Map(consignors.map((one) => [one.code?.toLowerCase(), one]))
  return { ...listed, find: (text = '') => byCode.get(text.toLowerCase()) ?? byKey.get(nameKey(text)) }
}

/** A lot keeps its consignor where no text finds them, as with a namesake, so its stored text must stand for that consignor. */
export function followLot(
  register: Register,
  { keptConsignorId, private: fields }: StaffTermsBody,
): Register {
  if (keptConsignorId === undefined) return register
  const kept = register.consignors.find(({ id }) => id === keptConsignorId)
  return { ...register, find: (text) => (text === fields?.['consignor'] ? kept : register.find(text)) }
}

/** Returns `fallback` until the server has responded. */
export function useRegister(fallback = indexConsignors({ consignors: [] })): Register {
  const { data } = useLive(async (http) => indexConsignors(await apiOf(http).listConsignors()))
  return data ?? fallback
}

interface ConsignorFieldProps {
  readonly value: Bound<string>
  readonly register: Register
  /** The consignors that the sale's lots name. They come first, and need not be in the register. */
  readonly used: readonly string[]
  /** Absent for a single item. */
  readonly saleId: SaleId | undefined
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

    // The lot's text may be a former name or code of its consignor, which somebody else has now.
    if (chosen !== undefined && one !== chosen && text === value.value) return []
    return [[one === chosen ? value.value : text, code ? `${name} (${code})` : name] as const]
  })
}

export function ConsignorField(props: ConsignorFieldProps): JSX.Element {
  const { register, saleId, value } = props
  const currency = useSignal(props.currency)
  const isAdding = useSignal(false)
  const isIndependent = useIsIndependent()
  // The register is real, so a consignor who was added in a rehearsal would outlive it.
  const adding =
    isIndependent || register.refusesNew || isPractice(saleId) ? [] : [[addNew, t`Add a consignor…`] as const]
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
