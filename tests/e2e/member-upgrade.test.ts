/** Members of a release move to this build: all together from their stored folders, and one at a time during bidding. */
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import type { AuctionId } from '../../protocol/ids.ts'
import { createLot, type Lot, readLot, restoreWith } from '../support/backups.ts'
import {
  createKeptMachines,
  type KeptMembers,
  keptMailPort,
  reserveKeptPorts,
} from '../support/kept-members.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type Machine, Members, untilSafe } from '../support/members.ts'
import { builtMain } from '../support/processes.ts'
import {
  currentBuild,
  hasPart,
  holdUpgrade,
  keptReleases,
  lastRelease,
  readPart,
  unpackBuild,
  unpackFiles,
  unpackRelease,
  withFeature,
  withSwitchAfter,
} from '../support/releases.ts'
import { startBidding } from '../support/steady-bidding.ts'

beforeAll(async () => {
  await reserveKeptPorts()
  const mail = await startMailServer(keptMailPort)
  return () => mail.close()
})

/** Unpacks the folders that three members of a release left. */
async function unpackMembers(version: string) {
  const members = new Members()
  onTestFinished(() => members.close())
  unpackFiles(readPart(version, 'members-killed'), members.folder)

  const kept: KeptMembers = JSON.parse(readPart(version, 'members-answers').toString('utf8'))
  const picture = { url: kept.picture.path, bytes: Buffer.from(kept.picture.base64, 'base64') }
  const lot: Lot = { id: kept.auctionId, picture }
  const machines = await createKeptMachines(members)
  const env = setClockAfter(kept.killedAtMs, members.folder)

  async function start(
    some: readonly Machine[],
    main = builtMain(),
    more: NodeJS.ProcessEnv = {},
  ): Promise<void> {
    await Promise.all(some.map((machine) => machine.start({ env: { ...env, ...more }, main })))
    for (const machine of machines) await untilSafe(machine)
  }
  return { folder: members.folder, kept, lot, machines, start }
}

async function expectWhole(machine: Machine, lot: Lot, bidCount: number, user = 'house'): Promise<void> {
  await expect.poll(() => readLot(machine.url, lot)).toEqual({ bidCount, hasPicture: true })
  await expect.poll(() => machine.ask('GET', '/house/setup')).toMatchObject({ body: { mail: { user } } })
}

async function saveMailSettings(machine: Machine, user: string): Promise<void> {
  const account = { host: '127.0.0.1', port: keptMailPort, user, password: 'a password for tests' }
  const body = { ...account, from: 'sales@example.org', testTo: 'staff@example.org' }
  await expect.poll(() => machine.ask('POST', '/house/setup/mail', body)).toMatchObject({ status: 200 })
}

test.each(keptReleases().filter(({ version }) => hasPart(version, 'members-killed')))(
  'COMPAT1: the folders of three members of $version open whole',
  async ({ version }) => {
    const { kept, lot, machines, start } = await unpackMembers(version)
    await start(machines)

    for (const machine of machines) {
      await expectWhole(machine, lot, 2)
      for (const [request, answer] of kept.exchanges)
        await expect.poll(() => exchange(machine.url, request)).toMatchObject(comparable(answer, false))
    }
  },
)

test('COMPAT4, COMPAT15: three members of the last release upgrade while bids arrive, go back under the hold, and finish by themselves', async () => {
  const release = lastRelease()
  const { folder, kept, lot, machines, start } = await unpackMembers(release.version)
  const previous = unpackRelease(release, join(folder, 'release'))
  const build = withSwitchAfter(withFeature(currentBuild(), 'test_feature', 65_000), 1_000)
  const next = unpackBuild(build, 'next', join(folder, 'next'))
  await start(machines, previous)
  const auctionId = lot.id as AuctionId
  const bidding = startBidding(
    machines.map(({ url }) => url),
    kept.bidders,
    auctionId,
  )

  const newLots: Lot[] = []
  for (const machine of machines) {
    await bidding.untilMoreBids()
    await machine.stop()
    await bidding.untilMoreBids()
    await start([machine], next, holdUpgrade())
    // A picture needs a majority, so members of both versions must take it.
    newLots.push(await createLot(machine.url, machine.house.operatorToken()))
  }

  // One member goes back, to the files and the settings that this build has written.
  const [, , returning] = machines
  await saveMailSettings(returning, 'upgraded')
  await returning.stop()
  await start([returning], previous, holdUpgrade())
  await bidding.untilMoreBids()
  for (const newLot of newLots) await expectWhole(returning, newLot, 0, 'upgraded')
  await saveMailSettings(returning, 'house')
  await returning.stop()

  // One member's hold is enough. Once none has it, nobody presses anything.
  const [holder, second] = machines
  await start([returning], next)
  await second.stop()
  await start([second], next)
  await expect
    .poll(async () => JSON.stringify((await returning.ask('GET', '/house/readiness')).body))
    .toContain('upgrade_held')
  await holder.stop()
  await start([holder], next)
  await expect.poll(() => machines[0].ask('GET', '/house')).toMatchObject({ body: { featuresOff: [] } })
  await bidding.untilMoreBids()
  const count = await bidding.stop()

  for (const machine of machines) {
    await expectWhole(machine, lot, 2 + count)
    for (const newLot of newLots) await expectWhole(machine, newLot, 0)
    await bidding.expectNoneLost(machine.url)
  }

  // Any of the members may have been the one that switched.
  const backups = machines.flatMap(({ dataDir }) =>
    globSync(join(dataDir, 'before-upgrade', '*-next-features.*.gz')),
  )
  const file = backups[0] ?? expect.fail('no backup')
  const restored = await restoreWith(previous, file, join(folder, 'restored'))
  expect(await readLot(restored.url, lot)).toMatchObject({ hasPicture: true })
  for (const newLot of newLots)
    expect(await readLot(restored.url, newLot)).toEqual({ bidCount: 0, hasPicture: true })
})
