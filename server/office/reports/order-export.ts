/** Reads a page of the export table `after-sale`, which comes from the orders service instead of a state node. */
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { exportTables, type OrderRecordsPage } from '../../../protocol/operating/export-tables.ts'
import type { ExportBody } from '../../../protocol/operating/reports.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { completeOrders } from './order-facts.ts'

export interface OrderRecordSource {
  reportPage(wanted: {
    readonly fromMs: number
    readonly toMs: number
    readonly after: number | undefined
    readonly limit: number
  }): Promise<OrderRecordsPage | undefined>
}

/** `rows` is JSON text. */
export type TablePage =
  | { readonly rows: string; readonly head: ExportBody['head']; readonly next: string | undefined }
  | { readonly refusal: HttpAnswer }

/** Orders belong to no Raft group, so only the key of the cursor is used. */
const head = { group: 0, timeline: 0, position: 0 }
const cursorShape = /^0(?:\.0\.0\.0\.0\.(-?\d{1,15}))?$/
const writeCursor = (number: number): string => `0.0.0.0.0.${number}`

export async function readOrderPage(
  cluster: Cluster,
  orderDesk: (() => OrderRecordSource | undefined) | undefined,
  { after: cursor = '0', from: fromMs, to: toMs }: HttpQueryOf<'export'>,
  limit: number,
): Promise<TablePage> {
  if (orderDesk === undefined) {
    const detail = 'orders are not enabled: start the server with `--after-sale`'
    return { refusal: problemAnswer('not_found', { detail }) }
  }
  const match = cursorShape.exec(cursor)
  if (match === null) return { refusal: problemAnswer('cursor_unknown') }

  const after = match[1] === undefined ? undefined : Number(match[1])
  const page = await orderDesk()
    ?.reportPage({ fromMs, toMs, after, limit })
    .catch((error: { readonly retryable?: boolean }) => {
      if (error.retryable !== true) throw error
      return undefined
    })
  if (page === undefined)
    return { refusal: problemAnswer('unavailable', { detail: 'orders cannot be read right now' }) }

  const records = await completeOrders(cluster, page.records)
  const columns = Object.keys(exportTables['after-sale'])
  return {
    rows: JSON.stringify(records.map((record) => columns.map((name) => Reflect.get(record, name)))),
    head,
    next: page.next === undefined ? undefined : writeCursor(page.next),
  }
}
