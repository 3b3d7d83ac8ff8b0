/** The History page: what the staff did in one sale, the latest first. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { maskSubject } from '../../../../protocol/ledger/masked-subjects.ts'
import type { HistoryEntry, SaleHistoryBody } from '../../../../protocol/office/sale-staff.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { organisation } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { ListBar } from '../../staff/list-bar.tsx'
import { ListPanel } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { formatRowTime } from '../../staff/typed-values.ts'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { describeAmount, isMoneyChange } from './change-words.ts'
import { describeAct, describeJobs } from './words.ts'

interface Row {
  readonly id: HistoryEntry['id']
  readonly at: number
  readonly who: string
  readonly what: string
  /** The lot, invoice and paddle that the action concerns. */
  readonly records: string
  readonly personId: string | undefined
  readonly personName: string | undefined
  readonly details: readonly string[]
  /** What a search looks through. */
  readonly text: string
  readonly hasAmounts: boolean
}

function toRow(entry: HistoryEntry, currency: string): Row {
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
    personName = entry.isPersonErased ? t`Details erased` : person && maskSubject(person),
    reason,
  } = entry
  const who = actorName ?? (actor === 'operator' ? t`Operator` : actor) ?? t`Automatic`
  const what = describeAct(entry)
  const records = [lot && t`Lot ${lot}`, invoice, paddle && t`Paddle ${paddle}`].filter(Boolean).join(', ')
  const details = [
    ...amounts.map((amount) => describeAmount(amount, currency)),
    ...(act === 'set_sale_staff' ? [describeJobs(fields)] : []),
    ...(reason ? [reason] : []),
  ]
  const text = [who, what, records, personName, ...details].join(' ').toLowerCase()
  return {
    id,
    at,
    who,
    what,
    records,
    // A link would show the address that the name masks.
    personId: entry.personName !== undefined || personName === person ? person : undefined,
    personName,
    details,
    text,
    hasAmounts: amounts.some(isMoneyChange),
  }
}

export function HistoryPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const app = useApp()
  const zone =
    useLive((http) => http.sale(saleId as SaleId), [saleId]).data?.timeZone ?? organisation.value?.timeZone
  const history = useLive(
    async (http) => {
      const pages = await allPages<NonNullable<SaleHistoryBody['next']>, SaleHistoryBody>((query) =>
        apiOf(http).listSaleHistory({ id: saleId, query }),
      )
      return pages
        .flatMap(({ currency, entries }) => entries.map((entry) => toRow(entry, currency)))
        .reverse()
    },
    [saleId],
  )
  const search = useSignal('')
  const isMoneyOnly = useSignal(false)
  const opened = useSignal<Row | undefined>(undefined)
  const wanted = search.value.trim().toLowerCase()

  function open(row: Row | undefined): void {
    opened.value = row
  }

  return (
    <SaleFrame saleId={saleId} current="history">
      <ListPanel title={t`History`}>
        <ListBar label={t`Search`} search={search} />
        <Checkbox label={t`Only changes to amounts`} checked={isMoneyOnly} />
        <Loaded from={history}>
          {(rows) => (
            <Table
              rows={rows.filter(
                ({ hasAmounts, text }) => (hasAmounts || !isMoneyOnly.value) && text.includes(wanted),
              )}
              keyOf={({ id }) => id}
              empty={t`No actions match.`}
              onOpen={open}
              columns={[
                [t`When`, ({ at }) => formatRowTime(at, zone, app.session.serverNowMs()), 'status'],
                [t`Who`, ({ who }) => <bdi>{who}</bdi>],
                [t`Action`, ({ what }) => what, 'title'],
                [t`Concerning`, (row) => describeSubject(row, saleId)],
                [t`Details`, describeDetails, 'wide'],
              ]}
            />
          )}
        </Loaded>
      </ListPanel>
      {opened.value && (
        <Dialog title={opened.value.what} onClose={() => open(undefined)}>
          <p class="hint">
            <bdi>{opened.value.who}</bdi> · {momentInWords(opened.value.at, zone)}
          </p>
          {describeSubject(opened.value, saleId)}
          {describeDetails(opened.value)}
        </Dialog>
      )}
    </SaleFrame>
  )
}

function describeSubject({ personId, personName, records }: Row, saleId: string): JSX.Element | false {
  return (
    Boolean(records || personName) && (
      <span>
        {records}
        {records && personName && ', '}
        {personName && (
          <PersonLink id={personId} saleId={saleId}>
            {personName}
          </PersonLink>
        )}
      </span>
    )
  )
}

function describeDetails({ details }: Row): JSX.Element | false {
  return details.length > 0 && <bdi class="office-contact">{details.join('\n')}</bdi>
}
