/** The commission terms of a statement's lots: which applied, what differs from them, and the offer to apply the current ones. */

import type { JSX } from 'preact'
import type { StatementBody, StatementLot } from '../../../../protocol/office/billing/consignors.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { describeCommission } from './consignors-page.tsx'

/** The distinct terms of the sold lots, in words. Until a lot is sold, they are the consignor's current ones. */
export function listTerms({ currency, lots, terms }: StatementBody): string[] {
  const applied = lots.flatMap((lot) => lot.terms ?? [])
  const shown = applied.length === 0 && terms !== undefined ? [terms] : applied
  return [...new Set(shown.map((one) => describeCommission(one, currency)))]
}

export function RepricingOffer({ statement }: { readonly statement: StatementBody }): JSX.Element | null {
  const app = useApp()
  const { consignorId, currency, name, repricing, saleId, settledAt } = statement
  if (repricing === undefined) return null

  const terms = describeCommission(repricing.terms, currency)
  const amount = money(repricing.commission, currency)
  async function reprice(): Promise<void> {
    const question = t`Apply ${terms} to all of this consignor’s sold lots in this sale? The commission changes from ${money(statement.commission, currency)} to ${amount}.`
    const text = settledAt === undefined ? question : `${question} ${t`You must then settle the sale again.`}`
    if (!(await app.ask({ person: name, amount, text }, t`Apply`))) return

    await apiOf(app.http).changeConsignor({ id: consignorId, body: { repriceSaleId: saleId } })
    app.say(t`The current terms now apply to these lots.`, 'good')
  }

  return (
    <Permitted to="statements.edit">
      <div class="actions">
        <p class="hint">{t`The current terms are ${terms}. A sold lot keeps the terms of its sale.`}</p>
        <ActionButton label={t`Apply the current terms`} onPress={reprice} />
      </div>
    </Permitted>
  )
}

function listDifferences({ currency, name }: StatementBody, sold: StatementLot): string[] {
  const { commission, commissionByTerms, lot = sold.title, namesOther } = sold
  const differences: string[] = []
  if (commissionByTerms !== undefined)
    differences.push(
      t`Lot ${lot}: ${name} is charged ${money(commission, currency)} in commission, but the terms of its sale give ${money(commissionByTerms, currency)}.`,
    )
  if (namesOther)
    differences.push(t`Lot ${lot}: the proceeds go to ${name}, but the catalogue names another consignor.`)
  return differences
}

/** An upgrade changes no amount, so staff decide about what an earlier release got wrong. */
export function StatementDifferences({
  statements,
}: {
  readonly statements: readonly StatementBody[]
}): JSX.Element | null {
  const differences = statements.flatMap((one) => one.lots.flatMap((lot) => listDifferences(one, lot)))
  if (differences.length === 0) return null
  return <p class="office-warning office-lines">{differences.join('\n')}</p>
}
