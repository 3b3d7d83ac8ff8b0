/**
 * Serves export pages, the progress of report runs, and log searches.
 *
 * An export reads one group after the other. Its cursor is `GROUP`, or `GROUP.TIMELINE.HEAD.FLOOR.POSITION.KEY`.
 * Invariant: a cursor is valid at every server, and an export sees everything that was committed before it began.
 * Source: docs/internals/spec.md REPORT5, LOG7.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import {
  exportTables,
  type HistoryTableName,
  type TableName,
  tableNames,
} from '../../../protocol/operating/export-tables.ts'
import type { ExportBody, LogLinesBody, ReportRunsBody } from '../../../protocol/operating/reports.ts'
import type { reportOperations } from '../../../protocol/operations/reports.ts'
import { type Cluster, type ExportCursor, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { ExportPace } from '../../engine/limits/export-pace.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPeople } from '../directory/contacts.ts'
import { createReportDownload, type ReadExport } from './download.ts'
import { type OrderRecordSource, readOrderPage, type TablePage } from './order-export.ts'

/** Report runs that `/reports` lists. The oldest is dropped. */
const reportRunsMax = 200
/** Concurrent log searches (`overloaded`). */
const logSearchesMax = 4

export type SearchLogs = (query: HttpQueryOf<'logLines'>) => Promise<LogLinesBody>

export interface ReportContext {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly exportPace: ExportPace
  readonly orderDesk?: () => OrderRecordSource | undefined
  /** Absent if this server has no access to logs. */
  readonly searchLogs?: SearchLogs | undefined
  readonly outside?: OutsideCalls | undefined
}

export function reportHandlers(context: ReportContext): Pick<Handlers, keyof typeof reportOperations> {
  const { clock, exportPace, searchLogs } = context
  const runs = new Map<string, ReportRunsBody['runs'][number]>()
  let searches = 0

  const readExport: ReadExport = async (identity, table, query) => {
    if (exportPace.isFull)
      return problemAnswer('overloaded', { detail: 'too many exports are running: try again shortly' })
    const hasNames =
      query.names !== undefined && may(identity, 'people.manage') && 'buyer' in exportTables[table]
    return await exportPace.inTurn((limit, waitedMs) =>
      exportPage(context, table, query, { limit, waitedMs, hasNames }),
    )
  }

  return {
    exportTable({ identity, params, query }) {
      const table = tableNames.find((name) => name === params['table'])
      if (table === undefined)
        return problemAnswer('not_found', { detail: `the tables are ${tableNames.join(', ')}` })
      return readExport(identity, table, query)
    },
    downloadReport: createReportDownload({ clock, readExport }),
    listReportRuns: () => jsonAnswer(200, { runs: [...runs.values()].reverse() } satisfies ReportRunsBody),
    noteReportRun(_, run) {
      runs.set(run.file, { ...run, updatedAt: Math.floor(clock.nowMs()) })
      if (run.state === 'done') context.outside?.note('reports', undefined)
      if (run.state === 'failed')
        context.outside?.note('reports', `${run.file}: ${run.detail ?? 'no reason was given'}`)
      if (runs.size > reportRunsMax) runs.delete(runs.keys().next().value as string)
      return { status: 204, headers: {}, body: '' }
    },
    async searchLogs({ query }) {
      if (searchLogs === undefined) return problemAnswer('not_found', { detail: 'this server keeps no logs' })
      if (searches >= logSearchesMax)
        return problemAnswer('overloaded', { detail: 'too many log searches are running: try again shortly' })
      searches += 1
      try {
        return jsonAnswer(200, await searchLogs(query))
      } finally {
        searches -= 1
      }
    },
  }
}

function readCursor(text: string): { readonly group: number; readonly after?: ExportCursor } {
  const parts = text.split('.')
  const [group = 0, timeline, head = 0, floor = 0, position = 0] = parts.slice(0, 5).map(Number)
  if (timeline === undefined) return { group }
  return { group, after: { timeline, head, floor, position, key: parts.slice(5).join('.') } }
}

const writeCursor = (group: number, { floor, head, key, position, timeline }: ExportCursor): string =>
  [group, timeline, head, floor, position, key].join('.')

const listPartyColumns = (columns: readonly string[]): string[] => [
  'buyer',
  'seller',
  ...columns.filter((name) => name === 'consignor'),
]

/** Appends the present names of each row's buyer, seller and any consignor. Rows come and go as JSON text. */
async function appendNames(cluster: Cluster, columns: readonly string[], text: string): Promise<string> {
  const rows: unknown[][] = JSON.parse(text)
  const listParties = (row: unknown[]) =>
    listPartyColumns(columns).map((name) => row[columns.indexOf(name)] as SubjectId)
  const people = await readPeople(cluster, rows.flatMap(listParties).filter(Boolean))
  const names = new Map(people.map(({ id, name }) => [id, name]))
  return JSON.stringify(
    rows.map((row) => [...columns.map((_, at) => row[at]), ...listParties(row).map((id) => names.get(id))]),
  )
}

async function readHistoryPage(
  cluster: Cluster,
  table: HistoryTableName,
  { after: cursor = '0', from: fromMs, to: toMs }: HttpQueryOf<'export'>,
  limit: number,
): Promise<TablePage> {
  const { group, ...start } = readCursor(cursor)
  const groupId = cluster.groups[group]
  if (groupId === undefined) return { refusal: problemAnswer('cursor_unknown') }

  const page = await cluster.read(reads.exportPage, { groupId, table, fromMs, toMs, limit, ...start })
  if (page === undefined) return { refusal: problemAnswer('cursor_unknown') }
  if (page.removedUntilMs !== undefined) {
    const until = new Date(page.removedUntilMs).toISOString()
    const detail = `history up to ${until} was removed: choose a later period, or restore a backup`
    return { refusal: problemAnswer('history_removed', { detail }) }
  }

  const nextGroup = group + 1 < cluster.groups.length ? String(group + 1) : undefined
  return {
    rows: page.rows,
    head: { group, timeline: page.timeline, position: page.head },
    next: page.next === undefined ? nextGroup : writeCursor(group, page.next),
  }
}

async function exportPage(
  { clock, cluster, orderDesk }: ReportContext,
  table: TableName,
  query: HttpQueryOf<'export'>,
  {
    hasNames,
    limit,
    waitedMs,
  }: { readonly limit: number; readonly waitedMs: number; readonly hasNames: boolean },
): Promise<HttpAnswer> {
  const serverTime = Math.floor(clock.nowMs())
  const page =
    table === 'after-sale'
      ? await readOrderPage(cluster, orderDesk, query, limit)
      : await readHistoryPage(cluster, table, query, limit)
  if ('refusal' in page) return page.refusal

  const { head, next } = page
  const columns = Object.keys(exportTables[table])
  const rows = hasNames ? await appendNames(cluster, columns, page.rows) : page.rows
  const answer = jsonAnswer(200, {
    columns: hasNames ? [...columns, ...listPartyColumns(columns).map((name) => `${name}Name`)] : columns,
    head,
    ...(next !== undefined && { next }),
    waitedMs,
    serverTime,
  } satisfies Omit<ExportBody, 'rows'>)
  return { ...answer, body: `${String(answer.body).slice(0, -1)},"rows":${rows}}` }
}
