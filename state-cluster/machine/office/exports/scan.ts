/**
 * Scans all streams of one kind for the events of a period.
 *
 * Rows come in the order of the disk: by stream key, then by position. They leave as JSON text, so a server forwards them
 * without decoding them.
 * Invariant: the rows after a cursor are the same on every replica and for every page size, and one page does a bounded amount
 * of work. Source: docs/internals/spec.md REPORT5.
 */

import {
  type Codec,
  count,
  integer,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import { type AuctionId, type GroupId, idLengthMax, timelineOf } from '../../../../protocol/ids.ts'
import { exportTables, type HistoryTableName } from '../../../../protocol/operating/export-tables.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { PlacedEvent } from '../../core/events.ts'
import { keys } from '../../core/keys.ts'
import { type Read, type ReadSource, readOfGroup } from '../../core/read.ts'
import { streamCodes } from '../../core/streams.ts'
import { tables } from './rows.ts'

/** Opening a stream costs about as much as reading this many events. */
const streamCost = 16

const cursor = record('export cursor', {
  timeline: count,
  /** Position of the group's last event when the scan began. */
  head: count,
  /** Every event of the group up to this position is before the period. */
  floor: count,
  /** The scan continues in this stream, after this position. */
  key: text(idLengthMax),
  position: count,
})
export type ExportCursor = ValueOf<typeof cursor>

const query = record('export', {
  groupId: count as Codec<GroupId>,
  table: word<HistoryTableName>({
    sales: 1,
    bills: 2,
    bids: 3,
    deposits: 4,
    orders: 5,
    trades: 6,
    acts: 7,
    'sealed-bids': 8,
    charges: 9,
  }),
  fromMs: count,
  toMs: count,
  after: optional(cursor),
  /** Events to examine. */
  limit: integer(1, 2_048),
})
type Query = ValueOf<typeof query>

const page = message('export page', {
  /** A JSON array of arrays. */
  rows: text(),
  timeline: count,
  head: count,
  next: optional(cursor),
  /** Set, with no rows, if part of the period was removed by age. */
  removedUntilMs: optional(count),
})
type Page = ValueOf<typeof page>

/** Answers `undefined` if the cursor is of another timeline, or ahead of this replica. */
export const exportPage: Read<Query, Page | undefined> = {
  ...readOfGroup({
    code: 15,
    args: query,
    answer: optional(page),
    scope: ({ groupId }) => ({ groupId }),
    dependsOn: () => [keys.moment],
    run,
  }),
  isBulk: true,
  shrink: (args) => ({ ...args, limit: Math.ceil(args.limit / 2) }),
}

function run(source: ReadSource, args: Query): Page | undefined {
  const { state } = source
  const timeline = timelineOf(state.house.timelineEpoch)
  const start = args.after ?? { timeline, head: state.group.eventsMade, floor: 0, key: '', position: 0 }
  const { head } = start
  if (start.timeline !== timeline || head > state.group.eventsMade) return undefined
  const table = tables[args.table]
  const { removed } = state.retention
  if (table.expires && removed.position > 0 && removed.atMs >= args.fromMs)
    return { rows: '[]', timeline, head, removedUntilMs: removed.atMs }
  // Replicas delete removed history at their own pace, so it is never read.
  const floor = Math.max(start.floor, table.expires ? removed.position : 0)
  const columns = Object.keys(exportTables[args.table])
  const rows: unknown[] = []
  const next = scan(source, args, { ...start, floor }, ({ event, position }) => {
    const found = table.recordOf(event, state, args.groupId, position) ?? []
    for (const one of [found].flat() as Readonly<Record<string, unknown>>[])
      rows.push(columns.map((column) => one[column]))
  })
  return { rows: JSON.stringify(rows), timeline, head, ...(next && { next }) }
}

/** Visits the events of one page. Returns the next cursor, or `undefined` at the end. */
function scan(
  source: ReadSource,
  { fromMs, limit, table, toMs }: Query,
  start: ExportCursor,
  visit: (placed: PlacedEvent) => void,
): ExportCursor | undefined {
  const { auctions, group, past, retention } = source.state
  const { kind: firstKind, laterKind = firstKind } = tables[table]
  // Stamps rise with positions unless house time was shifted.
  const isOrdered = group.shifts === 0
  const mayBeRemoved = (firstKind === 'auction' || firstKind === 'dossier') && retention.removed.position > 0
  let { floor, key, position } = start
  for (let left = limit; left > 0;) {
    const kind = key === '' ? firstKind : laterKind
    const isRemoved = mayBeRemoved && auctions.endOfRemoved(key as AuctionId) !== undefined
    const events =
      isRemoved || isPractice(key)
        ? []
        : source.eventsAfter({ kind: streamCodes[kind], key }, Math.max(position, floor), left)
    const end = events.findIndex((one) => one.position > start.head || (isOrdered && one.event.atMs >= toMs))
    for (const placed of end === -1 ? events : events.slice(0, end)) {
      const { atMs } = placed.event
      position = placed.position
      if (atMs >= fromMs && atMs < toMs) visit(placed)
      else if (isOrdered) floor = position
    }
    if (end === -1 && events.length === left) break
    // A space sorts before every character of an id.
    const following = past.keyFrom(laterKind, `${key} `)
    if (following === undefined) return undefined
    key = following
    position = 0
    left -= events.length + streamCost
  }
  return { ...start, floor, key, position }
}
