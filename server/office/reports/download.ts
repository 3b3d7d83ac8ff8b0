/**
 * Serves a report as one file.
 *
 * Its rows are the pages of an export, so a download yields to bids as an export does.
 * Source: docs/guides/reports.md.
 */
import type { ReadPage } from '../../../clients/reports/index.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { TableName } from '../../../protocol/operating/export-tables.ts'
import { downloadableReports } from '../../../protocol/operating/report-names.ts'
import { reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'

/** Reports that one server prepares for download at a time (`overloaded`). Each is held in memory. */
const reportDownloadsMax = 4
/** Bytes of a downloaded report (`limit_exceeded`). */
const reportDownloadBytesMax = 16 * 1024 * 1024

/** Reads one page of an export, for a caller who may read the table. */
export type ReadExport = (
  identity: Call['identity'],
  table: TableName,
  query: HttpQueryOf<'export'>,
) => Promise<HttpAnswer>

interface DownloadContext {
  readonly clock: Clock
  readonly readExport: ReadExport
}

/** Ends a download with the response that one of its pages got. */
class RefusedPage extends Error {
  readonly answer: HttpAnswer
  constructor(answer: HttpAnswer) {
    super('an export page was refused')
    this.answer = answer
  }
}

function readPagesAs(
  { identity }: Call,
  { readExport }: DownloadContext,
  more: { readonly names?: 'true' } = {},
): ReadPage {
  return async (table, page) => {
    const answer = await readExport(identity, table, { ...page, ...more })
    if (answer.status !== 200) throw new RefusedPage(answer)
    return JSON.parse(answer.body as string)
  }
}

async function answerWithReport(
  context: DownloadContext,
  call: Call<HttpQueryOf<'reportFile'>>,
): Promise<HttpAnswer> {
  const { cluster, params, query } = call
  // Few servers are ever asked, so the reports are loaded on demand.
  const { cutPeriod, formats, parsePeriod, periodAt, prepareDownload, ReportError, reports } = await import(
    '../../../clients/reports/index.ts'
  )
  const reportName = downloadableReports.find((name) => name === params['report'])
  const report = reports.find(({ name }) => name === reportName)
  const format = formats.find(({ name }) => name === query.format)
  if (report === undefined || format === undefined)
    return problemAnswer('not_found', { detail: `the reports are ${downloadableReports.join(', ')}` })

  const { timeZone } = (await cluster.read(reads.house, { groupId: firstGroup(cluster) })).settings
  const nowMs = Math.floor(context.clock.nowMs())
  const whole =
    query.period === undefined
      ? periodAt('month', nowMs, timeZone)
      : (parsePeriod('month', query.period, timeZone) ?? parsePeriod('day', query.period, timeZone))
  const period = whole && cutPeriod(whole, nowMs)
  if (period === undefined) return invalid('the period has not begun yet')

  try {
    const { bytes, name } = await prepareDownload(
      { ...period, report, format, bytesMax: reportDownloadBytesMax },
      { read: readPagesAs(call, context), readWithNames: readPagesAs(call, context, { names: 'true' }) },
    )
    const headers = {
      'Content-Type': 'text/csv; charset=utf-8',
      'Content-Disposition': `attachment; filename="${name}"`,
      'Cache-Control': 'no-store',
    }
    return { status: 200, headers, body: bytes }
  } catch (error) {
    if (error instanceof RefusedPage) return error.answer
    if (!(error instanceof ReportError)) throw error
    return problemAnswer(error.code === 'too_large' ? 'limit_exceeded' : 'unavailable', {
      detail: error.message,
    })
  }
}

export function createReportDownload(context: DownloadContext): Handlers['downloadReport'] {
  let running = 0
  return async (call) => {
    if (running >= reportDownloadsMax)
      return problemAnswer('overloaded', { detail: 'too many exports are running: try again shortly' })

    running += 1
    try {
      return await answerWithReport(context, call)
    } finally {
      running -= 1
    }
  }
}
