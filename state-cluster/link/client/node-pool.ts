/**
 * Keeps a link to every known state node, and chooses the node that serves reads and feeds.
 *
 * One preferred node serves them for as long as it is connected and knows the leaders. Bulk reads try a follower
 * first. leaders.ts chooses the nodes for proposals.
 *
 * Source: docs/internals/spec.md LINK14.
 */
import { type Address, formatAddress } from '../../../lib/wire/stream.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { Member } from '../backend.ts'
import type { Leaders } from './leaders.ts'
import type { NodeLink } from './node-link.ts'

interface NodePoolOptions {
  /** The other nodes are discovered from member lists. */
  readonly configured: readonly Address[]
  readonly random: () => number
  readonly leaders: Leaders
  /** Empty until a node has named the groups. */
  readonly readGroups: () => readonly GroupId[]
  readonly connect: (address: Address) => NodeLink
  /** Gets `undefined` when no node is connected. */
  readonly preferredChanged: (node: NodeLink | undefined) => void
}

export class NodePool {
  readonly #options: NodePoolOptions
  readonly #leaders: Leaders
  readonly #nodes: NodeLink[] = []
  readonly #configured = new Set<NodeLink>()
  #preferred: NodeLink | undefined
  /** The last follower that could not answer a bulk read. */
  #lagging: NodeLink | undefined
  #members: readonly Member[] = []

  constructor(options: NodePoolOptions) {
    this.#options = options
    this.#leaders = options.leaders
    // A random order spreads the clients over the nodes.
    for (const address of shuffled(options.configured, options.random))
      this.#configured.add(this.#addNode(address))
  }

  /** Every known node, connected or not. */
  get all(): readonly NodeLink[] {
    return this.#nodes
  }

  get configured(): ReadonlySet<NodeLink> {
    return this.#configured
  }

  get preferred(): NodeLink | undefined {
    return this.#preferred
  }

  /** The member list most recently reported by a node. */
  get members(): readonly Member[] {
    return this.#members
  }

  /**
   * Prefers the connected node that knows the most leaders, and keeps the current one in a tie. A node that
   * has lost its leader is therefore dropped as soon as another node reports one.
   */
  choosePreferred(avoid?: NodeLink): void {
    let best: NodeLink | undefined
    let bestKnown = -1
    // Start with the node that follows `avoid`. If every search started with the first node, reads could
    // alternate between two lagging nodes and never reach a third.
    const first = avoid === undefined ? 0 : this.#nodes.indexOf(avoid) + 1
    for (const node of [...this.#nodes.slice(first), ...this.#nodes.slice(0, first)]) {
      if (!node.isOpen || node === avoid) continue
      const known = this.#leadersKnownBy(node)
      if (known > bestKnown || (known === bestKnown && node === this.#preferred)) {
        best = node
        bestKnown = known
      }
    }
    best ??= avoid?.isOpen === true ? avoid : undefined
    if (best === this.#preferred) return
    this.#preferred = best
    this.#options.preferredChanged(best)
  }

  /** Moves away from a node that could not respond because it is lagging or stopping. */
  leavePreferred(node: NodeLink): void {
    if (node === this.#preferred) this.choosePreferred(node)
  }

  /** Picks a follower of all these groups, preferably one that is not lagging and does not carry the feed. */
  pickFollower(groups: readonly GroupId[]): NodeLink | undefined {
    const followers = this.#nodes.filter(
      (node) =>
        node.isOpen &&
        groups.every((groupId) => ![0, node.nodeId].includes(this.#leaders.viewOf(node, groupId).leaderId)),
    )
    const current = followers.filter((node) => node !== this.#lagging)
    return current.find((node) => node !== this.#preferred) ?? current[0] ?? followers[0]
  }

  /** Makes a follower that could not answer a bulk read the last choice for the next one. */
  noteLagging(node: NodeLink): void {
    this.#lagging = node
  }

  /** Connects to nodes that joined. */
  learn(members: readonly Member[]): void {
    this.#members = members
    for (const { nodeId, address } of members) {
      const isKnown = this.#nodes.some(
        (node) => node.nodeId === nodeId || formatAddress(node.address) === formatAddress(address),
      )
      if (!isKnown) this.#addNode(address)
    }
  }

  /**
   * Closes the links to removed nodes, except configured ones. The list is trusted only from a node that
   * knows every group's leader, because an outdated list could drop all current members.
   */
  forget(members: readonly Member[]): void {
    const preferred = this.#preferred
    if (members.length === 0 || preferred === undefined) return
    if (this.#leadersKnownBy(preferred) < this.#options.readGroups().length) return
    const addresses = new Set(members.map(({ address }) => formatAddress(address)))
    for (const node of [...this.#nodes]) {
      const isTwice = this.#nodes.some(
        (other) => other !== node && other.isOpen && other.nodeId === node.nodeId,
      )
      const isWanted = addresses.has(formatAddress(node.address)) && !(node.nodeId !== 0 && isTwice)
      if (this.#configured.has(node) || isWanted) continue
      this.#nodes.splice(this.#nodes.indexOf(node), 1)
      node.close()
    }
  }

  /** Counts the groups whose leader this node knows. Groups without a usable leader count for no node. */
  #leadersKnownBy(node: NodeLink): number {
    const led = this.#options.readGroups().filter((groupId) => this.#leaders.of(groupId) !== undefined)
    return led.filter((groupId) => this.#leaders.viewOf(node, groupId).leaderId !== 0).length
  }

  #addNode(address: Address): NodeLink {
    const node = this.#options.connect(address)
    this.#nodes.push(node)
    return node
  }
}

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const rest = [...items]
  const result: T[] = []
  while (rest.length > 0) result.push(...rest.splice(Math.floor(random() * rest.length), 1))
  return result
}
