/**
 * A run with one failure in the last seconds of a lot, judged from the bidders' side.
 *
 * Bidders use the production client, on every server. The seed chooses who fails, how, when and for how long. Consecutive
 * seeds go through every role and kind of failure first. Source: docs/internals/sim.md, "The last seconds".
 */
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
]

/** This many consecutive seeds try every role with every kind of failure, at one moment. */
export const seedsPerMoment = failures.length

export interface LastSecondPlan {
  /** `every node` is beyond the promise, and shows that leadership stays where it is. */
  readonly role: (typeof roles)[number] | 'every node'
  readonly kind: (typeof kinds)[number] | DiskFailure
  readonly leadMs: number
  /** Overrides the deployment's default. */
  readonly recoveryMs?: number | undefined
}

export function planLastSecond(seed: number): LastSecondPlan {
  return {
    ...(failures[seed % seedsPerMoment] as (typeof failures)[number]),
    leadMs: leadsMs[Math.floor(seed / seedsPerMoment) % leadsMs.length] as number,
  }
}

/** Keeps the seed's latencies, and gives the cluster the shape and the limits of production. */
export function fitOptions(drawn: SimOptions, { role }: LastSecondPlan): SimOptions {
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

  await world.runUntil(6_000)
  for (const command of listOpeningCommands(plan, servers[0] as SimServer))
    servers[0]?.receive(groupId, command, () => undefined)
  await world.runUntil(world.elapsedMs + 1_500)
  const lot = groups[groupId]?.auditor.lots.get(auctionId)
  if (lot === undefined) return checks.violate('progress', 'the lot was not created')
  const untilMs = (leadMs: number): number => lot.closesAt - leadMs - beginningMs - world.elapsedMs

  let amount = 0
  let pendingCount = 0
  let longestLaterWaitMs = 0
  for (const session of openSessions(context, servers, phones, random)) {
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
  const lengthMs = random.pick([1_300, 3_500, 20_000, plan.role === 'only server' ? 25_000 : 120_000])
  world.schedule(untilMs(plan.leadMs), () => world.schedule(lengthMs, injectFailure(context, servers, plan)))
  const endMs = world.elapsedMs + 110_000
  while (
    checks.violation === undefined &&
    world.elapsedMs < endMs &&
    (pendingCount > 0 || lot.status === 'open')
  )
    await world.runUntil(world.elapsedMs + 500)

  const fairness = record.read()
  for (const [name, count] of Object.entries(fairness)) counts.add(`lastSecond.${name}`, count)
  const facts = (): string =>
    JSON.stringify({ ...plan, lengthMs, longestLaterWaitMs, ...fairness, status: lot.status })
  if (plan.role === 'every node') return

  checks.hold(!isOfDisk(plan.kind) || longestLaterWaitMs <= quickMs, 'progress', facts)
  checks.hold(fairness.refusedAsLate + fairness.neverJudged === 0, 'a failure costs no bidder the lot', facts)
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

/** Each server gets a bidder who knows the other addresses, and one who knows only a load balancer that checks no health. */
function openSessions(
  context: RunParts,
  servers: readonly SimServer[],
  phones: Process,
  random: Random,
): Session[] {
  const urls = servers.map(({ host }) => `http://${host}`)
  let ids = 0
  return servers.flatMap((_, at) =>
    [true, false].map((knowsOthers) => {
      let turn = at
      const findServer = (host: string) =>
        servers.find((server) => server.host === host) ?? (servers[turn++ % servers.length] as SimServer)
      return new Session({
        url: knowsOthers ? (urls[at] as string) : 'http://balancer',
        otherUrls: knowsOthers ? urls.toSpliced(at, 1) : [],
        token: () => `bidder-${at}-${knowsOthers}`,
        transport: connectToServers(context, findServer),
        clock: phones.timing.clock,
        random: () => random.unit(),
        newId: () => `request-${++ids}`,
      })
    }),
  )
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
  if (kind === 'kill') {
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
