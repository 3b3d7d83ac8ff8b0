/**
 * Records the fixtures that tests/support/kept-start.ts describes, by running `martillo start` of an earlier version.
 *
 *   node scripts/release/keep-start.ts 0.3.0                       with the build of a kept release
 *   node scripts/release/keep-start.ts 0.1.0 FOLDER/dist/main.js   with any other build
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openLmdbStore } from '../../state-cluster/storage/lmdb-store.ts'
import { readMeta } from '../../state-cluster/storage/meta.ts'
import {
  exchange,
  type KeptAnswers,
  type KeptRequest,
  readDeadLetters,
  refuseWebhooks,
} from '../../tests/support/kept-start.ts'
import {
  call,
  clusterEnv,
  collect,
  type Exit,
  freePort,
  healthHeaders,
  listening,
  localEnv,
  removeFolder,
  temporaryFolder,
} from '../../tests/support/processes.ts'
import {
  keptReleases,
  packFolder,
  releasesFolder,
  unpackFiles,
  unpackRelease,
  writePart,
} from '../../tests/support/releases.ts'

const [version = '', givenMain] = process.argv.slice(2)
const release = keptReleases().find((kept) => kept.version === version)
if (givenMain === undefined && release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-start.ts VERSION [MAIN_JS]\n')
  process.exit(2)
}
const folder = temporaryFolder()
const main = givenMain ?? unpackRelease(release as NonNullable<typeof release>, join(folder, 'build'))
const dayMs = 86_400_000

interface Running {
  readonly url: string
  stop(signal: NodeJS.Signals): Promise<Exit>
}

async function run(args: readonly string[], env: NodeJS.ProcessEnv): Promise<Running> {
  const child = spawn(process.execPath, [main, ...args, '--json'], {
    env: { ...process.env, MARTILLO_GROUP_COUNT: '2', ...env },
  })
  process.once('exit', () => child.kill('SIGKILL'))
  const { exit } = collect(child)
  const { url } = await listening(child, exit.then(JSON.stringify))
  const stop = (signal: NodeJS.Signals): Promise<Exit> => {
    child.kill(signal)
    return exit
  }
  return { url, stop }
}

const start = (dataDir: string, env: NodeJS.ProcessEnv): Promise<Running> =>
  run(['start', '--port', '0', '--data', dataDir], env)
const pack = (dataDir: string): Buffer =>
  packFolder(dataDir, (name) => !/^(lock|logs|webhook-attempts)/.test(name))

/** Sends requests to the running build, and collects those that the test repeats. */
class Trade {
  url = ''
  operator = ''
  readonly bidders: string[] = []
  readonly auctionIds: string[] = []
  readonly retries: KeptRequest[] = []

  async post(path: string, token: string, body: object = {}): Promise<Record<string, unknown>> {
    const request = { method: 'POST', path, token, body, key: `request-${this.retries.length}` } as const
    this.retries.push(request)
    return (await call(this.url, 'POST', path, request)).body
  }

  async register(name: string, endpoint?: string): Promise<void> {
    const body = { name, interests: ['clocks'], endpoint }
    this.bidders.push((await call(this.url, 'POST', '/buyers', { body })).body['token'] as string)
  }

  async create(title: string, terms: object = {}): Promise<string> {
    const body = { title, tags: ['clocks'], openingBid: 1_000, durationMs: 30 * dayMs, ...terms }
    const answer = await this.post('/auctions', this.operator, body)
    if (typeof answer['id'] !== 'string') throw new Error(`${title}: ${JSON.stringify(answer)}`)
    this.auctionIds.push(answer['id'])
    return answer['id']
  }

  async bid(bidder: number, auctionId: string, amount: number, kind = 'max'): Promise<void> {
    await this.post('/bids', this.bidders[bidder] as string, { auctionId, amount, kind })
  }

  async manage(auctionId: string, action: string, body?: object): Promise<void> {
    await this.post(`/auctions/${auctionId}/${action}`, this.operator, body)
  }

  /** One auction for each status and each way to end. Resolves with an open one whose leader has a hidden maximum. */
  async play(label: string): Promise<string> {
    const item = { maker: 'Müller & Söhne', year: 1890, notes: ['⌚', null] }
    const open = await this.create(`Open ${label}`, { reserve: 5_000, item, currency: 'GBP' })
    await this.bid(0, open, 90_000)
    await this.bid(1, open, 7_000)
    await this.bid(1, open, 1_100)
    await this.manage(open, 'extend', { byMs: 60_000 })
    const softClose = { windowMs: dayMs, extensionMs: dayMs, limit: 5 }
    const soft = await this.create(`Soft close ${label}`, { durationMs: dayMs / 2, softClose })
    await this.bid(1, soft, 2_000)
    const sold = await this.create(`Sold ${label}`, { increments: [{ from: 0, step: 50 }] })
    await this.bid(0, sold, 1_000, 'exact')
    await this.bid(1, sold, 3_000)
    await this.bid(2, sold, 2_000)
    await this.manage(sold, 'close')
    await this.bid(2, sold, 9_000)
    const bought = await this.create(`Bought ${label}`, { buyNow: 50_000 })
    await this.post(`/auctions/${bought}/buy-now`, this.bidders[2] as string)
    const passed = await this.create(`Passed ${label}`, { reserve: 80_000 })
    await this.bid(0, passed, 2_000)
    await this.manage(passed, 'close')
    await this.manage(await this.create(`Cancelled ${label}`), 'cancel')
    const paused = await this.create(`Paused ${label}`)
    for (const action of ['pause', 'resume', 'pause']) await this.manage(paused, action)
    await this.create(`Scheduled ${label}`, { opensAt: Date.now() + 10 * dayMs })
    return open
  }

  listReads(): KeptRequest[] {
    const paths = this.auctionIds.flatMap((id) => [`/auctions/${id}`, `/auctions/${id}/bids`])
    return [
      ...['', '?status=sold', '?tag=clocks&status=open'].map((query) => ({ path: `/auctions${query}` })),
      ...paths.flatMap((path) => [{ path }, ...this.bidders.map((token) => ({ path, token }))]),
    ].map((request) => ({ method: 'GET', ...request }))
  }
}

/** Trades before and after a restart, which writes a checkpoint, and kills the process. Resolves with the test's requests. */
async function tradeAndKill(dataDir: string): Promise<KeptRequest[]> {
  // This webhook never answers, so its notifications stay pending.
  const webhook = createServer(() => undefined).listen(0, '127.0.0.1')
  await once(webhook, 'listening')
  const endpoint = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/hook`
  const trade = new Trade()
  let running = await start(dataDir, localEnv)
  trade.url = running.url
  trade.operator = readFileSync(join(dataDir, 'operator.token'), 'utf8').trim()
  await trade.register('Ada', endpoint)
  await trade.register('Bruno')
  await trade.register('Chloé', endpoint)
  await trade.post('/house', trade.operator, { outageExtensionMinMs: 7_000 })
  trade.retries.pop()
  const first = await trade.play('before the checkpoint')
  // More events than one stored block holds.
  const long = await trade.create('Long history', { tags: [], increments: [{ from: 0, step: 1 }] })
  for (let at = 0; at < 70; at++) {
    await trade.bid(at % 3, long, 1_000 + at * 10, 'exact')
    await sleep(60)
  }
  await running.stop('SIGTERM')
  running = await start(dataDir, localEnv)
  trade.url = running.url
  await trade.register('Dev', endpoint)
  await trade.bid(3, long, 4_000)
  const second = await trade.play('in the log')
  await running.stop('SIGKILL')
  webhook.closeAllConnections()
  webhook.close()
  const [token = '', other = ''] = trade.bidders.slice(1)
  const post = (token: string, key: string, auctionId: string, amount: number): KeptRequest => ({
    method: 'POST',
    path: '/bids',
    token,
    key,
    body: { auctionId, amount },
  })
  const changedRetry = { ...trade.retries[1], body: { auctionId: first, amount: 95_000 } } as KeptRequest
  const newBids = [first, second].flatMap((id) => [
    post(token, `below-${id}`, id, 89_000),
    post(other, `above-${id}`, id, 120_000),
  ])
  return [...trade.listReads(), ...trade.retries, changedRetry, ...newBids]
}

async function askAfterRestart(
  killed: Buffer,
  requests: readonly KeptRequest[],
): Promise<Omit<KeptAnswers, 'killedAtMs'>> {
  const dataDir = join(folder, 'asked')
  unpackFiles(killed, dataDir)
  const running = await start(dataDir, refuseWebhooks)
  let notifications: KeptAnswers['notifications'] = []
  for (let before = -1; notifications.length > before; notifications = readDeadLetters(dataDir)) {
    before = notifications.length
    await sleep(5_000)
  }
  const exchanges: KeptAnswers['exchanges'][number][] = []
  for (const request of requests) {
    exchanges.push([request, await exchange(running.url, request)])
    if (request.path === '/bids') await sleep(60)
  }
  await running.stop('SIGKILL')
  return { exchanges, notifications }
}

/** Versions before 0.4.0 can back up a directory only while `martillo state` runs it. */
async function takeBackup(killed: Buffer): Promise<Buffer> {
  const dataDir = join(folder, 'backed-up')
  unpackFiles(killed, dataDir)
  const store = openLmdbStore(join(dataDir, 'state'))
  const cluster = readMeta(store)?.clusterId ?? ''
  await store.close()
  const port = await freePort()
  const healthPort = await freePort()
  // Version 0.1.0 has no token for its health port.
  const node = await run(
    [
      'state',
      '--data',
      dataDir,
      '--cluster',
      cluster,
      '--node-id',
      '1',
      '--port',
      `${port}`,
      '--members',
      `1=127.0.0.1:${port}`,
    ],
    { ...(version !== '0.1.0' && clusterEnv), MARTILLO_HEALTH_PORT: `${healthPort}` },
  )
  await sleep(3_000)
  const response = await fetch(`http://127.0.0.1:${healthPort}/backup`, { headers: healthHeaders })
  if (!response.ok) throw new Error(`the backup was refused with ${response.status}`)
  const backup = Buffer.from(await response.arrayBuffer())
  await node.stop('SIGKILL')
  return backup
}

try {
  const dataDir = join(folder, 'data')
  const requests = await tradeAndKill(dataDir)
  const killedAtMs = Date.now()
  const killed = pack(dataDir)
  const answers: KeptAnswers = { killedAtMs, ...(await askAfterRestart(killed, requests)) }
  await (await start(dataDir, localEnv)).stop('SIGTERM')
  mkdirSync(join(releasesFolder, version), { recursive: true })
  writePart(version, 'start-backup', await takeBackup(killed))
  writePart(version, 'start-killed', killed)
  writePart(version, 'start-stopped', pack(dataDir))
  writePart(version, 'start-answers', Buffer.from(JSON.stringify(answers)))
  process.stderr.write(
    `${version}: ${requests.length} answers, ${answers.notifications.length} notifications\n`,
  )
} finally {
  removeFolder(folder)
}
