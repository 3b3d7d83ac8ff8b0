import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { clusterIdOf, openSingleNode, restoreBackup } from '../../../state-cluster/index.ts'
import { TestHouse } from '../../testing/test-server.ts'

async function open(dataDir: string) {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  const house = await TestHouse.openOn(cluster)
  onTestFinished(async () => {
    await house.close()
    await cluster.close()
  })
  const token = await house.tokenFor('sam', 'seller')
  return { cluster, house, ask: (path: string, body?: object) => house.ask(path, { token, body }) }
}

test('drafts in three groups are restored from a backup with their private fields, and can be published', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-drafts-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const first = await open(join(folder, 'first'))
  const byGroup = new Map<number, string>()
  while (byGroup.size < 3) {
    const id = String((await first.ask('/sales', { title: 'Gala', draft: true })).body['id'])
    byGroup.set(first.cluster.groupOf(id as AuctionId), id)
  }
  const lot = { lot: '1', title: 'Vase', openingBid: 100, durationMs: 3_600_000, private: { donor: 'Dee' } }
  for (const id of byGroup.values()) await first.ask(`/sales/${id}/lots`, lot)
  const dataDir = join(folder, 'second')
  const options = { dataDir, nodeId: 1, clusterId: clusterIdOf('b'), members: new Map(), nowMs: Date.now() }
  await restoreBackup((await first.cluster.backupSource.openSnapshot()) ?? expect.fail('no backup'), options)
  const { ask, house } = await open(dataDir)
  expect((await house.ask('/sales?limit=1')).body).toEqual({ sales: [] })
  for (const id of byGroup.values()) {
    expect((await ask(`/sales/${id}/publish`, {})).status).toBe(200)
    expect((await house.ask(`/auctions/${id}:1`)).body).toMatchObject({ status: 'open' })
    expect((await ask(`/sales/${id}/catalogue`)).body['lots']).toMatchObject([lot])
  }
  expect((await house.ask('/sales')).body['sales']).toHaveLength(3)
}, 60_000)
