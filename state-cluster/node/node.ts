/**
 * A state node: its replicas, the peer network and the cluster link.
 *
 *   peers ──► Acceptor ──role peer──► PeerNetwork ──► replicas of all groups
 *   servers ─►          ──role link──► LinkService ──► linkBackend ──► the same replicas
 *
 * All share one address. main.ts has settings, signals and exits.
 * Invariant: a node takes part only in the cluster, and under the number, that its folder was made for; whom it
 * connects to follows from the members in the log, and until then from the list that it was started with.
 * Source: docs/reference/spec.md NODE1 to NODE3, IDENT1 to IDENT5, MEMBER1 to MEMBER4.
 */

import { createHash } from 'node:crypto'
import { sleep } from '../../lib/runtime/clock.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import { Acceptor } from '../../lib/wire/acceptor.ts'
import {
  areNamesakes,
  bornAs,
  decided,
  isDecided,
  isOfBirth,
  nameIdOf,
  toBeBorn,
  undecided,
} from '../../lib/wire/cluster-id.ts'
import type { TransportError } from '../../lib/wire/errors.ts'
import { type Hello, type Refusal, settingsHash } from '../../lib/wire/handshake.ts'
import type { Address, Dial, Listen } from '../../lib/wire/stream.ts'
import { type TcpOptions, tcpDial, tcpListen } from '../../lib/wire/tcp.ts'
import { systemTiming, type Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { ClusterStatus } from '../cluster.ts'
import type { LinkBackend, Member } from '../link/backend.ts'
import { LinkService } from '../link/service/service.ts'
import { entryVersion, knownFeatures } from '../machine/index.ts'
import { migratingFolder } from '../migration/index.ts'
import type { Cosignature } from '../peers/cosignature.ts'
import { PeerNetwork } from '../peers/peer-network.ts'
import type { PeerStats, SnapshotSink } from '../peers/peer-transport.ts'
import type { SnapshotLimits } from '../peers/snapshot-limits.ts'
import { type Message, newConfState } from '../raft/index.ts'
import type { Machine } from '../replica/applied-state.ts'
import type { MemberView } from '../replica/membership.ts'
import type { Replica } from '../replica/replica.ts'
import type { ReplicaStatus } from '../replica/settings.ts'
import type { DataFolder } from '../storage/data-folder.ts'
import type { Members } from '../storage/member-record.ts'
import { newIncarnation, type StoreMeta } from '../storage/meta.ts'
import { StoreError } from '../storage/store.ts'
import { backupOf } from './backup.ts'
import { BackupSource } from './backup-source.ts'
import type { ClockEvent } from './clock-watch.ts'
import { type HostLoad, type HostOptions, type HostTransport, openHost, type ReplicaHost } from './host.ts'
import { Identities } from './identity.ts'
import { linkBackend } from './link-backend.ts'
import { membershipAdmin } from './membership-admin.ts'

export interface StateNodeOptions extends HostOptions {
  /** 1 to 2^31 − 1; no two nodes of a cluster ever have the same. */
  readonly nodeId: number
  readonly listen: Address
  /** Where the members are, this one included: those of a new cluster, or, to join, those that are there. */
  readonly members: Members
  /** Enters a cluster that exists: begins empty, and takes part when the members let it in. */
  readonly isJoining?: boolean
  /**
   * How long a node that would begin a cluster alone listens first: nodes of an earlier one, which count it, dial it
   * meanwhile, and it ends (IDENT6). Default: it begins at once.
   */
  readonly birthWaitMs?: number
  /** Names the cluster: nodes with other names do not talk to each other. 32 hex digits, and what follows a point after them, are taken as its id. */
  readonly cluster: string
  /** Of a new cluster, the same on all nodes; 1 to 1024. */
  readonly groupCount: number
  readonly tcp?: TcpOptions
  /** Default: this machine. */
  readonly ports?: NodePorts
  /** For the log: what an operator wants to know. */
  readonly note: (event: NodeNote, facts: Readonly<Record<string, unknown>>) => void
}

/** What is below a node: the simulator gives its own. */
export interface NodePorts {
  readonly timing: Timing
  readonly folder: DataFolder
  readonly dial: Dial
  readonly listen: Listen
  readonly machine: (groupId: GroupId) => Machine
  readonly snapshots: SnapshotLimits
  /** Stands between the replicas and the network. */
  readonly around: (network: HostTransport) => HostTransport
  /** Stands between the replicas and the link. */
  readonly backend: (backend: LinkBackend) => LinkBackend
  /** From where on the other members keep their logs. */
  readonly needed: (index: number) => number
  /** With which features a group begins, of those that all its founders know. */
  readonly features: (known: readonly number[]) => readonly number[]
}

export type NodeNote =
  | 'data_migrated'
  | 'peer_up'
  | 'peer_down'
  | 'peer_fault'
  | 'link_fault'
  | 'leader_changed'
  | 'members_changed'
  | 'beginning'
  | 'founding'
  | 'founded'
  | ClockEvent

export interface NodeGroupStatus extends ReplicaStatus {
  readonly groupId: GroupId
  readonly members: readonly MemberView[]
}

export interface StateNode {
  readonly clusterId: string
  readonly nodeId: number
  /** Where it really listens. */
  readonly address: Address
  status(): ClusterStatus
  groups(): readonly NodeGroupStatus[]
  peers(): readonly PeerStats[]
  load(): HostLoad
  /** Every group has a leader, and this node follows it or is it. */
  isReady(): boolean
  /** All state and history as of now, as a stream of bytes for `restoreBackup`. */
  backup(): AsyncIterable<Uint8Array>
  readonly backupSource: BackupSource
  /** Hands over what it leads, then stops. */
  close(): Promise<void>
}

/** How long a node that stops waits for others to lead in its place. */
const handOverMsMax = 2_000
const handOverPollMs = 10
const connectionsMax = 1_024
/** A fault of the same kind, of the same node, is noted once in so long. */
const faultNoteEveryMs = 5_000
const faultKindsMax = 1_000
/** As many as an incarnation has. */
const drawnDigits = 16

/** What a cluster's name gives to its id; a name that is an id stands for the name that it was made of. */
export function clusterIdOf(name: string): string {
  if (/^[0-9a-f]{32}$/.test(nameIdOf(name))) return nameIdOf(name)
  return createHash('sha256').update(`martillo cluster ${name}`).digest('hex').slice(0, 32)
}

/**
 * Opens the folder, listens, and takes part. Resolves before there is a leader. Rejects with StoreError (its
 * message is for the operator) or with TransportError where it cannot listen.
 */
export async function openStateNode(options: StateNodeOptions): Promise<StateNode> {
  return await openNode(options)
}

/** The same, with its replicas for whom they concern. */
export async function openNode(options: StateNodeOptions): Promise<OpenNode> {
  const { ports } = options
  let network: PeerNetwork | undefined
  let node: OpenNode | undefined
  const instance = Buffer.from((ports?.timing ?? systemTiming).randomBytes(8)).toString('hex')
  const helloOf = (meta: StoreMeta, role: Hello['role']): Hello => ({
    role,
    get clusterId() {
      return node?.clusterId ?? meta.clusterId
    },
    nodeId: meta.nodeId,
    instance,
    settingsHash: settingsHash({ groupCount: meta.groupCount, entryVersion }),
    incarnation: meta.incarnation,
    get memberAsOf() {
      return node?.identities.memberAsOf ?? []
    },
    features: knownFeatures,
  })
  const openNetwork = (meta: StoreMeta, timing: Timing): PeerNetwork =>
    new PeerNetwork({
      hello: helloOf(meta, 'peer'),
      dial: ports?.dial ?? tcpDial(options.tcp),
      timing,
      ...(ports && { snapshots: ports.snapshots }),
      judge: (theirs) => node?.judge(theirs),
      handlers: {
        message: (groupId, message) => node?.step(groupId, message),
        unreachable: (nodeId, groupId) => node?.unreachable(nodeId, groupId),
        up: (nodeId, incarnation) => node?.up(nodeId, incarnation),
        acquainted: (nodeId) => node?.identities.acquainted(nodeId),
        down: (nodeId, cause) => node?.down(nodeId, cause),
        clocks: (nodeId, body) => node?.clocks(nodeId, body),
        hash: (nodeId, groupId, index, hash) => node?.hash(nodeId, groupId, index, hash),
        needed: (nodeId, groupId, index) => node?.needed(nodeId, groupId, index),
        cosigned: (nodeId, groupId, signed) => node?.cosigned(nodeId, groupId, signed),
        snapshot: (groupId, message) => node?.receiveSnapshot(groupId, message),
        fault: (nodeId, cause) => node?.peerFault(nodeId, cause),
      },
    })
  const host = await openHost(
    {
      onClock: options.note,
      folder: migratingFolder(options.dataDir, (facts) => options.note('data_migrated', { ...facts })),
      ...options,
      ...(ports && { timing: ports.timing, folder: ports.folder }),
    },
    {
      birth: (timing) => birthOf(options, newIncarnation(timing.randomBytes)),
      ...(ports && { machine: ports.machine }),
      ...(options.isJoining === true ? {} : { members: options.members }),
      check: (meta) => checkMeta(meta, options),
      transport(meta, timing) {
        network = openNetwork(meta, timing)
        return ports?.around(network) ?? network
      },
      onHash: (groupId, index, hash) => network?.tellHash(groupId, index, hash),
      onCosignature: (groupId, signed) => network?.tellCosignature(groupId, signed),
      onNeeded: (groupId, index) => network?.tellNeeded(groupId, ports?.needed(index) ?? index),
      features() {
        const known = node?.featuresOfAll ?? []
        return ports?.features(known) ?? known
      },
      onMembers(groupId, members) {
        options.note('members_changed', { groupId, members: [...members.keys()] })
        node?.keepPeers()
      },
    },
  )
  node = new OpenNode(host, network as PeerNetwork, options)
  try {
    await node.open(helloOf(host.meta, 'node'))
    return node
  } catch (error) {
    await node.close()
    throw error
  }
}

function birthOf(
  { nodeId, members, isJoining = false, cluster, groupCount }: StateNodeOptions,
  incarnation: string,
) {
  const clusterId = clusterIdOf(cluster)
  const meta = { clusterId, nodeId, groupCount, incarnation, isFounding: false }
  const voters = [...members.keys()].sort((a, b) => a - b)
  const isFounding = voters.length > 1
  // A joining node has nothing, not even members: its first snapshot brings all.
  return isJoining
    ? {
        meta: { ...meta, clusterId: undecided(clusterId) },
        position: { index: 0, term: 0, confState: newConfState([]) },
        members: new Map(),
      }
    : {
        // Several draw their birth together, when they have met.
        meta: {
          ...meta,
          isFounding,
          clusterId: isFounding ? toBeBorn(clusterId) : bornAs(clusterId, incarnation),
        },
        position: { index: 1, term: 1, confState: newConfState(voters) },
        members,
      }
}

function checkMeta(meta: StoreMeta, { nodeId, cluster, dataDir, groupCount }: StateNodeOptions): void {
  const refuse = (what: string): never => {
    throw new StoreError('foreign_data', `${dataDir} belongs to ${what}`)
  }
  if (meta.nodeId !== nodeId) refuse(`node ${meta.nodeId}, not to node ${nodeId}`)
  if (nameIdOf(meta.clusterId) !== clusterIdOf(cluster)) {
    refuse(`cluster ${nameIdOf(meta.clusterId)}: start it with that cluster name, or use another folder`)
  }
  if (meta.groupCount !== groupCount) {
    refuse(
      `a cluster of ${meta.groupCount} groups, not ${groupCount}; the number of groups cannot be changed`,
    )
  }
}

export class OpenNode implements StateNode {
  readonly nodeId: number
  readonly #host: ReplicaHost
  readonly #network: PeerNetwork
  readonly #options: StateNodeOptions
  readonly #link: LinkService
  readonly identities: Identities
  readonly backupSource: BackupSource
  /** Faults by who, code and refusal. */
  readonly #limit: NoteLimit
  /** The features that each peer announced when it last connected. */
  readonly #peerFeatures = new Map<number, readonly number[]>()
  #acceptor: Acceptor | undefined
  #closing: Promise<void> | undefined
  /** By a cluster that this one is not. */
  #wasCounted = false

  constructor(host: ReplicaHost, network: PeerNetwork, options: StateNodeOptions) {
    this.nodeId = host.meta.nodeId
    this.#host = host
    this.backupSource = new BackupSource(host)
    this.#network = network
    this.#options = options
    this.#limit = new NoteLimit({
      clock: host.timing.clock,
      everyMs: faultNoteEveryMs,
      kindsMax: faultKindsMax,
    })
    const { nodeId, incarnation, isFounding } = host.meta
    this.identities = new Identities({
      nodeId,
      incarnation,
      isFounding,
      groups: host.replicas,
      noted: (other, theirs) => network.tellAcquainted(other, theirs),
      founded: () => this.#founded(),
      failed: (error) => options.onFatal(error as Error),
    })
    const backend = linkBackend(host, () => this.#members())
    this.#link = new LinkService({
      backend: options.ports?.backend(backend) ?? backend,
      timing: host.timing,
      members: membershipAdmin({
        nodeId,
        replicaOf: (groupId) => host.replica(groupId),
        incarnationOf: (other) => network.helloOf(other)?.incarnation,
      }),
      fault: (remote, cause) => this.#noteLinkFault(remote, cause),
    })
  }

  get clusterId(): string {
    return this.#host.clusterId
  }

  get replicas(): readonly Replica[] {
    return this.#host.replicas
  }

  get address(): Address {
    return this.#acceptor?.address ?? this.#options.listen
  }

  async open(hello: Hello): Promise<void> {
    const { listen, tcp, ports, note } = this.#options
    this.#acceptor = await Acceptor.open({
      listen: ports?.listen ?? tcpListen(tcp),
      address: listen,
      timing: this.#host.timing,
      hello,
      owners: { peer: this.#network, link: this.#link },
      connectionsMax,
      refused: (theirs) => this.#refused(theirs),
      failed: (cause: TransportError) => {
        // A connection that only checks whether somebody listens is no fault.
        if (cause.code !== 'closed' && cause.code !== 'not_greeted') this.#noteFault(0, cause)
      },
    })
    for (const groupId of this.#host.groups) {
      this.#host.replica(groupId).watch({
        batch: () => undefined,
        applied: () => undefined,
        gap: () => undefined,
        leader: ({ leaderId, term }) => note('leader_changed', { groupId, leaderId, term }),
      })
    }
    const { nodeId, incarnation } = this.#host.meta
    this.identities.met(nodeId, incarnation)
    this.keepPeers()
    if (this.identities.isFounding) {
      this.#host.tellFatal()
      note('founding', { awaits: this.identities.awaited })
    } else if (this.#isNewborn && this.#options.birthWaitMs !== undefined) {
      this.#host.tellFatal()
      void this.#startNewborn(this.#options.birthWaitMs)
    } else this.#host.start(true)
  }

  /** Alone, with a folder in which nothing has happened yet. */
  get #isNewborn(): boolean {
    const isAlone = this.#addresses().size === 1 && this.#addresses().has(this.nodeId)
    return isAlone && this.#host.replicas.every((replica) => replica.status().lastIndex <= 1)
  }

  /** Nodes of an earlier cluster that count this one dial it meanwhile, and end it. */
  async #startNewborn(waitMs: number): Promise<void> {
    this.#options.note('beginning', { waitMs })
    await sleep(this.#host.timing.clock, waitMs)
    if (!this.#wasCounted && this.#closing === undefined) this.#host.start(true)
  }

  /** All founders know each other. */
  #founded(): void {
    const { note, onFatal } = this.#options
    this.#host.learn({ isFounding: false, clusterId: this.#foundedId() }).then(() => {
      note('founded', { nodeId: this.nodeId })
      this.#link.greetAgain()
      if (this.#closing === undefined) this.#host.start(true)
    }, onFatal)
  }

  /** Founders have drawn a birth, or a timeline, together: every one of them knows what all have drawn. */
  #foundedId(): string {
    if (isDecided(this.clusterId)) return this.clusterId
    const drawn = this.#host.replica(0 as GroupId).addresses
    const hash = createHash('sha256')
    for (const nodeId of [...drawn.keys()].sort((a, b) => a - b))
      hash.update(`${nodeId}:${drawn.get(nodeId)?.incarnation} `)
    return decided(this.clusterId, hash.digest('hex').slice(0, drawnDigits))
  }

  // ── What peers say ───────────────────────────────────────────────────────────────────────────────────

  judge(theirs: Hello): Refusal | undefined {
    const refusal = this.identities.judge(theirs, this.#isReplayed)
    if (refusal === undefined) this.#learnCluster(theirs)
    return refusal
  }

  /** A node that joins is of the timeline of the first member that it meets, for good. */
  #learnCluster({ clusterId }: Hello): void {
    if (isDecided(this.clusterId) || this.identities.isFounding || !isDecided(clusterId)) return
    this.#host.learn({ clusterId }).catch(this.#options.onFatal)
  }

  step(groupId: GroupId, message: Message): void {
    if (this.identities.isTaken(message.from)) this.#host.replicas[groupId]?.step(message)
  }

  receiveSnapshot(groupId: GroupId, message: Message): SnapshotSink | undefined {
    return this.identities.isTaken(message.from)
      ? this.#host.replicas[groupId]?.receiveSnapshot(message)
      : undefined
  }

  unreachable(nodeId: number, groupId: GroupId): void {
    if (!this.identities.isFounding) this.#host.replicas[groupId]?.unreachable(nodeId)
  }

  hash(nodeId: number, groupId: GroupId, index: number, hash: string): void {
    if (this.identities.isTaken(nodeId)) this.#host.replicas[groupId]?.hashOf(nodeId, index, hash)
  }

  needed(nodeId: number, groupId: GroupId, index: number): void {
    if (this.identities.isTaken(nodeId)) this.#host.replicas[groupId]?.logNeeded(nodeId, index)
  }

  cosigned(nodeId: number, groupId: GroupId, signed: Cosignature): void {
    if (this.identities.isTaken(nodeId)) this.#host.cosigning?.receive(nodeId, groupId, signed)
  }

  clocks(nodeId: number, body: Uint8Array): void {
    if (this.identities.isTaken(nodeId)) this.#host.clocks.received(nodeId, body)
  }

  up(nodeId: number, incarnation = ''): void {
    this.#options.note('peer_up', { nodeId })
    this.#peerFeatures.set(nodeId, this.#network.helloOf(nodeId)?.features ?? [])
    this.#host.clocks.greet(nodeId)
    this.identities.met(nodeId, incarnation)
  }

  down(nodeId: number, cause: TransportError): void {
    this.#options.note('peer_down', { nodeId, reason: cause.message })
    if (this.identities.isFounding) return
    for (const replica of this.#host.replicas) replica.peerGone(nodeId)
  }

  peerFault(nodeId: number, cause: TransportError): void {
    const { onFatal } = this.#options
    this.#noteFault(nodeId, cause)
    if (this.#closing !== undefined) return
    if (cause.theirRefusal === 'wrong_incarnation') {
      const end = this.identities.refusedBy(nodeId)
      if (end !== undefined) onFatal(end)
    }
  }

  /**
   * The features that every member's build knows. A disconnected member counts as it last announced itself, so that a
   * dropped connection cannot make a new cluster start with every feature off. A member never seen counts as knowing none.
   */
  get featuresOfAll(): readonly number[] {
    const others = [...this.#addresses().keys()].filter((nodeId) => nodeId !== this.nodeId)
    const known = others.map(
      (nodeId) => this.#network.helloOf(nodeId)?.features ?? this.#peerFeatures.get(nodeId) ?? [],
    )
    return knownFeatures.filter((feature) => known.every((theirs) => theirs.includes(feature)))
  }

  /** Whether the record of the members names all that the log had named when this node started. */
  get #isReplayed(): boolean {
    return this.#host.replicas.every((replica) => replica.hasReplayed)
  }

  /** This node has refused a process that connected. */
  #refused({ role, nodeId, clusterId }: Hello): void {
    if (role !== 'peer' || this.#closing !== undefined) return
    if (!isOfBirth(this.clusterId) || !areNamesakes(clusterId, this.clusterId)) return
    const end = this.identities.countedBy(nodeId)
    if (end === undefined) return
    this.#wasCounted = true
    this.#options.onFatal(end)
  }

  /** Repeated attempts are reported at intervals only. `nodeId` 0: the other side did not say who it is. */
  #noteFault(nodeId: number, { code, theirRefusal, message }: TransportError): void {
    const omitted = this.#limit.pass(`peer ${nodeId} ${code} ${theirRefusal ?? ''}`)
    if (omitted === undefined) return
    this.#options.note('peer_fault', { nodeId, code, reason: message, ...(omitted > 0 && { omitted }) })
  }

  /** A client can cause these as often as it connects: all are counted, one of a code in a while is noted. */
  #noteLinkFault(remote: string, { code, message, cause }: TransportError): void {
    const { note, onRare } = this.#options
    onRare?.({ type: 'link_fault', code })
    const omitted = this.#limit.pass(`link ${code}`)
    if (omitted === undefined) return
    note('link_fault', {
      remote,
      code,
      reason: message,
      ...(omitted > 0 && { omitted }),
      ...(code === 'answer_failed' && cause instanceof Error && { error: cause }),
    })
  }

  status(): ClusterStatus {
    return this.#host.status()
  }

  groups(): readonly NodeGroupStatus[] {
    return this.#host.replicas.map((replica) => ({
      groupId: replica.groupId,
      ...replica.status(),
      members: replica.members(),
    }))
  }

  peers(): readonly PeerStats[] {
    return this.#network.stats()
  }

  backup(): AsyncIterable<Uint8Array> {
    return backupOf(this.#host)
  }

  load(): HostLoad {
    return this.#host.load()
  }

  isReady(): boolean {
    return this.#closing === undefined && !this.identities.isFounding && this.#host.status().ready
  }

  /** Talks to whom the logs name, and to the list of the start while one of them names nobody. */
  keepPeers(): void {
    const wanted = this.#addresses()
    for (const { nodeId } of this.#network.stats()) {
      if (!wanted.has(nodeId)) this.#network.removePeer(nodeId)
    }
    for (const [nodeId, address] of wanted) this.#network.addPeer(nodeId, address)
    this.#network.judgeAgain()
    for (const { nodeId, up } of this.#network.stats()) {
      const hello = this.#network.helloOf(nodeId)
      if (up && hello !== undefined) this.identities.met(nodeId, hello.incarnation ?? '')
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    await this.#handOver()
    this.#link.close()
    await this.#acceptor?.close()
    await this.#network.close()
    await this.#host.close()
  }

  async #handOver(): Promise<void> {
    const { clock } = this.#host.timing
    const untilMs = clock.monotonicMs() + handOverMsMax
    for (const replica of this.#host.replicas) replica.handOver()
    const hasOthers = this.#addresses().size > 1
    while (hasOthers && clock.monotonicMs() < untilMs) {
      if (!this.#host.replicas.some((replica) => replica.status().isLeader)) return
      await sleep(clock, handOverPollMs)
    }
  }

  /**
   * The members of all groups. A group that names nobody yet may have others than those that do: a node that joins
   * must answer the leader of each.
   */
  #addresses(): Members {
    const groups = this.#host.replicas.map((replica) => replica.addresses)
    const isAwaited = groups.some(({ size }) => size === 0)
    return new Map([
      ...(isAwaited ? this.#options.members : []),
      ...groups.flatMap((addresses) => [...addresses]),
    ])
  }

  #members(): readonly Member[] {
    return [...this.#addresses()].map(([nodeId, address]) => ({ nodeId, address }))
  }
}
