/**
 * Determines each group's leader from the reports of the connected nodes.
 *
 * A node is returned only while it is connected and has not denied being the leader in that term or a later
 * one. A refused request is therefore not sent straight back to the same node. While the leader is not
 * connected, a follower that offers to forward requests takes its place.
 *
 * Source: docs/internals/spec.md LINK5, LINK18.
 */
import type { GroupId } from '../../../protocol/ids.ts'
import type { LeaderView } from '../../replica/feed.ts'
import type { NodeLink } from './node-link.ts'

/** Where to send a group's requests. */
interface Route {
  readonly node: NodeLink
  readonly term: number
  /** The leader's id, if `node` only forwards to it. */
  readonly forwardTo?: number
}

export class Leaders {
  /** For each group, the nodes that offer to forward, and to which leader. */
  readonly #offers = new Map<GroupId, Map<NodeLink, LeaderView>>()
  /** The groups whose requests may be forwarded. */
  readonly #forwarded = new Set<GroupId>()
  /** For each node that failed to forward, the number of its latest failure among those of all nodes. */
  readonly #lastFailures = new WeakMap<NodeLink, number>()
  #failureCount = 0
  readonly #views = new Map<NodeLink, Map<GroupId, LeaderView>>()

  set(node: NodeLink, groupId: GroupId, view: LeaderView): void {
    const views = this.#views.get(node)
    if (views === undefined) this.#views.set(node, new Map([[groupId, view]]))
    else views.set(groupId, view)
  }

  /** Records that a node forwards to this leader, or with `undefined` that it does not. */
  setOffer(node: NodeLink, groupId: GroupId, view: LeaderView | undefined): void {
    const offers = this.#offers.getOrInsertComputed(groupId, () => new Map())
    if (view === undefined) offers.delete(node)
    else offers.set(node, view)
  }

  /** Makes a node the last choice for forwarding. It may have been removed from the cluster without knowing. */
  noteForwardFailed(node: NodeLink): void {
    this.#lastFailures.set(node, ++this.#failureCount)
  }

  allowForwarding(groupId: GroupId, isAllowed: boolean): void {
    if (isAllowed) this.#forwarded.add(groupId)
    else this.#forwarded.delete(groupId)
  }

  drop(node: NodeLink): void {
    this.#views.delete(node)
    for (const offers of this.#offers.values()) offers.delete(node)
  }

  /** The last report of a node about a group; leader 0 if there is none. */
  viewOf(node: NodeLink, groupId: GroupId): LeaderView {
    return this.#views.get(node)?.get(groupId) ?? { leaderId: 0, term: 0 }
  }

  /** The node that leads the group or forwards to its leader, or `undefined`. */
  of(groupId: GroupId): NodeLink | undefined {
    return this.#findRoute(groupId)?.node
  }

  /** The field that a request needs if the node that `of` returns only forwards it. */
  forwardingOf(groupId: GroupId): { readonly forwardTo?: number } {
    const forwardTo = this.#findRoute(groupId)?.forwardTo
    return forwardTo === undefined ? {} : { forwardTo }
  }

  isLeaderConnected(groupId: GroupId): boolean {
    return this.#leaderOf(groupId) !== undefined
  }

  /** The term of the leader that `of` returns, or 0. */
  termOf(groupId: GroupId): number {
    return this.#findRoute(groupId)?.term ?? 0
  }

  #findRoute(groupId: GroupId): Route | undefined {
    return (
      this.#leaderOf(groupId) ?? (this.#forwarded.has(groupId) ? this.#findForwarder(groupId) : undefined)
    )
  }

  /** Among equals, all clients prefer the lowest id, so that they share their watcher counts on one node. */
  #findForwarder(groupId: GroupId): Route | undefined {
    // A leader that is connected has said itself that it no longer leads.
    const routes = [...(this.#offers.get(groupId) ?? [])]
      .filter(([node, { leaderId }]) => node.isOpen && this.#connected(leaderId) === undefined)
      .map(([node, { leaderId, term }]) => ({ node, term, forwardTo: leaderId }))

    const lastFailureOf = ({ node }: Route): number => this.#lastFailures.get(node) ?? 0
    routes.sort(
      (a, b) => b.term - a.term || lastFailureOf(a) - lastFailureOf(b) || a.node.nodeId - b.node.nodeId,
    )
    return routes[0]
  }

  #leaderOf(groupId: GroupId): Route | undefined {
    let best: NodeLink | undefined
    let bestTerm = -1
    for (const views of this.#views.values()) {
      const view = views.get(groupId)
      if (view === undefined || view.leaderId === 0 || view.term <= bestTerm) continue
      const node = this.#connected(view.leaderId)
      if (node === undefined) continue
      const own = this.viewOf(node, groupId)
      if (own.leaderId !== view.leaderId && own.term >= view.term) continue
      best = node
      bestTerm = view.term
    }
    return best && { node: best, term: bestTerm }
  }

  #connected(nodeId: number): NodeLink | undefined {
    for (const node of this.#views.keys()) {
      if (node.nodeId === nodeId && node.isOpen) return node
    }
    return undefined
  }
}
