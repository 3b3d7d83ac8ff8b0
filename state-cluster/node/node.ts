/**
 * A state node: its replicas, the peer network and the cluster link, all served on one address.
 *
 *   peers ──► Acceptor ──role peer──► PeerNetwork ──► replicas of all groups
 *   servers ─►          ──role link──► LinkService ──► linkBackend ──► the same replicas
 *
 * A node takes part only in the cluster, and under the id, for which its folder was created. It connects to
 * the members named in its log, or to those it was started with until the log names any.
 *
 * Source: docs/internals/spec.md NODE1 to NODE3, IDENT1 to IDENT5, MEMBER1 to MEMBER4.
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
  timelineIn,
  toBeBorn,
  undecided,
} from '../../lib/wire/cluster-id.ts'
import type { TransportError } from '../../lib/wire/errors.ts'
import { type Hello, type Refusal, settingsHash } from '../../lib/wire/handshake.ts'
import type { Address, Dial, Listen } from '../../lib/wire/stream.ts'
import { type TcpOptions, tcpDial, tcpListen } from '../../lib/wire/tcp.ts'
import { scaleTimeout, systemTiming, type Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { ClusterStatus } from '../cluster.ts'
import type { LinkBackend, Member } from '../link/backend.ts'
import { LinkService } from '../link/service/service.ts'
import { entryVersion, knownFeatures } from '../machine/index.ts'
import { migratingFolder } from '../migration/index.ts'
import type { Cosignature } from '../peers/cosignature.ts'
import type { FailureReport } from '../peers/failure-report.ts'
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
import { BackupSource } from './backup-source.ts'
import type { ClockEvent } from './clock-watch.ts'
import { type HostLoad, type HostOptions, type HostTransport, openHost, type ReplicaHost } from './host.ts'
import { ClusterExistsError, Identities } from './identity.ts'
import { linkBackend } from './link-backend.ts'
import { membershipAdmin } from './membership-admin.ts'
import { ServerWatch } from './server-watch.ts'

export interface StateNodeOptions extends HostOptions {
  /** From 1 to 2^31 − 1, and unique within the cluster. */
  readonly nodeId: number
  readonly listen: Address
  /** The addresses of all members, including this node: the founders of a new cluster, or those to join. */
  readonly members: Members
  /** Joins an existing cluster. The node starts empty and takes part once the members have added it. */
  readonly isJoining?: boolean
  /**
   * How long a node waits before it starts a new cluster alone. If members of an earlier cluster connect to
   * it in that time, it exits (IDENT6). Default: no wait.
   */
  readonly birthWaitMs?: number
  /**
   * The cluster's name. Nodes with different names do not talk to each other. A name of 32 hex digits,
   * optionally followed by a dot and a suffix, is taken as a cluster id.
   */
  readonly cluster: string
  /** Number of groups, from 1 to 1024. It must be the same on all nodes. */
  readonly groupCount: number
  readonly tcp?: TcpOptions
  /** Replaces TCP, for a node that shares its port with other services. */
  readonly network?: Pick<NodePorts, 'dial' | 'listen'>
  /** Default: the real clock, disk and network. */
  readonly ports?: NodePorts
  /** The state of drill mode, which each client is told when it connects. */
  readonly readDrill?: () => string | undefined
  /** Logs events for the operator. */
  readonly note: (event: NodeNote, facts: Readonly<Record<string, unknown>>) => void
}

/** A node's injected dependencies, which the simulator replaces. */
export interface NodePorts {
  readonly timing: Timing
  readonly folder: DataFolder
  readonly dial: Dial
  readonly listen: Listen
  readonly machine: (groupId: GroupId) => Machine
  readonly snapshots: SnapshotLimits
  /** Wraps the transport between the replicas and the network. */
  readonly around: (network: HostTransport) => HostTransport
  /** Wraps the backend between the replicas and the link. */
  readonly backend: (backend: LinkBackend) => LinkBackend
  /** Overrides the index after which the other members are told to keep their logs. */
  readonly needed: (index: number) => number
  /** Chooses a new group's features from those that all its founders know. */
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
  /** The address actually bound. */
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
  /** Makes the clients connect again, so that they learn a new result of `readDrill`. */
  greetAgain(): void
  /** Transfers leadership of its groups, then stops. */
  close(): Promise<void>
}

/** How long a stopping node waits for other nodes to take over leadership. */
const handOverMsMax = 2_000
const handOverPollMs = 10
const connectionsMax = 1_024
/** Faults of the same kind from the same node are logged at most once per interval. */
const faultNoteEveryMs = 5_000
const faultKindsMax = 1_000
/** Hex digits in the suffix of a cluster id, the same number as in an incarnation. */
const drawnDigits = 16

/**
 * Derives the first part of a cluster id from the name. A name that is already an id yields its first part.
 */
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

/** Like `openStateNode`, but the result also exposes the replicas. */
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
    ...(options.hold !== undefined && { hold: options.hold }),
  })
  const openNetwork = (meta: StoreMeta, timing: Timing): PeerNetwork =>
    new PeerNetwork({
      hello: helloOf(meta, 'peer'),
      dial: ports?.dial ?? options.network?.dial ?? tcpDial(options.tcp),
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
        failure: (nodeId, groupId, report) => node?.failure(nodeId, groupId, report),
        cosigned: (nodeId, groupId, signed) => node?.cosigned(nodeId, groupId, signed),
        called: (nodeId, body) => node?.called(nodeId, body),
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
      onFailure: (groupId, report) => network?.tellFailure(groupId, report),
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
  // A joining node has nothing, not even a member list. Its first snapshot brings everything.
  return isJoining
    ? {
        meta: { ...meta, clusterId: undecided(clusterId) },
        position: { index: 0, term: 0, confState: newConfState([]) },
        members: new Map(),
      }
    : {
        // Several founders derive the cluster instance id together, once they have met.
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
  readonly #serverWatch: ServerWatch
  readonly identities: Identities
  readonly backupSource: BackupSource
  /** Limits fault logging by source, code and refusal. */
  readonly #limit: NoteLimit
  /** The features that each peer announced when it last connected. */
  readonly #peerFeatures = new Map<number, readonly number[]>()
  #acceptor: Acceptor | undefined
  #closing: Promise<void> | undefined
  /** Set when an earlier cluster of the same name has claimed this node as a member. */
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
      peers: network,
      readDrill: options.readDrill,
      fault: (remote, cause) => this.#noteLinkFault(remote, cause),
    })
    this.#serverWatch = new ServerWatch({
      nodeId,
      timing: host.timing,
      replicas: host.replicas,
      listClients: () => this.#link.listClients(),
      requestReport: (other) => this.#link.requestReport(other),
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

  greetAgain(): void {
    this.#link.greetAgain()
  }

  async open(hello: Hello): Promise<void> {
    const { listen, tcp, ports, note } = this.#options
    this.#acceptor = await Acceptor.open({
      listen: ports?.listen ?? this.#options.network?.listen ?? tcpListen(tcp),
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
    this.#serverWatch.run().catch(this.#options.onFatal)
    if (this.identities.isFounding) {
      this.#host.tellFatal()
      note('founding', { awaits: this.identities.awaited })
    } else if (this.#isNewborn && this.#options.birthWaitMs !== undefined) {
      this.#host.tellFatal()
      void this.#startNewborn(this.#options.birthWaitMs)
    } else this.#host.start(true)
  }

  /** Whether this node is the only member and its log is still empty. */
  get #isNewborn(): boolean {
    const isAlone = this.#addresses().size === 1 && this.#addresses().has(this.nodeId)
    return isAlone && this.#host.replicas.every((replica) => replica.status().lastIndex <= 1)
  }

  /** Waits before starting. If nodes of an earlier cluster connect meanwhile, this node fails instead. */
  async #startNewborn(waitMs: number): Promise<void> {
    this.#options.note('beginning', { waitMs })
    await sleep(this.#host.timing.clock, waitMs)
    if (!this.#wasCounted && this.#closing === undefined) this.#host.start(true)
  }

  /** Called when all founders know each other. */
  #founded(): void {
    const { note, onFatal } = this.#options
    this.#host.learn({ isFounding: false, clusterId: this.#foundedId() }).then(() => {
      note('founded', { nodeId: this.nodeId })
      this.#link.greetAgain()
      if (this.#closing === undefined) this.#host.start(true)
    }, onFatal)
  }

  /**
   * Derives the cluster's instance id or timeline from all founders' incarnations, so that all agree on it.
   */
  #foundedId(): string {
    if (isDecided(this.clusterId)) return this.clusterId
    const drawn = this.#host.replica(0 as GroupId).addresses
    const hash = createHash('sha256')
    for (const nodeId of [...drawn.keys()].sort((a, b) => a - b))
      hash.update(`${nodeId}:${drawn.get(nodeId)?.incarnation} `)
    return decided(this.clusterId, hash.digest('hex').slice(0, drawnDigits))
  }

  // ── Messages from peers ──────────────────────────────────────────────────────────────────────────────

  judge(theirs: Hello): Refusal | undefined {
    const refusal = this.#refuseFounding(theirs) ?? this.identities.judge(theirs, this.#isReplayed)
    if (refusal === undefined) this.#learnCluster(theirs)
    return refusal
  }

  /** An empty founder that meets a recovered or restored namesake is a replacement, and exits with advice (IDENT9). */
  #refuseFounding({ clusterId, nodeId }: Hello): Refusal | undefined {
    if (this.clusterId !== toBeBorn(this.clusterId) || timelineIn(clusterId) === undefined) return undefined

    const end = new ClusterExistsError(this.nodeId, nodeId)
    if (!this.#wasCounted && this.#closing === undefined) this.#options.onFatal(end)
    this.#wasCounted = true
    return { code: 'wrong_cluster', reason: end.message }
  }

  /** A joining node permanently adopts the full cluster id of the first member that it meets. */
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

  failure(nodeId: number, groupId: GroupId, report: FailureReport): void {
    if (this.identities.isTaken(nodeId)) this.#host.replicas[groupId]?.failureOf(nodeId, report)
  }

  cosigned(nodeId: number, groupId: GroupId, signed: Cosignature): void {
    if (this.identities.isTaken(nodeId)) this.#host.cosigning?.receive(nodeId, groupId, signed)
  }

  clocks(nodeId: number, body: Uint8Array): void {
    if (this.identities.isTaken(nodeId)) this.#host.clocks.received(nodeId, body)
  }

  /** A forwarded request names its own client, so only a member may send one. */
  called(nodeId: number, body: Uint8Array): Promise<Uint8Array | undefined> | undefined {
    const isTrusted = this.identities.isMember(nodeId) && this.identities.isTaken(nodeId)
    return this.#link.serveForwarded(nodeId, body, isTrusted)
  }

  up(nodeId: number, incarnation = ''): void {
    this.#options.note('peer_up', { nodeId })
    this.#link.notePeer(nodeId, true)
    this.#peerFeatures.set(nodeId, this.#network.helloOf(nodeId)?.features ?? [])
    this.#host.clocks.greet(nodeId)
    this.identities.met(nodeId, incarnation)
  }

  down(nodeId: number, cause: TransportError): void {
    this.#options.note('peer_down', { nodeId, reason: cause.message })
    this.#link.notePeer(nodeId, false)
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
   * dropped connection cannot make a new cluster start with the newest features off. A member never seen counts as knowing none,
   * and the leader adds the floor.
   */
  get featuresOfAll(): readonly number[] {
    const others = [...this.#addresses().keys()].filter((nodeId) => nodeId !== this.nodeId)
    const known = others.map(
      (nodeId) => this.#network.helloOf(nodeId)?.features ?? this.#peerFeatures.get(nodeId) ?? [],
    )
    return knownFeatures.filter((feature) => known.every((theirs) => theirs.includes(feature)))
  }

  /** Whether the log has been replayed, so that the membership records are as current as at the last stop. */
  get #isReplayed(): boolean {
    return this.#host.replicas.every((replica) => replica.hasReplayed)
  }

  /** Called after this node has refused an incoming connection. */
  #refused({ role, nodeId, clusterId }: Hello): void {
    if (role !== 'peer' || this.#closing !== undefined) return
    if (!isOfBirth(this.clusterId) || !areNamesakes(clusterId, this.clusterId)) return
    const end = this.identities.countedBy(nodeId)
    if (end === undefined) return
    this.#wasCounted = true
    this.#options.onFatal(end)
  }

  /** Logs a peer fault, with a rate limit. `nodeId` is 0 if the other side did not identify itself. */
  #noteFault(nodeId: number, { code, theirRefusal, message }: TransportError): void {
    const omitted = this.#limit.pass(`peer ${nodeId} ${code} ${theirRefusal ?? ''}`)
    if (omitted === undefined) return
    this.#options.note('peer_fault', { nodeId, code, reason: message, ...(omitted > 0 && { omitted }) })
  }

  /** A client can cause these faults at will, so all are counted but logging is rate-limited per code. */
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
    return this.backupSource.readSnapshot()
  }

  load(): HostLoad {
    return this.#host.load()
  }

  isReady(): boolean {
    return this.#closing === undefined && !this.identities.isFounding && this.#host.status().ready
  }

  /** Updates the peer connections to match the current members (see `#addresses`). */
  keepPeers(): void {
    const wanted = new Map([...this.#formerMembers(), ...this.#addresses()])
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

  /**
   * A recovered node keeps dialling the other nodes of its startup list until it has a second member. An empty node
   * at one of those addresses then learns that the cluster exists (IDENT6, IDENT9).
   */
  #formerMembers(): Members {
    const isSurvivor = timelineIn(this.clusterId) !== undefined && this.#addresses().size === 1
    return isSurvivor ? this.#options.members : new Map()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    this.#serverWatch.stop()
    await this.#handOver()
    this.#link.close()
    await this.#acceptor?.close()
    await this.#network.close()
    await this.#host.close()
  }

  async #handOver(): Promise<void> {
    const { clock } = this.#host.timing
    const untilMs = clock.monotonicMs() + scaleTimeout(this.#host.timing, handOverMsMax)
    for (const replica of this.#host.replicas) replica.handOver()
    const hasOthers = this.#addresses().size > 1
    while (hasOthers && clock.monotonicMs() < untilMs) {
      if (!this.#host.replicas.some((replica) => replica.status().isLeader)) return
      await sleep(clock, handOverPollMs)
    }
  }

  /**
   * The members of all groups. While a group has no members yet, the startup list is included too, because a
   * joining node must respond to the leader of every group.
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
