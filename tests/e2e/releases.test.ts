/**
 * Tests the release fixtures, and a new cluster that mixes two builds.
 *
 * state-cluster/node/older-folders.test.ts opens the fixtures' data, and tests/chaos/upgrade.test.ts upgrades
 * a running cluster.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { transportVersion } from '../../lib/wire/handshake.ts'
import { featureNumbers } from '../../state-cluster/machine/core/feature-numbers.ts'
import { decodeBytes, metaKey } from '../../state-cluster/storage/layout.ts'
import { writeOfMeta } from '../../state-cluster/storage/meta.ts'
import { unpack } from '../../state-cluster/storage/pack.ts'
import { TestCluster } from '../support/cluster.ts'
import {
  builtMain,
  call,
  clusterEnv,
  collect,
  type Exit,
  removeFolder,
  root,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import {
  currentBuild,
  hashOfBuild,
  keptBuilds,
  lastRelease,
  readPart,
  refusalToKeep,
  unpackBuild,
  unpackRelease,
  withFeature,
} from '../support/releases.ts'
import type { Station } from '../support/station.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

describe('kept releases', () => {
  test('COMPAT12: a kept build is what its hash says, and is not run with packages that break with it', () => {
    for (const release of keptBuilds()) {
      const build = new Map<string, string>(JSON.parse(readPart(release.version, 'build').toString('utf8')))
      expect(hashOfBuild(build)).toBe(release.build)
      expect(Object.keys(release.packages)).toEqual(expect.arrayContaining(['lmdb', 'msgpackr']))
      const packages = { ...release.packages, lmdb: '2.9.1' }
      expect(() => unpackRelease({ ...release, packages }, join(folder, 'never'))).toThrow(
        /needs lmdb 2\.9\.1, and \d.* is installed/,
      )
    }
  })

  test('COMPAT12: a release is kept once; what leads to it may be kept again', () => {
    const kept = [{ version: '0.2.0' }, { version: '0.3.0-dev' }]
    expect(refusalToKeep('0.2.0', kept)).toBe('0.2.0 is released, and stays as it is')
    for (const version of ['0.3.0-dev', '0.3.0', '0.2.1'])
      expect(refusalToKeep(version, kept)).toBeUndefined()
    for (const version of ['next', '0.3', 'v0.3.0', '../0.3.0'])
      expect(refusalToKeep(version, kept)).toContain('is no version')
  })

  test.each([
    ['0.9.0-dev', '0.8.0'],
    ['0.9.0', '0.8.0'],
    ['0.9.1', '0.9.0'],
    ['0.10.0-dev', '0.9.0'],
    ['0.11.0-dev', '0.10.0'],
    ['0.12.0-dev', '0.11.0'],
    ['0.13.0-dev', '0.12.0'],
    ['0.14.0-dev', '0.13.0'],
  ])('COMPAT12: version %s is compared with release %s', (version, previous) => {
    expect(lastRelease(version).version).toBe(previous)
  })

  test('COMPAT5: docs/operating/compatibility.md names the formats of this build and all features', () => {
    const page = readFileSync(join(root, 'docs/operating/compatibility.md'), 'utf8')
    const table = [...page.matchAll(/^\| (\d+\.\d+\.\d+)\S* \|[^|]+\| (\d+) \| (\d+) \| (\d+) \| (.+) \|$/gm)]
    const [, , ofFolder, ofBackup, ofLink] = (table.at(-1) ?? []).map(Number)
    const meta = { clusterId: 'c', nodeId: 1, groupCount: 1, incarnation: 'i', isFounding: false }
    const [format] = unpack(decodeBytes(metaKey, writeOfMeta(meta).value as Uint8Array, 'meta')) as [number]
    expect([ofFolder, ofLink]).toEqual([format, transportVersion])
    const backup = readPart(lastRelease().version, 'backup').toString('latin1', 0, 20)
    expect(backup).toContain(`martillo backup ${ofBackup}\n`)
    const named = table.flatMap(([row]) => [...row.matchAll(/`(\w+)`/g)].map(([, name]) => name))
    expect(named.sort()).toEqual(Object.keys(featureNumbers).sort())
  })
})

/** `martillo state join`, by the build that the cluster runs. */
async function joinBy(main: string, { nodes, stateNodes }: TestCluster): Promise<Exit> {
  const { address, port } = nodes.at(-1) as Station
  const argv = [main, 'state', 'join', `${nodes.length}=${address}:${port}`, '--state', stateNodes]
  const child = spawn(process.execPath, argv, { env: { ...process.env, ...clusterEnv } })
  return await collect(child).exit
}

const highestWins = { highBidder: 'bidder-3', price: 102_000 }

/** Leaves three absentee bids on a new lot, the highest last, and returns the lot once it is open. */
async function openWithAbsenteeBids(cluster: TestCluster): Promise<Record<string, unknown>> {
  const [{ url }] = cluster.servers as [Station]
  const post = async (path: string, body: object, token = cluster.operatorToken()) =>
    Object((await call(url, 'POST', path, { token, body })).body)

  const { id: sale } = await post('/sales', { title: 'A sale' })
  const terms = { title: 'A chest', openingBid: 50_000, durationMs: 600_000, opensAt: Date.now() + 3_600_000 }
  const { id: auctionId } = await post(`/sales/${sale}/lots`, { ...terms, lot: '1' })
  for (const [subject, amount] of Object.entries({ ann: 100_000, bob: 99_000, cy: 102_000 })) {
    const { token } = await post('/tokens', { subject, roles: ['bidder'] })
    await post(`/sales/${sale}/paddle`, {}, token)
    await post('/bids', { auctionId, amount }, token)
  }
  return await post(`/auctions/${auctionId}/open`, {})
}

test('COMPAT8, COMPAT9, COMPAT10: the last release and this build begin a cluster without what one does not know; once that is on, the older cannot join', async () => {
  const older = unpackRelease(lastRelease(), join(folder, 'older'))
  const build = withFeature(currentBuild(), 'test_feature', 65_000)
  const newer = unpackBuild(build, 'newer', join(folder, 'newer'))
  const cluster = await TestCluster.open({
    servers: 1,
    mainOf: (name) => (name === 'node-1' ? older : newer),
  })
  onTestFinished(() => cluster.close())
  const [{ url }] = cluster.servers as [Station]
  const token = cluster.operatorToken()
  // A server can respond before the cluster's first entry, which switches the features on.
  await expect
    .poll(async () => (await call(url, 'GET', '/house', { token })).body)
    .toMatchObject({
      features: expect.arrayContaining(['auction_formats', 'exchange', 'sales']),
      featuresOff: expect.arrayContaining(['test_feature']),
    })
  expect(await openWithAbsenteeBids(cluster)).toMatchObject(highestWins)
  await cluster.untilEqual()

  const [first] = cluster.nodes as [Station]
  await first.stop()
  first.runsNext(newer)
  await first.start()
  await until('the feature is on', async () => {
    const { status } = await call(url, 'POST', '/house', { token, body: { features: 'all' } })
    return status === 200
  })
  expect(await openWithAbsenteeBids(cluster)).toMatchObject(highestWins)

  const fourth = await cluster.newNode(4)
  fourth.runsNext(older)
  await fourth.start()
  const joining = joinBy(newer, cluster)
  await until('the older node ends', () => !fourth.isRunning)
  expect((await fourth.ended()).stderr).toContain('a feature of a newer version: upgrade this node')
  fourth.runsNext(newer)
  await fourth.start()
  if ((await joining).code !== 0) succeeded(await joinBy(newer, cluster))
  await cluster.untilEqual()
})

test('COMPAT14: processes from before the last release are refused by name, and their data opens whole after a full stop', async () => {
  const tooOld = unpackRelease(lastRelease(lastRelease().version), join(folder, 'too-old'))
  const cluster = await TestCluster.open({ servers: 1, mainOf: () => tooOld })
  onTestFinished(() => cluster.close())
  const [first, second] = cluster.nodes as [Station, Station]
  const [server] = cluster.servers as [Station]
  const readHouse = () => call(server.url, 'GET', '/house', { token: cluster.operatorToken() })
  await expect.poll(readHouse).toMatchObject({ body: { featuresOff: [] } })
  const before = await openWithAbsenteeBids(cluster)
  await cluster.untilEqual()

  await first.stop()
  first.runsNext(builtMain())
  await first.start()
  const refusal = (name: string) => `${name} runs a release before ${lastRelease().version}`
  for (const station of [first, second]) await expect.poll(() => station.log).toContain(refusal('state:2'))
  await expect.poll(() => server.log).toContain(refusal('server:server-1'))
  expect(server.log).toContain('stop every process')
  const meanwhile = await openWithAbsenteeBids(cluster)
  expect(meanwhile).toMatchObject(highestWins)

  for (const station of [server, ...cluster.nodes]) {
    await station.stop()
    station.runsNext(builtMain())
  }
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await server.start()
  await cluster.untilEqual()
  for (const { id } of [before, meanwhile])
    expect((await call(server.url, 'GET', `/auctions/${id}`)).body).toMatchObject({
      ...highestWins,
      status: 'open',
    })
})
