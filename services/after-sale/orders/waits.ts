/**
 * The table of the orders that wait for something, as checker.ts last found them. The office's list reads it, so that list costs
 * nothing for the orders that have ended.
 */
import type { ParkedOrdersBody } from '../../../protocol/office/after-sale.ts'
import type { LotHold, OrderWait } from '../../../protocol/office/order-marks.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Session } from '../kit/session.ts'
import { type LateChange, lateChanges } from './progress.ts'

type Rows = Pick<Session, 'rows'>

/** `late_since_ms` is null once staff have dismissed the late change. */
export const waitsTable: Migration = `
  create table waits (order_id text primary key, waits_for text, hold text, late_change text, late_since_ms bigint)`

/** The most that was due on the lot during its late change. A higher amount brings a dismissed change back. */
export const lateDueColumn: Migration = {
  name: 'late_due',
  statements: ['alter table waits add column late_due bigint'],
}

export interface KnownWait {
  readonly orderId: string
  readonly waitsFor?: OrderWait | undefined
  readonly hold?: LotHold | undefined
  readonly lateChange?: LateChange | undefined
  readonly due?: number
}

export async function readWaits(
  database: Rows,
  ids: readonly string[],
): Promise<ReadonlyMap<string, KnownWait>> {
  const rows = await database.rows<{ readonly wait: KnownWait }>(
    `select json_strip_nulls(json_build_object('orderId', order_id, 'hold', hold, 'lateChange', late_change)) as wait
     from waits where order_id = any($1)`,
    [ids],
  )
  return new Map(rows.map(({ wait }) => [wait.orderId, wait]))
}

export async function writeWaits(database: Rows, waits: readonly KnownWait[], nowMs: number): Promise<void> {
  const hasEnded = ({ lateChange, waitsFor }: KnownWait): boolean => (waitsFor ?? lateChange) === undefined
  await database.rows(
    `with ended as (delete from waits where order_id = any($1))
     insert into waits (order_id, waits_for, hold, late_change, late_due, late_since_ms)
     select *, case when "lateChange" is not null then $3::bigint end
     from json_to_recordset($2) as given ("orderId" text, "waitsFor" text, hold text, "lateChange" text, due bigint)
     on conflict (order_id) do update set waits_for = excluded.waits_for, hold = excluded.hold, late_change = excluded.late_change,
       late_due = case when waits.late_change = excluded.late_change then greatest(waits.late_due, excluded.late_due)
         else excluded.late_due end,
       late_since_ms = case when waits.late_change is distinct from excluded.late_change then excluded.late_since_ms
         when excluded.late_due > waits.late_due then coalesce(waits.late_since_ms, excluded.late_since_ms)
         else waits.late_since_ms end`,
    [
      waits.filter(hasEnded).map(({ orderId }) => orderId),
      JSON.stringify(waits.filter((one) => !hasEnded(one))),
      nowMs,
    ],
  )
}

/** Staff see these among the parked orders, although no event waits for them. */
export async function listLateChanges(
  database: Rows,
  limit: number,
): Promise<Omit<ParkedOrdersBody['parked'][number], 'service'>[]> {
  const rows = await database.rows<{ id: string; state: string; change: LateChange; since: number }>(
    `select order_id as id, state, late_change as change, late_since_ms as since from waits join orders using (order_id)
     where late_since_ms is not null order by late_since_ms limit $1`,
    [limit],
  )
  return rows.map(({ change, ...row }) => ({ ...row, reason: lateChanges[change] }))
}

export async function countLateChanges(database: Rows): Promise<number> {
  const [row] = await database.rows<{ readonly count: number }>('select count(late_since_ms) from waits')
  return row?.count ?? 0
}

/** Resolves with whether the order had one. */
export async function dismissLateChange(database: Rows, orderId: string): Promise<boolean> {
  const rows = await database.rows(
    'update waits set late_since_ms = null where order_id = $1 and late_since_ms is not null returning 1',
    [orderId],
  )
  return rows.length > 0
}
