/**
 * Real proxies in front of a real server, with the exact configurations from
 * docs/operating/running-behind-a-proxy.md.
 *
 * Only ports, addresses and file paths are substituted, and each must occur in the text. A proxy that is not
 * installed is skipped with a message; CI requires nginx and HAProxy. TEST_NGINX, TEST_HAPROXY and TEST_CADDY name
 * other builds.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import { request } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { setDefaultCACertificates } from 'node:tls'
import { chromium } from 'playwright-core'
import { afterEach, describe, expect, test } from 'vitest'
import { type ClientOptions, WebSocket } from 'ws'
import { HouseHttp, type WebSocketClass, webSocketTransport } from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestAuthority } from '../../lib/wire/testing/tls.ts'
import { tokenLengthMax } from '../../protocol/limits.ts'
import { openSession } from '../support/bidder.ts'
import { carriers, hasUws } from '../support/carriers.ts'
import { clientTable } from '../support/client-table.ts'
import { checkDeadConnections } from '../support/dead-connections.ts'
import {
  collect,
  freePort,
  type House,
  hasTool,
  martillo,
  removeFolder,
  root,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'

const page = readFileSync(join(root, 'docs/operating/running-behind-a-proxy.md'), 'utf8')
const nginx = process.env['TEST_NGINX'] ?? '/usr/sbin/nginx'
const haproxy = process.env['TEST_HAPROXY'] ?? '/usr/sbin/haproxy'
const caddy = process.env['TEST_CADDY'] ?? '/usr/bin/caddy'
const chromiumPath = ['/usr/bin/chromium', '/usr/bin/chromium-browser'].find(existsSync)

/** Extracts a proxy's complete configuration from the documentation page. */
function configurationOf(language: string): string {
  const blocks = [...page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms'))]
  expect(blocks, `one configuration of ${language} on the page`).toHaveLength(1)
  return blocks[0]?.[1] as string
}

/** Replaces machine-specific values. A missing text means that the page and this test have diverged. */
function fitted(text: string, replacements: readonly (readonly [string, string])[]): string {
  return replacements.reduce((fitting, [from, to]) => {
    expect(fitting, 'the page has what the test replaces').toContain(from)
    return fitting.replaceAll(from, to)
  }, text)
}

interface Place {
  readonly folder: string
  readonly port: number
  readonly housePort: number
}

interface Proxy {
  readonly name: string
  readonly isHere: boolean
  /** How to install the proxy if it is missing. */
  /** Writes its configuration, and returns the command that runs it in the foreground. */
  command(place: Place): readonly [string, ...string[]]
}

const certificate = '/etc/ssl/sales.example.com.pem'
const proxies: readonly Proxy[] = [
  {
    name: 'nginx',
    isHere: hasTool('nginx', nginx, ['-v']),
    command({ folder, port, housePort }) {
      const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'scgi', 'uwsgi'].map(
        (kind) => `${kind}_temp_path ${folder}/${kind};\n`,
      )
      const text = fitted(configurationOf('nginx'), [
        ['listen 443 ssl', `listen 127.0.0.1:${port} ssl`],
        ['127.0.0.1:8080', `127.0.0.1:${housePort}`],
        [certificate, join(folder, 'cert.pem')],
        ['/etc/ssl/sales.example.com.key', join(folder, 'key.pem')],
        ['http {\n', `http {\naccess_log off;\n${temporaryPaths.join('')}`],
      ])
      writeFileSync(join(folder, 'nginx.conf'), text)
      // Under root, nginx changes to the user of its build, whom this machine may not have.
      const user = process.getuid?.() === 0 ? 'user root;' : ''
      const globals = `daemon off; pid ${folder}/nginx.pid; ${user}`
      return [nginx, '-p', folder, '-e', 'stderr', '-c', join(folder, 'nginx.conf'), '-g', globals]
    },
  },
  {
    name: 'HAProxy',
    isHere: hasTool('haproxy', haproxy, ['-v']),
    command: (place) => haproxyCommand(place),
  },
  {
    name: 'Caddy',
    isHere: existsSync(caddy),
    command({ folder, port, housePort }) {
      const text = fitted(configurationOf('caddy'), [
        ['sales.example.com {', `{\n\tadmin off\n\tauto_https off\n}\nhttps://localhost:${port} {`],
        ['127.0.0.1:8080', `127.0.0.1:${housePort}`],
        [certificate, join(folder, 'cert.pem')],
        ['/etc/ssl/sales.example.com.key', join(folder, 'key.pem')],
      ])
      writeFileSync(join(folder, 'Caddyfile'), text)
      return [caddy, 'run', '--adapter', 'caddyfile', '--config', join(folder, 'Caddyfile')]
    },
  },
]

function haproxyCommand(
  { folder, port, housePort }: Place,
  more: readonly (readonly [string, string])[] = [],
): readonly [string, ...string[]] {
  const text = fitted(configurationOf('haproxy'), [
    ['maxconn 20000', 'maxconn 1000'],
    ['bind :443', `bind 127.0.0.1:${port}`],
    ['127.0.0.1:8080', `127.0.0.1:${housePort}`],
    ['/etc/ssl/sales.example.com.haproxy.pem', join(folder, 'both.pem')],
    ['global\n', `global\n  stats socket ${folder}/admin.sock level admin\n`],
    ...more,
  ])
  writeFileSync(join(folder, 'haproxy.cfg'), text)
  return [haproxy, '-db', '-f', join(folder, 'haproxy.cfg')]
}

const authority = new TestAuthority('proxies')
const cleanups: (() => void | Promise<void>)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

interface Scene {
  readonly url: string
  readonly house: House
  readonly folder: string
  /** Restarts the server at the same address. */
  restart(): Promise<House>
}

/** Starts a server on the given transport, behind a proxy that terminates TLS. */
async function behind(
  command: (place: Place) => readonly [string, ...string[]],
  carrier: string,
  settings: NodeJS.ProcessEnv = {},
): Promise<Scene> {
  const folder = temporaryFolder()
  const dataDir = temporaryFolder()
  cleanups.push(
    () => removeFolder(folder),
    () => removeFolder(dataDir),
  )
  const { cert, key, ca } = authority.issue({ hosts: ['localhost'], addresses: ['127.0.0.1'] })
  for (const [name, text] of Object.entries({ cert, key, ca, both: cert + key }))
    writeFileSync(join(folder, `${name}.pem`), text)
  const housePort = await freePort()
  const port = await freePort()
  const env = { MARTILLO_TRUSTED_PROXIES: '127.0.0.1', MARTILLO_SERVER_CARRIER: carrier, ...settings }
  let house = await startHouse({ dataDir, port: housePort, env })
  cleanups.push(async () => {
    await house.stop()
  })
  const [program, ...args] = command({ folder, port, housePort })
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, HOME: folder },
  })
  const output = collect(child)
  cleanups.push(async () => {
    child.kill('SIGTERM')
    await output.exit
  })
  const url = `https://localhost:${port}`
  await until(`${program} answers`, async () => {
    if (child.exitCode !== null) throw new Error(`${program} ended: ${output.stderr()}`)
    return (await ask(`${url}/up`).catch(() => undefined)) !== undefined
  })
  return {
    url,
    house,
    folder,
    restart: async () => {
      house = await startHouse({ dataDir, port: housePort, env })
      return house
    },
  }
}

interface Answer {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: string
}

interface Asked {
  readonly method?: string
  readonly headers?: Record<string, string | string[]>
  readonly body?: string | Uint8Array
  /** The client's own address. */
  readonly from?: string
}

function ask(url: string, { method = 'GET', headers = {}, body, from }: Asked = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const options = { method, headers, ca: authority.cert, family: 4, agent: false as const }
    const sent = request(url, { ...options, ...(from && { localAddress: from }) }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (chunk) => {
        text += chunk
      })
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text }),
      )
      response.on('error', reject)
    })
    sent.on('error', reject)
    sent.end(body)
  })
}

/** A socket that trusts the proxy's certificate. */
class TrustingSocket extends WebSocket {
  constructor(url: string, subprotocols: string[]) {
    const options: ClientOptions & { family: number } = { ca: authority.cert, family: 4 }
    super(url, subprotocols, options)
  }
}
const transport = webSocketTransport(TrustingSocket as unknown as WebSocketClass, systemClock)

const trustingFetch: ConstructorParameters<typeof HouseHttp>[0]['fetch'] = async (
  url,
  { method, headers, body },
) => {
  const answer = await ask(url, { method, headers: { ...headers }, ...(body === undefined ? {} : { body }) })
  return {
    status: answer.status,
    headers: { get: (name: string) => (answer.headers[name.toLowerCase()] as string | undefined) ?? null },
    text: async () => answer.body,
  } as never
}

function http(url: string, token?: string): HouseHttp {
  return new HouseHttp({
    url,
    ...(token === undefined ? {} : { token: () => token }),
    fetch: trustingFetch,
    clock: systemClock,
    random: Math.random,
    newId: () => crypto.randomUUID(),
  })
}

async function pagesAndPreflights(url: string): Promise<void> {
  const { status, headers, body } = await ask(`${url}/`)
  expect([status, headers['content-type']]).toEqual([200, 'text/html; charset=utf-8'])
  expect(headers['content-security-policy']).toContain("default-src 'none'")
  const assets = [...body.matchAll(/(?:src|href)="([^"#]+)"/g)].map(
    (match) => new URL(match[1] as string, `${url}/`),
  )
  expect(assets.length).toBeGreaterThan(1)
  for (const asset of assets) {
    expect(asset.href.startsWith(url), asset.href).toBe(true)
    expect((await ask(asset.href)).status, asset.href).toBe(200)
  }
  const preflight = await ask(`${url}/bids`, {
    method: 'OPTIONS',
    headers: {
      origin: 'https://shop.example',
      'access-control-request-method': 'POST',
      'access-control-request-headers': 'authorization, traceparent',
    },
  })
  expect(preflight.status).toBe(204)
  expect(preflight.headers['access-control-allow-headers']).toContain('traceparent')
}

async function longTokens(url: string): Promise<void> {
  const token = 'y'.repeat(tokenLengthMax)
  const refused = await ask(`${url}/auctions`, { headers: { authorization: `Bearer ${token}` } })
  expect([refused.status, JSON.parse(refused.body).code]).toEqual([401, 'token_invalid'])
  const socket = new TrustingSocket(`${url.replace('http', 'ws')}/ws/`, [
    'martillo.v1.json',
    `bearer.${token}`,
  ])
  socket.on('error', () => undefined)
  expect(await new Promise((resolve) => socket.on('close', resolve))).toBe(4401)
}

/** Runs a sale with a seller and two bidders, entirely through the proxy. */
async function sale(url: string, operatorToken: string): Promise<void> {
  const operator = http(url, operatorToken)
  const created = await ask(`${url}/auctions`, {
    method: 'POST',
    headers: { authorization: `Bearer ${operatorToken}`, 'content-type': 'application/json' },
    body: JSON.stringify({ title: 'A clock', tags: [], openingBid: 100, durationMs: 3_600_000 }),
  })
  expect(created.status).toBe(201)
  const { id } = JSON.parse(created.body)
  expect(new URL(created.headers['location'] as string, `${url}/`).href).toBe(`${url}/auctions/${id}`)
  const ann = await operator.registerBuyer({ name: 'Ann' })
  const bob = await operator.registerBuyer({ name: 'Bob' })
  const session = openSession(url, ann.token, 'msgpack', { transport })
  cleanups.push(() => session.close())
  const updates: unknown[] = []
  session.watch(id, (update) => {
    updates.push(update)
  })
  expect(await session.placeBid({ auctionId: id, amount: 500 })).toMatchObject({ type: 'bid_accepted' })
  await http(url, bob.token).placeBid({ auctionId: id, amount: 900 })
  await until('the watcher sees the other bid', () => JSON.stringify(updates).includes('bidder-2'))
  session.close()
}

for (const proxy of proxies) {
  describe(proxy.name, () => {
    const it = test.runIf(proxy.isHere)

    for (const carrier of carriers) {
      it(`PROXY1 pages, sockets, preflights and the longest tokens pass, at the root and under a path (${carrier})`, async () => {
        const { url, house, folder } = await behind((place) => proxy.command(place), carrier)
        for (const base of [url, `${url}/sales`]) {
          await pagesAndPreflights(base)
          await longTokens(base)
          await sale(base, house.operatorToken())
        }
        const moved = await ask(`${url}/sales`)
        expect([moved.status, new URL(moved.headers['location'] as string, url).pathname]).toEqual([
          301,
          '/sales/',
        ])
        const args = ['auction', 'list', '--json', '--url', `${url}/sales/`]
        const listed = await martillo(args, { NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') })
        expect([listed.code, listed.stderr]).toEqual([0, ''])
        expect(listed.stdout).toContain('A clock')
      })

      it(`PROXY2 clients behind it are known by their addresses, whatever they claim (${carrier})`, async () => {
        const rates = { MARTILLO_REQUESTS_PER_SECOND: '1', MARTILLO_REQUESTS_BURST: '5' }
        const { url } = await behind((place) => proxy.command(place), carrier, rates)
        // The requests are concurrent, because sequential ones might stay under the rate limit on a busy
        // machine.
        const asFrom = async (from: string, count: number): Promise<number> => {
          const answers = Array.from({ length: count }, (_, at) => {
            const claimed = `203.0.113.${at}`
            const headers = { 'x-forwarded-for': [claimed, '127.0.0.1'], forwarded: `for=${claimed}` }
            return ask(`${url}/auctions`, { from, headers })
          })
          return (await Promise.all(answers)).filter(({ status }) => status === 429).length
        }
        expect(await asFrom('127.0.0.2', 30)).toBeGreaterThan(10)
        expect(await asFrom('127.0.0.3', 3)).toBe(0)
      })
    }

    // The rows share one test, because they share a proxy.
    for (const { name } of clientTable.filter(({ isHere }) => !isHere))
      test.skip(`CLIENT82 ${name} outlasts its dead connections`)

    it("CLIENT82 every client's bid and cancel-all outlast its dead connections", async ({ annotate }) => {
      const { folder, house, url } = await behind((place) => proxy.command(place), 'auto')
      setDefaultCACertificates([authority.cert])
      const rows = clientTable.filter(({ isHere }) => isHere)
      await Promise.all(rows.map((row) => checkDeadConnections(row, house, url, join(folder, 'ca.pem'))))
      await annotate(`passed: ${rows.map(({ name }) => name).join(', ')}`)
    })

    it('PROXY6 it closes idle connections before the server would', async () => {
      const burstSize = 60
      const held: ServerResponse[] = []
      const idleTimes: number[] = []
      // Stands in for the server, but closes nothing. It holds the burst, so that each request takes a connection.
      const server = createServer({ keepAliveTimeout: 0 }, ({ url }, response) => {
        if (url !== '/burst') response.end()
        else if (held.push(response) === burstSize) for (const one of held) respondAndTime(one)
      })
      function respondAndTime(response: ServerResponse): void {
        const { socket } = response.req
        const usedMs = performance.now()
        // A health check may use the connection again.
        void Promise.race([once(socket, 'close'), once(socket, 'data')])
          .catch(() => undefined)
          .then(() => idleTimes.push(performance.now() - usedMs))
        response.end()
      }
      await once(server.listen(0, '127.0.0.1'), 'listening')
      cleanups.push(() => server.close().closeAllConnections())

      const housePort = (server.address() as AddressInfo).port
      const { url } = await behind((place) => proxy.command({ ...place, housePort }), 'auto')
      const paths = Array.from({ length: burstSize }, (_, at) => (at % 2 === 0 ? '/burst' : '/sales/burst'))
      await Promise.all(paths.map((path) => ask(url + path)))

      await until('the proxy closes them', () => idleTimes.length === burstSize)
      expect(Math.max(...idleTimes)).toBeLessThan(8_000)
    })

    it('PROXY3 a drain reaches the sockets behind it, and they come back with the house', async () => {
      const scene = await behind((place) => proxy.command(place), 'auto', { MARTILLO_DRAIN_GRACE_MS: '500' })
      const operator = http(scene.url, scene.house.operatorToken())
      const { id } = await operator.createAuction({
        title: 'A',
        tags: [],
        openingBid: 1,
        durationMs: 3_600_000,
      })
      const { token } = await operator.registerBuyer({ name: 'Ann' })
      const raw = new TrustingSocket(`${scene.url.replace('http', 'ws')}/ws`, ['martillo.v1.json'])
      const frames: string[] = []
      raw.on('message', (data) => frames.push(String(data)))
      const code = new Promise((resolve) => raw.on('close', resolve))
      await until('the hello', () => frames.length > 0)
      const session = openSession(scene.url, token, 'json', { transport })
      cleanups.push(() => session.close())
      expect(await session.placeBid({ auctionId: id, amount: 5 })).toMatchObject({ type: 'bid_accepted' })
      expect((await scene.house.stop()).code).toBe(0)
      expect(await code).toBe(1012)
      expect(frames.some((frame) => frame.includes('"drain"'))).toBe(true)
      await scene.restart()
      expect(await session.placeBid({ auctionId: id, amount: 9 })).toMatchObject({ type: 'bid_accepted' })
      await until('HTTP is back', async () => (await ask(`${scene.url}/readyz`)).status === 200)
    })
  })
}

describe('HAProxy and health', () => {
  const it = test.runIf(proxies[1]?.isHere === true)

  /** The result of HAProxy's last health check, such as `UP L7OK 200`. */
  async function standing(folder: string): Promise<string> {
    const socket = connect(join(folder, 'admin.sock'))
    socket.end('show stat\n')
    let text = ''
    for await (const chunk of socket) text += chunk
    const [header = '', ...rows] = text.split('\n').map((line) => line.split(','))
    const row = rows.find((cells) => cells[0] === 'house' && cells[1] === 'one') ?? []
    const cell = (name: string): string => row[(header as string[]).indexOf(name)] ?? ''
    return `${cell('status')} ${cell('check_status')} ${cell('check_code')}`
  }

  for (const carrier of carriers)
    it(`PROXY4 its check on the page finds the house, and one that drains (${carrier})`, async () => {
      const { folder, house } = await behind((place) => haproxyCommand(place), carrier, {
        MARTILLO_DRAIN_GRACE_MS: '120000',
      })
      await until('the server is up', async () => (await standing(folder)) === 'UP L7OK 200')
      // An open socket keeps the server draining for its whole grace period.
      const raw = new WebSocket(`${house.url.replace('http', 'ws')}/ws`, ['martillo.v1.json'])
      await new Promise((resolve) => raw.on('open', resolve))
      const stopped = house.stop()
      await until('the server is down', async () => (await standing(folder)) === 'DOWN L7STS 503')
      raw.terminate()
      await stopped
    })

  it('PROXY4 its default check in HTTP/1.0 passes on node:http, and not on uWebSockets.js', async () => {
    const check = 'http-check send meth GET uri /readyz ver HTTP/1.1 hdr Host sales.example.com'
    const byDefault = [
      [`  ${check}\n`, ''],
      ['  http-check expect status 200\n', ''],
    ] as const
    const node = await behind((place) => haproxyCommand(place, byDefault), 'node')
    await until('the server is up', async () => (await standing(node.folder)) === 'UP L7OK 204')
    if (!hasUws) return
    const uws = await behind((place) => haproxyCommand(place, byDefault), 'uws')
    await until('the server is down', async () => (await standing(uws.folder)) === 'DOWN L7STS 505')
  })
})

test.runIf(proxies[0]?.isHere === true && chromiumPath !== undefined)(
  'CLIENT40 a person buys at a page under a path, behind nginx',
  async () => {
    const { url, house } = await behind((place) => (proxies[0] as Proxy).command(place), 'auto')
    const operator = http(url, house.operatorToken())
    const { id } = await operator.createAuction({
      title: 'A sextant',
      tags: [],
      openingBid: 1_000,
      durationMs: 3_600_000,
    })
    const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking', '--disable-sync']
    const browser = await chromium.launch({ executablePath: chromiumPath as string, args })
    cleanups.push(() => browser.close())
    const tab = await browser.newPage({ ignoreHTTPSErrors: true })
    const elsewhere: string[] = []
    tab.on('request', (sent) => {
      if (!sent.url().startsWith(`${url}/sales/`) && !sent.url().startsWith('data:'))
        elsewhere.push(sent.url())
    })
    tab.on('websocket', (socket) => {
      if (!socket.url().startsWith(`${url.replace('http', 'ws')}/sales/`)) elsewhere.push(socket.url())
    })
    await tab.goto(`${url}/sales/`)
    await tab.getByText('A sextant').click()
    await tab.getByRole('heading', { name: 'A sextant' }).waitFor()
    expect(tab.url()).toBe(`${url}/sales/#/auction/${id}`)
    await tab.locator('#bid-amount').fill('15.00')
    await tab.getByRole('button', { name: 'Register to bid' }).click()
    await tab.getByLabel('Your name').fill('Ada')
    await tab.getByRole('button', { name: 'Register', exact: true }).click()
    await tab.getByText('You are in the lead with a maximum of $15.').waitFor()
    expect(elsewhere).toEqual([])
  },
)

test('TLS1 a house with a certificate of its own serves the command line, sessions and pages without a proxy', async () => {
  const folder = temporaryFolder()
  cleanups.push(() => removeFolder(folder))
  const { cert, key, ca } = authority.issue({ hosts: ['localhost'], addresses: ['127.0.0.1'] })
  for (const [name, text] of Object.entries({ cert, key, ca }))
    writeFileSync(join(folder, `${name}.pem`), text)
  for (const carrier of carriers) {
    const house = await startHouse({
      dataDir: join(folder, carrier),
      env: {
        MARTILLO_SERVER_CARRIER: carrier,
        MARTILLO_SERVER_TLS_CERT: join(folder, 'cert.pem'),
        MARTILLO_SERVER_TLS_KEY: join(folder, 'key.pem'),
      },
    })
    cleanups.push(async () => {
      await house.stop()
    })
    expect(house.url).toMatch(/^https:/)
    await pagesAndPreflights(house.url)
    await longTokens(house.url)
    await sale(house.url, house.operatorToken())
    const listed = await martillo(['auction', 'list', '--url', house.url], {
      NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
    })
    expect([listed.code, listed.stderr]).toEqual([0, ''])
  }
})
