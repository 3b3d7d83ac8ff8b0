/** Tests the output and exit codes of the exchange commands against a real server. */
import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { openMarket } from '../../server/testing/market.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { until } from '../../tests/support/until.ts'
import { type Ran, startVerb } from './testing/harness.ts'

let house: TestHouse

beforeAll(async () => {
  house = await TestHouse.open()
})
afterAll(() => house.close())

const start = (...argv: string[]) => startVerb([...argv, '--url', house.server.url, '--data', house.dataDir])
const martillo = (...argv: string[]): Promise<Ran> => start(...argv).ended
const done = async (...argv: string[]): Promise<string> => {
  const { code, stderr, stdout } = await martillo(...argv)
  expect([code, stderr], argv.join(' ')).toEqual([0, expect.not.stringContaining('refused')])
  return stdout
}

it('a market is opened, traded in and shown, in units of its currency', async () => {
  await done('market', 'create', 'nyx', '--fees-to', 'house')
  await done(
    'market',
    'book',
    'nyx:gold',
    '--base',
    'GOLD',
    '--quote',
    'USD',
    '--tick',
    '0.05',
    '--taker-ppm',
    '1000',
  )
  const subjects: string[] = []
  for (const name of ['ana', 'bo']) {
    const { stdout } = await martillo('buyer', 'add', '--name', name, '--json')
    const { id, token } = JSON.parse(stdout) as { id: string; token: string }
    subjects.push(token)
    await done('market', 'account', 'nyx', id)
    await done('market', 'deposit', 'nyx', id, '1000.00', 'USD', '--id', `${name}-usd`)
    await done('market', 'deposit', 'nyx', id, '50', 'GOLD', '--id', `${name}-gold`)
  }
  const [ana, bo] = subjects as [string, string]
  expect(await done('market', 'phase', 'nyx:gold', 'continuous')).toBe('done\n')
  const shown = start('book', 'nyx:gold')
  await until('the book', () => shown.stdout().includes('continuous  buyers -  sellers -'))

  expect(
    await done('order', 'sell', 'nyx:gold', '10', '--price', '12.50', '--number', '1', '--token', ana),
  ).toBe('order 1: 10 lots resting\n')
  await until('the book', () => shown.stdout().includes('sellers 10 at 12.50'))
  expect(await done('order', 'buy', 'nyx:gold', '4', '--price', '13', '--number', '1', '--token', bo)).toBe(
    'order 1: bought 4 lots at an average of 12.50 USD, total 50.00 USD, fee 0.05 USD\n',
  )
  await until('the book', () => shown.stdout().includes('buy 4 at 12.50'))
  shown.interrupt()
  expect((await shown.ended).code).toBe(0)

  const list = await done('order', 'list', 'nyx', '--token', ana)
  expect(list).toMatch(/GOLD +40 +6\n/)
  expect(list).toMatch(/USD +1050.00 +0.00\n/)
  expect(list).toMatch(/1 +18 \(command line\) +nyx:gold +sell +6 +12.50\n/)
  expect(await done('stream', 'account', '--token', bo)).toContain('order 1: 4 at 12.50, fee 0.05, 0 left')
  expect(await done('stream', 'book/nyx:gold')).toContain('traded 4 at 12.50')
  expect(await done('market', 'list')).toMatch(/nyx:gold +12.50 +USD +continuous\n/)
  expect(await done('order', 'cancel', 'nyx:gold', '1', '--token', ana)).toBe('cancelled\n')

  const file = join(house.dataDir, 'quotes.txt')
  writeFileSync(
    file,
    '# both sides\nbuy 3 12.40 day\nsell 2 12.60 gtc post-only\nreplace 2 1 12.35\n\ncancel 3\n',
  )
  const batch = ['order', 'batch', 'nyx:gold', file, '--token', ana] as const
  expect(await martillo(...batch)).toMatchObject({
    code: 0,
    stdout: '2: 3 lots resting\n3: 2 lots resting\n4: replaced, 1 lot resting\n3: cancelled\n',
  })
  writeFileSync(file, 'buy 3 12.40\nbuy three 12.40\n')
  expect(await martillo(...batch)).toMatchObject({ code: 2, stderr: expect.stringContaining(`${file}:2: `) })

  // Sixty fills are more than the first read of the stream covers.
  writeFileSync(file, `${'sell 1 12.50\n'.repeat(30)}${'sell 1 13\n'.repeat(30)}`)
  await done(
    'market',
    'deposit',
    'nyx',
    JSON.parse(await done('order', 'list', 'nyx', '--token', ana, '--json')).subject,
    '50',
    'GOLD',
    '--id',
    'more',
  )
  await done(...batch)
  const buy = (token: string, lots: string) =>
    done('order', 'buy', 'nyx:gold', lots, '--price', '13', '--force', 'ioc', '--token', token)
  expect(await buy(ana, '1')).toContain(
    'bought nothing; 1 lot cancelled (you would have traded with yourself)',
  )
  expect(await buy(bo, '63')).toMatch(
    /bought 60 lots at an average of 12.75 USD, total 765.00 USD, fee 0.7\d USD; 3 lots cancelled/,
  )
  expect(await buy(bo, '3')).toContain(
    'bought nothing; 3 lots cancelled (no immediate match at 13.00 USD or better)',
  )

  writeFileSync(file, 'sell 2 14\nreplace 10 2 12.35')
  expect(await done('order', 'batch', 'nyx:gold', file, '--number', '10', '--token', bo)).toMatch(
    /11: replaced, traded 1 lot at an average of 12.35 USD.*; 1 lot resting/,
  )

  const refused = await martillo('order', 'buy', 'nyx:gold', '1', '--price', '12.51', '--token', bo)
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('not on a tick')])
  const retried = await martillo(
    'order',
    'buy',
    'nyx:gold',
    '1',
    '--price',
    '12.51',
    '--number',
    '12',
    '--token',
    bo,
  )
  expect([retried.code, retried.stdout]).toEqual([1, expect.stringMatching(/already used; refused, .*tick/)])
  expect((await martillo('order', 'buy', 'nyx:gold', '1', '--price', '1,250', '--token', bo)).code).toBe(2)
})

it('recorded flow gives the report that is known, and says where it does not', async () => {
  const add = (id: number, side: string, qty: number, price: number, ioc = false) => {
    return { type: 'new', side, ioc, qty, id, price }
  }
  const about = (type: string, id: number, qty = 0, price = 0) => {
    return { type, side: 'buy', ioc: false, qty, id, price }
  }
  const messages = [
    ...[add(1, 'buy', 10, 100), add(2, 'buy', 5, 101), add(3, 'sell', 12, 100, true), about('cancel', 2)],
    ...[
      about('modify', 1, 4, 99),
      about('modify', 9, 1, 1),
      add(4, 'sell', 7, 99),
      add(5, 'buy', 9, 99, true),
    ],
    ...[about('cancel', 1), add(6, 'sell', 1, 200), add(7, 'sell', 2, 200), about('cancel', 6)],
  ]
  const report = [
    ...['0,0,0,1,100,10', '0,1,0,2,101,5', '0,2,1,3,100,12', '1,2,101,5,2,3', '1,2,100,7,1,3', '4,3,2'],
    ...[
      '3,4,0,1,99,4',
      '5,5,9',
      '0,6,1,4,99,7',
      '1,6,99,4,1,4',
      '0,7,0,5,99,9',
      '1,7,99,3,4,5',
      '2,7,0,5,99',
    ],
    ...['4,8,1', '0,9,1,6,200,1', '0,10,1,7,200,2', '2,11,1,6,200'],
  ]
  const sha256 = createHash('sha256').update(report.join('\n')).digest('hex')
  const file = join(house.dataDir, 'flow.jsonl')
  const cases = [
    { name: 'right', messages, sha256 },
    // Cancels an order that does not exist.
    { name: 'nothing', messages: [about('cancel', 999)] },
    { name: 'wrong', messages: messages.slice(1), sha256 },
  ]
  writeFileSync(file, cases.map((one) => JSON.stringify(one)).join('\n'))
  const { code, stderr, stdout } = await martillo('exchange', 'replay', file, '--json', '--speed', '5000')
  expect([code, stderr]).toEqual([1, expect.stringContaining('1 of 3 results are wrong')])
  const [right, , wrong] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as object)
  expect(right).toMatchObject({ name: 'right', messages: 12, trades: 4, sha256, isRight: true })
  expect(wrong).toMatchObject({ name: 'wrong', expected: sha256, isRight: false })
  writeFileSync(file, 'no flow')
  expect((await martillo('exchange', 'replay', file)).code).toBe(2)
})

it('ORDER9 `order cancel` finds an order in any session, and asks if several have its number', async () => {
  const bookId = await openMarket(house)
  const token = await house.tokenFor('ann', 'bidder')
  const target = ['--url', house.server.url, '--data', house.dataDir, '--token', token]
  const cancel = (prompt?: () => Promise<string>) =>
    startVerb(['order', 'cancel', bookId, '1', ...target], {}, prompt).ended
  const listSessions = async () =>
    (await house.call(token, 'showOwnAccount', { market: bookId.replace(':gold', '') })).orders.map(
      ({ session }) => session,
    )
  for (const session of [['--session', '0'], ['--session', '17'], []])
    await done('order', 'sell', bookId, '1', '--price', '10', '--token', token, ...session)

  expect(await cancel()).toMatchObject({ code: 2, stderr: expect.stringContaining('17 (page)') })
  expect(await listSessions()).toEqual([0, 17, 18])
  expect(await cancel(async () => '18')).toMatchObject({ code: 0 })
  await done('order', 'cancel', bookId, '1', '--session', '0', '--token', token)
  expect(await listSessions()).toEqual([17])
  expect([(await cancel()).code, (await cancel()).code]).toEqual([0, 1])
})

it('ORDER9 a repeated `--number` places nothing if its first attempt went to session 0', async () => {
  const bookId = await openMarket(house)
  const token = await house.tokenFor('ann', 'bidder')
  const file = join(house.dataDir, 'repeated.txt')
  writeFileSync(file, 'sell 1 11\n')
  const sell = ['order', 'sell', bookId, '1', '--price', '10', '--token', token, '--number']
  const batch = ['order', 'batch', bookId, file, '--token', token, '--number']
  await done(...sell, '1', '--session', '0')
  await done(...batch, '2', '--session', '0')

  await done(...sell, '1')
  await done(...batch, '2')
  await done(...sell, '3')

  const { orders } = await house.call(token, 'showOwnAccount', { market: bookId.replace(':gold', '') })
  expect(orders.map(({ number, session }) => `${session}/${number}`)).toEqual(['0/1', '0/2', '18/3'])
})

it('ORDER9 the repeat of a batch that session 0 refused in part places nothing', async () => {
  const bookId = await openMarket(house)
  const token = await house.tokenFor('ann', 'bidder')
  const file = join(house.dataDir, 'partly.txt')
  writeFileSync(file, 'sell 1 11\nsell 1 12\n')
  const first = ['--token', token, '--number', '1']
  await done('order', 'sell', bookId, '1', '--price', '10', ...first, '--session', '0')

  for (const session of [['--session', '0'], []])
    expect(await martillo('order', 'batch', bookId, file, ...first, ...session)).toMatchObject({ code: 1 })

  const { orders } = await house.call(token, 'showOwnAccount', { market: bookId.replace(':gold', '') })
  expect(orders.map(({ number, session }) => `${session}/${number}`)).toEqual(['0/1', '0/2'])
})

it.for(['sell', 'batch'])(
  "ORDER9 a new `order %s --number` goes to the command line's session, although session 0 has used the number",
  async (verb) => {
    const bookId = await openMarket(house)
    const token = await house.tokenFor('ann', 'bidder')
    const file = join(house.dataDir, 'new.txt')
    writeFileSync(file, 'sell 1 11\n')
    const first = ['--token', token, '--number', '1']
    await done('order', 'sell', bookId, '1', '--price', '10', ...first, '--session', '0')

    await done('order', verb, bookId, ...(verb === 'sell' ? ['1', '--price', '11'] : [file]), ...first)

    const { orders } = await house.call(token, 'showOwnAccount', { market: bookId.replace(':gold', '') })
    expect(orders.map(({ number, session }) => `${session}/${number}`)).toEqual(['0/1', '18/1'])
  },
)
