/**
 * A run with one failure in the last seconds of a lot, judged from the bidders' side.
 *
 * Bidders use the production client, on every server. The seed chooses who fails, how, when and for how long. Consecutive
 * seeds go through every role and kind of failure first. Source: docs/internals/sim.md, "The last seconds".
 */
import { after, range } from 'es-toolkit'
import { FairnessRecord, inTimeMs } from '../../clients/cli/demo/fairness.ts'
import { ClientError, Session } from '../../clients/core/index.ts'
import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, GroupId, RequestId, SubjectId } from '../../protocol/ids.ts'
import type { Command } from '../../state-cluster/machine/index.ts'
import { beginningMs, HostClock } from './clock.ts'
import { connectToServers } from './gateway.ts'
import { boundlessLog, type SimOptions } from './options.ts'
import { Process } from './process.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

/** A `machine` has a server, a state node and a monitor. `only server` runs without a second one. */
const roles = ['owner', 'other server', 'only server', 'leader', 'follower', 'monitor', 'machine'] as const
const kinds = ['kill', 'freeze', 'cut', 'cut incoming', 'cut outgoing', 'cut from leader', 'unplug'] as const
/**
 * Only servers suffer these. After a `stop`, some bidders know no other address, and after a `rolling stop` all do. A `slow
 * return` is a kill, after which a room needs twice the recovery time. An `overload` refuses every bid as busy.
 */
const serverKinds = ['stop', 'rolling stop', 'starve', 'overload', 'slow return'] as const
const slowRoom = { guests: 60, snapshotMs: 1_000 }
/** A starved server runs for a moment between stalls, which are too short for it to be lost. */
const starving = { runMs: 150, stallMs: 1_650 }
/** When the failure begins, in ms before the close. */
const leadsMs = [1_150, 3_000, 1_600, 8_000, 2_200, 5_000, 400, 9_900]
/** When each bidder bids, in ms before the close that was announced first. */
const bidsMs = [9_000, 6_000, 4_000, 2_500, 1_800, 1_300, inTimeMs + 50]
const durationMs = 14_000
const auctionId = 'lot' as AuctionId
const groupId = 0 as GroupId
/** A watcher must notice within five seconds. The rest is for the packets. */
const staleMsMax = 5_200

/** How long each write takes. */
const diskStallsMs = { 'throttled disk': 300, 'slow disk': 4_000, 'hung disk': 600_000 }
type DiskFailure = keyof typeof diskStallsMs
const isOfDisk = (kind: string): kind is DiskFailure => kind in diskStallsMs
/** With a bad disk, a bid that is sent this long after the failure began must have its outcome within `quickMs`. */
const handedOverMs = 3_000
const quickMs = 1_000

const failures = [
  ...kinds.flatMap((kind) => roles.map((role) => ({ role, kind }))),
  ...Object.keys(diskStallsMs)
    .filter(isOfDisk)
    .flatMap((kind) => (['leader', 'follower'] as const).map((role) => ({ role, kind }))),
  ...serverKinds.flatMap((kind) =>
    (['owner', 'other server', 'only server'] as const).map((role) => ({ role, kind })),
  ),
]

/** This many consecutive seeds try every role with every kind of failure, at one moment. */
export const seedsPerMoment = failures.length

export interface LastSecondPlan {
  /** `every node` is beyond the promise, and shows that leadership stays where it is. */
  readonly role: (typeof roles)[number] | 'every node'
  readonly kind: (typeof kinds)[number] | (typeof serverKinds)[number] | DiskFailure
  readonly leadMs: number
  /** Overrides the deployment's default. */
  readonly recoveryMs?: number | undefined
  /** Servers do not report whether they are serving, so the rules of release 0.8.0 apply. */
  readonly hasOldServers?: boolean
}

export function planLastSecond(seed: number): LastSecondPlan {
  return {
    ...(failures[seed % seedsPerMoment] as (typeof failures)[number]),
    leadMs: leadsMs[Math.floor(seed / seedsPerMoment) % leadsMs.length] as number,
  }
}

/** Keeps the seed's latencies, and gives the cluster the shape and the limits of production. */
export function fitOptions(drawn: SimOptions, { role }: Pick<LastSecondPlan, 'role'>): SimOptions {
  const limits = { commandsMax: 20_000, commandsPerEntryMax: 1_000, proposalTimeoutMs: 5_000 }
  return {
    ...drawn,
    nodes: 3,
    groups: 1,
    servers: role === 'only server' ? 1 : 3,
    monitors: 2,
    isUpgraded: false,
    replica: { ...drawn.replica, ...limits, ...boundlessLog },
  }
}

export async function playLastSecond(context: RunParts, plan: LastSecondPlan, random: Random): Promise<void> {
  const { checks, counts, groups, world } = context
  const servers = context.servers.filter(({ host }) => !host.endsWith('-double'))
  const phones = new Process(world, 'bidders', new HostClock(world, 0, 1), random)
  const record = new FairnessRecord(phones.timing.clock)

  for (const server of servers) server.reportsService = plan.hasOldServers !== true
  await world.runUntil(6_000)
  for (const command of listOpeningCommands(plan, servers[0] as SimServer))
    servers[0]?.receive(groupId, command, () => undefined)
  await world.runUntil(world.elapsedMs + 1_500)
  const lot = groups[groupId]?.auditor.lots.get(auctionId)
  if (lot === undefined) return checks.violate('progress', 'the lot was not created')
  const untilMs = (leadMs: number): number => lot.closesAt - leadMs - beginningMs - world.elapsedMs

  const announcedMs = lot.closesAt
  const connect = prepareSessions(context, servers, phones, random)
  const victimAt = plan.role === 'other server' ? 1 : 0
  const bidders = servers.flatMap((_, at) => [connect(at, 'all'), connect(at, 'balancer')])
  if (plan.kind === 'stop' || plan.kind === 'starve') bidders.push(connect(victimAt, 'one'))
  const guests = range(plan.kind === 'slow return' ? slowRoom.guests : 0).map(() => connect(victimAt, 'one'))
  const withoutLot = watchAsRoom(guests)

  let amount = 0
  let pendingCount = 0
  let longestLaterWaitMs = 0
  for (const session of bidders) {
    record.watch(session, auctionId)
    for (const leadMs of bidsMs)
      phones.after(untilMs(leadMs), () => {
        amount += 1_000
        pendingCount += 1
        const sentMs = world.elapsedMs
        record
          .placeBid(session, { auctionId, amount, kind: 'exact' })
          .catch((error) => error instanceof ClientError || context.fail(error))
          .finally(() => {
            pendingCount -= 1
            if (plan.leadMs - leadMs >= handedOverMs)
              longestLaterWaitMs = Math.max(longestLaterWaitMs, world.elapsedMs - sentMs)
          })
      })
  }

  // Most failures outlast the lot. The only server must be back while the simulator's short memory of requests has its bids.
  const isWaitedFor = plan.role === 'only server' || ['stop', 'overload', 'slow return'].includes(plan.kind)
  const pickedMs = random.pick([1_300, 3_500, 20_000, isWaitedFor ? 22_000 : 120_000])
  const endMs = world.elapsedMs + (plan.kind === 'slow return' ? 200_000 : 110_000)
  // A server starves from long before the close until the end, and the lot must close all the same.
  const lengthMs = plan.kind === 'starve' ? endMs : pickedMs
  const leadMs = plan.kind === 'starve' ? 10_000 + (plan.leadMs % 1_800) : plan.leadMs
  world.schedule(untilMs(leadMs), () => world.schedule(lengthMs, injectFailure(context, servers, plan)))
  while (
    checks.violation === undefined &&
    world.elapsedMs < endMs &&
    (pendingCount > 0 || lot.status === 'open')
  )
    await world.runUntil(world.elapsedMs + 500)

  const fairness = record.read()
  for (const [name, count] of Object.entries(fairness)) counts.add(`lastSecond.${name}`, count)
  counts.add('lastSecond.movedMs', lot.closesAt - announcedMs)
  const facts = (): string =>
    JSON.stringify({
      ...plan,
      lengthMs,
      longestLaterWaitMs,
      ...fairness,
      withoutLot: withoutLot.size,
      status: lot.status,
    })
  if (plan.role === 'every node') return

  checks.hold(!isOfDisk(plan.kind) || longestLaterWaitMs <= quickMs, 'progress', facts)
  checks.hold(fairness.refusedAsLate + fairness.neverJudged === 0, 'a failure costs no bidder the lot', facts)
  checks.hold(withoutLot.size === 0, 'a failure costs no bidder the lot', facts)
  checks.hold(fairness.longestStaleMs <= staleMsMax, 'what looks live is live', facts)
  checks.hold(lot.status === 'sold' && pendingCount === 0, 'progress', facts)
}

function listOpeningCommands({ recoveryMs }: LastSecondPlan, owner: SimServer): Command[] {
  const terms = {
    title: 'A clock',
    tags: [],
    format: 'english',
    currency: 'USD',
    openingBid: 1_000,
    durationMs,
  }
  const create: Command = {
    type: 'create_auction',
    subject: 'seller' as SubjectId,
    requestId: 'create' as RequestId,
    auctionId,
    serverId: owner.id,
    terms: { ...terms, increments: [{ from: 0, step: 100 }] },
  }
  if (recoveryMs === undefined) return [create]
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, recoveryMs }
  return [{ type: 'configure_house', settings, features: [] }, create]
}

/** Returns a function that connects a new bidder to a server. The load balancer checks no health. */
function prepareSessions(
  context: RunParts,
  servers: readonly SimServer[],
  phones: Process,
  random: Random,
): (at: number, addresses: 'all' | 'balancer' | 'one') => Session {
  const urls = servers.map(({ host }) => `http://${host}`)
  let ids = 0
  return (at, addresses) => {
    const token = `guest-${++ids}`
    let turn = at
    const findServer = (host: string) =>
      servers.find((server) => server.host === host) ?? (servers[turn++ % servers.length] as SimServer)
    return new Session({
      url: addresses === 'balancer' ? 'http://balancer' : (urls[at] as string),
      otherUrls: addresses === 'all' ? urls.toSpliced(at, 1) : [],
      token: () => token,
      transport: connectToServers(context, findServer),
      clock: phones.timing.clock,
      random: () => random.unit(),
      newId: () => `request-${++ids}`,
    })
  }
}

/** Returns the guests who have lost the lot from view, and have not seen it open since. The set stays current. */
function watchAsRoom(guests: readonly Session[]): ReadonlySet<Session> {
  const withoutLot = new Set<Session>()
  for (const guest of guests)
    guest.watch(
      auctionId,
      (event) => event.type !== 'refused' && event.auction.status === 'open' && withoutLot.delete(guest),
      (isCurrent) => isCurrent || withoutLot.add(guest),
    )
  return withoutLot
}

/** Returns the function that starts the server again, as soon as it has stopped. */
function stopServer(server: SimServer): () => void {
  const start = after(2, () => server.start())
  server.stop(start)
  return start
}

function starveServer({ world }: RunParts, { process }: SimServer): () => void {
  let isOver = false
  const stall = (): void => {
    if (isOver) return
    process?.pause()
    world.schedule(starving.stallMs, () => process?.resume())
    world.schedule(starving.stallMs + starving.runMs, stall)
  }
  stall()
  return () => {
    isOver = true
  }
}

/** Returns the function that ends the failure. */
function injectFailure(
  context: RunParts,
  servers: readonly SimServer[],
  { kind, role }: LastSecondPlan,
): () => void {
  const { monitors, network, nodes } = context
  const leader = nodes.filter(({ isLeader }) => isLeader)
  const acting = monitors.filter(
    ({ process }) => process && context.groups[groupId]?.auditor.holdsLease(process.name),
  )
  const victims = {
    owner: servers.slice(0, 1),
    'other server': servers.slice(1, 2),
    'only server': servers,
    leader,
    follower: nodes.filter(({ isLeader }) => !isLeader).slice(0, 1),
    'every node': nodes,
    monitor: acting,
    machine: [...servers.slice(0, 1), ...leader, ...acting],
  }[role]
  context.checks.hold(victims.length > 0, 'progress', () => `there is no ${role}`)

  if (isOfDisk(kind)) {
    const disks = nodes.filter((node) => victims.some((victim) => victim === node)).map(({ disk }) => disk)
    for (const disk of disks) disk.stallMs = diskStallsMs[kind]
    return () => {
      for (const disk of disks) disk.stallMs = 0
    }
  }
  const server = victims[0] as SimServer
  if (kind === 'stop' || kind === 'rolling stop') return stopServer(server)
  if (kind === 'starve') return starveServer(context, server)
  if (kind === 'overload') {
    server.gateway.isBusy = true
    return () => {
      server.gateway.isBusy = false
    }
  }
  if (kind === 'slow return') server.gateway.snapshotMs = slowRoom.snapshotMs
  if (kind === 'kill' || kind === 'slow return') {
    for (const victim of victims) victim.crash()
    return () => victims.map((victim) => victim.start())
  }
  if (kind === 'freeze') {
    for (const { process } of victims) process?.pause()
    return () => victims.map(({ process }) => process?.resume())
  }

  // For the leader itself, the link that is cut is the one to every server.
  const ofLeader = victims.some((victim) => leader.some((node) => node === victim)) ? servers : leader
  const peers = kind === 'cut from leader' ? ofLeader : [...nodes, ...servers, ...monitors]
  const inside = victims.map(({ host }) => host)
  const outside = [...peers.map(({ host }) => host), ...(kind === 'unplug' ? ['bidders'] : [])]
  for (const host of inside)
    for (const other of outside.filter((one) => !inside.includes(one))) {
      if (kind !== 'cut incoming') network.cut(host, other)
      if (kind !== 'cut outgoing') network.cut(other, host)
    }
  return () => network.heal()
}
