/**
 * One simulation run: a cluster under faults for some virtual minutes, then healing, then the audit.
 *
 *   draw options ─► start the cluster ─► workload and faults ─► calm: all faults heal, no new request
 *               ─► rest: every request has an answer, all replicas are at one index ─► audit
 *
 * The same request always gives the same run, step by step. The first violation ends the run.
 * Source: docs/internals/sim.md, "A run".
 */

import { Random } from '../../lib/runtime/random.ts'
import { MemoryWires } from '../../lib/wire/memory-stream.ts'
import { parseSecrets } from '../../lib/wire/proof.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { publicEventFrame } from '../../server/engine/frames/frames.ts'
import { groupOf, groupsOf } from '../../state-cluster/groups.ts'
import { violationsOfExchange } from '../../state-cluster/machine/engine/exchange/violations.ts'
import {
  formats,
  isPrivate,
  type PlacedEvent,
  type StreamEvent,
  stateHash,
  streamCodes,
  streamRulesOf,
} from '../../state-cluster/machine/index.ts'
import type { AppliedState } from '../../state-cluster/replica/applied-state.ts'
import type { Replica } from '../../state-cluster/replica/replica.ts'
import { Auditor } from './auditor.ts'
import { playBlackouts } from './blackout.ts'
import { Bugs } from './bugs.ts'
import type { CheckedGroup } from './checked-group.ts'
import { Checks, isSame, type Violation } from './checks.ts'
import { beginningMs } from './clock.ts'
import { Counts } from './counts.ts'
import { Faults } from './faults.ts'
import { History } from './history.ts'
import { Hosts } from './hosts.ts'
import { fitOptions, type LastSecondPlan, playLastSecond } from './last-second.ts'
import { Ledger } from './ledger.ts'
import { playLostRoom } from './lost-room.ts'
import { Network } from './network.ts'
import type { SimNode } from './node.ts'
import { Operator } from './operator.ts'
import { drawOptions, type FaultName, faultNames, type SimOptions } from './options.ts'
import type { Plant } from './planted.ts'
import type { Process } from './process.ts'
import { ProgressRule } from './progress.ts'
import { ProofRule } from './proof-rule.ts'
import { isOfBooks } from './purchase-rule.ts'
import type { RunParts } from './run-parts.ts'
import { SnapshotRule } from './snapshot-rule.ts'
import { StreamReaders } from './stream-readers.ts'
import { Traders } from './traders.ts'
import { TrueTime } from './true-time.ts'
import { twins } from './twins.ts'
import { Workload } from './workload.ts'
import { type SettlePromises, World } from './world.ts'

type Script = (context: RunParts, random: Random) => Promise<void>

export interface RunRequest {
  readonly seed: number
  readonly minutes: number
  readonly plant?: Plant | undefined
  /** Uses the options tuned for this injected bug, without the bug itself. */
  readonly world?: Plant | undefined
  /** Only these kinds of faults. */
  readonly faults?: readonly FaultName[] | undefined
  /** Replaces the workload and the faults with bidders in a lot's last seconds, and this one failure. */
  readonly lastSecond?: LastSecondPlan | undefined
  /** Replaces them with a few lots, and gaps of minutes, hours and days. */
  readonly hasBlackouts?: boolean | undefined
  /** Replaces them with a few sales in three groups, whose bidders vanish before a close. */
  readonly hasLostRoom?: boolean | undefined
  /** Replaces them with a test's own steps, on three servers with a fast network and fast disks. */
  readonly script?: Script | undefined
  readonly settlePromises: SettlePromises
  /** Receives each line of the history. */
  readonly writeHistory?: ((line: string) => void) | undefined
  /** Called with the options before anything happens. */
  readonly onOptions?: (options: SimOptions) => void
  /** Receives the function to call when a rejected promise was not handled. */
  readonly onFail?: (fail: (error: unknown) => void) => void
}

export interface RunResult {
  readonly seed: number
  readonly minutes: number
  readonly counts: Readonly<Record<string, number>>
  readonly steps: number
  readonly entries: number
  readonly lastIndex: number
  /** The state hash after the last entry. */
  readonly stateHash: string
  readonly violation: Violation | null
}

/**
 * A healed cluster must finish its work within this time. Progress extends the deadline to at least half of
 * this from then.
 */
const restMsMax = 60_000

export async function run(request: RunRequest): Promise<RunResult> {
  const { seed, minutes, plant, lastSecond, script } = request
  if (script !== undefined) {
    const drawn = drawOptions(new Random(seed, 1), { seed, minutes, faults: [] })
    const network = { ...drawn.network, delayMs: [0.3, 1] } as const
    const disk = { ...drawn.disk, syncMs: [0.3, 3], reportMsMax: 0 } as const
    const options = fitOptions({ ...drawn, network, disk }, { role: 'owner' })
    return await new Simulation(request, options).runScript(script)
  }

  if (lastSecond !== undefined || request.hasBlackouts || request.hasLostRoom) {
    // A lost room keeps its shape for four seeds, so that each of its five endings meets both shapes.
    const shape = request.hasLostRoom ? Math.floor(seed / 4) : seed
    const role = lastSecond?.role ?? (shape % 2 === 0 ? 'only server' : 'owner')
    const fitted = fitOptions(drawOptions(new Random(seed, 1), { seed, minutes, faults: [] }), { role })
    const options = request.hasLostRoom ? { ...fitted, groups: 3 } : fitted
    request.onOptions?.(options)
    return await new Simulation(request, options).runScript((context, random) => {
      if (lastSecond) return playLastSecond(context, lastSecond, random)
      return request.hasLostRoom ? playLostRoom(context, seed, random) : playBlackouts(context, random)
    })
  }

  const world = plant ?? request.world
  const wanted = request.faults ?? world?.needs
  const drawn = drawOptions(new Random(seed, 1), { seed, minutes, faults: request.faults, favoured: wanted })
  // Runs for an injected bug use one group, unless its `tune` asks for more.
  const options =
    world === undefined ? drawn : (world.tune?.({ ...drawn, groups: 1 }) ?? { ...drawn, groups: 1 })
  request.onOptions?.(options)
  const simulation = new Simulation(request, options)
  return await simulation.run()
}

class Simulation {
  readonly #options: SimOptions
  readonly #world: World
  readonly #context: RunParts
  readonly #hosts: Hosts
  readonly #workload: Workload
  readonly #traders: Traders
  readonly #faults: Faults
  readonly #bugs: Bugs
  readonly #progress: ProgressRule
  readonly #streamReaders: StreamReaders
  /** Set once all faults have healed and the workload has stopped. */
  #isCalm = false
  /** How many events of each auction every server must have received. */
  readonly #expectedSeqs = new Map<string, number>()
  /** The leader's node id for each group and term. */
  readonly #leaders = new Map<string, number>()

  constructor(request: RunRequest, options: SimOptions) {
    this.#options = options
    for (const { name } of formats) {
      if (!(name in twins)) throw new Error(`the auditor has no twin of the format ${name}: see twins.ts`)
    }
    const random = (stream: number): Random => new Random(options.seed, 2, stream)
    this.#world = new World(request.settlePromises, (error) => this.#context.fail(error))
    this.#hosts = new Hosts(() => this.#context, random)
    this.#bugs = new Bugs(() => this.#context, random(8))
    this.#context = this.#connect(request, random)
    request.onFail?.(this.#context.fail)
    this.#hosts.prepare()
    this.#workload = new Workload(this.#context, random(3))
    this.#traders = new Traders(this.#context, random(7))
    this.#faults = new Faults(this.#context, random(4))
    this.#progress = new ProgressRule(this.#context)
    this.#streamReaders = new StreamReaders(this.#context, random(6))
  }

  /** Connects the parts of the run with each other. */
  #connect(request: RunRequest, random: (stream: number) => Random): RunParts {
    const options = this.#options
    const world = this.#world
    const counts = new Counts()
    for (const name of faultNames) counts.add(`fault.${name}`, 0)
    const checks = new Checks(
      () => world.elapsedMs,
      () => world.stop(),
    )
    const network = new Network(world, options.network, random(1), counts)
    const processes = new Map<string, Process>()
    const hosts = this.#hosts
    const founderIds = Array.from({ length: options.nodes }, (_, at) => at + 1)
    const operator = new Operator(() => this.#context, founderIds, options.groups, random(5))
    const nodeOf = (nodeId: number): SimNode => hosts.nodes[nodeId - 1] as SimNode
    const groups = groupsOf(options.groups).map((groupId): CheckedGroup => {
      const auditor = new Auditor(checks)
      const trueTime = new TrueTime({
        groupId,
        checks,
        counts,
        nowMs: () => beginningMs + world.elapsedMs,
        errorMs: () => hosts.clockErrorMs(),
        canCompare: () => hosts.canCompareClocks(operator.votersOf(groupId), network),
      })
      const snapshots = new SnapshotRule(checks, options)
      return { groupId, auditor, ledger: new Ledger(checks, auditor), snapshots, trueTime }
    })
    return {
      world,
      options,
      plant: request.plant,
      counts,
      checks,
      groups,
      groupOf: (auctionId) =>
        groups[auctionId === undefined ? 0 : groupOf(auctionId as AuctionId, groups.length)] as CheckedGroup,
      bugs: this.#bugs,
      history: new History(request.writeHistory),
      network,
      processes,
      founders: new Map(founderIds.map((id) => [id, { host: `node-${id}`, port: 1 }])),
      nodes: hosts.nodes,
      servers: hosts.servers,
      monitors: hosts.monitors,
      operator,
      newNode: () => hosts.newNode(true),
      addresses: () => hosts.addresses(),
      monitorAddresses: () => hosts.monitors.map(({ address }) => address),
      membersChanged: (replica) => operator.sees(replica),
      wires: wiresOver(network, processes),
      leads: (groupId, nodeId, term) => this.#leads(groupId, nodeId, term),
      votes: (nodeId) => this.#faults.votes(nodeOf(nodeId)),
      receivesSnapshot: (nodeId) => this.#faults.receivesSnapshot(nodeOf(nodeId)),
      lost: (nodeId) => operator.repairLater(nodeOf(nodeId)),
      restartLater: (nodeId) => this.#faults.restartLater(nodeOf(nodeId)),
      fail: (error) =>
        checks.violate(
          'nothing ends without a cause',
          error instanceof Error ? (error.stack ?? error.message) : String(error),
        ),
    }
  }

  #start(): void {
    const { nodes, servers, monitors, operator, history } = this.#context
    const { seed, minutes } = this.#options
    history.head({ seed, minutes, options: this.#options })
    for (const node of nodes) node.start()
    for (const monitor of monitors) monitor.start()
    operator.start()
    for (const server of servers) if (!server.host.endsWith('-double')) server.start()
  }

  async runScript(play: Script): Promise<RunResult> {
    this.#start()
    await play(this.#context, new Random(this.#options.seed, 2, 9))
    return this.#result()
  }

  async run(): Promise<RunResult> {
    const { checks } = this.#context
    const { minutes } = this.#options
    this.#start()
    await this.#world.runUntil(2_000)
    this.#workload.start()
    this.#traders.start()
    this.#streamReaders.start()
    this.#faults.start()
    this.#bugs.start((subject, done) => this.#workload.bidOnce(subject, done))
    this.#watchBounds()
    await this.#world.runUntil(minutes * 60_000)
    if (checks.violation === undefined) {
      this.#isCalm = true
      this.#workload.stop()
      this.#traders.stop()
      this.#streamReaders.calm()
      this.#bugs.stop()
      this.#faults.heal()
      await this.#awaitRest()
    }
    if (checks.violation === undefined) this.#audit()
    return this.#result()
  }

  /** Checks that the commands that wait in a replica stay within its settings. */
  #watchBounds(): void {
    const { nodes, world, checks, options } = this.#context
    const { commandsMax } = options.replica
    world.schedule(100, () => {
      for (const { trueTime } of this.#context.groups) trueTime.look()
      if (!this.#isCalm) this.#progress.look()
      for (const { host, replicas } of nodes) {
        for (const replica of replicas) {
          const { queuedCommands, inFlightCommands } = replica.status()
          const waiting = queuedCommands + inFlightCommands
          checks.hold(waiting <= commandsMax, 'bounded', () => `${waiting} commands wait in ${host}`)
        }
      }
      this.#watchBounds()
    })
  }

  /** Waits until every request has an answer and all living members are at one index. */
  async #awaitRest(): Promise<void> {
    const { nodes, groups, operator, checks, counts } = this.#context
    const world = this.#world
    let untilMs = world.elapsedMs + restMsMax
    let leftCount = Number.POSITIVE_INFINITY
    const isMissing = (): string[] => this.#missingOutboxEntries()
    let isProbed = false
    let targets: readonly number[] | undefined
    this.#workload.probe(() => {
      isProbed = true
    })
    while (checks.violation === undefined && world.elapsedMs < untilMs) {
      await world.runUntil(world.elapsedMs + 500)
      // A slow network makes everything slow; what counts is progress.
      const left = isMissing().length + this.#workload.openCount - this.#hosts.published.size
      if (left < leftCount) untilMs = Math.max(untilMs, world.elapsedMs + restMsMax / 2)
      leftCount = Math.min(left, leftCount)
      const openCount = this.#traders.openCount + this.#workload.openCount
      const isWaiting = openCount > 0 || isMissing().length > 0 || this.#streamReaders.behind.length > 0
      if (!isProbed || isWaiting || operator.isBusy || this.#bugs.isActive) continue
      if (this.#listOverdueLots().length > 0) continue
      targets ??= groups.map(({ ledger }) => ledger.lastIndex)
      const indexes = targets
      const isThere = ({ id, replicas }: SimNode): boolean =>
        indexes.every(
          (index, at) => !operator.isMember(id, at) || (replicas[at]?.applied.appliedIndex ?? 0) >= index,
        )
      if (nodes.every(isThere)) {
        // Feeds come last; they must bring every event up to this point.
        for (const { auditor, ledger } of groups) {
          for (const [auctionId, events] of ledger.events)
            if (!auditor.removal.removed.has(auctionId)) this.#expectedSeqs.set(auctionId, events.length)
        }
        await this.#awaitSettled(world.elapsedMs + 3_000)
        return
      }
    }
    const states = nodes.map(
      ({ id, isLost, isRetired, isUp, replicas }) =>
        `${id}: ${isLost ? 'lost' : isRetired ? 'retired' : isUp ? JSON.stringify(replicas.map((replica) => replica.status())) : 'down'}`,
    )
    counts.add('restless')
    const isAnswered = isProbed && this.#workload.openCount + this.#traders.openCount === 0
    checks.violate(
      isAnswered && isMissing().length > 0 ? 'notifications are complete' : 'progress',
      `a healed cluster did not come to rest: probe ${isProbed}, ${this.#workload.openCount} requests open, ` +
        `overdue lots ${this.#listOverdueLots().slice(0, 3).join()}, ` +
        `missing ${isMissing().slice(0, 3).join()}, readers behind ${this.#streamReaders.behind.join('; ')}, targets ${targets}; ${operator}; ${states.join('; ')}`,
    )
  }

  #listOverdueLots(): string[] {
    return this.#context.groups.flatMap(({ auditor }) => auditor.listOverdue())
  }

  /** Checks that no replica counts finished commands as in flight: each must be idle at some moment. */
  async #awaitSettled(untilMs: number): Promise<void> {
    const { nodes, checks } = this.#context
    const world = this.#world
    const busy = new Set(nodes.flatMap(({ replicas }) => replicas))
    while (checks.violation === undefined && world.elapsedMs < untilMs) {
      await world.runUntil(Math.min(untilMs, world.elapsedMs + 17))
      for (const replica of busy) {
        const { queuedCommands, inFlightCommands } = replica.status()
        if (queuedCommands + inFlightCommands === 0) busy.delete(replica)
      }
    }
    const removing = (): boolean => nodes.some(({ replicas }) => replicas.some((one) => one.isRemoving))
    while (checks.violation === undefined && removing() && world.elapsedMs < untilMs + restMsMax)
      await world.runUntil(world.elapsedMs + 100)
    for (const replica of busy) {
      checks.violate(
        'every promise settles',
        `a replica at rest has commands under way: ${JSON.stringify(replica.status())}`,
      )
    }
  }

  // ── The audit ────────────────────────────────────────────────────────────────────────────────────────

  #audit(): void {
    const { nodes, servers, checks } = this.#context
    this.#workload.audit()
    const proofs = this.#context.groups.map(({ ledger }) => new ProofRule(checks, ledger.journal))
    for (const proof of proofs) proof.replayAuctions()
    for (const { replicas, host, disk } of nodes) {
      // Skip damaged disks, which may be unreadable. Whatever was read from them has already been checked.
      for (const replica of disk.isDamaged ? [] : replicas) {
        this.#auditReplica(host, replica)
        proofs[replica.groupId]?.auditReplica(host, replica.applied)
      }
    }
    for (const server of servers) {
      if (server.host.endsWith('-double')) continue
      for (const [auctionId, position] of server.positions) {
        const seq = this.#expectedSeqs.get(auctionId) ?? 0
        checks.hold(
          position.seq >= seq,
          'the feed reports every gap',
          () => `${server.host} received ${position.seq} of ${seq} events of ${auctionId}`,
        )
      }
    }
  }

  #auditReplica(host: string, { groupId, applied }: Replica): void {
    const { checks, groups } = this.#context
    const { auditor, ledger } = groups[groupId] as CheckedGroup
    const { state, appliedIndex } = applied
    const known = ledger.hashAt(appliedIndex)
    const hash = stateHash(state)
    checks.hold(
      known === undefined || known === hash,
      'same index, same hash',
      () => `${host} has ${hash} at ${appliedIndex}, committed is ${known}`,
    )
    const wrong = violationsOfExchange(state)
    checks.hold(wrong.length === 0, 'the exchange is right', () => `${host}: ${wrong.slice(0, 3).join('; ')}`)
    for (const [auctionId, events] of ledger.events) {
      const seq = state.auctions.get(auctionId as never)?.seq ?? 0
      const stored = applied.events(auctionId as never, 1, seq + 1)
      checks.hold(
        stored.every((event, at) =>
          isSame(publicEventFrame(event), publicEventFrame(events[at] as typeof event)),
        ),
        'one order',
        () => `${host} keeps another history of ${auctionId}`,
      )
    }
    // Removed events may stay on disk until the next checkpoint.
    const { removedTo } = auditor.removal
    const isLeft = ({ event, position }: PlacedEvent): boolean =>
      (!isAged(event) || position > removedTo) &&
      !('auctionId' in event && isOfAuction(event) && auditor.removal.removed.has(event.auctionId))
    for (const [name, { events, stream }] of ledger.streams) {
      const known = events.filter(({ position }) => position <= state.group.eventsMade)
      const found = applied.eventsAfter(stream, 0, events.length + 1)
      checks.hold(
        isSame(found.filter(isLeft), known.filter(isLeft)),
        'one order',
        () => `${host} keeps another stream ${name}`,
      )
    }
    this.#auditRemoval(host, applied, auditor.removal.removed)
  }

  /**
   * Checks that an idle replica keeps nothing of the auctions that were removed before its last checkpoint.
   */
  #auditRemoval(host: string, applied: AppliedState, removed: ReadonlyMap<string, number>): void {
    const { archive, auction, dossier } = streamCodes
    for (const [key, position] of removed) {
      // Only the next checkpoint deletes it, and a node that has left the group writes no more checkpoints.
      if (position > applied.removableTo) continue
      const events = [auction, dossier].flatMap((kind) => applied.eventsAfter({ kind, key }, 0, 1))
      const [trace, ...more] = applied.eventsAfter({ kind: archive, key }, 0, 2)
      this.#context.checks.hold(
        events.length === 0 && more.length === 0 && trace?.event.type === 'auction_removed',
        'removed history is gone',
        () => `${host} has ${JSON.stringify([...events, trace, ...more])} of ${key}`,
      )
    }
  }

  #missingOutboxEntries(): string[] {
    return this.#context.groups.flatMap(({ auditor }) =>
      auditor.outboxEntries.filter((outboxEntry) => !this.#hosts.published.has(outboxEntry)),
    )
  }

  #leads(groupId: number, nodeId: number, term: number): void {
    const known = this.#leaders.get(`${groupId} ${term}`)
    if (known === undefined) {
      this.#leaders.set(`${groupId} ${term}`, nodeId)
      this.#context.counts.add('terms')
    } else if (known !== nodeId) {
      this.#context.checks.violate(
        'one leader a term',
        `nodes ${known} and ${nodeId} lead group ${groupId} in term ${term}`,
      )
    }
  }

  #result(): RunResult {
    const { counts, checks, groups, history } = this.#context
    const { seed, minutes } = this.#options
    const ledgers = groups.map(({ ledger }) => ledger)
    for (const { auditor, groupId, ledger } of groups) {
      history.log(groupId, ledger.entries)
      counts.add('exchange.trades', auditor.exchange.tradeCount)
      counts.add('auctions.archived', auditor.archive.archivedCount)
      counts.add('recoveries', auditor.recovery.count)
      counts.add('archive.busy', auditor.archive.busyCount)
      counts.add('auctions.removed', auditor.removal.removed.size)
    }
    return {
      seed,
      minutes,
      counts: counts.toObject(),
      steps: this.#world.stepCount,
      entries: ledgers.reduce((sum, { entries }) => sum + entries.length, 0),
      lastIndex: Math.max(...ledgers.map(({ lastIndex }) => lastIndex)),
      stateHash: ledgers.map(({ lastHash }) => lastHash).join('.'),
      violation: checks.violation ?? null,
    }
  }
}

/** Whether the event's stream is trimmed from the front when history is removed. */
function isAged(event: StreamEvent): boolean {
  return event.type === 'auction_ended' || isPrivate(event)
}

/** Whether the event's stream is deleted together with its auction. */
function isOfAuction(event: StreamEvent): boolean {
  return streamRulesOf(event).audience === 'house' && !isOfBooks(event)
}

/**
 * Connects byte streams through the simulated network. Data for a dead process is still delivered, so that
 * both ends close.
 */
function wiresOver(network: Network, processes: ReadonlyMap<string, Process>): MemoryWires {
  return new MemoryWires({
    trust: { secrets: parseSecrets('the simulated house keeps its secret') },
    carry: (step, arrive) => {
      const ends = { from: hostOf(step.from), to: hostOf(step.to) }
      network.carryStep(ends, () => {
        const process = processes.get(ends.to)
        if (process === undefined) arrive()
        else process.enter(arrive)
      })
    },
  })
}

/** Returns the host of an endpoint, which is named either by its host or by its listening address. */
function hostOf(name: string): string {
  return name.endsWith(':1') ? name.slice(0, -2) : name
}
