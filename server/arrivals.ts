/**
 * Says with each bid when it reached this server, for the fairness report.
 *
 * Invariant: only to a group whose ledger is known to be open; any other might refuse the bid for it.
 * Source: docs/reference/spec.md LEDGER12, COMPAT8.
 */

import type { Clock } from '../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../protocol/ids.ts'
import { type Arrival, type Cluster, ClusterError, reads } from '../state-cluster/index.ts'

const lookEveryMs = 5_000

export interface ArrivalsOptions {
  readonly cluster: Pick<Cluster, 'groupOf' | 'groups' | 'read'>
  readonly serverId: ServerId
  readonly clock: Clock
  readonly houseTime: { corrected(wallMs: number): number }
  readonly fault: (error: unknown, where: string) => void
}

export class Arrivals {
  readonly #options: ArrivalsOptions
  /** Groups that are not known to have a ledger, and when the feed last made this ask (monotonic ms). */
  readonly #unopened: Map<GroupId, number>

  constructor(options: ArrivalsOptions) {
    this.#options = options
    this.#unopened = new Map(options.cluster.groups.map((groupId) => [groupId, Number.NEGATIVE_INFINITY]))
  }

  /** Asks which groups have opened their ledger. Never rejects. */
  async look(groups: readonly GroupId[] = this.#options.cluster.groups): Promise<void> {
    const { cluster, fault } = this.#options
    try {
      for (const groupId of groups)
        if ((await cluster.read(reads.house, { groupId })).hasLedger) this.#unopened.delete(groupId)
    } catch (error) {
      if (!(error instanceof ClusterError)) fault(error, 'arrivals')
    }
  }

  /** The feed of a group brought something. A new auction comes this way, ahead of its first bid. */
  fed(groupId: GroupId): void {
    const lookedMs = this.#unopened.get(groupId)
    if (lookedMs === undefined) return
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - lookedMs < lookEveryMs) return
    this.#unopened.set(groupId, nowMs)
    void this.look([groupId])
  }

  /** Of a bid that has just been read. */
  of(auctionId: AuctionId): Arrival | undefined {
    const { clock, cluster, houseTime, serverId } = this.#options
    if (this.#unopened.size > 0 && this.#unopened.has(cluster.groupOf(auctionId))) return undefined
    const wallMs = wholeMs(clock.nowMs())
    return { serverId, atMs: wholeMs(houseTime.corrected(wallMs)), wallMs }
  }
}

/** No clock, however wrong, may make a bid unfit for the log. */
const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms))
