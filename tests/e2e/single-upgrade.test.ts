/** A single server of a release moves to this build: under bids, with the hold, on a full disk, and killed at each step. */
import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { AuctionId } from '../../protocol/ids.ts'
import type { Readiness, ReadinessCheck } from '../../protocol/operating/readiness.ts'
import {
  createLot,
  folderForTest,
  houseForTest,
  type Lot,
  placeBid,
  readLot,
  registerBidder,
  restoreWith,
} from '../support/backups.ts'
import {
  call,
  freePort,
  type House,
  martillo,
  removeFolder,
  startHouse,
  temporaryFolder,
} from '../support/processes.ts'
import {
  type Build,
  currentBuild,
  editBuild,
  holdUpgrade,
  lastRelease,
  unpackBuild,
  unpackRelease,
  withFeature,
} from '../support/releases.ts'
import { startBidding } from '../support/steady-bidding.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

const threeGroups = { MARTILLO_GROUP_COUNT: '3' }

/** For each step, the statement of the build before which the process dies, and a further condition. */
const killSteps = {
  'during the backup': ['if (fits) yield chunk;'],
  'after the backup': ['logger.info("upgrade_backed_up"'],
  'before the floor': ['holdsFloor = false;'],
  'before the switch': ['const firstTry = this.#try();'],
  'between two groups': ['const expected = settingsVersion(settings);', 'groupId === 1'],
  'after the switch': ['logger.warn("features_switched_on", {\n'],
} as const

/** The result dies at the step that TEST_KILL names, and its backups find the disk full while the file TEST_FULL exists. */
function withFaults(build: Build): Build {
  let faulty = build
  for (const [step, [statement, condition = 'true']] of Object.entries(killSteps)) {
    const kill = `if (process.env.TEST_KILL === "${step}" && ${condition}) process.kill(process.pid, "SIGKILL");`
    faulty = editBuild(faulty, statement, () => `${kill} ${statement}`)
  }
  const isFull = 'process.getBuiltinModule("fs").existsSync(process.env.TEST_FULL ?? "")'
  return editBuild(
    faulty,
    'const { bavail, bsize } = await statfs(this.#folder);',
    (statement) => `if (${isFull}) return 0; ${statement}`,
  )
}

const previous = unpackRelease(lastRelease(), join(folder, 'previous'))
const next = unpackBuild(
  withFaults(withFeature(currentBuild(), 'test_feature', 65_000)),
  'next',
  join(folder, 'next'),
)

function listBackups(dataDir: string): string[] {
  const backups = join(dataDir, 'before-upgrade')
  return readdirSync(backups)
    .sort()
    .map((name) => join(backups, name))
}

async function read(house: House, path: string): Promise<Record<string, unknown>> {
  return (await call(house.url, 'GET', path, { token: house.operatorToken() })).body
}

async function readUpgradeCheck(house: House): Promise<ReadinessCheck | undefined> {
  const { checks } = (await read(house, '/house/readiness')) as Readiness
  return checks.find(({ name }) => name === 'upgrade')
}

const runAgainst = ({ dataDir, url }: House, ...args: string[]) =>
  martillo([...args, '--url', url, '--data', dataDir])

/** Starts the last release, with two bidders who go on bidding whichever build `restart` starts. */
async function openSale() {
  const place = { dataDir: join(folderForTest(), 'data'), port: await freePort() }
  let house = await houseForTest({ ...place, main: previous, env: threeGroups })
  const lot = await createLot(house.url, house.operatorToken())
  const tokens = [await registerBidder(house.url), await registerBidder(house.url)]
  const bidding = startBidding([house.url], tokens, lot.id as AuctionId)

  async function restart(main: string, env: NodeJS.ProcessEnv = {}) {
    await bidding.untilMoreBids()
    await house.stop()
    const bidsBefore = bidding.countBids()
    house = await houseForTest({ ...place, main, env })
    await bidding.untilMoreBids()
    return { bidsBefore, house }
  }
  return { bidding, lot, restart }
}

test('COMPAT15, COMPAT17: it upgrades under bids without a press, and the last release restores its one backup', async () => {
  const { bidding, lot, restart } = await openSale()
  const { bidsBefore, house } = await restart(next)
  expect(await read(house, '/house')).toMatchObject({ featuresOff: [] })
  expect(await readUpgradeCheck(house)).toBeUndefined()
  await bidding.stop()
  await bidding.expectNoneLost(house.url)

  expect((await house.stop()).stderr).toContain('features_switched_on')
  await expect(houseForTest({ dataDir: house.dataDir, main: previous })).rejects.toThrow('newer version')

  const [backup = '', ...others] = listBackups(house.dataDir)
  expect(others).toEqual([])
  const restored = await restoreWith(previous, backup, join(folderForTest(), 'restored'))
  expect((await readLot(restored.url, lot)).bidCount).toBeGreaterThanOrEqual(bidsBefore)
})

test('COMPAT4, COMPAT16: under the hold it goes back by a restart, and doctor fails after a day', async () => {
  const { bidding, lot, restart } = await openSale()
  const { house: held } = await restart(next, holdUpgrade())
  expect(await read(held, '/sign-in')).toMatchObject({ upgradeWaits: true })
  expect((await runAgainst(held, 'doctor')).stdout).toMatch(/^warn +upgrade .*HOLD_MARTILLO_UPGRADE/m)

  await restart(previous, holdUpgrade())
  writeFileSync(join(held.dataDir, 'upgrade-waits-since'), new Date(Date.now() - 86_400_000).toISOString())
  const { bidsBefore, house } = await restart(next, holdUpgrade())
  expect(await readUpgradeCheck(house)).toMatchObject({ code: 'upgrade_held', state: 'fault' })
  expect(await runAgainst(house, 'doctor')).toMatchObject({ code: 1 })

  // The command overrides the hold, and its backup has the bids since the start.
  expect(await runAgainst(house, 'house', 'configure', '--upgrade')).toMatchObject({ code: 0 })
  await expect.poll(() => readUpgradeCheck(house)).toBeUndefined()
  await bidding.stop()
  await bidding.expectNoneLost(house.url)

  const backup = listBackups(house.dataDir).at(-1) ?? ''
  const restored = await restoreWith(previous, backup, join(folderForTest(), 'restored'))
  expect((await readLot(restored.url, lot)).bidCount).toBeGreaterThanOrEqual(bidsBefore + 4)
})

test('COMPAT17: with a full disk it serves and raises a fault, and finishes once there is space', async () => {
  const { bidding, restart } = await openSale()
  const full = join(folderForTest(), 'full')
  writeFileSync(full, '')
  const { house } = await restart(next, { TEST_FULL: full })
  await expect
    .poll(() => readUpgradeCheck(house))
    .toMatchObject({
      state: 'fault',
      text: expect.stringContaining('the disk is nearly full: the backup needs 129 MiB'),
    })
  expect((await runAgainst(house, 'house', 'configure', '--upgrade')).stderr).toContain(
    'the features stay off',
  )
  expect(await read(house, '/house')).toMatchObject({ featuresOff: expect.arrayContaining(['test_feature']) })

  rmSync(full)
  await expect.poll(() => read(house, '/house')).toMatchObject({ featuresOff: [] })
  await bidding.stop()
  await bidding.expectNoneLost(house.url)
  expect(listBackups(house.dataDir)).toHaveLength(1)
})

describe('three groups of a release below the floor', () => {
  const older = unpackRelease(lastRelease(lastRelease().version), join(folder, 'older'))
  const original = join(folder, 'original')
  const lots: Lot[] = []

  beforeAll(async () => {
    const house = await startHouse({ dataDir: original, main: older, env: threeGroups })
    try {
      const bidder = await registerBidder(house.url)
      // An id decides the group, and so many ids reach all three.
      for (let count = 0; count < 24; count++) lots.push(await createLot(house.url, house.operatorToken()))
      for (const { id } of lots) await placeBid(house.url, bidder, id, 100)
    } finally {
      await house.stop('SIGKILL')
    }
  })

  function copyOriginal(): string {
    const dataDir = join(folderForTest(), 'data')
    cpSync(original, dataDir, { recursive: true, filter: (path) => !path.endsWith('.sock') })
    return dataDir
  }

  async function expectWhole({ url }: House): Promise<void> {
    for (const lot of lots) expect(await readLot(url, lot)).toEqual({ bidCount: 1, hasPicture: true })
  }

  test.each(Object.keys(killSteps))(
    'COMPAT3, COMPAT17: killed %s, the next start finishes, and the release restores the first backup',
    async (step) => {
      const dataDir = copyOriginal()
      await expect(houseForTest({ dataDir, main: next, env: { TEST_KILL: step } })).rejects.toThrow('SIGKILL')

      // Once a group has switched, even the hold keeps no way back.
      const env = step === 'between two groups' ? holdUpgrade() : {}
      const house = await houseForTest({ dataDir, main: next, env })
      await expect.poll(() => read(house, '/house')).toMatchObject({ featuresOff: [] })
      await expectWhole(house)
      await house.stop()

      const [backup = ''] = listBackups(dataDir)
      await expectWhole(await restoreWith(older, backup, join(folderForTest(), 'restored')))
    },
  )

  test('COMPAT17: with a full disk it refuses to start, and leaves the data to its release', async () => {
    const dataDir = copyOriginal()
    const env = { TEST_FULL: dataDir }
    await expect(houseForTest({ dataDir, main: next, env })).rejects.toThrow('MARTILLO_UPGRADE_BACKUP=false')
    const old = await houseForTest({ dataDir, main: older })
    await expectWhole(old)
    await old.stop()

    const house = await houseForTest({
      dataDir,
      main: next,
      env: { ...env, MARTILLO_UPGRADE_BACKUP: 'false' },
    })
    expect(await read(house, '/house')).toMatchObject({ featuresOff: [] })
    await expectWhole(house)
  })
})

test('COMPAT19: a hold for an older release refuses the start on its data, and is harmless once it is forgotten', async () => {
  const older = lastRelease(lastRelease().version)
  const olderMain = unpackRelease(older, join(folderForTest(), 'older'))
  const dataDir = join(folderForTest(), 'data')
  const env = { HOLD_MARTILLO_UPGRADE: older.version }
  const first = await houseForTest({ dataDir, main: olderMain })
  const lot = await createLot(first.url, first.operatorToken())
  const before = await readLot(first.url, lot)
  await first.stop('SIGKILL')

  await expect(houseForTest({ dataDir, main: next, env })).rejects.toThrow(`the way back to ${older.version}`)
  const back = await houseForTest({ dataDir, main: olderMain })
  expect(await readLot(back.url, lot)).toEqual(before)
  await back.stop()

  // After a kill, only the log knows that the features have been switched on.
  await (await houseForTest({ dataDir, main: previous })).stop('SIGKILL')
  const upgraded = await houseForTest({ dataDir, main: next, env })
  expect(await read(upgraded, '/house')).toMatchObject({ featuresOff: [] })
})
