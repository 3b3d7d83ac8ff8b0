/**
 * Records clients' bids and reads while nodes and servers are killed, paused and cut off, and has Porcupine check the history.
 *
 * Nodes reach each other through proxies, so a partition needs no root. Servers reach the nodes directly, and so can still read
 * from a node that is cut off. Members are killed and paused, but not cut off. Skipped if Go is not installed.
 *
 * The short form has one kill, one pause and the partitions of single nodes.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TestCluster } from '../../support/cluster.ts'
import { isLongRun } from '../../support/long-run.ts'
import { type Machine, Members } from '../../support/members.ts'
import { builtMain, call, hasTool, removeFolder, temporaryFolder, until } from '../../support/processes.ts'
import { lastRelease, unpackRelease } from '../../support/releases.ts'
import type { Station } from '../../support/station.ts'
import { TcpProxy } from '../../support/tcp-proxy.ts'
import { buildWithoutBarrier } from '../../support/without-barrier.ts'
import { healMembers, type MemberFault, prepareFault, sortByRole } from '../member-faults.ts'
import { History, type Recorded, readKinds } from './history.ts'

/** Long enough for an election, and for the barrier's timeout. */
const faultMs = 2_000
const controlHistoriesMax = 4
const env = Object.fromEntries(
  ['REQUESTS', 'BIDS'].flatMap((what) =>
    ['PER_SECOND', 'BURST'].map((limit) => [`MARTILLO_${what}_${limit}`, '10000']),
  ),
)

type Fault = (cluster: TestCluster, proxies: readonly TcpProxy[]) => unknown

const cutOff =
  (...nodes: readonly number[]): Fault =>
  (_, proxies) => {
    for (const at of nodes) (proxies[at] as TcpProxy).stuck = true
  }

const mainFaults: readonly Fault[] = [
  async (cluster) => (await cluster.untilLed()).kill(),
  async (cluster) => {
    const leader = await cluster.untilLed()
    cluster.nodes.find((node) => node !== leader)?.pause()
  },
  cutOff(0),
  cutOff(1),
  cutOff(2),
]

const furtherFaults: readonly Fault[] = [
  async (cluster) => (await cluster.untilLed()).pause(),
  (cluster) => (cluster.servers[0] as Station).kill(),
  (cluster) => (cluster.servers[1] as Station).pause(),
  async (cluster, proxies) => {
    cutOff(0, 1, 2)(cluster, proxies)
    await until('no node leads', async () => (await cluster.leader()) === undefined)
  },
]

const faults = isLongRun ? [...mainFaults, ...furtherFaults] : mainFaults

async function post(url: string, path: string, token: string | undefined, body: object) {
  const response = await call(url, 'POST', path, { body, ...(token && { token }) })
  expect(response.status, JSON.stringify(response.body)).toBe(201)
  return response.body
}

/** Opens a sale with a lot for each server, and registers four bidders. */
async function openSale(urls: readonly string[], token: string) {
  const [first] = urls as [string]
  const sale = `/sales/${(await post(first, '/sales', token, { title: 'A sale' }))['id']}`
  const terms = { title: 'A clock', openingBid: 1, durationMs: 3_600_000, increments: [{ from: 0, step: 1 }] }
  const lots = await Promise.all(
    urls.map((url, at) => post(url, `${sale}/lots`, token, { lot: `${at + 1}`, ...terms })),
  )

  const register = async (name: string): Promise<string> => {
    const own = String((await post(first, '/buyers', undefined, { name }))['token'])
    await post(first, `${sale}/paddle`, own, {})
    return own
  }
  const bidders = await Promise.all(['Ann', 'Bob', 'Cat', 'Dan'].map(register))
  return { auctionIds: lots.map((lot) => String(lot['id'])), bidders }
}

async function injectFaults(
  cluster: TestCluster,
  proxies: readonly TcpProxy[],
  history: History,
): Promise<void> {
  for (const fault of faults) {
    await fault(cluster, proxies)
    await sleep(faultMs)
    for (const proxy of proxies) if (proxy.stuck) proxy.heal()
    await cluster.heal()
    for (const node of cluster.nodes) await cluster.untilCaughtUp(node)
    await untilBusy(history)
  }
}

async function untilBusy({ counts }: History): Promise<void> {
  const { accepted, reads } = counts
  await until('bids and reads go on', () => counts.accepted > accepted + 20 && counts.reads > reads + 20)
}

/** Records what four bidders and four readers see while `inject` runs. */
async function recordDuring(
  urls: readonly string[],
  token: string,
  inject: (history: History) => Promise<void>,
): Promise<History> {
  const { auctionIds, bidders } = await openSale(urls, token)
  const history = new History(urls, auctionIds)
  const end = new AbortController()
  const clients = [
    ...bidders.map((bidder, at) => history.keepBidding(at, bidder, end.signal)),
    ...readKinds.map((kind) => history.keepReading(kind, end.signal)),
    ...urls.map((url) => history.keepHolding(url, end.signal)),
  ]
  try {
    await untilBusy(history)
    await inject(history)
  } finally {
    end.abort()
  }
  await Promise.all(clients)
  return history
}

/** Each fault with the places of its victims, where 0 is the leader. */
const memberFaults: readonly (readonly [MemberFault, ...number[]])[] = [
  ['kill', 0],
  ['kill', 1],
  ['freeze', 0],
  ['freeze', 1],
  ['freeze its server', 0],
  ['freeze its replica', 0],
  ['freeze its replica', 1],
  ['freeze its replica', 1, 2],
]

async function recordMembers(): Promise<History> {
  const members = new Members(env)
  try {
    const all = await members.startThree()
    const urls = all.map(({ url }) => url)
    return await recordDuring(urls, all[0].house.operatorToken(), async (history) => {
      for (const [fault, ...places] of memberFaults) {
        const sorted = await sortByRole(all)
        const victims = places.map((place) => sorted[place] as Machine)
        for (const victim of victims) prepareFault(victim, fault)()

        // The members' timeouts are three times the default.
        await sleep(3 * faultMs)
        await healMembers(all, fault === 'kill' ? victims : [])
        await untilBusy(history)
      }
    })
  } finally {
    await members.close()
  }
}

async function upgradeInTurn(
  cluster: TestCluster,
  stations: readonly Station[],
  history: History,
): Promise<void> {
  for (const station of stations) {
    await station.stop()
    station.runsNext(builtMain())
    await station.start()
    await until(`${station.name} is ready`, () => cluster.isReady(station))
    await untilBusy(history)
  }
}

const recordHistory = (main: string): Promise<History> =>
  withCluster(main, (cluster, proxies) =>
    recordDuring(cluster.serverUrls, cluster.operatorToken(), (history) =>
      injectFaults(cluster, proxies, history),
    ),
  )

async function withCluster<Result>(
  main: string,
  use: (cluster: TestCluster, proxies: readonly TcpProxy[]) => Promise<Result>,
): Promise<Result> {
  const proxies: TcpProxy[] = []
  const cluster = await TestCluster.open({
    servers: 3,
    env,
    mainOf: () => main,
    async advertise(port) {
      const proxy = await TcpProxy.open({ host: '127.0.0.1', port })
      proxies.push(proxy)
      return proxy.address.port
    },
  })
  try {
    return await use(cluster, proxies)
  } finally {
    await cluster.close()
    await Promise.all(proxies.map((proxy) => proxy.close()))
  }
}

describe.skipIf(!hasTool('go', 'go', ['version']))('linearizability', { timeout: 600_000 }, () => {
  let folder: string
  const check = (operations: readonly Recorded[]): string =>
    execFileSync(join(folder, 'check'), { input: JSON.stringify(operations), encoding: 'utf8' }).trim()

  beforeAll(() => {
    folder = temporaryFolder()
    execFileSync('go', ['build', '-o', join(folder, 'check')], {
      cwd: import.meta.dirname,
    })
  }, 300_000)
  afterAll(() => removeFolder(folder))

  test('the checker allows an old price only while the bid is in flight', () => {
    const auctionId = 'clock'
    const bid = {
      kind: 'bid',
      auctionId,
      bidder: 0,
      amount: 5,
      outcome: 'accepted',
      callUs: 0,
      returnUs: 10,
    } as const
    const read = { kind: 'read', auctionId, amount: 0, bidCount: 0, returnUs: 20 } as const
    expect(check([bid, { ...read, callUs: 9 }])).toBe('Ok')
    expect(check([bid, { ...read, callUs: 11 }])).toBe('Illegal')
  })

  test('READ4 bids, reads, snapshots, cards and prices are linearizable under kills, pauses and partitions', async () => {
    const { counts, operations } = await recordHistory(builtMain())
    console.log('with the barrier', counts)
    expect(check(operations)).toBe('Ok')
    for (const kind of readKinds) expect(counts[kind], kind).toBeGreaterThan(20)
    if (isLongRun) expect(counts.marked).toBeGreaterThan(0)
  })

  test.runIf(isLongRun)('READ4 on three members, they are linearizable under kills and pauses', async () => {
    const { counts, operations } = await recordMembers()
    console.log('members', counts)
    expect(check(operations)).toBe('Ok')
    for (const kind of readKinds) expect(counts[kind], kind).toBeGreaterThan(20)
    expect(counts.marked).toBeGreaterThan(0)
  })

  test.runIf(isLongRun)("READ4 an upgraded server's reads are current, whichever version its nodes run", () =>
    withCluster(unpackRelease(lastRelease(), join(folder, 'previous')), async (cluster, proxies) => {
      const record = (inject: (history: History) => Promise<void>) =>
        recordDuring(cluster.serverUrls, cluster.operatorToken(), inject)

      // A server of the last release may still answer from a copy that is behind.
      const first = await record((history) => upgradeInTurn(cluster, cluster.servers, history))
      expect(check(first.operations.filter(({ kind }) => kind === 'bid'))).toBe('Ok')

      const { counts, operations } = await record(async (history) => {
        await injectFaults(cluster, proxies, history)
        await upgradeInTurn(cluster, cluster.nodes, history)
      })
      console.log('during an upgrade', counts)
      expect(check(operations)).toBe('Ok')
      for (const kind of readKinds) expect(counts[kind], kind).toBeGreaterThan(20)
    }),
  )

  test.runIf(isLongRun)(
    'without the read barrier, the bids are linearizable and the reads are not',
    async () => {
      const main = buildWithoutBarrier(folder)
      let verdict = 'Ok'
      // A stale read needs a lucky moment, which one history can lack on a busy machine.
      for (let attempt = 0; attempt < controlHistoriesMax && verdict === 'Ok'; attempt++) {
        const { counts, operations } = await recordHistory(main)
        console.log('without the barrier', counts)
        expect(check(operations.filter(({ kind }) => kind === 'bid'))).toBe('Ok')
        verdict = check(operations)
      }
      expect(verdict).toBe('Illegal')
    },
  )
})
