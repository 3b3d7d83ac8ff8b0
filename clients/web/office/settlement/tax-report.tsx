/** The tax of all sales in a period, by rate. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { TaxedKind, TaxReportBody } from '../../../../protocol/office/billing/tax-report.ts'
import { formatLocalDate } from '../../../../protocol/values/calendar.ts'
import { buildPath } from '../../../core/api/call.ts'
import { apiOf } from '../../../core/api/index.ts'
import { locale, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { dayInWords } from '../../base/words.ts'
import { DownloadButton } from '../../documents/download-button.tsx'
import { formatSigned } from '../../invoices/words.ts'
import { Panel, SelectField } from '../../staff/parts.tsx'
import { Figures } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'

const kindWords: Readonly<Record<TaxedKind, string>> = {
  hammer: t`Hammer total`,
  premium: t`Buyer’s premium`,
  other: t`Other charges and discounts`,
  commission: t`Commission`,
  expenses: t`Expenses`,
  margin: t`Margin scheme: margins`,
  margin_goods: t`Margin scheme: cost of goods`,
  fees: t`Fees`,
  levies: t`Levies`,
  donations: t`Donations`,
}

function findQuarter(today: string, ago: number): { readonly from: string; readonly to: string } {
  const first = (Math.floor((Number(today.slice(5, 7)) - 1) / 3) - ago) * 3
  const write = (month: number, day: number): string =>
    formatLocalDate(Date.UTC(Number(today.slice(0, 4)), month, day), 'UTC')
  return { from: write(first, 1), to: write(first + 3, 0) }
}

export function TaxReportPanel({ zone }: { readonly zone: string }): JSX.Element {
  const { http, session } = useApp()
  const today = formatLocalDate(session.serverNowMs(), zone)
  const ago = useSignal('0')
  const from = useSignal(findQuarter(today, 0).from)
  const to = useSignal(today)
  const report = useSignal<TaxReportBody | undefined>(undefined)
  const period = ago.value === '' ? { from: from.value, to: to.value } : findQuarter(today, Number(ago.value))
  async function show(): Promise<void> {
    report.value = undefined
    if (period.from === '' || period.from > period.to)
      throw new FieldError('from', t`Enter the first and the last day, in that order.`)
    report.value = await apiOf(http).showTaxReport({ query: period })
  }
  return (
    <Panel title={t`Tax report`}>
      <Form submit={t`Show the tax`} onSubmit={show}>
        <div class="field-pair">
          <SelectField
            label={t`Tax period`}
            name="period"
            value={ago}
            options={[
              ['0', t`This quarter`],
              ['1', t`Last quarter`],
              ['', t`Other dates`],
            ]}
          />
          {ago.value === '' && <TextField label={t`First day`} name="from" type="date" value={from} />}
          {ago.value === '' && <TextField label={t`Last day`} name="to" type="date" value={to} />}
        </div>
      </Form>
      {report.value?.from === period.from && report.value.to === period.to && (
        <Report report={report.value} />
      )}
    </Panel>
  )
}

function Report({
  report: { from, rates, rows, to, totals },
}: {
  readonly report: TaxReportBody
}): JSX.Element {
  const lines = rates.flatMap((rate) => [
    { ...rate, kind: undefined },
    ...rows.filter((row) => row.currency === rate.currency && row.basisPoints === rate.basisPoints),
  ])
  const nameRate = (basisPoints: number | undefined): string =>
    basisPoints === undefined
      ? t`No rate`
      : (basisPoints / 10_000).toLocaleString(locale, { style: 'percent', maximumFractionDigits: 4 })
  const amount = (name: 'tax' | 'taxable') => (line: (typeof lines)[number]) => {
    const text = formatSigned(line[name], line.currency)
    return line.kind ? text : <strong>{text}</strong>
  }
  return (
    <>
      <Figures
        figures={totals.map(({ currency, tax }) => [t`Tax in ${currency}`, formatSigned(tax, currency)])}
      />
      <p class="hint">{t`All sales from ${dayInWords(from)} to ${dayInWords(to)}, paid or not. A correction counts on the day it was made.`}</p>
      <Table
        rows={lines}
        keyOf={({ basisPoints, currency, kind }) => `${currency} ${basisPoints} ${kind}`}
        empty={t`Nothing was charged in this period.`}
        columns={[
          [
            t`Rate and charge`,
            ({ basisPoints, kind }) => (kind ? kindWords[kind] : <strong>{nameRate(basisPoints)}</strong>),
            'title',
          ],
          [t`Before tax`, amount('taxable'), 'labelled', 'end'],
          [t`Tax`, amount('tax'), 'figure'],
        ]}
      />
      <div class="actions">
        <DownloadButton
          label={t`Tax report as Excel`}
          path={buildPath('/tax-report/file', {})}
          query={{ from, to, format: 'xlsx' }}
        />
        <DownloadButton
          label={t`Tax report as CSV`}
          path={buildPath('/tax-report/file', {})}
          query={{ from, to }}
        />
      </div>
    </>
  )
}
