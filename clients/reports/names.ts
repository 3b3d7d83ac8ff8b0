/**
 * The names of buyers and sellers, from the deployment itself.
 *
 * Names change and can be erased, so a report joins them from a snapshot like any outside source, and stays reproducible.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { exportTables, type TableName } from '../../protocol/operating/export-tables.ts'
import { writeAtomically } from './files.ts'
import { columnsOf, type Period } from './report.ts'
import { isOver, type Job, type ReadPage } from './rows.ts'
import { checked, decodeDocument, type Source } from './source.ts'
import { type Feed, sourceLimits } from './source-cache.ts'

const namesSchema = z.array(z.tuple([z.string(), z.string()]))

export const people: Source = {
  name: 'people',
  description: 'names of buyers and sellers',
  keys: [['buyer', 'seller']],
  columns: columnsOf({ name: 'text' }),
  refreshMs: 0,
  parse(bytes) {
    const names = new Map<unknown, string>(
      checked(namesSchema, JSON.parse(decodeDocument(bytes)), 'the document'),
    )
    return ([id]) => (names.has(id) ? { cells: [names.get(id)], place: String(id) } : undefined)
  },
}

/** Reads the document of `people`. It is `undefined` in the cases that `findNameFeeds` lists. */
export async function readNames(
  read: ReadPage,
  table: TableName,
  period: Period,
): Promise<string | undefined> {
  if (!('buyer' in exportTables[table])) return undefined

  const names = new Map<unknown, string>()
  let after: string | undefined
  do {
    const { columns, next, rows, serverTime } = await read(table, {
      from: period.fromMs,
      to: period.toMs,
      ...(after !== undefined && { after }),
    })
    // Only operators get names. The report itself refuses a period that is not over.
    if (!columns?.includes('buyerName') || !isOver(period, serverTime)) break
    for (const row of rows)
      for (const party of ['buyer', 'seller', 'consignor']) {
        const name = row[columns.indexOf(`${party}Name`)]
        if (typeof name === 'string') names.set(row[columns.indexOf(party)], name)
      }
    after = next
  } while (after !== undefined)

  const text = JSON.stringify([...names])
  return names.size === 0 || Buffer.byteLength(text) > sourceLimits.bytesMax ? undefined : text
}

/**
 * Saves the names of a period's buyers and sellers in the folder, once, and returns the feed that joins them. Returns none if
 * the report has no such people, if nobody has a name, if the names do not fit in a source, or if the caller may not see them.
 */
export async function findNameFeeds(
  { label, period, report }: Pick<Job, 'period' | 'report'> & { readonly label: string },
  read: ReadPage,
  folder: string,
): Promise<readonly Feed[]> {
  const { table } = report
  const file = table === 'sales' ? label : `${label}-${table}`
  const feed = { source: people, address: join(folder, 'source-cache', 'names', `${file}.json`) }
  if (existsSync(feed.address)) return [feed]
  const text = await readNames(read, table, period)
  if (text === undefined) return []
  writeAtomically(feed.address, text)
  return [feed]
}
