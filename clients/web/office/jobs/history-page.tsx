/** The History page: what the staff did in one sale, the latest first. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { HistoryEntry, SaleHistoryBody } from '../../../../protocol/sale-staff.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { organisation } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Checkbox, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { momentInWords } from '../../base/words.ts'
import { Name, Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { describeAct, describeAmount, describeJobs } from './words.ts'

function toRow(entry: HistoryEntry, currency: string) {
  const {
    act,
    actor,
    actorName,
    amounts = [],
    at,
    fields = [],
    id,
    invoice,
    lot,
    paddle,
    person,
    personName,
    reason,
  } = entry
  const who = actorName ?? (actor === 'operator' ? t`Operator` : actor) ?? t`Automatic`
  const what = describeAct(entry)
  const about = [lot && t`Lot ${lot}`, invoice, paddle && t`Paddle ${paddle}`, personName ?? person]
    .filter(Boolean)
    .join(', ')
  const details = [
    ...amounts.map((amount) => describeAmount(amount, currency)),
    ...(act === 'set_sale_staff' ? [describeJobs(fields)] : []),
    ...(reason ? [reason] : []),
  ]
  const text = [who, what, about, ...details].join(' ').toLowerCase()
  return { id, at, who, what, about, details, text, hasAmounts: amounts.length > 0 }
}

export function HistoryPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const zone = useLoad(() => http.sale(saleId as SaleId)).data?.timeZone ?? organisation.value?.timeZone
  const history = useLoad(async () => {
    const pages = await allPages<string, SaleHistoryBody>((query) =>
      apiOf(http).listSaleHistory({ id: saleId, query }),
    )
    return pages.flatMap(({ currency, entries }) => entries.map((entry) => toRow(entry, currency))).reverse()
  })
  const search = useSignal('')
  const isMoneyOnly = useSignal(false)
  const wanted = search.value.trim().toLowerCase()
  return (
    <SaleFrame
      saleId={saleId}
      current="history"
      actions={<ActionButton label={t`Refresh`} onPress={history.reload} />}
    >
      <Panel title={t`History`}>
        <TextField label={t`Search`} name="search" type="search" value={search} />
        <Checkbox label={t`Only changes to amounts`} checked={isMoneyOnly} />
        <Loaded from={history}>
          {(rows) => (
            <Table
              rows={rows.filter(
                ({ hasAmounts, text }) => (hasAmounts || !isMoneyOnly.value) && text.includes(wanted),
              )}
              keyOf={({ id }) => id}
              empty={t`No actions match.`}
              columns={[
                [t`When`, ({ at }) => momentInWords(at, zone)],
                [t`Who`, ({ who }) => <Name name={who} />],
                [t`Action`, ({ what }) => what],
                [t`Concerning`, ({ about }) => about && <bdi>{about}</bdi>],
                [
                  t`Details`,
                  ({ details }) =>
                    details.length > 0 && <bdi class="office-contact">{details.join('\n')}</bdi>,
                ],
              ]}
            />
          )}
        </Loaded>
      </Panel>
    </SaleFrame>
  )
}
