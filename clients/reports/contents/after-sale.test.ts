import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { extractText } from 'unpdf'
import { expect, test } from 'vitest'
import { folderForTest } from '../../../tests/support/backups.ts'
import { hasDuckDb, queryDuckDb } from '../../../tests/support/extras.ts'
import { readTable } from '../../spreadsheets/tables/read-table.ts'
import { formats } from '../registry.ts'
import { chunksOf } from '../rows.ts'
import { afterSale } from './after-sale.ts'

const period = { fromMs: Date.UTC(2026, 10), toMs: Date.UTC(2026, 11) }
const record = {
  time: period.fromMs,
  order: 'order-1',
  status: 'paid',
  auction: 'farm:2',
  seller: 'mill',
  buyer: 'ann',
  quantity: 20,
  currency: 'USD',
  total: 138_60,
  paidAt: Date.UTC(2026, 10, 3, 9, 30),
  title: 'Barley',
}
const page = {
  columns: Object.keys(record),
  rows: [Object.values(record)],
  head: { group: 0, timeline: 0, position: 0 },
  waitedMs: 0,
  serverTime: Date.UTC(2027, 0),
}

async function readBack(format: string, bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  if (format === 'pdf') return (await extractText(bytes, { mergePages: true })).text
  if (format === 'xlsx')
    return JSON.stringify(
      (await readTable(bytes, { rowsMax: 10, isHeading: (text) => text === 'order' })).rows,
    )
  if (format !== 'parquet') return new TextDecoder().decode(bytes)

  const file = join(folderForTest(), 'orders.parquet')
  writeFileSync(file, bytes)
  const rows = await queryDuckDb(`select "order", title, status, total, epoch_ms(paid_at) from '${file}'`)
  return JSON.stringify(rows)
}

test.for(formats)(
  '$name has the order, its title, its total and the time of its payment',
  async (format, context) => {
    context.skip(format.name === 'parquet' && !hasDuckDb(), 'DuckDB is missing')

    const chunks: Uint8Array[] = []
    const job = { report: afterSale, format, period, terms: {}, joins: [] }
    for await (const { bytes } of chunksOf(job, async () => page)) chunks.push(bytes)

    const text = await readBack(format.name, new Uint8Array(Buffer.concat(chunks)))
    expect(text).toMatch(/paid.*138\.6/s)
    expect(text).toContain('order-1')
    expect(text).toContain('Barley')
    expect(text).toMatch(new RegExp(`2026-11-03.09:30|${record.paidAt}`))
  },
)
