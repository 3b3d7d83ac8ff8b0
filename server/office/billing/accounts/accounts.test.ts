/** The accounts of an organisation in Tonga (UTC+13) with three Raft groups. The sale spans the end of a local month. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import readWorkbook from 'read-excel-file/node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { formatLocalDate, parseCalendarPeriod } from '../../../../protocol/values/calendar.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { hasTool } from '../../../../tests/support/processes.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const timeZone = 'Pacific/Tongatapu'
const firstMonth = formatLocalDate(Date.now() + 40 * 86_400_000, timeZone).slice(0, 7)
const monthEndMs = parseCalendarPeriod('month', firstMonth, timeZone)?.toMs ?? 0
const secondMonth = formatLocalDate(monthEndMs, timeZone).slice(0, 7)
let aheadMs = monthEndMs - 600_000 - Date.now()
const clock = { ...systemClock, nowMs: () => Date.now() + aheadMs }
const dataDir = mkdtempSync(join(tmpdir(), 'martillo-accounts-'))
const awkward = '=SUM(A1) ; date:x | Sèvres'
let cluster: Cluster
let house: TestHouse<Cluster>
let sam: string
let sale: string
let tender: string
let ann: string
let consignor: string

// biome-ignore lint/suspicious/noExplicitAny: responses are checked against the protocol by `ask`
async function call(path: string, body?: object, token = sam, method?: string): Promise<any> {
  const answer = await house.ask(path, { token, body, ...(method && { method }) })
  expect(answer.status, `${path}: ${answer.text}`).toBeLessThan(300)
  return answer.body
}

async function download(path: string, token = sam): Promise<Buffer> {
  const response = await fetch(house.server.url + path, { headers: { authorization: `Bearer ${token}` } })
  expect(response.status, path).toBe(200)
  return Buffer.from(await response.arrayBuffer())
}

async function sellAlone(token: string, terms: object, bid: object): Promise<string> {
  const { id } = await call('/auctions', { title: 'Alone', durationMs: 60_000, ...terms })
  await call('/bids', { auctionId: id, ...bid }, token)
  await call(`/auctions/${id}/close`, {})
  return id
}

async function open(): Promise<void> {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock, onFatal })
  house = await TestHouse.openOn(cluster, {
    clock,
    settings: { requestsPerSecond: 10_000, requestsBurst: 10_000 },
  })
  sam = await house.tokenFor('sam', 'seller')
}

async function close(): Promise<void> {
  await house.close()
  await cluster.close()
}

beforeAll(async () => {
  await open()
  await call('/house', { timeZone }, house.operatorToken)
  let bob = await house.tokenFor('bob', 'bidder')
  const registered = await call('/buyers', { name: '@Ann; Ñu', email: 'ann@example.org' })
  ann = registered.id
  consignor = (
    await call('/consignors', { name: 'Cy', commission: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  ).id
  const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 887.5, feePerLot: 100 }
  sale = (
    await call('/sales', {
      title: 'Gala',
      currency: 'USD',
      charges,
      deposit: { least: 100, multiple: 1_000 },
    })
  ).id
  const path = `/sales/${sale}`
  for (const [bidderId, token] of [
    [ann, registered.token],
    ['bob', bob],
  ]) {
    await call(`${path}/paddle`, {}, token)
    await call(`${path}/deposits`, {
      bidderId,
      kind: 'received',
      amount: 5_000,
      reference: `wire-${bidderId}`,
    })
  }
  await call(`${path}/deposits`, { bidderId: 'bob', kind: 'forfeited', amount: 300, reference: 'late' })
  await call(`${path}/deposits`, { bidderId: 'bob', kind: 'refunded', amount: 700, reference: 'back' })
  const donorFields = {
    donor: '+Dee',
    'Donor phone': '555-0101',
    'Móvil del donante': '555-0102',
    'Donor E-mail Address': 'dee@example.org',
    donor_address: '1 High St',
    'Courier phone': '555-0199',
  }
  const lots = [
    { title: awkward, openingBid: 100_000, private: { consignor: 'Cy' }, token: registered.token },
    { title: 'Returned', openingBid: 20_000, private: { consignor: 'Cy' }, token: registered.token },
    { title: 'Hamper', openingBid: 8_000, private: donorFields, token: bob },
    { title: 'Linked late', openingBid: 4_000, private: { consignor: 'Eve' }, token: bob },
    { title: 'Passed', openingBid: 100 },
  ]
  for (const [at, { token, ...terms }] of lots.entries()) {
    const { id } = await call(`${path}/lots`, { ...terms, lot: String(at + 1), durationMs: 60_000 })
    if (token) await call('/bids', { auctionId: id, amount: terms.openingBid }, token)
    await call(`/auctions/${id}/close`, {})
  }
  const addLine = (bidderId: string, kind: string, amount: number, more = {}) =>
    call(`${path}/invoice-lines`, { bidderId, kind, amount, ...more })
  await addLine(ann, 'shipping', 2_000, { taxable: true, description: awkward })
  await addLine(ann, 'donation', 10_000)
  await addLine('bob', 'discount', 500)
  await call(`${path}/invoice-lines/${(await addLine('bob', 'other', 900)).id}`, undefined, sam, 'DELETE')
  const [first] = (await call(`${path}/invoices`, { bidderId: ann })).invoices
  await call(`/invoices/${first.id}/payments`, {
    amount: first.balance,
    method: 'cheque',
    reference: awkward,
  })

  // A restart, ten minutes into the next local month. In UTC it is still the same month.
  await close()
  aheadMs += 1_200_000
  await open()
  bob = await house.tokenFor('bob', 'bidder')
  const returned = first.lines.filter(
    ({ kind, lot }: { kind: string; lot: string }) => lot === '2' || kind === 'shipping',
  )
  await call(`/invoices/${first.id}/credit-notes`, {
    reason: awkward,
    lines: returned.map(({ id }: { id: string }) => id),
  })
  await call(`/invoices/${first.id}/refunds`, { amount: 20_000, method: 'transfer' })
  await addLine(ann, 'other', 1_000)
  await call(`${path}/invoices`, {})
  const [bobs] = (await call(`${path}/invoices?bidderId=bob`)).invoices
  await call(`/invoices/${bobs.id}/credit-notes`, { reason: 'Scratched', amount: 1_000 })
  await call('/consignors', { name: 'Eve', commission: { bands: [{ from: 0, basisPoints: 500 }] } })
  await call(`${path}/settlement`, {})
  await call(`${path}/statements/${consignor}/expenses`, { description: awkward, amount: 1_500 })
  await call(`${path}/statements/${consignor}/payouts`, {
    amount: 50_000,
    method: 'transfer',
    reference: 'SEPA 1',
  })
  await addLine('bob', 'donation', 2_500)

  tender = await sellAlone(
    bob,
    { format: 'reverse', currency: 'KWD', openingBid: 2_000 },
    { amount: 1_000, kind: 'exact' },
  )
  const [owed] = (await call(`/auctions/${tender}/invoices`, {})).invoices
  await call(`/invoices/${owed.id}/payments`, { amount: 250, method: 'cash' })
  await sellAlone(
    bob,
    { currency: 'JPY', openingBid: 9_000_000_000_000_000 },
    { amount: 9_000_000_000_000_000 },
  )
  await sellAlone(
    bob,
    { currency: 'JPY', openingBid: 9_000_000_000_000_001 },
    { amount: 9_000_000_000_000_001 },
  )
})
afterAll(async () => {
  await close()
  rmSync(dataDir, { recursive: true, force: true })
})

const readRows = async (path: string, token?: string) =>
  parse<Record<string, string>>(await download(path, token), { columns: true, bom: true })

/** Runs hledger's strict checks, and returns the balances in minor units by "account currency". */
function checkJournal(input: Buffer): Record<string, bigint> {
  const run = (...args: string[]) =>
    execFileSync('hledger', ['-f', '-', ...args], { input, env: { ...process.env, LC_ALL: 'C.UTF-8' } })
  run('check', '--strict', 'ordereddates')
  const [, ...rows] = parse(run('balance', '--flat', '--no-total', '--layout=bare', '-O', 'csv'))
  return Object.fromEntries(
    rows.map(([account, currency, amount = '']) => [
      `${account} ${currency}`,
      BigInt(amount.replace('.', '')),
    ]),
  )
}

test.skipIf(!hasTool('hledger', 'hledger', ['--version']))(
  'hledger accepts the journals, and agrees with invoices and statements',
  async () => {
    const journal = await download(`/sales/${sale}/accounts?format=journal`)
    const balances = checkJournal(journal)
    const find = (account: string) => Number(balances[`${account} USD`] ?? 0n)
    const { invoices } = await call(`/sales/${sale}/invoices`)
    for (const id of [ann, 'bob']) {
      const own = invoices.filter(({ bidderId }: { bidderId: string }) => bidderId === id)
      const owed = own.reduce((sum: number, { balance }: { balance: number }) => sum + balance, 0)
      expect(owed).not.toBe(0)
      expect(find(`assets:receivable:${id}`)).toBe(owed)
    }
    const { statements } = await call(`/sales/${sale}/statements`)
    expect(statements.map(({ balance }: { balance: number }) => balance)).toEqual([38_500, 3_800])
    for (const { balance, consignorId } of statements)
      expect(find(`liabilities:consignors:${consignorId}`)).toBe(-balance)
    const others = [
      'income:commission',
      'income:sales',
      'income:shipping',
      'income:forfeited-deposits',
      'assets:money:deposits',
      'assets:uninvoiced:bob',
      'assets:transit',
      'liabilities:deposits:bob',
    ]
    expect(others.map(find)).toEqual([-10_200, -8_000, 0, -300, 9_300, 2_500, 0, 0])
    expect(journal.toString()).toContain('Sold: lot 1 =SUM(A1) , date:x / Sèvres, @Ann, Ñu')

    expect(
      checkJournal(
        await download(`/accounts-export?month=${secondMonth}&format=journal`, house.operatorToken),
      ),
    ).toMatchObject({
      'expenses:supplies KWD': 1_000n,
      'liabilities:suppliers:bob KWD': -750n,
      'assets:money:cash KWD': -250n,
      'income:sales JPY': -18_000_000_000_000_001n,
    })
    expect(
      checkJournal(await download('/accounts-export?month=2001-01&format=journal', house.operatorToken)),
    ).toEqual({})
  },
)

test("the months of the organisation's time zone add up to the sale", async () => {
  const auditor = await house.tokenFor('audrey', 'auditor')
  const whole = await readRows(`/sales/${sale}/accounts`, auditor)
  const months = []
  for (const month of [firstMonth, secondMonth]) {
    const rows = (await readRows(`/accounts-export?month=${month}`, auditor)).filter(
      (row) => row['sale'] === sale,
    )
    expect(new Set(rows.map(({ date }) => date?.slice(0, 7)))).toEqual(new Set([month]))
    months.push(...rows)
  }
  expect(months).toEqual(whole)
  expect(await download('/accounts-export', auditor)).toEqual(
    await download(`/accounts-export?month=${firstMonth}`, auditor),
  )
  expect(JSON.stringify(whole)).not.toContain('Ñu')
})

test("CSV and workbook have the same rows, and users' text is never a formula", async () => {
  const rows = await readRows(`/sales/${sale}/accounts`)
  expect(rows).toContainEqual(
    expect.objectContaining({
      account: 'assets:money:cheque',
      name: "'@Ann; Ñu",
      reference: `'${awkward}`,
      credit: '',
    }),
  )
  const { headers } = await fetch(`${house.server.url}/sales/${sale}/accounts?format=xlsx`, {
    headers: { authorization: `Bearer ${sam}` },
  })
  expect(headers.get('content-disposition')).toBe('attachment; filename="accounts-Gala.xlsx"')
  const [sheet] = await readWorkbook(await download(`/sales/${sale}/accounts?format=xlsx`))
  expect(
    sheet?.data
      .slice(1)
      .map(([, entry, account, debit, credit]) => [entry, account, Number(debit), Number(credit)]),
  ).toEqual(rows.map(({ account, credit, debit, entry }) => [entry, account, Number(debit), Number(credit)]))
})

test('totals agree with the invoices, and the workbook lists winners and donors', async () => {
  const { invoices } = await call(`/sales/${sale}/invoices`)
  const sum = (field: string) =>
    invoices.reduce((all: number, one: Record<string, number>) => all + (one[field] ?? 0), 0)
  expect(await call(`/sales/${sale}/totals`)).toMatchObject({
    lots: 5,
    sold: 3,
    unsold: 2,
    open: 0,
    sellThroughBasisPoints: 6_000,
    buyers: 2,
    hammer: 112_000,
    premium: 28_000,
    fee: 300,
    shipping: 0,
    donations: 12_500,
    other: 1_000,
    commission: 10_200,
    uninvoiced: 2_500,
    total: sum('total') - sum('credited') + 2_500,
    paid: sum('paid') - sum('refunded'),
    outstanding: sum('balance') + 2_500,
  })
  expect(await call(`/sales/${tender}/totals`)).toMatchObject({
    hammer: 1_000,
    total: 1_000,
    paid: 250,
    outstanding: 750,
  })
  const [winners, donors, totals] = await readWorkbook(await download(`/sales/${sale}/workbook`))
  expect(winners?.data).toHaveLength(4)
  expect(winners?.data[1]).toEqual([
    '1',
    awkward,
    1,
    '@Ann; Ñu',
    'ann@example.org',
    null,
    null,
    1_000,
    250,
    1,
    110.94,
    1_361.94,
    null,
    invoices[0].number,
    'paid',
    0,
    1_361.94,
  ])
  expect(donors?.data.slice(1).map((row) => [row[0], row[2], row[6]])).toEqual([
    // Sold for 80, less the hammer price's share of Bob's discount and allowance.
    ['+Dee', 'lot', 68.79],
    ['@Ann; Ñu', 'money', 100],
    ['bob', 'money', 25],
  ])
  expect(donors?.data.slice(0, 3).map((row) => [row[1], row[7], row[8]])).toEqual([
    ['E-mail', 'Phone', 'Address'],
    ['dee@example.org', '555-0101, 555-0102', '1 High St'],
    ['ann@example.org', null, null],
  ])
  expect(totals?.data).toContainEqual(['Sell-through rate (%)', 60])
})

test('the export tables copy the purchases', async () => {
  const bills: Record<string, unknown>[] = []
  for (let after: string | undefined = '0'; after !== undefined;) {
    const { columns, next, rows } = await call(
      `/exports/bills?after=${after}`,
      undefined,
      house.operatorToken,
    )
    for (const row of rows)
      bills.push(Object.fromEntries(columns.map((name: string, at: number) => [name, row[at]])))
    after = next
  }
  expect(bills.filter(({ auction }) => auction === `${sale}:2`)).toMatchObject(
    ['sold', 'undone'].map((what) => ({
      what,
      buyer: ann,
      premium: 5_000,
      tax: 2_219,
      consignor,
      commission: 2_000,
    })),
  )
  expect(bills.find(({ auction }) => auction === tender)).toMatchObject({
    buyer: 'sam',
    payer: 'sam',
    seller: 'bob',
    payee: 'bob',
    commission: null,
  })
})

test('only staff and auditors read the accounts, bad parameters are named, and a removed sale keeps its accounts', async () => {
  const other = await house.tokenFor('oscar', 'seller')
  for (const rest of ['accounts', 'totals', 'workbook'])
    expect((await house.ask(`/sales/${sale}/${rest}`, { token: other })).status).toBe(404)
  expect((await house.ask(`/accounts-export?month=${firstMonth}`, { token: sam })).status).toBe(403)
  for (const [query, name] of [
    ['month=2026-13', 'month'],
    ['month=2026-12&format=pdf', 'format'],
  ])
    expect(await house.ask(`/accounts-export?${query}`, { token: house.operatorToken })).toMatchObject({
      status: 400,
      body: { detail: expect.stringContaining(String(name)) },
    })
  const before = await readRows(`/sales/${sale}/accounts`)
  await call(`/sales/${sale}`, undefined, sam, 'DELETE')
  expect(await readRows(`/sales/${sale}/accounts`)).toEqual(before)
  expect(await call(`/sales/${sale}/totals`)).not.toHaveProperty('sellThroughBasisPoints')
})
