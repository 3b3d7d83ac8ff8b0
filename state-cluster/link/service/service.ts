/**
 * The state node's side of the cluster link.
 *
 * It serves `link` connections from a `LinkBackend`, buffers each group's recent feed and tells clients who
 * the leaders are. A request's commands are proposed once, or not at all if any batch is malformed. Every
 * request gets one response unless its connection closes. A read is never older than the index it asks for.
 *
 * Source: docs/internals/spec.md LINK1 to LINK12, LINK15, LINK18, COMPAT6 to COMPAT9.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { RoleOwner } from '../../../lib/wire/acceptor.ts'
import { any, count, flag, knownHere } from '../../../lib/wire/codec.ts'
import type { Connection, ConnectionHandlers } from '../../../lib/wire/connection.ts'
import type { TransportError } from '../../../lib/wire/errors.ts'
import { frameBytesMax } from '../../../lib/wire/frame.ts'
import { type Hello, principalOf, type Refusal } from '../../../lib/wire/handshake.ts'
import { frameKinds } from '../../../lib/wire/kinds.ts'
import { scaleTimeout, type Timing } from '../../../lib/wire/timing.ts'
import { malformed, understood } from '../../../lib/wire/tuples.ts'
import { type AuctionId, type GroupId, isId, type SubjectId } from '../../../protocol/ids.ts'
import { ClusterError, presenceReportMs } from '../../cluster.ts'
import { groupsOfRead } from '../../groups.ts'
import { type Command, featureNameOf, ReadRefusedError, readOfCode } from '../../machine/index.ts'
import { readOwnersIfAble } from '../../owners-read.ts'
import { readBatch } from '../../replica/command-batch.ts'
import type { Standstill } from '../../replica/failed-entries.ts'
import { type ChangeOutcome, type MemberChange, refused } from '../../replica/membership.ts'
import type { LinkBackend } from '../backend.ts'
import { changeOutcome, type MemberRow, memberRows } from '../member-wire.ts'
import { type NodeReport, nodeReport } from '../survey-wire.ts'
import {
  clientsAnswer,
  decodeReplyBody,
  encodeDone,
  encodeFailure,
  encodeFeed,
  encodeLeader,
  encodeProposeDone,
  encodeWelcome,
  type ForwardableRequest,
  failureOf,
  type GroupIndex,
  isForwardable,
  type Request,
  readAnswer,
  type StrangeRequest,
  standstillAnswer,
  statusAnswer,
} from '../wire.ts'
import { AppliedWaits } from './applied-waits.ts'
import { FeedRing } from './feed-ring.ts'
import { decodeForwarded, forwardRequest, type PeerCaller } from './forwarding.ts'
import { faultOf, LinkSession, type LinkSessionOwner } from './link-session.ts'
import { Roster } from './roster.ts'

export interface LinkServiceOptions {
  readonly backend: LinkBackend
  readonly timing: Timing
  /** Bytes of recent feed kept for each group. Default 16 MiB. */
  readonly feedBytesMax?: number
  /** How long a read waits until its index is applied. Default 1 s. */
  readonly freshWaitMs?: number
  /** Most clients at one time. Default 256. */
  readonly sessionsMax?: number
  /** Absent: members can be neither read nor changed over this link. */
  readonly members?: MembershipAdmin
  /** Absent: this node forwards nothing. */
  readonly peers?: PeerCaller
  /** The state of drill mode, which each client is told when it connects. */
  readonly readDrill?: (() => string | undefined) | undefined
  /** Logs a client that broke the protocol, or could not be answered (`answer_failed`). */
  readonly fault: (remote: string, cause: TransportError) => void
}

/** Reads and changes the members of a group. Only the group's leader does. */
export interface MembershipAdmin {
  /** `undefined`: this node does not lead the group. */
  members(groupId: GroupId): readonly MemberRow[] | undefined
  /** `undefined`: this node does not lead the group. */
  change(groupId: GroupId, change: MemberChange): Promise<ChangeOutcome | undefined>
  /** See `FailedEntries.confirm`. */
  setAside?(groupId: GroupId, isAccepted: boolean): Standstill | undefined | 'not_leader'
}

const defaults = { feedBytesMax: 16 * 1024 * 1024, freshWaitMs: 1_000, sessionsMax: 256 }

/** Space in a frame that is reserved for everything other than a read's result. */
const answerMarginBytes = 64 * 1024

interface Group {
  readonly ring: FeedRing
  readonly waits: AppliedWaits
  readonly endWatch: () => void
}

export class LinkService implements RoleOwner, LinkSessionOwner {
  readonly roster: Roster
  readonly #backend: LinkBackend
  readonly #options: LinkServiceOptions & typeof defaults
  readonly #groups = new Map<GroupId, Group>()
  readonly #sessions = new Set<LinkSession>()
  #closed = false

  constructor(options: LinkServiceOptions) {
    this.#backend = options.backend
    this.#options = { ...defaults, ...options }
    this.roster = new Roster(options.timing.clock)
    for (const groupId of this.#backend.groups) this.#groups.set(groupId, this.#watch(groupId))
  }

  get clock(): Clock {
    return this.#options.timing.clock
  }

  get sessionCount(): number {
    return this.#sessions.size
  }

  /** The principals of the clients that are connected and not silent. */
  listClients(): string[] {
    return [...this.#sessions].filter(({ isSilent }) => !isSilent).map(({ name }) => name)
  }

  /** Requests of all clients that are being answered. */
  get requestsInFlight(): number {
    return sumOf(this.#sessions, (session) => session.requestsInFlight)
  }

  /** Unsent bytes of all clients. */
  get waitingBytes(): number {
    return sumOf(this.#sessions, (session) => session.waitingBytes)
  }

  /** Closes every connection, so that clients reconnect and learn this node's current cluster id and drill mode. */
  greetAgain(): void {
    for (const session of [...this.#sessions]) session.close()
  }

  /** Closes every session; its client sends unanswered requests to another node. */
  close(): void {
    this.#closed = true
    for (const { endWatch, waits } of this.#groups.values()) {
      endWatch()
      waits.close()
    }
    for (const session of [...this.#sessions]) session.close()
  }

  // ── Connections ──────────────────────────────────────────────────────────────────────────────────────

  /** Refuses a client whose version does not know a feature that is on, or that exceeds `sessionsMax`. */
  admit(theirs: Hello): Refusal | undefined {
    if (this.#closed) return { code: 'stopping', reason: 'this node is stopping' }
    const { features = [] } = theirs
    const strange = this.#backend.features().find((feature) => !features.includes(feature))
    if (strange !== undefined) {
      const reason = `this cluster uses ${featureNameOf(strange)}, a feature of a newer version: upgrade ${principalOf(theirs)}`
      return { code: 'feature_unknown', reason }
    }
    const { sessionsMax } = this.#options
    if (this.#sessions.size < sessionsMax) return undefined
    return { code: 'too_many_connections', reason: `${sessionsMax} link clients are connected` }
  }

  opened(connection: Connection, theirs: Hello): ConnectionHandlers {
    const session = new LinkSession(connection, theirs, this)
    try {
      this.#greet(session)
    } catch (thrown) {
      const fault = faultOf(thrown)
      this.#options.fault(connection.remote, fault)
      throw fault
    }
    this.#sessions.add(session)
    this.roster.noteClient(session.name, true)
    return session
  }

  #greet(session: LinkSession): void {
    const { groups } = this.#backend
    const drill = this.#options.readDrill?.()
    const welcome = { groups, members: this.#backend.members(), ...(drill !== undefined && { drill }) }
    session.push(frameKinds.linkWelcome, encodeWelcome(welcome))
    for (const groupId of groups) session.push(frameKinds.linkLeader, this.#encodeLeader(groupId))
  }

  silenceChanged({ isSilent, name }: LinkSession): void {
    this.roster.noteClient(name, !isSilent)
  }

  ended(session: LinkSession, cause: TransportError): void {
    this.#sessions.delete(session)
    // A silent client has been noted as lost, and may be back on another connection.
    if (!session.isSilent) this.roster.noteClient(session.name, false)
    if (cause.code !== 'closed' && cause.code !== 'stopped') this.#options.fault(session.remote, cause)
  }

  // ── Feeds and leaders of the replicas ────────────────────────────────────────────────────────────────

  ring(groupId: GroupId): FeedRing | undefined {
    return this.#groups.get(groupId)?.ring
  }

  #watch(groupId: GroupId): Group {
    const applied = this.#backend.appliedIndex(groupId)
    const ring = new FeedRing(this.#options.feedBytesMax, applied)
    const waits = new AppliedWaits(this.#options.timing.clock, applied)
    const endWatch = this.#backend.watch(groupId, {
      batch: (batch) => {
        const body = encodeFeed(batch)
        // A batch that does not fit a frame becomes a gap: clients read the state again.
        if (body.length < frameBytesMax) ring.push(batch.index, body)
        else ring.restart(batch.index)
        this.#pump(groupId)
      },
      applied: (index) => waits.reached(index),
      gap: (index) => {
        ring.restart(index)
        this.#pump(groupId)
        waits.reached(index)
      },
      leader: (view) => {
        this.roster.noteLeader(groupId, view)
        this.#announceLeader(this.#encodeLeader(groupId, view))
      },
    })
    return { ring, waits, endWatch }
  }

  /** Call this when the connection to a node has opened or closed, which changes what can be forwarded. */
  notePeer(nodeId: number, isUp: boolean): void {
    this.roster.notePeer(nodeId, isUp)
    for (const groupId of this.#backend.groups) {
      if (this.#backend.leader(groupId).leaderId === nodeId) this.#announceLeader(this.#encodeLeader(groupId))
    }
  }

  #encodeLeader(groupId: GroupId, view = this.#backend.leader(groupId)): Uint8Array {
    return encodeLeader(groupId, view, this.#options.peers?.canCall(view.leaderId))
  }

  #announceLeader(body: Uint8Array): void {
    for (const session of [...this.#sessions]) {
      // If the connection is full, close it. The client gets the leaders again when it reconnects.
      if (!session.push(frameKinds.linkLeader, body)) session.close()
    }
  }

  #pump(groupId: GroupId): void {
    for (const session of this.#sessions) session.pumpGroup(groupId)
  }

  // ── Requests ─────────────────────────────────────────────────────────────────────────────────────────

  request(session: LinkSession, request: Request | StrangeRequest): void {
    if (isForwardable(request)) {
      const { forwardTo } = request
      const work =
        forwardTo === undefined
          ? this.#serve(request, session.name)
          : forwardRequest(this.#options.peers, forwardTo, request, session.name)
      this.#answer(session, request.id, work)
      return
    }

    switch (request.type) {
      case 'strange':
        session.reply(encodeFailure(request.id, 'unsupported'))
        return
      case 'read':
        this.#answer(session, request.id, this.#read(request))
        return
      case 'subscribe': {
        const { waits } = this.#group(request.groupId)
        const after = request.after ?? waits.applied
        session.follow(request.groupId, after, encodeDone(request.id, count, after))
        return
      }
      case 'unsubscribe':
        session.unfollow(request.groupId)
        session.reply(encodeDone(request.id, any, null))
        return
      case 'clients':
        session.reply(encodeDone(request.id, clientsAnswer, [...this.#sessions]))
        return
      case 'reportWatchers':
        session.watchers = { atMs: this.clock.monotonicMs(), counts: new Map(request.counts) }
        session.reply(encodeDone(request.id, any, null))
        return
      case 'countWatchers':
        session.reply(encodeDone(request.id, count, this.#watchersBesides(session, request.auctionId)))
        return
      case 'announce':
        this.roster.receive(request.announcement)
        session.reply(encodeDone(request.id, any, null))
        return
      case 'status':
        session.reply(
          encodeDone(request.id, statusAnswer, {
            status: this.#backend.status(),
            members: this.#backend.members(),
          }),
        )
    }
  }

  /** Serves a request that a node has forwarded. A fault rejects that request alone, and ends its client's session. */
  async serveForwarded(nodeId: number, body: Uint8Array, isMember: boolean): Promise<Uint8Array | undefined> {
    try {
      const { principal, request } = decodeForwarded(body)
      if (this.#closed || !isMember) return encodeFailure(request.id, 'unavailable')
      if (request.type === 'strange') return encodeFailure(request.id, 'unsupported')
      return await this.#serve(request, principal).catch((thrown) => encodeThrown(request.id, thrown))
    } catch (thrown) {
      this.#options.fault(`node ${nodeId}`, faultOf(thrown))
      return undefined
    }
  }

  /** Asks another node for its report. Resolves with `undefined` if it gives none. */
  async requestReport(nodeId: number): Promise<NodeReport | undefined> {
    try {
      const body = await forwardRequest(this.#options.peers, nodeId, { type: 'report', id: 0 }, '')
      const reply = decodeReplyBody(body)
      return reply.type === 'done' ? nodeReport.decode(reply.answer) : undefined
    } catch (thrown) {
      this.#options.fault(`node ${nodeId}`, faultOf(thrown))
      return undefined
    }
  }

  /** Throws `malformed` immediately for an unknown group, so that no later request of that client is served. */
  #serve(request: ForwardableRequest, principal: string): Promise<Uint8Array> {
    if (request.type === 'report') return this.#report(request.id)

    const { groupId, id } = request
    this.#group(groupId)
    switch (request.type) {
      case 'propose':
        return this.#propose(request)
      case 'readIndex':
        return this.#readIndex(id, groupId)
      case 'probe':
        return this.#probe(id, groupId)
      case 'members':
        return Promise.resolve(this.#members(id, groupId))
      case 'change':
        return this.#change(request, principal)
      case 'setAside':
        return Promise.resolve(this.#setAside(request, principal))
    }
  }

  /** An error that is no reply ends this session only. */
  #answer(session: LinkSession, id: number, work: Promise<Uint8Array>): void {
    work
      .catch((thrown) => encodeThrown(id, thrown))
      .then((body) => session.reply(body))
      .catch((thrown) => session.fail(faultOf(thrown)))
  }

  /** Commands that may not enter the log are replaced by their refusals within their batches. */
  async #propose(request: Extract<Request, { type: 'propose' }>): Promise<Uint8Array> {
    const { groupId } = request
    const admits = (command: Command): boolean => this.#backend.admits(groupId, command)
    const batches = request.batches.map(({ ageMs, bytes, lane }) =>
      understood(() => readBatch(bytes, ageMs, admits, lane)),
    )
    const outcome = await this.#backend.propose(groupId, batches)
    if (outcome.kind === 'not_leader') return encodeFailure(request.id, 'not_leader', outcome)
    return encodeProposeDone(request.id, outcome)
  }

  async #read(request: Extract<Request, { type: 'read' }>): Promise<Uint8Array> {
    const read = readOfCode(request.code)
    if (read === undefined) return encodeFailure(request.id, 'unsupported')
    const known = understood(() => knownHere(() => ({ args: read.args.decode(request.args) })))
    if (known === undefined) return encodeFailure(request.id, 'unsupported')
    let { args } = known
    const scope = groupsOfRead(read, args, this.#backend.groups)
    if (scope === undefined) throw malformed('a read of a group that is not there')
    for (const { groupId, index } of request.minIndexes) {
      const reached = await this.#group(groupId).waits.until(
        index,
        scaleTimeout(this.#options.timing, this.#options.freshWaitMs),
      )
      if (!reached) return encodeFailure(request.id, 'stale')
    }
    for (;;) {
      const found = await this.#backend.read(read, args)
      const body = encodeDone(request.id, readAnswer, {
        applied: this.#appliedOf(scope),
        answer: read.answer.encode(found),
      })
      if (body.length < frameBytesMax - answerMarginBytes) return body
      if (read.shrink === undefined) {
        throw new ClusterError('overloaded', 'the response is too large: request less data')
      }
      args = read.shrink(args)
    }
  }

  async #readIndex(id: number, groupId: GroupId): Promise<Uint8Array> {
    const index = await this.#backend.readIndex(groupId)
    if (index === undefined) return encodeFailure(id, 'not_leader', this.#backend.leader(groupId))
    return encodeDone(id, count, index)
  }

  async #probe(id: number, groupId: GroupId): Promise<Uint8Array> {
    const commits = await this.#backend.probe(groupId)
    if (commits === undefined) return encodeFailure(id, 'not_leader', this.#backend.leader(groupId))
    return encodeDone(id, flag, commits)
  }

  async #report(id: number): Promise<Uint8Array> {
    const groups = this.#backend.status().groups.map(async ({ appliedIndex, commitIndex, groupId, term }) => {
      const members = this.#options.members?.members(groupId)
      const { leaderId } = this.#backend.leader(groupId)
      const progress = { leaderId, appliedIndex, isStalled: this.#backend.isStalled(groupId) }
      const owners = await readOwnersIfAble(this.#backend, groupId)
      return { term, commitIndex, owners, progress, ...(members && { members }) }
    })
    const roster = this.roster.report(this.listClients())
    return encodeDone(id, nodeReport, { groups: await Promise.all(groups), ...roster })
  }

  #watchersBesides(asker: LinkSession, auctionId: AuctionId): number {
    const oldestMs = this.clock.monotonicMs() - 3 * presenceReportMs
    return sumOf(this.#sessions, (session) =>
      session === asker || session.isSilent || session.watchers.atMs < oldestMs
        ? 0
        : (session.watchers.counts.get(auctionId) ?? 0),
    )
  }

  #members(id: number, groupId: GroupId): Uint8Array {
    const rows = this.#options.members?.members(groupId)
    if (rows === undefined) return encodeFailure(id, 'not_leader', this.#backend.leader(groupId))
    return encodeDone(id, memberRows, rows)
  }

  /**
   * Only command-line tools, as verified by the handshake, may change members. The operator's name is
   * self-reported.
   */
  async #change(request: Extract<Request, { type: 'change' }>, principal: string): Promise<Uint8Array> {
    const { id, groupId, change } = request
    const { members } = this.#options
    if (members === undefined || !principal.startsWith('tool:')) {
      const reason = `only an operator's command may change the members, and this is ${principal}`
      return encodeDone(id, changeOutcome, refused('not_allowed', reason))
    }
    const by = isId(change.by?.subject) ? change.by : { subject: principal as SubjectId }
    const outcome = await members.change(groupId, { ...change, by })
    if (outcome === undefined) return encodeFailure(id, 'not_leader', this.#backend.leader(groupId))
    return encodeDone(id, changeOutcome, outcome)
  }

  /** Only command-line tools may ask, because the response has error messages, which can hold hidden amounts. */
  #setAside(
    { groupId, id, isAccepted }: Extract<Request, { type: 'setAside' }>,
    principal: string,
  ): Uint8Array {
    const { members } = this.#options
    if (members?.setAside === undefined || !principal.startsWith('tool:')) return encodeFailure(id, 'refused')
    const found = members.setAside(groupId, isAccepted)
    if (found === 'not_leader') return encodeFailure(id, 'not_leader', this.#backend.leader(groupId))
    return encodeDone(id, standstillAnswer, found)
  }

  #appliedOf(groupIds: readonly GroupId[]): GroupIndex[] {
    return groupIds.map((groupId) => ({ groupId, index: this.#group(groupId).waits.applied }))
  }

  #group(groupId: GroupId): Group {
    const group = this.#groups.get(groupId)
    if (group === undefined) throw malformed(`there is no group ${groupId}`)
    return group
  }
}

/** Turns a ClusterError or a refused read into a reply. Throws any other error again. */
function encodeThrown(id: number, thrown: unknown): Uint8Array {
  if (thrown instanceof ClusterError) return encodeFailure(id, failureOf(thrown.code))
  if (thrown instanceof ReadRefusedError) return encodeFailure(id, 'refused')
  throw thrown
}

function sumOf<T>(items: Iterable<T>, figure: (item: T) => number): number {
  let sum = 0
  for (const item of items) sum += figure(item)
  return sum
}
