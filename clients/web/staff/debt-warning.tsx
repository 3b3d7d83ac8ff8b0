/** Tells staff that a person owes money outside the record that they are looking at. */

import type { JSX } from 'preact'
import type { OtherDebts } from '../../../protocol/office/billing/other-debts.ts'
import { apiOf } from '../../core/api/index.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { money } from '../base/money-text.ts'
import { type MoneyText, t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'
import { PersonLink } from './person-link.tsx'

const joinAmounts = (amounts: OtherDebts['amounts']): MoneyText =>
  amounts.map(({ amount, currency }) => money(amount, currency)).join(' + ') as MoneyText

const hasAmounts = ({ amounts, writtenOff = [] }: OtherDebts): boolean =>
  amounts.length + writtenOff.length > 0

function describeDebts(debts: OtherDebts): string {
  const { amounts, status, writtenOff = [] } = debts
  if (status === 'unknown') return t`Debts from other sales could not be checked.`
  if (!hasAmounts(debts)) return t`Owes money from another sale.`
  const carried = amounts.flatMap(({ carried: amount, currency }) => (amount ? { amount, currency } : []))
  return [
    amounts.length > 0 && t`Also owes ${joinAmounts(amounts)} on their account.`,
    carried.length > 0 && t`Their credit will pay ${joinAmounts(carried)} of that.`,
    writtenOff.length > 0 && t`A debt of ${joinAmounts(writtenOff)} was written off.`,
  ]
    .filter(Boolean)
    .join(' ')
}

export function DebtWarning({
  personId,
  debts,
}: {
  readonly personId: string
  readonly debts: OtherDebts | undefined
}): JSX.Element | null {
  if (debts === undefined) return null
  return (
    <p class="office-warning">
      {describeDebts(debts)} {hasAmounts(debts) && <PersonLink id={personId}>{t`Open account`}</PersonLink>}
    </p>
  )
}

/** For a person who has no paddle yet. It covers the sales whose money the reader may see. */
export function AccountWarning({ personId }: { readonly personId: string }): JSX.Element | null {
  const { data } = useLive(
    async (http): Promise<OtherDebts | undefined> => {
      try {
        const { balances, positions } = await apiOf(http).showCustomerAccount({ id: personId })
        const amounts = balances
          .map(({ currency, unmet }) => ({ currency, amount: unmet }))
          .filter(({ amount }) => amount > 0)
        const writtenOff = positions.flatMap(({ currency, writtenOff: amount }) =>
          amount > 0 ? { currency, amount } : [],
        )
        const debts: OtherDebts = { status: 'owing', amounts, writtenOff }
        return hasAmounts(debts) ? debts : undefined
      } catch (error) {
        return error instanceof ProblemError && error.problem.status === 404
          ? undefined
          : { status: 'unknown', amounts: [] }
      }
    },
    [personId],
  )
  return <DebtWarning personId={personId} debts={data} />
}

/** Resolves with true if there are no debts, or staff press `deed` in spite of them. */
export async function confirmDespiteDebts(
  app: Pick<App, 'ask'>,
  person: string,
  debts: OtherDebts | undefined,
  deed: string,
): Promise<boolean> {
  if (debts === undefined) return true

  const text = describeDebts(debts)
  // Staff who may not see the other sale's money get no amount.
  if (!hasAmounts(debts)) return await app.ask(`${person}: ${text}`, deed)

  const amount = joinAmounts([...debts.amounts, ...(debts.writtenOff ?? [])])
  return await app.ask({ person, amount, text }, deed)
}
