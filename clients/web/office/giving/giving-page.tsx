/** A sale's giving in the office: the clerk's entry, what has been pledged, and what the sale asks for. */

import type { JSX } from 'preact'
import type { PledgeBody } from '../../../../protocol/office/billing/giving.ts'
import { cancelPledge, listAllPledges } from '../../../core/billing/giving.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { Money } from '../../base/ui/money.tsx'
import { describePledge } from '../../invoices/giving-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { WaitingPanel } from '../door/summary.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { Offerings } from './offerings.tsx'
import { PledgeEntry } from './pledge-entry.tsx'
import '../../giving/office.css'
import { apiOf } from '../../../core/api/index.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { nameTotal } from '../../staff/house-words.ts'

export function GivingPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const load = useLive(
    (http) =>
      Promise.all([
        apiOf(http).showGiving({ id: saleId }),
        apiOf(http).showProgress({ id: saleId }),
        listAllPledges(http, saleId),
      ]),
    [saleId],
  )
  const projector = <a class="button" href={hashOf({ page: 'projector', id: saleId })}>{t`Projector`}</a>
  return (
    <SaleFrame saleId={saleId} current="giving" actions={projector}>
      <Loaded from={load}>
        {([giving, { currency, donations, items, raised }, pledges]) => (
          <>
            <dl class="giving-figures">
              {(
                [
                  [nameTotal(), raised],
                  [t`Donations`, donations],
                  [t`Fixed-price items`, items],
                ] as const
              ).map(([label, amount]) => (
                <div key={label}>
                  <dt>{label}</dt>
                  <dd>
                    <Money amount={amount} currency={currency} short />
                  </dd>
                </div>
              ))}
            </dl>
            {pledges.some(({ status }) => status === 'waiting') && <WaitingPanel saleId={saleId} />}
            <PledgeEntry saleId={saleId} giving={giving} />
            <Permitted to="giving.edit">
              <Offerings saleId={saleId} giving={giving} />
            </Permitted>
            <Pledges saleId={saleId} pledges={pledges} />
          </>
        )}
      </Loaded>
    </SaleFrame>
  )
}

interface PledgesProps {
  readonly saleId: string
  readonly pledges: readonly PledgeBody[]
}

function Pledges({ saleId, pledges }: PledgesProps): JSX.Element {
  const app = useApp()
  const describe = (pledge: PledgeBody): string =>
    [
      pledge.name ?? t`Paddle ${pledge.paddle ?? ''}`,
      describePledge(pledge),
      money(pledge.total, pledge.currency),
    ].join(', ')
  async function cancel(pledge: PledgeBody): Promise<void> {
    const question = t`Cancel this pledge? ${describe(pledge)}.`
    const person = pledge.name ?? t`Paddle ${pledge.paddle ?? ''}`
    const note = pledge.invoiceId === undefined ? '' : ` ${t`Its invoice gets a credit note.`}`
    const text = question + note
    if (!(await app.ask({ person, amount: money(pledge.total, pledge.currency), text }, t`Cancel pledge`)))
      return
    await cancelPledge(app.http, saleId, pledge)
  }
  function showStatus({ invoiceId, status }: PledgeBody): JSX.Element | string {
    if (status === 'cancelled') return t`Cancelled`
    if (status === 'waiting') return t`Waiting for staff`
    if (invoiceId === undefined) return t`Not invoiced yet`
    return <a href={hashOf({ page: 'manage', id: invoiceId, section: 'invoice' })}>{t`Invoiced`}</a>
  }
  return (
    <Panel title={t`All pledges`}>
      <Table
        rows={pledges.toReversed()}
        keyOf={({ id }) => id}
        empty={t`Nobody has pledged yet.`}
        columns={[
          [t`Paddle`, ({ paddle }) => paddle, 'lead'],
          [
            t`Name`,
            ({ bidderId, name }) => (
              <PersonLink id={bidderId} saleId={saleId}>
                {name ?? bidderId}
              </PersonLink>
            ),
            'title',
          ],
          [t`For`, (pledge) => <bdi>{describePledge(pledge)}</bdi>],
          [t`Status`, showStatus, 'status'],
          [t`Amount`, ({ currency, total }) => money(total, currency), 'figure'],
          [
            t`Actions`,
            (pledge) =>
              pledge.status !== 'cancelled' && (
                <Menu
                  about={describe(pledge)}
                  beside={
                    <ActionButton
                      class="button button-small"
                      label={t`Cancel`}
                      about={describe(pledge)}
                      onPress={() => cancel(pledge)}
                    />
                  }
                />
              ),
            'acts',
          ],
        ]}
      />
    </Panel>
  )
}
