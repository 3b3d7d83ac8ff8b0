/** Tests reports on a server that held a sale and a market three days ago. */
import { execFile } from 'node:child_process'
import { appendFileSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { downloadableReports } from '../../protocol/operating/report-names.ts'
import { openMarket } from '../../server/testing/market.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { root } from '../../tests/support/processes.ts'
import { reports as allReports, periodAt } from '../reports/index.ts'
import { readPeriod } from './report-options.ts'
import { type Ran, startVerb, temporaryFolder } from './testing/harness.ts'

const { label: day, period } = periodAt('day', Date.now() - 3 * 86_400_000)
const folder = temporaryFolder()
let house: TestHouse
let auditor: string

beforeAll(async () => {
  let backMs = Date.now() - period.fromMs
  house = await TestHouse.open({ clock: { ...systemClock, nowMs: () => Date.now() - backMs } })
  const sam = await house.tokenFor('sam', 'seller')
  const ann = await house.tokenFor('ann', 'bidder')
  const bob = await house.tokenFor('bob', 'bidder')
  async function post(path: string, token: string, body: object = {}): Promise<string> {
    const answer = await house.ask(path, { token, body })
    expect(answer.status, answer.text).toBeLessThan(300)
    return String(answer.body['id'])
  }
  const charges = {
    premium: [{ from: 0, basisPoints: 2_500 }],
    taxBasisPoints: 2_000,
    taxOn: 'premium',
    feePerLot: 100,
  }
  const sale = await post('/sales', sam, {
    title: 'Clocks',
    currency: 'EUR',
    charges,
    deposit: { least: 100, multiple: 1_000 },
  })
  const terms = { title: '=cmd()', openingBid: 10_004, durationMs: 3_600_000 }
  const auctionId = await post(`/sales/${sale}/lots`, sam, { ...terms, lot: '1' })
  await post(`/sales/${sale}/paddle`, ann)
  await post(`/sales/${sale}/deposits`, sam, {
    bidderId: 'ann',
    kind: 'received',
    amount: 5_000,
    reference: 'wire-1',
  })
  await post('/bids', ann, { auctionId, amount: 987_600 })
  for (const act of ['close', 'reopen', 'close'])
    await post(`/auctions/${auctionId}/${act}`, sam, { reason: 'a "late" bid' })
  // Deleting the sale also deletes its terms. The statements must not depend on them.
  expect((await house.ask(`/sales/${sale}`, { method: 'DELETE', token: sam })).status).toBeLessThan(300)
  const tender = await post('/auctions', sam, { ...terms, title: 'Repairs', format: 'reverse' })
  await post('/bids', bob, { auctionId: tender, amount: 9_000, kind: 'exact' })
  await post(`/auctions/${tender}/close`, sam)
  const order = { bookId: await openMarket(house), number: 1, price: 90_000 }
  await post('/orders', ann, { ...order, side: 'sell', quantity: 3 })
  await post('/orders', bob, { ...order, side: 'buy', quantity: 2 })
  backMs = 0
  auditor = await house.tokenFor('audrey', 'auditor')
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

const env = () => ({ MARTILLO_URL: house.server.url, MARTILLO_TOKEN: auditor })
const reports = (...argv: string[]): Promise<Ran> =>
  startVerb(['reports', ...argv, '--folder', folder.path], env()).ended

async function fileOf(command: string): Promise<string> {
  const ran = await reports('run', ...command.split(' '), '--day', day, '--json')
  expect(ran.code, ran.stderr).toBe(0)
  return JSON.parse(ran.stdout.trim().split('\n').at(-1) ?? '').file
}

async function rowsOf(command: string, columns: string): Promise<string[]> {
  const records = parse<Record<string, string>>(readFileSync(await fileOf(command)), { columns: true })
  return records.map((record) =>
    columns
      .split(' ')
      .map((column) => record[column])
      .join(' '),
  )
}

describe('martillo reports', () => {
  const bought = "ann '=cmd() 25.01 5.00 1.00 131.05"
  it.each([
    [
      'sales',
      'what buyer hammer_price',
      ['sold ann 100.04', 'undone ann -100.04', 'sold ann 100.04', 'sold bob 90.00'],
    ],
    [
      'buyers',
      'buyer title premium tax fee total',
      [bought, "ann '=cmd() -25.01 -5.00 -1.00 -131.05", bought, 'sam Repairs 0.00 0.00 0.00 90.00'],
    ],
    [
      'sellers --commission 12.5 --party sam',
      'commission net',
      ['12.51 87.53', '-12.51 -87.53', '12.51 87.53'],
    ],
    ['sellers --commission 10 --party bob', 'commission net', ['9.00 81.00']],
    ['deposits', 'what bidder amount reference', ['received ann 50.00 wire-1']],
    [
      'orders',
      'trader what quantity fee',
      ['ann accepted 3 ', 'ann filled 2 0.00', 'bob accepted 2 ', 'bob filled 2 1.80'],
    ],
    ['trades', 'side currency price quantity', ['buy USD 900.00 2']],
    ['acts', 'act actor reason', expect.arrayContaining(['reopen_lot sam a "late" bid'])],
    [
      'audit',
      'act actor group position',
      expect.arrayContaining([expect.stringMatching(/^reopen_lot sam 0 \d+$/)]),
    ],
  ])('REPORT5 %s', async (command, columns, expected) => {
    expect(await rowsOf(command, columns)).toEqual(expected)
  })

  it('REPORT5 bids have no maximum; exports need the role, a table and a cursor of this house', async () => {
    expect((await rowsOf('bids', 'bidder currency price')).sort()).toEqual([
      'ann EUR 100.04',
      'bob USD 90.00',
    ])
    const { body } = await house.ask('/exports/bids', { token: auditor })
    expect((body['rows'] as unknown[][]).flat()).not.toContain(987_600)
    const token = await house.tokenFor('sam', 'seller', 'bidder', 'reader')
    for (const path of ['/exports/bids', '/report-runs', '/log-lines'])
      expect((await house.ask(path, { token })).status).toBe(403)
    expect((await house.ask('/exports/bids', { token: house.operatorToken })).status).toBe(403)
    const statuses = {
      constructor: 404,
      'bids?after=x': 400,
      'bids?after=7': 410,
      'bids?after=0.9.1.0.0.': 410,
    }
    for (const [path, status] of Object.entries(statuses))
      expect((await house.ask(`/exports/${path}`, { token: auditor })).status, path).toBe(status)
  })

  it('a download has the bytes of the command’s file, and the access rules of the export', async () => {
    const needsNoCommission = allReports.filter(({ terms }) => !terms?.includes('commissionBasisPoints'))
    expect([...downloadableReports].sort()).toEqual(needsNoCommission.map(({ name }) => name).sort())

    const { status, text, headers } = await house.ask(`/reports/buyers?period=${day}`, { token: auditor })
    expect([status, text]).toEqual([200, readFileSync(await fileOf('buyers'), 'utf8')])
    expect(headers.get('content-disposition')).toBe(`attachment; filename="buyers-${day}.csv"`)

    const askAsOperator = async (path: string): Promise<number> =>
      (await house.ask(path, { token: house.operatorToken })).status
    for (const { name, table } of needsNoCommission)
      expect(await askAsOperator(`/reports/${name}`), name).toBe(await askAsOperator(`/exports/${table}`))

    const statuses = {
      bids: 403,
      'sealed-bids': 403,
      sellers: 404,
      'after-sale': 404,
      'sales?period=2999-01': 400,
      'sales?period=2026-02-30': 400,
      'sales?format=pdf': 400,
    }
    for (const [path, expected] of Object.entries(statuses))
      expect(await askAsOperator(`/reports/${path}`), path).toBe(expected)
  })

  it('a report so far has what has just happened, and says so in its name and manifest', async () => {
    const token = house.operatorToken
    const buyer = (await house.ask('/buyers', { body: { name: 'Zoë' } })).body
    const terms = { title: 'A vase', openingBid: 700, durationMs: 3_600_000 }
    const auctionId = (await house.ask('/auctions', { token, body: terms })).body['id']
    await house.ask('/bids', { token: String(buyer['token']), body: { auctionId, amount: 700 } })
    await house.ask(`/auctions/${auctionId}/close`, { token, body: {} })

    const ran = await reports('run', 'sales', '--so-far', '--json')
    const { file, ...manifest } = JSON.parse(ran.stdout)
    const name = /sales-\d{4}-\d\d-so-far-\d{8}T\d{6}Z\.csv/
    expect([file, manifest.soFar]).toEqual([expect.stringMatching(name), true])
    expect(readFileSync(file, 'utf8')).toContain(auctionId)
    expect(await reports('verify', file, '--again')).toMatchObject({ code: 0 })

    const { headers, text } = await house.ask('/reports/sales', { token })
    expect(headers.get('content-disposition')).toMatch(name)
    expect(parse(text, { columns: true }).at(-1)).toMatchObject({ auction: auctionId, name: 'Zoë' })
  })

  it('a file is listed, shown as done, and verified with its terms and sources', async () => {
    const clients = join(folder.path, 'clients.csv')
    writeFileSync(clients, 'account,name\nsam,Sam Ortiz\n')
    const file = await fileOf(`sellers --commission 5 --format json-lines --source forms=${clients}`)
    writeFileSync(clients, 'changed since')
    expect(await reports('verify', file, '--again')).toMatchObject({ code: 0, stdout: `${file}: ok\n` })
    expect((await reports('list')).stdout).toContain(`${file}: 4 rows`)
    const { body } = await house.ask('/report-runs', { token: auditor })
    expect(body['runs']).toContainEqual(expect.objectContaining({ state: 'done', rows: 4, detail: file }))
    const manifest = `${file}.manifest.json`
    writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('Points": 500', 'Points": 400'))
    expect(await reports('verify', file, '--again')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('regenerated report differs'),
    })
    writeFileSync(file, readFileSync(file, 'utf8').replace('Ortiz', 'Ortis'))
    expect(await reports('verify', file)).toMatchObject({ code: 1 })
  })

  it('a schedule writes every period, and says if a source is missing', async () => {
    const argv = ['schedule', 'trades', '--every', 'day', '--since', day, '--once']
    expect(await reports(...argv)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/: 1 rows.*\n.*: 0 rows/),
    })
    expect(await reports(...argv, '--source', 'rates=nowhere.json')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('source rates: nowhere.json: ENOENT'),
    })
  })

  it('a new format is one file and one line', async () => {
    const copy = join(folder.path, 'checkout')
    for (const path of [
      'package.json',
      'protocol',
      'lib/runtime',
      'lib/pdf',
      'clients/reports',
      'clients/core',
      'clients/cli',
      'clients/spreadsheets',
    ])
      cpSync(join(root, path), join(copy, path), { recursive: true })
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'))
    writeFileSync(
      join(copy, 'clients/reports/formats/pipes.ts'),
      `export const pipes = {
        name: 'pipes',
        extension: 'txt',
        encode: ({ rows }) => ({ bytes: Buffer.from(rows.map((row) => row.join('|') + '\\n').join('')) }),
      }`,
    )
    appendFileSync(join(copy, 'clients/reports/formats/all.ts'), "export { pipes } from './pipes.ts'\n")
    const argv = JSON.stringify([
      'reports',
      'run',
      'trades',
      '--day',
      day,
      '--format',
      'pipes',
      '--folder',
      'out',
    ])
    const main = `import { run } from './clients/cli/index.ts'
      const { env, stderr, stdout } = process
      process.exit(await run(${argv}, { env, stderr, stdout, signal: new AbortController().signal }, '1'))`
    await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', main], {
      cwd: copy,
      env: env(),
    })
    expect(readFileSync(join(copy, `out/trades-${day}.txt`), 'utf8')).toMatch(
      /^\d+\|.*\|buy\|USD\|900\.00\|2\n$/,
    )
  })

  it.each([
    ['nothing', 'unknown report: nothing (sales, bids'],
    ['sales --format doc', 'csv, csv-bom, json-lines, parquet, pdf, xlsx'],
    ['sales --format pdf', 'pdf applies only to statements (buyers, sellers)'],
    ['sales --month 2999-01', 'not over yet'],
    ['sales --party ann', 'does not apply'],
    ['sellers', 'needs --commission'],
    ['sellers --commission 101', 'from 0 to 100'],
    ['acts --source rates=r.json', 'does not apply'],
    ['sales --source rates=ftp://x', 'NAME=FILE'],
    ['sales --s3 bucket', 's3://BUCKET'],
  ])('refuses %s', async (command, text) => {
    expect(await reports('run', ...command.split(' '))).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(text),
    })
  })

  it('has months and days of UTC that are over, and says so of others', () => {
    const nowMs = Date.parse('2026-12-21T10:00:00Z')
    const of = (options: Parameters<typeof readPeriod>[0]) => {
      const { label, period: read } = readPeriod(options, nowMs)
      return [label, new Date(read.fromMs).toISOString(), new Date(read.toMs).toISOString()]
    }
    expect(of({})).toEqual(['2026-11', '2026-11-01T00:00:00.000Z', '2026-12-01T00:00:00.000Z'])
    expect(of({ month: '2024-02' })[2]).toBe('2024-03-01T00:00:00.000Z')
    expect(of({ day: '2026-12-20' })[2]).toBe('2026-12-21T00:00:00.000Z')
    expect(of({ from: '2026-11-20T18:00:00+01:00', to: '2026-11-20T18:00:00Z' })[0]).toBe(
      '20261120T170000Z-20261120T180000Z',
    )
    expect(of({ soFar: true })).toEqual([
      '2026-12-so-far-20261221T100001Z',
      '2026-12-01T00:00:00.000Z',
      '2026-12-21T10:00:01.000Z',
    ])
    expect(of({ day: '2026-12-21', soFar: true })[1]).toBe('2026-12-21T00:00:00.000Z')
    expect(of({ month: '2026-11', soFar: true })).toEqual(of({}))
    for (const [options, text] of [
      [{ month: '2026-12' }, 'or add --so-far'],
      [{ month: '2027-01', soFar: true }, 'not begun'],
      [{ from: '2026-11-20T18:00:00Z', to: '2026-11-21T18:00:00Z', soFar: true }, 'a month or a day'],
      [{ day: '2026-12-21' }, 'not over yet'],
      [{ month: '2026-13' }, 'not a month'],
      [{ day: '2026-02-30' }, 'not a day'],
      [{ day: '2026-02-01', month: '2026-02' }, 'specify --month, --day'],
      [{ from: '2026-11-20T18:00:00Z' }, 'must be used together'],
      [{ from: '2026-11-20T18:00:00Z', to: '2026-11-20T18:00:00Z' }, 'before'],
      [{ from: '2026-11-20', to: '2026-11-21' }, 'not a date and time'],
    ] as const)
      expect(() => of(options), text).toThrow(text)
  })
})
