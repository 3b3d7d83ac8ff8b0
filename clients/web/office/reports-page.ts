/**
 * The progress of report runs, as their runners publish it.
 *
 * Invariant: a run that has been silent for a while is not shown as running.
 */
import type { ReportRunsBody } from '../../../protocol/reports.ts'
import type { App, View } from '../base/app.ts'
import { h, setText } from '../base/dom.ts'
import { poll } from '../base/polled.ts'
import { locale, t } from '../base/text.ts'
import '../style/operations.css'

const silentMs = 60_000

function runItem(run: ReportRunsBody['runs'][number], nowMs: number): HTMLElement {
  const isOver = run.state === 'done' || run.state === 'failed'
  const state = !isOver && nowMs - run.updatedAt > silentMs ? 'silent' : run.state
  const words = {
    running: t`In progress`,
    throttled: t`Throttled to protect bids`,
    silent: t`No recent progress`,
    done: t`Finished`,
    failed: t`Failed`,
  }
  const megabytes = (run.bytes / 1e6).toLocaleString(locale, { maximumFractionDigits: 2 })
  return h(
    'li',
    { class: 'report-run', 'data-state': state },
    h('strong', {}, run.file),
    h('span', { class: 'report-state' }, words[state]),
    h('span', {}, t`Rows: ${run.rows.toLocaleString(locale)} · ${megabytes} MB`),
    h('span', { class: 'ops-soft' }, new Date(run.updatedAt).toLocaleString(locale)),
    run.detail !== undefined && h('p', { class: 'ops-soft' }, run.detail),
    run.sha256 !== undefined && h('p', { class: 'ops-soft' }, `SHA-256 ${run.sha256}`),
  )
}

export function reportsPage(app: App): View {
  const status = h('p', { class: 'hint', role: 'status' }, t`Loading…`)
  const list = h('ul', { class: 'ops-list' })
  const leave = poll({
    ask: () => app.http.reportRuns(),
    show({ runs }) {
      const items = runs.map((run) => runItem(run, app.session.serverNowMs()))
      // Leaves a selection alone while nothing changes.
      if (items.map((item) => item.textContent).join('') !== list.textContent) list.replaceChildren(...items)
      setText(
        status,
        runs.length === 0
          ? t`No report has run since this server started. Try: npx martillo reports run sales`
          : '',
      )
    },
    fail: (sentence) => setText(status, sentence),
  })
  const head = h('div', { class: 'page-head' }, h('h1', {}, t`Reports`))
  return { element: h('section', { class: 'page ops' }, head, status, list), title: t`Reports`, leave }
}
