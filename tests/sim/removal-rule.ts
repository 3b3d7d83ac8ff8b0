/**
 * History is removed by age: nothing before its time, all of it soon after.
 *
 * Leaves to the auditor what is answered about removed auctions, and to run.ts what is on the disks.
 *
 * Invariant: it shares no code with the machine, knows no marks, and looks at all ended auctions again with every entry.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE7.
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
  /** Of its first event. */
  readonly firstPosition: number
  /** Absent: for ever. */
  readonly historyForMs: number | undefined
  /** When the notification was made that waits for longest. */
  readonly oldestOutboxMs: number
  readonly isInMemory: (auctionId: string) => boolean
}

interface Ended {
  readonly atMs: number
  /** Of the entry that ended it. */
  readonly position: number
  /** When its day was over, by the stamp of an entry. */
  overMs: number
}

export class RemovalRule {
  readonly #checks: Checks
  readonly #kept = new Map<string, Ended>()
  /** Each with the position of its end. */
  readonly removed = new Map<string, number>()
  /** All that ended at positions up to here is removed. */
  removedTo = 0

  constructor(checks: Checks) {
    this.#checks = checks
  }

  /** Its end does not count any more. */
  reopened(id: string): void {
    this.#kept.delete(id)
  }

  /** `endings`: the auctions that one entry ended; `events`: those of removal in it. Gives the removed auctions. */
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

  /** What ended first keeps nothing back for longer than its day and the notifications. */
  #checkLate(moment: Moment): void {
    const { atMs, historyForMs, isInMemory } = moment
    if (historyForMs === undefined) return
    const leastMs = atMs - historyForMs - historyHeldMsMax
    for (const [id, { overMs }] of this.#kept) {
      if (overMs >= leastMs) continue
      // Others that ended in the same day leave memory first.
      const isAwaited = [...this.#kept].some(([other, ended]) => ended.atMs <= overMs && isInMemory(other))
      this.#expect(moment, isAwaited, `keeps ${id} for too long`)
    }
  }

  #expect({ index }: Moment, condition: boolean, what: string): void {
    this.#checks.hold(condition, 'the auditor agrees', () => `entry ${index} ${what}`)
  }
}
