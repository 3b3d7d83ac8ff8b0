/**
 * A lot's turn is its time in the schedule of its sale. It closes then, unless late bids or its closing group have given it
 * overtime. The schedule keeps turns apart, not closes, so overtime delays no other lot.
 *
 *   lot 1  ──────┬─ overtime ─────────┤ close
 *   lot 2  ──────┼──────┤
 *   lot 3  ──────┼──────┼──────┤
 *              turn 1   2      3
 *
 * Any other change of a close, such as a failure or a new date, moves the turn with it.
 * Source: docs/internals/spec.md TURN1, TURN2.
 */

import type { DomainState } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { bySchedule } from '../commands.ts'
import { noSection } from './sections/terms.ts'

export const findTurn = ({ closesAtMs, overtimeMs = 0 }: Auction): number =>
  Math.max(0, closesAtMs - overtimeMs)

/** Call once the lot has its new close. The time between `turnMs` and that close becomes its overtime. */
export function setTurn({ changes }: DomainState, lot: Auction, turnMs: number): void {
  const hasOvertime = lot.terms.durationMs === bySchedule && lot.closesAtMs > turnMs
  const overtimeMs = hasOvertime ? lot.closesAtMs - turnMs : undefined
  if (overtimeMs === lot.overtimeMs) return

  lot.overtimeMs = overtimeMs
  changes.touch(lot)
}

/** Whether more time for this lot leaves the later lots of its sale as they are. */
export const extendsAlone = ({ sales }: DomainState, lot: Auction): boolean =>
  lot.terms.closingGroup !== undefined || sales.ofLot(lot)?.terms.extendsAlone === true

/** The earliest turn among those of `lots` that are running on a section's schedule. */
export function findFirstTurn(lots: readonly Auction[], section: string): number | undefined {
  const turns = lots
    .filter(({ hasEnded, status }) => !hasEnded && status !== 'paused')
    .filter(
      ({ terms }) =>
        terms.durationMs === bySchedule && !terms.isLive && (terms.section ?? noSection) === section,
    )
    .map(findTurn)
  return turns.length === 0 ? undefined : Math.min(...turns)
}
