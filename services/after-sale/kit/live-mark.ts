/**
 * A mark in a service's database, which says that this very database belongs to a live deployment, and not to a trial copy.
 *
 * A backup has the mark too. So the mark names the place where it was written, which is another place after a restore.
 * Source: docs/internals/spec.md BACKUP10.
 */
import { Database } from './database.ts'
import type { Migration } from './migrations.ts'

export const liveMarksTable: Migration = {
  name: 'live_marks',
  statements: ['create table live_marks (place text primary key)'],
}

/** A dump is loaded into a new table, a recovery starts a new timeline, and a copy of the files runs at another address (`$1`). */
const place = `concat_ws(' ', $1::text, 'live_marks'::regclass::oid,
  (select system_identifier from pg_control_system()), (select timeline_id from pg_control_checkpoint()))`

/** `new`: no service has used the database yet. `unknown`: it was restored or moved, or only an earlier release has used it. */
export type DatabaseOrigin = 'live' | 'new' | 'unknown'

async function use<Value>(url: string, work: (database: Database) => Promise<Value>): Promise<Value> {
  const database = new Database({ url, statementMs: 5_000 })
  return await work(database).finally(() => database.close())
}

/** It leaves out the password, which may change. */
function formatAddress(url: string): string {
  const { host, pathname } = new URL(url)
  return `${host}${pathname}`
}

/** Changes nothing in the database. */
export function readDatabaseOrigin(url: string): Promise<DatabaseOrigin> {
  return use(url, async (database) => {
    const [tables] = await database.rows<{ readonly isNew: boolean; readonly hasMarks: boolean }>(
      `select to_regclass('version') is null as "isNew", to_regclass('live_marks') is not null as "hasMarks"`,
    )
    if (tables?.isNew) return 'new'
    if (!tables?.hasMarks) return 'unknown'

    const marks = await database.rows(`select from live_marks where place = ${place}`, [formatAddress(url)])
    return marks.length > 0 ? 'live' : 'unknown'
  })
}

/** Rejects until the service has created its tables. */
export async function markDatabaseLive(url: string): Promise<void> {
  const insert = `insert into live_marks select ${place} on conflict do nothing`
  await use(url, (database) => database.rows(insert, [formatAddress(url)]))
}
