/** The page of one person: their bill, wins, pledges and bids in one sale, their details and messages, and their account. */

import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { hashOf, type Route } from '../../base/route.ts'
import { useTitle } from '../../base/ui/use-title.ts'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { PageHead } from '../../staff/parts.tsx'
import { permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { routeToPerson } from '../../staff/person-link.tsx'
import { SaleScope } from '../../staff/sale-scope.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { useDialogs } from '../people/person-actions.tsx'
import { AccountHistory, AccountPanels, hasItemsElsewhere, useAccount } from './account.tsx'
import { useActs } from './acts.tsx'
import { BillPanel } from './bill.tsx'
import { DetailsPanel, OtherSales, Summary } from './details.tsx'
import { Holdings } from './holdings.tsx'
import { MessagesPanel } from './messages.tsx'
import { type Profile, useProfile } from './profile.ts'
import './person.css'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'

/** The list from which each job comes to a person. */
const homeLists = ['guests', 'checkout', 'invoices'] as const

interface PersonPageProps {
  readonly personId: string
  /** Present if the reader came from inside a sale. */
  readonly saleId: string | undefined
}

export function PersonPage({ personId, saleId }: PersonPageProps): JSX.Element {
  const load = useProfile(personId, saleId)

  // The id may be that of a removed sale or of a standalone auction, which have no pages for guests.
  const isElsewhere = saleId !== undefined && load.data !== undefined && load.data.attendance?.id !== saleId
  useEffect(() => {
    if (isElsewhere) location.replace(hashOf(routeToPerson(personId)))
  }, [isElsewhere])

  return (
    <Loaded from={load}>
      {(profile) =>
        !isElsewhere && (
          <SaleScope permissions={profile.attendance?.sale.permissions}>
            <Person profile={profile} isInSale={saleId !== undefined} />
          </SaleScope>
        )
      }
    </Loaded>
  )
}

interface PersonProps {
  readonly profile: Profile
  readonly isInSale: boolean
}

function Person({ profile, isInSale }: PersonProps): JSX.Element {
  const { attendance, id, name } = profile
  useTitle(name)
  const may = useMay()
  const account = useAccount(id)
  const sale = isInSale ? attendance?.sale : undefined
  const heldSales = useLive(async (http) => (isInSale ? [] : await loadHeldSales(http))).data ?? []

  const dialogs = useDialogs({ sale, sales: sale ? [sale] : heldSales })
  const { main, beside, more } = useActs(profile, dialogs, account)

  // Inside a sale, the account would only repeat a bill that is all of it.
  const showsAccount = sale === undefined || hasItemsElsewhere(account, sale.id)
  const accountPanels = showsAccount && <AccountPanels from={account} />
  // Outside a sale, an open account includes the person's own bill. Two equal figures would read as two debts.
  // Only a bill shows a deposit that is due back.
  const isInAccount = !isInSale && Boolean(account.load.data?.balances.length)
  const bills =
    attendance?.bills.filter(
      ({ bidderId, depositToRefund }) => !isInAccount || bidderId !== id || depositToRefund !== undefined,
    ) ?? []

  const content = (
    <>
      <Summary profile={profile} />
      {isInSale && <DebtWarning personId={id} debts={attendance?.paddle?.otherDebts} />}
      <div class="person-page">
        <div class="stack">
          {!isInSale && accountPanels}
          {attendance &&
            bills.map((bill) => (
              <BillPanel key={bill.bidderId} profile={profile} attendance={attendance} bill={bill} />
            ))}
          {attendance && <Holdings personId={id} attendance={attendance} />}
          <MessagesPanel profile={profile} />
          {isInSale && accountPanels}
        </div>
        <div class="stack">
          <DetailsPanel profile={profile} />
          <OtherSales profile={profile} />
        </div>
      </div>
      <AccountHistory from={account} />
      {dialogs.shown}
    </>
  )
  if (sale === undefined)
    return (
      <>
        <PageHead title={name} beside={beside} more={more}>
          {main}
        </PageHead>
        {content}
      </>
    )

  const section = homeLists.find((list) => may(permissionOfSection(list))) ?? 'guests'
  const back: Route = { page: 'manage', id: sale.id, section }
  return (
    <SaleFrame
      saleId={sale.id}
      sale={sale}
      current={section}
      heading={name}
      back={back}
      actions={main}
      beside={beside}
      more={more}
    >
      {content}
    </SaleFrame>
  )
}
