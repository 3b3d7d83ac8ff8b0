/** Names each charge in the fold of a new sale's form that is not zero, because an earlier sale may have filled it in. */
import type { JSX } from 'preact'
import { t } from '../../base/text.ts'
import { type SaleText, type SaleValues, saleLabels } from './sale-values.ts'

interface FoldedChargesProps {
  readonly values: SaleValues
  /** The fields that the form shows anyway. */
  readonly askedFirst: readonly SaleText[]
}

export function FoldedCharges({ values, askedFirst }: FoldedChargesProps): JSX.Element | null {
  const figures = (['premium', 'tax', 'fee', 'commissionTax'] as const)
    .filter((name) => !askedFirst.includes(name) && /[1-9]/.test(values[name]))
    .map((name) => [saleLabels[name], values[name]])
  const tiers = values.tiers.map(([from, rate]) => [t`Buyer’s premium from ${from} (%)`, rate])
  const classes =
    values.classes.length > 0 ? [[saleLabels.classes, values.classes.map(({ name }) => name).join(', ')]] : []
  const charges = [...figures, ...tiers, ...classes]
  if (charges.length === 0) return null

  return (
    <div class="office-warning" role="status">
      <p>{t`This sale has these charges. You can change them under “More options”.`}</p>
      <ul>
        {charges.map(([label, value], at) => (
          <li key={at}>
            {label}: <strong>{value}</strong>
          </li>
        ))}
      </ul>
    </div>
  )
}
