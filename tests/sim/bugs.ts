/**
 * Makes builds of the state machine throw on single bids, and plays the people who deal with that.
 *
 *   everywhere   every node throws. The members agree, an operator confirms, or a fixed build is rolled out
 *   some         only some nodes throw, as in a cluster of two releases. They get a fixed build later
 *   upgrade      the bid is acknowledged, and then every node restarts with a build that throws on it
 *
 * A node that throws is often killed during its recovery. One bug is active at a time. The ledger finds any mistake, because a
 * bid that is applied here and set aside there gives two hashes at one index.
 *
 * Source: docs/internals/spec.md INCIDENT5, INCIDENT7.
 */
import type { Random } from '../../lib/runtime/random.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import type { Applied, MachineEntry, State } from '../../state-cluster/machine/index.ts'
import type { SimNode } from './node.ts'
import type { RunParts } from './run-parts.ts'

interface Bug {
  readonly kind: 'everywhere' | 'some' | 'upgrade'
  /** The one bidder whose bid throws. */
  readonly subject: SubjectId
  /** With `everywhere`, these nodes are fixed. Otherwise these nodes throw. */
  readonly nodeIds: Set<number>
  /** Whether the failure is blamed on no command, so that replicas must bisect. */
  readonly isLate: boolean
  /** How it ends, unless the members agree first. */
  readonly cure: 'confirm' | 'fix'
  hasThrown: boolean
}

/** Sends a bid that is likely to be accepted, and calls `done` when its client has finished. */
export type SendBid = (subject: SubjectId, done: (isAccepted: boolean) => void) => void

export class Bugs {
  readonly #context: () => RunParts
  readonly #random: Random
  readonly #all = new Map<string, Bug>()
  /** Steps of the current bug that are still to come. */
  #pendingSteps = 0
  #isOver = false

  constructor(context: () => RunParts, random: Random) {
    this.#context = context
    this.#random = random
  }

  get hasInjected(): boolean {
    return this.#all.size > 0
  }

  get isActive(): boolean {
    return this.#pendingSteps > 0 || this.#isRecovering
  }

  get #isRecovering(): boolean {
    return this.#context().nodes.some(({ replicas }) => replicas.some(({ isRecovering }) => isRecovering))
  }

  start(send: SendBid): void {
    const { options, world } = this.#context()
    if (options.rates.bug === 0) return
    world.schedule((-Math.log(1 - this.#random.unit()) * 60_000) / options.rates.bug, () => {
      if (this.#isOver) return
      if (!this.isActive) this.#inject(send)
      this.start(send)
    })
  }

  stop(): void {
    this.#isOver = true
  }

  /** Call this after an entry was applied. Throws if the node's build has a bug that the entry meets. */
  strike(nodeId: number, state: State, { commands }: MachineEntry, { events }: Applied): void {
    if (this.#all.size === 0) return
    for (const [position, command] of commands.entries()) {
      if (command.type !== 'place_bid') continue
      const bug = this.#all.get(command.subject)
      if (bug === undefined || bug.nodeIds.has(nodeId) === (bug.kind === 'everywhere')) continue
      if (!events.some((one) => one.type === 'bid_placed' && one.secret.requestId === command.requestId))
        continue
      this.#noteThrow(bug, nodeId)
      state.failedAt = bug.isLate ? {} : { position }
      throw new TypeError('an injected bug')
    }
  }

  #inject(send: SendBid): void {
    const { groups, nodes, operator } = this.#context()
    const random = this.#random
    // A sole member exits where others wait, which other tests cover.
    if (groups.some(({ groupId }) => operator.votersOf(groupId).length < 3)) return
    const isAgreed = groups.every(({ groupId }) =>
      nodes.some(({ replicas }) => replicas[groupId]?.applied.state.group.has('agreed_incidents')),
    )
    const kind = random.pick([
      'some',
      'upgrade',
      ...(isAgreed ? (['everywhere', 'everywhere'] as const) : []),
    ] as const)
    const spared = random.pick(operator.votersOf(0))
    const hit = kind === 'some' ? nodes.filter(({ id }) => id !== spared && random.chance(0.6)) : []
    const bug: Bug = {
      kind,
      subject: `unlucky:${this.#all.size}` as SubjectId,
      nodeIds: new Set(hit.map(({ id }) => id)),
      isLate: random.chance(0.3),
      cure: kind === 'everywhere' && random.chance(0.5) ? 'confirm' : 'fix',
      hasThrown: false,
    }
    this.#all.set(bug.subject, bug)
    this.#pendingSteps++
    send(bug.subject, (isAccepted) => {
      this.#pendingSteps--
      if (kind === 'upgrade' && isAccepted) this.#upgrade(bug)
    })
  }

  #upgrade(bug: Bug): void {
    const { nodes } = this.#context()
    for (const node of nodes) this.#restart(node, () => bug.nodeIds.add(node.id))
    this.#later(3_000, 6_000, () => this.#fix(bug))
  }

  #noteThrow(bug: Bug, nodeId: number): void {
    const { counts, nodes } = this.#context()
    const random = this.#random
    const node = nodes[nodeId - 1] as SimNode
    if (!this.#isOver && random.chance(0.1))
      this.#later(0, random.pick([2, 20, 200]), () => {
        if (!node.replicas.some(({ isRecovering }) => isRecovering)) return
        counts.add('bugs.crashesInRecovery')
        this.#restart(node)
      })
    if (bug.hasThrown) return
    bug.hasThrown = true
    for (const name of ['fault.bug', `bugs.${bug.kind}`]) counts.add(name)
    if (bug.cure === 'confirm') this.#confirm()
    else if (bug.kind !== 'upgrade') this.#later(0, random.pick([30, 300, 6_000]), () => this.#fix(bug))
  }

  /** Restarts the nodes one by one with a build that does not have the bug. */
  #fix(bug: Bug, fromId = 1): void {
    const node = this.#context().nodes[fromId - 1]
    if (node === undefined) return
    if (bug.kind === 'everywhere') this.#restart(node, () => bug.nodeIds.add(node.id))
    else if (bug.nodeIds.has(node.id)) this.#restart(node, () => bug.nodeIds.delete(node.id))
    this.#later(0, this.#random.pick([20, 500]), () => this.#fix(bug, fromId + 1))
  }

  /** The operator confirms for as long as a node waits. That is safe here, because no build can have applied the bid. */
  #confirm(): void {
    this.#later(1_500, 3_000, () => {
      const { nodes, operator } = this.#context()
      const isDown = nodes.some(({ id, isUp }) => !isUp && operator.isMember(id))
      if (this.#isRecovering) operator.confirmSetAside()
      if (this.#isRecovering || isDown) this.#confirm()
    })
  }

  #restart(node: SimNode, changeBuild?: () => void): void {
    const { isUp } = node
    node.crash()
    changeBuild?.()
    if (isUp) this.#later(1, this.#random.pick([20, 1_000]), () => node.start())
  }

  #later(leastMs: number, mostMs: number, run: () => void): void {
    this.#pendingSteps++
    this.#context().world.schedule(leastMs + this.#random.unit() * (mostMs - leastMs), () => {
      this.#pendingSteps--
      run()
    })
  }
}
