/** Members of a release move to this build: all together from their stored folders, and one at a time during bidding. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { type BidRecord, compareWithHistory } from '../../clients/cli/demo/bid-records.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { createLot, type Lot, readLot } from '../support/backups.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import {
  createKeptMachines,
  type KeptMembers,
  keptMailPort,
  reserveKeptPorts,
} from '../support/kept-members.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type Machine, Members, untilSafe } from '../support/members.ts'
import { beside, builtMain, until } from '../support/processes.ts'
import {
  hasPart,
  keptReleases,
  lastRelease,
  readPart,
  unpackFiles,
  unpackRelease,
} from '../support/releases.ts'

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

  async function start(some: readonly Machine[], main = builtMain()): Promise<void> {
    await Promise.all(some.map((machine) => machine.start({ env, main })))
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

/** Bidders on different members outbid each other until `stop`, which resolves with their acknowledged bids. */
function startBidding(machines: readonly Machine[], tokens: readonly string[], auctionId: AuctionId) {
  const urls = machines.map(({ url }) => url)
  const bidders = tokens.map((token, at) => {
    const session = openSession(urls[at] as string, token, 'json', { otherUrls: urls.toSpliced(at, 1) })
    onTestFinished(() => session.close())
    return { records: [] as BidRecord[], session, token }
  })
  let count = 0
  let isStopped = false

  async function bid(): Promise<void> {
    while (!isStopped)
      for (const { records, session } of bidders) {
        const request = { amount: 100_000 * (count + 1), requestId: randomUUID() as RequestId }
        const outcome = await session.placeBid({ ...request, auctionId, kind: 'exact' })
        if (outcome.type !== 'bid_accepted') throw new Error(`a bid was refused: ${JSON.stringify(outcome)}`)
        records.push({ ...request, outcome: 'accepted', seq: outcome.seq })
        count++
        await sleep(100)
      }
  }
  const load = beside(bid())

  return {
    untilMoreBids(): Promise<void> {
      const goal = count + 4
      return until('more bids are acknowledged', () => {
        load.check()
        return count >= goal
      })
    },
    async stop() {
      isStopped = true
      await load.done
      return { bidders, count }
    },
  }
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

test('COMPAT4: three members of the last release upgrade one at a time while bids arrive, can go back, and lose nothing', async () => {
  const release = lastRelease()
  const { folder, kept, lot, machines, start } = await unpackMembers(release.version)
  const previous = unpackRelease(release, join(folder, 'release'))
  await start(machines, previous)
  const auctionId = lot.id as AuctionId
  const bidding = startBidding(machines, kept.bidders, auctionId)

  const newLots: Lot[] = []
  for (const machine of machines) {
    await bidding.untilMoreBids()
    await machine.stop()
    await bidding.untilMoreBids()
    await start([machine])
    // A picture needs a majority, so members of both versions must take it.
    newLots.push(await createLot(machine.url, machine.house.operatorToken()))
  }

  // One member goes back, to the files and the settings that this build has written.
  const [, , returning] = machines
  await saveMailSettings(returning, 'upgraded')
  await returning.stop()
  await start([returning], previous)
  await bidding.untilMoreBids()
  for (const newLot of newLots) await expectWhole(returning, newLot, 0, 'upgraded')
  await saveMailSettings(returning, 'house')
  await returning.stop()
  await start([returning])

  await expect
    .poll(() => machines[0].ask('POST', '/house', { features: 'all' }))
    .toMatchObject({ status: 200 })
  await bidding.untilMoreBids()
  const { bidders, count } = await bidding.stop()

  for (const machine of machines) {
    await expectWhole(machine, lot, 2 + count)
    for (const newLot of newLots) await expectWhole(machine, newLot, 0)
    for (const { records, token } of bidders) {
      const audit = await compareWithHistory(records, auctionId, houseHttp(machine.url, token))
      expect(audit).toEqual({ acknowledged: count / 2, lost: 0, wrong: 0, unanswered: 0 })
    }
  }
})
