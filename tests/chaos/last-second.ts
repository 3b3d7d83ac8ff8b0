/**
 * Chaos test: one failure at a time in the last seconds of several lots, judged from the bidders' side.
 *
 * Every role suffers every kind of failure. The lots of a round close from just over a second to ten seconds after the failure,
 * and bidders on every server bid on each of them just in time, with the real client: one on a socket, and one polling.
 * Cuts need network namespaces.
 */
import { randomUUID } from 'node:crypto'
import { type BidRecord, compareWithHistory } from '../../clients/cli/demo/bid-records.ts'
import { persist } from '../../clients/cli/demo/crowd.ts'
import { type Fairness, FairnessRecord, inTimeMs } from '../../clients/cli/demo/fairness.ts'
import { nodeTransport } from '../../clients/cli/index.ts'
import {
  type AuctionId,
  connectHttp,
  type HouseHttp,
  httpFallback,
  type RequestId,
  Session,
  type Transport,
} from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestCluster } from '../support/cluster.ts'
import { removeFolder, temporaryFolder, until } from '../support/processes.ts'
import { keptReleases, unpackRelease } from '../support/releases.ts'
import type { Station } from '../support/station.ts'
import { type Drill, type DrillOptions, type DrillReport, openLimits, tooSlow } from './drill.ts'
import { actingMonitor } from './faults.ts'
import { pause } from './load.ts'
import { Namespaces } from './network.ts'
import { playSlowReturn, type ReturnKind } from './slow-return.ts'
import { starve } from './starve.ts'

const roles = ['owner', 'other server', 'leader', 'follower', 'monitor', 'machine'] as const
const kinds = ['kill', 'freeze', 'cut', 'cut incoming', 'cut outgoing', 'cut from leader'] as const
/** Only servers suffer these, and their bidders know no other address. */
const serverKinds = ['stop', 'starve'] as const
export type Failure = readonly [
  role: (typeof roles)[number],
  kind: (typeof kinds)[number] | (typeof serverKinds)[number] | ReturnKind,
]

const everyFailure: readonly Failure[] = [
  ...kinds.flatMap((kind) => roles.map((role): Failure => [role, kind])),
  ...serverKinds.flatMap((kind): Failure[] => [
    ['owner', kind],
    ['other server', kind],
  ]),
  ['other server', 'slow return'],
  ['other server', 'starved return'],
]
export const failureKinds: readonly string[] = [...new Set(everyFailure.map(([, kind]) => kind))]

const names = ['node-1', 'node-2', 'node-3', 'server-1', 'server-2', 'monitor-1', 'monitor-2']
/** When the lots close after the failure. The first is the hardest, and helps the others, so each further run leaves out one more. */
const leadsMs = [1_300, 2_200, 4_000, 7_000, 10_000]
/** The time for creating and watching a round's lots. */
const setUpMs = 3_000
/** These lots close once a starved server's stalls have become usual, at every phase of a stall. */
const starvedLeadsMs = Array.from({ length: 9 }, (_, at) => 10_000 + 1_400 * at)
/** How long a server stays away after a planned stop. */
const stoppedMs = 7_000
const staleMsMax = 5_500

type Network = 'sockets' | 'polling'

/** A network that refuses every WebSocket. */
const blockedTransport: Transport = {
  open: (_url, _subprotocols, { onClose }) => ({
    send: () => undefined,
    close: systemClock.setTimer(0, () => onClose(1006, '')),
  }),
}

interface Bidder {
  readonly session: Session
  readonly token: string
}

/** The bidders of a deployment, which may be of any kind. */
export class LastSecondBidders {
  readonly #record = new FairnessRecord(systemClock)
  readonly #urls: readonly string[]
  readonly #operatorToken: string
  readonly #accepted: {
    readonly token: string
    readonly auctionId: AuctionId
    readonly record: BidRecord
  }[] = []
  #amount = 0
  /** The longest that a bid has waited for its outcome. */
  slowestBidMs = 0
  /** Why bids got no outcome. It includes those that a busy test process sent too late for the record. */
  readonly failures: string[] = []

  constructor(urls: readonly string[], operatorToken: string) {
    this.#urls = urls
    this.#operatorToken = operatorToken
  }

  read(): Fairness {
    return this.#record.read()
  }

  /** Creates lots on the first server, calls `fail` before they close, and waits for it and for every bid's outcome. */
  async play(
    fail: () => unknown,
    closesAfterMs: readonly number[] = leadsMs,
    networks: readonly Network[] = ['sockets', 'polling'],
    knowsOthers = true,
  ): Promise<void> {
    const operator = connectHttp(this.#urls[0] as string, this.#operatorToken)
    const bidders = await Promise.all(
      this.#urls.flatMap((url) => networks.map((network) => this.#connect(url, network, knowsOthers))),
    )
    const failsAt = Date.now() + setUpMs
    const lots = await Promise.all(closesAfterMs.map((ms) => createLot(operator, failsAt + ms)))
    const endWatches = bidders.flatMap(({ session }) => lots.map(({ id }) => this.#record.watch(session, id)))

    const bids = bidders.flatMap((bidder) =>
      lots.map(async ({ closesAt, id: auctionId }) => {
        await pause(closesAt - inTimeMs - 150 - bidder.session.serverNowMs())
        await this.#bid(bidder, auctionId)
      }),
    )
    await pause(failsAt - Date.now())
    await Promise.all([fail(), ...bids])

    for (const end of endWatches) end()
    for (const { session } of bidders) session.close()
  }

  /** Compares the acknowledged bids with the history that this server returns. */
  async countLost(url = this.#urls[0] as string): Promise<{ bidsAcknowledged: number; lost: number }> {
    let lost = 0
    for (const { auctionId, record, token } of this.#accepted)
      lost += (await persist(() => compareWithHistory([record], auctionId, connectHttp(url, token)))).lost
    return { bidsAcknowledged: this.#accepted.length, lost }
  }

  async #bid({ session, token }: Bidder, auctionId: AuctionId): Promise<void> {
    this.#amount += 1_000
    const bid = { amount: this.#amount, requestId: randomUUID() as RequestId }
    const sentMs = Date.now()
    const outcome = await this.#record
      .placeBid(session, { ...bid, auctionId, kind: 'exact' })
      .catch((error: unknown) => void this.failures.push(`a bid got no outcome: ${error}`))
    this.slowestBidMs = Math.max(this.slowestBidMs, Date.now() - sentMs)
    if (outcome?.type === 'bid_accepted')
      this.#accepted.push({ token, auctionId, record: { ...bid, outcome: 'accepted', seq: outcome.seq } })
  }

  async #connect(url: string, network: Network, knowsOthers: boolean): Promise<Bidder> {
    const key = randomUUID() as RequestId
    const { token } = await persist(() => connectHttp(url).registerBuyer({ name: 'A bidder' }, key))
    const platform = { fetch, clock: systemClock, random: Math.random, newId: randomUUID }
    const way =
      network === 'sockets'
        ? { transport: nodeTransport }
        : { transport: blockedTransport, fallback: httpFallback(platform) }
    const otherUrls = this.#urls.filter((other) => knowsOthers && other !== url)
    const session = new Session({ ...platform, ...way, url, otherUrls, token: () => token, batches: true })
    await until('a bidder is connected', () => session.isLive)
    return { session, token }
  }
}

function createLot(operator: HouseHttp, closesAt: number): ReturnType<HouseHttp['createAuction']> {
  const terms = { title: 'A clock', openingBid: 1_000, durationMs: closesAt - Date.now() }
  const key = randomUUID() as RequestId
  return persist(() => operator.createAuction({ ...terms, increments: [{ from: 0, step: 100 }] }, key))
}

export const lastSecond: Drill = {
  name: 'last-second',
  description:
    'every role is killed, frozen and cut off, and servers are stopped and slowed, just before a close: no bid that was sent in time is late',
  run: (options) =>
    playLastSeconds(
      everyFailure.filter(([, kind]) => options.failures?.includes(kind) ?? true),
      options,
    ),
}

export async function playLastSeconds(
  failures: readonly Failure[],
  options: DrillOptions,
): Promise<DrillReport> {
  const { note, runs = 1, seed, signal } = options
  const isCut = ([, kind]: Failure): boolean => kind.startsWith('cut')
  const opened = failures.some(isCut) ? Namespaces.open(names) : 'none are needed'
  const network = typeof opened === 'string' ? undefined : opened
  const possible = failures.filter((failure) => network !== undefined || !isCut(failure))
  const leftOut =
    possible.length < failures.length ? [`cuts, because there are no network namespaces: ${opened}`] : []

  const releaseFolder = temporaryFolder()
  const missed: string[] = []
  let cluster: TestCluster | undefined
  try {
    const build = findBuild(options.release, releaseFolder)
    cluster = await TestCluster.open({ monitors: 2, env: openLimits, ...build, ...(network && { network }) })
    const bidders = new LastSecondBidders(cluster.serverUrls, cluster.operatorToken())
    const rounds = Array.from({ length: runs }, () => possible).flat()
    for (const [round, failure] of rounds.entries()) {
      if (signal.aborted) throw new Error('stopped')
      const before = bidders.read()
      const closesAfterMs = leadsMs.slice(Math.floor(round / possible.length) % leadsMs.length)
      const roomFaults = await playRound({ bidders, cluster, network, note }, failure, closesAfterMs)
      await heal(cluster, network)

      const after = bidders.read()
      const inTime = after.sentInTime - before.sentInTime
      const late = after.refusedAsLate - before.refusedAsLate
      const unjudged = after.neverJudged - before.neverJudged
      const text = `${failure.join(', ')}, ${closesAfterMs[0]} ms before a close: ${inTime} sent in time, ${late} refused as late, ${unjudged} never judged`
      note(text)
      if (late + unjudged > 0) missed.push(text)
      missed.push(...roomFaults)
    }

    const fairness = bidders.read()
    missed.push(...bidders.failures)
    if (fairness.sentInTime === 0) missed.push('no bid was sent in time')
    if (fairness.longestStaleMs > staleMsMax)
      missed.push(
        `${tooSlow}an old price was shown as live for ${fairness.longestStaleMs} ms, at most ${staleMsMax} ms`,
      )
    const counts = {
      failures: rounds.length,
      ...fairness,
      slowestBidMs: bidders.slowestBidMs,
      ...(await bidders.countLost()),
    }
    if (counts.lost > 0) missed.push(`${counts.lost} acknowledged bids are not in the history`)
    const passed = missed.length === 0
    return {
      drill: 'last-second',
      passed,
      seed,
      counts,
      missed,
      leftOut,
      findings: [],
      ...(!passed && { folder: cluster.folder }),
    }
  } finally {
    await cluster?.close({ keep: missed.length > 0 })
    network?.close()
    removeFolder(releaseFolder)
  }
}

interface RoundParts extends Pick<DrillOptions, 'note'> {
  readonly bidders: LastSecondBidders
  readonly cluster: TestCluster
  readonly network: Namespaces | undefined
}

/** Returns what went wrong for a returning room. The bidders keep their own record. */
async function playRound(
  { bidders, cluster, network, note }: RoundParts,
  failure: Failure,
  closesAfterMs: readonly number[],
): Promise<string[]> {
  const [role, kind] = failure
  const server = cluster.servers[role === 'owner' ? 0 : 1] as Station
  if (kind === 'slow return' || kind === 'starved return')
    return await playSlowReturn(kind, cluster, (fail) => bidders.play(fail, closesAfterMs), note)

  if (kind === 'stop') {
    let restarted: Promise<unknown> | undefined
    const restart = (): void => {
      restarted = Promise.all([server.stop(), pause(stoppedMs)]).then(() => server.start())
    }
    await bidders.play(restart, closesAfterMs, ['sockets', 'polling'], false).finally(() => restarted)
  } else if (kind === 'starve') {
    // A monitor would declare the server dead, which makes this round one more crash.
    await Promise.all(cluster.monitors.map((monitor) => monitor.kill()))
    let endStarving: (() => Promise<void>) | undefined
    const begin = (): void => {
      endStarving = starve(server, 150, 1_450)
    }
    await bidders.play(begin, starvedLeadsMs, ['sockets', 'polling'], false).finally(() => endStarving?.())
  } else await bidders.play(await prepare(cluster, network, failure), closesAfterMs)
  return []
}

function findBuild(version: string | undefined, folder: string): { mainOf?: () => string } {
  if (version === undefined) return {}
  const release = keptReleases().find((one) => one.version === version)
  if (release === undefined) throw new Error(`there is no fixture of release ${version}`)
  const main = unpackRelease(release, folder)
  return { mainOf: () => main }
}

/** Finds the victims in advance, and returns the function that strikes them. */
async function prepare(
  cluster: TestCluster,
  network: Namespaces | undefined,
  [role, kind]: Failure,
): Promise<() => void> {
  const [owner, other] = cluster.servers as [Station, Station]
  const leader = await cluster.untilLed()
  const follower = cluster.nodes.find((node) => node !== leader) as Station
  const monitor = await actingMonitor({ cluster })
  const victims = {
    owner: [owner],
    'other server': [other],
    leader: [leader],
    follower: [follower],
    monitor: [monitor],
    machine: [owner, leader, monitor],
  }[role]
  if (kind === 'kill' || kind === 'freeze')
    return () => victims.map((victim) => victim.signal(kind === 'kill' ? 'SIGKILL' : 'SIGSTOP'))

  // For the leader itself, the link that is cut is the one to every server.
  const ofLeader = victims.includes(leader) ? cluster.servers : [leader]
  const peers = (kind === 'cut from leader' ? ofLeader : cluster.all).filter((one) => !victims.includes(one))
  const links = victims.flatMap(({ name }) =>
    peers.flatMap((peer) => [
      ...(kind === 'cut incoming' ? [] : [[name, peer.name] as const]),
      ...(kind === 'cut outgoing' ? [] : [[peer.name, name] as const]),
    ]),
  )
  return () => network?.cutAll(links)
}

async function heal(cluster: TestCluster, network: Namespaces | undefined): Promise<void> {
  network?.heal()
  for (const station of cluster.all) station.resume()
  await Promise.all(cluster.all.filter(({ isRunning }) => !isRunning).map((station) => station.start()))
  for (const node of cluster.nodes) await cluster.untilCaughtUp(node)
  for (const server of cluster.servers) await until(`${server.name} is ready`, () => cluster.isReady(server))
}
