/**
 * Records when each bid reached this server, for the fairness report. That report comes from the ledger, so bids in a group
 * without one get no record.
 *
 * Source: docs/internals/spec.md LEDGER12.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import { type Arrival, type Cluster, ClusterError, reads } from '../../state-cluster/engine.ts'

const lookEveryMs = 5_000

interface ArrivalsOptions {
  readonly cluster: Pick<Cluster, 'groupOf' | 'groups' | 'read'>
  readonly serverId: ServerId
  readonly clock: Clock
  readonly houseTime: { corrected(wallMs: number): number }
  readonly fault: (error: unknown, where: string) => void
}

export class Arrivals {
  readonly #options: ArrivalsOptions
  /** Groups that are not known to have a ledger. */
  readonly #unopened: Set<GroupId>
  /** When the feed last triggered a check of each group (monotonic ms). */
  readonly #lookedMs = new Map<GroupId, number>()

  constructor(options: ArrivalsOptions) {
    this.#options = options
    this.#unopened = new Set(options.cluster.groups)
  }

  /** Checks which groups have opened their ledger. Never rejects. */
  async look(groups: readonly GroupId[] = this.#options.cluster.groups): Promise<void> {
    const { cluster, fault } = this.#options
    try {
      for (const groupId of groups) {
        const { hasLedger } = await cluster.read(reads.house, { groupId })
        if (hasLedger) this.#unopened.delete(groupId)
      }
    } catch (error) {
      if (!(error instanceof ClusterError)) fault(error, 'arrivals')
    }
  }

  /** Call for each batch of a group's feed. A new auction appears there before its first bid, which leaves time for a check. */
  fed(groupId: GroupId): void {
    if (!this.#unopened.has(groupId)) return

    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - (this.#lookedMs.get(groupId) ?? Number.NEGATIVE_INFINITY) < lookEveryMs) return
    this.#lookedMs.set(groupId, nowMs)
    void this.look([groupId])
  }

  /** Returns the arrival record for a bid that was just received, or undefined if its group has no ledger. */
  stamp(auctionId: AuctionId): Arrival | undefined {
    const { clock, cluster, houseTime, serverId } = this.#options
    if (this.#unopened.size > 0 && this.#unopened.has(cluster.groupOf(auctionId))) return undefined

    const wallMs = wholeMs(clock.nowMs())
    return { serverId, atMs: wholeMs(houseTime.corrected(wallMs)), wallMs }
  }
}

/** Even a badly wrong clock must give a time that the log accepts. */
const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms))
