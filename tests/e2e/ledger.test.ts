/**
 * Verifies a real cluster's ledger proofs with the command line and, if it is installed, in Chromium.
 * `TEST_FLIPS` sets the number of bytes that are corrupted.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { nodePrimitives, sha256 } from '../../lib/runtime/signatures.ts'
import { readCheckpoint, readPolicy } from '../../protocol/ledger/checkpoint.ts'
import { readReceipt } from '../../protocol/ledger/entry.ts'
import { leafHash } from '../../protocol/ledger/merkle.ts'
import { verifyText } from '../../protocol/ledger/verify.ts'
import { answerFault } from '../../server/testing/answer-check.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { TestCluster } from '../support/cluster.ts'
import { call, martillo, removeFolder, succeeded, temporaryFolder, until } from '../support/processes.ts'

const cases = Number(process.env['TEST_FLIPS'] ?? 1_000)
const hasBrowser = hasChromium()
const folder = temporaryFolder()
const pathOf = (name: string): string => join(folder, name)
const tokens: Record<string, string> = { nobody: '' }
const ids = { sale: '', sold: '', cancelled: '', running: '', ann: '' }
let cluster: TestCluster
let url: string
let keys: string
let browser: Browser | undefined

async function ask(who: string, path: string, body?: object, key?: string) {
  const method = body === undefined ? 'GET' : 'POST'
  const options = { body, key: key ?? crypto.randomUUID(), ...(tokens[who] && { token: tokens[who] }) }
  for (;;) {
    const answer = await call(url, method, path, options)
    expect(answerFault({ method, path, ...answer })).toBeUndefined()
    if (answer.status !== 503) return answer
  }
}
async function must(...request: Parameters<typeof ask>): Promise<Record<string, string>> {
  const { body, status } = await ask(...request)
  expect(status, JSON.stringify(body)).toBeLessThan(300)
  return body as Record<string, string>
}
const run = (who: string, ...args: readonly string[]) =>
  martillo([...args, '--url', url, '--token', tokens[who] as string])
const verify = (...paths: readonly string[]) => martillo(['verify', ...paths, '--key', pathOf('keys')])
const verified = (text = '') => verifyText(nodePrimitives, readPolicy(sha256, keys), text)
const audit = async (who: string, id: string): Promise<string> =>
  succeeded(await run(who, 'audit', id)).stdout

async function holdSale(): Promise<void> {
  const terms = { title: 'A ship’s clock', tags: ['clocks'], openingBid: 1_000, durationMs: 3_600_000 }
  const bid = (who: string, auctionId: string, amount: number) => must(who, '/bids', { auctionId, amount })
  ids.sale = (await must('sam', '/sales', { title: 'Spring sale' }))['id'] as string
  for (const who of ['ann', 'bob']) await must(who, `/sales/${ids.sale}/paddle`, {})
  ids.sold = (await must('sam', `/sales/${ids.sale}/lots`, { ...terms, lot: '1', reserve: 1_234 }))[
    'id'
  ] as string
  ids.cancelled = (await must('sam', `/sales/${ids.sale}/lots`, { ...terms, lot: '2' }))['id'] as string
  ids.running = (await must('sam', '/auctions', terms))['id'] as string
  await bid('ann', ids.sold, 5_000)
  await bid('bob', ids.sold, 987_654)
  await bid('ann', ids.cancelled, 2_000)
  await bid('ann', ids.running, 876_543)
  await must('sam', `/auctions/${ids.sold}/close`, {})
  await must('olga', `/auctions/${ids.cancelled}/cancel`, { reason: 'It is a forgery' }, 'ticket-77')
}

beforeAll(async () => {
  cluster = await TestCluster.open({ nodes: 3, servers: 1, env: { MARTILLO_GROUP_COUNT: '2' } })
  url = cluster.serverUrls[0] as string
  tokens['operator'] = cluster.operatorToken()
  for (const [subject, role] of Object.entries({
    sam: 'seller',
    bob: 'bidder',
    cyd: 'bidder',
    olga: 'operator',
    aude: 'auditor',
  }))
    tokens[subject] = (await must('operator', '/tokens', { subject, roles: [role] }))['token'] as string
  await must('operator', '/marketplace/sellers', { subject: 'sam', name: 'sam', vouched: true })
  const { id = '', token = '' } = await must('nobody', '/buyers', {
    name: 'Ann Smith',
    interests: ['clocks'],
  })
  ids.ann = id
  tokens['ann'] = token
  await until(
    'the keys of all nodes',
    async () => (await must('nobody', '/ledger'))['policy']?.split('node-').length === 4,
  )
  keys = succeeded(await run('ann', 'ledger', 'keys')).stdout
  writeFileSync(pathOf('keys'), keys)
  succeeded(await run('ann', 'ledger', 'checkpoint', '--keep', pathOf('checkpoint')))
  await holdSale()
  succeeded(await run('aude', 'audit', ids.sale, '--export', pathOf('sale')))
})
afterAll(async () => {
  await browser?.close()
  await cluster?.close()
  removeFolder(folder)
})

test('`ledger keys --note` prints a key that verifies the plain signature of a checkpoint', async () => {
  const noteKeys = succeeded(await run('ann', 'ledger', 'keys', '--note'))
    .stdout.trim()
    .split('\n')
  const { origins } = readPolicy(sha256, keys)
  expect(noteKeys).toHaveLength(origins.length * 3)
  const { checkpoint, signatures, text } = readCheckpoint(readFileSync(pathOf('checkpoint'), 'utf8'))
  const signature = Buffer.from(signatures.find(({ name }) => name === checkpoint.origin)?.bytes ?? [])
  const prefix = `${checkpoint.origin}+${signature.toString('hex', 0, 4)}+`
  const key = Buffer.from(
    noteKeys.find((one) => one.startsWith(prefix))?.slice(prefix.length) ?? '',
    'base64',
  )
  expect(key[0]).toBe(1)
  expect(await nodePrimitives.verify(key.subarray(1), Buffer.from(text), signature.subarray(4))).toBe(true)
})

test('LEDGER7: anybody gets a receipt, its bidder alone the secrets, and the public tile has its leaf', async () => {
  const receipt = async (who: string, more = '') =>
    (await must(who, `/auctions/${ids.sold}/receipt?seq=3${more}`))['text'] ?? ''
  const shown = async (who: string, more?: string) => {
    const event = (await verified(await receipt(who, more))).entries[0]?.event
    return [event?.['bidderId'], event?.['amount']]
  }
  expect(await shown('bob')).toEqual(['bob', 987_654])
  expect(await shown('bob', '&disclose=amount')).toEqual([undefined, 987_654])
  for (const who of ['nobody', 'ann', 'sam', 'olga']) expect(await shown(who)).toEqual([undefined, undefined])
  const { checkpoint, entry } = readReceipt(await receipt('nobody'))
  const ledger = `/ledger/${readCheckpoint(checkpoint).checkpoint.origin.at(-1)}`
  const tile = await (await fetch(`${url}${ledger}/tile/0/000.p/${entry.index + 1}`)).arrayBuffer()
  expect(Buffer.from(tile).subarray(-32)).toEqual(leafHash(sha256, entry.leaf))
  for (const path of [
    '/tile/0/000',
    '/tile/9/000.p/1',
    '/tile/0/000.p/0',
    '/tile/0/x000/000.p/1',
    '/consistency?from=2&to=1',
    '9/checkpoint',
  ])
    expect((await ask('nobody', ledger + path)).status, path).toBe(404)
  expect((await ask('nobody', `/auctions/${ids.sold}/receipt?seq=99`)).status).toBe(404)
})

test('LEDGER8, LEDGER9: why a bid lost, and the exit codes of martillo verify', async () => {
  const why = succeeded(await run('ann', 'receipt', ids.sold, '--why'))
  expect(why.stderr).toContain('rule BID5')
  writeFileSync(pathOf('rival'), why.stdout.replaceAll('\n', '\r\n'))
  const { stdout } = succeeded(await verify(pathOf('rival'), pathOf('sale')))
  expect(stdout).toMatch(/proven #\d+ .* bid_placed bidder=bidder-2 price=5100/)
  expect(stdout).toContain(`${ids.sold} replays by its rules: 2 bids, sold to bidder-2 at 5100`)
  expect(stdout).toContain(`${ids.cancelled} replays by its rules: 1 bids, cancelled`)
  writeFileSync(pathOf('changed'), readFileSync(pathOf('sale'), 'utf8').replace('forgery', 'bargain'))
  expect(await verify(pathOf('changed'))).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/line \d+: leaf \d+ is not in/),
  })
  expect((await verify(pathOf('missing'))).code).toBe(2)
  expect((await martillo(['verify', pathOf('sale')])).code).toBe(2)
})

/** The bundle with one byte changed, and the number of its line. */
function flipped(random: Random) {
  const bytes = readFileSync(pathOf('sale'))
  const at = random.below(bytes.length)
  bytes[at] = (bytes[at] as number) ^ (1 + random.below(255))
  return { bytes, line: bytes.toString('latin1', 0, at).split('\n').length }
}

test('LEDGER9: every changed byte of a bundle is found at its line, and so is every line that is removed', async () => {
  const random = new Random(1)
  for (let at = 0; at < cases; at++) {
    const { bytes, line } = flipped(random)
    await expect(verified(bytes.toString())).rejects.toThrow(`line ${line}:`)
  }
  const lines = readFileSync(pathOf('sale'), 'utf8').trim().split('\n')
  for (const at of lines.keys())
    await expect(verified(lines.toSpliced(at, 1).join('\n'))).rejects.toThrow('line')
})

test('AUDIT1, AUDIT2: any id is found; secrets are for auditors, and maxima only after the close', async () => {
  for (const id of ['olga', 'ticket-77'])
    expect(await audit('aude', id)).toContain(
      'cancel_auction actor=olga role=operator reason="It is a forgery"',
    )
  const ofAnn = await audit('aude', ids.ann)
  expect(ofAnn.match(/bid_placed .*/g)).toEqual(
    [/amount=5000/, /amount=2000/, /bidderId=\S+ price/].map((one) => expect.stringMatching(one)),
  )
  expect(await audit('olga', ids.sold)).not.toMatch(/amount=|reserve=1234|bidderId/)
  expect(
    JSON.parse(succeeded(await run('aude', 'audit', ids.sold, '--fairness', '--json')).stdout).bids,
  ).toHaveLength(2)
  for (const who of ['ann', 'sam'])
    expect((await ask(who, `/ledger/0/audit/${ids.sold}?size=1`)).status).toBe(403)
  expect((await ask('aude', `/auctions/${ids.running}/cancel`, {})).status).toBe(403)
})

test('AUDIT1: pages of one entry give what one page gives', async () => {
  const [head] = (await verified(readFileSync(pathOf('sale'), 'utf8'))).checkpoints
  const path = `/ledger/${head?.origin.at(-1)}/audit/${ids.sold}?size=${head?.size}`
  const pages: unknown[] = []
  for (let after: string | undefined = '0'; after !== undefined;) {
    const page = await must('aude', `${path}&limit=1&after=${after}`)
    pages.push(page['entries'])
    after = page['next']
  }
  expect(pages.flat()).toHaveLength(8)
  expect(JSON.stringify(pages)).toContain('note_amounts')
  expect(pages.flat()).toEqual((await must('aude', path))['entries'])
})

async function pageOf(who: string, path: string): Promise<Page> {
  browser ??= await openChromium()
  const page = await (await browser.newContext()).newPage()
  page.setDefaultTimeout(60_000)
  await page.addInitScript({
    content: `localStorage.setItem('martillo.identity', ${JSON.stringify(JSON.stringify({ token: tokens[who] }))})`,
  })
  await page.goto(url + path)
  return page
}

test.runIf(hasBrowser)(
  'AUDIT3: the page shows who cancelled, when and why, proven; a server that lies is caught',
  async () => {
    const page = await pageOf('aude', '/audit')
    await page.getByLabel('Id', { exact: true }).fill(ids.cancelled)
    await page.keyboard.press('Enter')
    const line = page.getByRole('listitem').filter({ hasText: 'cancel_auction' })
    await expect
      .poll(() => line.textContent())
      .toMatch(/\d{4}-.* UTC.*Verified.*olga.*operator.*It is a forgery/)
    const [saved] = await Promise.all([
      page.waitForEvent('download'),
      page.getByText('Export with proofs').click(),
    ])
    expect((await verified(readFileSync(await saved.path(), 'utf8'))).entries).toHaveLength(6)
    await page.route('**/ledger/*/audit/**', async (route) =>
      route.fulfill({ body: (await (await route.fetch()).text()).replace('olga', 'oleg') }),
    )
    await page.reload()
    await expect.poll(() => line.textContent()).toMatch(/Not verified.*oleg/)
    const bidder = await pageOf('ann', `/#/auction/${ids.sold}`)
    await bidder.getByRole('link', { name: 'Your receipt' }).click()
    await bidder.getByText('A later bid beat your limit. (Rule BID5)').waitFor()
  },
)

test.runIf(hasBrowser)('LEDGER9: the browser agrees with the command line, offline', async () => {
  const page = await pageOf('ann', '/verify')
  await page.getByLabel('Trusted keys').fill(keys)
  await page.context().setOffline(true)
  const random = new Random(2)
  for (let at = 0; at <= cases / 100; at++) {
    const buffer = at === 0 ? readFileSync(pathOf('sale')) : flipped(random).bytes
    await page
      .getByLabel('Receipt or bundle')
      .setInputFiles({ name: `${at}.jsonl`, mimeType: 'text/plain', buffer })
    await page.getByRole('button', { name: 'Check the proof' }).click()
    const verdict = await verified(buffer.toString()).then(
      () => 'Verified. Signed by',
      ({ message }) => `Verification failed: ${message}`,
    )
    await page.getByText(verdict).waitFor()
  }
})

test('AUDIT4, LEDGER11: after an erasure and with a node down, the ledger still extends what a witness kept', async () => {
  const data = async () => JSON.parse(succeeded(await run('ann', 'buyer', 'export', ids.ann)).stdout)
  expect(await data()).toMatchObject({ name: 'Ann Smith', events: { length: 2 } })
  expect((await ask('bob', `/buyers/${ids.ann}/data`)).status).toBe(403)
  const leader = await cluster.untilLed()
  await leader.stop()
  const { stdout } = succeeded(await verify(leader.dataDir, pathOf('sale')))
  expect(stdout).toMatch(/events match the ledger .* are as signed/)
  succeeded(await run('olga', 'buyer', 'remove', ids.ann))
  expect(await data()).not.toHaveProperty('name')
  expect(await audit('aude', ids.ann)).toContain('remove_buyer actor=olga')
  const witness = () =>
    run('ann', 'ledger', 'checkpoint', '--keep', pathOf('checkpoint'), '--key', pathOf('keys'))
  succeeded(await witness())
  writeFileSync(pathOf('checkpoint'), readFileSync(pathOf('checkpoint'), 'utf8').replace(/\n\d+\n/, '\n3\n'))
  expect(await witness()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('first 3 events were changed'),
  })
})

test('UNDO1 the offline audit replays a lot whose bids were removed and retracted', async () => {
  const { id: saleId = '' } = await must('sam', '/sales', { title: 'A corrected sale', mode: 'live' })
  for (const who of ['cyd', 'bob']) await must(who, `/sales/${saleId}/paddle`, {})
  const { id: auctionId } = await must('sam', `/sales/${saleId}/lots`, {
    lot: '1',
    title: 'A stool',
    openingBid: 5_000,
  })
  const act = (name: string, body = {}) => must('sam', `/auctions/${auctionId}/${name}`, body)
  await act('open')
  await must('cyd', '/bids', { auctionId, amount: 500_000 })
  for (const amount of [6_200, 60_000, 70_000]) await act('floor-bid', { amount })
  await act('remove-bids', { bidderId: 'cyd', reason: 'Mistyped' })
  await act('retract-bid')
  await act('retract-bid')
  expect(await act('hammer', { paddle: 2 })).toMatchObject({ hammerPrice: 6_200 })
  succeeded(await run('aude', 'audit', saleId, '--export', pathOf('corrected')))
  expect(succeeded(await verify(pathOf('corrected'))).stdout).toContain('paddle-2')
})
