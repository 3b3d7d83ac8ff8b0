/** Sources that work, hang, fail, lie and change, behind a real HTTP server. */
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { expect, onTestFinished, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { writeWorkbook } from '../spreadsheets/tables/write.ts'
import { sha256Of } from './files.ts'
import { type Result, runReport, sourceWaitMs } from './run.ts'
import type { Source } from './source.ts'
import { SourceCache, sourceLimits } from './source-cache.ts'
import { catalogue, forms, provenance, rates } from './sources/all.ts'
import { houseOf, plan, runnerOf } from './testing/fixtures.ts'

const ratesText =
  '{"base":"EUR","rates":{"2024-11-01":{"JPY":160},"2024-11-15":{"USD":1.05},"2024-11-18":{"USD":2}}}'
const catalogueText = '\uFEFFmaker,auction\n=cmd(),lot-1\n'

async function feedOf(source: Source, answer: RequestListener | string) {
  const server = createServer(
    typeof answer === 'string' ? (_, response) => response.end(answer) : answer,
  ).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return {
    source,
    server,
    address: `http://me:hush@127.0.0.1:${(server.address() as AddressInfo).port}/feed?key=hush`,
  }
}

function setUp() {
  const clock = new ManualClock(Date.now())
  return { ...runnerOf(houseOf([{}, { auction: 'lot-2', buyer: 'bob', currency: 'JPY' }]), clock), clock }
}

const rowsOf = ({ location }: Result) => parse(readFileSync(location), { columns: true })

test('every joined value says where it came from', async () => {
  const runner = setUp()
  const address = join(runner.folder, 'clients.csv')
  writeFileSync(address, 'account,name\nann,Old\nann,"Ann ""A.""\nLee"\n')
  const feeds = [
    await feedOf(rates, ratesText),
    await feedOf(catalogue, catalogueText),
    await feedOf(provenance, '\n{"auction":"lot-1","status":"disputed","owners":["A","B"]}'),
    { source: forms, address },
  ]
  const result = await runReport({ ...plan, feeds }, runner)
  expect(rowsOf(result)).toMatchObject([
    {
      rate: '1.05',
      rates_source: `${sha256Of(ratesText).slice(0, 12)}#/rates/2024-11-15/USD`,
      maker: "'=cmd()",
      owners: 'A; B',
      provenance_source: expect.stringMatching(/#line=2$/),
      form_name: 'Ann "A."\nLee',
      forms_source: expect.stringMatching(/#row=3$/),
    },
    { rate: '', rates_source: '', maker: '', register_status: '', form_name: '' },
  ])
  expect(result.manifest.sources[1]?.snapshot).toMatchObject({
    sha256: sha256Of(catalogueText),
    fetchedAt: runner.clock.nowMs(),
  })
  expect(JSON.stringify(result)).not.toContain('hush')
})

test('a source that hangs delays only its columns, and its first answer is kept', async () => {
  const runner = setUp()
  const slow = await feedOf(rates, () => undefined)
  const quick = await feedOf(catalogue, catalogueText)
  const joined = { ...plan, feeds: [slow, quick] }
  await runner.cache.refresh(quick, 0, runner.signal)
  const running = runReport(joined, runner)
  const [, response] = await once(slow.server, 'request')
  runner.clock.advance(sourceWaitMs)
  const first = await running
  response.end(ratesText)
  await runner.cache.settled()
  const second = await runReport(joined, runner)
  expect(rowsOf(first)[0]).toMatchObject({
    total: '131.00',
    maker: "'=cmd()",
    rate: '',
    rates_source: 'pending',
  })
  expect(rowsOf(second)[0]).toMatchObject({ rate: '1.05' })
  slow.server.on('request', (_, later) => later.end(ratesText.replace('1.05', '9')))
  runner.clock.advance(2 * rates.refreshMs)
  expect((await runner.cache.refresh(slow, 0, runner.signal)).cached?.text).not.toBe(ratesText)
  expect(await runReport(joined, runner)).toMatchObject({ name: second.name, isNew: false })
})

test('the cache answers while it is fresh, and the breaker holds across runs', async () => {
  const { clock, folder, signal } = setUp()
  const tags: unknown[] = []
  let status = 200
  const feed = await feedOf(rates, ({ headers }, response) => {
    tags.push(headers['if-none-match'])
    response
      .writeHead(headers.authorization === `Basic ${btoa('me:hush')}` ? status : 401, { etag: '"1"' })
      .end(ratesText)
  })
  const refresh = () => new SourceCache(folder, clock).refresh(feed, 0, signal)
  await refresh()
  await refresh()
  expect(tags).toEqual([undefined])
  expect(new SourceCache(folder, clock).pin(feed, clock.nowMs() + 1)).toBeUndefined()
  status = 500
  clock.advance(rates.refreshMs + 1)
  for (let run = 0; run < 6; run++)
    expect(await refresh()).toMatchObject({ error: 'status 500', cached: { text: ratesText } })
  expect(tags).toEqual([undefined, '"1"', '"1"', '"1"'])
  status = 304
  clock.advance(sourceLimits.openMs)
  expect(await refresh()).toMatchObject({
    failures: 0,
    cached: { text: ratesText, snapshot: { fetchedAt: clock.nowMs() } },
  })
})

test.each<[string, Source, (response: ServerResponse, clock: ManualClock) => unknown]>([
  [
    'timed out',
    rates,
    (response, clock) => response.write('{', () => void clock.advance(sourceLimits.timeoutMs)),
  ],
  ['larger than', rates, (response) => response.write(Buffer.alloc(sourceLimits.bytesMax + 1))],
  ['redirect', rates, (response) => response.writeHead(302, { location: '/' }).end()],
  ['USD', rates, (response) => response.end(ratesText.replace('1.05', '-1'))],
  ['no column "auction"', catalogue, (response) => response.end('Not found')],
  ['row 2, column B (name)', forms, (response) => response.end(`account,name\nann,${'x'.repeat(1_001)}`)],
  ['line=1', provenance, (response) => response.end('{"auction":')],
])('a bad answer is recorded, not cached: %s', async (error, source, answer) => {
  const { cache, clock, signal } = setUp()
  const feed = await feedOf(source, (_, response) => void answer(response, clock))
  expect(await cache.refresh(feed, 0, signal)).toMatchObject({
    cached: undefined,
    failures: 1,
    error: expect.stringContaining(error),
  })
})

const person = ['ann', 'Zoë O’Hara', '3 Quay Road', 'IE77']

test.each<[string, () => string | Uint8Array | Promise<Uint8Array>]>([
  ['capitals', () => `Account,Name,Address,Tax ID\n${person}`],
  ['spaces', () => `account, name, address, tax_id\n${person.join(', ')}`],
  ['semicolons and a title', () => `Clients\n\naccount;name;address;VAT number\n;;;\n${person.join(';')}`],
  [
    'windows-1252',
    () => Buffer.from('account,name,address,tax_id\nann,Zo\xEB O\x92Hara,3 Quay Road,IE77', 'latin1'),
  ],
  [
    'a workbook',
    () =>
      writeWorkbook([
        { name: 'Clients', headings: ['Account', 'Name', 'Address', 'Tax ID'], rows: [person] },
      ]),
  ],
])('a table source is read with %s', async (_, content) => {
  const runner = setUp()
  const address = join(runner.folder, 'clients')
  const bytes = await content()
  writeFileSync(address, bytes)
  const result = await runReport({ ...plan, feeds: [{ source: forms, address }] }, runner)
  expect(rowsOf(result)[0]).toMatchObject({
    form_name: person[1],
    form_address: person[2],
    form_tax_id: 'IE77',
  })
  expect(result.manifest.sources[0]?.snapshot?.sha256).toBe(sha256Of(bytes))
})

test('a local source that cannot be read is an error, and counts as soon as it is corrected', async () => {
  const runner = setUp()
  const feed = { source: forms, address: join(runner.folder, 'clients.csv') }
  const run = () => runReport({ ...plan, feeds: [feed] }, runner)
  await expect(run()).rejects.toThrow(/source forms: .*clients\.csv: ENOENT/)
  for (const [text, message] of [
    ['client,name\nann,Ann', 'row 1 has no column "account"'],
    ['account,who\nann,Ann', 'these are not used: "who"'],
    ['account,name,name\nann,Ann,Bea', 'columns B and C both mean "name"'],
    ['account,name\nann,Lee, Ann', 'row 2, column C: "Ann" is beyond the last heading'],
  ] as const) {
    writeFileSync(feed.address, text)
    await expect(run()).rejects.toThrow(message)
  }
  expect(readdirSync(runner.folder).sort()).toEqual(['clients.csv', 'source-cache'])
  writeFileSync(feed.address, 'account,name,Street\nann,Ann,Quay\n,Bea,')
  expect(rowsOf(await run())[0]).toMatchObject({ form_name: 'Ann' })
  expect(runner.cache.entryOf(feed).cached?.warnings).toEqual([
    'row 1 has no column "address", "tax_id"; these are not used: "Street"',
    'row 3, column A (account): the cell is empty, so the row was skipped',
  ])
})
