/** Each format is read back by a reader that shares no code with its writer. */
import { readFileSync } from 'node:fs'
import { parse } from 'csv-parse/sync'
import * as fc from 'fast-check'
import { readSheet } from 'read-excel-file/node'
import { extractText } from 'unpdf'
import { expect, onTestFinished, test, vi } from 'vitest'
import { hasDuckDb, queryDuckDb } from '../../../tests/support/extras.ts'
import { isFormula } from '../../spreadsheets/tables/csv-field.ts'
import { formats } from '../registry.ts'
import { columnsOf, type ReportFormat } from '../report.ts'
import { runReport } from '../run.ts'
import { houseOf, plan, runnerOf, soldMs } from '../testing/fixtures.ts'
import { csv, csvBom, jsonLines, parquet, pdf, xlsx } from './all.ts'

const hostile = ['=cmd()', 'two\nlines, "quoted"', '</t><f>1&2</f>', 'Часы, año 😀']
const largest = { hammerPrice: Number.MAX_SAFE_INTEGER, currency: 'JPY', premium: 0, tax: 0, fee: 0 }
const bills = [...hostile.map((title) => ({ title })), largest, { what: 'undone', quantity: undefined }]

const write = (format: ReportFormat, rows: Parameters<typeof houseOf>[0] = bills) =>
  runReport({ ...plan, format }, runnerOf(houseOf(rows)))

test('any text comes back from CSV, and none is a formula', async () => {
  const text = fc.oneof(
    fc.string({ unit: 'grapheme' }),
    fc.constantFrom(...hostile, '+1', '-1', '@x', '\t=1', 'a\r\n;', "'"),
  )
  const batch = {
    ...plan,
    columns: columnsOf({ a: 'text', b: 'decimal' }),
    offset: 0,
    notes: [],
    isLast: true,
  }
  await fc.assert(
    fc.property(fc.array(text), async (texts) => {
      const { bytes } = await csv.encode({ ...batch, rows: texts.map((one) => [one, '-1.50']) })
      const records = parse(Buffer.from(bytes)).slice(1)
      expect(records).toEqual(texts.map((one) => [isFormula(one) ? `'${one}` : one, '-1.50']))
      for (const [cell] of records) expect(cell).not.toMatch(/^\s*[=+\-@]/)
    }),
  )
})

test('csv-bom is CSV with one byte-order mark, in a file of its own', async () => {
  const plain = await write(csv)
  const marked = await write({ ...csvBom, batchRows: 2 })
  expect(readFileSync(marked.location, 'utf8')).toBe(`\uFEFF${readFileSync(plain.location, 'utf8')}`)
  expect(marked.name).toBe(plain.name.replace('.csv', '.bom.csv'))
})

test.runIf(hasDuckDb())('DuckDB reads Parquet and JSON Lines exactly', async () => {
  // Two row groups, and an empty last batch.
  const { location } = await write({ ...parquet, batchRows: 3 })
  for (const file of [location, (await write(jsonLines)).location])
    expect(await queryDuckDb(`select title, quantity, total::decimal(20, 2) from '${file}'`)).toEqual([
      ...hostile.map((title) => [title, '1', '131.00']),
      ['A clock', '1', '9007199254740991.00'],
      ['A clock', null, '-131.00'],
    ])
  // These use the statistics of the row groups.
  expect(await queryDuckDb(`select epoch_ms(time) from '${location}' where total < 0`)).toEqual([
    [String(soldMs)],
  ])
  expect(await queryDuckDb(`select count(*) from '${location}' where total = 131`)).toEqual([['4']])
  expect(await queryDuckDb(`select count(*) from '${(await write(parquet, [])).location}'`)).toEqual([['0']])
})

test('XLSX has dates, numbers and text, and refuses too many rows', async () => {
  const [heading, ...rows] = await readSheet((await write(xlsx)).location)
  expect(heading).toEqual(plan.report.columns.map(({ name }) => name))
  expect(rows[0]?.[0]).toEqual(new Date(soldMs))
  expect(rows.map((row) => [row[4], row.at(-1)])).toEqual([
    ...hostile.map((title) => [title, 131]),
    ['A clock', '9007199254740991'],
    ['A clock', -131],
  ])
  await write({ ...xlsx, rowsMax: bills.length })
  await expect(write(xlsx, Array(20_001).fill({}))).rejects.toMatchObject({ code: 'too_large' })
})

test('PDF has an invoice for each buyer and currency, over as many pages as it needs', async () => {
  const { location } = await write(pdf, [...Array(30).fill({ buyer: 'bob' }), ...bills])
  const { text: pages } = await extractText(new Uint8Array(readFileSync(location)))
  expect(
    pages.map((page) => [/Account (\w+)/.exec(page)?.[1], /Total ([\d.]+ [A-Z]{3})/.exec(page)?.[1]]),
  ).toEqual([
    ['ann', '9007199254740991 JPY'],
    ['ann', '393.00 USD'],
    ['bob', undefined],
    ['bob', '3930.00 USD'],
  ])
  expect(pages[1]).toMatch(/Часы, año[\s\S]*Credit: A clock/)
})

test.each(formats)('$name has the same bytes a year later in another time zone', async (format) => {
  const first = await write(format)
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs())
  vi.stubEnv('TZ', 'Pacific/Chatham').setSystemTime(Date.now() + 365 * 86_400_000)
  expect((await write(format)).manifest.sha256).toBe(first.manifest.sha256)
})

test('a PDF invoice has the tax rate and local dates, and warns about missing glyphs', async () => {
  const period = { ...plan.period, timeZone: 'Pacific/Auckland' }
  const house = houseOf([{ title: '山 vase', taxPercent: '8.875' }])
  const { location, manifest } = await runReport({ ...plan, period, format: pdf }, runnerOf(house))
  const { text } = await extractText(new Uint8Array(readFileSync(location)), { mergePages: true })
  expect(text).toContain('2024-11-18 · Tax rate 8.875%')
  expect(manifest.warnings).toEqual([expect.stringMatching(/山 \(U\+5C71\).*MARTILLO_PDF_FONTS/)])
})
