/** What a person has won, pledged and bid on in one sale. */

import type { JSX } from 'preact'
import type { PreviewItem } from '../../../../protocol/office/billing/previews.ts'
import { lotIdOf } from '../../../../protocol/sales/lots.ts'
import { cancelPledge } from '../../../core/billing/giving.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { isPledge } from '../../staff/act-preview.tsx'
import { Menu } from '../../staff/menu.tsx'
import { Name, Panel } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import type { Attendance } from './profile.ts'

interface HoldingsProps {
  readonly personId: string
  readonly attendance: Attendance
}

const keyOf = ({ bidderId, id }: PreviewItem): string => `${bidderId} ${id}`

const showAmount = ({ amount, currency }: PreviewItem): string | false =>
  amount !== undefined && currency !== undefined && money(amount, currency)

const namePledge = ({ kind, title = '' }: PreviewItem): string =>
  kind === 'donation' && title === 'Donation' ? t`Donation` : title

export function Holdings({ personId, attendance }: HoldingsProps): JSX.Element {
  const app = useApp()
  const may = useMay()
  const { holdings, id: saleId, payerIds, people } = attendance
  const wins = holdings.filter(({ kind }) => kind === 'purchase')
  const bids = holdings.filter(({ kind }) => kind === 'bid')
  const pledges = holdings.filter(isPledge)

  function showLot({ lot = '', title = '' }: PreviewItem): JSX.Element {
    return (
      <a href={hashOf({ page: 'auction', id: lotIdOf(saleId, lot) })}>
        <Name name={title} />
      </a>
    )
  }

  /** Linked people bid as one, but each bid has its own author. */
  function showPartner({ bidderId }: PreviewItem): JSX.Element | false {
    const name = people.find((one) => one.bidderId === bidderId)?.name
    return (
      bidderId !== personId && (
        <PersonLink id={bidderId} saleId={saleId}>
          {name ?? bidderId}
        </PersonLink>
      )
    )
  }

  async function cancel(pledge: PreviewItem): Promise<void> {
    const person = people.find(({ bidderId }) => bidderId === pledge.bidderId)?.name ?? personId
    const text = t`Take “${namePledge(pledge)}” (${showAmount(pledge) || ''}) off the bill?`
    if (
      !(await app.ask(
        { person, amount: money(pledge.amount ?? 0, attendance.sale.currency), text },
        t`Cancel the pledge`,
      ))
    )
      return
    const kind = pledge.kind === 'order' ? 'item' : 'donation'
    await cancelPledge(app.http, saleId, { id: pledge.id ?? '', kind })
  }

  function offerCancelling(pledge: PreviewItem): JSX.Element | undefined {
    if (!pledge.isRemovable || !may('pledges.enter')) return undefined
    return (
      <Menu about={namePledge(pledge)}>
        <ActionButton label={t`Cancel the pledge`} onPress={() => cancel(pledge)} />
      </Menu>
    )
  }

  return (
    <>
      {(payerIds.length > 0 || wins.length > 0) && (
        <Panel title={t`Lots won`}>
          <Table
            rows={wins}
            keyOf={keyOf}
            empty={t`No lots won in this sale.`}
            columns={[
              [t`Lot`, ({ lot }) => lot, 'lead'],
              [t`Title`, showLot, 'title'],
              [t`Collection`, ({ isCollected }) => (isCollected ? t`Collected` : t`Not collected`)],
              [t`With charges`, showAmount, 'figure'],
            ]}
          />
        </Panel>
      )}
      {pledges.length > 0 && (
        <Panel title={t`Pledges`}>
          <Table
            rows={pledges}
            keyOf={keyOf}
            empty=""
            columns={[
              [t`Description`, (pledge) => <Name name={namePledge(pledge)} />, 'title'],
              [t`Status`, ({ isWaiting }) => isWaiting && t`Waiting for staff`],
              [t`Amount`, showAmount, 'figure'],
              [t`Actions`, offerCancelling, 'acts'],
            ]}
          />
        </Panel>
      )}
      {bids.length > 0 && (
        <Panel title={t`Bids on open lots`}>
          <Table
            rows={bids}
            keyOf={keyOf}
            empty=""
            columns={[
              [t`Lot`, ({ lot }) => lot, 'lead'],
              [t`Title`, showLot, 'title'],
              [t`Status`, ({ amount }) => (amount === undefined ? t`Not leading` : t`Leading`)],
              [t`Bidder`, showPartner],
              [t`Price`, showAmount, 'figure'],
            ]}
          />
        </Panel>
      )}
    </>
  )
}
