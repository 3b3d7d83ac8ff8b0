/** Copies of a deployment that start beside their original. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  createLot,
  folderForTest,
  houseForTest,
  placeBid,
  readMetric,
  runJson,
  untilShipped,
} from '../support/backups.ts'
import { TestCluster } from '../support/cluster.ts'
import { startMailServer } from '../support/mail-server.ts'
import { call, freePort, martillo, until } from '../support/processes.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'

const readStatus = async (url: string, token: string) =>
  (await call(url, 'GET', '/house/backup', { token })).body

test('BACKUP8, BACKUP9, BACKUP10, BACKUP11: a copy sends and charges nothing until an operator confirms, and then the original falls silent', async () => {
  const folder = folderForTest()
  const [mail, stripe] = await Promise.all([startMailServer(), FakeStripe.start()])
  onTestFinished(async () => {
    stripe.close()
    await mail.close()
  })
  const location = join(folder, 'backups')
  const env = { ...mail.env, MARTILLO_BACKUP_INTERVAL_MS: '100', MARTILLO_BACKUP_TO: location }
  const real = await houseForTest({ dataDir: join(folder, 'data'), env })
  const token = real.operatorToken()
  const guest = { name: 'Ada', email: 'ada@example.org' }
  const { id: subject } = (await call(real.url, 'POST', '/people', { token, body: guest })).body
  const issued = await call(real.url, 'POST', '/tokens', { token, body: { subject, roles: ['bidder'] } })
  const lot = await createLot(real.url, token)
  await placeBid(real.url, String(issued.body['token']), lot.id, 1_000)
  await untilShipped(real.url)
  await expect
    .poll(() => readStatus(real.url, token), { timeout: 30_000 })
    .toEqual({ continuous: { state: 'good', checkedAt: expect.any(Number), lagMs: expect.any(Number) } })
  const doctor = await martillo(['doctor', '--url', real.url, '--data', real.dataDir])
  expect(doctor.stdout).toMatch(/warn +backup +.* is on the same disk as the data/)

  const dataDir = join(folder, 'restored')
  await runJson(['restore', location, '--live', '--data', dataDir])
  const options = {
    dataDir,
    env: { ...env, MARTILLO_STRIPE_KEY: stripe.key, MARTILLO_PAYMENTS_URL: stripe.url },
  }
  let copy = await houseForTest(options)
  expect(await readStatus(copy.url, token)).toMatchObject({ drill: 'source_running' })
  expect((await call(copy.url, 'POST', `/auctions/${lot.id}/close`, { token, body: {} })).status).toBe(200)
  const trial = await call(copy.url, 'POST', '/mail/test', { token, body: { to: guest.email } })
  expect(JSON.stringify(trial.body)).toContain('drill mode')
  await real.stop()
  await copy.stop()

  copy = await houseForTest(options)
  expect(await readMetric(copy.url, 'martillo_drill_mode_ratio')).toBe(1)
  expect([mail.attempts, stripe.requests]).toEqual([[], []])
  expect(await runJson(['house', 'end-drill', '--url', copy.url, '--token', token])).not.toHaveProperty(
    'drill',
  )
  await mail.next(guest.email, /won/i)
  await untilShipped(copy.url)

  const old = await houseForTest({ dataDir: real.dataDir, env })
  const tryBid = async (url: string) => {
    const body = { auctionId: lot.id, amount: 5_000 }
    return (await call(url, 'POST', '/bids', { token: String(issued.body['token']), body })).body
  }
  expect(await readStatus(old.url, token)).toMatchObject({ drill: 'replaced' })
  expect(await tryBid(old.url)).toMatchObject({ status: 503, detail: expect.stringContaining('replaced') })
  expect((await call(old.url, 'POST', `/auctions/${lot.id}/close`, { token, body: {} })).status).toBe(503)
  expect((await call(old.url, 'GET', '/readyz')).status).toBe(503)
  for (const [winner, loser] of [
    [old, copy],
    [copy, old],
  ] as const) {
    expect((await call(winner.url, 'POST', '/house/end-drill', { token })).body).not.toHaveProperty('drill')
    await until(
      'the other one falls silent',
      async () => (await readStatus(loser.url, token))['drill'] === 'replaced',
    )
    expect(await tryBid(winner.url)).not.toHaveProperty('status', 503)
  }
  await Promise.all([old.stop(), copy.stop()])

  const plainCopy = join(folder, 'copied')
  cpSync(dataDir, plainCopy, { recursive: true, filter: (path) => !path.endsWith('.sock') })
  copy = await houseForTest(options)
  expect(await readStatus(copy.url, token)).not.toHaveProperty('drill')
  await untilShipped(copy.url)
  const second = await houseForTest({ dataDir: plainCopy, env })
  expect(await readStatus(second.url, token)).toMatchObject({ drill: 'source_running' })
})

/** Restores a backup for a trial, into a cluster of one node and two servers. */
async function openTrialCluster(
  folder: string,
  healthPort: number,
  env: NodeJS.ProcessEnv,
): Promise<TestCluster> {
  const real = await houseForTest({ dataDir: join(folder, 'data') })
  await createLot(real.url, real.operatorToken())
  const file = join(folder, 'backup.tar.gz')
  await runJson(['backup', file, '--url', real.url, '--data', real.dataDir])
  await real.stop()
  const port = await freePort()
  const dataDir = join(folder, 'node')
  await runJson([
    'restore',
    file,
    '--data',
    dataDir,
    '--cluster',
    'copy',
    '--members',
    `1=127.0.0.1:${port}`,
    '--drill',
  ])
  const cluster = await TestCluster.open({
    nodes: 1,
    env,
    dataDirOf: (name) => (name === 'node-1' ? dataDir : undefined),
    envOf: (name) =>
      name === 'node-1' ? { MARTILLO_CLUSTER: 'copy', MARTILLO_HEALTH_PORT: String(healthPort) } : {},
  })
  onTestFinished(() => cluster.close())
  return cluster
}

test('BACKUP10: a trial holds servers that know no health port, until a node ends it', async () => {
  const healthPort = await freePort()
  const healthToken = 'a-health-token-of-at-least-32-characters'
  const cluster = await openTrialCluster(folderForTest(), healthPort, { MARTILLO_HEALTH_TOKEN: healthToken })
  const [url = ''] = cluster.serverUrls
  const token = cluster.operatorToken()
  expect(await readStatus(url, token)).toMatchObject({ drill: 'requested' })
  expect((await call(url, 'POST', '/house/end-drill', { token })).body).toMatchObject({
    status: 503,
    detail: expect.stringContaining('MARTILLO_BACKUP_NODES'),
  })

  const ended = await call(`http://127.0.0.1:${healthPort}`, 'DELETE', '/drill', { token: healthToken })
  expect(ended.status).toBe(200)
  await expect
    .poll(() => readStatus(url, token), { timeout: 30_000 })
    .toEqual({ continuous: { state: 'unknown' } })
})

test('BACKUP10, BACKUP11: the servers of a cluster take drill mode and a replacement from a node, and end it together', async () => {
  const folder = folderForTest()
  const healthPort = await freePort()
  const cluster = await openTrialCluster(folder, healthPort, {
    MARTILLO_BACKUP_NODES: `http://127.0.0.1:${healthPort}`,
    MARTILLO_BACKUP_TO: join(folder, 'backups'),
  })
  const [first = '', second = ''] = cluster.serverUrls
  const token = cluster.operatorToken()
  expect(await readStatus(second, token)).toEqual({ continuous: { state: 'starting' }, drill: 'requested' })
  expect((await fetch(`http://127.0.0.1:${healthPort}/drill`, { method: 'DELETE' })).status).toBe(401)
  expect((await call(first, 'POST', '/house/end-drill', { token })).status).toBe(200)
  await until('the other server follows, and the backup is checked', async () => {
    const { continuous, drill } = await readStatus(second, token)
    return drill === undefined && Object(continuous).state === 'good'
  })

  const successor = join(folder, 'successor')
  await runJson(['restore', join(folder, 'backups'), '--data', successor, '--drill'])
  const next = await houseForTest({ dataDir: successor })
  await call(next.url, 'POST', '/house/end-drill', { token: next.operatorToken() })
  const untilAll = (drill: string | undefined) =>
    until(`the servers say ${drill}`, async () =>
      (await Promise.all([first, second].map((url) => readStatus(url, token)))).every(
        (one) => one['drill'] === drill,
      ),
    )
  await untilAll('replaced')
  expect((await call(first, 'POST', '/house/end-drill', { token })).status).toBe(200)
  await untilAll(undefined)
})
