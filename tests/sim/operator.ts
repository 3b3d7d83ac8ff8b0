/**
 * A simulated operator, who adds, removes, replaces and rebuilds nodes during the run.
 *
 * It makes one change at a time, as the `martillo state` commands do, and retries it until it is done. Nodes
 * with a lost folder come first.
 *
 * Invariant: healthy disks remain a majority of every voter set that may be in effect, because no cluster
 * survives otherwise. The fault injector asks `mayLose` for the same reason. Source: docs/internals/spec.md
 * MEMBER1 to MEMBER6, REBUILD1.
 */
import type { Random } from '../../lib/runtime/random.ts'
import { ClusterError } from '../../state-cluster/cluster.ts'
import { connectCluster, type RemoteCluster } from '../../state-cluster/link/client/remote.ts'
import { MembershipClient, MembershipError } from '../../state-cluster/node/membership-client.ts'
import type { Replica } from '../../state-cluster/replica/replica.ts'
import { StoreError } from '../../state-cluster/storage/store.ts'
import { HostClock } from './clock.ts'
import type { SimNode } from './node.ts'
import { Process } from './process.ts'
import type { RunContext } from './run-context.ts'

/** The minimum number of voters, so that one can be down. */
const votersMin = 3
/** How many members the cluster may have in addition to the initial ones. */
const extraMembersMax = 2
/** Timeout of one step, after which the operator reads the membership again. */
const patienceMs = 8_000

/** The run's context, with access to the nodes. */
export interface OperatorContext extends RunContext {
  readonly nodes: readonly SimNode[]
  /** Creates a node with an empty disk and an id that was never used. */
  newNode(): SimNode
}

type Change =
  | { readonly type: 'add' | 'remove' | 'rebuild'; readonly nodeId: number }
  | { readonly type: 'replace'; readonly nodeId: number; readonly replaces: number }

/** The members of one group, as of the newest index that any replica reported. */
interface KnownMembers {
  readonly index: number
  readonly voters: readonly number[]
  readonly learners: readonly number[]
}

export class Operator {
  readonly host = 'operator'
  readonly #context: () => OperatorContext
  readonly #random: Random
  #cluster: RemoteCluster | undefined
  #process: Process | undefined
  /** The change in progress. */
  #pending: Change | undefined
  /** The known members of each Raft group. */
  readonly #members: KnownMembers[]
  readonly #membersMax: number

  constructor(
    context: () => OperatorContext,
    founders: readonly number[],
    groupCount: number,
    random: Random,
  ) {
    this.#context = context
    this.#random = random
    this.#members = Array.from({ length: groupCount }, () => ({ index: 0, voters: founders, learners: [] }))
    this.#membersMax = Math.max(founders.length, votersMin) + extraMembersMax
  }

  start(): void {
    const context = this.#context()
    const process = new Process(context.world, this.host, new HostClock(context.world, 0, 1), this.#random)
    this.#process = process
    context.processes.set(this.host, process)
    this.#connect(process)
  }

  /** Whether a change is in progress or a member needs repair. */
  get isBusy(): boolean {
    return this.#pending !== undefined || this.#lostMembers().length > 0
  }

  votersOf(groupId: number): readonly number[] {
    return this.#members[groupId]?.voters ?? []
  }

  /**
   * Whether the node belongs to this group or, without one, to any. Groups change one at a time, so a
   * replacement that was abandoned leaves the old node in only some of them.
   */
  isMember(nodeId: number, groupId?: number): boolean {
    const isThere = this.#members.some(
      ({ voters, learners }, group) =>
        (groupId ?? group) === group && (voters.includes(nodeId) || learners.includes(nodeId)),
    )
    return isThere && this.#nodeOf(nodeId)?.isRetired === false
  }

  /** Called when a replica has applied a membership change or installed a snapshot. */
  sees(replica: Replica): void {
    const { groupId } = replica
    const { appliedIndex: index } = replica.applied
    if (index <= (this.#members[groupId]?.index ?? 0)) return
    const members = replica.members()
    const idsOf = (wanted: 'voter' | 'learner'): number[] =>
      members.filter(({ role }) => role === wanted).map(({ nodeId }) => nodeId)
    const voters = idsOf('voter')
    const grown = voters.filter((id) => !this.votersOf(groupId).includes(id))
    this.#context().counts.add('members.promoted', grown.length)
    this.#members[groupId] = { index, voters, learners: idsOf('learner') }
  }

  /** Whether healthy disks remain a majority of every possible voter set if this node is damaged too. */
  mayLose(node: SimNode): boolean {
    return this.#isSafe(this.#pending, node)
  }

  /** Rebuilds or replaces a node whose folder is unusable, after a random delay. */
  repairLater(node: SimNode): void {
    const delayMs = this.#random.pick([1_000, 5_000, 20_000]) * this.#random.unit()
    const look = (): void => {
      if (!node.isLost || node.isRetired) return
      if (!this.isMember(node.id)) node.retire()
      else if (this.#pending === undefined && this.#cluster !== undefined) this.#repair(node)
      else this.#context().world.schedule(1_000, look)
    }
    this.#context().world.schedule(500 + delayMs, look)
  }

  /** Starts a membership change, unless one is in progress. */
  change(): void {
    if (this.#pending !== undefined || this.#cluster === undefined) return
    this.#context().counts.add('fault.members')
    const [lost] = this.#lostMembers()
    const voters = this.votersOf(0)
    const mayAdd = this.#count() < this.#membersMax
    if (lost !== undefined) this.#repair(lost)
    else if (mayAdd && (voters.length <= votersMin || this.#random.chance(0.5))) {
      if (this.#random.chance(0.3)) this.#replace(this.#random.pick(voters))
      else this.#begin({ type: 'add', nodeId: this.#newNode().id })
    } else this.#remove()
  }

  /** Runs `martillo state set-aside --accept-loss` once. */
  confirmSetAside(): void {
    const { counts, fail, groups } = this.#context()
    for (const { groupId } of groups)
      this.#cluster?.setAside(groupId, true).then(
        (found) => counts.add('bugs.confirmed', Number(found !== undefined && found.obstacle === undefined)),
        (error) => error instanceof ClusterError || fail(error),
      )
  }

  /** Grows a cluster that started on one node, one member at a time. */
  #grow(): void {
    const { length } = this.votersOf(0)
    if (length >= votersMin) return
    if (this.#pending === undefined && this.#count() === length) {
      this.#context().counts.add('members.grown')
      this.#begin({ type: 'add', nodeId: this.#newNode().id })
    }
    this.#context().world.schedule(200, () => this.#grow())
  }

  #repair(node: SimNode): void {
    const isReplaced = this.#random.chance(0.3) && this.#count() < this.#membersMax
    if (isReplaced && this.votersOf(0).includes(node.id)) this.#replace(node.id)
    else this.#begin({ type: 'rebuild', nodeId: node.id })
  }

  #replace(replaces: number): void {
    this.#begin({ type: 'replace', nodeId: this.#newNode().id, replaces })
  }

  #remove(): void {
    const voters = this.votersOf(0)
    const removals = (voters.length > votersMin ? voters : [])
      .map((nodeId): Change => ({ type: 'remove', nodeId }))
      .filter((removal) => this.#isSafe(removal))
    if (removals.length > 0) this.#begin(this.#random.pick(removals))
  }

  #newNode(): SimNode {
    const node = this.#context().newNode()
    node.start()
    return node
  }

  #begin(change: Change): void {
    const { counts } = this.#context()
    this.#pending = change
    this.#do(change).then(
      () => {
        counts.add(`members.${change.type}`)
        this.#pending = undefined
      },
      (error) => this.#again(change, error),
    )
  }

  /**
   * Retries a change that failed, for example because the leader changed, a node was down or a disk was full.
   */
  #again(change: Change, error: unknown): void {
    const isExpected =
      error instanceof ClusterError || error instanceof MembershipError || error instanceof StoreError
    if (!isExpected) this.#context().fail(error)
    const newcomer =
      change.type === 'add' || change.type === 'replace' ? this.#nodeOf(change.nodeId) : undefined
    ;(this.#process as Process).after(200 + this.#random.below(800), () => {
      // A new node that lost its folder before it became a voter is removed instead.
      this.#begin(newcomer?.isLost === true ? { type: 'remove', nodeId: newcomer.id } : change)
    })
  }

  async #do(change: Change): Promise<void> {
    const { timing } = this.#process as Process
    const cluster = this.#cluster as RemoteCluster
    const client = new MembershipClient({ cluster, timing, say: () => undefined, patienceMs })
    const node = this.#nodeOf(change.nodeId) as SimNode
    const { id: nodeId, address } = node
    if (change.type === 'remove') {
      await client.leave(nodeId)
      this.#retireLater(node)
    } else if (change.type === 'add') await client.join({ nodeId, address })
    else if (change.type === 'replace') {
      await client.join({ nodeId, address, replaces: change.replaces })
      await client.leave(change.replaces)
      this.#retireLater(this.#nodeOf(change.replaces) as SimNode)
    } else await this.#rebuild(client, node)
  }

  async #rebuild(client: MembershipClient, node: SimNode): Promise<void> {
    const { id: nodeId, address, host: dataDir, disk } = node
    const folder = disk.folder(this.#process as Process, {
      failed: () => undefined,
      around: (store) => store,
    })
    await client.rebuild({ nodeId, address, dataDir, folder })
    node.isLost = false
    node.start()
  }

  /** Switches a removed node off after a delay, during which it may not know that it was removed. */
  #retireLater(node: SimNode): void {
    this.#context().world.schedule(this.#random.below(10_000), () => node.retire())
  }

  #count(): number {
    return Math.max(...this.#members.map(({ voters, learners }) => voters.length + learners.length))
  }

  #lostMembers(): readonly SimNode[] {
    return this.#context().nodes.filter((node) => node.isLost && this.isMember(node.id))
  }

  /** Whether, in each group, healthy disks are a majority of every voter set that may soon be in effect. */
  #isSafe(pending: Change | undefined, damaged?: SimNode): boolean {
    const comes = pending?.type === 'add' || pending?.type === 'replace' ? [pending.nodeId] : []
    // During a replacement, both the old and the new set must agree.
    const goes = pending?.type === 'replace' ? [pending.replaces, pending.nodeId] : [pending?.nodeId]
    return this.#members.every(({ voters, learners }) => {
      let sets: readonly (readonly number[])[] = [voters]
      for (const id of new Set([...learners, ...comes])) {
        if (this.#nodeOf(id)?.isRetired === true || voters.includes(id)) continue
        sets = sets.flatMap((set) => [set, [...set, id]])
      }
      if (pending !== undefined && pending.type !== 'add')
        sets = sets.flatMap((set) => [set, ...goes.map((gone) => set.filter((id) => id !== gone))])
      return sets.every((set) => {
        const sound = set.map((id) => this.#nodeOf(id)).filter((node) => node !== damaged && isSound(node))
        return sound.length > set.length / 2
      })
    })
  }

  #nodeOf(id: number): SimNode | undefined {
    return this.#context().nodes[id - 1]
  }

  #connect(process: Process): void {
    const context = this.#context()
    connectCluster({
      nodes: [...context.addresses().values()],
      dial: context.wires.dial(this.host),
      timing: process.timing,
      instance: this.host,
      principal: 'tool:operator',
    }).then(
      (cluster) => {
        this.#cluster = cluster
        this.#grow()
      },
      (error) => {
        if (!(error instanceof ClusterError)) context.fail(error)
        process.after(200, () => this.#connect(process))
      },
    )
  }

  toString(): string {
    const groups = this.#members.map(
      ({ voters, learners }) => `voters ${voters.join()}, learners ${learners.join()}`,
    )
    return `${groups.join('; ')}; under way: ${JSON.stringify(this.#pending ?? 'nothing')}`
  }
}

/** Whether the node's disk and clock are both healthy. A majority of the voters must be. */
function isSound(node: SimNode | undefined): boolean {
  if (node === undefined || node.isLost || node.isRetired) return false
  return !node.disk.isDamaged && !node.clock.hasJumped
}
