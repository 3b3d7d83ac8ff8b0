/**
 * The tables of a service, and the queries that read and write them in batches.
 *
 *   orders    one row per order: state, facts, path (the events received) and `due_ms` of the next task
 *   staged    new orders of a burst that have no row in `orders` yet (order-store.ts)
 *   outbox    unpublished events in the order of `position`, one row for each transaction
 *   waiting   deferred events: an earlier event is still in flight, or the order is parked
 *
 * Outbox positions are committed in order: either only one process writes, or each takes `lockOutbox` first.
 */
import { decodeBatch, type Envelope, encodeBatch, type Facts, type ServiceName } from '../schema/events.ts'
import { bigints, jsons, texts } from './columns.ts'
import type { Migration } from './migrations.ts'
import { inPartitions, type Share } from './partitions.ts'
import type { Session } from './session.ts'

export const serviceTables: Migration = `
  create table orders (
    order_id text primary key,
    state text not null,
    facts json not null,
    path json not null,
    said int not null,
    attempts int not null,
    due_ms bigint,
    parked text,
    waiting int not null,
    changed_ms bigint not null
  ) with (fillfactor = 60);
  create index orders_due on orders (due_ms) where due_ms is not null;
  create index orders_stuck on orders (changed_ms) where parked is not null or waiting > 0;
  create table outbox (
    position bigint generated always as identity primary key,
    order_id text not null,
    number int not null,
    type text not null,
    at_ms bigint not null,
    data bytea not null
  );
  create table waiting (
    arrived bigint generated always as identity,
    source text not null,
    order_id text not null,
    number int not null,
    type text not null,
    at_ms bigint not null,
    data bytea not null,
    primary key (order_id, source, number)
  )`

/** A row without `order_id` holds an EventBatch of `events` events. Rows from before this migration hold one event. */
export const batchedOutbox: Migration = `
  alter table outbox add column events int not null default 1, alter order_id drop not null,
    alter number drop not null, alter type drop not null, alter data set storage external`

export const stagedTable: Migration = `
  create table staged (position bigint primary key, orders text not null);
  alter table staged alter orders set storage external`

/** A received event: its source, its number at that source, its type and its time. */
export type Heard = readonly [source: string, number: number, type: string, atMs: number]

export interface OrderRow {
  readonly orderId: string
  state: string
  facts: Facts
  path: readonly Heard[]
  /** The number of events that this service has published for the order. */
  said: number
  /** The number of requests to the provider that got no reply. */
  attempts: number
  /** When the order's next task or retry is due, or null if there is none. */
  dueMs: number | null
  /** The reason why the order is parked for an operator, or null. */
  parked: string | null
  waiting: number
  /** Caches `facts.order` as JSON. */
  orderJson?: string | undefined
}

const columns = `order_id as "orderId", state, facts, path, said, attempts, due_ms as "dueMs", parked, waiting`

type Rows = Pick<Session, 'rows'>

export async function readOrders(session: Rows, ids: readonly string[]): Promise<readonly OrderRow[]> {
  return await session.rows(`select ${columns} from orders where order_id = any($1::text[])`, [
    texts(ids, String),
  ])
}

/** Reads orders and locks them until the transaction ends. The fixed order of the locks prevents deadlocks. */
export async function lockOrders(session: Session, ids: readonly string[]): Promise<readonly OrderRow[]> {
  return await session.rows(
    `select ${columns} from orders where order_id = any($1::text[]) order by order_id for update`,
    [texts(ids, String)],
  )
}

export async function readDue(
  session: Rows,
  nowMs: number,
  limit: number,
  partitions: Share['partitions'] = null,
): Promise<readonly OrderRow[]> {
  return await session.rows(
    `select ${columns} from orders where due_ms <= $1 and ${inPartitions('$3')} order by due_ms limit $2`,
    [nowMs, limit, partitions],
  )
}

export interface StuckOrder extends OrderRow {
  readonly changedMs: number
}

/** Reads the orders that are parked or have deferred events, longest stuck first. */
export async function readStuck(session: Rows, limit: number): Promise<readonly StuckOrder[]> {
  return await session.rows(
    `select ${columns}, changed_ms as "changedMs" from orders where parked is not null or waiting > 0
     order by changed_ms limit $1`,
    [limit],
  )
}

const givenOrders = `select unnest($1::text[]) as id, unnest($2::text[]) as state, unnest($3::json[]) as facts,
  unnest($4::json[]) as path, unnest($5::bigint[]) as said, unnest($6::bigint[]) as attempts,
  unnest($7::bigint[]) as due_ms, unnest($8::text[]) as parked, unnest($9::bigint[]) as waiting, $10::bigint as changed_ms`

const orderWrites = {
  insert: `insert into orders ${givenOrders}`,
  insertMissing: `insert into orders ${givenOrders} on conflict do nothing`,
  update: `update orders set state = given.state, facts = given.facts, path = given.path, said = given.said,
    attempts = given.attempts, due_ms = given.due_ms, parked = given.parked, waiting = given.waiting,
    changed_ms = given.changed_ms from (${givenOrders}) given where order_id = given.id`,
}

/** The writer knows which rows exist, and an upsert would cost the server more. */
export async function writeOrders(
  session: Session,
  how: keyof typeof orderWrites,
  rows: readonly OrderRow[],
  nowMs: number,
): Promise<void> {
  if (rows.length === 0) return
  await session.rows(orderWrites[how], [
    texts(rows, (row) => row.orderId),
    texts(rows, (row) => row.state),
    jsons(rows, factsJson),
    jsons(rows, pathJson),
    bigints(rows, (row) => row.said),
    bigints(rows, (row) => row.attempts),
    bigints(rows, (row) => row.dueMs),
    texts(rows, (row) => row.parked),
    bigints(rows, (row) => row.waiting),
    nowMs,
  ])
}

function factsJson(row: OrderRow): string {
  const { facts } = row
  if (facts.order === undefined) return JSON.stringify(facts)
  row.orderJson ??= JSON.stringify(facts.order)
  let text = `{"order":${row.orderJson}`
  for (const name in facts) {
    const value = facts[name as keyof Facts]
    if (name !== 'order' && value !== undefined) text += `,"${name}":${JSON.stringify(value)}`
  }
  return `${text}}`
}

/** Sources and types in a path are known names, which need no escaping. */
function pathJson({ path }: OrderRow): string {
  let text = ''
  for (const step of path) text += `${text && ','}["${step[0]}",${step[1]},"${step[2]}",${step[3]}]`
  return `[${text}]`
}

/** Staged orders are never parked and have no failed attempts. */
export async function writeStaged(
  session: Session,
  position: number,
  rows: readonly OrderRow[],
): Promise<void> {
  const lines = rows.map(
    (row) =>
      `[${JSON.stringify(row.orderId)},"${row.state}",${factsJson(row)},${pathJson(row)},${row.said},${row.dueMs},${row.waiting}]`,
  )
  await session.rows('insert into staged values ($1, $2)', [position, Buffer.from(`[${lines.join(',')}]`)])
}

export async function clearStaged(session: Session, upTo: number): Promise<void> {
  await session.rows('delete from staged where position <= $1', [upTo])
}

/** Inserts the latest version of every staged order that has no row. */
export async function recoverStaged(session: Session, nowMs: number): Promise<void> {
  const batches = await session.rows<{ readonly orders: string }>(
    'with taken as (delete from staged returning *) select orders from taken order by position',
  )
  const rows = new Map<string, OrderRow>()
  for (const { orders } of batches)
    for (const [orderId, state, facts, path, said, dueMs, waiting] of JSON.parse(orders))
      rows.set(orderId, { orderId, state, facts, path, said, attempts: 0, dueMs, parked: null, waiting })
  await writeOrders(session, 'insertMissing', [...rows.values()], nowMs)
}

const eventColumns = `order_id as subject, number, type, at_ms as "atMs", data`
const eventRecord = 'subject text, number int, type text, "atMs" bigint, data text'

const asJson = (events: readonly Envelope[]): string =>
  JSON.stringify(
    events.map((event) => ({
      ...event,
      decoded: undefined,
      data: Buffer.from(event.data).toString('base64'),
    })),
  )

export interface OutboxRow {
  readonly position: number
  readonly events: readonly Envelope[]
}

const outboxLock = 4_714

/** Holds back other writers until the commit. The relay would skip a position that was committed after a later one. */
export async function lockOutbox(session: Session): Promise<void> {
  await session.rows('select pg_advisory_xact_lock($1)', [outboxLock])
}

export async function writeOutbox(
  session: Session,
  events: readonly Envelope[],
): Promise<OutboxRow | undefined> {
  if (events[0] === undefined) return undefined
  const [row] = await session.rows<{ readonly position: number }>(
    'insert into outbox (events, at_ms, data) values ($1, $2, $3) returning position',
    [events.length, events[0].atMs, encodeBatch(events)],
  )
  return row && { position: row.position, events }
}

/** The rows after a position, up to the one that reaches `eventsMax` events. */
export async function readOutbox(
  session: Rows,
  source: ServiceName,
  after: number,
  eventsMax: number,
): Promise<readonly OutboxRow[]> {
  const rows = await session.rows<Omit<Envelope, 'source'> & { position: number; isBatch: boolean }>(
    `select position, order_id is null as "isBatch", ${eventColumns} from (
       select *, sum(events) over (order by position) - events as before
       from outbox where position > $1 order by position limit $2
     ) page where before < $2 order by position`,
    [after, eventsMax],
  )
  return rows.map(({ isBatch, position, ...event }) => ({
    position,
    events: isBatch ? decodeBatch(event.data) : [{ ...event, source }],
  }))
}

export async function clearOutbox(session: Rows, after: number, upTo: number): Promise<void> {
  await session.rows('delete from outbox where position > $1 and position <= $2', [after, upTo])
}

/** When the oldest unpublished event happened or the earliest task is due; null if there is neither. */
export async function readOldestMs(session: Rows, withTasks: boolean): Promise<number | null> {
  const [row] = await session.rows<{ readonly ms: number | null }>(
    'select least((select at_ms from outbox order by position limit 1), (select min(due_ms) from orders where $1)) as ms',
    [withTasks],
  )
  return row?.ms ?? null
}

export async function readWaiting(session: Session, ids: readonly string[]): Promise<readonly Envelope[]> {
  return await session.rows(
    `select source, ${eventColumns} from waiting where order_id = any($1) order by arrived`,
    [ids],
  )
}

export async function writeWaiting(session: Session, events: readonly Envelope[]): Promise<void> {
  if (events.length === 0) return
  await session.rows(
    `insert into waiting (source, order_id, number, type, at_ms, data)
     select source, subject, number, type, "atMs", decode(data, 'base64')
     from json_to_recordset($1) as row (source text, ${eventRecord}) on conflict do nothing`,
    [asJson(events)],
  )
}

export async function removeWaiting(session: Session, events: readonly Envelope[]): Promise<void> {
  if (events.length === 0) return
  await session.rows(
    `delete from waiting using json_to_recordset($1) as row (source text, ${eventRecord})
     where order_id = subject and waiting.source = row.source and waiting.number = row.number`,
    [asJson(events)],
  )
}
