/**
 * Records when each bid reached this server, for the fairness report, and tracks which groups can check a
 * bid's versions.
 *
 * The arrival time is added only for a group whose ledger is known to be open, because any other might refuse
 * the bid.
 * Source: docs/internals/spec.md LEDGER12, COMPAT8.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import {
  type Arrival,
  type Cluster,
  ClusterError,
  featureNumberOf,
  reads,
} from '../../state-cluster/engine.ts'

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
  /** Groups that are not known to have a ledger. */
  readonly #unopened: Set<GroupId>
  /** Groups that are not known to have the feature `catalogue`. */
  readonly #unversioned: Set<GroupId>
  /** Groups that are not known to have the feature `sale_day`. */
  readonly #beforeSaleDay: Set<GroupId>
  /** When the feed last triggered a check of each group (monotonic ms). */
  readonly #lookedMs = new Map<GroupId, number>()

  constructor(options: ArrivalsOptions) {
    this.#options = options
    this.#unopened = new Set(options.cluster.groups)
    this.#unversioned = new Set(options.cluster.groups)
    this.#beforeSaleDay = new Set(options.cluster.groups)
  }

  /** Checks which groups have opened their ledger and keep versions. Never rejects. */
  async look(groups: readonly GroupId[] = this.#options.cluster.groups): Promise<void> {
    const { cluster, fault } = this.#options
    try {
      for (const groupId of groups) {
        const { features, hasLedger } = await cluster.read(reads.house, { groupId })
        if (hasLedger) this.#unopened.delete(groupId)
        if (features.includes(featureNumberOf('catalogue') ?? 0)) this.#unversioned.delete(groupId)
        if (features.includes(featureNumberOf('sale_day') ?? 0)) this.#beforeSaleDay.delete(groupId)
      }
    } catch (error) {
      if (!(error instanceof ClusterError)) fault(error, 'arrivals')
    }
  }

  /**
   * Called for each batch from a group's feed. A new auction appears there before its first bid, which leaves
   * time for a check.
   */
  fed(groupId: GroupId, events: readonly { readonly type: string }[] = []): void {
    if (!this.#unopened.has(groupId) && !this.#unversioned.has(groupId) && !this.#beforeSaleDay.has(groupId))
      return
    // A version must be checked from the first edit on, however recently the feature was switched on.
    if (events.some(({ type }) => type === 'auction_edited' || type === 'conditions_recorded'))
      this.#unversioned.delete(groupId)
    const lookedMs = this.#lookedMs.get(groupId) ?? Number.NEGATIVE_INFINITY
    const nowMs = this.#options.clock.monotonicMs()
    const isNewSale = events.some(({ type }) => type === 'conditions_recorded')
    if (nowMs - lookedMs < lookEveryMs && !isNewSale) return
    this.#lookedMs.set(groupId, nowMs)
    void this.look([groupId])
  }

  /** Whether the auction's group is known to keep versions. Until it does, every version is 1. */
  hasVersions(auctionId: AuctionId): boolean {
    return this.#unversioned.size === 0 || !this.#unversioned.has(this.#options.cluster.groupOf(auctionId))
  }

  /** Whether the auction's group is known to understand `mayLower`. Until it does, bids go without it, so that pages keep working. */
  hasSaleDay(auctionId: AuctionId): boolean {
    return !this.#beforeSaleDay.has(this.#options.cluster.groupOf(auctionId))
  }

  /**
   * Returns the arrival record for a bid that was just received, or undefined if its group has no ledger yet.
   */
  of(auctionId: AuctionId): Arrival | undefined {
    const { clock, cluster, houseTime, serverId } = this.#options
    if (this.#unopened.size > 0 && this.#unopened.has(cluster.groupOf(auctionId))) return undefined
    const wallMs = wholeMs(clock.nowMs())
    return { serverId, atMs: wholeMs(houseTime.corrected(wallMs)), wallMs }
  }
}

/** Even a badly wrong clock must give a time that the log accepts. */
const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms))
