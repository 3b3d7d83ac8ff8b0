/** The form that downloads a report of a month or a day. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type DownloadableReport, downloadableReports } from '../../../protocol/operating/report-names.ts'
import { formatLocalDate } from '../../../protocol/values/calendar.ts'
import { buildPath } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { DownloadButton } from '../documents/download-button.tsx'

const reportWords: Readonly<Record<DownloadableReport, string>> = {
  sales: t`Sold lots`,
  buyers: t`Purchases, with premium and tax`,
  deposits: t`Bidders’ deposits`,
  'after-sale': t`After-sale orders`,
  trades: t`Trades on the exchange`,
  orders: t`Orders on the exchange`,
  bids: t`Bids`,
  'sealed-bids': t`Sealed bids`,
  acts: t`Actions by staff`,
  audit: t`Audit events`,
}

const earlierMonthCount = 24

/** The months before that of `today`, latest first, as the options of a list. */
function listEarlierMonths(today: string): (readonly [string, string])[] {
  return Array.from({ length: earlierMonthCount }, (_, ago) => {
    const atMs = Date.UTC(Number(today.slice(0, 4)), Number(today.slice(5, 7)) - 2 - ago)
    return [formatLocalDate(atMs, 'UTC').slice(0, 7), momentInWords(atMs, 'UTC', 'month')]
  })
}

export function ReportDownload(): JSX.Element {
  const { identity, session } = useApp()
  const site = useLive((http) => http.signInMethods()).data
  const today = formatLocalDate(session.serverNowMs(), site?.organisation.timeZone ?? 'UTC')
  const report = useSignal('sales')
  const choice = useSignal('this-month')
  const otherDay = useSignal(today)

  function isOffered(name: DownloadableReport): boolean {
    if (name === 'bids' || name === 'sealed-bids') return identity?.roles.includes('auditor') === true
    return name !== 'after-sale' || site?.orders === true
  }
  const periods: Readonly<Record<string, string>> = {
    'this-month': today.slice(0, 7),
    today,
    'other-day': otherDay.value,
  }
  const period = periods[choice.value] ?? choice.value
  const path = buildPath('/reports/:report', { report: report.value as DownloadableReport })

  return (
    <section class="panel form stack report-download" aria-label={t`Download a report`}>
      <h2>{t`Download a report`}</h2>
      <div class="field-pair">
        <SelectField
          label={t`Report`}
          name="report"
          value={report}
          options={downloadableReports.filter(isOffered).map((name) => [name, reportWords[name]])}
        />
        <SelectField
          label={t`Period`}
          name="period"
          value={choice}
          options={[
            ['this-month', t`This month so far`],
            ['today', t`Today so far`],
            ['other-day', t`Another day`],
            ...listEarlierMonths(today),
          ]}
        />
        {choice.value === 'other-day' && <TextField label={t`Day`} name="day" type="date" value={otherDay} />}
      </div>
      {period !== '' && (
        <div class="actions">
          <DownloadButton
            label={t`Download as CSV`}
            class="button button-primary"
            path={path}
            query={{ period }}
          />
          <DownloadButton
            label={t`Download as CSV for Excel`}
            path={path}
            query={{ period, format: 'csv-bom' }}
          />
        </div>
      )}
    </section>
  )
}
