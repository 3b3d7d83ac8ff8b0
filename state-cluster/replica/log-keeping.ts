/**
 * Decides how much of its log a replica retains for the other members.
 *
 *   firstIndex … keepAfter | still needed: by who acknowledged keepAfter last, or takes a snapshot of there | … lastIndex
 *
 * Without retention, a follower that needs a snapshot under load would need another as soon as the first
 * arrived, forever. The log is kept after the index of any snapshot in flight, and after the last
 * acknowledgement of any recently active member. A member that is already behind the start of the log retains
 * nothing. Only the leader knows each member's progress, so it tells the followers, which retain the same
 * entries because any of them may lead next. disk-log.ts limits the retained bytes.
 *
 * Source: docs/internals/spec.md SNAP5.
 */
import type { Progress, RawNode } from '../raft/index.ts'

export interface LogKeepingOptions {
  readonly raft: RawNode
  /** Ticks of silence after which the log is no longer retained for a member. */
  readonly silenceTicks: number
  /** The last snapshot sent to a member, or `undefined` if there was none or it failed. */
  readonly sentTo: (nodeId: number) => SentSnapshot | undefined
}

export interface SentSnapshot {
  /** The log index of the snapshot. */
  readonly index: number
  /** True while the transfer is in flight. */
  readonly isUnderWay: boolean
}

export class LogKeeping {
  readonly #options: LogKeepingOptions
  /** The tick of the last message from each node. */
  readonly #heardAt = new Map<number, number>()
  #leadsSince: number | undefined
  /** The leader's last announcement. Until the first one arrives, the whole log counts as needed. */
  #named = { after: 0, tick: 0 }

  constructor(options: LogKeepingOptions) {
    this.#options = options
  }

  heard(nodeId: number, tick: number): void {
    this.#heardAt.set(nodeId, tick)
  }

  /**
   * A new leader treats all members as just active. A former leader keeps its log until the next announces.
   */
  noteRole(isLeader: boolean, tick: number): void {
    if (isLeader) {
      this.#leadsSince ??= tick
    } else if (this.#leadsSince !== undefined) {
      this.#leadsSince = undefined
      this.#named = { after: 0, tick }
    }
  }

  /** Records the leader's announcement that members need the log after this index. */
  noteNeeded(after: number, tick: number): void {
    this.#named = { after, tick }
  }

  /** Returns the index after which the log must be kept. `firstIndex` is the log's current start. */
  keepAfter(firstIndex: number, tick: number): number {
    const { raft, silenceTicks } = this.#options
    if (this.#leadsSince === undefined) {
      const { after, tick: namedAt } = this.#named
      return tick - namedAt > silenceTicks ? Number.POSITIVE_INFINITY : after
    }
    const { id, progress } = raft.status()
    const needs = [...progress.values()]
      .filter((member) => member.id !== id)
      .map((member) => this.#neededAfter(member, firstIndex, tick))
    return Math.min(Number.POSITIVE_INFINITY, ...needs)
  }

  #neededAfter({ id, match }: Progress, firstIndex: number, tick: number): number {
    const sent = this.#options.sentTo(id)
    if (sent?.isUnderWay !== true && this.#isSilent(id, tick)) return Number.POSITIVE_INFINITY
    // This leader does not know the member's progress yet. The member may need more than this log has, and a
    // node with a longer log may be the leader when the member returns.
    if (sent === undefined && match === 0) return 0
    const has = Math.max(match, sent?.index ?? 0)
    return has < firstIndex - 1 ? Number.POSITIVE_INFINITY : has
  }

  #isSilent(nodeId: number, tick: number): boolean {
    const heardAt = Math.max(this.#heardAt.get(nodeId) ?? 0, this.#leadsSince ?? 0)
    return tick - heardAt > this.#options.silenceTicks
  }
}
