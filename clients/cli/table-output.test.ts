import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import readWorkbook from 'read-excel-file/node'
import { afterAll, expect, it } from 'vitest'
import { writeWorkbook } from '../spreadsheets/tables/write.ts'
import { outputTable } from './table-output.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const folder = temporaryFolder()
afterAll(folder.remove)

const sheet = {
  name: 'Lots',
  headings: ['lot', 'title', 'price'],
  rows: [
    ['001', 'Crème jug', { decimal: '12.50' }],
    ['2', '=1+1', 3],
  ],
}
const csv = "lot,title,price\n001,Crème jug,12.50\n2,'=1+1,3\n"

async function print(options: object) {
  let text = ''
  const stdout = { write: (part: string) => (text += part) }
  await outputTable(sheet, options, { stdout, stderr: stdout, env: {}, signal: new AbortController().signal })
  return text
}

it('prints or saves CSV, with a byte-order mark only on request', async () => {
  expect(await print({})).toBe(csv)
  expect(await print({ bom: true })).toBe(`\uFEFF${csv}`)
  const output = join(folder.path, 'lots.csv')
  expect(await print({ bom: true, out: output })).toBe('')
  expect(readFileSync(output, 'utf8')).toBe(`\uFEFF${csv.replaceAll('\n', '\r\n')}`)
})

it('saves a workbook in which text is text and numbers are numbers', async () => {
  const output = join(folder.path, 'lots.xlsx')
  await print({ out: output })
  const data = [sheet.headings, ['001', 'Crème jug', 12.5], ['2', '=1+1', 3]]
  expect(await readWorkbook(output)).toEqual([{ sheet: 'Lots', data }])
  const both = await writeWorkbook([sheet, { ...sheet, name: 'Q&A' }])
  expect(await readWorkbook(Buffer.from(both))).toEqual([
    { sheet: 'Lots', data },
    { sheet: 'Q&A', data },
  ])
})

it.each([
  [['record', 'sale', '--out', 'sale.xls'], '.xlsx or .csv'],
  [['sale', 'buyers', 'sale', '--bom', '--json'], '--json'],
])('refuses %j before it asks the server', async (argv, words) => {
  expect(await startVerb(argv).ended).toMatchObject({ code: 2, stderr: expect.stringContaining(words) })
})
