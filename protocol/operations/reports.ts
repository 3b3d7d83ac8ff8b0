/**
 * Operations behind reports and logs.
 *
 * Invariant: each needs the role operator or auditor, and none changes the replicated state.
 * Source: docs/guides/reports.md; docs/operating/logs.md.
 */
import { tableNames } from '../operating/export-tables.ts'
import { downloadableReports } from '../operating/report-names.ts'
import { exportBody, logLinesBody, reportRunsBody } from '../operating/reports.ts'
import { byDispatcher, outsideSales, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const allow = ['operator', 'auditor'] as const

export const reportOperations = {
  exportTable: {
    method: 'GET',
    path: '/exports/:table',
    summary: 'One page of the history of a period, as rows',
    allow,
    resource: 'none',
    permission: 'history.read',
    audit: byDispatcher(outsideSales, plain),
    parts: { table: tableNames },
    query: 'export',
    status: 200,
    answer: exportBody,
    refusals: ['cursor_unknown', 'history_removed'],
  },
  downloadReport: {
    method: 'GET',
    path: '/reports/:report',
    summary: 'A report of a month or a day, as a CSV file',
    allow,
    resource: 'none',
    permission: 'history.read',
    audit: byDispatcher(outsideSales, plain),
    parts: { report: downloadableReports },
    query: 'reportFile',
    status: 200,
    mediaTypes: ['text/csv'],
    isBinary: true,
    headers: ['Content-Disposition'],
    refusals: ['cursor_unknown', 'history_removed', 'limit_exceeded'],
  },
  listReportRuns: {
    method: 'GET',
    path: '/report-runs',
    summary: 'Progress of the report runs that use this server',
    allow,
    resource: 'none',
    permission: 'history.read',
    audit: 'none',
    status: 200,
    answer: reportRunsBody,
    live: { pollMs: 2_000 },
  },
  noteReportRun: {
    method: 'POST',
    path: '/report-runs',
    summary: 'Publishes the progress of a report run',
    allow,
    resource: 'none',
    permission: 'history.read',
    audit: 'none',
    body: 'reportRun',
    status: 204,
  },
  searchLogs: {
    method: 'GET',
    path: '/log-lines',
    summary: 'The newest matching log lines of all processes',
    allow,
    resource: 'none',
    permission: 'history.read',
    audit: 'none',
    query: 'logLines',
    status: 200,
    answer: logLinesBody,
    refusals: ['not_found'],
    live: { pollMs: 2_000 },
  },
} as const satisfies Readonly<Record<string, Operation>>
