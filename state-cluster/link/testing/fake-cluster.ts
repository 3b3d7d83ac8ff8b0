/**
 * Fake state nodes for tests of the link, without Raft or disks.
 *
 * They run the real state machine on one shared log. The test chooses the leader, and can make a node lag,
 * refuse, withhold its responses or install a snapshot.
 *
 * Source: `LinkBackend` in backend.ts.
 */

import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import type { ClusterErrorCode, ClusterStatus, FeedBatch } from '../../cluster.ts'
import { groupsOf, groupsOfRead } from '../../groups.ts'
import {
  type Applied,
  apply,
  type Command,
  deadlinesOf,
  decodeEntry,
  emptyState,
  entryVersion,
  isApplicable,
  type Read,
  type ReadSource,
  type State,
  stateHash,
  stats,
} from '../../machine/index.ts'
import { MemoryHistory } from '../../machine/testing/memory-history.ts'
import { batchOf, type CommandBatch, entryOf } from '../../replica/command-batch.ts'
import { encodeForLog } from '../../replica/command-bytes.ts'
import type { GroupWatcher, LeaderView } from '../../replica/feed.ts'
import { unpack } from '../../storage/pack.ts'
import type { LinkBackend, Member, ProposeOutcome } from '../backend.ts'

interface LogEntry {
  readonly atMs: number
  readonly commands: readonly Command[]
}

/** Decodes the commands that these batches would put in the log. */
export function commandsOf(batches: readonly CommandBatch[]): readonly Command[] {
  return decodeEntry(unpack(entryOf(0, batches))).commands
}

/** Encodes commands as a batch in the wire format. */
export function batchBytes(...commands: readonly Command[]): Uint8Array {
  return batchOf(commands.map((command) => encodeForLog(command) as Uint8Array))
}

export class FakeCluster {
  readonly groups: readonly GroupId[]
  readonly nodes: FakeNode[]
  readonly logs = new Map<GroupId, LogEntry[]>()
  members: readonly Member[] = []
  #leader: LeaderView = { leaderId: 1, term: 1 }
  #atMs = 1_000

  constructor(nodeCount: number, groupCount = 1) {
    this.groups = groupsOf(groupCount)
    for (const groupId of this.groups) this.logs.set(groupId, [])
    this.nodes = Array.from({ length: nodeCount }, (_, at) => new FakeNode(this, at + 1))
  }

  node(nodeId: number): FakeNode {
    return this.nodes[nodeId - 1] as FakeNode
  }

  get leader(): LeaderView {
    return this.#leader
  }

  /** Makes another node the leader, or none (0). Nodes that are cut off do not notice. */
  elect(leaderId: number): void {
    this.#leader = { leaderId, term: this.#leader.term + 1 }
    for (const node of this.nodes) if (!node.isCutOff) node.setLeader(this.#leader)
  }

  append(groupId: GroupId, commands: readonly Command[]): number {
    this.#atMs += 10
    const log = this.logs.get(groupId) as LogEntry[]
    log.push({ atMs: this.#atMs, commands })
    for (const node of this.nodes) node.catchUp(groupId)
    return log.length
  }

  /** All commands in a group's log, in order. */
  commandsOf(groupId: GroupId): Command[] {
    return (this.logs.get(groupId) as LogEntry[]).flatMap(({ commands }) => commands)
  }
}

interface FakeGroup {
  readonly state: State
  readonly history: MemoryHistory
  readonly watchers: Set<GroupWatcher>
  /** The replies of the last applied entry. */
  lastReplies: Applied['replies']
  applied: number
}

export class FakeNode implements LinkBackend {
  readonly nodeId: number
  readonly groups: readonly GroupId[]
  readonly #cluster: FakeCluster
  readonly #groups = new Map<GroupId, FakeGroup>()
  #view: LeaderView
  /** Applies no entries and notices no leader. */
  isCutOff = false
  /** Proposals are appended, but not answered. */
  isMute = false
  /** Every proposal is refused with this code, and nothing is appended. */
  refuses: ClusterErrorCode | undefined
  proposals = 0

  constructor(cluster: FakeCluster, nodeId: number) {
    this.#cluster = cluster
    this.nodeId = nodeId
    this.groups = cluster.groups
    this.#view = cluster.leader
    for (const groupId of cluster.groups) {
      const state = emptyState()
      const history = new MemoryHistory()
      state.past.connect(history)
      this.#groups.set(groupId, {
        state,
        history,
        watchers: new Set(),
        lastReplies: [],
        applied: 0,
      })
    }
  }

  cutOff(): void {
    this.isCutOff = true
  }

  /** Connected again: applies the missed entries, one by one or as a snapshot, and notices the leader. */
  mend(how: 'entries' | 'snapshot' = 'entries'): void {
    this.isCutOff = false
    for (const groupId of this.groups) this.catchUp(groupId, how)
    this.setLeader(this.#cluster.leader)
  }

  setLeader(view: LeaderView): void {
    this.#view = view
    for (const { watchers } of this.#groups.values()) {
      for (const watcher of [...watchers]) watcher.leader(view)
    }
  }

  catchUp(groupId: GroupId, how: 'entries' | 'snapshot' = 'entries'): void {
    if (this.isCutOff) return
    const group = this.#group(groupId)
    const log = this.#cluster.logs.get(groupId) as LogEntry[]
    while (group.applied < log.length) {
      const { atMs, commands } = log[group.applied] as LogEntry
      const applied = apply(group.state, { version: entryVersion, atMs, commands })
      group.lastReplies = applied.replies
      group.applied++
      group.history.add(applied.events, applied.firstPosition)
      if (how === 'entries') this.#notify(group, groupId, atMs, applied)
    }
    if (how === 'snapshot') for (const watcher of [...group.watchers]) watcher.gap(group.applied)
  }

  #notify(group: FakeGroup, groupId: GroupId, atMs: number, applied: Applied): void {
    const { events, firstPosition, outboxCount, gained } = applied
    const hasOutboxEntries = outboxCount > 0
    const own = { groupId, index: group.applied, atMs, events, firstPosition, hasOutboxEntries }
    const deadlines = deadlinesOf(group.state, events)
    const batch: FeedBatch = {
      ...own,
      keys: [],
      ...(gained.length > 0 && { gained }),
      ...(deadlines.length > 0 && { deadlines }),
    }
    for (const watcher of [...group.watchers]) {
      if (events.length > 0 || outboxCount > 0 || gained.length > 0) watcher.batch(batch)
      watcher.applied(group.applied)
    }
  }

  admits(groupId: GroupId, command: Command): boolean {
    return isApplicable(command, this.#group(groupId).state.group)
  }

  async propose(groupId: GroupId, batches: readonly CommandBatch[]): Promise<ProposeOutcome> {
    this.proposals++
    if (this.#view.leaderId !== this.nodeId) return { kind: 'not_leader', ...this.#view }
    const { refuses } = this
    if (refuses !== undefined) {
      return { kind: 'done', index: this.#group(groupId).applied, outcomes: batches.map(() => refuses) }
    }
    if (this.isCutOff) return await new Promise(() => undefined)
    const index = this.#cluster.append(groupId, commandsOf(batches))
    const { lastReplies } = this.#group(groupId)
    if (this.isMute) return await new Promise(() => undefined)
    let from = 0
    const outcomes = batches.map(({ count }) => {
      from += count
      return lastReplies.slice(from - count, from)
    })
    return { kind: 'done', index, outcomes }
  }

  async readIndex(groupId: GroupId): Promise<number | undefined> {
    if (this.#view.leaderId !== this.nodeId || this.isCutOff) return undefined
    return (this.#cluster.logs.get(groupId) as LogEntry[]).length
  }

  async probe(): Promise<boolean | undefined> {
    return this.#view.leaderId === this.nodeId ? !this.isCutOff : undefined
  }

  isStalled(): boolean {
    return false
  }

  appliedIndex(groupId: GroupId): number {
    return this.#group(groupId).applied
  }

  leader(): LeaderView {
    return this.#view
  }

  watch(groupId: GroupId, watcher: GroupWatcher): () => void {
    const { watchers } = this.#group(groupId)
    watchers.add(watcher)
    return () => {
      watchers.delete(watcher)
    }
  }

  members(): readonly Member[] {
    return this.#cluster.members
  }

  features(): readonly number[] {
    return this.groups.flatMap((groupId) => this.#group(groupId).state.group.features)
  }

  status(): ClusterStatus {
    const groups = this.groups.map((groupId) => {
      const { state, applied } = this.#group(groupId)
      const { openAuctions, auctions, buyers, outboxLength } = stats(state)
      return {
        groupId,
        ready: this.#view.leaderId !== 0,
        term: this.#view.term,
        commitIndex: applied,
        appliedIndex: applied,
        firstIndex: 1,
        checkpointIndex: 0,
        stateHash: stateHash(state),
        openAuctions,
        auctions,
        buyers,
        outboxLength,
      }
    })
    return { ready: groups.every(({ ready }) => ready), groups }
  }

  async read<Args, Answer>(read: Read<Args, Answer>, args: Args): Promise<Answer> {
    const sources = (groupsOfRead(read, args, this.groups) ?? []).map((groupId): ReadSource => {
      const { history, state } = this.#group(groupId)
      const { events, eventsAfter, positionOf } = history
      return { state, events, eventsAfter, positionOf }
    })
    return read.run(sources, args)
  }

  #group(groupId: GroupId): FakeGroup {
    return this.#groups.get(groupId) as FakeGroup
  }
}

/** The node with some methods replaced. */
export function withMethods(node: FakeNode, methods: Partial<LinkBackend>): LinkBackend {
  return new Proxy<LinkBackend>(node, {
    get: (_, name: keyof LinkBackend) => {
      const own = node[name]
      return methods[name] ?? (typeof own === 'function' ? own.bind(node) : own)
    },
  })
}

const server = 'server-1' as ServerId
const seller = 'seller' as SubjectId

export function createAuction(auctionId: string, item?: string): Command {
  return {
    type: 'create_auction',
    subject: seller,
    requestId: `create-${auctionId}` as RequestId,
    auctionId: auctionId as AuctionId,
    serverId: server,
    terms: {
      title: `Lot ${auctionId}`,
      tags: ['clocks'],
      format: 'english',
      currency: 'EUR',
      openingBid: 100,
      durationMs: 3_600_000,
      increments: defaultIncrements('EUR'),
      softClose: { windowMs: 10_000, extensionMs: 20_000 },
      ...(item === undefined ? {} : { item }),
    },
  }
}

export function placeBid(auctionId: string, bidder: string, amount: number, requestId = ''): Command {
  return {
    type: 'place_bid',
    subject: bidder as SubjectId,
    requestId: (requestId === '' ? `${bidder}-${amount}` : requestId) as RequestId,
    auctionId: auctionId as AuctionId,
    amount,
    kind: 'exact',
  }
}

export function registerBuyer(id: string): Command {
  return {
    type: 'register_buyer',
    subject: id as SubjectId,
    requestId: `register-${id}` as RequestId,
    buyerId: id as SubjectId,
    name: `Buyer ${id}`,
    interests: ['clocks'],
    serverId: server,
  }
}

export const enlistServer: Command = { type: 'enlist_server', serverId: server }
