/**
 * Checks history retention: nothing is removed early, and everything is removed soon after it expires.
 *
 * It shares no code or bookkeeping with the state machine, and rescans all ended auctions on every entry. The
 * auditor checks the replies about removed auctions, and run.ts checks the disks.
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE7.
 */
import type { StreamEvent } from '../../state-cluster/machine/index.ts'
import type { Checks } from './checks.ts'
import { simLimits } from './remembered.ts'

const { historyHeldMsMax, historyStepMs } = simLimits

const removalTypes = ['auction_ended', 'history_removed'] as const
type RemovalEvent = Extract<StreamEvent, { readonly type: (typeof removalTypes)[number] }>

export function isOfRemoval(event: StreamEvent): event is RemovalEvent {
  return removalTypes.some((type) => type === event.type)
}

interface Moment {
  readonly index: number
  readonly atMs: number
  /** The position of the entry's first event. */
  readonly firstPosition: number
  /** The retention period. Undefined: forever. */
  readonly historyForMs: number | undefined
  /** When the oldest pending notification was created. */
  readonly oldestOutboxMs: number
  readonly isInMemory: (auctionId: string) => boolean
}

interface Ended {
  readonly atMs: number
  /** The position of the entry that ended the auction. */
  readonly position: number
  /**
   * The timestamp of the first entry at least one retention step (`historyStepMs`) after the auction ended.
   */
  overMs: number
}

export class RemovalRule {
  readonly #checks: Checks
  readonly #kept = new Map<string, Ended>()
  /** Removed auctions, each with the position where it ended. */
  readonly removed = new Map<string, number>()
  /** Every auction that ended at or before this position has been removed. */
  removedTo = 0

  constructor(checks: Checks) {
    this.#checks = checks
  }

  /** Forgets that an auction had ended. */
  reopened(id: string): void {
    this.#kept.delete(id)
  }

  /**
   * Checks one entry, given the auctions that it ended and its removal events. Returns the auctions that it
   * removed.
   */
  see(moment: Moment, endings: readonly string[], events: readonly RemovalEvent[]): readonly string[] {
    const { atMs, firstPosition } = moment
    for (const ended of this.#kept.values())
      if (ended.overMs === Number.POSITIVE_INFINITY && atMs >= ended.atMs + historyStepMs) ended.overMs = atMs
    const gone = events.flatMap((event) =>
      event.type === 'history_removed' ? this.#remove(moment, event) : [],
    )
    const noted = events.flatMap((event) => (event.type === 'auction_ended' ? [event.auctionId] : []))
    this.#expect(moment, noted.join() === endings.join(), `ends ${endings.join()}, and notes ${noted.join()}`)
    for (const id of endings)
      this.#kept.set(id, { atMs, position: firstPosition, overMs: Number.POSITIVE_INFINITY })
    this.#checkLate(moment)
    return gone
  }

  #remove(moment: Moment, event: Extract<RemovalEvent, { type: 'history_removed' }>): readonly string[] {
    const { atMs, historyForMs = Number.POSITIVE_INFINITY, isInMemory, oldestOutboxMs } = moment
    const gone = [...this.#kept].filter(([, { position }]) => position <= event.toPosition)
    this.#expect(moment, gone.length === event.auctions, `removes ${gone.length} auctions: ${event.auctions}`)
    this.#expect(
      moment,
      event.fromPosition === this.removedTo + 1 && event.toPosition > this.removedTo,
      `removes ${event.fromPosition} to ${event.toPosition} after ${this.removedTo}`,
    )
    for (const [id, ended] of gone) {
      const isOld = ended.atMs <= event.untilMs && ended.atMs < atMs - historyForMs
      this.#expect(moment, isOld && !isInMemory(id), `removes ${id} before its time`)
      this.#kept.delete(id)
      this.removed.set(id, ended.position)
    }
    const isPublished =
      oldestOutboxMs > event.untilMs || event.untilMs < atMs - historyForMs - historyHeldMsMax
    this.#expect(moment, isPublished, 'removes what a notification still needs')
    this.removedTo = event.toPosition
    return gone.map(([id]) => id)
  }

  /** Checks that removal is delayed by no more than one retention step plus the wait for notifications. */
  #checkLate(moment: Moment): void {
    const { atMs, historyForMs, isInMemory } = moment
    if (historyForMs === undefined) return
    const leastMs = atMs - historyForMs - historyHeldMsMax
    for (const [id, { overMs }] of this.#kept) {
      if (overMs >= leastMs) continue
      // Removal waits until the other auctions that ended in the same step have left memory.
      const isAwaited = [...this.#kept].some(([other, ended]) => ended.atMs <= overMs && isInMemory(other))
      this.#expect(moment, isAwaited, `keeps ${id} for too long`)
    }
  }

  #expect({ index }: Moment, condition: boolean, what: string): void {
    this.#checks.hold(condition, 'the auditor agrees', () => `entry ${index} ${what}`)
  }
}
