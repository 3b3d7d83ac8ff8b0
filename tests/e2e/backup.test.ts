/** `martillo backup`, `restore` and `verify` with real processes, and the download in the back office. */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  createLot,
  folderForTest,
  houseForTest,
  placeBid,
  readLot,
  registerBidder,
  runJson,
} from '../support/backups.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { TestCluster } from '../support/cluster.ts'
import { call, martillo, removeFolder, succeeded } from '../support/processes.ts'

test('BACKUP3 and BACKUP4: one file restores bids, pictures and keys; a damaged one is refused and nothing is overwritten', async () => {
  const folder = folderForTest()
  const house = await houseForTest({ dataDir: join(folder, 'data') })
  const bidder = await registerBidder(house.url)
  const lot = await createLot(house.url, house.operatorToken())
  await placeBid(house.url, bidder, lot.id, 1_000)
  const file = join(folder, 'monday.tar.gz')
  const backUp = ['backup', file, '--url', house.url, '--data', house.dataDir]
  expect(await runJson(backUp)).toMatchObject({ encrypted: false, bytes: statSync(file).size })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  const bytes = readFileSync(file)
  expect(await martillo(backUp)).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') })
  expect((await call(house.url, 'POST', '/backups', { token: bidder })).status).toBe(403)
  expect((await call(house.url, 'POST', '/backups')).status).toBe(401)
  expect(await runJson(['verify', file])).toMatchObject({ auctions: 1, buyers: 1, pictures: 1 })

  const dataDir = join(folder, 'restored')
  const altered = Buffer.from(bytes)
  altered.writeUInt8(altered.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1)
  for (const damaged of [altered, bytes.subarray(0, -1), Buffer.alloc(0)]) {
    const path = join(folder, 'damaged')
    writeFileSync(path, damaged)
    for (const args of [
      ['verify', path],
      ['restore', path, '--live', '--data', dataDir],
    ])
      expect(await martillo(args)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`cannot use ${path}`),
      })
    expect(existsSync(dataDir)).toBe(false)
  }
  for (const purposes of [[], ['--live', '--drill']])
    for (const restore of [['restore'], ['state', 'restore', '--cluster', 'copy']]) {
      const unclear = await martillo([...restore, file, '--data', dataDir, ...purposes])
      expect(unclear).toMatchObject({ code: 2, stderr: expect.stringContaining('--drill') })
      expect(existsSync(dataDir)).toBe(false)
    }
  const onTop = await martillo(['restore', file, '--live', '--data', house.dataDir])
  expect(onTop).toMatchObject({ code: 1, stderr: expect.stringContaining('is not empty') })

  await runJson(['restore', file, '--live', '--data', dataDir])
  for (const name of ['jwt.secret', 'webhook.key', 'ledger.key'])
    expect(readFileSync(join(dataDir, name))).toEqual(readFileSync(join(house.dataDir, name)))
  const restored = await houseForTest({ dataDir })
  expect(await readLot(restored.url, lot)).toEqual({ bidCount: 1, hasPicture: true })
  await placeBid(restored.url, await registerBidder(restored.url), lot.id, 2_000)
  await placeBid(restored.url, bidder, lot.id, 3_000)
})

test.runIf(hasChromium())('an operator downloads an encrypted backup in the back office', async () => {
  const folder = folderForTest()
  const identity = join(folder, 'key.txt')
  const { recipient } = await runJson(['backup-key', identity])
  const house = await houseForTest({
    dataDir: join(folder, 'data'),
    env: { MARTILLO_BACKUP_RECIPIENT: String(recipient) },
  })
  await createLot(house.url, house.operatorToken())
  const browser = await openChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ locale: 'en' })
  page.setDefaultTimeout(120_000)
  await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await page.waitForURL((url) => !url.hash.includes('sign-in'))
  await page.goto(`${house.url}/#/house`)
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Download backup' }).click(),
  ])
  expect(download.suggestedFilename()).toMatch(/^martillo-.*\.tar\.gz\.age$/)
  const file = await download.path()
  expect((await martillo(['verify', file])).stderr).toContain('--identity')
  expect(await runJson(['verify', file, '--identity', identity])).toMatchObject({ auctions: 1, pictures: 1 })
})

test('BACKUP1 and BACKUP3: a cluster is backed up from a node that has caught up, and from no other', async () => {
  const folder = folderForTest()
  const env = { MARTILLO_PICTURES: join(folder, 'pictures'), MARTILLO_GROUP_COUNT: '3' }
  const cluster = await TestCluster.open({ nodes: 3, servers: 1, env })
  onTestFinished(() => cluster.close())
  const [server] = cluster.servers
  const [lost, second, third] = cluster.nodes
  if (!server || !lost || !second || !third) throw new Error('a process is missing')
  const lot = await createLot(server.url, cluster.operatorToken())
  await placeBid(server.url, await registerBidder(server.url), lot.id, 1_000)
  await cluster.untilEqual()
  const urls = cluster.nodes.map(({ healthUrl }) => healthUrl).join(',')

  await lost.kill()
  removeFolder(lost.dataDir)
  await cluster.untilLed()
  const file = join(folder, 'cluster.tar.gz')
  const made = await runJson(['backup', file, '--health', urls, '--data', server.dataDir], env)
  expect(made['elsewhere']).toContainEqual(expect.stringContaining('cluster secret'))
  await runJson(['state', 'backup', join(folder, 'plain'), '--health', urls])
  await server.stop()
  await server.start({ MARTILLO_BACKUP_NODES: urls })
  const viaServer = join(folder, 'download.tar.gz')
  await runJson(['backup', viaServer, '--url', server.url, '--token', cluster.operatorToken()])
  expect(await runJson(['verify', viaServer])).toMatchObject({ auctions: 1, pictures: 1 })

  // First only a node with an empty volume runs, then only one that has data but no majority.
  await second.kill()
  await third.kill()
  await lost.start()
  const fromEmpty = await martillo(['state', 'backup', join(folder, 'plain'), '--health', urls])
  expect(fromEmpty).toMatchObject({ code: 1, stderr: expect.stringContaining('has not caught up') })
  await lost.kill()
  await third.start()
  const fromMinority = await martillo(['backup', join(folder, 'stale.tar.gz'), '--health', urls])
  expect(fromMinority).toMatchObject({ code: 1, stderr: expect.stringContaining('has not caught up') })
  expect(readdirSync(folder).sort()).toEqual(['cluster.tar.gz', 'download.tar.gz', 'pictures', 'plain'])
  const plain = readdirSync(join(folder, 'plain'))
  expect(plain).toHaveLength(1)
  succeeded(await martillo(['verify', join(folder, 'plain', plain[0] as string)]))

  await runJson(['restore', file, '--live', '--data', join(folder, 'restored')])
  const restored = await houseForTest({ dataDir: join(folder, 'restored') })
  expect(await readLot(restored.url, lot)).toEqual({ bidCount: 1, hasPicture: true })
})
