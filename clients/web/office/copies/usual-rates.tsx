/** Gives the form for a new sale the rates and conditions of an earlier one. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { showsTrade } from '../../staff/catalogue.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { SelectField } from '../../staff/parts.tsx'
import { formatSale, type SaleValues } from '../catalogue/sale-values.ts'

const taken: readonly (keyof SaleValues)[] = [
  'currency',
  'premium',
  'tiers',
  'fee',
  'tax',
  'taxOn',
  'classes',
  'commissionTax',
  'taxesFee',
  'increments',
  'conditions',
]

/** The default is the user's own latest published sale, or else the latest on which they work. */
export function useUsualRates(zone: string): {
  readonly values: Partial<SaleValues>
  readonly charges: SaleBody['charges'] | undefined
  /** Whether any earlier sale has a premium, a fee or tax, which nobody should inherit unseen. */
  readonly hasCharges: boolean
  readonly hasEarlierSales: boolean
  readonly field: JSX.Element
} {
  const app = useApp()
  const sales =
    useSnapshot(() => loadHeldSales(app.http)).data?.filter(({ draft, practice }) => !draft && !practice) ??
    []
  const chosenId = useSignal<string | undefined>(undefined)
  const source =
    chosenId.value === undefined
      ? (sales.find(({ sellerId }) => sellerId === app.identity?.id) ?? sales[0])
      : sales.find(({ id }) => id === chosenId.value)
  // The list leaves out the conditions.
  const full = useSnapshot(async () => (source ? await app.http.sale(source.id) : null), [source?.id])
  const all = source && formatSale(full.data?.id === source.id ? full.data : source, zone)
  // A sale without increments of its own follows the default of its kind, and the new sale may be of another kind.
  const hint = all?.increments.length
    ? t`The new sale gets its currency, rates, increments and conditions.`
    : t`The new sale gets its currency, rates and conditions.`
  const choice = {
    get value(): string {
      return source?.id ?? ''
    },
    set value(id: string) {
      chosenId.value = id
    },
  }
  return {
    values: all ? Object.fromEntries(taken.map((name) => [name, all[name]])) : {},
    charges: source?.charges,
    hasCharges: sales.some(showsTrade),
    hasEarlierSales: sales.length > 0,
    field: (
      <>
        {sales.length > 0 && (
          <SelectField
            label={t`Take the rates from`}
            name="rates-from"
            value={choice}
            hint={hint}
            options={[['', t`None`], ...sales.map(({ id, title }) => [id, title] as const)]}
          />
        )}
        {full.error !== undefined && <Loaded from={full}>{() => null}</Loaded>}
      </>
    ),
  }
}
