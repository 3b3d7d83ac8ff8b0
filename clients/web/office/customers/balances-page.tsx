/** Who owes money, by the age of the debt, and who is owed money. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { DebtorsBody } from '../../../../protocol/office/billing/customers.ts'
import { measureFreeCredit } from '../../../../protocol/office/billing/position-terms.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { ListBar } from '../../staff/list-bar.tsx'
import { Contact, PageHead, Panel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Figures } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { DueDepositsPanel } from '../checkout/deposit-refund.tsx'

type Debtor = DebtorsBody['debtors'][number]
type Customer = DebtorsBody['inCredit'][number]
type SoldItem = NonNullable<DebtorsBody['uninvoicedItems']>[number]

const ages = [t`Not overdue`, t`1–30 days`, t`31–60 days`, t`61–90 days`, t`Over 90 days`]

const keyOf = ({ currency, personId }: Customer): string => `${personId} ${currency}`
const showUnlessZero = (amount: number | undefined, currency: string): string =>
  amount ? money(amount, currency) : ''

const showName = ({ name, personId }: Customer | SoldItem): JSX.Element => (
  <PersonLink id={personId}>{name ?? personId}</PersonLink>
)

const showContact = ({ email, phone }: Customer): JSX.Element | undefined =>
  email || phone ? <Contact email={email} phone={phone} /> : undefined

const showOwed = ({ currency, unmet, waiting = 0 }: Debtor): JSX.Element => (
  <div>
    <strong>{money(unmet, currency)}</strong>
    {waiting > 0 && <p class="hint">{`${t`Under review`}: ${money(waiting, currency)}`}</p>}
  </div>
)

const showCredit = (customer: Customer): JSX.Element => (
  <div>
    {money(measureFreeCredit(customer), customer.currency)}
    {customer.withheld !== undefined && (
      <p class="hint">{`${t`Disputed`}: ${money(customer.withheld, customer.currency)}`}</p>
    )}
  </div>
)

interface UninvoicedItemsProps {
  readonly items: readonly SoldItem[]
  readonly hasEarlier: boolean
}

function UninvoicedItems({ items, hasEarlier }: UninvoicedItemsProps): JSX.Element {
  return (
    <Panel title={t`Single items without an invoice`}>
      <p class="hint">{t`These may have been paid for elsewhere, so they are in no balance. Opening an item issues its invoice.`}</p>
      <Table<SoldItem>
        rows={items}
        keyOf={({ bookId, personId }) => `${bookId} ${personId}`}
        empty={t`No customers to show.`}
        columns={[
          [
            t`Item`,
            ({ bookId, title }) => <a href={hashOf({ page: 'auction', id: bookId })}>{title}</a>,
            'title',
          ],
          [t`Buyer`, showName],
          [t`Amount`, ({ amount, currency }) => money(amount, currency), 'figure'],
        ]}
      />
      {hasEarlier && <p class="hint">{t`Only the latest items are listed.`}</p>}
    </Panel>
  )
}

export function BalancesPage(): JSX.Element {
  const load = useLive((http) => apiOf(http).listDebtors())
  const search = useSignal('')
  const wanted = search.value.trim()
  const matches = matchPerson(wanted)
  const isWanted = (customer: Pick<Customer, 'personId' | 'name' | 'email' | 'phone'>): boolean =>
    wanted === '' || matches({ name: customer.personId, ...customer })
  return (
    <>
      <PageHead title={t`Balances`} />
      <ListBar label={t`Find a customer`} search={search} />
      <Loaded from={load}>
        {({ debtors, deposits = [], hasEarlierItems, inCredit, totals, uninvoicedItems }) => (
          <>
            {deposits.map((inSale) => (
              <DueDepositsPanel
                key={inSale.saleId}
                deposits={inSale}
                shown={inSale.bidders.filter((one) => isWanted({ ...one, personId: one.bidderId }))}
              />
            ))}
            <Panel title={t`Debtors`}>
              {wanted === '' &&
                totals.map(({ byAge, currency, owed }) => (
                  <Figures
                    key={currency}
                    figures={[
                      [t`Total`, money(owed, currency)],
                      ...ages.map(
                        (age, at) => Boolean(byAge[at]) && ([age, money(byAge[at] ?? 0, currency)] as const),
                      ),
                    ]}
                  />
                ))}
              <Table<Debtor>
                rows={debtors.filter(isWanted)}
                keyOf={keyOf}
                empty={t`No customers to show.`}
                columns={[
                  [t`Name`, showName, 'title'],
                  [t`Contact`, showContact],
                  ...ages.map(
                    (age, at) =>
                      [
                        age,
                        ({ byAge, currency }: Debtor) => showUnlessZero(byAge[at], currency),
                        'end',
                        'wide',
                      ] as const,
                  ),
                  [t`Owes you`, showOwed, 'figure'],
                  [
                    t`You owe`,
                    (debtor) => showUnlessZero(measureFreeCredit(debtor), debtor.currency),
                    'end',
                    'wide',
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
                  [t`Name`, showName, 'title'],
                  [t`Contact`, showContact],
                  [t`You owe`, showCredit, 'figure'],
                ]}
              />
            </Panel>
            {uninvoicedItems && (
              <UninvoicedItems
                items={uninvoicedItems.filter(isWanted)}
                hasEarlier={hasEarlierItems === true}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  )
}
