/** The last-second check (last-second.ts) with a slow or hung disk, on members and on separate roles. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { TestCluster } from '../support/cluster.ts'
import { type Machine, Members, untilSafe } from '../support/members.ts'
import { listProcessTree } from '../support/process-tree.ts'
import { removeFolder, temporaryFolder } from '../support/processes.ts'
import { openLimits } from './drill.ts'
import { LastSecondBidders } from './last-second.ts'
import { sortByRole } from './member-faults.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))
const env = {
  ...openLimits,
  SLOW_DISKS: folder,
  NODE_OPTIONS: `--import ${new URL('slow-disk-hook.mjs', import.meta.url)}`,
}
const slowMs = 4_000
const hungMs = 3_600_000

/** The disk is well again only after every bid has its outcome. */
async function playWithDelay(bidders: LastSecondBidders, pid: number, writeMs: number) {
  const files = listProcessTree(pid).map((one) => join(folder, String(one)))
  await bidders.play(() => files.map((file) => writeFileSync(file, String(writeMs))))
  for (const file of files) rmSync(file)
  expect(bidders.read()).toMatchObject({ refusedAsLate: 0, neverJudged: 0 })
  expect(bidders.read().sentInTime).toBeGreaterThan(0)
}

test('LINK20 no bid that was sent in time is late when the disk of a member is slow or hangs', async () => {
  const members = new Members(env)
  onTestFinished(() => members.close())
  const all = await members.startThree()
  const bidders = new LastSecondBidders(
    all.map(({ url }) => url),
    all[0].house.operatorToken(),
  )

  for (const writeMs of [slowMs, hungMs])
    for (const place of [0, 1]) {
      const victim = (await sortByRole(all))[place] as Machine
      await playWithDelay(bidders, victim.house.process.pid as number, writeMs)
      for (const machine of all) await untilSafe(machine)
      expect((await sortByRole(all))[0]).not.toBe(victim)
    }
  expect(await bidders.countLost()).toMatchObject({ lost: 0 })
})

test('LINK20 a state node whose disk hangs hands over, and no bid that was sent in time is late', async () => {
  const cluster = await TestCluster.open({ monitors: 1, env })
  onTestFinished(() => cluster.close())
  const bidders = new LastSecondBidders(cluster.serverUrls, cluster.operatorToken())
  const leader = await cluster.untilLed()

  await playWithDelay(bidders, leader.pid as number, hungMs)
  expect(await cluster.untilLed()).not.toBe(leader)
  expect(await bidders.countLost()).toMatchObject({ lost: 0 })
})
