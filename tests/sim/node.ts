/**
 * A simulated state node: a host with a clock and a disk, running the production node code.
 *
 * This file only supplies the simulated I/O. Every restart uses the original settings, and the production
 * code validates its folder and its peers itself.
 *
 * Invariant: a process exits only if it is killed or stopped, or if its disk fails, is damaged or is lost.
 * Any other exit is a violation. A node that lost its folder must not take part in Raft
 * (docs/internals/spec.md IDENT1 to IDENT3).
 */

import { isEqual } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import type { Address } from '../../lib/wire/stream.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { LinkBackend } from '../../state-cluster/link/backend.ts'
import {
  type Applied,
  emptyState,
  knownFeatures,
  type State,
  stateHash,
} from '../../state-cluster/machine/index.ts'
import type { HostTransport } from '../../state-cluster/node/host.ts'
import { type NodeNote, type OpenNode, openNode } from '../../state-cluster/node/node.ts'
import { snapshotLimits } from '../../state-cluster/peers/snapshot-limits.ts'
import type { Message } from '../../state-cluster/raft/index.ts'
import { isDiskFault, type Machine } from '../../state-cluster/replica/applied-state.ts'
import type { Replica } from '../../state-cluster/replica/replica.ts'
import type { DataFolder } from '../../state-cluster/storage/data-folder.ts'
import type { HostClock } from './clock.ts'
import type { Damage, SimDisk } from './disk.ts'
import { lowMachine } from './low-machine.ts'
import { OldPromises } from './old-promises.ts'
import { Process } from './process.ts'
import type { RunContext } from './run-context.ts'

/** How long a process may live after one of its writes failed. */
const endMsMax = 1_000
/** How long a node waits before it founds a cluster alone, as in `martillo state`. */
const birthWaitMs = 1_500
/** Connection errors that a correct peer must never cause. */
const ownFaults: readonly unknown[] = ['corrupt_frame', 'frame_too_large', 'malformed', 'answer_failed']
/** The error code with which a node must exit for each kind of disk damage. */
const codesOfDamage: Readonly<Record<Damage, string>> = {
  bitFlip: 'corrupt',
  tornWrite: 'corrupt',
  folderLost: 'data_lost',
  dataLost: 'data_lost',
  oldCopy: 'old_copy',
}
/** The settings of a deployment that its operator has not configured. */
const firstSettings = emptyState().house.settings

interface NodeParts {
  readonly id: number
  readonly clock: HostClock
  readonly disk: SimDisk
  readonly random: Random
  /** Whether the node joins an existing cluster. */
  readonly isJoining: boolean
}

export class SimNode {
  readonly id: number
  readonly host: string
  readonly address: Address
  readonly clock: HostClock
  readonly disk: SimDisk
  /** Its folder cannot be used again: it must be rebuilt or removed. */
  isLost = false
  /** It was removed from the cluster and stopped permanently. */
  isRetired = false
  process: Process | undefined
  #node: OpenNode | undefined
  readonly #isJoining: boolean
  readonly #context: RunContext
  readonly #random: Random
  readonly #promises = new OldPromises()
  /** By group: reports the result of a recovery's latest trial, which counts only if the replica adopts it. */
  readonly #lastTrials = new Map<GroupId, () => void>()
  #starts = 0

  constructor(context: RunContext, { id, clock, disk, random, isJoining }: NodeParts) {
    this.#context = context
    this.id = id
    this.host = `node-${id}`
    this.address = { host: this.host, port: 1 }
    this.clock = clock
    this.disk = disk
    this.#random = random
    this.#isJoining = isJoining
  }

  get isUp(): boolean {
    return this.process !== undefined
  }

  /** One replica per group. Empty while the node is down. */
  get replicas(): readonly Replica[] {
    return this.#node?.replicas ?? []
  }

  get isLeader(): boolean {
    return this.replicas.some((replica) => replica.status().isLeader)
  }

  /** Stops the node permanently, after its removal from the cluster. */
  retire(): void {
    this.isRetired = true
    this.crash()
  }

  start(): void {
    if (this.process !== undefined || this.isLost || this.isRetired) return
    const context = this.#context
    this.#starts += 1
    const process = new Process(context.world, `${this.host}.${this.#starts}`, this.clock, this.#random)
    this.process = process
    context.processes.set(this.host, process)
    this.#open(process).then(
      (node) => {
        if (process.isAlive) this.#node = node
      },
      (error) => process.isAlive && this.#ended(process.name, error),
    )
  }

  /** Simulates a power cut. */
  crash(tear = false): void {
    if (this.process === undefined) return
    this.#promises.note(this.replicas)
    this.#die()
    this.disk.crash(tear)
  }

  /** A planned stop: transfers its leadership, closes in order, then calls `stopped`. */
  stop(stopped: () => void): void {
    const { process } = this
    const node = this.#node
    if (process === undefined || node === undefined) return
    process.enter(() => {
      node.close().then(
        () => {
          if (process !== this.process) return
          this.crash()
          stopped()
        },
        (error) => process === this.process && this.#ended(process.name, error),
      )
    })
  }

  #open(process: Process): Promise<OpenNode> {
    const { options, founders, addresses, plant, wires, counts, bugs } = this.#context
    const timing = plant?.timing?.(process.timing) ?? process.timing
    return openNode({
      dataDir: this.host,
      nodeId: this.id,
      listen: this.address,
      members: this.#isJoining ? addresses() : founders,
      isJoining: this.#isJoining,
      birthWaitMs,
      cluster: 'simulated',
      groupCount: options.groups,
      settings: { ...options.replica, ...plant?.settings },
      onFatal: (error) => process === this.process && this.#ended(process.name, error),
      note: (event, facts) => this.#noted(process, event, facts),
      onRare: (event, groupId = 0 as GroupId) => {
        const detail =
          'reason' in event ? `.${event.reason}` : event.type === 'incident' ? `.${event.kind}` : ''
        counts.add(`rare.${event.type}${detail}`)
        const isOfBug = event.type === 'incident' || event.type === 'entry_stalled'
        if (isOfBug && !bugs.hasInjected) this.#context.fail(event.error)
        const isRecovered = event.type === 'incident' || event.type === 'entry_kept'
        if (isRecovered && process.isAlive) this.#lastTrials.get(groupId)?.()
      },
      ports: {
        timing,
        folder: this.#folder(process),
        dial: wires.dial(this.host),
        listen: wires.listen,
        machine: (groupId) => this.#machine(process, groupId),
        snapshots: { ...snapshotLimits, chunkBytes: options.snapshotChunkBytes, stallMs: 3_000 },
        around: (network) => this.#around(process, timing, network),
        backend: (backend) => plant?.backend?.(this.#gate(backend)) ?? this.#gate(backend),
        needed: (index) => plant?.needed?.(index) ?? index,
        features: (known) => (options.isUpgraded ? [] : known),
      },
    })
  }

  /** Few commands wait for a feature above the floor. So auctions of other formats stand in for them, and are refused meanwhile. */
  #gate(backend: LinkBackend): LinkBackend {
    return {
      ...backend,
      admits: (groupId, command) => {
        const replica = this.replicas[groupId]
        const isOff = replica !== undefined && this.#awaitsSwitch(replica.applied.state)
        const isNew = command.type === 'create_auction' && command.terms.format !== 'english'
        return isOff && isNew && replica.status().ready ? false : backend.admits(groupId, command)
      },
    }
  }

  /** A build may have no feature above its floor, so an upgraded deployment also waits for its operator's first settings. */
  #awaitsSwitch({ group, house }: State): boolean {
    if (group.features.length < knownFeatures.length) return true
    return this.#context.options.isUpgraded && isEqual(house.settings, firstSettings)
  }

  #folder(process: Process): DataFolder {
    const { groups, plant } = this.#context
    return this.disk.folder(process, {
      failed: () => this.#mustEnd(process),
      around: (store) => {
        const watched = groups.reduce((inner, { trueTime }) => trueTime.watched(inner), store)
        return plant?.store?.(watched) ?? watched
      },
    })
  }

  #noted(process: Process, event: NodeNote, facts: Readonly<Record<string, unknown>>): void {
    const context = this.#context
    if (event === 'members_changed') {
      const replica = (): Replica | undefined => this.replicas[facts['groupId'] as GroupId]
      process.after(0, () => {
        const changed = replica()
        if (changed !== undefined) context.membersChanged(changed)
      })
    }
    const isFault = event === 'peer_fault' || event === 'link_fault'
    if (isFault && ownFaults.includes(facts['code']))
      context.fail(facts['error'] ?? new Error(`${process.name}: ${event} ${JSON.stringify(facts)}`))
  }

  // ── What it sends ────────────────────────────────────────────────────────────────────────────────────

  /** Wraps the replicas' transport to check outgoing messages, and to lose, duplicate and delay them. */
  #around(process: Process, { clock }: Timing, transport: HostTransport): HostTransport {
    const { network, plant, groups, wires, nodes, world } = this.#context
    const planted = plant?.messages?.(clock) ?? ((message: Message) => message)
    return {
      send: (groupId, given) => {
        const message = planted(given)
        if (message === undefined || !this.#maySend(groupId, message)) return
        const receiver = nodes[message.to - 1]?.disk
        const { asideCount } = receiver ?? {}
        const sentMs = world.elapsedMs
        network.disturb(process, () => {
          // A connection dies with its process, so a late message never reaches a folder created in the
          // meantime.
          if (receiver?.asideCount !== asideCount) return
          // Nor does a late message wait for a new connection, which a node with a lost folder gets after its
          // removal.
          if (receiver?.damage !== 'folderLost' || world.elapsedMs === sentMs)
            transport.send(groupId, message)
        })
      },
      sendClocks: (nodeId, body) => {
        const sent =
          plant?.clocks === undefined ? body : plant.clocks(body, nodes[nodeId - 1]?.clock ?? clock)
        if (sent !== undefined) transport.sendClocks(nodeId, sent)
      },
      sendSnapshot: (groupId, message, source, signal) => {
        const { disk, host = '', replicas = [] } = nodes[message.to - 1] ?? {}
        // The leader does not keep log entries that a node had acknowledged before it reverted to an old
        // copy.
        const hasLog = disk?.damage !== 'oldCopy' && (replicas[groupId]?.status().lastIndex ?? 0) > 0
        this.#maySend(groupId, message)
        const sent = transport.sendSnapshot(groupId, message, source, signal)
        groups[groupId]?.snapshots.watch(this.#context, {
          from: process,
          host,
          term: message.term,
          hasLog,
          sent,
        })
        this.#context.receivesSnapshot(message.to)
        network.disturbSnapshot(process, () =>
          wires.reset((name, remote) => name === this.host && remote === `${host}:1`),
        )
        return sent
      },
    }
  }

  /** Checks an outgoing message. Returns false for a vote that a node on an old copy must not cast. */
  #maySend(groupId: GroupId, message: Message): boolean {
    const { type, term, reject } = message
    const context = this.#context
    const leads = type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap'
    const promises = (type === 'MsgVoteResp' || type === 'MsgAppResp') && !reject
    context.checks.hold(
      this.disk.damage !== 'folderLost' || !(leads || promises || type === 'MsgVote'),
      'a lost folder takes no part',
      () => `${this.host} has lost its folder, and sends ${JSON.stringify(message)}`,
    )
    const replica = this.replicas[groupId]
    if (this.disk.damage === 'oldCopy' && replica && this.#promises.isBroken(replica, message)) {
      // IDENT5: no node can detect this old copy, so the operator should never have started it. Stop it.
      context.counts.add('copies.stopped')
      this.#giveUp()
      return false
    }
    if (leads) context.leads(groupId, this.id, term)
    if (type === 'MsgVoteResp' && !reject) context.votes(this.id)
    return true
  }

  // ── The machine and the end ──────────────────────────────────────────────────────────────────────────

  /** The state machine, with any injected bug, wrapped to report each applied entry to the checks. */
  #machine(process: Process, groupId: GroupId): Machine {
    const { bugs, counts, fail, groups, plant } = this.#context
    const machine = plant?.machine?.(lowMachine, process.timing.clock) ?? lowMachine
    const apply: Machine['apply'] = (state, entry, index) => {
      let applied: Applied
      try {
        applied = machine.apply(state, entry, index)
      } catch (error) {
        // The replica would contain it, and hide it from the checks.
        if (!isDiskFault(error)) fail(error)
        throw error
      }
      bugs.strike(this.id, state, entry, applied)
      if (applied.replies.length < entry.commands.length)
        counts.add(applied.replies.length === 0 ? 'entries.passed' : 'entries.cut')
      const ran = { ...entry, commands: entry.commands.slice(0, applied.replies.length) }
      const result = { ...applied, outboxSize: state.outbox.size, proposed: entry.commands }
      const hash = stateHash(state)
      const report = (): void => groups[groupId]?.ledger.applied(process.name, index, ran, result, hash)
      const replica = this.replicas[groupId]
      if (replica?.isRecovering && index > replica.applied.appliedIndex) this.#lastTrials.set(groupId, report)
      else report()
      return applied
    }
    return { ...machine, apply }
  }

  /** A write has failed, so the content of the disk is unknown: the process must end. */
  #mustEnd(process: Process): void {
    process.after(endMsMax, () => {
      if (process === this.process)
        this.#context.checks.violate('a failed write ends the process', `${process.name} continues after it`)
    })
  }

  /** The node could not start, or reports that it cannot continue. */
  #ended(name: string, error: Error & { readonly code?: string }): void {
    const context = this.#context
    const { code = error.name } = error
    const { damage } = this.disk
    const isOfDamage = damage !== undefined && codesOfDamage[damage] === code
    context.checks.hold(
      isOfDamage || this.disk.hasFailedWith(code as never),
      code === 'corrupt' ? 'a sound disk is readable' : 'nothing ends without a cause',
      () => `${name} (${damage ?? 'sound'}): ${error.stack ?? error.message}`,
    )
    context.counts.add(`ended.${code}`)
    if (isOfDamage) this.#giveUp()
    else {
      this.crash()
      context.restartLater(this.id)
    }
  }

  /** The operator gives up on a joining node that has lost its folder and would wait forever. */
  giveUpLost(): void {
    if (this.#isJoining && this.disk.damage === 'folderLost' && !this.isLost && !this.isRetired)
      this.#giveUp()
  }

  #giveUp(): void {
    this.isLost = true
    this.crash()
    this.#context.lost(this.id)
  }

  #die(): void {
    this.process?.kill()
    this.process = undefined
    this.#node = undefined
    this.#context.processes.delete(this.host)
    this.#context.wires.kill(this.host)
    this.#context.wires.kill(`${this.host}:1`)
  }
}
