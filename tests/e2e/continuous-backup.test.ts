/**
 * The continuous backup with real processes.
 *
 * S3 is an emulator in this process. To use another server, set TEST_S3_ENDPOINT, TEST_S3_BUCKET and the AWS_* variables.
 */
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import {
  createLot,
  folderForTest,
  houseForTest,
  type Lot,
  noMetadataService,
  openBucket,
  placeBid,
  readLot,
  readMetric,
  registerBidder,
  runJson,
  untilShipped,
} from '../support/backups.ts'
import { TestCluster } from '../support/cluster.ts'
import { isLongRun } from '../support/long-run.ts'
import { beside, call, freePort, martillo, removeFolder, succeeded, until } from '../support/processes.ts'

const quickly = { MARTILLO_BACKUP_INTERVAL_MS: '100' }

test('BACKUP5: after the data folder is destroyed under load, S3 has every bid older than 5 s, with its pictures', async () => {
  const folder = folderForTest()
  const { env, location } = await openBucket()
  const identity = join(folder, 'key.txt')
  const { recipient } = await runJson(['backup-key', identity])
  const settings = {
    ...env,
    MARTILLO_BACKUP_TO: location,
    MARTILLO_BACKUP_RECIPIENT: String(recipient),
    MARTILLO_GROUP_COUNT: '3',
  }
  const house = await houseForTest({ dataDir: join(folder, 'data'), env: settings })
  const token = house.operatorToken()
  const bidders = [await registerBidder(house.url), await registerBidder(house.url)]
  await untilShipped(house.url)

  const acknowledged = new Map<Lot, number[]>()
  let isDestroyed = false
  async function bidOnNewLots(): Promise<void> {
    for (;;) {
      const lot = await createLot(house.url, token)
      const times: number[] = []
      acknowledged.set(lot, times)
      while (times.length < 50) {
        await placeBid(house.url, bidders[times.length % 2] as string, lot.id, 10_000 * (times.length + 1))
        times.push(performance.now())
        await sleep(20)
      }
    }
  }
  const load = beside(
    ...[1, 2].map(() =>
      bidOnNewLots().catch((error) => {
        if (!isDestroyed) throw error
      }),
    ),
  )
  const countBefore = (times: readonly number[], atMs: number): number =>
    times.filter((one) => one < atMs).length
  await until('bids are old enough, and the machine is keeping up', async () => {
    load.check()
    const old = countBefore([...acknowledged.values()].flat(), performance.now() - 5_000)
    return old >= 150 && (await readMetric(house.url, 'martillo_backup_lag_seconds')) < 2
  })
  isDestroyed = true
  const destroyedAtMs = performance.now()
  // In one step, because the server keeps adding files, which a recursive removal would trip over.
  renameSync(house.dataDir, join(folder, 'destroyed'))
  await house.stop('SIGKILL')
  await load.done

  const dataDir = join(folder, 'restored')
  const first = await runJson(['restore', location, '--live', '--data', dataDir, '--identity', identity], env)
  const restored = await houseForTest({ dataDir, env: settings })
  for (const [lot, times] of acknowledged) {
    const due = countBefore(times, destroyedAtMs - 5_000)
    if (due === 0) continue
    const { bidCount, hasPicture } = await readLot(restored.url, lot)
    expect(bidCount).toBeGreaterThanOrEqual(due)
    expect(hasPicture).toBe(true)
  }

  // The restored server first checks that the original has stopped. It then backs up to a new prefix, which the next restore uses.
  await untilShipped(restored.url)
  const later = await createLot(restored.url, token)
  await placeBid(restored.url, bidders[0] as string, later.id, 1_000)
  expect((await restored.stop()).code).toBe(0)
  succeeded(await martillo(['verify', dataDir]))
  const second = await runJson(['verify', location, '--identity', identity], env)
  expect(second['prefix']).not.toBe(first['prefix'])
  expect(second['auctions']).toBe(Number(first['auctions']) + 1)
})

test.runIf(isLongRun)(
  'BACKUP6: a directory restores to a chosen time; a missing or altered object is reported',
  async () => {
    const folder = folderForTest()
    const location = join(folder, 'backups')
    const options = { dataDir: join(folder, 'data'), env: { ...quickly, MARTILLO_BACKUP_TO: location } }
    let house = await houseForTest(options)
    await untilShipped(house.url)
    const bidders = [await registerBidder(house.url), await registerBidder(house.url)] as const
    const lot = await createLot(house.url, house.operatorToken())
    await placeBid(house.url, bidders[0], lot.id, 1_000)
    await untilShipped(house.url)
    const at = new Date().toISOString()
    await house.stop('SIGKILL')
    house = await houseForTest(options)
    await placeBid(house.url, bidders[1], lot.id, 2_000)
    await untilShipped(house.url)
    await placeBid(house.url, bidders[0], lot.id, 3_000)
    await house.stop()
    const [prefix = ''] = readdirSync(location).filter((name) => name !== 'pictures')

    // A service that restarts on a lost disk begins an empty deployment, which must not hide the real one.
    removeFolder(options.dataDir)
    house = await houseForTest(options)
    await untilShipped(house.url)
    await house.stop()
    for (const [args, bidCount] of [
      [['--at', at], 1],
      [[], 3],
    ] as const) {
      const dataDir = join(folder, `restored-${bidCount}`)
      expect(await runJson(['restore', location, '--live', '--data', dataDir, ...args])).toMatchObject({
        prefix,
      })
      const restored = await houseForTest({ dataDir })
      expect(await readLot(restored.url, lot)).toEqual({ bidCount, hasPicture: true })
      await restored.stop()
    }

    const refusal = async (...args: string[]): Promise<string> => {
      const { code, stderr } = await martillo(['verify', location, ...args])
      expect(code).toBe(1)
      return stderr
    }
    expect(await refusal('--at', '2020-01-01T00:00:00Z')).toContain('does not reach back')
    const picture = join(location, 'pictures', readdirSync(join(location, 'pictures'))[0] as string)
    writeFileSync(picture, Buffer.from(lot.picture.bytes).fill(0, 100, 110))
    expect(await refusal()).toContain('the picture is damaged')
    writeFileSync(picture, lot.picture.bytes)
    const log = join(location, prefix, 'log')
    const [beforeLast = '', last = ''] = readdirSync(log)
      .sort()
      .slice(-2)
      .map((name) => join(log, name))
    renameSync(beforeLast, `${beforeLast}.away`)
    expect(await refusal()).toMatch(/log entries .* are missing/)
    renameSync(`${beforeLast}.away`, beforeLast)
    writeFileSync(last, readFileSync(last).subarray(0, -1))
    expect(await refusal()).toContain('truncated or damaged')
    removeFolder(last)
    const [, advised = ''] =
      /last log segments are missing, so changes after (\S+)/.exec(await refusal()) ?? []
    succeeded(await martillo(['verify', location, '--at', advised]))
    expect(await runJson(['restore', location, '--live', '--data', join(folder, 'partial')])).toMatchObject({
      warnings: [expect.stringContaining(`changes after ${advised} are missing`)],
    })
  },
)

test.runIf(isLongRun)(
  'BACKUP5: bids go on while the bucket does not respond, and the lag shows it',
  async () => {
    const sockets: Socket[] = []
    const silent = createServer((socket) => sockets.push(socket.on('error', () => undefined)))
    const port = await freePort()
    await new Promise<void>((resolve) => silent.listen(port, '127.0.0.1', resolve))
    onTestFinished(() => void silent.close())
    const env = {
      ...noMetadataService,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      MARTILLO_BACKUP_TO: 's3://silent/martillo',
      MARTILLO_BACKUP_S3_ENDPOINT: `http://127.0.0.1:${port}`,
    }
    const house = await houseForTest({ dataDir: folderForTest(), env })
    await until('the backup waits for the bucket', () => sockets.length > 0)
    const lot = await createLot(house.url, house.operatorToken())
    await placeBid(house.url, await registerBidder(house.url), lot.id, 1_000)
    await until('the lag grows', async () => (await readMetric(house.url, 'martillo_backup_lag_seconds')) > 2)
    expect(await readMetric(house.url, 'martillo_backup_shipping_ratio')).toBe(0)
    await house.stop('SIGKILL')
  },
)

test.runIf(isLongRun)('BACKUP5: in a cluster, the next leader continues the backup', async () => {
  const folder = folderForTest()
  const location = join(folder, 'backups')
  const env = { ...quickly, MARTILLO_BACKUP_TO: location, MARTILLO_PICTURES: join(folder, 'pictures') }
  const cluster = await TestCluster.open({ nodes: 3, servers: 1, env })
  onTestFinished(() => cluster.close())
  const url = cluster.serverUrls[0] as string
  const untilLeaderShipped = async (): Promise<void> =>
    await untilShipped((await cluster.untilLed()).healthUrl as string)
  const lot = await createLot(url, cluster.operatorToken())
  await placeBid(url, await registerBidder(url), lot.id, 1_000)
  await untilLeaderShipped()
  await (await cluster.untilLed()).kill()
  await untilLeaderShipped()
  await placeBid(url, await registerBidder(url), lot.id, 2_000)
  await untilLeaderShipped()
  await cluster.servers[0]?.stop()
  await cluster.close()

  await runJson(['restore', location, '--live', '--data', join(folder, 'restored')])
  const restored = await houseForTest({ dataDir: join(folder, 'restored') })
  expect(await readLot(restored.url, lot)).toEqual({ bidCount: 2, hasPicture: true })
})

test.runIf(isLongRun && hasPostgres)(
  'BACKUP3 and BACKUP5: orders come back as they were, from a file and from the continuous backup',
  async () => {
    const folder = folderForTest()
    const location = join(folder, 'backups')
    const args = ['--after-sale']
    const house = await houseForTest({
      dataDir: join(folder, 'data'),
      args,
      env: { ...quickly, MARTILLO_BACKUP_TO: location, MARTILLO_PROVIDERS: 'simulated' },
    })
    const token = house.operatorToken()
    const bidder = await registerBidder(house.url)
    const listOrders = async (url: string) =>
      ((await call(url, 'GET', '/after-sale/orders', { token })).body['orders'] ?? []) as readonly {
        readonly state: string
      }[]
    async function sell(count: number) {
      const terms = { title: 'A clock', openingBid: 100, buyNow: 500, durationMs: 600_000 }
      const { body } = await call(house.url, 'POST', '/auctions', { token, body: terms })
      await call(house.url, 'POST', `/auctions/${body['id']}/buy-now`, { token: bidder, body: {} })
      await until(
        'the lot is delivered',
        async () =>
          (await listOrders(house.url)).filter(({ state }) => state === 'delivered').length === count,
      )
      return await listOrders(house.url)
    }
    await untilShipped(house.url)
    const one = await sell(1)
    const file = join(folder, 'backup.tar.gz')
    await runJson(['backup', file, '--url', house.url, '--token', token])
    const two = await sell(2)
    await untilShipped(house.url)
    await house.stop()

    // An order that was created again would have other times in its path.
    for (const [source, orders] of [
      [file, one],
      [location, two],
    ] as const) {
      const dataDir = join(folder, `restored-${orders.length}`)
      expect(await runJson(['restore', source, '--live', '--data', dataDir])).toMatchObject({
        hasPostgres: true,
        warnings: [],
      })
      const restored = await houseForTest({ dataDir, args })
      await expect.poll(() => listOrders(restored.url), { timeout: 60_000 }).toEqual(orders)
      await restored.stop()
    }
  },
)
