/**
 * The second half of the operator's journey, with the files of docs/operating/one-server.md: run one server, lose its disk, restore it, grow
 * it into a cluster, upgrade, and get an alert. The steps run in order and build on each other.
 *
 * The unit's ExecStart is run directly, without systemd. TEST_CADDY and TEST_PROMETHEUS name those programs.
 */
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { TestAuthority } from '../../lib/wire/testing/tls.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import {
  createLot,
  type Lot,
  openBucket,
  readLot,
  readMetric,
  registerBidder,
  runJson,
  untilShipped,
} from '../support/backups.ts'
import { openSession } from '../support/bidder.ts'
import { TestCluster } from '../support/cluster.ts'
import {
  beside,
  builtMain,
  call,
  clusterEnv,
  collect,
  freePort,
  hasTool,
  martillo,
  removeFolder,
  root,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { Station } from '../support/station.ts'

const guide = readFileSync(join(root, 'docs/operating/one-server.md'), 'utf8')
const caddy = process.env['TEST_CADDY'] ?? '/usr/bin/caddy'
const prometheus = process.env['TEST_PROMETHEUS'] ?? 'prometheus'
const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const settingsFile = join(folder, 'martillo.env')
const identity = join(folder, 'backup-key.txt')
const port = await freePort()
const url = `http://127.0.0.1:${port}`
/** What Caddy adds to a scrape from the guide's Prometheus machine. */
const asPrometheus = { 'x-forwarded-for': '203.0.113.7' }
const stations: Station[] = []
const cleanUps: (() => unknown)[] = []
let location = ''
let lot: Lot

afterAll(async () => {
  await Promise.all(stations.map((station) => station.kill()))
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
  removeFolder(folder)
})

/** The guide's block in a language, with this machine's values in place of the examples. */
function fromGuide(language: string, values: Readonly<Record<string, string>> = {}): string {
  let [, text = ''] = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'ms').exec(guide) ?? []
  for (const [example, value] of Object.entries(values)) {
    expect(text).toContain(example)
    text = text.replaceAll(example, value)
  }
  return text
}

async function launch(args: readonly string[], at: number, data: string, env = {}): Promise<Station> {
  const name = `${args[0]}-${at}`
  const argv = [builtMain(), ...args, '--port', String(at), '--data', data, '--json']
  const station = new Station({
    name,
    argv,
    env,
    logFile: join(folder, `${name}.log`),
    dataDir: data,
    address: '127.0.0.1',
    port: at,
  })
  stations.push(station)
  await station.start()
  return station
}

function runProgram(program: string, args: readonly string[]): void {
  const env = { XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder, PATH: process.env['PATH'] }
  const child = spawn(program, args, { env })
  const { exit } = collect(child)
  cleanUps.push(() => child.kill('SIGKILL') && exit)
}

/** Two bidders outbid each other until stopped. They reconnect and retry by themselves, as browsers do. */
async function startBidding([first = '', ...otherUrls]: readonly string[], auctionId: string) {
  const tokens = [await registerBidder(first), await registerBidder(first)]
  const sessions = tokens.map((token) => openSession(first, token, 'json', { otherUrls }))
  const before = Number((await call(first, 'GET', `/auctions/${auctionId}`)).body['bidCount'])
  const acknowledgedAt: number[] = []
  let isStopped = false
  async function bid(): Promise<void> {
    for (let count = 0; !isStopped; count++) {
      const amount = 100_000 * (before + count + 1)
      const reply = await sessions[count % 2]?.placeBid({
        auctionId: auctionId as AuctionId,
        amount,
        kind: 'exact',
      })
      expect(reply).toMatchObject({ type: 'bid_accepted' })
      acknowledgedAt.push(performance.now())
      await sleep(20)
    }
  }
  const load = beside(bid())
  function abandon(): void {
    for (const session of sessions) session.close()
  }
  onTestFinished(abandon)
  return {
    acknowledgedAt,
    abandon,
    async untilMoreBids(): Promise<void> {
      const goal = acknowledgedAt.length + 20
      await until('more bids are accepted', () => {
        load.check()
        return acknowledgedAt.length >= goal
      })
    },
    /** Resolves with the number of bids that the auction must have. */
    async stop(): Promise<number> {
      isStopped = true
      await load.done
      return before + acknowledgedAt.length
    },
  }
}

const operatorToken = (): string => readFileSync(join(dataDir, 'operator.token'), 'utf8').trim()

test('1. one server runs from its unit and settings, with continuous backup to S3', async () => {
  const bucket = await openBucket((stop) => cleanUps.push(stop))
  const env = { ...process.env, ...bucket.env }
  location = bucket.location
  const settings = fromGuide('properties', {
    's3://backups/martillo': location,
    age1yourpublickey: String((await runJson(['backup-key', identity]))['recipient']),
    'https://s3.example.com': String(env['MARTILLO_BACKUP_S3_ENDPOINT']),
    'your-key': String(env['AWS_ACCESS_KEY_ID']),
    'your-secret': String(env['AWS_SECRET_ACCESS_KEY']),
  })
  writeFileSync(settingsFile, `${settings}AWS_EC2_METADATA_DISABLED=true\n`)
  const { unit } = await runJson(['service', 'install', '--root', folder])
  const [, command = ''] = /^ExecStart=.*" (.+)$/m.exec(readFileSync(String(unit), 'utf8')) ?? []
  await launch(command.replace('/etc/martillo.env', settingsFile).split(' '), port, dataDir)
  lot = await createLot(url, operatorToken())
  await untilShipped(url, asPrometheus)
  const verified = await runJson(['verify', location, '--identity', identity, '--config', settingsFile])
  expect(verified).toMatchObject({ auctions: 1, pictures: 1 })
})

test.runIf(existsSync(caddy))('1. Caddy serves it over HTTPS', async () => {
  const { ca, cert, key } = new TestAuthority('journey').issue({ addresses: ['127.0.0.1'] })
  const certFile = join(folder, 'cert.pem')
  const keyFile = join(folder, 'key.pem')
  const caddyfile = join(folder, 'Caddyfile')
  writeFileSync(certFile, cert)
  writeFileSync(keyFile, key)
  const site = `https://127.0.0.1:${await freePort()}`
  const opening = `{\nadmin off\nauto_https off\n}\n${site} {\nbind 127.0.0.1\ntls ${certFile} ${keyFile}`
  writeFileSync(caddyfile, fromGuide('caddy', { 'sales.example.com {': opening, '8080': String(port) }))
  runProgram(caddy, ['run', '--adapter', 'caddyfile', '--config', caddyfile])
  const fetchStatus = () =>
    new Promise((resolve) => {
      get(`${site}/auctions/${lot.id}`, { ca }, (response) => resolve(response.resume().statusCode)).on(
        'error',
        resolve,
      )
    })
  await expect.poll(fetchStatus, { timeout: 60_000 }).toBe(200)
})

test('2. the data folder is destroyed during a sale, and restored with every bid older than 5 s', async () => {
  const [service] = stations as [Station]
  const bidding = await startBidding([url], lot.id)
  const countOld = (): number => bidding.acknowledgedAt.filter((at) => at < performance.now() - 5_000).length
  await until(
    'bids are old enough, and the machine is keeping up',
    async () => countOld() >= 50 && (await readMetric(url, 'martillo_backup_lag_seconds', asPrometheus)) < 2,
  )
  const due = countOld()
  removeFolder(dataDir)
  await service.kill()
  bidding.abandon()

  await runJson([
    'restore',
    location,
    '--live',
    '--data',
    dataDir,
    '--identity',
    identity,
    '--config',
    settingsFile,
  ])
  await service.start()
  const { bidCount, hasPicture } = await readLot(url, lot)
  expect(bidCount).toBeGreaterThanOrEqual(due)
  expect(hasPicture).toBe(true)
})

test('3. that server grows into three nodes, and the sale survives the loss of the first', async () => {
  expect((await stations[0]?.stop())?.code).toBe(0)
  const cluster = succeeded(await martillo(['state', 'id', '--data', dataDir])).stdout.trim()
  const env = { ...clusterEnv, MARTILLO_CLUSTER: cluster, MARTILLO_PICTURES: join(dataDir, 'pictures') }
  const ports = [await freePort(), await freePort(), await freePort()]
  const addresses = ports.map((one) => `127.0.0.1:${one}`)
  const nodes: Station[] = []
  for (const [at, nodePort] of ports.entries()) {
    const args = ['state', '--node-id', String(at + 1), '--members', `1=${addresses[0]}`]
    if (at === 0) nodes.push(await launch(args, nodePort, dataDir, env))
    else {
      nodes.push(await launch([...args, '--join'], nodePort, join(folder, `state-${at + 1}`), env))
      succeeded(
        await martillo(['state', 'join', `${at + 1}=${addresses[at]}`, '--state', String(addresses[0])]),
      )
    }
  }
  await launch(['server', '--state', addresses.join(',')], port, dataDir, env)
  await until('the server is ready', async () => (await fetch(`${url}/readyz`)).ok)
  const bidding = await startBidding([url], lot.id)
  await bidding.untilMoreBids()
  await nodes[0]?.kill()
  await bidding.untilMoreBids()
  const bidCount = await bidding.stop()
  expect(await readLot(url, lot)).toEqual({ bidCount, hasPicture: true })
})

// The cluster above has features that the previous release lacks, so this step starts one of that release.
test('3. a cluster of the previous release is upgraded under load', async () => {
  const previous = unpackRelease(lastRelease(), join(folder, 'previous'))
  const env = { MARTILLO_PICTURES: join(folder, 'pictures') }
  const cluster = await TestCluster.open({ nodes: 3, servers: 2, env, mainOf: () => previous })
  onTestFinished(() => cluster.close())
  const [first = ''] = cluster.serverUrls
  const own = await createLot(first, cluster.operatorToken())
  const bidding = await startBidding(cluster.serverUrls, own.id)
  for (const station of [...cluster.nodes, ...cluster.servers]) {
    await bidding.untilMoreBids()
    await station.stop()
    station.runsNext(builtMain())
    await station.start()
    await until(`${station.name} is ready`, () => cluster.isReady(station))
  }
  const upgrade = ['house', 'configure', '--upgrade', '--url', first, '--token', cluster.operatorToken()]
  await until('the features are on', async () => (await martillo(upgrade)).code === 0)
  await bidding.untilMoreBids()
  const bidCount = await bidding.stop()
  await expect.poll(() => readLot(first, own), { timeout: 60_000 }).toEqual({ bidCount, hasPicture: true })
})

test.runIf(hasTool('prometheus', prometheus, ['--version']))(
  '4. everything stops, and an alert fires',
  async () => {
    const rules = join(folder, 'rules.yml')
    const config = join(folder, 'prometheus.yml')
    const storage = join(folder, 'tsdb')
    mkdirSync(storage)
    writeFileSync(rules, fromGuide('yaml', { 'for: 1m': 'for: 1s' }))
    const scrape = { job_name: 'martillo', static_configs: [{ targets: [`127.0.0.1:${port}`] }] }
    const global = { scrape_interval: '2s', evaluation_interval: '1s' }
    writeFileSync(config, JSON.stringify({ global, rule_files: [rules], scrape_configs: [scrape] }))
    const address = `127.0.0.1:${await freePort()}`
    runProgram(prometheus, [
      `--config.file=${config}`,
      `--storage.tsdb.path=${storage}`,
      `--web.listen-address=${address}`,
    ])
    const holds = (query: string): Promise<boolean> =>
      call(`http://${address}`, 'GET', `/api/v1/query?query=${encodeURIComponent(query)}`).then(
        ({ body }) => ((body['data'] as { result?: unknown[] } | undefined)?.result?.length ?? 0) > 0,
        () => false,
      )
    const alert = 'ALERTS{alertname="MartilloDown",alertstate="firing"}'
    await until(
      'the server is up, without an alert',
      async () => (await holds('martillo_server_ready_ratio == 1')) && (await holds(`absent(${alert})`)),
    )
    await Promise.all(stations.map((station) => station.kill()))
    await expect.poll(() => holds(alert), { timeout: 120_000, interval: 500 }).toBe(true)
  },
)
