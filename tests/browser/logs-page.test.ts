/**
 * Follows one request through the logs of all components: on the logs page in Chromium, and on the command
 * line across processes.
 */
import { once } from 'node:events'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { apiOf } from '../../clients/core/api/index.ts'
import type { RequestId } from '../../protocol/ids.ts'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { TestCluster } from '../support/cluster.ts'
import {
  call,
  freePort,
  localEnv,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'
import { startReceiver } from '../support/webhook-receiver.ts'

const terms = { title: 'A clock', tags: ['clocks'], openingBid: 100, buyNow: 1_250, durationMs: 3_600_000 }
const hasTools = hasChromium() && hasPostgres
const patience = { timeout: 60_000, interval: 300 }

async function buyerAt(url: string) {
  const receiver = await startReceiver((_, response) => response.writeHead(204).end())
  onTestFinished(() => receiver.stop())
  return await houseHttp(url).registerBuyer({
    name: 'Ada',
    interests: ['clocks'],
    endpoint: receiver.endpoint('ada'),
  })
}

test.runIf(hasTools)(
  'LOG6, LOG9 /logs follows a frame through server, state, notifier and after-sale',
  async () => {
    const dataDir = temporaryFolder()
    // The database server may run as another user.
    chmodSync(dataDir, 0o755)
    const house = await startHouse({
      dataDir,
      args: ['--after-sale'],
      env: { ...localEnv, MARTILLO_LOG_REQUESTS: 'all', MARTILLO_PROVIDERS: 'simulated' },
    })
    onTestFinished(() => house.stop().then(() => removeFolder(dataDir)))
    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const operator = houseHttp(house.url, house.operatorToken())
    const { token } = await buyerAt(house.url)
    const mine = await operator.createAuction(terms)
    const other = await operator.createAuction(terms)
    const socket = new WebSocket(`${house.url}/ws`, ['martillo.v1.json', `bearer.${token}`])
    onTestFinished(() => socket.terminate())
    await once(socket, 'message')
    const requestId = '<b>buy&1?</b>'
    socket.send(JSON.stringify({ type: 'buy_now', id: 1, auctionId: mine.id, requestId }))
    socket.send(JSON.stringify({ type: 'buy_now', id: 2, auctionId: other.id, requestId: 'another' }))

    const page = await browser.newPage()
    page.setDefaultTimeout(patience.timeout)
    const errors: Error[] = []
    page.on('pageerror', (error) => errors.push(error))
    await page.goto(`${house.url}/logs`)
    await page.getByText('This page is for operators and auditors.').waitFor()
    await page.evaluate(
      `localStorage.setItem('martillo.identity', '${JSON.stringify({ token: house.operatorToken() })}')`,
    )
    await page.reload()
    await page.getByRole('link', { name: requestId }).click()
    await page.getByRole('link', { name: 'another' }).waitFor({ state: 'detached' })
    const lines = page.locator('.log-line')
    for (const hasText of [
      /server.*buy_now.*accepted/,
      /state.*commit/,
      /notifier.*webhook.*=204/,
      /after-sale.*Delivered/,
    ])
      await lines.filter({ hasText }).first().waitFor()
    const { orders } = await operator.saleOrders({ auction: mine.id })
    const orderIds = (await lines.allInnerTexts()).join().match(/(?<=orderId=)\w+/g)
    expect([...new Set(orderIds)]).toEqual([orders[0]?.id])

    await page.getByLabel('Request or trace id').fill('')
    await page.getByRole('button', { name: 'Search the logs' }).click()
    for (let lot = 1; lot <= 90; lot++) await operator.createAuction(terms)
    await page.getByText('Only the newest lines are shown').waitFor()
    await expect.poll(() => lines.count()).toBe(200)
    await page.setViewportSize({ width: 390, height: 800 })
    expect(await page.evaluate('document.documentElement.scrollWidth <= window.innerWidth')).toBe(true)

    await page.goto(`${house.url}/reports`)
    await page.getByRole('button', { name: 'Menu: Office' }).click()
    const findEntry = (name: string) => page.getByRole('dialog').getByRole('link', { name, exact: true })
    expect(await findEntry('Audit').getAttribute('href')).toBe('#/audit/house')
    expect(await findEntry('Logs').getAttribute('href')).toBe('#/logs')
    await findEntry('Reports').click()
    await page.getByText('No report has run').waitFor()
    const where = ['--url', house.url, '--data', dataDir, '--folder', join(dataDir, 'reports')]
    succeeded(
      await martillo([
        'reports',
        'run',
        'buyers',
        '--month',
        '2024-11',
        '--format',
        'parquet,pdf,xlsx',
        ...where,
      ]),
    )
    await page.locator('.report-run', { hasText: /buyers-2024-11\.xlsx.*Finished/ }).waitFor()
    const keys = join(dataDir, 'house.keys')
    const file = join(dataDir, 'reports/buyers-2024-11.pdf')
    writeFileSync(keys, (await operator.get<{ policy: string }>('/ledger')).policy)
    succeeded(await martillo(['reports', 'verify', file, '--key', keys]))
    const manifest = readFileSync(`${file}.manifest.json`, 'utf8')
    writeFileSync(`${file}.manifest.json`, manifest.replace('\\n', '\\n1'))
    expect((await martillo(['reports', 'verify', file, '--key', keys])).stdout).toContain(
      'checkpoint is not proven',
    )
    await apiOf(operator).noteReportRun({
      body: {
        file: 'bids-2024-11.csv',
        state: 'throttled',
        rows: 1_200_000,
        bytes: 160e6,
      },
    })
    await page.locator('.report-run', { hasText: /Throttled.*1,200,000 · 160 MB/ }).waitFor()
    expect(errors).toEqual([])
  },
)

test('LOG5, LOG6, LOG7 martillo logs follows an act across processes, and a bid logs nothing by default', async () => {
  const ports: Record<string, number> = {
    'node-1': await freePort(),
    notifier: await freePort(),
    dead: await freePort(),
  }
  const peers = Object.values(ports).map((port) => `http://127.0.0.1:${port}`)
  const cluster = await TestCluster.open({
    nodes: 1,
    servers: 1,
    hasNotifier: true,
    envOf: (name) =>
      name in ports ? { MARTILLO_HEALTH_PORT: String(ports[name]) } : { MARTILLO_LOG_PEERS: peers.join() },
  })
  onTestFinished(() => cluster.close())
  const [url = ''] = cluster.serverUrls
  const operator = houseHttp(url, cluster.operatorToken())
  const { token } = await buyerAt(url)
  const { id: auctionId } = await operator.createAuction(terms, 'first' as RequestId)
  expect((await call(url, 'POST', '/bids', { token, body: { auctionId, amount: 200 } })).status).toBe(201)
  await operator.createAuction(terms, 'second' as RequestId)
  await expect
    .poll(
      async () =>
        (await apiOf(operator).searchLogs({ query: { request: 'second' } })).lines
          .map(({ event, role }) => `${role} ${event}`)
          .sort(),
      patience,
    )
    .toEqual(['notifier webhook', 'server request', 'state commit'])
  const { lines } = await apiOf(operator).searchLogs()
  expect(new Set(lines.flatMap((line) => line['trace'] ?? [])).size).toBe(2)
  const printed = succeeded(
    await martillo([
      'logs',
      '--since',
      '1h',
      '--request',
      'second',
      '--url',
      url,
      '--token',
      cluster.operatorToken(),
    ]),
  )
  expect(printed.stdout.trim().split('\n')).toHaveLength(3)
  expect(printed.stdout).toContain('server-1 request operation="createAuction" request="second"')
  expect(printed.stderr).toContain(`no logs from ${peers[2]}`)
})
