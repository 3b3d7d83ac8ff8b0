/**
 * Offers reports for download, and shows the progress of report runs, as their runners publish it. A run that has been silent
 * for a while is not shown as running.
 */
import type { JSX } from 'preact'
import type { ReportRunsBody } from '../../../protocol/operating/reports.ts'
import { locale, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { momentInWords } from '../base/words.ts'
import './operations.css'
import { apiOf } from '../../core/api/index.ts'
import { useLive } from '../base/ui/use-live.ts'
import { ReportDownload } from './report-download.tsx'

const silentMs = 60_000

const stateWords = {
  running: t`In progress`,
  throttled: t`Throttled to protect bids`,
  silent: t`No recent progress`,
  done: t`Finished`,
  failed: t`Failed`,
}

export function ReportsPage(): JSX.Element {
  const { session } = useApp()
  const { data, error } = useLive((http) => apiOf(http).listReportRuns())
  useTitle(t`Reports`)
  const empty = data?.runs.length === 0 && t`No report has run since this server started.`
  return (
    <section class="page ops">
      <div class="page-head">
        <h1>{t`Reports`}</h1>
      </div>
      {data !== undefined && (
        <>
          <ReportDownload />
          <h2>{t`Reports from the command line`}</h2>
        </>
      )}
      <p class="hint" role="status">
        {error ?? (data === undefined ? t`Loading…` : empty)}
      </p>
      <ul class="ops-list">
        {data?.runs.map((run) => (
          <Run key={run.file} run={run} nowMs={session.serverNowMs()} />
        ))}
      </ul>
    </section>
  )
}

function Run({
  run,
  nowMs,
}: {
  readonly run: ReportRunsBody['runs'][number]
  readonly nowMs: number
}): JSX.Element {
  const isOver = run.state === 'done' || run.state === 'failed'
  const state = !isOver && nowMs - run.updatedAt > silentMs ? 'silent' : run.state
  const megabytes = (run.bytes / 1e6).toLocaleString(locale, { maximumFractionDigits: 2 })
  return (
    <li class="report-run" data-state={state}>
      <strong>{run.file}</strong>
      <span class="report-state">{stateWords[state]}</span>
      <span>{t`Rows: ${run.rows.toLocaleString(locale)} · ${megabytes} MB`}</span>
      <span class="ops-soft">{momentInWords(run.updatedAt)}</span>
      {run.detail !== undefined && <p class="ops-soft">{run.detail}</p>}
      {run.sha256 !== undefined && <p class="ops-soft">{`SHA-256 ${run.sha256}`}</p>}
    </li>
  )
}
