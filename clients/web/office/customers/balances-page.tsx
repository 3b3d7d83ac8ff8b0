/** Who owes money, by the age of the debt, and who is owed money. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { DebtorsBody } from '../../../../protocol/billing/customers.ts'
import { measureUnmet } from '../../../../protocol/billing/position-terms.ts'
import { matchPerson } from '../../../../protocol/search.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { AccountLink } from '../../staff/debt-warning.tsx'
import { Contact, Name, PageHead, Panel } from '../../staff/parts.tsx'
import { Figures } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'

type Debtor = DebtorsBody['debtors'][number]
type Customer = DebtorsBody['inCredit'][number]

const ages = [t`Not overdue`, t`1–30 days`, t`31–60 days`, t`61–90 days`, t`Over 90 days`]

const keyOf = ({ currency, personId }: Customer): string => `${personId} ${currency}`
const showUnlessZero = (amount: number | undefined, currency: string): string =>
  amount ? money(amount, currency) : ''

const showCustomer = ({ email, name, personId, phone }: Customer): JSX.Element => (
  <div>
    <div>
      <AccountLink personId={personId}>
        <Name name={name ?? personId} />
      </AccountLink>
    </div>
    <Contact email={email} phone={phone} />
  </div>
)

const showOwed = ({ carried = 0, currency, owed, waiting = 0 }: Debtor): JSX.Element => (
  <div>
    <strong>{money(measureUnmet({ amount: owed, carried, waiting }), currency)}</strong>
    {waiting > 0 && <p class="hint">{`${t`Under review`}: ${money(waiting, currency)}`}</p>}
  </div>
)

export function BalancesPage(): JSX.Element {
  const { http } = useApp()
  const load = useLoad(() => apiOf(http).listDebtors())
  const search = useSignal('')
  const wanted = search.value.trim()
  const matches = matchPerson(wanted)
  const isWanted = (customer: Customer): boolean =>
    wanted === '' || matches({ name: customer.personId, ...customer })
  return (
    <>
      <PageHead title={t`Balances`}>
        <ActionButton label={t`Refresh`} onPress={load.reload} />
      </PageHead>
      <TextField label={t`Find a customer`} name="customer" value={search} />
      <Loaded from={load}>
        {({ debtors, inCredit, totals }) => (
          <>
            <Panel title={t`Debtors`}>
              {wanted === '' &&
                totals.map(({ byAge, currency, owed }) => (
                  <Figures
                    key={currency}
                    figures={[
                      ...ages.map((age, at) => [age, money(byAge[at] ?? 0, currency)] as const),
                      [t`Total`, money(owed, currency)],
                    ]}
                  />
                ))}
              <Table<Debtor>
                rows={debtors.filter(isWanted)}
                keyOf={keyOf}
                empty={t`No customers to show.`}
                columns={[
                  [t`Name`, showCustomer],
                  ...ages.map(
                    (age, at) =>
                      [
                        age,
                        ({ byAge, currency }: Debtor) => showUnlessZero(byAge[at], currency),
                        'end',
                      ] as const,
                  ),
                  [t`Owes you`, showOwed, 'end'],
                  [
                    t`You owe`,
                    ({ carried = 0, credit, currency }) => showUnlessZero(credit - carried, currency),
                    'end',
                  ],
                ]}
              />
            </Panel>
            <Panel title={t`Customers in credit`}>
              <Table<Customer>
                rows={inCredit.filter(isWanted)}
                keyOf={keyOf}
                empty={t`No customers to show.`}
                columns={[
                  [t`Name`, showCustomer],
                  [t`You owe`, ({ credit, currency }) => money(credit, currency), 'end'],
                ]}
              />
            </Panel>
          </>
        )}
      </Loaded>
    </>
  )
}
